package log

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"

	"parley/log/event"
)

// VerifyRun is the number of entries after which Verify takes a new snapshot, because Erase waits for the old one.
// Scrub pauses there.
const VerifyRun = 4096

// Verified has the counts of Inspect.
type Verified struct {
	Erased  uint64 // bodies erased by removals in the log
	Waiting uint64 // bodies that were erased before this node got them, and whose removal it has not got yet
}

// Verify is Inspect without the counts.
func (l *Log) Verify(ctx context.Context, from, to event.Offset, progress func(done, total event.Offset)) error {
	_, err := l.Inspect(ctx, from, to, progress)
	return err
}

// Inspect verifies the events from..to (from 0: the first; to 0: the last) and everything that belongs to them,
// including the entry before them: checksums, density of indexes and offsets, chain, hashes of bodies, a removal for
// each erased body, places. If both bounds are 0 it verifies the whole log, including rows above the mark. It returns
// the first damage, of class event.ErrCorrupt. progress is called after each entry with events; it may be nil.
//
// Appends, commits and erasure continue meanwhile. Where bodies are erased it reads on after to, until it has found the
// removals, and needs 48 bytes for each erased body until then.
func (l *Log) Inspect(ctx context.Context, from, to event.Offset, progress func(done, total event.Offset)) (Verified, error) {
	return l.inspect(ctx, l.auditors(), from, to, progress)
}

func (l *Log) inspect(ctx context.Context, helpers int, from, to event.Offset, progress func(done, total event.Offset)) (Verified, error) {
	if err := l.enter(); err != nil {
		return Verified{}, err
	}
	defer l.leave()
	v := verifier{l: l, hashing: startHashing(helpers), progress: progress, whole: from == 0 && to == 0, from: max(from, 1), to: to}
	defer v.hashing.stop()
	v.reasons.rooms = make(map[event.RoomID][]erasedPost)
	for more, first := true, true; more; first = false {
		var err error
		if more, err = v.look(ctx, first); err != nil {
			return Verified{}, err
		}
	}
	if err := v.reasons.close(); err != nil {
		return Verified{}, err
	}
	return v.reasons.Verified, nil
}

// Scrub is Inspect of the whole log with pauses. It calls pause at the beginning and after every VerifyRun entries,
// while it holds nothing of the log. An error of pause ends Scrub.
func (l *Log) Scrub(ctx context.Context, pause func(context.Context) error, progress func(done, total event.Offset)) (Verified, error) {
	if err := l.enter(); err != nil {
		return Verified{}, err
	}
	defer l.leave()
	ctx, cancel := l.whileAlive(ctx) // otherwise Close would wait for hours
	defer cancel()
	v := verifier{l: l, hashing: startHashing(1), progress: progress, whole: true, from: 1}
	v.reasons.rooms = make(map[event.RoomID][]erasedPost)
	for more, first := true, true; more; first = false {
		err := pause(ctx)
		if err == nil {
			more, err = v.look(ctx, first)
		}
		if ctx.Err() != nil {
			err = context.Cause(ctx) // ErrClosed if the log ended
		}
		if err != nil {
			return Verified{}, err
		}
	}
	if err := v.reasons.close(); err != nil {
		return Verified{}, err
	}
	return v.reasons.Verified, nil
}

type verifier struct {
	l        *Log
	hashing  *hashing
	r        pebble.Reader // a snapshot
	progress func(done, total event.Offset)
	whole    bool
	from, to event.Offset
	mark     mark // as stored
	at       mark // as computed so far
	reasons  reasons
}

// look verifies some entries on one snapshot. A snapshot is consistent, because mark and places change in one batch.
// more reports whether there are more entries.
func (v *verifier) look(ctx context.Context, first bool) (more bool, err error) {
	v.l.snapshots.RLock()
	defer v.l.snapshots.RUnlock()
	v.r = snapshotOf(v.l)
	defer func() { err = errors.Join(err, classify(v.r.Close())) }()
	if err := v.loadMark(); err != nil {
		return false, err
	}
	if first {
		if v.to == 0 || v.to > v.mark.Offset {
			v.to = v.mark.Offset
		}
		if v.whole {
			if err := v.frame(); err != nil {
				return false, err
			}
		} else if v.from > v.to {
			return false, nil
		}
		if err := v.begin(v.from); err != nil {
			return false, err
		}
	}
	return v.scan(ctx)
}

