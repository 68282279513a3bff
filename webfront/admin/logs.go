package admin

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/dump"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/internal/views/eventindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
	"parley/webfront/past"
)

// progressEvery is the interval of progress lines in a long answer.
const progressEvery = time.Second

func (a *API) logRoutes() []core.Route {
	from := core.Param{Name: "from", Kind: "integer", Doc: "first event offset"}
	to := core.Param{Name: "to", Kind: "integer", Doc: "last event offset"}
	return []core.Route{
		{Method: "GET", Path: "/log/events", Right: roles.LogRead, Recorded: true, Lines: true, Handle: a.logEvents,
			Summary: "Events, one JSON object per line; if the rest cannot be read the last line is {problem}",
			Params: []core.Param{from, to, {Name: "room", Many: true, Doc: "ma-chan URI, GUID, or a present or earlier name"}, {Name: "user", Many: true, Doc: "who acted, or wrote an imported message: an address, admin:NAME, node:NAME, or a name alone"},
				{Name: "since", Kind: "date-time", Doc: "not earlier, RFC 3339; for an imported message also the time when it was posted"}, {Name: "until", Kind: "date-time", Doc: "not later, RFC 3339; as since"},
				{Name: "reads", Kind: "boolean", Doc: "only events by which somebody saw messages or files or could see them, of the rooms if any are given: joined, parted, history_read, message_searched, file_downloaded, admin_read, feed_set. With from or since it begins with the joined of those who were in a room then, and the feed_set of the feeds. A parted with the reason node_lost stands for the node_lost or node_started that ended the session"},
				{Name: "kind", Many: true, Doc: "only these kinds"}, {Name: "follow", Kind: "boolean", Doc: "continue with new events until the client disconnects or loses the right; without from only new events"}}},
		{Method: "GET", Path: "/log/state", Right: roles.LogRead, Recorded: true, Lines: true, Handle: a.logState,
			Summary: "The pool at a time in the past: lines of progress {done, total}, then the pool, then a line for each room; with room only that room, with the users who could see it and its last messages",
			Params: []core.Param{{Name: "at", Doc: "offset, or time in RFC 3339"}, {Name: "room", Doc: "ma-chan URI, GUID, or the name at that time"},
				{Name: "messages", Kind: "integer", Doc: "number of last messages, 0 to 10000; default 25"}}},
		{Method: "GET", Path: "/log/verify", Right: roles.LogVerify, PerNode: true,
			Lines: true, Out: adminapi.VerifyResult{}, Handle: a.logVerify,
			Params:  []core.Param{from, to, {Name: "size", Kind: "integer", Many: true, Doc: "size of a checkpoint; the result then has the root of that many events"}},
			Summary: "Verify the log of the node that answers; answers with lines of progress, then the result or a problem"},
	}
}

// logEvents streams events. With ?follow=true it continues until the client disconnects, loses the right (see
// followed), or the node stops.
func (a *API) logEvents(w http.ResponseWriter, r *http.Request) error {
	v := core.QueryOf(r)
	q := dump.Query{Rooms: v.Values["room"], Users: v.Values["user"], Kinds: v.Values["kind"], Follow: v.Get("follow") == "true", Reads: v.Get("reads") == "true",
		Since: v.Time("since"), Until: v.Time("until"), From: v.Offset("from"), To: v.Offset("to"), Index: a.Index}
	if v.Err != nil {
		return v.Err
	}
	if err := q.SplitLists(r.Context(), a.Log, a.Pool.Node().Committed, nil); err != nil {
		return err
	}
	if q.Follow && q.From == 0 {
		q.From = a.Pool.Node().Committed + 1
	}
	src := a.Log
	if q.Follow {
		src = followed{a.Log, a, r}
	}
	x := core.InspectionOf(r)
	q.Before = func(e *event.Envelope) error { return x.Show(r.Context(), e) }
	var asked *dump.Prepared
	q.Widened = func() error { return a.core.RecordPolled(r, asked.Disclosure()) }
	asked, err := dump.Prepare(r.Context(), src, a.Pool.Node().Committed, q)
	if err != nil {
		return err
	}
	scope := asked.Disclosure()
	if err := a.core.RecordPolled(r, scope); err != nil {
		return err
	}
	core.WarnOfEarlierOwners(w, a.Pool.State(), q.Users)
	head := x.Offset()     // the answer ends with the record of this request, so all nodes give the same one
	if !scope.HasTexts() { // the record may be an earlier one
		head = a.Pool.Node().Committed
	}
	s := answer.NewStream(w)
	if q.Follow { // so that the client knows that it is connected
		if err := s.Flush(); err != nil {
			return nil
		}
	}
	err = asked.Run(r.Context(), head, func(line []byte) error {
		if err := s.Line(line); err != nil || !q.Follow {
			return err
		}
		return s.Flush()
	})
	if q.Follow && r.Context().Err() != nil {
		err = nil // the client has disconnected or the node stops: a normal end
	}
	return s.End(err)
}

