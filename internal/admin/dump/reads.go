package dump

import (
	"cmp"
	"maps"
	"slices"

	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat/roles"
)

// readers finds the events by which somebody got the messages of certain rooms, or could get them.
type readers struct {
	created  map[event.RoomID]bool
	sessions logreplay.Sessions
	joins    map[event.Offset]event.Envelope // of the open sessions
	feeds    map[string]event.Envelope       // the last feed_set of each feed
}

func newReaders() *readers {
	return &readers{
		created: map[event.RoomID]bool{}, joins: map[event.Offset]event.Envelope{}, feeds: map[string]event.Envelope{},
	}
}

// readersNeed returns the events that learn needs for some people and rooms, and these with the ones that read can select.
func readersNeed(people, rooms auditindex.Any, follow bool) (learn, read []auditindex.All) {
	sessions := auditindex.All{people, rooms, auditindex.Kinds(event.KindJoined, event.KindParted)}
	if follow { // any room may get one of the names later
		sessions[1] = nil
	}
	learn = []auditindex.All{sessions, {auditindex.Kinds(event.KindPoolFormed, event.KindNodeLost, event.KindNodeStarted, event.KindFeedSet, event.KindFeedRemoved)}}
	if len(rooms) > 0 {
		learn = append(learn, auditindex.All{sessions[1], auditindex.Kinds(event.KindRoomCreated)})
	}
	reads := event.KindsWith(func(t event.KindTraits) bool { return t.Reads == event.Yes })
	return learn, append(slices.Clip(learn), auditindex.All{auditindex.Kinds(event.KindAdminRead), people},
		auditindex.All{people, rooms, auditindex.Kinds(reads...)})
}

// learn follows rooms, sessions and feeds. If the event ends the sessions of a node, it returns a parted for each.
func (r *readers) learn(e *event.Envelope) (parts []event.Envelope) {
	switch v := e.Event.(type) {
	case *event.RoomCreated:
		r.created[e.Room] = true
	case *event.Joined:
		r.joins[e.Offset] = *e
	case *event.FeedSet:
		r.feeds[v.Feed] = *e
	case *event.FeedRemoved:
		delete(r.feeds, v.Feed)
	}
	r.sessions.Follow(e, func(ended logreplay.Session) {
		delete(r.joins, ended.Since)
		if e.Kind() == event.KindNodeLost || e.Kind() == event.KindNodeStarted {
			parts = append(parts, logreplay.ImpliedPart(e, ended.Session))
		}
	})
	return parts
}

// open returns the joined of each open session, and the last feed_set of each feed, in the order of the log.
func (r *readers) open() []event.Envelope {
	events := slices.AppendSeq(slices.Collect(maps.Values(r.joins)), maps.Values(r.feeds))
	slices.SortFunc(events, func(a, b event.Envelope) int { return cmp.Compare(a.Offset, b.Offset) })
	return events
}

// read reports whether somebody saw messages of one of the rooms by an event, or could see them; rooms is nil for all rooms. Users
// in a room see what is posted, so joining and leaving count too. A feed writes messages to where its administrator says.
func (r *readers) read(e *event.Envelope, rooms map[event.RoomID]bool) bool {
	has := func(id event.RoomID) bool { return rooms == nil || rooms[id] }
	switch v := e.Event.(type) {
	case *event.MessageSearched:
		return rooms == nil || slices.ContainsFunc(v.Rooms, has)
	case *event.MessagesShown:
		return slices.ContainsFunc(v.Shown, func(h event.Hit) bool { return has(h.Room) }) ||
			slices.ContainsFunc(v.Excerpts, func(h event.FileHit) bool { return has(h.Room) })
	case *event.FeedSet:
		all := len(v.Info.Rooms) == 0 || len(v.Info.Categories) > 0 // rooms can move to a category
		return (all || slices.ContainsFunc(v.Info.Rooms, has)) && (len(v.Info.Kinds) == 0 || slices.ContainsFunc(v.Info.Kinds, hasTexts))
	case *event.AdminRead:
		return r.disclosed(v, rooms)
	}
	return e.Kind().Traits().Reads == event.Yes && has(e.Room)
}

// disclosed reports whether a privileged read may have had messages or files of one of the rooms; nil is all rooms.
func (r *readers) disclosed(read *event.AdminRead, rooms map[event.RoomID]bool) bool {
	scope := read.Scope()
	listsMessages := read.What == string(roles.MessageRead) && (read.Disclosed == nil || read.Disclosed.Messages)
	if !scope.Messages && !scope.Files && !listsMessages {
		return false
	}
	for id := range rooms {
		if r.created[id] && scope.Covers(id) {
			return true
		}
	}
	return rooms == nil
}

// hasTexts reports whether events of a kind have the text of messages.
func hasTexts(kind string) bool {
	k, ok := event.ParseKind(kind)
	return !ok || k.Traits().Content.Has(event.ContentMessage)
}
