package rooms

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"parley/internal/rules/chatcmd"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// Limits of removal.
const (
	MaxRemoved         = 10_000 // messages in one command
	DefaultReplacement = "This message was replaced by the Persistent Chat administrator."
)

// RemoveMessages removes messages of a room, or replaces their text. The caller has searched the history with Query
// (package match) and lists what it found in ascending order, at most MaxRemoved messages: more take several commands.
type RemoveMessages struct {
	Room     event.RoomID       `wire:"1"`
	Messages []event.MessageRef `wire:"2"`
	Replace  bool               `wire:"3"`
	Text     string             `wire:"4"` // with Replace; empty: DefaultReplacement
	Query    event.Query        `wire:"5"`
	// one for each message; without them every legal hold of the room blocks the removal
	Facts []Fact `wire:"6"`
	// as in PurgeMessages
	AsOf event.Offset `wire:"7"`
}

// ClearRoom removes all messages of a room up to and including a time. A time in the future means now.
type ClearRoom struct {
	Room  event.RoomID `wire:"1"`
	Until event.Time   `wire:"2"`
	Look  Look         `wire:"3"`
	UpTo  uint64       `wire:"4"` // as in event.MessagesRemoved
}

// PurgeMessages removes the expired messages in a range of a room: those up to a time, except those that are kept (KeepsAt).
// The retention of the room's category must have ended for that time, and every feed must have a receipt for Last.
type PurgeMessages struct {
	Room        event.RoomID     `wire:"1"`
	First, Last event.MessageRef `wire:"2,3"` // the ends of the range need not be messages
	Until       event.Time       `wire:"4"`
	// AsOf is the last event that the caller's check of the reviews has seen. After a later report the command is
	// refused. 0: reports do not matter.
	AsOf event.Offset `wire:"5"`
	// Versions has the messages that legal holds keep because they cover another version. The state lacks them.
	// KeepsSum is the holds.Sum of the Keeps for which the caller has looked them up.
	Versions []event.Keep `wire:"6"`
	KeepsSum []byte       `wire:"7"`
}

// EraseTexts erases the bodies of events that go with removed messages or rooms (event.TextsErased). The caller has checked
// that no legal hold or shortest retention covers them, and that the state does not need them.
type EraseTexts struct {
	Room   event.RoomID   `wire:"1"` // it may have been removed
	Events []event.Offset `wire:"2"` // ascending, at most MaxRemoved
	Holds  event.Offset   `wire:"3"` // the KeepEpoch of the state that the caller has checked

	Deferred []event.Offset `wire:"4"` // as in the event; they count towards MaxRemoved
}

// checkAutomatic refuses a node's own removal during a pause. An administrator's removal is deferred instead, even
// where it uses the rights of the pool.
func (d Decider) checkAutomatic(what string) error {
	if d.IsPool() && strings.HasPrefix(string(d.By), string(event.NodePrincipal(""))) {
		return d.CheckNotPaused(what)
	}
	return nil
}

// checkReviewsAsOf refuses a removal whose caller may have missed a report.
func (d Decider) checkReviewsAsOf(asOf event.Offset) error {
	if asOf == 0 || !d.State.MayHaveReportAfter(asOf) {
		return nil
	}
	return refusal.Refuse(refusal.CodeConflict, "cannot remove the messages: check the reviews again").
		Because(chatcmd.CauseOutdatedReviews, "")
}

func (d Decider) EraseTexts(c *EraseTexts) (rules.Decision, error) {
	if err := d.checkAutomatic("erase the texts"); err != nil {
		return rules.Decision{}, err
	}
	switch n := len(c.Events) + len(c.Deferred); {
	case n == 0 || n > MaxRemoved:
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot erase the texts of %d events in one command; use 1 to %d", n, MaxRemoved)
	case !d.hasErasableTexts(c.Room) || !d.ascendInLog(c.Events) || !d.ascendInLog(c.Deferred):
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot erase the texts: the command needs a room, and a sorted list of events that are in the log")
	case c.Holds < d.State.Head.Lengthened:
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict,
			"cannot erase the texts: a minimum retention was raised meanwhile; try again")
	case c.Holds != d.State.KeepEpoch():
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "cannot erase the texts: legal holds were changed meanwhile; try again")
	}
	return d.One(c.Room, &event.TextsErased{Events: c.Events, Deferred: c.Deferred}, rules.Result{})
}