// logState applies the log up to a time, for at most MaxRebuilds requests at once. It takes about a second for a million
// events.
func (a *API) logState(w http.ResponseWriter, r *http.Request) error {
	v := r.URL.Query()
	at, err := past.Moment(a.Log, a.Pool.Node().Committed, v.Get("at"))
	if errors.Is(err, past.ErrMoment) {
		return chat.Refuse(chat.CodeInvalid, "parameter at: %v", err).InField("at")
	}
	if err != nil {
		return err
	}
	screen := past.DefaultScreen
	if t := v.Get("messages"); t != "" {
		if screen, err = strconv.Atoi(t); err != nil || screen < 0 || screen > past.MaxScreen {
			return chat.Refuse(chat.CodeInvalid, "messages=%q is not a number from 0 to %d", t, past.MaxScreen).
				InField("messages")
		}
	}
	done, err := a.core.AcquireReplaySlot()
	if err != nil {
		return err
	}
	defer done()
	room, scope := v.Get("room"), event.Disclosure{Details: true, Last: at}
	if room != "" {
		scope.Messages = screen > 0
		scope.Rooms = a.roomsCalled(r.Context(), room, at)
	}
	if err := a.core.RecordRead(r, scope); err != nil {
		return err
	}
	s := answer.NewStream(w)
	state, err := past.State(r.Context(), a.Log, at, progressIn(s))
	if err != nil {
		return s.End(a.core.NameNodeIn(err))
	}
	if room == "" {
		return s.End(past.Lines(state, s.Add))
	}
	if found, err := objects.FindRoom(state, room); err == nil && !scope.Covers(found.ID) {
		scope.Rooms = []event.RoomID{found.ID}
		if err := a.core.RecordRead(r, scope); err != nil {
			return s.End(err)
		}
	}
	return s.End(past.DetailBy(r.Context(), a.Index, a.Log, state, room, screen, s.Add))
}

// roomsCalled returns the rooms that had a name up to an event. It returns nil, which a scope takes for all rooms, if
// it cannot tell.
func (a *API) roomsCalled(ctx context.Context, name string, upTo event.Offset) []event.RoomID {
	names, err := a.Index.Names(ctx, a.Log, upTo, name)
	if err != nil {
		return nil
	}
	rooms, err := names.Rooms(name)
	if err != nil {
		return nil
	}
	return rooms
}

// progressIn returns a function that writes a line of progress now and then.
func progressIn(s *answer.Stream) func(done, total event.Offset) {
	next := time.Now().Add(progressEvery)
	return func(done, total event.Offset) {
		if now := time.Now(); now.After(next) {
			next = now.Add(progressEvery)
			// If the client has gone, the request's context ends.
			_ = s.Object(adminapi.VerifyProgress{Done: done, Total: total})
		}
	}
}

func (a *API) logVerify(w http.ResponseWriter, r *http.Request) error {
	v := core.QueryOf(r)
	from, to := v.Events()
	sizes := v.Sizes("size")
	if v.Err != nil {
		return v.Err
	}
	if len(sizes) > 0 {
		if err := a.reach(r.Context(), event.Offset(slices.Max(sizes))); err != nil {
			return err
		}
	}
	s := answer.NewStream(w)
	res, err := Verify(r.Context(), a.Log, a.Pool.Node().Committed, from, to, progressIn(s))
	if err == nil && len(sizes) > 0 {
		res.Trees, err = Trees(r.Context(), a.Log, a.Pool.Node().Committed, sizes)
	}
	if err == nil {
		return s.Object(res)
	}
	if errors.Is(err, eventindex.ErrWrongRoot) { // every node has the same roots, so this one is not damaged
		return s.End(err)
	}
	return s.End(a.core.NameNodeIn(err))
}

// verifyIndex compares the roots of the verifiable index in the events 1..last, which are verified already.
func verifyIndex(ctx context.Context, l core.Log, last event.Offset, progress func(done, total event.Offset),
) (roots uint64, err error) {
	roots, err = eventindex.Verify(ctx, l, last, func(done event.Offset) {
		if progress != nil {
			progress(done, last)
		}
	})
	if errors.Is(err, eventindex.ErrWrongRoot) {
		err = fmt.Errorf("events 1 to %d are as they were written, but %w", last, err)
	}
	return roots, err
}

// Verify verifies the events from..to of a log whose committed head is head. With from 0 and to 0 it verifies
// everything, including uncommitted entries. From event 1 on, it also computes the roots of the verifiable index
// again. It is also used for stopped directories.
func Verify(
	ctx context.Context, l core.Log, head, from, to event.Offset, progress func(done, total event.Offset),
) (adminapi.VerifyResult, error) {
	if err := core.CheckRange(from, to, head); err != nil {
		return adminapi.VerifyResult{}, err
	}
	if err := l.Verify(ctx, from, to, progress); err != nil {
		return adminapi.VerifyResult{}, err
	}
	if head == 0 {
		return adminapi.VerifyResult{OK: true}, nil
	}
	if to == 0 {
		to = head
	}
	last, err := l.Read(to, 1)
	if err != nil {
		return adminapi.VerifyResult{}, err
	}
	if len(last) == 0 {
		return adminapi.VerifyResult{},
			fmt.Errorf("event %d is missing at the end of the log: %w", to, event.ErrCorrupt)
	}
	out := adminapi.VerifyResult{OK: true, First: max(from, 1), Last: to, Chain: last[0].Chain.String()}
	if from <= 1 {
		if out.IndexRoots, err = verifyIndex(ctx, l, to, progress); err != nil {
			return adminapi.VerifyResult{}, err
		}
	}
	if next, err := l.Read(to+1, 1); err == nil && len(next) > 0 { // damage after the verified events does not concern them
		r, ok := next[0].Event.(*event.PoolRecovered)
		out.Restored = ok && r.NewPool()
	}
	return out, nil
}
