package rooms

import (
	"time"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// CorrectWithin is how long after its first version a message can be corrected or withdrawn.
const CorrectWithin = 24 * time.Hour

// Correct replaces a message of the caller by a new version, or withdraws it.
type Correct struct {
	New      Post    `wire:"1"` // for a withdrawal only the room
	Withdraw bool    `wire:"2"`
	Old      Version `wire:"3"`
	Saw      uint64  `wire:"4"` // id of the version that the author has seen; 0: whichever is the newest
}

// Version is the newest version of a message, as the caller's node read it in its history. The state does not have it. An empty
// MessageRef means that there is no such message.
//
//wiregen:method code
type Version struct {
	event.MessageRef `wire:"1"`
	By               event.Principal `wire:"2"`
	At               event.Time      `wire:"3"` // when it was posted
	Replaces         event.Replaced  `wire:"4"`
	First            event.Time      `wire:"5"` // when the first version was posted
	Imported         bool            `wire:"6"`
	ByAdmin          bool            `wire:"8"` // an administrator has replaced the author's text
	Seen             event.Offset    `wire:"7"` // the history had all events up to here
	Bot              bool            `wire:"9"` // the first version was sent with a token
}

// Correct decides a correction or a withdrawal. The state has no authors and times of old messages, so the caller's
// node reads them in its history. What the node has read counts only if no message of the room was replaced or removed
// since.
//
// If the web client must fetch the newest version separately, the audit log records another read.
//
// Rule R16: Users can [edit and delete](#corrections) their own messages in rooms where they may post, for 24 hours
// after the first version. They cannot change imported, deleted or removed messages, or messages whose text an
// administrator has replaced. Nor can they change messages in a room whose category forbids corrections.
// Source: ours; XEP-0308, Last Message Correction.
//
// Rule "Edits and deletions": When a user edits a message, parley stores a *correction*: a new message that refers to
// the edited one. When a user deletes a message, parley stores a *withdrawal*: a correction without text. Users see
// only the newest version. The audit log, archives and retention treat each version as a message.
//
// Rule "Forbidding corrections": `parley category set NAME --corrections=false` forbids corrections and withdrawals in
// all rooms of the category, even for messages that were posted earlier.
//
// Rule "Files of corrected messages": Users cannot download a file once each message with it is withdrawn, or edited to
// omit the file. Posting a new link does not restore access.
func (d Decider) Correct(c *Correct) (rules.Decision, error) {
	room, old := c.New.Room, &c.Old
	r, _, err := d.Admit("correct the message", room)
	if err != nil {
		return rules.Decision{}, err
	}
	if d.State.CategoryTable.Get(r.Info.Category).Info.NoCorrections {
		return rules.Decision{}, refusal.InRoom(room, refusal.CodeForbidden, "authors cannot correct or delete messages in this room, because its category forbids it").Breaks("R16", d.By)
	}
	refuse := func(code refusal.Code, format string, args ...any) *refusal.Refusal {
		return refusal.InRoom(room, code, "cannot correct message %d: "+format, append([]any{old.MessageID}, args...)...)
	}
	t := d.State.Tally(room)
	switch {
	case old.Seen < t.Revised:
		return rules.Decision{}, refuse(refusal.CodeUnavailable, "messages of the room were changed at the same time; try again")
	case old.MessageID == 0 || old.MessageID > t.LastMessage || old.Offset == 0 || old.Offset > d.State.Offset():
		return rules.Decision{}, refusal.InRoom(room, refusal.CodeNotFound, "cannot correct the message: it is not in the history of the room")
	case !d.State.Wrote(d.By, old.By, old.At) || old.Imported:
		return rules.Decision{}, refuse(refusal.CodeForbidden, "only its author can do that, and only in the pool where it was posted").Breaks("R16", d.By)
	case old.Replaces.Withdrawn:
		return rules.Decision{}, refuse(refusal.CodeConflict, "its author has deleted it").Breaks("R16", d.By)
	case old.ByAdmin:
		return rules.Decision{}, refuse(refusal.CodeConflict, "an administrator has replaced its text").Breaks("R16", d.By)
	case c.Saw != 0 && c.Saw != old.MessageID:
		return rules.Decision{}, refuse(refusal.CodeConflict, "it has changed since your client showed it; read it again in the room, then repeat the correction").Breaks("R13", d.By)
	case d.Env.At-old.First > event.Time(CorrectWithin):
		return rules.Decision{}, refuse(refusal.CodeForbidden, "it is older than 24 hours").Breaks("R16", d.By)
	}
	post := c.New
	if c.Withdraw {
		post = Post{Room: room}
	}
	out, err := d.postAs(&post, event.Replaced{
		MessageID: old.MessageID, Offset: old.Offset, At: old.At, Withdrawn: c.Withdraw, First: old.Replaces.Original(),
	})
	for _, e := range out.Events {
		if posted, ok := e.Event.(*event.Posted); ok {
			posted.OtherSender = old.Bot != posted.Endpoint.IsBot()
		}
	}
	return out, err
}
