package browser

import (
	"slices"
	"time"

	"parley/internal/front/access/apart"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/browser/view"
)

// spansOf returns the spans of a stored message.
func (f *Front) spansOf(st *chat.State, room event.RoomID, m *history.Message) []spans.Span {
	if m.Importer == "" {
		return f.parseText(st, room, m)
	}
	return spans.WithAnchors(m.Text, m.Links, func(text string) []spans.Span {
		masked := *m
		masked.Text = text
		return f.parseText(st, room, &masked)
	})
}

// parseText returns the spans of a text. What an administrator has put in the place of a text mentions nobody.
func (f *Front) parseText(st *chat.State, room event.RoomID, m *history.Message) []spans.Span {
	if m.ByAdmin {
		return spans.Parse(m.Text, nil)
	}
	if f.cfg.Spans != nil {
		if all, ok := f.cfg.Spans(m.Text, m.By, m.Offset); ok {
			return view.WithNames(st, room, m.Text, m.By, m.Offset, m.At, all)
		}
		if m.At < st.At()-event.Time(time.Minute) { // the room state may take its names for other people
			return view.WithNames(st, room, m.Text, m.By, m.Offset, m.At, spans.Parse(m.Text, nil))
		}
	}
	return view.NewSpans(st, room, m.Text, m.By, m.Offset, m.At)
}

// outsiders returns whom spans mention in a room that they cannot read. For a direct conversation it adds the people
// who have left, and those whom an information barrier keeps out.
func outsiders(st *chat.State, room event.RoomID, all []spans.Span) (people []view.Person) {
	meant := spans.Mentioned(all)
	if r, _ := st.Room(room); r.Info.Direct != 0 {
		_, people = view.Others(st, &r, "")
		for a := range st.Access(room) {
			if apart.KeptOut(st, room, a.Principal) && !slices.Contains(meant, a.Principal) {
				meant = append(meant, a.Principal)
			}
		}
	}
	for _, user := range meant {
		rights, p := st.Rights(room, user), view.PersonOf(st, user)
		if !rights.Join && !rights.ReadHistory && !slices.Contains(people, p) {
			people = append(people, p)
		}
	}
	return people
}

// mentionsByName reports whether a message names a user, and not only a group that contains the user.
func mentionsByName(m *view.Message, user event.Principal) bool {
	return slices.Contains(spans.Mentioned(m.Spans), user)
}
