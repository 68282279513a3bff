package compliance

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// ErrErasedLater says that a text was removed after the checkpoint of a proof, so that nothing under it tells why it is missing.
var ErrErasedLater = errors.New("it was removed after the checkpoint; make the proof with a newer checkpoint")

// delivered is a delivery of a feed, with the settings that it was made with.
type delivered struct {
	first, last event.Offset
	info        event.FeedInfo
	format      string       // of the files
	since       event.Offset // see chat.Feed.Since
	set         event.Offset // of the event with info; 0: it is before the range, or there is none
	receipt     event.Offset
	timeline    uint64
}

// deliveries returns what a feed has delivered of the events first..last, according to the receipts up to end. at is the
// state before first.
func deliveries(ctx context.Context, src Source, at *chat.State, feed string, first, last, end event.Offset) (out []delivered, err error) {
	fd, _ := at.Feed(feed)
	var set, cutSet event.Offset
	timeline := at.Timeline()
	for e, err := range logreplay.Events(ctx, src, first, end) {
		if err != nil {
			return nil, err
		}
		switch v := e.Event.(type) {
		case *event.PoolRecovered:
			timeline = max(timeline, v.Timeline)
		case *event.FeedSet:
			if v.Feed == feed {
				if fd.Removed || fd.Since == 0 {
					fd.Since = e.Offset
				}
				fd.Info, fd.Removed, set = v.Info, false, e.Offset
			}
		case *event.FeedRemoved:
			fd.Removed = fd.Removed || v.Feed == feed
		case *event.FeedClaimed:
			if v.Feed == feed && (fd.Since == 0 || v.Again) {
				fd.Since, fd.Removed = e.Offset, false
			}
		case *event.FeedCut:
			if v.Feed == feed {
				fd.CutInfo, fd.CutFormat, cutSet = fd.Info, v.Format, set
			}
		case *event.FeedReceipt:
			if v.Feed == feed && v.First >= first && v.Last <= last {
				out = append(out, delivered{first: v.First, last: v.Last, info: fd.CutInfo, format: fd.CutFormat,
					since: fd.Since, set: cutSet, receipt: e.Offset, timeline: timeline})
			}
		}
	}
	return out, nil
}

// Needed is what an auditor needs, besides the stored bytes of a range of events, to compare files with the log. The offsets
// ascend.
type Needed struct {
	// Context has events outside of the range. They gave people, rooms and categories the names that the files show, opened
	// the sessions that existed at first, configured the feed, or removed texts of events in the files.
	Context []event.Offset
	// Opened has events in the range or in Context whose stored bytes are not enough: the settings and receipts of the feed,
	// the last names of what it selects, and the removals.
	Opened []event.Offset
	// ErasedBy has the first removal of each selected event whose text is erased.
	ErasedBy map[event.Offset]event.Offset
}

// Trace finds what an auditor needs, besides the events first..end, to compare the files of a feed with the log. It calls
// visit for each event in the files, in order, while it is the present event of the cut, with the settings of the feed at its
// delivery. lost says that its text was removed after the delivery.
//
// size is the size of the auditor's checkpoint: later events are not used. base is as in FeedConfig; it may be nil.
func Trace(ctx context.Context, src Source, feed string, first, last, end, size event.Offset, base func(context.Context, event.Offset) (*chat.State, error),
	visit func(info *event.FeedInfo, cut Cut, e event.Envelope, lost bool) error) (*Needed, error) {
	at, err := stateBefore(ctx, src, first, base)
	if err != nil {
		return nil, err
	}
	list, err := deliveries(ctx, src, at, feed, first, last, end)
	if err != nil {
		return nil, err
	}
	need := newNeeds(at)
	if first > 1 {
		need.offsets[1], need.offsets[first-1] = true, true // the domain, and when the time before ended
		if began := at.TimelineOffset(); began != 0 {
			need.offsets[began] = true
		}
		if fd, _ := at.Feed(feed); fd.Configured() {
			o, err := setAt(ctx, src, feed, fd.Revision)
			if err != nil {
				return nil, err
			}
			need.open(o)
		}
	}
	erased := map[event.Offset]event.Envelope{}
	var known *gone
	state := at
	for i := range list {
		need.begun = map[event.RoomID]bool{}
		d := &list[i]
		need.open(d.set)
		need.open(d.receipt)
		from, err := redacted(ctx, src, &chat.Feed{Since: d.since}, d.first, &known)
		if err != nil {
			return nil, err
		}
		filter := FilterOf(&d.info)
		if filter != nil {
			filter.isForProof = true
		}
		cut, run, err := NewCut(feed, d.first, d.last, state, from, filter)
		if err != nil {
			return nil, err
		}
		cut = cut.In(d.format)
		cut.Timeline, cut.traced = d.timeline, true
		for e, err := range run {
			if err == nil {
				err = ctx.Err()
			}
			if err != nil {
				return nil, err
			}
			if need.event(cut, &e); e.Erased {
				erased[e.Offset] = e
			}
			w, ok := from.(without)
			if err := visit(&d.info, cut, e, e.Erased && (!ok || !w.gone.has(&e))); err != nil {
				return nil, err
			}
		}
		state = cut.dir.state
		for _, r := range d.info.Rooms { // the summary has their names, whether or not anything happened there
			need.place(r)
			if room, ok := state.Room(r); ok {
				need.open(room.Revision)
			}
		}
		for _, id := range d.info.Categories {
			need.category(id)
			if g, ok := state.Category(id); ok {
				need.open(g.Revision)
			}
		}
	}
	if err := need.everyRoom(ctx, src, first, last, list); err != nil {
		return nil, err
	}
	if err := need.removals(ctx, src, auditindex.Range(first, size), erased); err != nil {
		return nil, err
	}
	return need.result(first, end), nil
}

