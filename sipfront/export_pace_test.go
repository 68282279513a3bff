package sipfront

import (
	"slices"
	"time"

	"parley/sipfront/flow"
)

// Stalled reports whether the front has stopped reading an open connection.
func (f *Front) Stalled(now time.Time) bool {
	return slices.ContainsFunc(f.conns(), func(c *flow.Conn) bool { return c.Open() && c.Stalled(now) })
}

// LongestUnanswered returns how long the oldest request of any dialog has been without an answer.
func (f *Front) LongestUnanswered() (longest time.Duration) {
	for _, d := range f.ledger.dialogs() {
		longest = max(longest, d.client.conn.Unanswered(d.dest))
	}
	return longest
}