func (v *verifier) loadMark() error {
	row, ok, err := getRow(v.r, markKey)
	if err != nil || !ok {
		return err
	}
	v.mark, err = parseMark(row)
	return err
}

// frame checks the rows that are neither entries nor places. There are at most three.
func (v *verifier) frame() (err error) {
	it, err := v.r.NewIter(nil)
	if err != nil {
		return classify(err)
	}
	defer func() { err = errors.Join(err, classify(it.Close())) }()
	// Skip the two large regions. They are scanned later.
	for ok := it.First(); ok; {
		switch k := it.Key(); {
		case string(k) == string(formatKey):
			if _, err := parseFormatRow(it.Value()); err != nil {
				return err
			}
			ok = it.Next()
		case string(k) == string(markKey), string(k) == string(eraseKey):
			if _, err := open(k, it.Value()); err != nil {
				return err
			}
			ok = it.Next()
		case k[0] == regionClock:
			if _, err := parseCorrection(k, it.Value()); err != nil {
				return err
			}
			ok = it.Next()
		case k[0] == regionOff:
			ok = it.SeekGE(offsetsTo)
		case k[0] == regionEntry:
			ok = it.SeekGE(entriesTo)
		default:
			return fmt.Errorf("the row %x of the store does not belong to a log: %w", k, event.ErrCorrupt)
		}
	}
	return classify(it.Error())
}

// begin finds the state of the log before the entry with from.
func (v *verifier) begin(from event.Offset) error {
	if from == 1 {
		return nil
	}
	p, ok, err := floorPlace(v.r, from)
	if err != nil {
		return err
	}
	if !ok {
		return fmt.Errorf("the log does not say in which entry event %d is: %w", from, event.ErrCorrupt)
	}
	if p.first == 1 {
		return nil
	}
	if p, ok, err = floorPlace(v.r, p.first-1); err != nil {
		return err
	}
	if !ok {
		return fmt.Errorf("the log does not say in which entry event %d is: %w", p.first-1, event.ErrCorrupt)
	}
	row, bodies, err := readRows(v.r, p.index)
	if err != nil {
		return fmt.Errorf("entry %d: %w", p.index, err)
	}
	e, err := decodeEntry(p.index, row.head, bodies)
	if err != nil {
		return fmt.Errorf("entry %d: %w", p.index, err)
	}
	if row.kind != typeCommand || e.last() != p.last {
		return fmt.Errorf("entry %d does not have event %d: %w", p.index, p.last, event.ErrCorrupt)
	}
	v.at.Head = Head{Index: p.index, Offset: p.last, Chain: e.chain(), At: e.at()}
	return nil
}

// scan reads the entries and, in parallel, the places. more reports whether it stopped for a new snapshot.
func (v *verifier) scan(ctx context.Context) (more bool, err error) {
	entries, err := v.r.NewIter(&pebble.IterOptions{LowerBound: entryKey(v.at.Index+1, partEntry), UpperBound: entriesTo})
	if err != nil {
		return false, classify(err)
	}
	defer func() { err = errors.Join(err, classify(entries.Close())) }()
	places, err := v.r.NewIter(&pebble.IterOptions{LowerBound: offsetKey(v.at.Offset + 1), UpperBound: offsetsTo})
	if err != nil {
		return false, classify(err)
	}
	defer func() { err = errors.Join(err, classify(places.Close())) }()

	entries.First()
	placed := places.First()
	next := v.at.Index + 1
	// Committed entries stay, so the next snapshot has the rest of them. Those above the mark must be read from one
	// snapshot.
	until := next + VerifyRun
	stop := func(i event.Index) bool {
		more = i >= until && i <= v.mark.Index
		return more
	}
	h := v.hashing
	for reading := true; ; {
		if err := ctx.Err(); err != nil {
			return false, err
		}
		for reading && len(h.free) > 0 {
			p := h.blank()
			reading = p.fill(entries, next, stop)
			next += event.Index(len(p.rows))
			h.send(p)
		}
		p := h.oldest()
		if p == nil {
			break
		}
		for k := range p.seen {
			if reached, err := v.step(p.rows[k].index, &p.seen[k], places, &placed); err != nil || reached {
				return false, err
			}
		}
		if p.err != nil {
			return false, p.err
		}
		h.recycle(p)
	}
	if more {
		return true, nil
	}
	if placed {
		o, _ := parseOffsetKey(places.Key())
		return false, fmt.Errorf("the log says where event %d is, but does not have the entry: %w", o, event.ErrCorrupt)
	}
	if err := classify(places.Error()); err != nil {
		return false, err
	}
	if !v.whole {
		return false, v.reached()
	}
	if v.at != v.mark {
		return false, fmt.Errorf("the log was committed up to entry %d with event %d and the chain value %s, but its entries end at entry %d with event %d and %s: %w",
			v.mark.Index, v.mark.Offset, v.mark.Chain, v.at.Index, v.at.Offset, v.at.Chain, event.ErrCorrupt)
	}
	return false, nil
}

