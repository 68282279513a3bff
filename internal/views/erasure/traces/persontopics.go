package traces

import (
	"context"
	"slices"

	"parley/internal/text/textkinds"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// roomChanges are the events with the topic and the description of a room. Each repeats both, whoever wrote them.
var roomChanges = []event.Kind{event.KindRoomCreated, event.KindRoomChanged}

// roomText is a topic or a description.
type roomText struct {
	text    string
	written trace // the event that first had it
}

// roomVersion is one of roomChanges with its topic and its description.
type roomVersion struct {
	event.Envelope
	texts [2]roomText
}

// next returns the version after an event.
func (v roomVersion) next(e *event.Envelope) roomVersion {
	var info event.RoomInfo
	isNew := [2]bool{true, true}
	switch change := e.Event.(type) {
	case *event.RoomCreated:
		info = change.Info
	case *event.RoomChanged:
		info, isNew = change.Info, [2]bool{change.NewTopic, change.NewDescription}
	}
	v.Envelope = *e
	for i, text := range []string{info.Topic, info.Description} {
		if isNew[i] || !e.Salted && text != v.texts[i].text {
			v.texts[i].written = traceOf(e)
		}
		v.texts[i].text = text
	}
	return v
}

func (p *planner) roomVersions(ctx context.Context, room event.RoomID) (all []roomVersion, err error) {
	offsets, err := p.f.Postings.InRoom(ctx, p.f.Log, room, p.s.Offset(), roomChanges...)
	if err != nil {
		return nil, err
	}
	events := auditindex.Of(offsets...)
	if err := p.findErased(ctx, events); err != nil {
		return nil, err
	}
	var version roomVersion
	err = events.Each(ctx, p.f.Log, func(e *event.Envelope) error {
		if e.Room == room {
			version = version.next(e)
			all = append(all, version)
		}
		return nil
	})
	return all, err
}

// planTopics erases the events that have an earlier topic or description by the person. The present ones stay.
func (p *planner) planTopics(ctx context.Context, id event.RoomID) error {
	if !p.in(id).hasTopics {
		return nil
	}
	all, err := p.roomVersions(ctx, id)
	if err != nil || len(all) == 0 {
		return err
	}
	var present [2]roomText
	room, exists := p.s.Room(id)
	if exists {
		present = all[len(all)-1].texts
	}
	for _, t := range present {
		if p.wrote(t) {
			p.stay(Stay{Kind: textkinds.Topics, Cause: CauseInUse, Name: room.Info.Name})
			p.pending.daily = true
		}
	}
	isPast := func(t roomText) bool { return p.wrote(t) && !slices.Contains(present[:], t) }
	for _, v := range all {
		if i := slices.IndexFunc(v.texts[:], isPast); i >= 0 && !p.erased[v.Offset] && v.Offset != room.Revision {
			if err := p.planRoomVersion(ctx, &v, v.texts[i].written); err != nil {
				return err
			}
		}
	}
	return nil
}

func (p *planner) wrote(t roomText) bool {
	return t.text != "" && p.order.Covers(t.written.offset, t.written.by, t.written.at)
}

func (p *planner) planRoomVersion(ctx context.Context, v *roomVersion, own trace) error {
	if !v.Salted {
		p.stay(Stay{Kind: textkinds.Topics, Cause: CauseEarlierRelease})
		return nil
	}
	keep, err := p.holds.coverAny(v.Room, traceOf(&v.Envelope), own)
	if err != nil || !p.count(textkinds.Topics, own, keep) {
		return err
	}
	return p.eraseUnlessInReview(ctx, v.Room, &v.Envelope)
}
