package proof

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"

	"parley/compliance/proof/internal/index"
	"parley/compliance/proof/internal/wall"
	"parley/internal/text/jsonerror"
	"parley/log/event"
)

// The entries of the short proof of a wall begin with the last event before its period. The pool's index shows that
// the proof also has all earlier events that the verifier's rules need. docs/spec/proof.md describes the files.

// Names in the short proof of a wall. It also has FileIndex and FileTree.
const (
	fileEarlier = "earlier" // in the form of the entries of a selection; the last event commits the index
	fileVouched = "vouched" // a line of JSON for each wall.Act
)

// WallPast is what the short proof of a wall needs of the time before its period.
type WallPast interface {
	// Ends returns the last event before the period, and a later event that has committed the index.
	Ends() (first, commit event.Offset)
	// WriteIndex writes the file index, and returns the events before first that it discloses, ascending.
	WriteIndex(context.Context, io.Writer) ([]event.Offset, error)
	// Acts calls open for the join of each session that is open before first, and use for each earlier event by which
	// one of some people may have used a room. use also gets a part for each of their sessions that ended with its
	// node, with the offset and time of that event. The order is free, and an envelope is valid only during its call.
	Acts(ctx context.Context, people []event.Principal, open, use func(*event.Envelope)) error
}

// writePast makes a proof a short one, and writes the files about the time before its entries. It returns a check that
// has followed that time.
func (src *WallSource) writePast(ctx context.Context, p *Proof, out func(string, []byte) error) (*wall.Check, error) {
	first, commit := src.Past.Ends()
	p.Kind, p.First = KindShortBarrier, first
	var earlier, paths []event.Offset
	err := writeFile(ctx, out, FileIndex, func(w io.Writer) (err error) {
		earlier, err = src.Past.WriteIndex(ctx, w)
		return err
	})
	if err != nil {
		return nil, err
	}
	acts, err := src.earlierActs(ctx, p, earlier)
	if err != nil {
		return nil, err
	}
	check := p.wallCheck()
	check.Shorten(first, acts)
	err = writeFile(ctx, out, fileEarlier, func(w io.Writer) error {
		for _, o := range earlier {
			unsalted := check.Unsalted
			at, stored, err := src.add(check, o)
			if err != nil {
				return err
			}
			if check.Unsalted > unsalted { // the index does not have its hash
				paths = append(paths, o)
			}
			if err := writeNumbered(w, o, at, stored); err != nil {
				return err
			}
		}
		at, stored, _, err := src.Stored(commit)
		if err != nil {
			return err
		}
		return writeNumbered(w, commit, at, stored)
	})
	if err != nil {
		return nil, err
	}
	return check, writeFile(ctx, out, FileTree, func(w io.Writer) error {
		return WriteTree(ctx, w, src.Source, append(paths, commit), p.Size)
	})
}

// earlierActs returns the acts for a short check. A first run without them shows whose uses of rooms matter.
func (src *WallSource) earlierActs(ctx context.Context, p *Proof, earlier []event.Offset) ([]wall.Act, error) {
	trial := p.wallCheck()
	trial.Shorten(p.First, nil)
	for _, o := range earlier {
		if _, _, err := src.add(trial, o); err != nil || ctx.Err() != nil {
			return nil, cmp.Or(err, ctx.Err())
		}
	}
	nowhere := pieceWriter(func([]byte) error { return ctx.Err() })
	if err := src.follow(p, trial, nowhere); err != nil {
		return nil, err
	}
	if _, err := trial.End(); err != nil {
		return nil, err
	}
	acts := trial.NewActs()
	if err := src.Past.Acts(ctx, trial.EarlierUsers(), acts.AddSession, acts.AddUses); err != nil {
		return nil, err
	}
	return acts.Sorted(), nil
}

// writeNumbered writes an event after its offset.
func writeNumbered(w io.Writer, o event.Offset, at event.Time, stored []byte) error {
	if _, err := w.Write(binary.BigEndian.AppendUint64(nil, uint64(o))); err != nil {
		return err
	}
	return WriteRecord(w, at, stored)
}

