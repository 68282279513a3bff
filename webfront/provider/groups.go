package provider

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"parley/internal/rules/chatcmd"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
)

// GroupsClaim returns the name of the claim with a person's groups, or "" if groups do not come from the provider.
func (p *Provider) GroupsClaim() string { return p.cfg.GroupsClaim }

// Groups is what the provider has said about a person's groups. nil means that groups do not come from the provider.
type Groups struct {
	values  []string
	unknown error // why there are no values; nil: the claim has arrived
	missing bool  // the reason is only that the answers lack the claim

	// The kind of answer that has carried the claim, or the kinds that lack it.
	fromIDToken, fromUserInfo bool
}

// Mapped returns the claim for a command, if it has arrived. It has only the values that a group of the pool has.
func (g *Groups) Mapped(st *chat.State) chatcmd.GroupsClaim {
	if g == nil || g.unknown != nil {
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

// ClaimFor is Mapped with what the pool remembers of an account. Keycloak and Entra ID omit the claim of somebody
// without a group, so a missing claim counts as empty. A renewal without an ID token shows that only if the userinfo
// endpoint has carried the claim before. GroupsErr names the account if its groups stay unknown, or if the claim is
// missing at its first single sign-on.
func (p *Provider) ClaimFor(st *chat.State, user event.Principal, g *Groups) chatcmd.GroupsClaim {
	if g == nil {
		return chatcmd.GroupsClaim{}
	}
	claim, before := g.Mapped(st), st.ClaimForm(user)
	form := event.ClaimForm{Name: p.cfg.GroupsClaim}
	if before.Name == form.Name {
		form.InIDToken, form.InUserInfo = before.InIDToken, before.InUserInfo
	}
	if g.missing && (g.fromIDToken || g.fromUserInfo && form.InUserInfo) {
		if _, bound := st.Binding(user); bound {
			p.noteGroups(user, nil)
		} else {
			p.noteGroups(user, g.unknown)
		}
		return chatcmd.GroupsClaim{Present: true, AsOf: st.Offset(), Form: form, Missing: true}
	}
	p.noteGroups(user, g.unknown)
	if claim.Present {
		form.InIDToken = form.InIDToken || g.fromIDToken
		form.InUserInfo = form.InUserInfo || g.fromUserInfo
		form.Unmatched = g.unmatched(st, claim.Values)
		claim.Form = form
	}
	return claim
}

// unmatched returns a few of the values that no group has, and that may show a mistake: those that resemble the value
// of a group which the person does not get, such as /Research for research. If nothing matches, any value may.
func (g *Groups) unmatched(st *chat.State, matched []string) []string {
	const mostValues, mostBytes = 5, 100
	var missed, similar, others []string
	for group := range st.MappedGroups() {
		if !slices.Contains(matched, group.Info.ClaimValue) {
			missed = append(missed, strings.ToLower(group.Info.ClaimValue))
		}
	}
	for _, value := range slices.Compact(slices.Sorted(slices.Values(g.values))) {
		lower := strings.ToLower(value)
		resembles := func(wanted string) bool {
			return strings.Contains(lower, wanted) || strings.Contains(wanted, lower)
		}
		switch shown := plain.Truncate(value, mostBytes); {
		case shown == "" || slices.Contains(matched, value):
		case slices.ContainsFunc(missed, resembles):
			similar = append(similar, shown)
		case len(matched) == 0:
			others = append(others, shown)
		}
	}
	all := append(similar, others...)
	return all[:min(len(all), mostValues)]
}

// pointsElsewhere reports whether a claim is replaced by a reference, as Entra ID does with a long list of groups.
func (c claims) pointsElsewhere(name string) bool {
	references, _ := c["_claim_names"].(map[string]any)
	return references[name] != nil || name == "groups" && yes(c["hasgroups"])
}

// mentions reports whether an answer has a claim, or a reference in its place.
func (c claims) mentions(name string) bool { return c[name] != nil || c.pointsElsewhere(name) }

// texts reads a claim that is a text or a list of texts.
func (c claims) texts(name string) (values []string, err error) {
	if c.pointsElsewhere(name) {
		return nil, fmt.Errorf("the claim %q is replaced by a reference, as for too many groups", name)
	}
	list, isList := c[name].([]any)
	if !isList {
		list = []any{c[name]}
	}
	for _, item := range list {
		value, isText := item.(string)
		if !isText {
			return nil, fmt.Errorf("the claim %q is neither a text nor a list of texts", name)
		}
		values = append(values, value)
	}
	return values, nil
}

// groupsOf takes a person's groups from the ID token, or else from the userinfo endpoint. An answer without a usable
// claim is no error.
func (p *Provider) groupsOf(ctx context.Context, found *oidc.Provider, token *oauth2.Token, subject string,
	sent answers,
) (_ *Groups, err error) {
	name := p.cfg.GroupsClaim
	if name == "" {
		return nil, nil
	}
	if !sent.idToken.mentions(name) && sent.userInfo == nil && found.UserInfoEndpoint() != "" {
		if sent.userInfo, err = userInfo(ctx, found, token, subject); err != nil {
			return nil, err
		}
	}
	g := new(Groups)
	switch {
	case sent.idToken.mentions(name):
		g.fromIDToken = true
		g.values, g.unknown = sent.idToken.texts(name)
	case sent.userInfo.mentions(name):
		g.fromUserInfo = true
		g.values, g.unknown = sent.userInfo.texts(name)
	default:
		g.fromIDToken, g.fromUserInfo = sent.idToken != nil, sent.userInfo != nil
		g.missing, g.unknown = true, fmt.Errorf("the claim %q is missing", name)
	}
	return g, nil
}

// Renew asks the provider whether a sign-in is still valid. Any other error than ErrRefused leaves the question open.
// It returns the token for the next time, and the groups of its owner. If these cannot be read, the renewal still
// succeeds, because the earlier token may be used up.
func (p *Provider) Renew(ctx context.Context, token, subject string) (RefreshToken, *Groups, error) {
	answer, err := p.refresh(ctx, token)
	if err != nil {
		return RefreshToken{}, nil, err
	}
	groups, err := p.renewedGroups(ctx, answer, subject)
	if err != nil {
		groups = &Groups{unknown: shortened{err}}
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
	var sent answers
	if raw, _ := answer.Extra("id_token").(string); raw != "" {
		id, err := verify(ctx, p, found, raw, (*oidc.IDTokenVerifier).Verify)
		if err != nil {
			return nil, err
		}
		if id.Subject != subject {
			return nil, fmt.Errorf("the ID token is about the user %q", id.Subject)
		}
		if err := id.Claims(&sent.idToken); err != nil {
			return nil, err
		}
	}
	return p.groupsOf(ctx, found, answer, subject, sent)
}
