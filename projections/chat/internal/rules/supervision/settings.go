// Package supervision decides the commands of supervisory review: settings, periods, reported messages and verdicts.
package supervision

import (
	"reflect"
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/roles"
)

// Decider has a method for each command.
type Decider struct{ *rules.Decider }

// Limits of supervisions.
const (
	maxSupervisions = 1000 // including removed ones
	maxUsers        = 10_000
	maxReviewers    = 1000
	maxAtLeast      = 1000
	maxDays         = 366 // of a period, and until an item is due
	maxSeconds      = maxDays * 24 * 60 * 60
)

// Set decides a SetSupervision.
func (d Decider) Set(c *chatcmd.SetSupervision) (rules.Decision, error) {
	if err := rules.CheckTitle("supervision", c.Name, rules.MaxNameCharacters); err != nil {
		return rules.Decision{}, err
	}
	present, known := d.State.Oversight.SupervisionByName(c.Name)
	if !known {
		present.ID = d.State.Oversight.NextID()
		present.Name = c.Name
	}
	active := known && !present.Removed
	switch {
	case c.Create && active:
		return refuse(refusal.CodeConflict, "the supervision %q exists already", c.Name)
	case c.Revision != 0 && c.Revision != present.Revision:
		return refuse(refusal.CodeConflict, "somebody has changed the supervision %q; look at it again", c.Name)
	case present.ID > maxSupervisions:
		return refuse(refusal.CodeTooLarge, "a pool can have %d supervisions, including removed ones", maxSupervisions)
	}
	info := c.Info
	info.Users = slices.Compact(slices.Sorted(slices.Values(info.Users)))
	info.Reviewers = slices.Compact(slices.Sorted(slices.Values(info.Reviewers)))
	if err := checkNumbers(&info); err != nil {
		return rules.Decision{}, err
	}
	if err := d.checkPeople(&info, &present.Info); err != nil {
		return rules.Decision{}, err
	}
	if active && reflect.DeepEqual(info, present.Info) {
		return rules.Decision{}, nil
	}
	set := &event.SupervisionSet{Supervision: present.ID, Name: present.Name, Info: info}
	if slices.ContainsFunc(present.Period.Users, d.isRemovedGroupOrUnit) {
		// Its people would otherwise stay unsupervised for the rest of the period.
		set.AtOnce = append(set.AtOnce, added(info.Users, present.Period.Users)...)
	}
	events := []event.Draft{d.Draft("", set)}
	if !present.Period.Open {
		present.Info = info
		opened, err := d.nextPeriod(&present, &c.Seed)
		if err != nil {
			return rules.Decision{}, err
		}
		events = append(events, opened)
	}
	return rules.Decision{Events: events}, nil
}

func (d Decider) isRemovedGroupOrUnit(p event.Principal) bool {
	return !state.IsUser(p) && !d.State.Dir.Exists(p)
}

// Remove decides a RemoveSupervision.
func (d Decider) Remove(c *chatcmd.RemoveSupervision) (rules.Decision, error) {
	present, known := d.State.Oversight.SupervisionByName(c.Name)
	if !known || present.Removed {
		return refuse(refusal.CodeNotFound, "there is no supervision %q", c.Name)
	}
	return d.One("", &event.SupervisionRemoved{Supervision: present.ID, Name: present.Name}, rules.Result{})
}

func checkNumbers(info *event.SupervisionInfo) error {
	switch {
	case len(info.Users) == 0:
		return refusal.Refuse(refusal.CodeInvalid, "a supervision needs at least one user or group").InField("user")
	case len(info.Users) > maxUsers:
		return refusal.Refuse(refusal.CodeTooLarge, "a supervision can name %d users; use a group", maxUsers).
			InField("user")
	case len(info.Reviewers) > maxReviewers:
		return refusal.Refuse(refusal.CodeTooLarge, "a supervision can have %d reviewers", maxReviewers).
			InField("reviewers")
	case info.Rate > event.WholeSample:
		return refusal.Refuse(refusal.CodeInvalid, "the sample must be from 0 to 100%%").InField("sample")
	case info.AtLeast > maxAtLeast:
		return refusal.Refuse(refusal.CodeInvalid, "the minimum for each person must be from 0 to %d", maxAtLeast).
			InField("at_least")
	case info.EverySeconds == 0 || info.EverySeconds > maxSeconds:
		return refusal.Refuse(refusal.CodeInvalid, "a period must last from one second to %d days", maxDays).
			InField("every")
	case info.DueSeconds == 0 || info.DueSeconds > maxSeconds:
		return refusal.Refuse(refusal.CodeInvalid, "the time to review must be from one second to %d days", maxDays).
			InField("due")
	}
	return nil
}

// checkPeople checks the users and reviewers that are added. Earlier ones may have gone since.
func (d Decider) checkPeople(info, before *event.SupervisionInfo) error {
	const what = "set the supervision"
	users := added(info.Users, before.Users)
	if err := rules.CheckPrincipals(what, users); err != nil {
		return err
	}
	if err := d.CheckKnown(what, users); err != nil {
		return err
	}
	for _, user := range users {
		if state.IsUser(user) && d.State.Dir.User(user) == nil { // a typing error would leave somebody unsupervised
			return refusal.Refuse(refusal.CodeNotFound,
				"cannot supervise %s: there is no such account", user.Address()).InField("user")
		}
	}
	for _, reviewer := range added(info.Reviewers, before.Reviewers) {
		if !d.State.AdminRoles(reviewer).May(roles.Review) {
			return refusal.Refuse(refusal.CodeInvalid, "%q cannot be a reviewer without the role reviewer, "+
				"which an administrator gives with `parley admin set ADDRESS --roles-add reviewer`",
				reviewer.Address()).InField("reviewers")
		}
	}
	return nil
}

// added returns the principals that a sorted earlier list lacks.
func added(list, earlier []event.Principal) []event.Principal {
	return slices.DeleteFunc(slices.Clone(list), func(p event.Principal) bool {
		_, listed := slices.BinarySearch(earlier, p)
		return listed
	})
}

func refuse(code refusal.Code, format string, args ...any) (rules.Decision, error) {
	return rules.Decision{}, refusal.Refuse(code, format, args...)
}
