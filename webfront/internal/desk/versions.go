package desk

import (
	"context"

	"parley/internal/past/recipients"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// FurtherVersions returns the versions that the legal hold of a question covers outside the question's people, ranges
// and period, because the question has another version of their messages. It ignores the words.
func (d *Desk) FurtherVersions(ctx context.Context, q Question, byOthers recipients.Received,
) ([]auditindex.FurtherVersion, error) {
	if q.Hold == nil {
		return nil, nil
	}
	q.Query = event.Query{From: q.From, To: q.To, Authors: q.Authors}
	own, err := d.prepare(ctx, q)
	if err != nil {
		return nil, err
	}
	anybody := *own
	anybody.people = nil
	isSelected := func(e *event.Envelope) bool {
		m := d.messageOf(e)
		m.Offset = e.Offset
		return own.selects(e.Room, &m) || byOthers.Has(e.Room, e.Offset) && anybody.selects(e.Room, &m)
	}
	addresses, _ := own.people.Split()
	scope := auditindex.VersionScope{
		Last: d.State.Offset(), People: addresses, Rooms: q.Rooms, FurtherRooms: byOthers.Rooms(),
	}
	return d.Index.FurtherVersions(ctx, d.Log, scope, isSelected)
}

// addFurtherVersions makes a question cover its FurtherVersions, unless it does so already.
func (d *Desk) addFurtherVersions(ctx context.Context, q *Question, byOthers recipients.Received) error {
	if q.further != nil {
		return nil
	}
	further, err := d.FurtherVersions(ctx, *q, byOthers)
	q.further = map[event.Offset]*auditindex.FurtherVersion{}
	for i := range further {
		q.further[further[i].Offset] = &further[i]
	}
	return err
}
