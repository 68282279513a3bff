package sipfront

import (
	"time"

	"parley/sipfront/flow"
)

// SweepDialogs runs the sweep of the sign-ins and dialogs for a given time.
func (f *Front) SweepDialogs(now time.Time) {
	f.sweepSignIns(now)
	f.sweepDialogs(now)
}

// ProbeAll sends the request that a dialog gets when its client has been silent.
func (f *Front) ProbeAll() {
	for _, d := range f.ledger.dialogs() {
		d.client.conn.Ask(d.dest, d.refresh.Load())
	}
}

// CloseAsUnanswered closes all flows as the sweep does after AnswerTimeout.
func (f *Front) CloseAsUnanswered() {
	for _, c := range f.conns() {
		c.Close(flow.ClosedUnanswered)
	}
}

// FlushReceipts records the receipts without waiting for the sweep.
func (f *Front) FlushReceipts() { f.receipts.Flush() }

// Kill stops the front without a word to its clients.
func (f *Front) Kill() { f.close() }
