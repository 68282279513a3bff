package oversight

import (
	"fmt"
	"slices"

	"parley/log/event"
	"parley/projections/internal/table"
)

// Fold applies an event, and reports whether it is of a kind that the tables follow. After an error nothing is changed.
func (t *Tables) Fold(e *event.Envelope, save table.Saver) (known bool, err error) {
	switch v := e.Event.(type) {
	case *event.ContentPolicySet:
		policy := ContentPolicy{Name: v.Policy, Info: v.Info, Revision: e.Offset, By: e.By, At: e.At}
		policy.Info.Users = sorted(v.Info.Users)
		t.policies.Put(save, &policy)
	case *event.ContentPolicyRemoved:
		t.policies.Remove(save, event.FoldName(v.Policy))
	case *event.SupervisionSet:
		err = t.set(e, v, save)
	case *event.SupervisionRemoved:
		err = t.remove(v, save)
	case *event.ReviewPeriodOpened:
		err = t.openPeriod(e, v, save)
	case *event.ReviewPeriodClosed:
		err = t.closePeriod(v, save)
	case *event.MessageReviewed:
		t.verdicts.Put(save, &RecentVerdict{Offset: e.Offset, Item: v.Item})
	default:
		return false, nil
	}
	return true, err
}

func (t *Tables) set(e *event.Envelope, v *event.SupervisionSet, save table.Saver) error {
	before, exists := t.Supervision(v.Supervision)
	if !exists && v.Supervision != t.NextID() {
		return fmt.Errorf("the next supervision is number %d, not %d", t.NextID(), v.Supervision)
	}
	s := Supervision{ID: v.Supervision, Name: v.Name, Info: v.Info, Revision: e.Offset, Period: before.Period}
	s.Info.Users = sorted(v.Info.Users)
	s.Info.Reviewers = sorted(v.Info.Reviewers)
	if len(v.AtOnce) > 0 {
		s.Period.Users = sorted(slices.Concat(s.Period.Users, v.AtOnce))
	}
	t.supervisions.Put(save, &s)
	return nil
}

func (t *Tables) remove(v *event.SupervisionRemoved, save table.Saver) error {
	s, exists := t.Supervision(v.Supervision)
	if !exists {
		return fmt.Errorf("there is no supervision %d", v.Supervision)
	}
	s.Removed = true
	t.supervisions.Put(save, &s)
	return nil
}

func (t *Tables) openPeriod(e *event.Envelope, v *event.ReviewPeriodOpened, save table.Saver) error {
	s, exists := t.Supervision(v.Supervision)
	if !exists || s.Period.Open || v.Period != s.Period.Number+1 {
		return fmt.Errorf("period %d of supervision %d is not the next one", v.Period, v.Supervision)
	}
	s.Period = Period{
		Number: v.Period, Open: true, Offset: e.Offset, Began: e.At, Ends: v.Ends, Users: s.Info.Users,
		Rate: v.Rate, AtLeast: v.AtLeast, Files: v.Files, SeedSHA256: v.SeedSHA256, SealedSeed: v.Secret,
	}
	t.supervisions.Put(save, &s)
	return nil
}

func (t *Tables) closePeriod(v *event.ReviewPeriodClosed, save table.Saver) error {
	s, _ := t.Supervision(v.Supervision)
	if !s.Period.Open || v.Period != s.Period.Number {
		return fmt.Errorf("period %d of supervision %d is not open", v.Period, v.Supervision)
	}
	s.Period = Period{Number: v.Period}
	t.supervisions.Put(save, &s)
	return nil
}

// Rename replaces the address of an account in all lists.
func (t *Tables) Rename(save table.Saver, from, to event.Principal) {
	for _, p := range slices.Collect(t.Policies()) {
		if slices.Contains(p.Info.Users, from) {
			p.Info.Users = renamed(p.Info.Users, from, to)
			t.policies.Put(save, &p)
		}
	}
	for _, s := range slices.Collect(t.Supervisions()) {
		if slices.Contains(slices.Concat(s.Info.Users, s.Info.Reviewers, s.Period.Users), from) {
			s.Info.Users = renamed(s.Info.Users, from, to)
			s.Info.Reviewers = renamed(s.Info.Reviewers, from, to)
			s.Period.Users = renamed(s.Period.Users, from, to)
			t.supervisions.Put(save, &s)
		}
	}
}

// Forget takes a removed account off the lists of reviewers. Its address stays supervised, so that nobody escapes by
// having their account created again.
func (t *Tables) Forget(save table.Saver, user event.Principal) {
	for _, s := range slices.Collect(t.Supervisions()) {
		if i := slices.Index(s.Info.Reviewers, user); i >= 0 {
			s.Info.Reviewers = slices.Concat(s.Info.Reviewers[:i], s.Info.Reviewers[i+1:])
			t.supervisions.Put(save, &s)
		}
	}
}

func renamed(list []event.Principal, from, to event.Principal) []event.Principal {
	i := slices.Index(list, from)
	if i < 0 {
		return list
	}
	list = slices.Clone(list)
	list[i] = to
	return sorted(list)
}

func sorted(list []event.Principal) []event.Principal {
	return slices.Compact(slices.Sorted(slices.Values(list)))
}
