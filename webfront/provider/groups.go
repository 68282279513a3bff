package provider

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

// GroupsClaim returns the name of the claim with a person's groups, or "" if groups do not come from the provider.
func (p *Provider) GroupsClaim() string { return p.cfg.GroupsClaim }

// Groups are the values of a person's groups claim. nil means that they are unknown.
type Groups struct{ values []string }

// Mapped returns the claim for a command. It has only the values that a group of the pool has.
func (g *Groups) Mapped(st *chat.State) chatcmd.GroupsClaim {
	if g == nil || !st.Uses(event.Format06) {
		return chatcmd.GroupsClaim{}
	}
	claim := chatcmd.GroupsClaim{Present: true, AsOf: st.Offset()}
	for group := range st.MappedGroups() {
		if slices.Contains(g.values, group.Info.ClaimValue) {
			claim.Values = append(claim.Values, group.Info.ClaimValue)
		}
	}
	return claim
}

// pointsElsewhere reports whether a claim is replaced by a reference, as Entra ID does with a long list of groups.
func (c claims) pointsElsewhere(name string) bool {
	references, _ := c["_claim_names"].(map[string]any)
	return references[name] != nil || name == "groups" && yes(c["hasgroups"])
}

// groups reads a claim that is a text or a list of texts.
func (c claims) groups(name string) (*Groups, error) {
	switch {
	case c.pointsElsewhere(name):
		return nil, fmt.Errorf("the claim %q is replaced by a reference, as for too many groups", name)
	case c[name] == nil:
		return nil, fmt.Errorf("the claim %q is missing", name)
	}
	list, isList := c[name].([]any)
	if !isList {
		list = []any{c[name]}
	}
	groups := new(Groups)
	for _, item := range list {
		value, isText := item.(string)
		if !isText {
			return nil, fmt.Errorf("the claim %q is neither a text nor a list of texts", name)
		}
		groups.values = append(groups.values, value)
	}
	return groups, nil
}

// groupsOf takes a person's groups from the claims that are known, or else from the userinfo endpoint. An answer
// without a usable claim is no error.
func (p *Provider) groupsOf(ctx context.Context, found *oidc.Provider, token *oauth2.Token, known claims,
) (_ *Groups, err error) {
	name, subject := p.cfg.GroupsClaim, known.text("sub")
	if name == "" {
		return nil, nil
	}
	if known[name] == nil && !known.pointsElsewhere(name) && found.UserInfoEndpoint() != "" {
		if known, err = userInfo(ctx, found, token, subject); err != nil {
			return nil, err
		}
	}
	groups, unusable := known.groups(name)
	p.noteGroups(subject, unusable)
	return groups, nil
}

// Renew is Refresh, and also returns the groups of the token's owner. If these cannot be read, the renewal still
// succeeds, because the earlier token may be used up. GroupsErr then says why.
func (p *Provider) Renew(ctx context.Context, token, subject string) (RefreshToken, *Groups, error) {
	answer, err := p.refresh(ctx, token)
	if err != nil {
		return RefreshToken{}, nil, err
	}
	groups, err := p.renewedGroups(ctx, answer, subject)
	if err != nil {
		p.noteGroups(subject, shortened{err})
	}
	return refreshTokenOf(answer), groups, nil
}

// renewedGroups reads the answer to a renewal, which need not have an ID token (OpenID Connect Core, section 12.2).
func (p *Provider) renewedGroups(ctx context.Context, answer *oauth2.Token, subject string) (*Groups, error) {
	if p.cfg.GroupsClaim == "" {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(oidc.ClientContext(ctx, p.cfg.Client), within)
	defer cancel()
	found, err := p.discover(ctx)
	if err != nil {
		return nil, err
	}
	known := claims{"sub": subject}
	if raw, _ := answer.Extra("id_token").(string); raw != "" {
		id, err := found.Verifier(&oidc.Config{ClientID: p.cfg.ClientID}).Verify(ctx, raw)
		if err != nil {
			return nil, err
		}
		if id.Subject != subject {
			return nil, fmt.Errorf("the ID token is about the user %q", id.Subject)
		}
		if err := id.Claims(&known); err != nil {
			return nil, err
		}
	}
	return p.groupsOf(ctx, found, answer, known)
}

// groupsFailure is the last time that a person's groups could not be read.
type groupsFailure struct {
	subject string
	cause   error
	at      time.Time
}

func (p *Provider) noteGroups(subject string, failure error) {
	if failure != nil {
		p.cfg.Logger.Warn("the provider has not sent the groups of a user, so they stay as they are",
			slog.String("subject", subject), slog.String("error", failure.Error()))
		p.groupsFailure.Store(&groupsFailure{subject, failure, time.Now()})
	} else if last := p.groupsFailure.Load(); last != nil && last.subject == subject {
		p.groupsFailure.CompareAndSwap(last, nil)
	}
}

// GroupsErr returns why this node could not read somebody's groups within the last two renewals, or nil.
func (p *Provider) GroupsErr() error {
	last := p.groupsFailure.Load()
	if last == nil || time.Since(last.at) > 2*p.Lifetimes().RenewEvery {
		return nil
	}
	return fmt.Errorf("%s has not sent the groups of its user %q: %w", p.cfg.Name, last.subject, last.cause)
}
