package dirsync

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"parley/internal/front/access/apart"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// sides returns the principals that walls name, each with the name of one such wall.
func sides(s *chat.State) map[event.Principal]string {
	out := map[event.Principal]string{}
	for w := range s.Walls() {
		out[w.Info.A], out[w.Info.B] = w.Info.Name, w.Info.Name
	}
	return out
}

// askOfWalls notices many people who lose rooms to a wall, and many whom it would no longer hinder. A few go through,
// so that a change of sides holds at once, also while many who move in another direction are in question.
func (c *comparison) askOfWalls() {
	const places = int(event.SideBoth) + 1
	for w := range c.before.Walls() {
		var lose, free [places * places][]apart.Move // by direction
		for _, m := range c.moves {
			direction := int(m.From)*places + int(m.To)
			switch {
			case m.Wall.ID != w.ID:
			case m.Loses > 0:
				lose[direction] = append(lose[direction], m)
			case m.To == 0:
				free[direction] = append(free[direction], m)
			}
		}
		smaller := min(c.size(w.Info.A), c.size(w.Info.B))
		tooMany := func(n int) bool { return tooManyOf(n, smaller) }
		if moves := inQuestion(tooMany, lose[:]...); len(moves) > 0 {
			text := fmt.Sprintf("information barrier %q would take rooms from %d people", w.Info.Name, len(moves))
			c.askOfMoves("lose rooms", text, moves)
		}
		if moves := inQuestion(tooMany, free[:]...); len(moves) > 0 {
			text := fmt.Sprintf("%d people would be on no side of information barrier %q, and no longer hindered by it",
				len(moves), w.Info.Name)
			c.askOfMoves("no side", text, moves)
		}
	}
}

// askOfMoves asks about moves at one wall.
func (c *comparison) askOfMoves(topic, text string, moves []apart.Move) {
	wall := moves[0].Wall
	var users []string
	for _, m := range moves {
		users = append(users, string(m.User))
	}
	c.ask(fmt.Sprint(topic, " ", wall.ID), text, users, func() {
		for _, it := range c.accounts {
			address := accessOf(it, c.after).address
			if _, moved := slices.BinarySearch(users, string(address)); moved && it.was != "" {
				c.holdPathsTo(it, wall.Info.A)
				c.holdPathsTo(it, wall.Info.B)
				c.holdBarredRooms(it, address)
			}
		}
	})
}

// holdBarredRooms keeps an account in the groups that give it the rooms which a wall would take from it: the loss of
// those rooms is what is in question. address is the account's after the sync.
func (c *comparison) holdBarredRooms(it *item, address event.Principal) {
	for _, room := range c.before.Listable(it.was) {
		if !c.before.Rights(room, it.was).Join || len(c.after.Barring(room, address)) == 0 {
			continue
		}
		hasRole := func(p event.Principal) bool { return directory.IsGroup(p) && c.before.Role(room, p) != 0 }
		c.holdLeaves(it, func(g *item) bool { return slices.ContainsFunc(c.dir.Containing(g.was), hasRole) })
	}
}

// size counts the accounts in a principal before the run.
func (c *comparison) size(p event.Principal) (n int) {
	for range c.dir.UsersIn(p) {
		n++
	}
	return n
}

// tellOfWalls reports what the complete sync does at the walls.
func (c *comparison) tellOfWalls() {
	c.Report.Walls = slices.Concat(c.goneSides(), apart.Report(c.after, c.moves),
		apart.ReportOpenings(c.before, c.after, c.Viewer))
}

// wallsReport says what the part that needs no confirmation does at the walls, and which moves it holds back.
func (h *holdback) wallsReport() []string {
	applied := apart.Moves(h.before, h.after)
	isApplied := make(map[arrival]bool, len(applied))
	for _, m := range applied {
		isApplied[arrivalOf(h.after, m)] = true
	}
	held := slices.DeleteFunc(slices.Clone(h.moves), func(m apart.Move) bool {
		return isApplied[arrivalOf(h.complete, m)]
	})
	return slices.Concat(h.goneSides(), apart.Report(h.after, applied),
		apart.ReportOpenings(h.before, h.after, h.Viewer), apart.ReportHeld(h.complete, held),
		apart.ReportHeldOpenings(h.after, h.complete, h.Viewer))
}

// arrival identifies a move at a wall, whether or not the account gets a new address with it.
type arrival struct {
	account string
	wall    event.WallID
	to      event.Side
}

func arrivalOf(after *chat.State, m apart.Move) arrival {
	id := after.Directory().User(m.User).Info.ID
	return arrival{cmp.Or(string(id), string(m.User)), m.Wall.ID, m.To}
}

// goneSides names the sides of walls that the directory no longer has.
func (c *comparison) goneSides() (lines []string) {
	sides := sides(c.before)
	for _, p := range slices.Sorted(maps.Keys(sides)) {
		if it := c.inPool[p]; it != nil && it.own && it.entry == nil {
			const gone = "information barrier %q: %s is gone from the directory, and stays in the pool as a side"
			lines = append(lines, fmt.Sprintf(gone, sides[p], it))
		}
	}
	return lines
}
