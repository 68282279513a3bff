package apart

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
)

// Opening says who leaves a side of an information barrier by a change, and which rooms the change opens to whom.
type Opening struct {
	People []Gain `json:"people" doc:"the first 200: those who get rooms, then the others, by address"`
	More   int    `json:"more" doc:"further people who leave a side, or may get rooms"`
}

// Gain is what a change opens to one person.
type Gain struct {
	User event.Principal `json:"user"`
	Name string          `json:"name" doc:"the display name, or else the address"`

	Leaves    []LeftSide `json:"leaves,omitempty" doc:"missing if the barrier itself changes"`
	Rooms     []string   `json:"rooms,omitempty" doc:"the first 20 that a barrier kept the person out of, by name"`
	RoomCount int        `json:"room_count" doc:"the number of all these rooms, including hidden ones"`
	Hidden    int        `json:"hidden,omitempty" doc:"how many are secret, and hidden from the caller"`
	Disabled  bool       `json:"disabled,omitempty" doc:"the account gets the rooms only when it is enabled"`
	Uncounted bool       `json:"uncounted,omitempty" doc:"comparing the rooms would take too long"`
}

// LeftSide is a side of an information barrier that somebody leaves.
type LeftSide struct {
	Wall string `json:"wall" doc:"name of the barrier"`
	Side string `json:"side" doc:"its name"`
}

const (
	maxOpenedRooms = 20 // that are named for one person
	maxWarnings    = 10 // people that the header of an answer names
)

// OpeningOf compares the states before and after a change. It returns nil if nobody leaves a side or gets a room.
func OpeningOf(before, after *chat.State, viewer Viewer) *Opening {
	all := after.Openings(before)
	if len(all) == 0 {
		return nil
	}
	slices.SortStableFunc(all, func(a, b chat.Opening) int { return min(len(b.Rooms), 1) - min(len(a.Rooms), 1) })
	out := &Opening{More: max(len(all)-maxLines, 0)}
	for _, opening := range all[:len(all)-out.More] {
		out.People = append(out.People, gainOf(before, after, viewer, &opening))
	}
	return out
}

func gainOf(before, after *chat.State, viewer Viewer, opening *chat.Opening) Gain {
	user, _ := after.User(opening.User)
	gain := Gain{
		User: opening.User, Name: cmp.Or(user.Info.DisplayName, opening.User.Address()), RoomCount: len(opening.Rooms),
		Disabled: !after.Enabled(opening.User), Uncounted: opening.Uncompared,
	}
	for _, change := range opening.Left {
		info := &change.Wall.Info
		if change.From&^change.To&event.SideA != 0 {
			gain.Leaves = append(gain.Leaves, LeftSide{info.Name, plainName(after, info.A)})
		}
		if change.From&^change.To&event.SideB != 0 {
			gain.Leaves = append(gain.Leaves, LeftSide{info.Name, plainName(after, info.B)})
		}
	}
	for _, id := range opening.Rooms {
		if room, visible := viewer.Room(before, id); visible {
			gain.Rooms = append(gain.Rooms, room.Info.Name)
		} else {
			gain.Hidden++
		}
	}
	slices.Sort(gain.Rooms)
	gain.Rooms = gain.Rooms[:min(len(gain.Rooms), maxOpenedRooms)]
	return gain
}

// Warnings returns a line in ASCII for each of the first few people. The Opening may be nil.
func (o *Opening) Warnings() []string { return o.lines(maxWarnings, strconv.QuoteToASCII) }

// ReportOpenings says in lines for people which rooms an import or a directory sync opens to whom. It leaves out those
// who leave a side and get no room, because Report names them.
func ReportOpenings(before, after *chat.State, viewer Viewer) []string {
	opening := OpeningOf(before, after, viewer)
	if opening == nil {
		return nil
	}
	named := len(opening.People)
	opening.People = slices.DeleteFunc(opening.People, func(g Gain) bool { return g.RoomCount == 0 && !g.Uncounted })
	if len(opening.People) < named { // those with rooms come first
		opening.More = 0
	}
	return opening.lines(maxLines, strconv.Quote)
}

// ReportHeldOpenings is ReportOpenings for the changes that a directory sync holds back.
func ReportHeldOpenings(applied, complete *chat.State, viewer Viewer) []string {
	lines := ReportOpenings(applied, complete, viewer)
	for i := range lines {
		lines[i] = "if the sync is confirmed: " + lines[i]
	}
	return lines
}

func (o *Opening) lines(most int, quote func(string) string) (lines []string) {
	if o == nil {
		return nil
	}
	for _, gain := range o.People[:min(len(o.People), most)] {
		lines = append(lines, gain.line(quote))
	}
	if more := len(o.People) - len(lines) + o.More; more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more who leave a side of an information barrier, or get rooms", more))
	}
	return lines
}

func (g *Gain) line(quote func(string) string) string {
	var sides []string
	for _, left := range g.Leaves {
		sides = append(sides, fmt.Sprintf("the side %s of information barrier %s", quote(left.Side), quote(left.Wall)))
	}
	line := quote(g.User.Address()) + " "
	if len(sides) > 0 {
		line += "leaves " + strings.Join(sides, " and ") + ", and "
	}
	switch {
	case g.Uncounted:
		return line + "may get rooms across a barrier; there are too many people and rooms to compare"
	case g.RoomCount == 0:
		return line + "gets no room by that now, but the barrier no longer keeps them out of the other side's rooms"
	case g.Disabled:
		line += "once the account is enabled "
	}
	return line + "gets rooms that a barrier has kept them out of, with their history: " + g.roomList(quote)
}

func (g *Gain) roomList(quote func(string) string) string {
	var parts []string
	for _, name := range g.Rooms {
		parts = append(parts, quote(name))
	}
	if more := g.RoomCount - g.Hidden - len(g.Rooms); more > 0 {
		parts = append(parts, fmt.Sprintf("%d more", more))
	}
	switch {
	case g.Hidden == 1:
		parts = append(parts, "1 secret room that is hidden from you")
	case g.Hidden > 1:
		parts = append(parts, fmt.Sprintf("%d secret rooms that are hidden from you", g.Hidden))
	}
	return strings.Join(parts, ", ")
}

// DescribeSides says for people of which information barriers a group or unit is a side, or part of a side.
func DescribeSides(st *chat.State, p event.Principal) string {
	var all []string
	for wall := range st.Walls() {
		for _, side := range []event.Principal{wall.Info.A, wall.Info.B} {
			_, isGroup := p.Group()
			_, sideIsGroup := side.Group()
			switch {
			case side == p:
				all = append(all, wall.Info.Name+": is a side")
			case isGroup == sideIsGroup && st.Directory().Contains(side, p): // a group's members are not in its unit
				all = append(all, wall.Info.Name+": is part of the side "+plainName(st, side))
			}
		}
	}
	slices.Sort(all)
	return strings.Join(all, "; ")
}

// plainName returns what people call a side.
func plainName(st *chat.State, side event.Principal) string {
	if id, ok := side.Group(); ok {
		return st.Directory().Group(id).Info.Name
	}
	if id, ok := side.Unit(); ok {
		return st.Directory().Unit(id).Info.Name
	}
	return strings.TrimPrefix(side.Address(), "domain:")
}
