package proof

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"parley/compliance/proof/contents"
	"parley/compliance/proof/internal/index"
	"parley/internal/export/verdict"
	"parley/log/event"
)

// FileIndex is the name of the file with which a selection shows that it is complete. It has the length of some events
// (8 bytes), these events in the form of the file entries, and the proofs from the pool's index. The events are the
// starts and losses of nodes that the case does not select, and then the one that has committed the index.
const FileIndex = "index"

// WriteIndexedTree writes the file tree of a selection with FileIndex. disclosed has all events of which the reader
// gets the stored bytes, ascending. The last one has committed the index, and always gets its path to the signed root.
// paths has that event, and the others that get a path unless it would confirm a guess. All events from
// the offset salted on have a salt.
func WriteIndexedTree(ctx context.Context, w io.Writer, src Source, disclosed, paths []event.Offset,
	salted event.Offset, size int64,
) error {
	t := treeWriter{disclosed: disclosed, paths: paths, always: disclosed[len(disclosed)-1], salted: salted}
	return t.write(ctx, w, src, size)
}

// indexCheck follows the events of a selection with FileIndex.
type indexCheck struct {
	commit     event.Head
	committed  *event.IndexCommitted
	nodeEvents []event.Head // that the case does not select, and that were not compared with its sessions yet
	events     index.Events
	scene      *contents.Scene // has only the sessions
	cut        *contents.Cut
	lastAt     event.Time // of the event with which the range of the case ends; 0: not shown
	err        error

	lastAct      event.Offset        // the last selected event of a person so far
	beforeStarts []event.OffsetRange // from after such an event to each start of a node
}

