package backup

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"parley/internal/base/class"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
)

// Applied is the pool after the events of a backup.
type Applied struct {
	Mark
	State *chat.State
	Parts []Part // that were read
	Keys  []byte // the pool's signing keys, if the files have them

	chain   event.Chain
	uploads uploads
	removal event.Offset // the last event that has texts erased
}

// CheckKeys returns why Restore would refuse a file of signing keys, or with nil the keys that the backup has.
func (r *Applied) CheckKeys(file []byte) error {
	if file == nil {
		file = r.Keys
	}
	if file == nil {
		return errNoKeys
	}
	_, err := checkKeys(file, r.State, false)
	return err
}

// progressEntries is the number of entries between two reports of progress.
const progressEntries = 256

// Apply reads the backup up to a moment, verifies every entry, and applies the events with the rules of the server.
// store gets each entry; it may be nil. progress may be nil.
func (s *Set) Apply(ctx context.Context, m Moment, key *Key, store func(log.Record) error, progress func(done, total event.Offset)) (*Applied, error) {
	var audit event.Auditor
	r := newApplied()
	err := s.apply(ctx, r, nil, m, key, progress, func(m Moment, e *log.Record) error {
		if e == nil {
			return nil
		}
		return r.entry(&audit, e, m, false, store)
	})
	if err != nil {
		return nil, err
	}
	return r, nil
}

func newApplied() *Applied { return &Applied{State: chat.NewState(), uploads: uploads{}} }

// apply reads the backup up to a moment. take gets each entry that r lacks, and nil at the end of each file. By then it
// must have applied the entries. had is the log with the entries that r has already; nil: there are none.
func (s *Set) apply(
	ctx context.Context, r *Applied, had *overlap, m Moment, key *Key, progress func(done, total event.Offset),
	take func(m Moment, e *log.Record) error,
) (err error) {
	m = s.afterCorrections(m)
	if r.Parts, err = s.path(m); err != nil {
		return err
	}
	total := cmp.Or(m.Event, r.Parts[len(r.Parts)-1].To.Event)
	known, err := had.knownParts(r.Parts, m)
	if err != nil {
		return err
	}
	for _, p := range r.Parts[known:] {
		keys, err := s.read(p.Name, key, func(e *log.Record) error {
			if err := ctx.Err(); err != nil {
				return err
			}
			if had.has(e) {
				return had.compare(e)
			}
			if m.endsBefore(e.Index, r.Event) {
				return errEnough
			}
			if progress != nil && e.Index%progressEntries == 0 {
				progress(r.Event, total)
			}
			return take(m, e)
		})
		if err == nil {
			err = entryError(p.Name, take(m, nil))
		}
		if err != nil {
			return err
		}
		if keys != nil {
			r.Keys = keys
		}
		if m == (Moment{}) && !r.same(p.To) {
			return damaged(p.Name, "its entries do not end where its first line says")
		}
	}
	if r.Event == 0 {
		return fmt.Errorf("%s is before the first event of the backup; give a later time with --at", m)
	}
	if r.Keys == nil {
		r.Keys, err = s.newestKeys(r.Parts[:known], key)
	}
	return err
}

// newestKeys returns the signing keys in the last of some files that has them. They are a file's first item.
func (s *Set) newestKeys(parts []Part, key *Key) (keys []byte, err error) {
	for _, p := range slices.Backward(parts) {
		if !p.Encrypted {
			continue
		}
		keys, err = s.read(p.Name, key, func(*log.Record) error { return errEnough })
		if keys != nil || err != nil {
			break
		}
	}
	return keys, err
}

// entry applies an entry, or its part up to a moment. With whole it applies no such part.
func (r *Applied) entry(audit *event.Auditor, e *log.Record, m Moment, whole bool, store func(log.Record) error) error {
	if err := r.checkOrder(e); err != nil {
		return err
	}
	enough := false
	if e.Type == 0 {
		b, events, err := decode(audit, e)
		if err != nil {
			return err
		}
		later := r.Event == 0 || b.At > r.State.LogTime()
		if b.Base == r.Event+1 && b.Prev == r.chain && later { // otherwise it is void, as in the log
			n := 0
			for n < len(events) && m.covers(events[n].Offset, events[n].At) {
				n++
			}
			if enough = n < len(events); n == 0 || enough && whole {
				return errEnough
			}
			if enough {
				if e.Data, err = event.Prefix(e.Data, n); err != nil {
					return fmt.Errorf("entry %d: %w", e.Index, err)
				}
			}
			if err := r.fold(events[:n]); err != nil {
				return err
			}
		}
	}
	r.Entry, r.Term = e.Index, e.Term
	if store != nil {
		if err := store(*e); err != nil {
			return err
		}
	}
	if enough || m.endsBefore(e.Index+1, r.Event) {
		return errEnough
	}
	return nil
}

// checkOrder refuses an entry that is not the next one.
func (r *Applied) checkOrder(e *log.Record) error {
	if e.Index != r.Entry+1 || e.Term < r.Term {
		const text = "its entries are out of order: entry %d (term %d) follows entry %d (term %d)"
		return class.Errorf(event.ErrCorrupt, text, e.Index, e.Term, r.Entry, r.Term)
	}
	return nil
}

// decode verifies the entry of a command, and returns its events.
func decode(audit *event.Auditor, e *log.Record) (b event.Audited, events []event.Envelope, err error) {
	head, bodies, err := event.Split(e.Data)
	if err == nil {
		b, events, err = audit.Decode(head, bodies, e.Index)
	}
	if err != nil {
		return b, nil, fmt.Errorf("entry %d: %w", e.Index, err)
	}
	return b, events, nil
}

// fold applies the next events, which are at least one.
func (r *Applied) fold(events []event.Envelope) error {
	for i := range events {
		if err := r.State.Fold(events[i], nil); err != nil {
			return fmt.Errorf("apply event %d (%s): %w", events[i].Offset, events[i].Kind(), err)
		}
	}
	r.follow(events)
	return nil
}

// follow is fold without the room state.
func (r *Applied) follow(events []event.Envelope) {
	for i := range events {
		r.uploads.follow(&events[i])
		if erases(events[i].Kind()) {
			r.removal = events[i].Offset
		}
	}
	last := &events[len(events)-1]
	r.Event, r.At, r.chain, r.Chain = last.Offset, last.At, last.Chain, last.Chain.String()
}
