package accounts

import (
	"cmp"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// Limits of the tokens that people issue to themselves.
const (
	ownTokenLifetime    = event.Time(8 * time.Hour) // by default
	maxOwnTokenLifetime = event.Time(24 * time.Hour)
	maxOwnTokens        = 10 // of one person at a time
)

// IssueOwnToken also removes the expired tokens that the caller has issued to themselves.
func (d Decider) IssueOwnToken(c *chatcmd.IssueOwnToken) (rules.Decision, error) {
	if d.State.Reg.Admin(d.By) == 0 {
		const text = "cannot issue the token: %s has its rights only from the configuration file; " +
			"use `parley admin token new`"
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, text, d.By)
	}
	expires, err := d.ownTokenExpiry(c)
	if err != nil {
		return rules.Decision{}, err
	}
	var expired []event.Draft
	valid := 0
	for t := range d.State.Reg.Tokens() {
		switch {
		case t.Admin != d.By || t.Expires == 0 || !d.State.Wrote(d.By, t.By, t.Issued):
		case t.Expires <= d.Env.At:
			expired = append(expired, d.Draft("", &event.TokenRevoked{Token: t.ID}))
		default:
			valid++
		}
	}
	if valid >= maxOwnTokens {
		const text = "cannot issue the token: you have %d already, which is the maximum; revoke one first"
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge, text, valid)
	}
	out, err := d.issueToken(&IssueToken{Admin: d.By, SHA256: c.SHA256, Expires: expires, Description: c.Description},
		c.Parent)
	if err != nil {
		return rules.Decision{}, err
	}
	out.Events = append(out.Events, expired...)
	return out, nil
}

// ownTokenExpiry returns when a new token ends. That is no later than its parent, so no token can prolong itself.
func (d Decider) ownTokenExpiry(c *chatcmd.IssueOwnToken) (event.Time, error) {
	if c.Lifetime < 0 || c.Lifetime > maxOwnTokenLifetime {
		const text = "cannot issue the token: your own tokens last at most %.0f hours"
		return 0, refusal.Refuse(refusal.CodeInvalid, text, time.Duration(maxOwnTokenLifetime).Hours())
	}
	expires := d.Env.At + cmp.Or(c.Lifetime, ownTokenLifetime)
	if c.Parent == "" {
		return expires, nil
	}
	switch parent, ok := d.State.Reg.Token(c.Parent); {
	case !ok:
		return 0, refusal.Refuse(refusal.CodeForbidden, "cannot issue the token: the token that you use was revoked")
	case parent.Expires == 0 || expires <= parent.Expires:
		return expires, nil
	case c.Lifetime == 0:
		return parent.Expires, nil
	default:
		const text = "cannot issue the token: it would outlast the token that you use, which expires at %s; " +
			"get a new one under My tokens in the console"
		return 0, refusal.Refuse(refusal.CodeForbidden, text, refusal.ToSecond(parent.Expires))
	}
}

// RevokeOwnToken treats the tokens of others as missing.
func (d Decider) RevokeOwnToken(c *chatcmd.RevokeOwnToken) (rules.Decision, error) {
	if t, _ := d.State.Reg.Token(c.Token); t.Admin != d.By {
		const text = "cannot revoke the token: you have none with the id %q; `parley token get` lists yours"
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, text, c.Token)
	}
	return d.RevokeToken(&RevokeToken{Token: c.Token})
}

// revocations returns the events that end all tokens that were issued with a token, and then the token itself.
func (d Decider) revocations(token event.TokenID) (events []event.Draft) {
	for t := range d.State.Reg.Tokens() {
		if t.Parent == token {
			events = append(events, d.revocations(t.ID)...)
		}
	}
	return append(events, d.Draft("", &event.TokenRevoked{Token: token}))
}