// indexedEvents reads the events of a selection, and checks with the file index that they are all.
func (v *verifier) indexedEvents() (err error) {
	f, err := v.dir.Open(FileIndex)
	if err != nil {
		return v.missing(FileIndex, err)
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	in := bufio.NewReaderSize(f, 1<<16)
	x, err := newIndexCheck(v.proof, in)
	if errors.Is(err, ErrTooOld) {
		v.tooOld(FileIndex, err)
		return nil
	}
	if err != nil {
		v.find(FileIndex, "%v", err)
		return nil
	}
	v.indexed = x
	r := v.report
	r.Selection.Indexed, r.Selection.Committed, r.Selection.Marker = true, x.commit.Offset, x.committed.Marker
	if err := v.selected(); err != nil || len(r.Findings) > 0 {
		return err
	}
	ends, err := index.Check(in, x.committed.Root, v.proof.scope(x.committed.Marker), x.events)
	if err != nil || x.err != nil {
		v.find(FileIndex, "%v", errors.Join(x.err, err))
	}
	r.Before, x.lastAt, r.After = ends.Before, ends.Last, ends.After
	return nil
}

// newIndexCheck reads the events at the start of the file index.
func newIndexCheck(p *Proof, in io.Reader) (*indexCheck, error) {
	var length int64
	if err := binary.Read(in, binary.BigEndian, &length); err != nil {
		return nil, err
	}
	x := &indexCheck{events: index.Events{}, scene: contents.NewScene()}
	upToCheckpoint := numberedEvents(p.First, event.Offset(p.Size))
	for e, err := range upToCheckpoint.records(io.LimitReader(in, length)) {
		if err != nil {
			return nil, err
		}
		committed, isCommit := e.Event.(*event.IndexCommitted)
		isOfNode := e.Kind() == event.KindNodeStarted || e.Kind() == event.KindNodeLost
		switch {
		case x.committed == nil && isCommit:
			x.commit, x.committed = e, committed
		case x.committed == nil && isOfNode && e.Offset <= p.Last:
			x.nodeEvents = append(x.nodeEvents, e)
			x.events.Add(&e)
		default:
			return nil, fmt.Errorf("event %d (%s) does not belong there", e.Offset, e.Kind())
		}
	}
	switch c := x.committed; {
	case c == nil:
		return nil, errors.New("lacks the event that has committed the index")
	case c.Version > index.Version:
		return nil, fmt.Errorf("has an index of version %d: %w", c.Version, ErrTooOld)
	case c.Version != index.Version || c.Marker <= p.Last || c.Marker >= x.commit.Offset:
		return nil, fmt.Errorf("the index of event %d does not go beyond event %d, where the export ends",
			x.commit.Offset, p.Last)
	}
	x.cut = contents.NewCut(CaseName, p.First, p.Last, p.settings(), x.scene)
	x.cut.Selection.People, x.cut.Selection.During = p.Case.People, p.Case.During
	x.cut.Selection.Withheld = p.Case.withheldRooms()
	if p.Case.ByPosting {
		x.cut.Selection.Period = &event.Period{Since: p.Case.Since, Until: p.Case.Until}
	}
	return x, nil
}

// followedByCommit returns a function that returns the events of the case, and then the one that committed the index.
func (x *indexCheck) followedByCommit(next func() (event.Head, error, bool)) func() (event.Head, error, bool) {
	ended := false
	return func() (event.Head, error, bool) {
		e, err, ok := next()
		if ok || ended {
			return e, err, ok
		}
		ended = true
		return x.commit, nil, true
	}
}

// follow takes the next event, and reports whether it is one of the case. hasPath says that the file tree proves it.
func (x *indexCheck) follow(e *event.Head, hasPath bool, counts *Selection) (isOfCase bool) {
	for ; len(x.nodeEvents) > 0 && x.nodeEvents[0].Offset <= e.Offset; x.nodeEvents = x.nodeEvents[1:] {
		x.noteStart(&x.nodeEvents[0])
		switch n := &x.nodeEvents[0]; {
		case x.err != nil:
		case n.Offset == e.Offset:
			x.err = fmt.Errorf("has event %d, which the file %s has too", n.Offset, FileEntries)
		case x.cut.Wants(n):
			x.err = fmt.Errorf("the export lacks event %d (%s), which it selects", n.Offset, n.Kind())
		}
	}
	if e.Offset == x.commit.Offset {
		if !hasPath && x.err == nil {
			x.err = fmt.Errorf("nothing shows that event %d, which commits the index, is in the signed log", e.Offset)
		}
		return false
	}
	x.events.Add(e)
	x.scene.Follow(e)
	x.noteStart(e)
	counts.Events++
	if _, isMessage := event.MessageOf(&e.Envelope); !hasPath && !e.Salted {
		counts.Vouched++
	} else if !hasPath && isMessage {
		counts.WithoutPath++
	}
	return true
}

func (x *indexCheck) noteStart(e *event.Head) {
	if e.Kind() == event.KindNodeStarted {
		x.beforeStarts = append(x.beforeStarts, event.OffsetRange{First: x.lastAct + 1, Last: e.Offset})
	} else if verdict.IsByPerson(&e.Envelope) {
		x.lastAct = e.Offset
	}
}

// scope returns what the proofs of a selection must cover.
func (p *Proof) scope(marker event.Offset) *index.Scope {
	c := p.Case
	anywhere := contents.NewCut(CaseName, p.First, p.Last, event.FeedInfo{}, contents.NewScene())
	anywhere.Case, anywhere.Format, anywhere.Selection.Withheld = true, event.Format03, c.withheldRooms()
	anywhere.Selection.WithoutMatches, anywhere.Selection.OmittedKinds = c.WithoutMatches, c.OmittedKinds
	return &index.Scope{
		First: p.First, Last: p.Last, Marker: marker,
		Period: event.Period{Since: c.Since, Until: c.Until}, ByPosting: c.ByPosting,
		Rooms: c.Rooms, Withheld: c.withheldRooms(), People: c.People, During: c.During,
		WithConversations: c.WithConversations, Conversations: c.Conversations, Received: c.receivedRanges(),
		RoomRanges: rangesByRoom(c.RoomRanges), OmitsAct: c.mayOmitAct,
		OmitsKind: func(kind event.Kind) bool {
			if c.mayOmitAnywhere(kind) {
				return true
			}
			if kind == event.KindMessageSearched { // the index does not say whether it was also in a withheld room
				return len(c.Withheld) > 0 && len(c.Rooms) == 0
			}
			e := event.New(kind)
			return e != nil && !anywhere.Wants(&event.Head{Envelope: event.Envelope{Event: e}})
		},
	}
}
