package accounts

import (
	"cmp"
	"slices"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/roles"
)

// MayEnd says whose sign-ins an event may have ended: those of one user, of anybody, or of nobody. Ended and SignIn tell
// whether it has.
func MayEnd(e *event.Envelope) (user event.Principal, anybody bool) {
	switch v := e.Event.(type) {
	case *event.UserChanged:
		return v.User, false
	case *event.UserRenamed:
		return v.User, false
	case *event.UserRemoved:
		return v.User, false
	case *event.SignedOut:
		return v.User, false
	case *event.AccountBound: // see State.CheckCredential
		return v.User, false
	case *event.FactorsReset: // see State.AwaitsFactor
		return v.User, false
	case *event.FactorAdded: // see State.NeedsDevicePassword
		return e.By, false
	case *event.SettingRemoved:
		if v.Category == state.SignInSetting {
			return e.By, false
		}
	case *event.PolicyGranted:
		if len(v.Users) == 1 && len(v.GroupsAndUnits) == 0 { // a script grants a policy to one account after the other
			return v.Users[0], false
		}
		return "", true
	case *event.ChatForbidden:
		if len(v.Users) == 1 {
			return v.Users[0], false
		}
		return "", true
	case *event.PolicySet, *event.PolicyRemoved, *event.PoolPlaced, *event.NodeLost, *event.NodeStarted,
		*event.DeviceRuleSet, *event.FactorRuleSet, *event.NodeSettingsChanged, *event.DirectorySet,
		*event.FormatRaised:
		return "", true
	}
	return "", false
}

// WithEndings adds to a decision what follows from the ends of access in it.
func (d Decider) WithEndings(out rules.Decision) (rules.Decision, error) {
	out.Events = d.withEndedLinks(out.Events)
	var users []event.Principal
	var was map[event.Principal]event.Principal // the addresses that renamed accounts have in the state, by their new ones
	for i := range out.Events {
		switch v := out.Events[i].Event.(type) {
		case *event.UserRemoved: // everything goes with an account
		case *event.UserRenamed:
			if was == nil {
				was = map[event.Principal]event.Principal{}
			}
			was[v.To] = cmp.Or(was[v.User], v.User)
		case *event.UserChanged:
			users = append(users, d.State.EndedBy(&event.UserChanged{User: cmp.Or(was[v.User], v.User), Info: v.Info, Secret: v.Secret}, false)...)
		case *event.ChatForbidden:
			for _, u := range v.Users {
				users = append(users, cmp.Or(was[u], u))
			}
		default:
			users = append(users, d.State.EndedBy(v, false)...)
		}
	}
	if len(users) == 0 {
		return out, nil
	}
	longer := out // only this copy is on the heap, and posts do not get here
	if err := d.endAccess(&longer, state.Sorted(users)); err != nil {
		return rules.Decision{}, err
	}
	return longer, nil
}

// endAccess adds the events that end the sessions of users, their tokens for the admin API, and the settings of their
// sign-ins. The users are sorted.
func (d Decider) endAccess(out *rules.Decision, users []event.Principal) error {
	parted, renamed := map[state.Session]bool{}, map[event.Principal]bool{}
	for _, e := range out.Events {
		switch v := e.Event.(type) {
		case *event.Parted:
			parted[state.Session{Room: e.Room, User: e.By, Endpoint: v.Endpoint, Node: e.Node}] = true
		case *event.UserRenamed:
			renamed[v.User] = true
		}
	}
	for _, u := range users {
		for x := range d.State.SessionsOf(u) {
			if !parted[state.Session{Room: x.Room, User: u, Endpoint: x.Endpoint, Node: x.Node}] {
				out.Events = append(out.Events, d.Parted(&x, event.PartSignedOut))
			}
		}
	}
	for t := range d.State.Reg.Tokens() {
		if _, ends := slices.BinarySearch(users, t.Admin); !ends {
			continue
		}
		if rules.LacksRight(&d.Origin, roles.AdminChange) {
			return refusal.Refuse(refusal.CodeForbidden, "%s may not end the access of administrator %s: %s", d.By, t.Admin, roles.Needs(roles.AdminChange)).Breaks(state.RuleRole, t.Admin)
		}
		out.Events = append(out.Events, d.Draft("", &event.TokenRevoked{Token: t.ID}))
	}
	for _, u := range users {
		for p := range d.State.Settings(u) {
			if p.Category == state.SignInSetting && !renamed[u] && len(out.Events) < event.MaxBatchEvents { // Fold ends the sign-ins of the others too
				out.Events = append(out.Events, d.settingRemoved(u, p.Instance))
			}
		}
	}
	return nil
}