func (d Decider) EraseReactions(c *chatcmd.EraseReactions) (rules.Decision, error) {
	if _, err := d.EraseTexts(&EraseTexts{Room: c.Room, Events: c.Events, Holds: c.Holds}); err != nil {
		return rules.Decision{}, err
	}
	return d.One(c.Room, &event.TextsErased{Events: c.Events, Reactions: c.Reactions}, rules.Result{})
}

// ascendInLog reports whether some offsets are sorted, and are those of events.
func (d Decider) ascendInLog(list []event.Offset) bool {
	return len(list) == 0 || slices.IsSorted(list) && list[0] > 0 && list[len(list)-1] <= d.State.Offset()
}

// hasErasableTexts reports whether an id can be that of a room, or stands for the profiles, which have none.
func (d Decider) hasErasableTexts(room event.RoomID) bool {
	return event.IsGUID(string(room)) || room == ""
}

// checkListed refuses an invalid list of messages. The state can only check that the ids and offsets may exist and ascend
// together; whether they belong together is checked where the event is carried out.
func (d Decider) checkListed(verb string, room event.RoomID, list []event.MessageRef) error {
	refuse := func(code refusal.Code, format string, args ...any) error {
		return refusal.InRoom(room, code, "cannot "+verb+" messages of room "+string(room)+": "+format, args...)
	}
	switch {
	case len(list) == 0:
		return refuse(refusal.CodeInvalid, "the list of messages is empty")
	case len(list) > MaxRemoved:
		return refuse(refusal.CodeTooLarge, "the list has %d messages; the maximum is %d", len(list), MaxRemoved)
	}
	last, was := d.State.LastMessage(room), event.MessageRef{}
	for _, m := range list {
		if m.MessageID <= was.MessageID || m.Offset <= was.Offset || m.MessageID > last || m.Offset > d.State.Offset() {
			return refuse(refusal.CodeInvalid, "message %d (event %d) is not in the room, or the list is not sorted by id", m.MessageID, m.Offset)
		}
		was = m
	}
	return nil
}

// RemoveMessages removes single messages. The table of commands refuses users, with R9 and not A1.
//
// Rule R9: Users cannot remove messages. Administrators can remove single messages, replace them with a text, or clear
// a room up to a time. See [Erasing](../compliance/erasing.md).
// Source: Remove-CsPersistentChatMessage, Clear-CsPersistentChatRoom.
func (d Decider) RemoveMessages(c *RemoveMessages) (rules.Decision, error) {
	if d.State.RoomTable.Get(c.Room) == nil {
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeNotFound, "cannot remove the messages: there is no room %s", c.Room)
	}
	if err := cmp.Or(d.checkAutomatic("remove the messages"), checkQuery("remove the messages", &c.Query)); err != nil {
		return rules.Decision{}, err
	}
	refuse := func(code refusal.Code, format string, args ...any) (rules.Decision, error) {
		return rules.Decision{}, refusal.InRoom(c.Room, code, "cannot remove messages of room "+string(c.Room)+": "+format, args...)
	}
	text := c.Text
	switch most := d.State.Limits().MessageSizeLimit; {
	case !c.Replace && text != "":
		return refuse(refusal.CodeInvalid, "there is a text, but the messages are not to be replaced; leave out the text, or ask to replace them")
	case uint64(len(text)) > most:
		return refuse(refusal.CodeTooLarge, "the replacement text has %d bytes; the maximum is %d", len(text), most)
	case !utf8.ValidString(text):
		return refuse(refusal.CodeInvalid, "the replacement text is not UTF-8")
	case c.Replace && text == "":
		text = DefaultReplacement
	}
	held := heldOf(c, d.State.Keeps(c.Room))
	heldRefusal := held.Refusal("remove messages of room", c.Room, d.State.HoldNotice())
	if err := cmp.Or(d.checkListed("remove", c.Room, c.Messages), d.mayErase(c), heldRefusal); err != nil {
		return rules.Decision{}, err
	}
	if err := d.checkReviewsAsOf(c.AsOf); err != nil {
		return rules.Decision{}, err
	}
	return d.One(c.Room, &event.MessagesRemoved{Messages: c.Messages, Replaced: c.Replace, Text: text, Query: c.Query}, rules.Result{Room: c.Room})
}

