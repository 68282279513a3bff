package archives

import (
	"context"
	"iter"

	"parley/compliance"
	"parley/internal/storage/destination"
	"parley/log/event"
)

// trialAdapter takes the place of the named adapter in a trial copy. It neither delivers nor removes temporary files.
type trialAdapter string

// Name implements compliance.Adapter.
func (a trialAdapter) Name() string { return string(a) }

// Deliver implements compliance.Adapter.
func (trialAdapter) Deliver(
	context.Context, compliance.Cut, iter.Seq2[event.Envelope, error],
) (compliance.Receipt, error) {
	return compliance.Receipt{}, destination.ErrTrial
}
