package logreplay

import (
	"context"
	"errors"
	"maps"
	"slices"

	"parley/internal/text/roomxml"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// Rights alone decide the audience of most rooms. That of an open room also depends on its sessions and marks.

func (p *Partial) beginOpenRooms() {
	p.open, p.roomEvents = map[event.RoomID]bool{}, auditindex.Of()
	if p.rooms == nil {
		for room := range p.state.Rooms() {
			p.notePrivacy(room.ID, &room.Info)
		}
	}
	for id := range p.rooms {
		room, _ := p.state.Room(id)
		p.notePrivacy(id, &room.Info)
	}
	if p.rooms == nil || len(p.rooms) > 0 {
		changes := auditindex.Kinds(event.KindRoomCreated, event.KindRoomChanged)
		p.roomEvents = p.find(auditindex.All{changes, p.inRooms()})
	}
}

func (p *Partial) inRooms() auditindex.Any {
	return auditindex.Rooms(slices.Sorted(maps.Keys(p.rooms))...)
}

func (p *Partial) notePrivacy(room event.RoomID, info *event.RoomInfo) {
	if info.Privacy == event.PrivacyOpen && p.wants(room) {
		p.open[room] = true
	}
}

func (p *Partial) followPrivacy(e *event.Envelope) {
	switch v := e.Event.(type) {
	case *event.RoomCreated:
		p.notePrivacy(e.Room, &v.Info)
	case *event.RoomChanged:
		p.notePrivacy(e.Room, &v.Info)
	}
}

// FindOpenRooms returns the rooms of the replay that are open at its start or become so, ascending. A room that opens
// later counts from the start, because sessions and marks outlast that change.
func (p *Partial) FindOpenRooms(ctx context.Context) ([]event.RoomID, error) {
	err := p.roomEvents.Skim(ctx, p.log, func(e *event.Envelope) error {
		p.followPrivacy(e)
		return nil
	})
	if err != nil {
		return nil, err
	}
	p.roomEvents = auditindex.Of()
	return slices.Sorted(maps.Keys(p.open)), nil
}

// OpenRooms is FindOpenRooms after the last event was applied. It reads nothing. The caller must not change the result.
func (p *Partial) OpenRooms() map[event.RoomID]bool { return p.open }

// eventsOfOpenRooms returns the candidates for the sessions, messages and marks that ForRooms needs.
func (p *Partial) eventsOfOpenRooms(ctx context.Context) (auditindex.Candidates, error) {
	open, err := p.FindOpenRooms(ctx)
	if err != nil || len(open) == 0 {
		return auditindex.Of(), err
	}
	if err := p.findMarkers(ctx, open); err != nil {
		return auditindex.Of(), err
	}
	questions := []auditindex.All{{auditindex.Rooms(open...)}}
	if len(p.markOwners) > 0 { // their other marks too, because one setting or mark can displace another
		people := auditindex.People(slices.Collect(maps.Keys(p.markOwners))...)
		questions = append(questions, auditindex.All{people, auditindex.Kinds(markKinds...)})
	}
	return p.find(questions...), nil
}

// findMarkers notes the addresses of all who can have a mark in the open rooms.
func (p *Partial) findMarkers(ctx context.Context, rooms []event.RoomID) error {
	p.markOwners = map[event.Principal]bool{}
	for _, room := range rooms {
		for user := range p.state.Markers(room) {
			p.markOwners[user] = true
		}
	}
	for setting := range p.state.Unreadable() { // a later setting can make it count
		if p.marksOpenRoom(&event.SettingPublished{Setting: setting.Setting}) {
			p.markOwners[setting.User] = true
		}
	}
	var renames []*event.UserRenamed
	events := p.find(auditindex.All{auditindex.Marks(rooms...)},
		auditindex.All{auditindex.Kinds(event.KindUserRenamed)})
	err := events.Skim(ctx, p.log, func(e *event.Envelope) error {
		if renamed, ok := e.Event.(*event.UserRenamed); ok {
			renames = append(renames, renamed)
		} else if p.marksOpenRoom(e.Event) {
			p.markOwners[e.By] = true
		}
		return nil
	})
	for known := 0; known != len(p.markOwners); { // marks and settings move with an account
		known = len(p.markOwners)
		for _, r := range renames {
			if p.markOwners[r.User] || p.markOwners[r.To] {
				p.markOwners[r.User], p.markOwners[r.To] = true, true
			}
		}
	}
	return err
}

func (p *Partial) marksOpenRoom(e event.Event) bool {
	return slices.ContainsFunc(auditindex.MarkedRooms(e), func(room event.RoomID) bool { return p.open[room] })
}

// eventsOfPeople returns the candidates for the sessions, marks and settings that ForPeople needs.
//
// Joins, parts and read markers are most of what people do, but they change an audience only in an open room.
// One exception is accepted: of more than 50,000 marks, the pool forgets the oldest in rooms that are not followed. A
// replay that skips marks does not forget them, and can find messages that such a person did not receive.
func (p *Partial) eventsOfPeople(ctx context.Context) (auditindex.Candidates, error) {
	people := auditindex.People(slices.Sorted(maps.Keys(p.people))...)
	events, err := p.sessionsAndMarks(ctx, people)
	events.Add(p.find(auditindex.All{people, auditindex.Kinds(event.KindSettingPublished, event.KindSettingRemoved)}))
	return events, err
}

func (p *Partial) sessionsAndMarks(ctx context.Context, people auditindex.Any) (auditindex.Candidates, error) {
	sessions := auditindex.Kinds(event.KindJoined, event.KindParted)
	marks := auditindex.Kinds(event.KindMarked, event.KindReadMarkersMoved)
	allMarks := auditindex.All{people, marks}

	// Finding the open rooms pays only if it reads fewer events than it can save. Counting without a filter by kind
	// is cheap, so do that first. If the people have clearly more events, it pays nearly always.
	const clearlyMore = 10
	if p.find(auditindex.All{people}).Len() <= clearlyMore*p.roomEvents.Len() {
		all := p.find(auditindex.All{people, p.inRooms(), sessions}, allMarks)
		if all.Len() <= p.roomEvents.Len() {
			return all, nil
		}
	}
	open, err := p.FindOpenRooms(ctx)
	if err != nil || len(open) == 0 {
		return auditindex.Of(), err
	}
	neededMarks := auditindex.All{people, auditindex.Marks(open...), marks}
	usesSettings, err := p.hasRoomSettings(ctx, people)
	if usesSettings { // the mark of a closed room can remove a setting whose number an open room uses too
		neededMarks = allMarks
	}
	return p.find(auditindex.All{people, auditindex.Rooms(open...), sessions}, neededMarks), err
}

// hasRoomSettings reports whether the people of a replay have a setting by which SIP clients follow or read a room: at
// its start, or later.
func (p *Partial) hasRoomSettings(ctx context.Context, people auditindex.Any) (bool, error) {
	isOfRoom := func(s event.Setting) bool { return s.Category == roomxml.Follow || s.Category == roomxml.Read }
	for address := range p.people {
		for stored := range p.state.Settings(address) {
			if isOfRoom(stored.Setting) {
				return true, nil
			}
		}
	}
	published := p.find(auditindex.All{people, auditindex.Kinds(event.KindSettingPublished)})
	errFound := errors.New("found")
	err := published.Skim(ctx, p.log, func(e *event.Envelope) error {
		if v, ok := e.Event.(*event.SettingPublished); ok && p.people[e.By] && isOfRoom(v.Setting) {
			return errFound
		}
		return nil
	})
	if errors.Is(err, errFound) {
		return true, nil
	}
	return false, err
}
