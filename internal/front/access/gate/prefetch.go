package gate

import (
	"context"
	"slices"

	"parley/log/event"
	"parley/projections/history"
)

// A Prefetch loads messages before their read is recorded, so that a front can choose a range that fits into its reply.
// Until then it reveals only their sizes. It is not safe for concurrent use.
type Prefetch struct {
	gate   Gate
	ranges []prefetched
}

type prefetched struct {
	room        event.RoomID
	first, last uint64
	asOf        event.Offset // the messages are at least that new
	messages    []history.Message
}

// Size describes a message without its content.
type Size struct {
	history.Place
	Bytes  int  // of the title, the text, the RTF form and the names of files
	Files  int  // how many the message shares
	Refers bool // it answers or replaces another message
}

// Prefetch returns a Prefetch that has no messages yet.
func (g Gate) Prefetch() *Prefetch { return &Prefetch{gate: g} }

// Sizes loads the messages first..last of a room, and returns the sizes of the current versions by id. That is no read.
func (p *Prefetch) Sizes(ctx context.Context, room event.RoomID, first, last uint64) ([]Size, error) {
	st := p.gate.pool.State()
	known, _ := st.Room(room)
	if last = min(last, known.LastMessage); first > last {
		return nil, nil
	}
	list, err := p.gate.pool.History(ctx, room, first, last)
	if err != nil {
		return nil, err
	}
	p.ranges = append(p.ranges, prefetched{room: room, first: first, last: last, asOf: st.Offset(), messages: list})
	sizes := make([]Size, 0, len(list))
	for i := range list {
		if list[i].Newest == 0 {
			sizes = append(sizes, sizeOf(&list[i]))
		}
	}
	return sizes, nil
}

func sizeOf(m *history.Message) Size {
	size := Size{Place: m.Place(), Bytes: len(m.Title) + len(m.Text) + len(m.RTF)}
	size.Refers = m.ReplyTo != 0 || m.Replaces.Any()
	for i := range m.Links {
		if m.Links[i].Kind == event.LinkFile {
			size.Files++
			size.Bytes += len(m.Links[i].Name)
		}
	}
	return size
}

// Messages is Read.Messages. It loads the range again only if it lacks a part, or a message may have changed since.
func (p *Prefetch) Messages(ctx context.Context, r *Read) ([]history.Message, error) {
	return r.messagesFrom(ctx, p.load)
}

func (p *Prefetch) load(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error) {
	i := slices.IndexFunc(p.ranges, func(r prefetched) bool {
		return r.room == room && r.first <= first && last <= r.last
	})
	if i < 0 || p.mayHaveChangedAfter(ctx, p.ranges[i].asOf) {
		return p.gate.pool.History(ctx, room, first, last)
	}
	isOutside := func(m history.Message) bool { return m.ID < first || last < m.ID }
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
