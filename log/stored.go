package log

import (
	"fmt"

	"parley/log/event"
)

// Entry returns the entry that has a committed event, with its bodies. Unlike Read it decodes and hashes none of the
// entry's events, so it is the cheap way to a single one. Only the checksums of the store are verified.
func (l *Log) Entry(o event.Offset) (*event.Entry, error) {
	if err := l.enter(); err != nil {
		return nil, err
	}
	defer l.leave()
	if o == 0 || o > l.Head().Offset {
		return nil, fmt.Errorf("this node does not have event %d yet; try again", o)
	}
	p, ok, err := floorPlace(rowsOf(l), o)
	if err != nil {
		return nil, fmt.Errorf("cannot read event %d: %w", o, err)
	}
	if !ok || p.last < o {
		return nil, fmt.Errorf("the log does not say in which entry event %d is: %w", o, event.ErrCorrupt)
	}
	row, bodies, err := readRows(rowsOf(l), p.index)
	if err != nil {
		return nil, fmt.Errorf("cannot read event %d: entry %d: %w", o, p.index, err)
	}
	e, err := event.ParseEntry(row.head, bodies)
	if err != nil {
		return nil, fmt.Errorf("cannot read event %d: entry %d: %w", o, p.index, err)
	}
	if e.Base != p.first || e.Last() != p.last {
		return nil, fmt.Errorf("entry %d does not have event %d: %w", p.index, o, event.ErrCorrupt)
	}
	return e, nil
}