// stateBefore returns the state before an event.
func stateBefore(ctx context.Context, src Source, first event.Offset, base func(context.Context, event.Offset) (*chat.State, error)) (*chat.State, error) {
	at, err := logreplay.Start(ctx, base, first)
	if err != nil {
		return nil, err
	}
	return at, FoldTo(ctx, src, at, max(first, 1)-1)
}

// setAt returns the offset of the event that set a feed last, at or before an offset.
func setAt(ctx context.Context, src Source, feed string, o event.Offset) (event.Offset, error) {
	for o > 0 {
		from := o - min(o, readEvents) + 1
		at := event.Offset(0)
		for e, err := range logreplay.Events(ctx, src, from, o) {
			if err != nil {
				return 0, err
			}
			if v, ok := e.Event.(*event.FeedSet); ok && v.Feed == feed {
				at = e.Offset
			}
		}
		if at != 0 {
			return at, nil
		}
		o = from - 1
	}
	return 0, fmt.Errorf("the log has no feed %s", feed)
}

// needs collects the events before a range that a reader of the range needs.
type needs struct {
	at      *chat.State // before the range
	offsets map[event.Offset]bool
	opened  map[event.Offset]bool
	rooms   map[event.RoomID]bool // done
	begun   map[event.RoomID]bool // with events in the present files

	erasedBy map[event.Offset]event.Offset
}

func newNeeds(at *chat.State) *needs {
	return &needs{at: at, offsets: map[event.Offset]bool{}, opened: map[event.Offset]bool{},
		rooms: map[event.RoomID]bool{}, erasedBy: map[event.Offset]event.Offset{}}
}

// result returns what a reader of the events first..end needs.
func (n *needs) result(first, end event.Offset) *Needed {
	outside := slices.DeleteFunc(slices.Sorted(maps.Keys(n.offsets)), func(o event.Offset) bool { return o == 0 || o >= first && o <= end })
	return &Needed{Context: outside, Opened: slices.Sorted(maps.Keys(n.opened)), ErasedBy: n.erasedBy}
}

// open adds an event of which the reader needs more than the stored bytes; 0 is none.
func (n *needs) open(o event.Offset) {
	if o != 0 {
		n.offsets[o], n.opened[o] = true, true
	}
}

func (n *needs) person(p event.Principal) {
	if u, ok := n.at.User(p); ok {
		n.offsets[u.Revision] = true
	}
}

func (n *needs) place(id event.RoomID) {
	if r, ok := n.at.Room(id); ok {
		n.offsets[r.Revision] = true
		if g, ok := n.at.Category(r.Info.Category); ok {
			n.offsets[g.Revision] = true
		}
	}
}

// room adds a room and who is in it.
func (n *needs) room(id event.RoomID) {
	if id == "" || n.rooms[id] {
		return
	}
	n.rooms[id] = true
	n.place(id)
	for s := range n.at.SessionsIn(id) {
		n.offsets[s.Since] = true
		n.person(s.User)
	}
}

