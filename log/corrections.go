package log

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"parley/log/event"
)

// Corrections returns where the time of the committed events goes back, in the order of the log. Most logs have no
// such place. The caller must not change the list.
func (l *Log) Corrections() []event.Correction { return l.correctionsUpTo(l.Head().Offset) }

func (l *Log) correctionsUpTo(last event.Offset) []event.Correction {
	known := l.corrections.Load()
	if known == nil {
		return nil
	}
	all := *known
	for len(all) > 0 && all[len(all)-1].Offset > last {
		all = all[:len(all)-1]
	}
	return slices.Clip(all)
}

// betweenCorrections returns the last correction that is not later than t, or 0, and the next one, or the offset after
// head. The last event up to t is between them.
func (l *Log) betweenCorrections(t event.Time, head event.Offset) (low, high event.Offset) {
	high = head + 1
	for _, c := range slices.Backward(l.correctionsUpTo(head)) {
		if c.At <= t {
			return c.Offset, high
		}
		high = c.Offset
	}
	return 0, high
}

// LastTime returns the time of the last event. If that cannot be read, it returns the log time, which is not earlier.
func (l *Log) LastTime() event.Time {
	head := l.Head()
	if at, err := l.TimeOf(head.Offset); err == nil {
		return at
	}
	return head.At
}

// timeOf returns the time of the events at a place. The place has their log time, which differs only after a
// correction.
func (l *Log) timeOf(p place) (event.Time, error) {
	if len(l.correctionsUpTo(p.first)) == 0 {
		return p.at, nil
	}
	e, err := readEntry(l, rowsOf(l), p.index)
	if err != nil {
		return 0, err
	}
	if e == nil {
		return 0, fmt.Errorf("entry %d does not have event %d: %w", p.index, p.first, event.ErrCorrupt)
	}
	return e.envelopes[0].At, nil
}

// noteCorrection adds a row to a batch if the first event of an entry is a correction of the clock.
func noteCorrection(l *Log, b *pebble.Batch, first *event.Envelope) error {
	if first.Kind() != event.KindClockCorrected {
		return nil
	}
	all := append(l.correctionsUpTo(first.Offset-1), event.Correction{Offset: first.Offset, At: first.At})
	l.corrections.Store(&all)
	key := binary.BigEndian.AppendUint64([]byte{regionClock}, uint64(first.Offset))
	return b.Set(key, seal(key, binary.BigEndian.AppendUint64(beginRow(8), uint64(first.At))), nil)
}

func parseCorrection(key, row []byte) (event.Correction, error) {
	at, err := open(key, row)
	if err != nil {
		return event.Correction{}, err
	}
	if len(key) != offsetKeyLen || len(at) != 8 {
		return event.Correction{}, fmt.Errorf("the row %x of the store has a wrong length: %w", key, event.ErrCorrupt)
	}
	return event.Correction{
		Offset: event.Offset(binary.BigEndian.Uint64(key[1:])),
		At:     event.Time(binary.BigEndian.Uint64(at)),
	}, nil
}

func (l *Log) loadCorrections() (err error) {
	bounds := pebble.IterOptions{LowerBound: []byte{regionClock}, UpperBound: []byte{regionClock + 1}}
	it, err := dbOf(l).NewIter(&bounds)
	if err != nil {
		return classify(err)
	}
	defer func() { err = errors.Join(err, classify(it.Close())) }()
	var all []event.Correction
	for ok := it.First(); ok; ok = it.Next() {
		c, err := parseCorrection(it.Key(), it.Value())
		if err != nil {
			return err
		}
		all = append(all, c)
	}
	l.corrections.Store(&all)
	return classify(it.Error())
}
