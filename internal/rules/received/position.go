// Package received has the arithmetic of how far a user's SIP devices have received a room or a direct conversation.
package received

import (
	"slices"
	"strings"

	"parley/log/event"
)

// IsSIP reports whether an endpoint is a SIP device, and neither a browser nor a bot.
func IsSIP(endpoint event.Endpoint) bool {
	name := string(endpoint)
	return name != "" && !strings.HasPrefix(name, "web-") && !strings.HasPrefix(name, "bot-")
}

// Position belongs to a user and a room, not to a device. Apart from Sent, its fields are those of event.Receipt.
type Position struct {
	Next       uint64 `wire:"1"`
	Sent       uint64 `wire:"2"` // messages from Next up to this one may have arrived without an acknowledgement
	Counted    uint64 `wire:"3"`
	Failed     uint64 `wire:"4"`
	Mention    uint64 `wire:"5"`
	Invitation uint64 `wire:"6"`
}

// Known reports whether the position says where to continue.
func (p Position) Known() bool { return p.Next != 0 }

// MayRepeat reports whether a device may have shown a message that it has not acknowledged.
func (p Position) MayRepeat(message uint64) bool { return message <= p.Sent }

// AfterSending returns the position after the messages up to an id may have been sent.
func (p Position) AfterSending(last uint64) Position {
	if last >= p.Next {
		p.Sent = max(p.Sent, last)
	}
	return p
}

// After returns the position after a receipt. It never moves back.
func (p Position) After(r *event.Receipt) Position {
	if r.Counted >= p.Next {
		p.Counted = max(p.Counted, r.Counted)
	}
	for _, shown := range slices.Backward(r.Shown) {
		if shown.First <= p.Counted && p.Counted <= shown.Last {
			p.Counted = shown.First - 1
		}
	}
	p.Next = max(p.Next, r.Next)
	for _, shown := range r.Shown { // as for a client that catches up by itself
		if shown.First <= p.Next && p.Next <= shown.Last {
			p.Next = shown.Last + 1
		}
	}
	p.Failed = max(p.Failed, r.Failed)
	p.Mention = max(p.Mention, r.Mention)
	p.Invitation = max(p.Invitation, r.Invitation)
	return p
}

// maxSeenByAnswer is how many messages after a gap one answer marks as read.
const maxSeenByAnswer = 100

// ReadByAnswer returns what a user has read who writes the message answer: all up to read, and the messages in seen.
// readBefore is the user's read marker. Messages that were only counted stay unread.
func (p Position) ReadByAnswer(readBefore, answer uint64) (read uint64, seen []uint64) {
	delivered := max(p.Next, 1) - 1
	if max(delivered, readBefore)+1 >= answer {
		delivered = answer
	}
	if p.Counted <= readBefore {
		return max(readBefore, delivered), []uint64{answer}
	}
	for id := max(p.Counted, delivered-min(delivered, maxSeenByAnswer)) + 1; id <= delivered; id++ {
		seen = append(seen, id)
	}
	return readBefore, append(seen, answer)
}
