package view

import (
	"log/slog"
	"maps"
	"slices"

	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/mentions"
)

// MentionFinder is implemented by a Pool that has an index of mentions. Reader.Mentions is then not used.
type MentionFinder interface {
	// NewestMentions returns messages that mention a user, up to Pool.State at least.
	NewestMentions(user event.Principal, q mentions.Query) (mentions.Found, error)
}

// MaxUnseen is how many unseen mentions a page is told of in one room.
const MaxUnseen = chat.MaxSkipped

// HasMentions reports whether there is a list of mentions.
func (v *Reader) HasMentions() bool {
	_, indexed := v.Pool.(MentionFinder)
	return indexed || v.Mentions != nil
}

// MentionsHaveReached reports whether the list of mentions has an event. Unlike FindMentions, it does not wait.
func (v *Reader) MentionsHaveReached(at event.Offset) bool {
	if v.Spans == nil {
		return true
	}
	_, reached := v.Spans("", "", at)
	return reached
}

// IsGroupOf reports whether a principal is a group that contains a user.
func IsGroupOf(st *chat.State, group, user event.Principal) bool {
	_, isGroup := group.Group()
	return isGroup && st.Directory().Contains(group, user)
}

// SetMyGroups sets Message.MyGroups for a reader.
func SetMyGroups(st *chat.State, m *Message, user event.Principal) {
	isOther := func(group event.Principal) bool { return !IsGroupOf(st, group, user) }
	m.MyGroups = slices.DeleteFunc(spans.Groups(m.Spans), isOther)
}

// FindMentions returns messages that mention the user, and reports whether the answer is complete.
func (v *Reader) FindMentions(user event.Principal, q mentions.Query) (found mentions.Found, complete bool) {
	var err error
	if finder, ok := v.Pool.(MentionFinder); ok {
		found, err = finder.NewestMentions(user, q)
	} else if v.Mentions != nil {
		found, err = q.Filter(func(visit func(event.RoomID, uint64) bool) error {
			return v.Mentions(user, visit)
		})
	} else {
		return nil, false
	}
	if found == nil {
		found = mentions.Found{}
	}
	if err != nil {
		v.Logger.Warn("the messages that mention a user cannot be read",
			slog.String("user", string(user)), slog.String("error", err.Error()))
	}
	return found, err == nil
}

// UnseenMentions returns the mentions in the rooms of a query that were not in view, and the personal ones among them.
// Calls to everybody get those of the MaxUnseen places of a room that personal mentions leave.
func (v *Reader) UnseenMentions(
	st *chat.State, user event.Principal, query mentions.Query,
) (all, personal mentions.Found, complete bool) {
	query.PerRoom = MaxUnseen
	query.Window = func(id event.RoomID) mentions.Window {
		room, _ := st.Room(id)
		return mentions.UnseenWindow(st, &room, user)
	}
	all, complete = v.FindMentions(user, query)
	if len(all) == 0 || !complete {
		return all, nil, complete
	}
	query.Personal, query.Rooms = true, slices.Collect(maps.Keys(all))
	personal, complete = v.FindMentions(user, query)
	for room, ids := range personal {
		calls := slices.DeleteFunc(all[room], func(id uint64) bool { return slices.Contains(ids, id) })
		all[room] = slices.Concat(ids, calls[max(0, len(calls)+len(ids)-MaxUnseen):])
		slices.Sort(all[room])
	}
	return all, personal, complete
}

// StillMentioned returns those of some messages of a room that mention the user. ids must not be empty.
func (v *Reader) StillMentioned(user event.Principal, room event.RoomID, ids []uint64) (still []uint64, complete bool) {
	window := mentions.Window{First: slices.Min(ids), Last: slices.Max(ids)}
	window.Accept = func(id uint64) bool { return slices.Contains(ids, id) }
	found, complete := v.FindMentions(user, mentions.Query{Rooms: []event.RoomID{room}, PerRoom: len(ids),
		Window: func(event.RoomID) mentions.Window { return window }})
	return found[room], complete
}
