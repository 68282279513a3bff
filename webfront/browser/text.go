package browser

import (
	"slices"

	"parley/internal/access/apart"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// newSpans returns the spans of a message that was just posted.
func newSpans(st *chat.State, room event.RoomID, text string, by event.Principal, offset event.Offset, at event.Time) []spans.Span {
	return withNames(st, room, text, by, at, st.Spans(text, by, offset))
}

// spansOf returns the spans of a stored message. What an administrator has put in the place of a text mentions nobody.
func (f *Front) spansOf(st *chat.State, room event.RoomID, m *history.Message) []spans.Span {
	if m.ByAdmin {
		return spans.Parse(m.Text, nil)
	}
	if f.cfg.Spans != nil {
		if all, ok := f.cfg.Spans(m.Text, m.By, m.Offset); ok {
			return withNames(st, room, m.Text, m.By, m.At, all)
		}
	}
	return newSpans(st, room, m.Text, m.By, m.Offset, m.At)
}

// withNames gives spans today's names and addresses, and finds the rooms in them. All readers get the same, so a room is found only if
// it is not secret, no wall hides it from some of them, and the author may know of it.
func withNames(st *chat.State, room event.RoomID, text string, by event.Principal, at event.Time, all []spans.Span) []spans.Span {
	for i := range all {
		if s := &all[i]; s.Type == spans.Mention {
			p := authorOf(st, event.Principal("sip:"+s.Address), at)
			s.Address, s.Name = p.Address, p.Name
		}
	}
	return spans.WithRooms(text, spans.WithWholeNames(all), func(typed string) (id, name string) {
		r, ok := st.RoomByName(typed)
		if !ok || r.Info.Privacy == event.PrivacySecret || !apart.Linkable(st, room, r.ID) {
			return "", ""
		}
		if author, _ := st.Author(by, at); !st.Rights(r.ID, author).See {
			return "", ""
		}
		return string(r.ID), r.Info.Name
	})
}

// outsiders returns whom spans mention in a room that they cannot read. For a direct conversation it adds the people
// who have left, and those whom an information barrier keeps out.
func outsiders(st *chat.State, room event.RoomID, all []spans.Span) (people []Person) {
	meant := spans.Mentioned(all)
	if r, _ := st.Room(room); r.Info.Direct != 0 {
		_, people = others(st, &r, "")
		for a := range st.Access(room) {
			if apart.KeptOut(st, room, a.Principal) && !slices.Contains(meant, a.Principal) {
				meant = append(meant, a.Principal)
			}
		}
	}
	for _, user := range meant {
		rights, p := st.Rights(room, user), personOf(st, user)
		if !rights.Join && !rights.ReadHistory && !slices.Contains(people, p) {
			people = append(people, p)
		}
	}
	return people
}
