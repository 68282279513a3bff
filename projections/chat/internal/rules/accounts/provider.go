package accounts

import (
	"errors"
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// MaxRefreshTokenBytes limits an encrypted refresh token.
const MaxRefreshTokenBytes = 16 << 10

// binding returns the event that binds an account at its first single sign-on, and otherwise nothing.
func (d Decider) binding(user event.Principal, issuer, subject string) ([]event.Draft, error) {
	const advice = "ask an administrator"
	switch b := d.State.Bindings.Get(user); {
	case b != nil && b.Issuer == issuer && b.Subject == subject:
		return nil, nil
	case b != nil:
		return nil, refusal.Refuse(refusal.CodeForbidden,
			"the account %s belongs to another user of the sign-in service: %s", user.Address(), advice).
			Breaks(RuleBound, user)
	}
	if own := AccountsBoundTo(d.State, issuer, subject); len(own) > 0 {
		return nil, refusal.Refuse(refusal.CodeForbidden,
			"your account is %s, and %s is another one: %s", own[0].Address(), user.Address(), advice).
			Breaks(RuleBound, user)
	}
	return []event.Draft{d.Draft("", &event.AccountBound{User: user, Issuer: issuer, Subject: subject})}, nil
}

// firstConfirmation returns the event that lets a new sign-in be renewed and logged out, if the provider allows either.
func (d Decider) firstConfirmation(c *SignIn) ([]event.Draft, error) {
	if len(c.RefreshToken) == 0 && c.Renewal.Session == "" {
		return nil, nil
	}
	confirmed := &event.SignInConfirmed{
		User: d.By, SignIn: c.ID, Expires: c.Expires, Secret: event.Secret{Sealed: c.RefreshToken},
		Ends: c.Renewal.Ends, Session: c.Renewal.Session, RefreshSeconds: c.Renewal.RefreshSeconds,
		Lease: c.Renewal.Lease,
	}
	return []event.Draft{d.Draft("", confirmed)}, checkRefreshToken(c.RefreshToken)
}

func checkRefreshToken(sealed []byte) error {
	if len(sealed) > MaxRefreshTokenBytes {
		return refusal.Refuse(refusal.CodeTooLarge,
			"the provider's refresh token has more than %d bytes", MaxRefreshTokenBytes)
	}
	return nil
}

func (d Decider) ConfirmSignIn(c *chatcmd.ConfirmSignIn) (rules.Decision, error) {
	in := d.State.FindSignIn(c.User, c.ID)
	if in == nil || in.Door != event.DoorProvider || in.Expired(d.Env.At) {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "cannot renew the sign-in: it has ended")
	}
	if err := checkRefreshToken(c.RefreshToken); err != nil {
		return rules.Decision{}, err
	}
	end := &chatcmd.EndProviderSignIns{
		SignIns: []chatcmd.SignInKey{{User: c.User, ID: string(c.ID)}}, Reason: event.SignOutUnconfirmed,
	}
	if d.isOutdated(in.User, c.Groups, in.Offset) {
		return d.EndProviderSignIns(end)
	}
	confirmed := d.Draft("", &event.SignInConfirmed{
		User: in.User, SignIn: c.ID, Expires: max(min(c.Expires, in.Renewal.Ends), d.Env.At),
		Lease: c.Lease, RefreshSeconds: c.RefreshSeconds, Secret: event.Secret{Sealed: c.RefreshToken},
	})
	events, err := d.followClaim(nil, in.User, c.Groups, false)
	if refused, ok := errors.AsType[*refusal.Refusal](err); ok && refused.Rule == RuleLastAdministrator {
		return d.EndProviderSignIns(end)
	}
	return rules.Decision{Events: append(events, confirmed)}, err
}

func (d Decider) EndProviderSignIns(c *chatcmd.EndProviderSignIns) (out rules.Decision, err error) {
	var ended uint64
	for i, named := range c.SignIns {
		in := d.State.FindSignIn(named.User, event.SignInID(named.ID))
		if in == nil || in.Door != event.DoorProvider || slices.Index(c.SignIns, named) < i {
			continue
		}
		for _, e := range d.endSignIn(nil, in, c.Reason) {
			e.By = in.User // it is no act of an administrator
			out.Events = append(out.Events, e)
		}
		ended++
	}
	if c.Reason == event.SignOutProviderLogout { // even without sign-ins, so that a replay is recognised
		out.Events = slices.Insert(out.Events, 0, d.Draft("", &event.ProviderLoggedOut{SignIns: ended}))
	}
	return out, nil
}

// AccountsBoundTo returns the accounts of a provider's user. Only releases before 0.5 have bound more than one.
func AccountsBoundTo(st *state.State, issuer, subject string) (accounts []event.Principal) {
	st.BindingsBySubject.From(&state.Binding{Issuer: issuer, Subject: subject}, func(b *state.Binding) bool {
		if b.Issuer != issuer || b.Subject != subject {
			return false
		}
		accounts = append(accounts, b.User)
		return true
	})
	return accounts
}
