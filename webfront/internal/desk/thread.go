package desk

import (
	"cmp"
	"context"
	"math"
	"slices"

	"parley/internal/views/auditindex"
	"parley/internal/views/threads"
	"parley/log/event"
	"parley/projections/history"
)

// InThread says to which thread a message belongs.
type InThread struct {
	Thread  uint64 `json:"thread,omitempty" doc:"id of the first message of its thread, which may be itself"`
	Replies int64  `json:"replies,omitempty" doc:"of the first message: the replies that users see now"`
}

// inThread returns the thread of the message whose first version has an id.
func (d *Desk) inThread(room event.RoomID, id uint64) (InThread, error) {
	if d.Threads == nil {
		return InThread{}, nil
	}
	index := d.Threads()
	roots, err := index.Roots(room, []uint64{id})
	if err != nil || roots[id] != id {
		return InThread{Thread: roots[id]}, err
	}
	thread, err := index.Thread(room, id)
	return InThread{Thread: id, Replies: thread.Replies}, err
}

// thread returns the messages of the thread that a window names, in the order of posting. It reads the log, because the
// index of threads lacks the replies that are in no history.
func (r *room) thread(ctx context.Context, w Window) (Part, error) {
	root, err := r.rootOf(ctx, w.Thread)
	if err != nil {
		return Part{}, err
	}
	span := history.During(0, w.At)
	if w.After != 0 {
		passed, err := r.versions(ctx, w.After)
		if err != nil {
			return Part{}, err
		}
		span.First = passed[0].Place().Next()
	}
	places, err := r.placesInThread(ctx, &root)
	if err != nil {
		return Part{}, err
	}
	places = slices.DeleteFunc(places, func(p history.Place) bool { return !span.Has(p) })
	out := []Said{}
	for _, p := range places[:min(w.Size, len(places))] {
		all, err := r.versions(ctx, p.ID)
		if err != nil {
			return Part{}, err
		}
		m, err := r.said(all, w.At)
		if err != nil {
			return Part{}, err
		}
		m.Thread = root.ID
		out = append(out, m)
	}
	return Part{Messages: out, Later: len(places) > w.Size}, nil
}

// rootOf returns the first version of the first message in the thread of a message.
func (r *room) rootOf(ctx context.Context, id uint64) (history.Message, error) {
	passed := map[uint64]bool{} // imported messages can answer each other
	for {
		all, err := r.versions(ctx, id)
		if err != nil {
			return history.Message{}, err
		}
		passed[id] = true
		id, err = r.answeredBy(ctx, &all[0].Message)
		if err != nil || id == 0 || passed[id] {
			return all[0].Message, err
		}
	}
}

// answeredBy returns the id of the message that a reply answers, or 0. An import can bring that message after the
// reply, or never.
func (r *room) answeredBy(ctx context.Context, reply *history.Message) (uint64, error) {
	if reply.ReplyTo != 0 {
		if answered, err := r.message(ctx, reply.ReplyTo); answered == nil {
			return 0, err
		}
	}
	if reply.Answers.MessageID == 0 {
		return reply.ReplyTo, nil
	}
	for _, list := range []placeLister{r.timeline.Places, r.timeline.Gone} {
		places, err := list(r.ID, history.During(reply.Answers.At, reply.Answers.At), false, math.MaxInt)
		if err != nil {
			return 0, err
		}
		for _, place := range places {
			e, err := r.message(ctx, place.ID)
			if err != nil {
				return 0, err
			}
			if e != nil && cmp.Or(history.Of(e).SourceID, place.ID) == reply.Answers.MessageID {
				return place.ID, nil
			}
		}
	}
	return 0, nil
}

type placeLister func(room event.RoomID, in history.Span, back bool, n int) ([]history.Place, error)

// placesInThread returns the places of a message and of all direct and indirect replies to it, in order.
func (r *room) placesInThread(ctx context.Context, root *history.Message) ([]history.Place, error) {
	first := root.Offset
	if root.Importer != "" { // its replies may have come before it
		first = r.all[0]
	}
	candidates := r.Index.Find(first, r.State.Offset(),
		auditindex.All{auditindex.RepliesAndCorrections(), auditindex.Rooms(r.ID)})
	candidates.Add(auditindex.Of(root.Offset))
	tracer := threads.NewTracer()
	var places []history.Place
	err := candidates.Skim(ctx, r.Log, func(e *event.Envelope) error {
		if _, isMessage := event.MessageOf(e); isMessage && e.Room == r.ID {
			tracer.Follow(e)
			if m := r.messageOf(e); m.ID == root.ID || !m.Replaces.Any() {
				places = append(places, m.Place())
			}
		}
		return nil
	})
	places = slices.DeleteFunc(places, func(p history.Place) bool { return tracer.Root(p.ID) != tracer.Root(root.ID) })
	slices.SortFunc(places, history.Place.Compare)
	return places, err
}
