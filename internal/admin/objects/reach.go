package objects

import (
	"net/url"
	"strings"
	"unicode"

	"parley/projections/chat"
)

// Reach says what a legal hold, a compliance search or an export on people covers besides what these people wrote.
type Reach struct {
	WithConversations bool // what others wrote to them in direct conversations
	WithRooms         bool // all that they received or read, which includes those conversations
}

// The names of the two options in the API.
const (
	WithConversationsKey = "with_conversations"
	WithRoomsKey         = "with_rooms"
)

// ReachOf returns the reach of a request. An option that the request lacks is nil. A request on people covers all that
// they received, unless it switches with_rooms off or asks for with_conversations. So with_conversations=false, which
// generated clients send by themselves, narrows nothing.
func ReachOf(namesPeople bool, withConversations, withRooms *bool) (Reach, error) {
	var reach Reach
	Set(&reach.WithConversations, withConversations)
	Set(&reach.WithRooms, withRooms)
	switch {
	case reach.WithRooms && !namesPeople:
		return Reach{}, chat.Refuse(chat.CodeInvalid,
			"with_rooms needs the people or groups whose received messages are wanted")
	case reach.WithConversations && !namesPeople:
		return Reach{}, chat.Refuse(chat.CodeInvalid,
			"with_conversations needs the people or groups whose direct conversations are wanted")
	case withRooms == nil && !reach.WithConversations:
		reach.WithRooms = namesPeople
	}
	return reach, nil
}

// ReachIn is ReachOf for the query of a request.
func ReachIn(query url.Values, namesPeople bool) (Reach, error) {
	option := func(key string) *bool {
		if query.Get(key) == "" {
			return nil
		}
		return new(query.Get(key) == "true")
	}
	return ReachOf(namesPeople, option(WithConversationsKey), option(WithRoomsKey))
}

// SpellOutReach adds the default of ReachIn to the query of a command, because a node of release 0.7 has a narrower
// one. It leaves a query alone that the node will refuse.
func SpellOutReach(query url.Values, namesPeople bool) {
	if reach, err := ReachIn(query, namesPeople); err == nil && reach.WithRooms {
		query.Set(WithRoomsKey, "true")
		if !reach.WithConversations {
			query.Del(WithConversationsKey)
		}
	}
}

// HasConversations reports whether the reach includes the people's direct conversations.
func (r Reach) HasConversations() bool { return r.WithConversations || r.WithRooms }

// CanSearchFiles reports whether the words in the query of a compliance search can be looked for in files.
func CanSearchFiles(query url.Values) bool {
	isInWord := func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
	words := query.Get("filter")
	return query.Get("case_sensitive") != "true" && (words == "" || strings.ContainsFunc(words, isInWord))
}
