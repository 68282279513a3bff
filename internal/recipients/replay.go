package recipients

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"parley/internal/auditindex"
	"parley/internal/logreplay"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// What decides between a sparse replay from the first event and a replay of all events from a snapshot.
const (
	eventsPerRandomRead = 8       // take as long to read in order as one event by itself
	snapshotCost        = 100_000 // in events: to load a snapshot, and to fold from there to the first event
)

// replay takes the log to the trackers of some queries.
type replay struct {
	trackers    []*tracker
	first, last event.Offset
	addresses   map[event.Principal]bool // of all queries
	rooms       map[event.RoomID]bool    // of all queries; nil: all rooms

	// visit gets each event before it is folded, and at least those of visited. It may be nil.
	visit   func(*event.Envelope)
	visited []event.Offset

	open   map[event.RoomID]bool // the rooms that were open at some time
	state  *chat.State
	owners logreplay.Addresses
}

func newReplay(queries []Query) *replay {
	r := &replay{
		first: queries[0].First, last: queries[0].Last,
		addresses: map[event.Principal]bool{}, rooms: map[event.RoomID]bool{}, open: map[event.RoomID]bool{},
	}
	allRooms := false
	for _, q := range queries {
		t := newTracker(q)
		r.trackers, r.first = append(r.trackers, t), min(r.first, q.First)
		for address := range t.tenures {
			r.addresses[address] = true
		}
		maps.Copy(r.rooms, t.wanted)
		allRooms = allRooms || len(q.Rooms) == 0
	}
	if allRooms {
		r.rooms = nil
	}
	return r
}

// replay runs a replay in the cheaper way.
func (f Finder) replay(ctx context.Context, r *replay) error {
	if len(r.addresses) == 0 {
		return nil
	}
	needed := r.sparseEvents(f.Index)
	inOrder := uint64(r.last-min(r.first, r.last)) + snapshotCost
	if f.Base != nil && r.first > 1 && inOrder < needed.Len()*eventsPerRandomRead {
		base, err := f.Base(ctx, min(r.first-1, r.last))
		if err != nil {
			return err
		}
		if base != nil {
			return r.runFrom(ctx, f.Log, base)
		}
	}
	return r.runSparse(ctx, f.Log, needed)
}

// sparseEvents returns the candidates for the events that runSparse needs.
func (r *replay) sparseEvents(index *auditindex.Index) auditindex.Candidates {
	addresses := slices.Sorted(maps.Keys(r.addresses))
	people, rooms := auditindex.People(addresses...), auditindex.Rooms(slices.Sorted(maps.Keys(r.rooms))...)
	marks := auditindex.Kinds(event.KindMarked, event.KindSettingPublished, event.KindSettingRemoved)
	needed := index.Find(1, r.last,
		auditindex.All{auditindex.Kinds(logreplay.RightsKinds...)},
		auditindex.All{auditindex.Kinds(event.KindNodeStarted, event.KindNodeLost, event.KindClockCorrected)},
		auditindex.All{people, rooms, auditindex.Kinds(event.KindJoined, event.KindParted)},
		auditindex.All{people, marks},
	)
	needed.Add(index.Find(max(r.first, 1), r.last, auditindex.All{auditindex.MayMention(addresses...), rooms}))
	for _, offset := range r.visited {
		needed.Add(auditindex.Range(offset, offset))
	}
	return needed
}

// runFrom folds all events after a state.
func (r *replay) runFrom(ctx context.Context, log auditindex.Source, base *chat.State) error {
	base.Forget()
	r.begin(base)
	for e, err := range logreplay.Events(ctx, log, base.Offset()+1, r.last) {
		if err != nil {
			return err
		}
		r.follow(&e)
		if err := logreplay.Apply(r.state, &e); err != nil {
			return err
		}
	}
	r.end()
	return nil
}

// runSparse folds only what the audiences of the people follow from.
func (r *replay) runSparse(ctx context.Context, log auditindex.Source, candidates auditindex.Candidates) error {
	r.begin(chat.NewStateToRead())
	err := logreplay.ReadAhead(ctx, candidates, log, func(e *event.Envelope) error {
		r.follow(e)
		reduced, needed := r.reduce(e)
		if !needed {
			return nil
		}
		if err := r.state.FoldSparse(&reduced); err != nil {
			return fmt.Errorf("cannot apply event %d (%s): %w", e.Offset, e.Kind(), err)
		}
		return nil
	})
	if err == nil {
		r.end()
	}
	return err
}

func (r *replay) begin(state *chat.State) {
	r.state = state
	for room := range state.Rooms() {
		r.notePrivacy(room.ID, &room.Info)
	}
	for _, t := range r.trackers {
		t.begin(state, &r.owners)
	}
}

func (r *replay) notePrivacy(room event.RoomID, info *event.RoomInfo) {
	if info.Privacy == event.PrivacyOpen {
		r.open[room] = true
	}
}

func (r *replay) follow(e *event.Envelope) {
	switch v := e.Event.(type) {
	case *event.RoomCreated:
		r.notePrivacy(e.Room, &v.Info)
	case *event.RoomChanged:
		r.notePrivacy(e.Room, &v.Info)
	}
	if r.visit != nil {
		r.visit(e)
	}
	c, mentioned := changeBy(r.state, e), r.state.MentionedOutsiders(e)
	for _, t := range r.trackers {
		t.follow(e, c, mentioned)
	}
	r.owners.Follow(e)
}

func (r *replay) end() {
	for _, t := range r.trackers {
		t.end()
	}
}

// reduce returns what chat.State.FoldSparse needs of an event, and false if it needs nothing. The roles of other people
// would be most of the work.
func (r *replay) reduce(e *event.Envelope) (event.Envelope, bool) {
	reduced := *e
	switch v := e.Event.(type) {
	case *event.Joined, *event.Parted:
		return reduced, r.addresses[e.By] && r.wants(e.Room)
	case *event.Marked, *event.SettingPublished, *event.SettingRemoved:
		return reduced, r.addresses[e.By]
	case *event.NodeStarted, *event.NodeLost:
		return reduced, true
	case *event.RoomCreated:
		reduced.Event = &event.RoomCreated{Info: v.Info, Access: r.rolesOfInterest(e.Room, v.Access)}
	case *event.RoomChanged:
		reduced.Event = &event.RoomChanged{Info: v.Info, Access: r.rolesOfInterest(e.Room, v.Access)}
	}
	return reduced, logreplay.ChangesRights(e)
}

func (r *replay) wants(room event.RoomID) bool { return r.rooms == nil || r.rooms[room] }

func (r *replay) rolesOfInterest(room event.RoomID, access []event.Access) []event.Access {
	if !r.wants(room) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(access), func(grant event.Access) bool {
		return !r.addresses[grant.Principal] && !directory.IsCollective(grant.Principal)
	})
}
