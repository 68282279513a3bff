package proof

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"slices"

	"golang.org/x/mod/sumdb/tlog"

	"parley/log/event"
)

// entries reads the run, computes its hashes, and collects the expected files.
func (v *verifier) entries() (err error) {
	p := v.proof
	tree, err := NewFrontier(int64(p.First)-1, p.Frontier)
	if err != nil {
		v.find(FileProof, "%v", err)
		return nil
	}
	f, err := v.dir.Open(FileEntries)
	if err != nil {
		return v.missing(FileEntries, err)
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	v.roots[0] = tree.Root()
	if err := p.read(f, tree, func(e event.Head) {
		if v.see(e); e.Offset == p.Last {
			v.roots[1] = tree.Root()
		}
	}); err != nil {
		v.find(FileEntries, "%v", err)
		return nil
	}
	if !v.signed(tree) {
		v.files, v.places, v.deliveries, v.report.Refused = nil, nil, nil, nil // forged events may name forged files
	}
	return nil
}

// signed checks that the tree of the checkpoint begins with the one that ends with the entries.
func (v *verifier) signed(tree *Frontier) bool {
	p := v.proof
	err := prefix(p.Consistency, p.Size, v.report.Checkpoint.Root, tree.Size(), tree.Root())
	if err != nil {
		v.find(FileEntries, "the events %d to %d are not those of the log that the pool signed: an event, its time or its place was altered, left out or added (%v)", p.First, p.End, err)
	}
	return err == nil
}

// rotated checks that keys.json has an event if it replaces a key of the proof. A proof without it is signed by a key that is no
// longer valid.
func (v *verifier) rotated(e *event.Head) {
	r := v.report
	x, ok := e.Event.(*event.SigningKeyRotated)
	if ok && v.chain.has(x.Old) && uint64(e.Offset) <= uint64(r.Checkpoint.Size) && !slices.ContainsFunc(r.Rotations, func(x Rotated) bool { return x.Offset == e.Offset }) {
		v.find(FileKeys, "the key was replaced at event %d, but the checkpoint with %d events is still signed with the old key", e.Offset, r.Checkpoint.Size)
	}
}

// read adds the events of a proof, which are in the file entries, to the tree of those before.
func (p *Proof) read(entries io.Reader, tree *Frontier, see func(event.Head)) error {
	for e, err := range p.records(bufio.NewReaderSize(entries, 1<<20)) {
		if err == nil && e.Offset > p.End {
			err = fmt.Errorf("there are events after event %d, where the proof ends", p.End)
		}
		if err != nil {
			return err
		}
		tree.Append(e.RecordHash())
		see(e)
	}
	if tree.Size() != int64(p.End) {
		return fmt.Errorf("ends with event %d, not %d", tree.Size(), p.End)
	}
	return nil
}

// ErrOtherLog says that a checkpoint is of another log than the events of a proof.
var ErrOtherLog = errors.New("the events are not those of the log that was signed")

// Under returns an error if the events of a proof, which are in the file entries, are not in the log of a checkpoint. Verify
// checks that too.
func (p *Proof) Under(c Checkpoint, entries io.Reader) error {
	tree, err := NewFrontier(int64(p.First)-1, p.Frontier)
	if err != nil {
		return err
	}
	if err := p.read(entries, tree, func(event.Head) {}); err != nil {
		return fmt.Errorf("read %s: %w", FileEntries, err)
	}
	if prefix(p.Consistency, p.Size, c.Root, tree.Size(), tree.Root()) != nil || p.Size != c.Size {
		return ErrOtherLog
	}
	return nil
}

// prefix checks that a tree of n leaves with hash h is the beginning of one with t leaves and hash th.
func prefix(proof tlog.TreeProof, t int64, th tlog.Hash, n int64, h tlog.Hash) error {
	if n < t {
		return tlog.CheckTree(proof, t, th, n, h)
	}
	if n != t || h != th || len(proof) > 0 {
		return errors.New("the hash of the log is not the signed one")
	}
	return nil
}

// see collects what the auditor needs from an event.
func (v *verifier) see(e event.Head) {
	r := v.report
	v.meet(&e)
	v.feed.follow(r.Feed, &e)
	v.removals.add(&e)
	v.withdrawn.add(&e)
	v.losses.Follow(&e.Envelope)
	v.orders.Follow(&e.Envelope)
	v.leaps.follow(&e, r.Last)
	r.SureUntil = v.leaps.sureUntil(v.proof)
	if v.vouched == nil { // a selection has the parts of its removals in the file texts
		v.removed(&e)
	}
	if e.Offset == r.Last+1 {
		r.After = e.At
	}
	if e.Offset <= r.Last {
		if r.From == 0 {
			r.From = e.At
		}
		r.To = e.At
		if e.Room != "" {
			m := v.room(e.Room)
			m.Events++
			switch e.Event.(type) {
			case *event.Posted, *event.MessageImported:
				m.Posts++
			}
		}
	}
	switch x := e.Event.(type) {
	case *event.RoomCreated:
		v.room(e.Room).Name = x.Info.Name
	case *event.RoomChanged:
		v.room(e.Room).Name = x.Info.Name
	case *event.SigningKeyRotated:
		v.rotated(&e)
	case *event.PoolRecovered:
		v.timeline = x.Timeline
	case *event.FeedCut:
		if x.Feed == r.Feed {
			v.cut, v.format = v.feed.set, x.Format
		}
	case *event.FeedReceipt:
		if x.Feed == r.Feed && x.Last == r.Last {
			v.end = e.Offset
		}
		if v.proof.Case == nil && x.Feed == r.Feed && x.Last >= r.First && x.Last <= r.Last {
			if v.opened.sealed(&e) {
				v.lacks = e.Offset
			} else if v.opened.sealed(&v.cut) {
				v.lacks = v.cut.Offset
			}
			v.deliveries = append(v.deliveries, delivery{x, v.cut, v.feed.since, e.Offset, v.format, v.timeline})
			v.files = append(v.files, x)
			for _, f := range x.Refused {
				r.Refused = append(r.Refused, Refused{f, e.Offset})
			}
			if v.places == nil {
				v.places = make(map[string]event.Offset)
			}
			v.places[x.Name] = e.Offset
		}
	}
}

// meet opens and counts an event when it is read for the first time.
func (v *verifier) meet(e *event.Head) {
	v.opened.first(e)
	if x, ok := e.Event.(*event.FeedRetired); ok && v.proof.Case == nil {
		if r := v.report; x.Feed == r.Feed && x.Last > r.Retired.Last {
			r.Retired = Retirement{*x, e.At, e.By}
		}
	}
	if !e.Salted {
		v.report.Unsalted++
	}
	if e.Newer && v.newer == nil {
		first := *e
		v.newer = &first
	}
}

// removed adds an event that removed posts to the report.
func (v *verifier) removed(e *event.Head) {
	r := v.report
	switch x := e.Event.(type) {
	case *event.MessagesRemoved:
		r.Removals = append(r.Removals, Removal{Offset: e.Offset, At: e.At, By: e.By, Room: e.Room, Messages: x.Messages, Until: x.Until})
	case *event.MessagesPurged:
		r.Removals = append(r.Removals, Removal{Offset: e.Offset, At: e.At, By: e.By, Room: e.Room, Until: x.Until, Purged: x, Sealed: v.opened.sealed(e)})
	}
}

func (v *verifier) room(id event.RoomID) *Room {
	m := v.rooms[id]
	if m == nil {
		m = &Room{ID: id}
		v.rooms[id] = m
	}
	return m
}

// parts takes the files of a case as if there were receipts for them, and checks that the events cover its time, and only that.
func (v *verifier) parts() {
	c, r := v.proof.Case, v.report
	early := r.First > 1 && !c.FromEvent && (c.Since == 0 || r.Before == 0 || r.Before >= c.Since)
	late := uint64(r.Last) < uint64(r.Checkpoint.Size) && (c.Until == 0 || r.After <= c.Until)
	to := r.To
	if v.indexed != nil { // it ends before the marker of its index at the latest
		late = late && r.Last+1 < v.indexed.committed.Marker
		to = earlierOf(to, v.indexed.lastAt) // the clock may have been corrected after its last selected event
	} else if v.vouched != nil {
		early, late = false, false // it has no events around its time
	}
	if early || late || r.From != 0 && r.From < c.Since || c.Until != 0 && to > c.Until && !c.ByPosting {
		v.find(FileProof, "the events %d to %d, %s to %s, are not exactly those of the time that was asked for", r.First, r.Last, r.From, r.To)
	}
	for i, l := range []*CaseLater{c.Later, c.Newer} {
		if how := []string{"imported", "corrected"}[i]; l != nil && (l.Messages < 1 || c.Until == 0 || l.First <= c.Until || l.Last < l.First) {
			v.find(FileProof, "the messages that were %s later are %d from %s to %s, which is not possible", how, l.Messages, l.First, l.Last)
		}
	}
	info := v.proof.settings()
	set := event.Head{Envelope: event.Envelope{Event: &event.FeedSet{Feed: r.Feed, Info: info}}}
	format := event.Format03
	if !v.proof.Has(featureLinkedFiles) {
		format = ""
	}
	for _, x := range c.Parts {
		if x.Last < x.First {
			v.find(FileProof, "a part of the export ends with event %d, before it begins with %d", x.Last, x.First)
		}
		part := &event.FeedReceipt{Feed: r.Feed, First: x.First, Last: x.Last, Name: x.Name, Bytes: x.Bytes, SHA256: x.SHA256[:]}
		v.files = append(v.files, part)
		// Whatever was removed up to the checkpoint is not in the files.
		after := event.Offset(r.Checkpoint.Size) + 1
		v.deliveries = append(v.deliveries, delivery{part, set, after, after, format, 0})
	}
}

// earlierCheckpoint stands in findings for the file that the auditor has kept.
const earlierCheckpoint = "earlier checkpoint"

// continues checks that the checkpoint continues an earlier one.
func (v *verifier) continues(since []byte) {
	const where = earlierCheckpoint
	if since == nil {
		if s := v.proof.Since; s != nil && (s.Size > v.proof.Size || len(s.Consistency) > 64) {
			v.find(FileProof, "its earlier checkpoint has %d events, which is not possible: the checkpoint has %d", s.Size, v.proof.Size)
		}
		return
	}
	s, c, since := v.proof.Since, v.report.Checkpoint, Saved(since)
	old, err := v.chain.earlier(since)
	if n, e := SizeOf(since); errors.Is(err, ErrOtherKey) && e == nil && n > c.Size { // a later key may have signed it
		v.find(where, "it names %d events, but the log of this proof has %d, so the proof cannot show who signed it (%v): use a newer proof", n, c.Size, err)
		return
	}
	if err != nil {
		v.find(where, "%v", err)
		return
	}
	if old.Size > c.Size {
		v.find(where, "the pool has signed %d events before, but the log of this proof has only %d: the proof is older than that checkpoint, or the log was put back to an older state. Ask for a new proof",
			old.Size, c.Size)
		return
	}
	if old.Size == c.Size {
		s = &Since{Size: old.Size} // only the hashes have to be equal
	}
	if s == nil || s.Size != old.Size {
		flag := "feed prove --since"
		if v.proof.Case != nil {
			flag = "case export --since-checkpoint"
		} else if v.proof.Wall != nil {
			flag = "wall prove --since-checkpoint"
		} else if v.proof.Supervision != nil {
			flag = "supervision prove --since-checkpoint"
		}
		v.find(FileProof, notContinued+" with %d events: make it with `parley %s FILE`", old.Size, flag)
		return
	}
	if err := prefix(s.Consistency, c.Size, c.Root, old.Size, old.Root); err != nil {
		v.find(where, "the pool has signed two histories: the log of %d events does not begin with the %d that were signed before (%v)", c.Size, old.Size, err)
	}
}