// step checks the next entry in its place in the log: chain, place, removals. reached reports whether it was the last
// one.
func (v *verifier) step(i event.Index, s *audited, places *pebble.Iterator, placed *bool) (reached bool, err error) {
	if s.err != nil {
		return false, s.err
	}
	if i > v.mark.Index { // not committed: only rows and inner chain can be verified
		return false, v.reasons.note(s.entry, s.came, false)
	}
	c := v.at.pass(i, s.entry)
	if v.whole || c.First <= v.to {
		if err := v.reasons.note(s.entry, s.came, c.First != 0); err != nil {
			return false, err
		}
	}
	if c.First != 0 {
		v.reasons.explain(s.entry)
		if !*placed {
			return false, errNoPlace(c.First, places)
		}
		p, err := parsePlace(places.Key(), places.Value())
		if err != nil {
			return false, err
		}
		if want := (place{first: c.First, last: c.Last, index: i, at: s.at()}); p != want {
			return false, fmt.Errorf("the record of where event %d is does not match entry %d: %w", c.First, i, event.ErrCorrupt)
		}
		*placed = places.Next()
		if v.progress != nil && c.First <= v.to {
			v.progress(min(c.Last, v.to)-v.from+1, v.to-v.from+1)
		}
	}
	if !v.whole && v.at.Offset >= v.to && v.reasons.open == 0 {
		return true, v.reached()
	}
	return false, nil
}

// reached ends the verification of a part.
func (v *verifier) reached() error {
	if v.at.Offset < v.to {
		return fmt.Errorf("the entries end at event %d instead of event %d: %w", v.at.Offset, v.to, event.ErrCorrupt)
	}
	return nil
}

// reasons finds the removal for each erased body. It comes after the body.
type reasons struct {
	Verified
	rooms   map[event.RoomID][]erasedPost // ascending by offset, hence by time
	texts   []erasedPost                  // of events that are not messages, ascending by offset
	open    int                           // bodies without a removal so far
	authors map[event.Principal]event.Principal
}

type erasedPost struct {
	offset    event.Offset
	at        event.Time
	by        event.Principal
	message   uint64
	came      bool // erased before it was appended
	explained bool
}

func findErased(in []erasedPost, o event.Offset) (int, bool) {
	return slices.BinarySearchFunc(in, o, func(p erasedPost, o event.Offset) int { return cmp.Compare(p.offset, o) })
}

func unexplained(o event.Offset) error {
	return fmt.Errorf("the content of event %d is missing, and no removal in the log explains it: %w", o, event.ErrCorrupt)
}

// note adds the erased bodies of an entry. Entries that do not count in the log cannot have bodies that were erased
// here.
func (r *reasons) note(e *entry, came, counts bool) error {
	if e == nil || !e.hasErased() {
		return nil
	}
	for i := range e.envelopes {
		v := &e.envelopes[i]
		if !v.Erased {
			continue
		}
		p, ok := event.MessageOf(v)
		switch {
		case !ok && !v.Kind().Erasable(), !counts && !came:
			return unexplained(v.Offset)
		case !counts:
			r.Waiting++
		case !ok:
			r.texts = append(r.texts, erasedPost{offset: v.Offset, came: came})
			r.open++
		default:
			r.rooms[v.Room] = append(r.rooms[v.Room], erasedPost{offset: v.Offset, at: p.At, by: r.author(p.By), message: p.ID, came: came})
			r.open++
		}
	}
	return nil
}

