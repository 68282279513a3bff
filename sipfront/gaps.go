package sipfront

import (
	"parley/log/event"
	"parley/sipfront/flow"
	"parley/sipfront/internal/im"
)

// An ordinary client enters its rooms again by itself, and its user does not see that it was gone. pidgin-sipe shows
// that its connection has ended, and asks for the history when it joins again.

// gap names an ordinary client that has left a room because it did not take the messages.
type gap struct {
	user     event.Principal
	endpoint event.Endpoint
	room     event.RoomID
}

// gaps has those that their users were not told of yet.
type gaps = im.Recent[gap]

func (d *dialog) gap() gap { return gap{d.user, d.endpoint, d.room} }

// failDialogs marks the dialogs of a client as failed, if that is the reason for which its flow was closed.
func (c *client) failDialogs(reason string) {
	if reason == flow.ClosedUnanswered || partReason(reason) == event.PartSlow {
		for _, d := range c.allDialogs() {
			d.failed.Store(true)
		}
	}
}

// tellOfGap tells a client that is back in a room that it may have missed messages.
func (t *typing) tellOfGap() {
	if t.c.front.gaps.Take(t.d.gap()) {
		t.say("This device did not take a message, and was out of this room for a while. " +
			"Write last 20 for what you have missed.")
	}
}
