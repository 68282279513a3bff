package recipients

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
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

// replay runs a replay. It starts from a snapshot, unless it needs only a few events before its first one.
func (f Finder) replay(ctx context.Context, r *replay) error {
	if len(r.addresses) == 0 {
		return nil
	}
	start := chat.NewStateToRead()
	if r.last < r.first { // only reads count
		r.begin(start)
		return nil
	}
	if f.Base != nil && !r.needsFewBefore(f.Index) {
		var err error
		if start, err = logreplay.Start(ctx, f.Base, r.first); err != nil {
			return err
		}
	}
	r.begin(start)
	needed, err := f.sessionsAndMarks(ctx, r, start.Offset()+1)
	if err != nil {
		return err
	}
	needed.Add(r.otherEvents(f.Index, start.Offset()+1))
	if f.isTooCostly(needed) {
		return ErrTooCostly
	}
	return r.run(ctx, f, needed)
}

// needsFewBefore reports whether there are only few changes of rights and events of the people before the first event.
func (r *replay) needsFewBefore(index *auditindex.Index) bool {
	people := auditindex.People(slices.Collect(maps.Keys(r.addresses))...)
	rights := auditindex.Kinds(logreplay.RightsKinds...)
	return index.Few(index.Find(1, max(r.first, 1)-1, auditindex.All{rights}, auditindex.All{people}))
}

// otherEvents returns the candidates for the events that run needs besides Finder.sessionsAndMarks, from an event on.
func (r *replay) otherEvents(index *auditindex.Index, from event.Offset) auditindex.Candidates {
	addresses := slices.Sorted(maps.Keys(r.addresses))
	people, rooms := auditindex.People(addresses...), auditindex.Rooms(slices.Sorted(maps.Keys(r.rooms))...)
	needed := index.Find(from, r.last,
		auditindex.All{auditindex.Kinds(logreplay.RightsKinds...)},
		auditindex.All{auditindex.Kinds(event.KindNodeStarted, event.KindNodeLost, event.KindClockCorrected)},
		auditindex.All{people, auditindex.Kinds(event.KindSettingPublished, event.KindSettingRemoved)},
		auditindex.All{auditindex.KindsExcept(event.Kinds()...)},
	)
	needed.Add(index.Find(max(r.first, 1), r.last, auditindex.All{auditindex.MayMention(addresses...), rooms}))
	needed.Add(auditindex.Of(r.visited...))
	needed.Add(auditindex.Range(max(from, r.last), r.last)) // tracker.follow needs the time of the last event
	return needed
}

// run folds only what the audiences of the people follow from. The replay must have begun.
func (r *replay) run(ctx context.Context, f Finder, candidates auditindex.Candidates) error {
	folder := markerFolder{Finder: f, state: r.state, first: r.state.Offset() + 1, last: r.last,
		rooms: map[event.RoomID]*newestMessage{}, removed: map[event.RoomID]event.Offset{}}
	err := candidates.Skim(ctx, f.Log, func(e *event.Envelope) error {
		r.follow(e)
		reduced, needed := r.reduce(e)
		if !needed {
			return nil
		}
		if err := folder.fold(ctx, &reduced); err != nil {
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

func (r *replay) followPrivacy(e *event.Envelope) {
	switch v := e.Event.(type) {
	case *event.RoomCreated:
		r.notePrivacy(e.Room, &v.Info)
	case *event.RoomChanged:
		r.notePrivacy(e.Room, &v.Info)
	}
}

func (r *replay) follow(e *event.Envelope) {
	r.followPrivacy(e)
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
	_, unknown := e.Event.(*event.Unknown) // the fold refuses it
	return reduced, unknown || logreplay.ChangesRights(e)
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
