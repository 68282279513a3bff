package state

import (
	"iter"
	"slices"
	"time"

	"parley/log/event"
	"parley/projections/chat/directory"
)

// claimNote is what the pool remembers of the provider's groups claims for one account.
//
//wiregen:method code
type claimNote struct {
	user     event.Principal      `wire:"1"`
	waiting  event.WaitingChanges `wire:"2"`
	signedIn event.Offset         `wire:"3"` // sign-ins before it may repeat outdated groups
	changed  event.Offset         `wire:"4"` // when its mapped groups or what waits last changed, also by hand
	renewing bool                 `wire:"5"` // the sign-in that is confirmed next has brought other groups

	form      event.ClaimForm `wire:"6"` // zero: the claim has not been seen since format 0.7
	missingAt event.Time      `wire:"7"` // of the last change, if that followed from a missing claim
}

func (n *claimNote) key() event.Principal { return n.user }

// FollowsClaim reports whether the provider's groups claim decides who is in a group. Directory sync has precedence.
func (s *State) FollowsClaim(g *directory.Group) bool {
	return g != nil && g.Info.ClaimValue != "" && s.SourceTable.Get(g.Info.Origin.Directory) == nil
}

// MappedGroups returns the groups that follow the provider's groups claim, by id.
func (s *State) MappedGroups() iter.Seq[directory.Group] {
	return func(yield func(directory.Group) bool) {
		s.Dir.Groups()(func(g directory.Group) bool { return !s.FollowsClaim(&g) || yield(g) })
	}
}

// GroupsAbove returns a group and the groups that contain it, sorted. Its members are in all of them.
func (s *State) GroupsAbove(id event.GroupID) []event.Principal {
	return slices.DeleteFunc(s.Dir.Containing(event.GroupPrincipal(id)), func(p event.Principal) bool {
		return !directory.IsGroup(p)
	})
}

// CompareClaim returns the groups that an account must join and leave to agree with the values of a claim, by id.
func (s *State) CompareClaim(user event.Principal, values []string) (joins, leaves []event.GroupID) {
	memberOf := s.Dir.MemberOf(user)
	for g := range s.MappedGroups() {
		isMember := slices.Contains(memberOf, event.GroupPrincipal(g.ID))
		switch claimed := slices.Contains(values, g.Info.ClaimValue); {
		case claimed && !isMember:
			joins = append(joins, g.ID)
		case !claimed && isMember:
			leaves = append(leaves, g.ID)
		}
	}
	return joins, leaves
}

// ClaimIsNews reports whether the values of a claim change the groups of an account, or what waits.
func (s *State) ClaimIsNews(user event.Principal, values []string) bool {
	joins, leaves := s.CompareClaim(user, values)
	return len(joins) > 0 || !slices.Equal(leaves, s.WaitingChanges(user).Groups)
}

// ClaimOvertaken reports whether a user's groups have changed since the provider sent a claim, or whether a later
// sign-in than the claim's own has changed them or confirmed a change.
func (s *State) ClaimOvertaken(user event.Principal, sent, signedIn event.Offset) bool {
	note, _ := s.claimNotes.Value(user)
	return sent < note.changed || signedIn < note.signedIn
}

// ClaimForm returns how the provider has sent the groups claim of an account. It is zero if that is not known.
func (s *State) ClaimForm(user event.Principal) event.ClaimForm {
	note, _ := s.claimNotes.Value(user)
	return note.form
}

// ClaimWasMissing reports whether the last change of an account's groups by the provider followed from a missing claim.
func (s *State) ClaimWasMissing(user event.Principal) bool {
	note, _ := s.claimNotes.Value(user)
	return note.missingAt != 0
}

// MissingClaimsPerHour is how many people in an hour leave their groups because their claim is missing. If the claim of
// more is missing, somebody has probably broken the provider's setup.
const MissingClaimsPerHour = 10

// TooManyClaimsMissing reports whether the claim has gone missing for MissingClaimsPerHour other people in the hour
// before a time.
func (s *State) TooManyClaimsMissing(user event.Principal, now event.Time) bool {
	others := 0
	for note := range s.claimNotes.All() {
		if note.missingAt != 0 && note.user != user && time.Duration(now-note.missingAt).Abs() < time.Hour {
			others++
		}
		if others == MissingClaimsPerHour {
			return true
		}
	}
	return false
}

