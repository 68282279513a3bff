package past

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"

	"parley/internal/text/plain"
)

// Text converts a line of JSON of Lines or Detail into lines for people, without the last line end.
func Text(line []byte) (string, error) {
	if bytes.HasPrefix(line, []byte(`{"offset":`)) {
		var p Pool
		if err := json.Unmarshal(line, &p); err != nil {
			return "", fmt.Errorf("read the line of the pool: %w", err)
		}
		return fmt.Sprintf("event %d at %s: %d users, %d categories, %d rooms, %d sessions; chain %s", p.Offset, p.At, p.Users, p.Categories,
			p.Rooms, p.Sessions, p.Chain), nil
	}
	var r struct {
		Room, Name, Category, Type, Privacy string
		Disabled                            bool
		Members, Managers, Presenters       []string
		Sessions                            []Session
		Sights                              []Sight
		Screen                              []Message
	}
	if err := json.Unmarshal(line, &r); err != nil {
		return "", fmt.Errorf("read the line of a room: %w", err)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s  %q in %s, %s %s", r.Room, r.Name, r.Category, r.Privacy, r.Type)
	if r.Disabled {
		b.WriteString(", disabled")
	}
	fmt.Fprintf(&b, "; members %s; managers %s; presenters %s",
		plain.List(r.Members), plain.List(r.Managers), plain.List(r.Presenters))
	for _, s := range r.Sessions {
		fmt.Fprintf(&b, "\n  in it: %s on %s since event %d", s.User, s.Node, s.Since)
	}
	for _, s := range r.Sights {
		fmt.Fprintf(&b, "\n  could see it: %s (join %t, post %t, history %t, manage %t)",
			s.User, s.Join, s.Post, s.Read, s.Manage)
	}
	for _, m := range r.Screen {
		fmt.Fprintf(&b, "\n  %s  %s%s: %s", m.At, m.By, marks(&m), plain.Line(m.Body))
	}
	return plain.Text(b.String()), nil
}

// marks says how a message differs from one that its author has just posted. It stands before the text, which cannot imitate it there.
func marks(m *Message) string {
	var all []string
	switch {
	case m.Withdrawn:
		all = append(all, fmt.Sprintf("withdraws message %d", m.Replaces))
	case m.Replaces != 0:
		all = append(all, fmt.Sprintf("is an edit of message %d", m.Replaces))
	}
	if m.Newest != 0 {
		all = append(all, fmt.Sprintf("was replaced by message %d", m.Newest))
	}
	if m.ImportedBy != "" {
		all = append(all, "was imported by "+string(m.ImportedBy))
	}
	if m.ByAdmin {
		all = append(all, "has the text of an administrator")
	}
	if m.Title != "" {
		all = append(all, "has the title "+plain.Quote(m.Title))
	}
	for _, trait := range m.Listed() {
		all = append(all, "has "+plain.Quote(trait))
	}
	if m.Files != nil {
		for _, name := range *m.Files {
			all = append(all, "has the file "+plain.Quote(name))
		}
	}
	if m.Pinned {
		all = append(all, "is pinned")
	}
	if m.Reactions != nil {
		for _, r := range *m.Reactions {
			all = append(all, fmt.Sprintf("has %d × %s", len(r.By), r.Emoji))
		}
	}
	if m.Erased {
		all = append(all, "was erased")
	}
	if len(all) == 0 {
		return ""
	}
	return fmt.Sprintf(" (message %d %s)", m.ID, strings.Join(all, ", "))
}
