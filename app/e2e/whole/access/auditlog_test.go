package access

import (
	"encoding/json"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
)

// A record is an event of the audit log, with the fields of the kinds that these tests look at.
type record struct {
	pooltest.Event
	Command string // the same in all events of one request

	First, Last uint64 // history_read
	Shown       []hit  // message_searched
	File        string // file_uploaded, file_downloaded
	Outcome     string // content_matched

	Match *struct{ Outcome string } // posted

	Filter, Purpose string // admin_read
	Disclosed       struct {
		Details bool
		Rooms   []string // empty: all
	}
}

type hit struct {
	Room      string
	MessageID uint64 `json:"message_id"`
}

// kindsWithDetails are the kinds for which a record has more than its Command.
var kindsWithDetails = []string{
	"history_read", "message_searched", "file_uploaded", "file_downloaded", "content_matched", "admin_read",
	"posted",
}

// recordsSince returns the events from an offset on. filters are those of Pool.Events.
func (s *scenario) recordsSince(from uint64, filters ...string) (records []record) {
	s.t.Helper()
	for _, e := range s.pool.Events(from, filters...) {
		r := record{Event: e}
		var into any = &struct{ Command *string }{&r.Command}
		if slices.Contains(kindsWithDetails, e.Kind) {
			into = &r
		}
		if err := json.Unmarshal([]byte(e.Line), into); err != nil {
			s.t.Fatalf("%s: %v", e.Line, err)
		}
		records = append(records, r)
	}
	return records
}

// recordsSoFar is recordsSince without the events that come while it reads, because a record must precede its answer.
func (s *scenario) recordsSoFar(from uint64, filters ...string) []record {
	s.t.Helper()
	last := s.pool.Head()
	return slices.DeleteFunc(s.recordsSince(from, filters...), func(r record) bool { return r.Offset > last })
}

// recordsOf is recordsSoFar for what one user or administrator has done.
func (s *scenario) recordsOf(who string, from uint64) []record {
	s.t.Helper()
	return slices.DeleteFunc(s.recordsSoFar(from, "user="+who), func(r record) bool { return r.By != who })
}

// recordsUserRead reports whether the event says that a user has read a marker.
func (r record) recordsUserRead(m *marker) bool {
	switch r.Kind {
	case "history_read":
		return r.Room == pooltest.RoomURI(m.room) && m.id != 0 && r.First <= m.id && m.id <= r.Last
	case "message_searched":
		return slices.Contains(r.Shown, hit{Room: m.room, MessageID: m.id})
	case "file_downloaded":
		return r.File == m.file
	}
	return false
}

// recordsAdminRead reports whether the event says that an administrator has asked a path after a marker was stored.
func (r record) recordsAdminRead(path string, m *marker) bool {
	return r.Kind == "admin_read" && strings.HasPrefix(r.Filter, path) && !r.followsLog() && r.Offset > m.offset
}

func (r record) followsLog() bool {
	return r.Kind == "admin_read" && strings.Contains(r.Filter, "follow")
}

// explainsPush reports whether a user's records say that a subscription could get a message. Either its device was in
// the room then, or it follows the audit log and is recorded after the message.
func explainsPush(records []record, to subscription, m *marker) bool {
	inRoom := map[string]bool{} // by endpoint
	for _, r := range records {
		if r.Node != to.node {
			continue
		}
		if to.endpoint == "" {
			if r.followsLog() && r.Offset > m.offset {
				return true
			}
			continue
		}
		if r.Offset >= m.offset || r.Room != pooltest.RoomURI(m.room) {
			continue
		}
		if r.Kind == "joined" && strings.HasPrefix(r.Endpoint, to.endpoint) {
			inRoom[r.Endpoint] = true
		} else if r.Kind == "parted" {
			delete(inRoom, r.Endpoint)
		}
	}
	return len(inRoom) > 0
}
