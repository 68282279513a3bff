package im

import (
	"slices"

	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
)

// reach says how a message mentions a user. A higher value is more personal.
type reach int

const (
	notMentioned reach = iota
	asEveryone         // @all
	asGroupMember
	byName
)

// reachOf returns the most personal way in which the spans of a message mention a user.
func reachOf(st *chat.State, all []spans.Span, room event.RoomID, user event.Principal) reach {
	isUsersGroup := func(group event.Principal) bool { return group != spans.Here && st.Reaches(group, room, user) }
	switch {
	case !st.Mentions(all, room, user):
		return notMentioned
	case slices.Contains(spans.Mentioned(all), user):
		return byName
	case slices.ContainsFunc(spans.Groups(all), isUsersGroup):
		return asGroupMember
	}
	return asEveryone
}

// mention is the newest of a room's mentions that reach a user in one way.
type mention struct {
	room    event.RoomID
	message uint64
	by      event.Principal
	reach   reach
	earlier int // how many others there are
}
