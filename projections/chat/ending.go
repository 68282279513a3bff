package chat

import (
	"cmp"
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/policy"
	"parley/projections/chat/roles"
)

// A user's access ends with a new password, when the account or a policy takes persistent chat away, with the removal of the
// account, and when the user is signed out everywhere. Fold then drops the sign-ins without an event for each, because one
// policy can end more of them than a decision has events. It also notes the offset, so that nothing counts that was proven before.

// ending is the last end of a user's access. It outlives the account.
type ending struct {
	user event.Principal `wire:"1"`
	at   event.Offset    `wire:"2"`
}

// Ended reports whether a user's access has ended after an offset. A front asks with the offset of the state against which it
// has checked the user's credentials. Once true, it stays true.
func (s *State) Ended(user event.Principal, proven event.Offset) bool {
	e := s.endings.Get(user)
	return e != nil && e.at > proven
}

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
	case *event.SettingRemoved:
		if v.Category == SignInSetting {
			return e.By, false
		}
	case *event.PolicyGranted:
		if len(v.Users) == 1 { // a script grants a policy to one account after the other
			return v.Users[0], false
		}
		return "", true
	case *event.PolicySet, *event.PolicyRemoved, *event.PoolPlaced, *event.NodeLost, *event.NodeStarted:
		return "", true
	}
	return "", false
}

// endedBy returns the users whose access ends if an event is folded next.
func (s *State) endedBy(ev event.Event, erased bool) []event.Principal {
	switch v := ev.(type) {
	case *event.UserChanged:
		if u := s.dir.User(v.User); u != nil && (u.Info.Active() && !v.Info.Active() || !directory.NoSecret(&v.Secret) || erased) {
			return []event.Principal{u.URI}
		}
	case *event.UserRemoved:
		return []event.Principal{v.User}
	case *event.SignedOut:
		if v.SignIn == "" {
			return []event.Principal{v.User}
		}
	case *event.PolicyGranted:
		return s.forbiddenBy(ev, v.Users)
	case *event.PolicySet:
		if !v.Info.Enabled {
			return s.forbiddenBy(ev, s.usersUnder(v.Scope))
		}
	case *event.PolicyRemoved:
		return s.forbiddenBy(ev, s.usersUnder(v.Scope))
	case *event.PoolPlaced:
		return s.forbiddenBy(ev, s.usersUnder(policy.Global))
	}
	return nil
}

// usersUnder returns the users to whom the policy of a scope can apply.
func (s *State) usersUnder(scope event.Scope) (users []event.Principal) {
	if !policy.IsUser(scope) {
		for u := range s.Users() {
			users = append(users, u.URI)
		}
		return users
	}
	for g := range s.book.Grants() {
		if g.Scope == scope {
			users = append(users, g.User)
		}
	}
	return users
}

// forbiddenBy returns those of the users who may use persistent chat, but not after a change of policies.
func (s *State) forbiddenBy(ev event.Event, users []event.Principal) (out []event.Principal) {
	after := s.book.After(ev)
	for _, u := range users {
		if on, decided := after.Enabled(u); decided && !on && s.Enabled(u) {
			out = append(out, u)
		}
	}
	return out
}

func (s *State) foldEnding(e *event.Envelope, users []event.Principal, save Saver) {
	for _, u := range users {
		s.dropSignIns(save, u, func(*SignedIn) bool { return true })
		s.endings.Put(save, &ending{u, e.Offset})
	}
}

// stillProven refuses a command of a caller whose access has ended since the credentials were checked (rule I1).
// Leaving a room is always allowed.
func (s *State) stillProven(r *Request) error {
	if _, leaves := r.Command.(*Part); !leaves && r.Proven != 0 && s.Ended(r.By, r.Proven) {
		return Refuse(CodeForbidden, "the sign-in of %s has ended: sign in again", r.By.Address()).Breaks(RuleEnded, r.By)
	}
	return nil
}

// withEndings adds to a decision what follows from the ends of access in it.
func (d *decider) withEndings(out Decision) (Decision, error) {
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
			users = append(users, d.s.endedBy(&event.UserChanged{User: cmp.Or(was[v.User], v.User), Info: v.Info, Secret: v.Secret}, false)...)
		default:
			users = append(users, d.s.endedBy(v, false)...)
		}
	}
	if len(users) == 0 {
		return out, nil
	}
	longer := out // only this copy is on the heap, and posts do not get here
	if err := d.endAccess(&longer, sorted(users)); err != nil {
		return Decision{}, err
	}
	return longer, nil
}

// endAccess adds the events that end the sessions of users, their tokens for the admin API, and the settings of their
// sign-ins. The users are sorted.
func (d *decider) endAccess(out *Decision, users []event.Principal) error {
	parted, renamed := map[Session]bool{}, map[event.Principal]bool{}
	for _, e := range out.Events {
		switch v := e.Event.(type) {
		case *event.Parted:
			parted[Session{Room: e.Room, User: e.By, Endpoint: v.Endpoint, Node: e.Node}] = true
		case *event.UserRenamed:
			renamed[v.User] = true
		}
	}
	for _, u := range users {
		for x := range d.s.SessionsOf(u) {
			if !parted[Session{Room: x.Room, User: u, Endpoint: x.Endpoint, Node: x.Node}] {
				out.Events = append(out.Events, d.parted(&x, event.PartSignedOut))
			}
		}
	}
	for t := range d.s.reg.Tokens() {
		if _, ends := slices.BinarySearch(users, t.Admin); !ends {
			continue
		}
		if d.lacksRight(roles.AdminChange) {
			return Refuse(CodeForbidden, "%s may not end the access of administrator %s: %s", d.By, t.Admin, roles.Needs(roles.AdminChange)).Breaks(RuleRole, t.Admin)
		}
		out.Events = append(out.Events, d.draft("", &event.TokenRevoked{Token: t.ID}))
	}
	for _, u := range users {
		for p := range d.s.Settings(u) {
			if p.Category == SignInSetting && !renamed[u] && len(out.Events) < event.MaxBatchEvents { // Fold ends the sign-ins of the others too
				out.Events = append(out.Events, d.settingRemoved(u, p.Instance))
			}
		}
	}
	return nil
}
