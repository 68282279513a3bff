package event

import (
	"fmt"
	"slices"

	"parley/internal/text/stablequote"
)

// HoldInfo says which messages a legal hold keeps. Empty fields do not restrict it. Since format 0.4, Authors can also
// have groups.
type HoldInfo struct {
	Reason string   `wire:"1" hidden:"body"`              // for people: the matter
	Rooms  []RoomID `wire:"2" hidden:"label" siem:"send"` // messages in these rooms, or in rooms of these Categories
	// the category of the room when the message was posted, or its present one
	Categories []CategoryID `wire:"3" hidden:"label" siem:"send"`
	Authors    []Principal  `wire:"4" hidden:"label" siem:"send"`
	From       Time         `wire:"5" hidden:"label" siem:"send"` // posted at or after
	To         Time         `wire:"6" hidden:"label" siem:"send"` // posted at or before
	// recorded by this event or a later one
	FromOffset Offset `wire:"7" hidden:"label"`
	// Authors are the people whom the addresses meant at this time; 0: all who had them when the hold was set
	AsOf Time `wire:"8" json:",omitempty" hidden:"label" since:"v0.3"`

	// WithConversations adds what others wrote in the direct conversations of the Authors.
	WithConversations bool `wire:"9" json:",omitempty" hidden:"label" since:"v0.4" siem:"send"`
	// Conversations are those of them whose parties the state does not know, because they left before format 0.4.
	Conversations []RoomID `wire:"10" json:",omitempty" hidden:"label" since:"v0.4" siem:"send"`

	// WithRooms adds what the Authors received or read in any room. It includes WithConversations.
	WithRooms bool `wire:"11" json:",omitempty" hidden:"label" since:"v0.5" siem:"send"`
}

// KeepsConversations reports whether the hold keeps what others wrote in the direct conversations of the Authors.
func (i *HoldInfo) KeepsConversations() bool { return i.WithConversations || i.WithRooms }

// HoldSet sets a legal hold or replaces its definition. It keeps existing and future messages.
//
//wiregen:kind 72
type HoldSet struct {
	Hold string   `wire:"1" hidden:"label" siem:"send"`
	Info HoldInfo `wire:"2" siem:"send"`
	// FormerMembers become custodians, like the present members of the hold's groups.
	FormerMembers []FormerMember `wire:"3" json:",omitempty" hidden:"label" since:"v0.8"`
}

// FormerMember is a person who was in a group of a legal hold during the hold's period.
type FormerMember struct {
	Group Principal `wire:"1"`
	ID    UserID    `wire:"2"`
}

func (*HoldSet) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicHolds, Content: NoContent, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsAnyRoom | RevealsHolds, Sentence: SentenceInCode,
	}
}

// HoldReleased ends a legal hold.
//
//wiregen:kind 73
type HoldReleased struct {
	Hold   string `wire:"1" hidden:"label" siem:"send"`
	Reason string `wire:"2" hidden:"body"`
}

func (*HoldReleased) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicHolds, Content: NoContent, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsAnyRoom | RevealsHolds, Sentence: "Released the hold “{{.Hold}}”",
		Reason: "{{.Reason}}",
	}
}

// HoldResolved records what the custodians of a hold with rooms received or read. Until then the hold keeps all that
// they may have.
//
//wiregen:kind 76
type HoldResolved struct {
	Hold string `wire:"1" hidden:"label"`
	// UpTo is the last event that is resolved with this one. It is 0 if more rooms follow in another event.
	UpTo  Offset     `wire:"2"`
	Rooms []HeldRoom `wire:"3" hidden:"label"` // those whose ranges change
}

func (*HoldResolved) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByNode, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsAnyRoom | RevealsHolds,
		Sentence: "Recorded what the custodians of the hold “{{.Hold}}” received",
	}
}

// HeldRoom has all that a hold keeps in a room because its custodians received or read it.
type HeldRoom struct {
	Room RoomID `wire:"1"`
	// Ranges ascend. The last one has no Last while a custodian belongs to the room.
	Ranges []OffsetRange `wire:"2"`
}

// Keep is the effect of a legal hold, or of a shortest retention, in one room. Purges contain it, so carrying one out needs no other data.
type Keep struct {
	Hold    string      `wire:"1"`
	Authors []Principal `wire:"2"`                                // ascending; empty: everybody
	From    Time        `wire:"3"`                                // 0: open
	To      Time        `wire:"4"`                                // 0: open
	First   Offset      `wire:"5"`                                // first event that is kept
	Last    Offset      `wire:"6"`                                // 0: open
	Days    uint64      `wire:"7" json:",omitempty" since:"v0.3"` // of the shortest retention, in place of Hold
}

// Covers reports whether a message is kept, by its offset, author and time.
func (k *Keep) Covers(o Offset, by Principal, at Time) bool {
	if o < k.First || k.Last != 0 && o > k.Last || k.From != 0 && at < k.From || k.To != 0 && at > k.To {
		return false
	}
	_, has := slices.BinarySearch(k.Authors, by)
	return has || len(k.Authors) == 0
}

// MessagesPurged removes messages of the room Meta.Room: those in a range, ends included, up to a time, except for what
// Keeps covers. One event removes any number of messages.
//
//wiregen:kind 74
type MessagesPurged struct {
	// the id and the offset of a message must both be between them; the ends need not be messages
	First, Last MessageRef `wire:"1,2" siem:"send"`
	Until       Time       `wire:"3" siem:"send"`
	Keeps       []Keep     `wire:"4" hidden:"label"`
	Days        uint64     `wire:"5" siem:"send"` // of the retention that ended; 0: an administrator cleared the room
}

func (*MessagesPurged) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicRemovals, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: Yes, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsHolds, Sentence: SentenceInCode,
	}
}

// Names reports whether it removes a message of the room.
func (e *MessagesPurged) Names(m MessageRef, by Principal, at Time) bool {
	if m.Offset < e.First.Offset || m.Offset > e.Last.Offset || m.MessageID < e.First.MessageID || m.MessageID > e.Last.MessageID || at > e.Until {
		return false
	}
	return !slices.ContainsFunc(e.Keeps, func(k Keep) bool { return k.Covers(m.Offset, by, at) })
}

// Text describes the removed messages for people.
func (e *MessagesPurged) Text() string {
	out := fmt.Sprintf("%d to %d up to %s", e.First.MessageID, e.Last.MessageID, e.Until)
	if e.Days > 0 {
		out += fmt.Sprintf(" (kept for %d days)", e.Days)
	}
	last := ""
	for i := range e.Keeps {
		if k := &e.Keeps[i]; k.Days > 0 {
			out += fmt.Sprintf(" but those kept for at least %d days", k.Days)
		} else if k.Hold != last {
			out += " but those under legal hold " + stablequote.Quote(k.Hold)
			last = k.Hold
		}
	}
	return out
}
