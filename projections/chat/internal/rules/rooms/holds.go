package rooms

import (
	"fmt"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// Limits of legal holds.
const (
	MaxHolds       = 500    // active ones
	maxHoldNames   = 10_000 // names that were ever used
	MaxHoldFilter  = 1_000  // rooms, categories and authors of one hold
	maxHoldAuthors = 10_000 // of all active holds together: the event of a purge may have to list them
	maxHoldReason  = 4_096  // bytes
	maxHeldListed  = 100    // messages listed in a refusal
	maxHoldsNamed  = 10     // holds named in a refusal
)

// SetHold creates a legal hold or replaces its definition. Revision 0 skips the check for a concurrent change.
type SetHold struct {
	Hold     string         `wire:"1"`
	Info     event.HoldInfo `wire:"2"`
	Create   bool           `wire:"3"` // fail if the hold exists
	Revision event.Offset   `wire:"4"`

	FormerMembers []event.FormerMember `wire:"5"` // only the audit log knows them, so the caller looks them up
}

// ReleaseHold ends a legal hold.
type ReleaseHold struct {
	Hold, Reason string `wire:"1,2"`
}

// Fact is the author and time of a message. Only the history has them, not the state, so the caller of a removal reads
// them there and adds them to the command.
//
//wiregen:method code
type Fact struct {
	By event.Principal `wire:"1"`
	At event.Time      `wire:"2"`
}

// Look is the part of a removal that proves that legal holds permit it. The caller has read all messages of the room up
// to To, and none of those to be removed is under one of the listed holds. A hold that is missing in the list, or has
// changed since, still blocks the removal.
//
//wiregen:method code
type Look struct {
	Holds []Seen `wire:"1"`
	To    uint64 `wire:"2"` // id of the last message that was read

	Until   event.Time   `wire:"3"` // the shortest retention keeps none of those to be removed from this time on,
	Periods event.Offset `wire:"4"` // according to the state at this offset, which also had the Holds
}

// Seen is a hold at a revision.
//
//wiregen:method code
type Seen struct {
	Hold     string       `wire:"1"`
	Revision event.Offset `wire:"2"`
}

func (d Decider) SetHold(c *SetHold) (rules.Decision, error) {
	if err := rules.CheckTitle("hold", c.Hold, rules.MaxNameCharacters); err != nil {
		return rules.Decision{}, err
	}
	info := c.Info
	if err := checkHold(c.Hold, &info, d.State.Offset()); err != nil {
		return rules.Decision{}, err
	}
	old, exists := d.State.HoldTable.Hold(c.Hold)
	active := exists && !old.Released
	next := d.State.HoldAfter(c.Hold, info, c.FormerMembers...)
	if err := d.checkGroups(&old, &next); err != nil {
		return rules.Decision{}, err
	}
	count, names, authors := 0, 0, len(info.Authors)
	for h := range d.State.HoldTable.All() {
		names++
		if !h.Released && h.Name != c.Hold {
			count++
			authors += len(h.Info.Authors)
		}
	}
	switch {
	case active && c.Create:
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "cannot create legal hold %q: it exists already", c.Hold).Breaks("R12", "")
	case active && c.Revision != 0 && c.Revision != old.Revision:
		return rules.Decision{}, refusal.Changed(fmt.Sprintf("legal hold %q", c.Hold), "hold get", c.Revision, old.Revision)
	case !active && c.Revision != 0:
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "cannot change legal hold %q: it was released after you read it; leave out the revision to set it again", c.Hold).Breaks("R13", "")
	case active && sameHold(&old.Info, &info) && slices.Equal(old.Members, next.Members) &&
		(info.AsOf == old.Info.AsOf ||
			slices.Equal(old.People(&d.State.PeopleTable), next.People(&d.State.PeopleTable))):
		return rules.Decision{}, nil
	case count >= MaxHolds:
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge, "cannot set legal hold %q: there are %d active holds, which is the maximum; release one first", c.Hold, count)
	case !exists && names >= maxHoldNames:
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge, "cannot create legal hold %q: %d names are in use for active and released holds, which is the maximum; use the name of a released hold", c.Hold, names)
	case authors > maxHoldAuthors:
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge, "cannot set legal hold %q: all holds together would name %d authors; the maximum is %d", c.Hold, authors, maxHoldAuthors)
	}
	return d.One("", &event.HoldSet{Hold: c.Hold, Info: info, FormerMembers: c.FormerMembers}, rules.Result{})
}