// explain drops the bodies that the removals in a committed entry explain.
func (r *reasons) explain(e *entry) {
	for i := range e.envelopes {
		if r.open == 0 {
			return
		}
		v := &e.envelopes[i]
		if p, ok := v.Event.(*event.MessagesPurged); ok {
			r.purge(v.Room, purge{v.Offset, p})
			continue
		}
		if t, ok := v.Event.(*event.TextsErased); ok {
			for _, o := range t.Events {
				if k, ok := findErased(r.texts, o); ok && o < v.Offset {
					r.take(&r.texts[k])
				}
			}
			continue
		}
		m, ok := asRemoval(v)
		if !ok {
			continue
		}
		posts := r.rooms[m.room]
		if m.Until != 0 {
			// Times rise with offsets, except for imported messages.
			r.rooms[m.room] = slices.DeleteFunc(posts, func(p erasedPost) bool {
				means := p.offset < m.at && p.at <= m.Until
				if means {
					r.take(&p)
				}
				return means
			})
			continue
		}
		for _, ref := range m.Messages {
			k, ok := findErased(posts, ref.Offset)
			if ok && ref.Offset < m.at && posts[k].message == ref.MessageID {
				r.take(&posts[k])
			}
		}
	}
}

// purge drops the bodies that a purge of a room explains.
func (r *reasons) purge(room event.RoomID, g purge) {
	posts := r.rooms[room]
	first, _ := findErased(posts, g.First.Offset)
	last, _ := findErased(posts, g.Last.Offset+1)
	if first >= last {
		return
	}
	left := slices.DeleteFunc(posts[first:last:last], func(p erasedPost) bool {
		means := g.names(p.offset, p.message, p.by, p.at)
		if means {
			r.take(&p)
		}
		return means
	})
	r.rooms[room] = slices.Delete(posts, first+len(left), last)
}

// author returns one string for all equal ones, so that a thousand posts of a user do not keep a thousand entries in
// memory.
func (r *reasons) author(p event.Principal) event.Principal {
	if r.authors == nil {
		r.authors = map[event.Principal]event.Principal{}
	}
	if own, ok := r.authors[p]; ok {
		return own
	}
	own := event.Principal(strings.Clone(string(p)))
	r.authors[own] = own
	return own
}

func (r *reasons) take(p *erasedPost) {
	if !p.explained {
		p.explained = true
		r.Erased++
		r.open--
	}
}

// close returns an error if a body is left without a removal.
func (r *reasons) close() error {
	first := event.Offset(0)
	for _, posts := range append(slices.Collect(maps.Values(r.rooms)), r.texts) {
		for i := range posts {
			switch p := &posts[i]; {
			case p.explained:
			case p.came:
				r.Waiting++
			case first == 0 || p.offset < first:
				first = p.offset
			}
		}
	}
	if first != 0 {
		return unexplained(first)
	}
	return nil
}

// Checkpoint writes a consistent copy of the log into a new directory on the same file system. Tables are hard links.
// It may run while the log is written. The copy may have entries above its mark, like any log.
//
// After a crash in here the directory is incomplete, so rename it into place afterwards.
func (l *Log) Checkpoint(dir string) (err error) {
	if err := l.enterWrite(); err != nil {
		return err
	}
	defer l.leave()
	if err := l.fault.Err(); err != nil {
		return err
	}
	defer func() {
		// Pebble panics if it cannot sync the directory of the copy. A failing backup disk must not end the node.
		if r := recover(); r != nil {
			err = fmt.Errorf("cannot copy the log to %s: %v", dir, r)
		}
	}()
	if err := dbOf(l).Checkpoint(dir, pebble.WithFlushedWAL()); err != nil {
		return fmt.Errorf("cannot copy the log to %s: %w", dir, err)
	}
	return l.fault.Err() // after a failure the copy has parts that were only in memory
}
