package sipfront

import (
	"slices"

	"parley/projections/chat"
	"parley/sipfront/flow"
	"parley/sipfront/internal/im"
)

// An ordinary client enters its rooms again by itself, and its user does not see that it was gone. pidgin-sipe shows
// that its connection has ended, and asks for the history when it joins again.

type gaps = im.Gaps

// leavesGap reports whether the end of a dialog or flow is noted. A stopping node would need an event for each session.
func leavesGap(cause string) bool {
	return !slices.Contains([]string{"bye", "refused", "flow_closed", "drained", flow.ClosedShutdown,
		flow.ClosedByPeer, closedSignedOut, closedNotEnabled}, cause)
}

func (f *Front) expectsMessages(d *dialog) bool {
	return f.ledger.inside(d, d.room) || follows(f.backend.State(), d.user)[d.room] != ""
}

// failDialogs marks the dialogs of a client as failed, if that is the reason for which its flow was closed.
func (c *client) failDialogs(reason string) {
	if leavesGap(reason) {
		for _, d := range c.allDialogs() {
			d.failed.Store(true)
		}
	}
}

// tellOfGap tells a client that is back in a room that it may have missed messages.
func (t *typing) tellOfGap(st *chat.State) {
	if f := t.c.front; f.gaps.Take(f.backend, st, f.origin(t.d), t.room) {
		t.say("This device was out of this room for a while. Write last 20 for what you have missed.")
	}
}