// checkHold refuses an invalid definition, and sorts the lists of a valid one. head is the offset of the last event.
func checkHold(name string, info *event.HoldInfo, head event.Offset) error {
	what := fmt.Sprintf("legal hold %q", name)
	if err := rules.CheckLine("the reason of "+what, info.Reason, maxHoldReason); err != nil {
		return err
	}
	n := len(info.Rooms) + len(info.Categories) + len(info.Authors)
	switch {
	case n > MaxHoldFilter:
		return refusal.Refuse(refusal.CodeTooLarge,
			"cannot set %s: it names %d rooms, categories and authors; the maximum is %d", what, n, MaxHoldFilter)
	case info.From < 0 || info.To < 0 || info.To != 0 && info.To < info.From:
		return refusal.Refuse(refusal.CodeInvalid, "cannot set %s: its start %s is after its end %s", what, refusal.ToSecond(info.From), refusal.ToSecond(info.To))
	case info.WithConversations && len(info.Authors) == 0:
		return refusal.Refuse(refusal.CodeInvalid,
			"cannot set %s with conversations: name the people or groups whose direct "+
				"conversations it is to keep", what)
	case info.WithRooms && len(info.Authors) == 0:
		return refusal.Refuse(refusal.CodeInvalid,
			"cannot set %s with rooms: name the people or groups whose received messages it is to keep", what)
	case len(info.Conversations) > maxHoldAuthors || len(info.Conversations) > 0 && !info.KeepsConversations():
		return refusal.Refuse(refusal.CodeInvalid,
			"cannot set %s: it cannot list %d conversations", what, len(info.Conversations))
	case info.FromOffset > head+1:
		return refusal.Refuse(refusal.CodeInvalid, "cannot set %s for messages from event %d on: the log ends at event %d", what, info.FromOffset, head)
	}
	for _, r := range slices.Concat(info.Rooms, info.Conversations) {
		if !event.IsGUID(string(r)) {
			return refusal.Refuse(refusal.CodeInvalid, "cannot set %s: the room id %q is not a GUID in lower case", what, r)
		}
	}
	for _, g := range info.Categories {
		if !event.IsGUID(string(g)) {
			return refusal.Refuse(refusal.CodeInvalid, "cannot set %s: the category id %q is not a GUID in lower case", what, g)
		}
	}
	for _, p := range info.Authors {
		if id, isGroup := p.Group(); isGroup && event.IsGUID(string(id)) {
			continue
		}
		if !state.IsUser(p) || rules.CheckLine("author of "+what, string(p), rules.MaxPrincipalBytes) != nil {
			return refusal.Refuse(refusal.CodeInvalid,
				"cannot set %s: the author %q is not an address; use \"user@domain\" in lower case", what, p).About(p)
		}
	}
	info.Rooms, info.Categories, info.Authors = state.Sorted(info.Rooms), state.Sorted(info.Categories), state.Sorted(info.Authors)
	info.Conversations = state.Sorted(info.Conversations)
	return nil
}

func sameHold(a, b *event.HoldInfo) bool {
	return a.Reason == b.Reason && slices.Equal(a.Rooms, b.Rooms) && slices.Equal(a.Categories, b.Categories) &&
		slices.Equal(a.Authors, b.Authors) && a.From == b.From && a.To == b.To && a.FromOffset == b.FromOffset &&
		a.WithConversations == b.WithConversations && slices.Equal(a.Conversations, b.Conversations) &&
		a.WithRooms == b.WithRooms
}

