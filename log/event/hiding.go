package event

import (
	"strconv"
	"strings"
)

// Posting is a message with its author and time, which decide what keeps it and when it expires.
type Posting struct {
	MessageRef `wire:"inline" siem:"send"`
	By         Principal `wire:"3"`
	At         Time      `wire:"4"`
}

// MessagesHidden says that administrator Meta.By took messages of the room Meta.Room away from its users, with their files. Nothing is
// erased: from here on they are like messages that were posted while the history was off.
//
//wiregen:kind 170
type MessagesHidden struct {
	Messages []Posting `wire:"1" siem:"send"` // in ascending order
}

func (*MessagesHidden) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, About: nobody, Topics: TopicRemovals, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Hid {{counted (len .Messages) `message`}} from users",
	}
}

// Text says for people what was done.
func (e *MessagesHidden) Text() string {
	ids := make([]string, len(e.Messages))
	for i, m := range e.Messages {
		ids[i] = strconv.FormatUint(m.MessageID, 10)
	}
	return "messages " + strings.Join(ids, ", ") + " hidden from users"
}

// ForUsers returns an event as it concerns users, to whom hidden messages are removed ones. Any other event stays as it is.
func ForUsers(e *Envelope) *Envelope {
	v, ok := e.Event.(*MessagesHidden)
	if !ok {
		return e
	}
	removed := &MessagesRemoved{Messages: make([]MessageRef, len(v.Messages))}
	for i, m := range v.Messages {
		removed.Messages[i] = m.MessageRef
	}
	out := *e
	out.Event = removed
	return &out
}
