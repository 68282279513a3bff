package dirsync

import (
	"fmt"
	"math"
	"slices"
	"time"

	"parley/log/event"
	"parley/projections/chat/directory/bulk"
)

// sameController reports whether the last change and this read come from the same controller of Active Directory.
func (c *comparison) sameController() bool {
	return c.list.Mark.Server != "" && c.list.Mark.Server == c.Source.Mark.Server
}

// stampOfGone returns the least time of change with which an entry may come back without a question.
//
// To come back is a change, and one after the read that missed the entry. The pool's own stamp is not enough: it is
// older than the changes that the pool ignores, such as a new password. Only an entry that the filter leaves out can
// come back as it is.
func (c *comparison) stampOfGone(it *item) event.Time {
	switch last := it.old.Origin.Changed; {
	case it.filtered != nil:
		return max(last, it.filtered.Changed)
	case last == 0: // the server does not tell times
		return 0
	default:
		return max(last+1, c.ReadAt-c.ReadAt%event.Time(time.Second)) // servers have whole seconds
	}
}

// stamp keeps the time of change of the entries that change something, and notes those whose time has gone back.
func (c *comparison) stamp() {
	var unchangedReturners []*item
	for _, it := range c.all() {
		if it.entry == nil || it.now == it.old && !it.touched && !it.movesByItself() {
			continue
		}
		was, now := it.old.Origin, it.entry.Changed
		it.now.Origin.Changed = now
		returns := was.DN == ""
		switch {
		case now == 0 || was.Directory != c.Source.Name || it.onlyTurnsOff():
		case returns && c.sameController(): // its mark tells better
		case now < was.Changed:
			c.older = append(c.older, it)
		case now == was.Changed && returns && it.kind == bulk.KindUser:
			unchangedReturners = append(unchangedReturners, it)
		}
	}
	// Who comes back unchanged has passed the filter again, perhaps because a group in it is an older copy.
	if len(unchangedReturners) > 0 && slices.ContainsFunc(c.groups, (*item).hasOlderEntry) {
		c.older = append(c.older, unchangedReturners...)
	}
}

// longestTicketLife is how long Active Directory and FreeIPA renew a Kerberos ticket by default.
const longestTicketLife = 7 * 24 * time.Hour

// notePasswordChanges records the changes of passwords that a Kerberos ticket can have outlasted. It comes after stamp,
// because they only take access away: that needs no confirmation even if the entry is older.
func (c *comparison) notePasswordChanges() {
	for _, it := range c.accounts {
		if it.entry == nil {
			continue
		}
		changed := it.entry.PasswordChanged.Truncate(time.Second) // like the times in a ticket
		if age := c.Now.UTC().Sub(changed); age >= 0 && age < longestTicketLife {
			it.now.Origin.PasswordChanged = max(it.now.Origin.PasswordChanged, event.Time(changed.UnixNano()))
		}
	}
}

func (it *item) hasOlderEntry() bool {
	return it.entry != nil && it.entry.Changed != 0 && it.entry.Changed < it.old.Origin.Changed
}

// movesByItself reports whether an item joins or leaves a group through a change of its own entry, as with dynamic
// and primary groups. The group's time of change says nothing about that.
func (it *item) movesByItself() bool {
	isUnmoved := func(g *item) bool {
		return g.entry != nil && (g.entry.Computed || g.entry.Changed == g.old.Origin.Changed)
	}
	return slices.ContainsFunc(it.joins, isUnmoved) || slices.ContainsFunc(it.leaves, isUnmoved)
}

// onlyTurnsOff reports whether an account is disabled and keeps its other fields. That needs no confirmation even if
// the entry is older: an account expires without a change, and each controller has its own times of change.
func (it *item) onlyTurnsOff() bool {
	disabled := it.old
	disabled.Origin.Off, disabled.Origin.Changed = true, it.now.Origin.Changed
	return it.turnsOff() && it.now == disabled
}

// askOfAge notices a directory that was restored from an older copy, in which leavers are enabled again.
func (c *comparison) askOfAge() {
	const topic = "older copy"
	holdRead := func() { c.distrustRead(c.copiedAfter(true)) }
	was, now := c.Source.Mark, c.list.Mark
	switch {
	case c.sameController() && now.Invocation != was.Invocation && now.Invocation != "" && was.Invocation != "":
		c.ask(topic, "the controller was restored from an older copy",
			[]string{"its invocationId is now " + now.Invocation}, holdRead)
	case c.sameController() && now.USN < was.USN:
		c.ask(topic, "the controller has an older copy than at the last change",
			[]string{fmt.Sprint("its highestCommittedUSN is below ", was.USN)}, holdRead)
	case len(c.older) > 0:
		c.ask(topic, "the server has an older copy of these entries than it had before", listed(c.older),
			func() { c.holdOlder(c.copiedAfter(false)) })
	}
}

// copiedAfter returns a time after which the older copy was made, or 0: the latest change that it has and the pool
// has seen. Entries that are as old as in the pool count only on request, because a sync may take them from the copy.
func (c *comparison) copiedAfter(withUnchanged bool) (at event.Time) {
	for _, it := range c.all() {
		if it.entry == nil {
			continue
		}
		changed, seen := it.entry.Changed, it.old.Origin.Changed
		if changed < seen || changed == seen && withUnchanged && !it.entry.Off {
			at = max(at, changed)
		}
	}
	return at
}

// holdOlder holds back what the older entries say, and the loss of entries that may be missing only because they are
// newer than the copy. An entry that the pool has had since before the copy was made is really deleted.
//
// The pool keeps its mark of the controller, so that the next sync asks again.
func (c *comparison) holdOlder(copiedAfter event.Time) {
	c.mark = c.Source.Mark
	for _, it := range c.older {
		c.holdEntry(it)
		it.held.members = true
	}
	for _, it := range c.all() {
		since := it.old.Origin.Changed
		if since == 0 {
			since = math.MaxInt64
		}
		if it.own && it.entry == nil && since > copiedAfter {
			c.holdEntirely(it)
		}
	}
}

// distrustRead lets a read take access away, as far as it says so explicitly, and change nothing else.
func (c *comparison) distrustRead(copiedAfter event.Time) {
	c.holdOlder(copiedAfter)
	for _, it := range c.all() {
		switch {
		case it.entry != nil:
			c.holdEntry(it)
		case it.kind == bulk.KindUser && !it.own: // it may be in groups of this directory
			c.distrust(it, false)
		}
		it.held.restraint = max(it.held.restraint, noNewAccess)
	}
}

// holdEntry holds back what an entry says of itself, unless that takes access away from an account.
func (c *comparison) holdEntry(it *item) {
	switch {
	case it.kind == bulk.KindUser:
		c.distrust(it, true)
	case it.was == "":
		c.holdEntirely(it)
	default:
		c.holdFields(it)
	}
}