func (d Decider) ReleaseHold(c *ReleaseHold) (rules.Decision, error) {
	old, exists := d.State.HoldTable.Hold(c.Hold)
	if !exists {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "cannot release the legal hold: there is none with the name %q", c.Hold)
	}
	if err := rules.CheckLine(fmt.Sprintf("the reason for releasing legal hold %q", c.Hold), c.Reason, maxHoldReason); err != nil {
		return rules.Decision{}, err
	}
	if old.Released {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "legal hold %q is released already, by %s", c.Hold, old.ReleasedBy)
	}
	return d.One("", &event.HoldReleased{Hold: c.Hold, Reason: c.Reason}, rules.Result{})
}

// RuleHold is the rule for legal holds.
const RuleHold = "H1"

// Held collects messages that are under legal holds, for a refusal.
type Held struct {
	names []string
	rows  []refusal.RowFault
	more  int    // messages that are not in rows
	first uint64 // message id
}

// Look adds a message if a hold keeps it. line is its place in a list, from 1; 0 if there is no list.
func (f *Held) Look(keeps []event.Keep, line int, m event.MessageRef, by event.Principal, at event.Time) {
	f.look(keeps, line, m, func(k *event.Keep) bool { return k.Covers(m.Offset, by, at) })
}

// Unknown is Look for a message whose author and time are not known: each hold may keep it unless its range of offsets
// excludes the message.
func (f *Held) Unknown(keeps []event.Keep, line int, m event.MessageRef) {
	f.look(keeps, line, m, func(k *event.Keep) bool { return m.Offset >= k.First && (k.Last == 0 || m.Offset <= k.Last) })
}

func (f *Held) look(keeps []event.Keep, line int, m event.MessageRef, covers func(*event.Keep) bool) {
	var by []string
	for i := range keeps {
		if k := &keeps[i]; covers(k) && !slices.Contains(by, k.Hold) {
			by = append(by, k.Hold)
		}
	}
	if len(by) == 0 {
		return
	}
	for _, n := range by {
		f.Name(n)
	}
	if f.first == 0 {
		f.first = m.MessageID
	}
	if len(f.rows) == maxHeldListed {
		f.more++
		return
	}
	if line == 0 {
		line = len(f.rows) + 1
	}
	f.rows = append(f.rows, refusal.RowFault{Line: uint32(line), Text: fmt.Sprintf("message %d is kept by %s", m.MessageID, quoteNames(by))})
}

// Name adds a hold that may keep messages.
func (f *Held) Name(hold string) {
	if !slices.Contains(f.names, hold) {
		f.names = append(f.names, hold)
	}
}

// Refusal names the holds and the first messages that they keep. It returns nil if there is no hold. notice is
// State.HoldNotice.
func (f *Held) Refusal(what string, room event.RoomID, notice string) error {
	if len(f.names) == 0 {
		return nil
	}
	slices.Sort(f.names)
	hold := "legal hold"
	if len(f.names) > 1 {
		hold = "legal holds"
	}
	var r *refusal.Refusal
	switch n := len(f.rows) + f.more; n {
	case 0:
		r = refusal.Refuse(refusal.CodeConflict, "cannot %s %s: %s %s may keep messages of this room", what, room, hold, quoteNames(f.names))
	case 1:
		r = refusal.Refuse(refusal.CodeConflict, "cannot %s %s: message %d is kept by %s %s", what, room, f.first, hold, quoteNames(f.names))
	default:
		r = refusal.Refuse(refusal.CodeConflict, "cannot %s %s: %d messages, the first with id %d, are kept by %s %s", what, room, n, f.first, hold, quoteNames(f.names))
	}
	if notice != "" {
		r.Text += "; " + notice
	}
	r = r.Breaks(RuleHold, "")
	r.Room, r.Rows = room, f.rows
	return r
}

func quoteNames(names []string) string {
	var b strings.Builder
	for i, n := range names {
		if i == maxHoldsNamed {
			fmt.Fprintf(&b, " and %d more", len(names)-i)
			break
		}
		if i > 0 {
			b.WriteString(", ")
		}
		fmt.Fprintf(&b, "%q", n)
	}
	return b.String()
}

