package recipients

import (
	"context"
	"maps"
	"slices"

	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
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

	partial *logreplay.Partial
	state   *chat.State
	owners  logreplay.Addresses
}

func newReplay(queries []Query) *replay {
	r := &replay{
		first: queries[0].First, last: queries[0].Last,
		addresses: map[event.Principal]bool{}, rooms: map[event.RoomID]bool{},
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
	r.partial = logreplay.ForPeople(r.addresses, r.rooms)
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
	r.partial.Begin(f.Index, f.Log, start, r.last)
	needed, err := r.partial.Events(ctx)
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

// otherEvents returns the candidates for the events that the trackers need and the state does not, from an event on.
func (r *replay) otherEvents(index *auditindex.Index, from event.Offset) auditindex.Candidates {
	addresses := slices.Sorted(maps.Keys(r.addresses))
	rooms := auditindex.Rooms(slices.Sorted(maps.Keys(r.rooms))...)
	needed := index.Find(from, r.last, auditindex.All{auditindex.Kinds(event.KindClockCorrected)})
	needed.Add(index.Find(max(r.first, 1), r.last, auditindex.All{auditindex.MayMention(addresses...), rooms}))
	needed.Add(auditindex.Of(r.visited...))
	needed.Add(auditindex.Range(max(from, r.last), r.last)) // tracker.follow needs the time of the last event
	return needed
}

// run folds only what the audiences of the people follow from. The replay must have begun.
func (r *replay) run(ctx context.Context, f Finder, candidates auditindex.Candidates) error {
	err := candidates.Skim(ctx, f.Log, func(e *event.Envelope) error {
		r.follow(e)
		return r.partial.Apply(ctx, r.state, e)
	})
	if err == nil {
		r.end()
	}
	return err
}

func (r *replay) begin(state *chat.State) {
	r.state = state
	for _, t := range r.trackers {
		t.begin(state, &r.owners)
	}
}

func (r *replay) follow(e *event.Envelope) {
	if r.visit != nil {
		r.visit(e)
	}
	c, mentioned := logreplay.AudienceChange(r.state, e), r.state.MentionedOutsiders(e)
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
