package eventindex

import (
	"context"

	"parley/log/event"
)

// Roots computes the roots of a growing log without a node, for a program that generates a log.
type Roots struct {
	log  Log
	rows *memoryRows
	read event.Offset
}

// NewRoots begins at the first event of a log.
func NewRoots(log Log) *Roots {
	return &Roots{log: log, rows: &memoryRows{heads: map[string][]byte{}}}
}

// At returns the root at a marker, which must follow that of the call before.
func (r *Roots) At(ctx context.Context, marker event.Offset) (root Hash, err error) {
	var pending block
	var last event.Envelope
	err = eachEvent(ctx, r.log, r.read+1, marker, func(e *event.Envelope) error {
		pending.add(e)
		r.read, last = e.Offset, *e
		if pending.events < Block && e.Offset < marker {
			return nil
		}
		return pending.flush(r.rows)
	})
	if err != nil {
		return root, err
	}
	s, err := takeSnapshot(r.rows, &last)
	if err != nil {
		return root, err
	}
	return s.Root, nil
}