// heldOf returns which of the messages to be removed are under a hold.
//
// Rule H1: Messages under a [legal hold](../compliance/retention.md) cannot be removed.
func heldOf(c *RemoveMessages, keeps []event.Keep) (held Held) {
	if len(keeps) == 0 {
		return held
	}
	for i, m := range c.Messages {
		if len(c.Facts) == len(c.Messages) {
			held.Look(keeps, i+1, m, c.Facts[i].By, c.Facts[i].At)
		} else {
			held.Unknown(keeps, i+1, m)
		}
	}
	return held
}

// unseen returns the holds that the caller has not taken into account, or that have changed since. During an
// upgrade those are all, because the caller may have release 0.7, which does not look for the originals of forwards.
func (d Decider) unseen(room event.RoomID, keeps []event.Keep, look *Look) (held Held) {
	for _, name := range holds.Names(keeps) {
		h, exists := d.State.HoldTable.Hold(name)
		seen := exists && slices.Contains(look.Holds, Seen{Hold: name, Revision: h.Revision})
		if !seen || !d.State.Uses(event.Format08) || d.State.HoldTable.KeepsWholeRoom(name, room) {
			held.Name(name)
		}
	}
	return held
}

// upTo returns the keeps that can concern a message of a time or earlier.
func upTo(until event.Time, keeps []event.Keep) []event.Keep {
	return slices.DeleteFunc(slices.Clone(keeps), func(k event.Keep) bool { return k.From > until || k.Last != 0 && k.Last < k.First })
}

// mayRemove refuses to remove a room while a hold or a shortest retention keeps some of its messages, or may keep some.
func (d Decider) mayRemove(c *RemoveRoom) error {
	if err := d.mayEraseUpTo("remove room", c.ID, d.LogTime(), &c.Look); err != nil {
		return err
	}
	keeps, last := upTo(d.LogTime(), d.State.Keeps(c.ID)), d.State.LastMessage(c.ID)
	if len(keeps) == 0 || last == 0 && d.State.Tally(c.ID).FileBytes == 0 {
		return nil
	}
	held := d.unseen(c.ID, keeps, &c.Look)
	for _, name := range holds.Names(keeps) {
		if d.State.HoldTable.ReadAfter(name, c.ID, c.Look.Periods) { // it keeps more, without a new revision
			held.Name(name)
		}
	}
	for _, name := range holds.Names(d.State.KeepsOfOriginals(c.ID)) { // a forward needs no new revision either
		held.Name(name)
	}
	hasUnlogged := d.State.HoldTable.Trail(c.ID).First.MessageID != 0
	if hasUnlogged && !c.ReadUnlogged || d.State.Forwards().HasUnresolvedInto(c.ID) {
		for _, name := range holds.Names(keeps) {
			held.Name(name)
		}
	}
	if err := held.Refusal("remove room", c.ID, d.State.HoldNotice()); err != nil {
		return err
	}
	if c.Look.To != last {
		return refusal.InRoom(c.ID, refusal.CodeConflict, "cannot remove room %s: a message arrived while the messages were checked for legal holds; try again", c.ID)
	}
	if hasUnlogged && d.State.Tally(c.ID).Revised > c.Look.Periods { // the caller may have missed a newly hidden one
		return refusal.InRoom(c.ID, refusal.CodeConflict, "cannot remove room %s: messages were hidden or removed "+
			"while they were checked for legal holds; try again", c.ID)
	}
	return nil
}

// checkUploadsNotHeld refuses to remove an upload that was never posted, if a hold would keep a message that its
// uploader wrote at that time.
func (d Decider) checkUploadsNotHeld(c *RemoveFiles) error {
	if len(c.Unposted) != len(c.Files) {
		return nil // the command names no such upload
	}
	for _, keep := range d.State.KeepsOfUploads(c.Room) {
		for i, file := range c.Files {
			var uploader event.Principal
			if len(c.Uploaders) == len(c.Files) {
				uploader = c.Uploaders[i]
			} else {
				keep.Authors = nil
			}
			if c.Unposted[i] != 0 && keep.Covers(file.Offset, uploader, c.Unposted[i]) {
				return refusal.InRoom(c.Room, refusal.CodeConflict,
					"cannot remove file %s: it is kept by legal hold %q",
					file.File, keep.Hold).Breaks(RuleHold, "")
			}
		}
	}
	return nil
}
