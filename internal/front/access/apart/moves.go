package apart

import (
	"fmt"
	"slices"
	"strconv"

	"parley/log/event"
	"parley/projections/chat"
)

// Move says that a change of the directory has given an account another place at a wall.
type Move struct {
	User     event.Principal // the address afterwards
	Wall     chat.Wall
	From, To event.Side
	Loses    int // of the user's own rooms: those that this wall has taken
}

// Moves compares two states with the same walls. It leaves out accounts that are new, or cannot chat afterwards.
func Moves(before, after *chat.State) (all []Move) {
	for _, c := range after.SideChanges(before) {
		if c.Was == "" || !after.Enabled(c.User) {
			continue
		}
		m := Move{User: c.User, Wall: c.Wall, From: c.From, To: c.To}
		for _, room := range slices.Compact(slices.Sorted(slices.Values(before.Listable(c.Was)))) {
			if before.Rights(room, c.Was).Join && slices.ContainsFunc(after.Barring(room, c.User), func(b chat.Wall) bool { return b.ID == c.Wall.ID }) {
				m.Loses++
			}
		}
		all = append(all, m)
	}
	return all
}

// maxLines is how many people a report names.
const maxLines = 200

// Report says in lines for people who is on both sides of a wall now, and who has moved.
func Report(st *chat.State, moves []Move) (lines []string) {
	people := 0
	say := func(w *chat.Wall, user event.Principal, what string) {
		if people++; people <= maxLines {
			lines = append(lines, fmt.Sprintf("barrier %q: %s %s", w.Info.Name, user.Address(), what))
		}
	}
	census := st.Census()
	for w := range st.Walls() {
		for _, user := range census[w.ID].Both {
			say(&w, user, "is on both sides, and has only exempt rooms")
		}
	}
	for _, m := range moves {
		what := fmt.Sprintf("moves from %s to %s", sideName(st, &m.Wall, m.From), sideName(st, &m.Wall, m.To))
		switch {
		case m.Loses == 1:
			what += ", and loses 1 room"
		case m.Loses > 1:
			what += fmt.Sprintf(", and loses %d rooms", m.Loses)
		case m.To == 0:
			what += ", and is no longer hindered"
		}
		say(&m.Wall, m.User, what)
	}
	if people > maxLines {
		lines = append(lines, fmt.Sprintf("and %d more at information barriers", people-maxLines))
	}
	return lines
}

// ReportHeld says in lines for people which moves are not made yet. st is the state that they would lead to.
func ReportHeld(st *chat.State, moves []Move) (lines []string) {
	for _, m := range moves[:min(len(moves), maxLines)] {
		line := fmt.Sprintf("barrier %q: held back: %s would move from %s to %s", m.Wall.Info.Name, m.User.Address(),
			sideName(st, &m.Wall, m.From), sideName(st, &m.Wall, m.To))
		switch {
		case m.Loses == 1:
			line += ", and lose 1 room"
		case m.Loses > 1:
			line += fmt.Sprintf(", and lose %d rooms", m.Loses)
		case m.To == 0:
			line += ", and the barrier would no longer apply to them"
		}
		lines = append(lines, line)
	}
	if len(moves) > maxLines {
		const more = "and %d more changes of side at information barriers are held back"
		lines = append(lines, fmt.Sprintf(more, len(moves)-maxLines))
	}
	return lines
}

func sideName(st *chat.State, w *chat.Wall, side event.Side) string {
	p := w.Info.A
	switch side {
	case 0:
		return "no side"
	case event.SideBoth:
		return "both sides"
	case event.SideB:
		p = w.Info.B
	}
	if id, ok := p.Group(); ok {
		return strconv.Quote(st.Directory().Group(id).Info.Name)
	}
	if _, ok := p.Unit(); ok {
		return st.DistinguishedName(p)
	}
	return string(p)
}