// ClearRoom removes all messages up to a time. Where a hold may keep some, only the range that the caller has checked is
// removed, and the event lists what the holds keep: messages imported since, and messages in no history, stay.
func (d Decider) ClearRoom(c *ClearRoom) (rules.Decision, error) {
	if d.State.RoomTable.Get(c.Room) == nil {
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeNotFound, "cannot clear the room: there is no room %s", c.Room)
	}
	if c.Until <= 0 {
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeInvalid, "cannot clear room %s: the end date is missing", c.Room)
	}
	done := rules.Result{Room: c.Room}
	if d.State.LastMessage(c.Room) == 0 {
		return rules.Decision{Result: done}, nil
	}
	until := min(c.Until, d.LogTime())
	if err := d.mayEraseUpTo("clear room", c.Room, until, &c.Look); err != nil {
		return rules.Decision{}, err
	}
	keeps := upTo(until, d.State.Keeps(c.Room))
	if len(keeps) == 0 {
		e := &event.MessagesRemoved{Until: until}
		if until < d.LogTime() {
			e.UpTo = c.UpTo
		}
		return d.One(c.Room, e, done)
	}
	held := d.unseen(c.Room, keeps, &c.Look)
	if err := held.Refusal("clear room", c.Room, d.State.HoldNotice()); err != nil {
		return rules.Decision{}, err
	}
	if c.Look.To == 0 {
		return rules.Decision{Result: done}, nil
	}
	return d.One(c.Room, &event.MessagesPurged{First: event.MessageRef{MessageID: 1, Offset: 1},
		Last: event.MessageRef{MessageID: c.Look.To, Offset: d.State.Offset()}, Until: until, Keeps: keeps}, done)
}

// PurgeMessages removes messages whose retention has ended. There is no event if a hold keeps all of them.
func (d Decider) PurgeMessages(c *PurgeMessages) (rules.Decision, error) {
	if d.State.RoomTable.Get(c.Room) == nil {
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeNotFound, "cannot purge the room: there is no room %s", c.Room)
	}
	refuse := func(code refusal.Code, format string, args ...any) (rules.Decision, error) {
		return rules.Decision{}, refusal.InRoom(c.Room, code, "cannot purge room "+string(c.Room)+": "+format, args...)
	}
	if err := d.CheckNotPaused("purge room " + string(c.Room)); err != nil {
		return rules.Decision{}, err
	}
	days, receipts := d.State.Retention(c.Room), d.State.FeedTable.Slowest(d.State.Offset())
	switch {
	case days == 0:
		return refuse(refusal.CodeConflict, "its category keeps messages for ever")
	case c.Until <= 0 || c.Until > d.Env.At-event.Time(days)*holds.Day:
		return refuse(refusal.CodeConflict, "messages of %s have not expired yet: its category keeps messages for %s",
			c.Until, plain.Count(days, "day"))
	case c.First.MessageID == 0 || c.First.Offset == 0 || c.First.MessageID > c.Last.MessageID || c.First.Offset > c.Last.Offset || c.Last.MessageID > d.State.LastMessage(c.Room):
		return refuse(refusal.CodeInvalid, "message %d (event %d) to message %d (event %d) is not a range of its messages", c.First.MessageID, c.First.Offset, c.Last.MessageID, c.Last.Offset)
	case c.Last.Offset > receipts:
		return refuse(refusal.CodeConflict,
			"the messages go up to event %d, but an archive feed has delivered only up to event %d", c.Last.Offset,
			receipts)
	}
	held := d.State.Keeps(c.Room)
	keeps := slices.Concat(held, c.Versions)
	slices.SortStableFunc(keeps, func(a, b event.Keep) int { return cmp.Compare(a.Hold, b.Hold) })
	keeps = upTo(c.Until, append(keeps, d.State.Shortest(c.Room).Keeps(d.Env.At)...))
	for i := range keeps {
		k := &keeps[i]
		if len(k.Authors) == 0 && k.From <= 0 && (k.To == 0 || k.To >= c.Until) && k.First <= c.First.Offset && (k.Last == 0 || k.Last >= c.Last.Offset) {
			return rules.Decision{Result: rules.Result{Room: c.Room}}, nil
		}
	}
	if !bytes.Equal(c.KeepsSum, holds.Sum(held)) {
		const text = "cannot purge room %s: legal holds were changed meanwhile; try again"
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeConflict, text, c.Room).
			Because(chatcmd.CauseOutdatedHolds, "")
	}
	if err := d.checkReviewsAsOf(c.AsOf); err != nil {
		return rules.Decision{}, err
	}
	return d.One(c.Room, &event.MessagesPurged{First: c.First, Last: c.Last, Until: c.Until, Keeps: keeps, Days: days}, rules.Result{Room: c.Room})
}