// WaitingChanges returns the changes of an account that wait, without those that somebody has made by hand since.
func (s *State) WaitingChanges(user event.Principal) event.WaitingChanges {
	note, _ := s.claimNotes.Value(user)
	return event.WaitingChanges{
		Groups: slices.DeleteFunc(slices.Clone(note.waiting.Groups), func(id event.GroupID) bool {
			return !s.FollowsClaim(s.Dir.Group(id)) || !slices.Contains(s.Dir.MemberOf(user), event.GroupPrincipal(id))
		}),
		Supervisions: slices.DeleteFunc(slices.Clone(note.waiting.Supervisions), func(name string) bool {
			supervision, _ := s.Oversight.SupervisionByName(name)
			return supervision.Removed || !listsAmongOthers(supervision.Info.Users, user)
		}),
		ContentPolicies: slices.DeleteFunc(slices.Clone(note.waiting.ContentPolicies), func(name string) bool {
			policy, _ := s.Oversight.Policy(name)
			return !listsAmongOthers(policy.Info.Users, user)
		}),
	}
}

// listsAmongOthers is false for a list that an officer has reduced to this user, who is then meant to stay on it.
func listsAmongOthers(list []event.Principal, user event.Principal) bool {
	return len(list) > 1 && slices.Contains(list, user)
}

// AccountsWithWaitingChanges returns the accounts for which WaitingChanges has something, ascending.
func (s *State) AccountsWithWaitingChanges() (accounts []event.Principal) {
	for note := range s.claimNotes.All() {
		if note.waiting.Any() && s.WaitingChanges(note.user).Any() {
			accounts = append(accounts, note.user)
		}
	}
	return accounts
}

// foldClaimNotes follows an event that has been folded.
func (s *State) foldClaimNotes(e *event.Envelope, save Saver) {
	switch v := e.Event.(type) {
	case *event.GroupsClaimed:
		note, _ := s.claimNotes.Value(v.User)
		note.user, note.waiting, note.renewing = v.User, v.Waiting, !v.AtSignIn
		note.changed, note.missingAt = e.Offset, 0
		if v.AtSignIn {
			note.signedIn = e.Offset
		}
		if v.Missing {
			note.missingAt = e.At
		}
		s.claimNotes.Put(save, &note)
	case *event.GroupsClaimSeen:
		note, _ := s.claimNotes.Value(v.User)
		note.user, note.form = v.User, v.Form
		s.claimNotes.Put(save, &note)
	case *event.AccountUnbound: // the next provider may send the claim in another way
		if note, _ := s.claimNotes.Value(v.User); note.form.Name != "" {
			note.form = event.ClaimForm{}
			s.claimNotes.Put(save, &note)
		}
	case *event.GroupCreated:
		s.noteChangedMembers(&v.Info, v.Members, e.Offset, save)
	case *event.GroupChanged:
		s.noteChangedMembers(&v.Info, slices.Concat(v.Added, v.Removed), e.Offset, save)
	case *event.SignedIn:
		if note, _ := s.claimNotes.Value(e.By); v.Door == event.DoorProvider && note.signedIn < note.changed {
			note.signedIn = note.changed
			s.claimNotes.Put(save, &note)
		}
	case *event.SignInConfirmed:
		if note, _ := s.claimNotes.Value(v.User); note.renewing {
			in, _ := s.SignIn(v.User, v.SignIn)
			note.signedIn, note.renewing = max(note.signedIn, in.Offset), false
			s.claimNotes.Put(save, &note)
		}
	case *event.GroupsAccepted:
		if note, exists := s.claimNotes.Value(v.User); exists {
			note.waiting = event.WaitingChanges{}
			s.claimNotes.Put(save, &note)
		}
	case *event.UserRenamed:
		if note, exists := s.claimNotes.Value(v.User); exists {
			s.claimNotes.Remove(save, v.User)
			note.user = v.To
			s.claimNotes.Put(save, &note)
		}
	case *event.UserRemoved:
		s.claimNotes.Remove(save, v.User)
	}
}

func (s *State) noteChangedMembers(group *event.GroupInfo, members []event.Principal, at event.Offset, save Saver) {
	if group.ClaimValue == "" {
		return
	}
	for _, user := range members {
		if s.Dir.User(user) != nil { // even an unbound one: its first sign-in may be waiting for a second factor
			note, _ := s.claimNotes.Value(user)
			note.user, note.changed = user, at
			s.claimNotes.Put(save, &note)
		}
	}
}
