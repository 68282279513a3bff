// Package guests has the rules for guests. They go by the events of a decision, so they hold for every command.
package guests

import (
	"fmt"
	"slices"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// The rules. state.RuleGuestConversation is G4.
const (
	RuleAccount = "G1" // the rule for the account of a guest
	RuleRoom    = "G3" // the rule for rooms of a guest category
	RuleEnd     = "G5" // the rule for the end of a guest's access
	RuleBarrier = "G6" // the rule for guests and information barriers
)

// groupName differs from "Guests", which Active Directory and many firms use for a group of their own.
const groupName = "Guests (built-in)"

// Decider decides what concerns guests.
type Decider struct{ *rules.Decider }

// WithGuests refuses a decision that breaks a rule for guests, and adds the events that put new guests into their
// group.
//
// Rule G1: A [guest](../administer/guests.md) is in the built-in group of guests and no other, has no role or token,
// and signs in only to the web client.
func (d Decider) WithGuests(out rules.Decision) (rules.Decision, error) {
	concerned := false
	for i := range out.Events {
		if err := checkCredential(d.State, &out.Events[i]); err != nil {
			return rules.Decision{}, err
		}
		concerned = concerned || concernsGuests(d.State, out.Events[i].Event)
	}
	if !concerned {
		return out, nil
	}
	r := &replay{Decider: d, now: d.State.Clone()}
	for _, e := range out.Events {
		if err := r.follow(e); err != nil {
			return rules.Decision{}, err
		}
	}
	out.Events = r.events
	return out, nil
}

// concernsGuests reports whether an event may break a rule for guests.
func concernsGuests(s *state.State, e event.Event) bool {
	switch v := e.(type) {
	case *event.UserCreated:
		return v.Info.GuestUntil != 0
	case *event.UserChanged:
		return v.Info.GuestUntil != 0 || s.IsGuest(v.User)
	case *event.UserRenamed:
		return s.IsGuest(v.User)
	case *event.GroupCreated:
		return checkGroup(s, v.Group, v.Members) != nil
	case *event.GroupChanged:
		return checkGroup(s, v.Group, v.Added) != nil
	case *event.GroupRemoved:
		return v.Group == state.GuestGroup
	case *event.PolicyGranted:
		return needsGuestGroup(s, v)
	case *event.CategoryChanged:
		return v.Info.Guests
	case *event.RoomCreated:
		return isGuestCategory(s, v.Info.Category)
	case *event.RoomChanged:
		return isGuestCategory(s, v.Info.Category)
	}
	return false
}

// needsGuestGroup reports whether guests get a policy before the pool has any, as from an import.
func needsGuestGroup(s *state.State, granted *event.PolicyGranted) bool {
	return !s.HasGuests() && slices.Contains(granted.GroupsAndUnits, state.AllGuests)
}

func isGuestCategory(s *state.State, id event.CategoryID) bool {
	category := s.CategoryTable.Get(id)
	return category != nil && category.Info.Guests
}

// replay checks the events of a decision one by one, each in the state that it meets.
type replay struct {
	Decider
	now    *state.State
	events []event.Draft
}

func (r *replay) add(events ...event.Draft) error {
	r.events = append(r.events, events...)
	return r.now.FoldDrafts(events, r.Env.At)
}

func (r *replay) follow(e event.Draft) error {
	if created, ok := e.Event.(*event.UserCreated); ok && created.Info.GuestUntil != 0 {
		return r.createGuest(created)
	}
	if granted, ok := e.Event.(*event.PolicyGranted); ok && needsGuestGroup(r.now, granted) {
		if err := r.createGroup(); err != nil {
			return err
		}
	}
	if err := r.checkDirectoryChange(e.Event); err != nil {
		return err
	}
	if err := r.add(e); err != nil {
		return err
	}
	switch v := e.Event.(type) {
	case *event.RoomCreated:
		return checkNewRoom(r.now, r.now.RoomTable.Get(e.Room), v)
	case *event.RoomChanged:
		room := r.now.RoomTable.Get(e.Room)
		if !r.State.IsGuestRoom(e.Room) && isStaffConversation(r.now, room) {
			return refuseStaffConversation(room)
		}
		return checkRoom(r.now, room)
	case *event.CategoryChanged:
		if v.Info.Guests && !isGuestCategory(r.State, v.Category) {
			return checkRoomsOf(r.now, v.Category)
		}
	}
	return nil
}

// createGuest enables the account only once it is denied, so that it could read no other room at any event of the log.
func (r *replay) createGuest(created *event.UserCreated) error {
	if err := checkAccount(r.now, created.User, &created.Info); err != nil {
		return err
	}
	if !r.now.HasGuests() {
		if err := r.createGroup(); err != nil {
			return err
		}
	}
	disabled := *created
	disabled.Info.Enabled = false
	joined := &event.GroupChanged{
		Group: state.GuestGroup, Info: r.now.Dir.Group(state.GuestGroup).Info, Added: []event.Principal{created.User},
	}
	if err := r.add(r.Draft("", &disabled), r.Draft("", joined)); err != nil || !created.Info.Enabled {
		return err
	}
	return r.add(r.Draft("", &event.UserChanged{User: created.User, Info: created.Info}))
}

// createGroup creates the group of guests, and enters it into every category.
func (r *replay) createGroup() error {
	name := groupName
	for n := 2; r.now.Dir.GroupByName(name) != nil; n++ {
		name = fmt.Sprintf("%s %d", groupName, n)
	}
	created := &event.GroupCreated{Group: state.GuestGroup, Info: event.GroupInfo{Name: name}}
	if err := r.add(r.Draft("", created)); err != nil {
		return err
	}
	for _, category := range slices.Collect(r.now.Categories()) {
		changed := &event.CategoryChanged{Category: category.ID, Info: r.now.WithGuestEntry(category.Info)}
		if err := r.add(r.Draft("", changed)); err != nil {
			return err
		}
	}
	return nil
}

func refuse(rule string, about event.Principal, format string, args ...any) *refusal.Refusal {
	return refusal.Refuse(refusal.CodeForbidden, format, args...).Breaks(rule, about)
}