func encodeActs(acts []wall.Act) ([]byte, error) {
	var file bytes.Buffer
	encoder := json.NewEncoder(&file)
	for _, act := range acts {
		if err := encoder.Encode(act); err != nil {
			return nil, err
		}
	}
	return file.Bytes(), nil
}

// decodeActs reads the file vouched of a proof whose entries begin with the event first.
func decodeActs(in io.Reader, first event.Offset) (acts []wall.Act, err error) {
	decoder := json.NewDecoder(in)
	decoder.DisallowUnknownFields()
	for {
		var act wall.Act
		if err = decoder.Decode(&act); errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, jsonerror.Reword(err)
		}
		if act.Event >= first {
			return nil, fmt.Errorf("event %d is not before the entries", act.Event)
		}
		acts = append(acts, act)
	}
	if !slices.IsSortedFunc(acts, wall.CompareActs) {
		return nil, errors.New("its lines are not in order")
	}
	return acts, nil
}

// wallPast passes the earlier events of a short proof to see, which gives them to the check, and checks that they are
// all. If it returns false there is a finding or an error.
func (v *verifier) wallPast(check *wall.Check, see func(event.Head)) (ok bool, err error) {
	files := map[string]io.Reader{}
	for _, name := range []string{fileVouched, fileEarlier, FileTree, FileIndex} {
		f, failed := v.dir.Open(name)
		if failed != nil {
			return false, v.missing(name, failed)
		}
		defer func() { err = errors.Join(err, f.Close()) }()
		files[name] = bufio.NewReaderSize(f, 1<<16)
	}
	first := v.proof.First
	acts, err := decodeActs(files[fileVouched], first)
	if err != nil {
		v.find(fileVouched, "%v", err)
		return false, nil
	}
	check.Shorten(first, acts)
	events, committed, err := v.earlierEvents(files[fileEarlier], files[FileTree], see)
	if errors.Is(err, ErrTooOld) {
		v.tooOld(fileEarlier, err)
		return false, nil
	}
	if err != nil {
		v.find(fileEarlier, "%v", err)
		return false, nil
	}
	importsAfter := cmp.Or(check.SetBy, first) // before the wall, no author has a side
	if err := index.CheckAccess(files[FileIndex], committed.Root, importsAfter, first, events); err != nil {
		v.find(FileIndex, "%v", err)
		return false, nil
	}
	return true, nil
}

// earlierEvents reads the file earlier. It checks those events against the signed root that the index cannot prove.
func (v *verifier) earlierEvents(in, tree io.Reader, see func(event.Head)) (
	events index.Events, committed *event.IndexCommitted, err error,
) {
	first := v.proof.First
	numbered := numberedEvents(1, event.Offset(v.proof.Size))
	next, stop := iter.Pull2(numbered.records(in))
	defer stop()
	events = index.Events{}
	var bad error
	t := &partial{events: next, subtrees: tree, see: func(e event.Head, hasPath bool) {
		commit, isCommit := e.Event.(*event.IndexCommitted)
		switch {
		case bad != nil:
		case !hasPath && (isCommit || !e.Salted):
			bad = fmt.Errorf("nothing shows that event %d is in the signed log", e.Offset)
		case e.Offset < first:
			events.Add(&e)
			see(e)
		case isCommit && committed == nil:
			committed = commit
		default:
			bad = fmt.Errorf("event %d (%s) does not belong there", e.Offset, e.Kind())
		}
	}}
	if err := t.check(v.report.Checkpoint); err != nil {
		return nil, nil, fmt.Errorf("its events and the file %s are not of the log that the pool signed: %w",
			FileTree, err)
	}
	switch {
	case bad != nil:
		return nil, nil, bad
	case committed == nil:
		return nil, nil, errors.New("lacks the event that has committed the index")
	case committed.Version > index.Version:
		return nil, nil, fmt.Errorf("has an index of version %d: %w", committed.Version, ErrTooOld)
	case committed.Version != index.Version || committed.Marker < first:
		return nil, nil, fmt.Errorf("its index does not reach event %d, where the entries begin", first)
	}
	return events, committed, nil
}
