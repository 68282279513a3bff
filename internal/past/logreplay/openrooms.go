package logreplay

import (
	"context"
	"maps"
	"slices"

	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// Rights alone decide the audience of most rooms. That of an open room also depends on its sessions and marks.

// FindOpenRooms finds those of the Audiences that are open in a state or become so up to the event last, and reports
// whether there are any.
func (p *Partial) FindOpenRooms(
	ctx context.Context, index *auditindex.Index, log auditindex.Source, start *chat.State, last event.Offset,
) (bool, error) {
	p.open = map[event.RoomID]bool{}
	if len(p.Audiences) == 0 {
		return false, nil
	}
	note := func(id event.RoomID, info *event.RoomInfo) {
		if p.Audiences[id] && info.Privacy == event.PrivacyOpen {
			p.open[id] = true
		}
	}
	rooms := slices.Collect(maps.Keys(p.Audiences))
	for _, id := range rooms {
		room, _ := start.Room(id)
		note(id, &room.Info)
	}
	changes := index.Find(start.Offset()+1, last,
		auditindex.All{auditindex.Kinds(event.KindRoomCreated, event.KindRoomChanged), auditindex.Rooms(rooms...)})
	err := changes.Skim(ctx, log, func(e *event.Envelope) error {
		switch v := e.Event.(type) {
		case *event.RoomCreated:
			note(e.Room, &v.Info)
		case *event.RoomChanged:
			note(e.Room, &v.Info)
		}
		return nil
	})
	return len(p.open) > 0, err
}

// EventsOfOpenRooms returns the candidates for what the rooms of FindOpenRooms need after a state, up to the event
// last. It prepares Apply for them.
func (p *Partial) EventsOfOpenRooms(
	ctx context.Context, index *auditindex.Index, log auditindex.Source, start *chat.State, last event.Offset,
) (auditindex.Candidates, error) {
	if len(p.open) == 0 {
		return auditindex.Of(), nil
	}
	if err := p.findMarkers(ctx, index, log, start, last); err != nil {
		return auditindex.Of(), err
	}
	questions := []auditindex.All{{auditindex.Rooms(slices.Collect(maps.Keys(p.open))...)}}
	if len(p.markers) > 0 { // their other marks too, because one setting or mark can displace another
		people := auditindex.People(slices.Collect(maps.Keys(p.markers))...)
		questions = append(questions, auditindex.All{people, auditindex.Kinds(MarkKinds...)})
	}
	return index.Find(start.Offset()+1, last, questions...), nil
}

func (p *Partial) findMarkers(
	ctx context.Context, index *auditindex.Index, log auditindex.Source, start *chat.State, last event.Offset,
) error {
	p.markers = map[event.Principal]bool{}
	rooms := slices.Collect(maps.Keys(p.open))
	for _, room := range rooms {
		for user := range start.Markers(room) {
			p.markers[user] = true
		}
	}
	for setting := range start.Unreadable() { // a later setting can make it count
		if p.open[auditindex.MarkedRoom(&event.SettingPublished{Setting: setting.Setting})] {
			p.markers[setting.User] = true
		}
	}
	var renames []*event.UserRenamed
	events := index.Find(start.Offset()+1, last,
		auditindex.All{auditindex.Marks(rooms...)}, auditindex.All{auditindex.Kinds(event.KindUserRenamed)})
	err := events.Skim(ctx, log, func(e *event.Envelope) error {
		if renamed, ok := e.Event.(*event.UserRenamed); ok {
			renames = append(renames, renamed)
		} else if p.open[auditindex.MarkedRoom(e.Event)] {
			p.markers[e.By] = true
		}
		return nil
	})
	for known := 0; known != len(p.markers); { // marks and settings move with an account
		known = len(p.markers)
		for _, r := range renames {
			if p.markers[r.User] || p.markers[r.To] {
				p.markers[r.User], p.markers[r.To] = true, true
			}
		}
	}
	return err
}
