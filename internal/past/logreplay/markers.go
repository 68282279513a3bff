package logreplay

import (
	"context"
	"strings"

	"parley/internal/text/roomxml"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// markerFolder applies events to a state that gets no messages. The read marker of a SIP client counts only if its room
// has the message that it names, so the folder looks that up in the log.
type markerFolder struct {
	span
	rooms   map[event.RoomID]*newestMessage
	removed map[event.RoomID]event.Offset // an import can create such a room again, and its ids begin anew
}

// newestMessage is what a markerFolder knows of the messages of a room.
type newestMessage struct {
	id         uint64
	before     event.Offset // no earlier event has a higher id
	candidates auditindex.Candidates
}

// fold applies the next event.
func (m *markerFolder) fold(ctx context.Context, e *event.Envelope) error {
	if e.Kind() == event.KindRoomRemoved {
		delete(m.rooms, e.Room)
		m.removed[e.Room] = e.Offset
	}
	published, ok := e.Event.(*event.SettingPublished)
	if !ok {
		return m.state.FoldSparse(e)
	}
	switch setting := published.Setting; setting.Category {
	case roomxml.Read:
		return m.foldMarker(ctx, e, setting)
	case roomxml.Follow: // a marker with its instance that did not count gets another chance
		if marker, exists := m.state.Setting(e.By, roomxml.Read, setting.Instance); exists && marker.Room == "" {
			if err := m.state.FoldSparse(e); err != nil {
				return err
			}
			return m.foldMarker(ctx, e, marker.Setting)
		}
	}
	return m.state.FoldSparse(e)
}

// followedAs returns the room of a read marker that names none, or "".
func (m *markerFolder) followedAs(user event.Principal, instance uint64) event.RoomID {
	if follow, exists := m.state.Setting(user, roomxml.Follow, instance); exists {
		return follow.Room
	}
	for room := range m.state.Followed(user) {
		if roomxml.Instance(string(room)) == instance {
			return room
		}
	}
	return ""
}

// foldMarker publishes a read marker in the place of an event.
func (m *markerFolder) foldMarker(ctx context.Context, e *event.Envelope, marker event.Setting) error {
	published := *e
	published.Event = &event.SettingPublished{Setting: marker}
	content, _ := roomxml.Parse(marker.Content)
	domain, room, err := chat.ParseRoomURI(content.Get("url"))
	if err != nil || !strings.EqualFold(domain, m.state.Domain()) {
		room = m.followedAs(e.By, marker.Instance)
	}
	read, _, _ := content.Mark()
	counts, err := m.hasMessage(ctx, room, read, e.Offset)
	if err != nil {
		return err
	}
	if counts {
		return m.state.FoldSparse(&published)
	}
	// It keeps its position, so the state ignores it too. The time is fitted as by FoldSparse.
	published.At = max(e.At, m.state.At())
	published.Ahead = max(m.state.LogTime()-published.At, 0)
	return m.state.FoldAfterGap(&published)
}

// hasMessage reports whether the ids of a room have reached a number before an event.
func (m *markerFolder) hasMessage(ctx context.Context, id event.RoomID, number uint64, before event.Offset,
) (bool, error) {
	room, exists := m.state.Room(id)
	if !exists || number <= room.LastMessage {
		return exists, nil
	}
	newest := m.rooms[id]
	if newest == nil {
		messages := auditindex.All{auditindex.Rooms(id), auditindex.Kinds(event.KindPosted, event.KindMessageImported)}
		first := max(m.first, m.removed[id])
		newest = &newestMessage{before: first, candidates: m.index.Find(first, m.last, messages)}
		m.rooms[id] = newest
	}
	if number <= newest.id {
		return true, nil
	}
	unread, known := newest.candidates.Between(newest.before, before-1), newest.id
	for step := uint64(1); newest.id == known && unread.Len() > 0; step *= 2 {
		err := unread.Pop(step).Skim(ctx, m.log, func(e *event.Envelope) error {
			if message, ok := event.MessageOf(e); ok && e.Room == id {
				newest.id = message.ID
			}
			return nil
		})
		if err != nil {
			return false, err
		}
	}
	newest.before = before
	return number <= newest.id, nil
}
