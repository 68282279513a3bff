package gate

import (
	"context"
	"slices"

	"parley/log/event"
	"parley/projections/history"
)

// A Prefetch loads messages before their read is recorded, so that a front can choose a range that fits into its reply.
// Until then it reveals only where that range ends. It is not safe for concurrent use.
type Prefetch struct {
	gate   Gate
	ranges []prefetched
}

type prefetched struct {
	room        event.RoomID
	first, last uint64
	asOf        event.Offset // the messages are at least that new
	messages    []history.Message
	dropped     []uint64 // ids of the messages that did not fit
}

// A Counter returns how many of the first messages fit into a reply. It may measure them, but must not keep or show
// their content, because that is no read.
type Counter func([]history.Message) (int, error)

// Prefetch returns a Prefetch that has no messages yet.
func (g Gate) Prefetch() *Prefetch { return &Prefetch{gate: g} }

// Fit loads ranges of a room, and gives count the current versions in the order of compare. It keeps only the messages
// that fit, and returns the place of the first that does not; nil if all fit.
func (p *Prefetch) Fit(ctx context.Context, room event.RoomID, ranges []history.Range,
	compare func(a, b history.Place) int, count Counter,
) (omitted *history.Place, err error) {
	st, earlier := p.gate.pool.State(), len(p.ranges)
	known, _ := st.Room(room)
	var current []history.Message
	for _, r := range ranges {
		loaded := prefetched{room: room, first: r.First, last: min(r.Last, known.LastMessage), asOf: st.Offset()}
		if loaded.first > loaded.last {
			continue
		}
		if loaded.messages, err = p.gate.pool.History(ctx, room, loaded.first, loaded.last); err != nil {
			return nil, err
		}
		p.ranges, current = append(p.ranges, loaded), append(current, loaded.messages...)
	}
	current = history.Current(current)
	slices.SortFunc(current, func(a, b history.Message) int { return compare(a.Place(), b.Place()) })
	fitting, err := count(current)
	if err != nil || fitting == len(current) {
		return nil, err
	}
	end := current[fitting].Place()
	for i := earlier; i < len(p.ranges); i++ {
		p.ranges[i].keep(func(place history.Place) bool { return compare(place, end) < 0 })
	}
	return &end, nil
}

// keep releases all messages but the wanted ones.
func (r *prefetched) keep(wanted func(history.Place) bool) {
	all := r.messages
	r.messages = nil
	for i := range all {
		if wanted(all[i].Place()) {
			r.messages = append(r.messages, all[i])
		} else {
			r.dropped = append(r.dropped, all[i].ID)
		}
	}
}

// Messages is Read.Messages. It loads the range again only if it lacks a part, or a message may have changed since.
func (p *Prefetch) Messages(ctx context.Context, r *Read) ([]history.Message, error) {
	return r.messagesFrom(ctx, p.load)
}

func (p *Prefetch) load(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error) {
	isInside := func(id uint64) bool { return first <= id && id <= last }
	i := slices.IndexFunc(p.ranges, func(r prefetched) bool {
		return r.room == room && r.first <= first && last <= r.last && !slices.ContainsFunc(r.dropped, isInside)
	})
	if i < 0 || p.mayHaveChangedAfter(ctx, p.ranges[i].asOf) {
		return p.gate.pool.History(ctx, room, first, last)
	}
	if whole := p.ranges[i]; whole.first == first && whole.last == last { // the usual case needs no copy
		p.ranges = slices.Delete(p.ranges, i, i+1)
		return whole.messages, nil
	}
	isOutside := func(m history.Message) bool { return !isInside(m.ID) }
	return slices.DeleteFunc(slices.Clone(p.ranges[i].messages), isOutside), nil
}

func (p *Prefetch) mayHaveChangedAfter(ctx context.Context, offset event.Offset) bool {
	timelines, ok := p.gate.pool.(history.Timelines)
	if !ok {
		return true
	}
	timeline, err := timelines.Timeline(ctx)
	return err != nil || timeline.LastRewrite() > offset
}
