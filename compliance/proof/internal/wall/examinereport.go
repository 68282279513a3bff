package wall

import (
	"fmt"
	"strings"

	"parley/log/event"
)

// maxBridgeRooms is how many rooms of each side the report names for somebody on no side.
const maxBridgeRooms = 20

// crossingCounts returns how often the findings may have carried a secret across.
func (c *Check) crossingCounts() (leavers, adminActs int) {
	for _, leaver := range c.Leavers {
		if leaver.WentAcross() {
			leavers++
		}
	}
	for _, act := range c.AdminActs {
		if act.Side != 0 {
			adminActs += act.Times
		}
	}
	return leavers, adminActs
}

// findingLines returns the lists that Version2 has added. The last two have acts through the admin API.
func (c *Check) findingLines() (leavers, bridges, onSide, onNoSide []string) {
	for _, leaver := range c.Leavers {
		leavers = append(leavers, c.leaverLine(&leaver))
	}
	for _, bridge := range c.Bridges {
		bridges = append(bridges, fmt.Sprintf("%s: of side A %s; of side B %s",
			bridge.Who.Address(), c.roomList(bridge.Rooms[0]), c.roomList(bridge.Rooms[1])))
	}
	for _, act := range c.AdminActs {
		if act.Side != 0 {
			onSide = append(onSide, c.adminLine(&act))
		} else {
			onNoSide = append(onNoSide, c.adminLine(&act))
		}
	}
	return leavers, bridges, onSide, onNoSide
}

func (c *Check) leaverLine(leaver *Leaver) string {
	line := fmt.Sprintf("%s: left %s at %s", leaver.Who.Address(), sideName(leaver.Side), when(leaver.Left))
	if leaver.Returned != 0 {
		line += ", and returned at " + when(leaver.Returned)
	}
	if !leaver.WentAcross() {
		line += "; used no such room in the period"
	}
	for _, use := range leaver.Across {
		verb := "could read"
		if use.Wrote {
			verb = "used and wrote in"
		} else if use.entered {
			verb = "was in"
		}
		line += fmt.Sprintf("; %s %s %s", verb, c.room(use.room), during(use.First, use.Last))
	}
	if use := leaver.AnyRoom; use != nil {
		line += "; could read any room " + during(use.First, use.Last)
	}
	for _, use := range leaver.WroteTo {
		line += fmt.Sprintf("; afterwards wrote in %s of %s %s",
			c.room(use.room), sideName(leaver.Side), during(use.First, use.Last))
	}
	return line
}

func (c *Check) roomList(rooms []Room) string {
	var names []string
	for _, r := range rooms[:min(len(rooms), maxBridgeRooms)] {
		names = append(names, c.room(r.room))
	}
	return strings.Join(names, ", ") + others(len(rooms)-len(names))
}

func (c *Check) adminLine(act *AdminAct) string {
	where := "any room"
	if act.Room.room != nil {
		where = fmt.Sprintf("%s (%s)", c.room(act.Room.room), claimName(act.RoomSide))
	}
	what := act.What
	if act.Perhaps {
		what = "perhaps " + what
	}
	side := sideName(act.Side)
	if act.HadLeft {
		side = "had left " + side
	}
	line := fmt.Sprintf("%s (%s), %s: %s, ", act.By.Address(), side, where, what)
	return line + howOften(act.Times, act.First, act.Last)
}

func during(first, last event.Time) string {
	if first == last {
		return "at " + when(first)
	}
	return "from " + when(first) + " to " + when(last)
}
