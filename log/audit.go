package log

import (
	"fmt"
	"runtime"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"parley/log/event"
)

// A verification reads rows on one goroutine, in portions. Helpers hash the portions in parallel, and the results are
// checked in the order of the log, so the first damage is found whatever the number of helpers.

const (
	// A portion ends after this many entries, or bytes. It is large enough to make handing it over cheap, and small
	// enough to need little memory. A larger entry is a portion of its own.
	portionEntries = 128
	portionBytes   = 256 << 10
)

// auditors returns the number of goroutines for hashing. A running node uses half of the CPUs, a log that is open for
// reading only uses all.
func (l *Log) auditors() int {
	n := runtime.GOMAXPROCS(0)
	if !l.readOnly {
		n /= 2
	}
	return max(n, 1)
}

// portion is some consecutive entries, as read and then as audited. Its memory is reused.
type portion struct {
	bytes []byte // the rows
	rows  []rawRows
	err   error // the error that ended the reading after the last entry
	seen  []audited
	done  chan struct{}
}

// rawRows says where the rows of an entry end within a portion.
type rawRows struct {
	index       event.Index
	entry, body int // ends; equal: no body row followed
}

// audited is what was found about one entry.
type audited struct {
	*entry // nil: not a command. Its envelopes are the first and last of the batch, and in between those with erased events or removals
	came   bool
	err    error
	memory entry
	key    []byte
}

// fill reads rows from the iterator until the portion is full (more is true), the rows end, or stop returns true.
func (p *portion) fill(it *pebble.Iterator, next event.Index, stop func(event.Index) bool) (more bool) {
	p.bytes, p.rows, p.err = p.bytes[:0], p.rows[:0], nil
	for it.Valid() {
		i, part, err := parseEntryKey(it.Key())
		switch {
		case err != nil:
		case part == partBody && len(p.rows) > 0 && p.rows[len(p.rows)-1].index == i:
			last := &p.rows[len(p.rows)-1]
			if p.bytes = append(p.bytes, it.Value()...); last.body != last.entry {
				err = fmt.Errorf("the texts of entry %d are stored twice: %w", i, event.ErrCorrupt)
			}
			last.body = len(p.bytes)
			it.Next()
		case len(p.rows) >= portionEntries || len(p.bytes) >= portionBytes:
			return true
		case i != next || part != partEntry:
			err = fmt.Errorf("entry %d is missing or incomplete; the next one stored is entry %d: %w", next, i, event.ErrCorrupt)
		case stop(i):
			return false
		default:
			p.bytes = append(p.bytes, it.Value()...)
			p.rows = append(p.rows, rawRows{i, len(p.bytes), len(p.bytes)})
			next++
			it.Next()
		}
		if err != nil {
			p.err = err
			return false
		}
	}
	p.err = classify(it.Error())
	return false
}

// audit verifies the rows of each entry on its own.
func (p *portion) audit(a *event.Auditor) {
	if cap(p.seen) < len(p.rows) {
		p.seen = make([]audited, portionEntries)
	}
	p.seen = p.seen[:len(p.rows)]
	begin := 0
	for k, r := range p.rows {
		if err := p.seen[k].of(a, r.index, p.bytes[begin:r.entry], p.bytes[r.entry:r.body]); err != nil {
			p.seen[k].err = fmt.Errorf("entry %d: %w", r.index, err)
			p.seen = p.seen[:k+1] // ignore what follows the damage
			return
		}
		begin = r.body
	}
}

// of verifies the rows of the entry at an index. It uses the stored bytes, never the cache.
func (s *audited) of(a *event.Auditor, i event.Index, entryBytes, bodyBytes []byte) error {
	s.entry, s.came, s.err = nil, false, nil
	s.key = appendEntryKey(s.key[:0], i, partEntry)
	row, err := parseEntryRow(s.key, entryBytes)
	if err != nil {
		return err
	}
	bodies := []byte{}
	switch {
	case row.hasBody && len(bodyBytes) == 0:
		return fmt.Errorf("the text of its events is missing: %w", event.ErrCorrupt)
	case row.hasBody:
		s.key[len(s.key)-1] = partBody
		if bodies, err = parseBodyRow(s.key, bodyBytes, row.term); err != nil {
			return err
		}
	case len(bodyBytes) > 0:
		return fmt.Errorf("a text is stored with it that belongs to none of its events: %w", event.ErrCorrupt)
	}
	if row.kind != typeCommand {
		return nil
	}
	e := &s.memory
	e.index = i
	e.envelopes = append(e.envelopes[:0], event.Envelope{})
	var b event.Audited
	if b, e.envelopes, err = a.Audit(row.head, bodies, i, erases, e.envelopes); err != nil {
		return err
	}
	e.prev = b.Prev
	e.envelopes[0] = event.Envelope{Offset: b.Base, At: b.At}
	e.envelopes = append(e.envelopes, event.Envelope{Offset: b.Last, At: b.At, Chain: b.Chain})
	s.entry, s.came = e, row.came
	return nil
}

// hashing has the portions in progress, in order. One goroutine sends and receives them.
type hashing struct {
	jobs   chan *portion
	wg     sync.WaitGroup
	onWay  []*portion // oldest first
	free   []*portion
	single event.Auditor // used without helpers
}

// startHashing starts helpers. With fewer than two there are none, and oldest does the hashing.
func startHashing(helpers int) *hashing {
	h := new(hashing)
	if helpers < 2 {
		h.free = []*portion{new(portion)}
		return h
	}
	h.jobs = make(chan *portion, 2*helpers) // never full, because there are no more portions
	for range 2 * helpers {
		h.free = append(h.free, &portion{done: make(chan struct{}, 1)})
	}
	for range helpers {
		h.wg.Go(func() {
			var a event.Auditor
			for p := range h.jobs {
				p.audit(&a)
				p.done <- struct{}{}
			}
		})
	}
	return h
}

// blank returns the memory for a portion. The caller must know that some is free.
func (h *hashing) blank() *portion {
	p := h.free[len(h.free)-1]
	h.free = h.free[:len(h.free)-1]
	return p
}

// send passes a portion to the helpers.
func (h *hashing) send(p *portion) {
	if h.onWay = append(h.onWay, p); h.jobs != nil {
		h.jobs <- p
	}
}

// oldest returns the oldest portion once it is hashed, nil if none is in progress.
func (h *hashing) oldest() *portion {
	if len(h.onWay) == 0 {
		return nil
	}
	p := h.onWay[0]
	h.onWay = append(h.onWay[:0], h.onWay[1:]...)
	if h.jobs != nil {
		<-p.done
	} else {
		p.audit(&h.single)
	}
	return p
}

// recycle takes back the memory of a portion, without the extra memory that a huge entry needed.
func (h *hashing) recycle(p *portion) {
	if cap(p.bytes) > 4*portionBytes {
		p.bytes = nil
	}
	h.free = append(h.free, p)
}

// stop ends the helpers and drops the portions in progress.
func (h *hashing) stop() {
	if h.jobs != nil {
		close(h.jobs)
	}
	h.wg.Wait()
}

// errNoPlace says that a row with the place of an offset is missing or could not be read.
func errNoPlace(o event.Offset, it *pebble.Iterator) error {
	return absent(fmt.Sprintf("the record of where event %d is", o), it)
}