// begin adds what is needed to show a room from now on. It may have got its category, and people may have entered, in events of
// the range that are not in the files.
func (n *needs) begin(now *chat.State, id event.RoomID) {
	n.room(id)
	r, ok := now.Room(id)
	if !ok {
		return
	}
	n.category(r.Info.Category)
	if !n.begun[id] {
		n.begun[id] = true
		for s := range now.SessionsIn(id) {
			n.person(s.User)
		}
	}
}

// event adds what is needed to show the present event of a cut. Of the rooms that it is about, only the selected ones count.
func (n *needs) event(cut Cut, e *event.Envelope) {
	now := cut.State()
	n.person(e.By)
	n.begin(now, e.Room)
	switch v := e.Event.(type) {
	case *event.MessageImported:
		n.person(v.Author)
	case *event.MessageSearched:
		for _, r := range v.Rooms {
			if cut.Covers(r) {
				n.begin(now, r)
			}
		}
	case *event.RoomCreated:
		n.category(v.Info.Category)
	case *event.RoomChanged:
		n.category(v.Info.Category)
	case *event.NodeLost, *event.NodeStarted:
		for _, p := range cut.Parts(*e) {
			n.person(p.By)
			n.begin(now, p.Room) // its conversation may begin with this event
		}
	}
}

func (n *needs) category(id event.CategoryID) {
	if g, ok := n.at.Category(id); ok {
		n.offsets[g.Revision] = true
	}
}

// everyRoom adds the rooms of all events, if it depends on their categories what the feed delivers. The loss of a node also
// ends sessions in rooms that are left out.
func (n *needs) everyRoom(ctx context.Context, src Source, first, last event.Offset, list []delivered) error {
	if !slices.ContainsFunc(list, func(d delivered) bool { return len(d.info.Categories) > 0 }) {
		return nil
	}
	for e, err := range logreplay.Events(ctx, src, first, last) {
		if err != nil {
			return err
		}
		n.place(e.Room)
		switch v := e.Event.(type) {
		case *event.MessageSearched:
			for _, r := range v.Rooms {
				n.place(r)
			}
		case *event.RoomChanged:
			n.category(v.Info.Category)
		}
	}
	return nil
}

// removals adds the first event that removed each of some texts.
func (n *needs) removals(ctx context.Context, src Source, among auditindex.Candidates, lost map[event.Offset]event.Envelope) error {
	if len(lost) == 0 {
		return nil
	}
	in := map[event.RoomID][]event.Offset{} // a removal of messages looks only at its own room
	for o, e := range lost {
		in[e.Room] = append(in[e.Room], o)
	}
	explained := errors.New("all are explained")
	err := among.Skim(ctx, src, func(e *event.Envelope) error {
		explain := func(o event.Offset, g *gone) bool {
			if m, ok := lost[o]; ok && o < e.Offset && g.has(&m) {
				n.open(e.Offset)
				n.erasedBy[o] = e.Offset
				delete(lost, o)
			}
			_, open := lost[o]
			return !open
		}
		switch v := e.Event.(type) {
		case *event.MessagesRemoved, *event.MessagesPurged:
			g := newGone(0)
			g.add(e)
			in[e.Room] = slices.DeleteFunc(in[e.Room], func(o event.Offset) bool { return explain(o, g) })
		case *event.TextsErased:
			g := newGone(0)
			g.add(e)
			for _, o := range v.Events {
				explain(o, g)
			}
		}
		if len(lost) == 0 {
			return explained
		}
		return nil
	})
	if errors.Is(err, explained) {
		return nil
	}
	if err != nil {
		return err
	}
	return fmt.Errorf("the text of event %d: %w", slices.Min(slices.Collect(maps.Keys(lost))), ErrErasedLater)
}

// Erasures returns, for those of some events that are no messages and whose bodies were erased up to the event size, the event
// that erased them. index may be nil.
func Erasures(ctx context.Context, src Source, index *auditindex.Index, of []event.Offset, size event.Offset) (map[event.Offset]event.Offset, error) {
	out, wanted := map[event.Offset]event.Offset{}, set(of)
	return out, index.Erasures(auditindex.Of(of...), size).Skim(ctx, src, func(e *event.Envelope) error {
		if v, ok := e.Event.(*event.TextsErased); ok {
			for _, o := range v.Events {
				if wanted[o] && o < e.Offset && out[o] == 0 {
					out[o] = e.Offset
				}
			}
		}
		return nil
	})
}
