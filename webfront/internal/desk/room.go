package desk

import (
	"cmp"
	"context"
	"math"
	"slices"
	"sort"

	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// room reads the messages of a room from the log, which also has those that are gone or in no history.
type room struct {
	*Desk
	chat.Room
	timeline history.Timeline
	posted   []event.Offset // of the messages that were posted here: their places ascend
	all      []event.Offset // with the imported ones: their ids ascend
	removals []removal
	known    map[uint64]*event.Envelope // messages by id
}

// removal is an event that removes or hides messages.
type removal struct {
	*event.Envelope
	names func(event.MessageRef, event.Principal, event.Time) bool
}

func (d *Desk) open(ctx context.Context, of chat.Room) (r *room, err error) {
	r = &room{Desk: d, Room: of, known: map[uint64]*event.Envelope{}}
	if r.timeline, err = d.Timeline(ctx); err != nil {
		return nil, err
	}
	if r.posted, err = d.Index.InRoom(ctx, d.Log, r.ID, d.State.Offset(), event.KindPosted); err != nil {
		return nil, err
	}
	if r.all = r.posted; r.LastImported != 0 {
		if r.all, err = d.Index.InRoom(ctx, d.Log, r.ID, d.State.Offset(), event.KindPosted, event.KindMessageImported); err != nil {
			return nil, err
		}
	}
	var since event.Offset // an import can make a removed room again, whose ids begin anew
	err = d.each(ctx, 1, math.MaxUint64, func(e *event.Envelope) error {
		if e.Room != r.ID {
			return nil
		}
		if names := event.RemovalOf(event.ForUsers(e)); names != nil {
			r.removals = append(r.removals, removal{new(*e), names})
		}
		if e.Kind() == event.KindRoomCreated {
			since = e.Offset
		}
		return nil
	}, auditindex.All{auditindex.Rooms(r.ID),
		auditindex.Kinds(event.KindMessagesRemoved, event.KindMessagesPurged, event.KindMessagesHidden,
			event.KindRoomCreated)})
	for _, list := range []*[]event.Offset{&r.posted, &r.all} {
		i, _ := slices.BinarySearch(*list, since)
		*list = (*list)[i:]
	}
	return r, err
}

// placeAt returns the place of the message at an offset.
func (r *room) placeAt(o event.Offset) (history.Place, error) {
	e, err := r.event(o)
	if err != nil {
		return history.Place{}, err
	}
	m, _ := event.MessageOf(e)
	r.known[m.ID] = e
	return history.Place{At: r.placed(o, m.At), ID: m.ID}, nil
}

// first returns the index of the first message of a list that has reached something.
func (r *room) first(list []event.Offset, reached func(history.Place) bool) (i int, err error) {
	i = sort.Search(len(list), func(i int) bool {
		p, failed := r.placeAt(list[i])
		err = cmp.Or(err, failed)
		return err != nil || reached(p)
	})
	return i, err
}

// message returns the event of a message, nil if the room has never had that id.
func (r *room) message(ctx context.Context, id uint64) (*event.Envelope, error) {
	if r.known[id] != nil || id > r.LastMessage {
		return r.known[id], nil
	}
	kept, err := r.History(ctx, r.ID, id, id)
	if len(kept) > 0 {
		_, err = r.placeAt(kept[0].Offset)
	} else if err == nil {
		_, err = r.first(r.all, func(p history.Place) bool { return p.ID >= id })
	}
	return r.known[id], err
}

// version is a version of a message with its fate.
type version struct {
	history.Message // as it was posted
	unlogged        bool
	removed, last   *event.Envelope // the first and the last removal; nil: none
	hid             *event.Envelope // nil: it was never hidden
}

// versions returns all versions of the message that has one with an id, oldest first.
func (r *room) versions(ctx context.Context, id uint64) (out []version, err error) {
	e, err := r.message(ctx, id)
	if err != nil {
		return nil, err
	}
	if e == nil {
		return nil, chat.Refuse(chat.CodeNotFound, "room %q has no message with the id %d", r.Info.Name, id)
	}
	m := history.Of(e)
	first := cmp.Or(m.Replaces.Original(), id)
	newest, err := r.timeline.Newest(r.ID, first)
	if err != nil {
		return nil, err
	}
	if newest > r.LastMessage { // the history is ahead of the state
		return nil, chat.Refuse(chat.CodeUnavailable, "message %d was edited just now: try again", id)
	}
	for _, next := range []uint64{newest, id} { // an import can bring a version that is not on the way from the newest
		for next != 0 && !slices.ContainsFunc(out, func(v version) bool { return v.ID == next }) {
			if e, err = r.message(ctx, next); e == nil {
				break
			}
			out = append(out, r.fate(e))
			next = out[len(out)-1].Replaces.MessageID
		}
		if err != nil {
			return nil, err
		}
	}
	slices.SortFunc(out, func(a, b version) int { return cmp.Compare(a.ID, b.ID) })
	return out, nil
}

func (r *room) fate(e *event.Envelope) version {
	m, _ := event.MessageOf(e)
	v := version{Message: r.messageOf(e), unlogged: m.Unlogged}
	for _, x := range r.removals {
		switch {
		case x.Offset <= v.Offset || !x.names(event.MessageRef{MessageID: v.ID, Offset: v.Offset}, v.By, v.At):
		case x.Kind() == event.KindMessagesHidden:
			v.hid, v.Hidden = cmp.Or(v.hid, x.Envelope), true
		default:
			v.removed, v.last = cmp.Or(v.removed, x.Envelope), x.Envelope
		}
	}
	return v
}

// places returns the places of the first n messages and versions of a span, or with back those of the last n, last first.
func (r *room) places(in history.Span, back bool, n int) (out []history.Place, err error) {
	from, err := r.first(r.posted, func(p history.Place) bool {
		return back && p.Compare(in.Last) > 0 || !back && p.Compare(in.First) >= 0
	})
	if err != nil {
		return nil, err
	}
	to := min(from+n, len(r.posted))
	if back {
		from, to = max(from-n, 0), from
	}
	for _, o := range r.posted[from:to] {
		p, err := r.placeAt(o)
		if err != nil {
			return nil, err
		}
		if in.Has(p) {
			out = append(out, p)
		}
	}
	if r.LastImported != 0 {
		for _, list := range []placeLister{r.timeline.Places, r.timeline.Gone} {
			more, err := list(r.ID, in, back, n)
			if err != nil {
				return nil, err
			}
			out = append(out, more...)
		}
	}
	slices.SortFunc(out, history.Place.Compare)
	if out = slices.Compact(out); back {
		slices.Reverse(out)
	}
	return out[:min(n, len(out))], nil
}
