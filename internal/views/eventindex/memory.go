package eventindex

import (
	"context"
	"fmt"
	"slices"

	"parley/log/event"
)

// memoryRows is a store in memory. Only Update makes rows that Scan visits, which are the heads.
type memoryRows struct {
	heads  map[string][]byte
	chunks map[string][]byte // nil: chunks are dropped, because only proofs need them
}

func (m *memoryRows) Set(key, value []byte) error {
	if m.chunks != nil {
		m.chunks[string(key)] = value
	}
	return nil
}

func (m *memoryRows) Prefetch([][]byte) error { return nil }

func (m *memoryRows) Update(key []byte, change func([]byte) ([]byte, error)) error {
	value, err := change(m.heads[string(key)])
	if err == nil {
		m.heads[string(key)] = slices.Clone(value)
	}
	return err
}

// Scan visits all heads, in any order.
func (m *memoryRows) Scan(_, _ []byte, visit func(key, value []byte) bool) error {
	for key, value := range m.heads {
		if !visit([]byte(key), value) {
			break
		}
	}
	return nil
}

func (m *memoryRows) Get(key []byte) ([]byte, bool, error) {
	value, ok := m.heads[string(key)]
	if !ok {
		value, ok = m.chunks[string(key)]
	}
	return value, ok, nil
}

// Build computes the index of a log in memory, as if the event at an offset were a marker. It is for small logs, such
// as those of tests; a node has the projection.
func Build(ctx context.Context, log Log, marker event.Offset) (*Snapshot, error) {
	rows := &memoryRows{heads: map[string][]byte{}, chunks: map[string][]byte{}}
	var pending block
	var last event.Envelope
	err := eachEvent(ctx, log, 1, marker, func(e *event.Envelope) error {
		pending.add(e)
		last = *e
		return nil
	})
	if err != nil {
		return nil, err
	}
	if last.Offset == 0 {
		return nil, fmt.Errorf("internal error: an index was asked for at event %d", marker)
	}
	if err := pending.flush(rows); err != nil {
		return nil, err
	}
	s, err := takeSnapshot(rows, &last)
	if err != nil {
		return nil, err
	}
	s.rows, s.log = rows, log
	return s, nil
}

// eventsPerRead limits the memory of a pass over the log.
const eventsPerRead = 1024

// eachEvent visits the events first..last.
func eachEvent(ctx context.Context, log Log, first, last event.Offset, visit func(*event.Envelope) error) error {
	for first <= last {
		if err := ctx.Err(); err != nil {
			return err
		}
		run, err := readEvents(log, first, int(min(last-first+1, eventsPerRead)))
		if err != nil {
			return err
		}
		for i := range run {
			if err := visit(&run[i]); err != nil {
				return err
			}
		}
		first += event.Offset(len(run))
	}
	return nil
}

// readEvents returns at least one event.
func readEvents(log Log, first event.Offset, most int) ([]event.Envelope, error) {
	run, err := log.Read(first, most)
	if err != nil {
		return nil, err
	}
	if len(run) == 0 {
		return nil, fmt.Errorf("the audit log of this node does not have event %d", first)
	}
	return run[:min(len(run), most)], nil
}
