package wall

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/internal/rules/effect"
	"parley/internal/text/plain"
	"parley/log/event"
)

// IndirectAccess sums up acts by which somebody could reach the accounts or the content of a side.
type IndirectAccess struct {
	By          event.Principal
	Side        event.Side // that they were on, or had left
	Kind        effect.Kind
	Rooms       []Room // of a side, which the account then used or the feed selected
	AnyRoom     bool
	Earlier     bool // the acts are from before the period, and the access has lasted into it
	ToReview    bool
	First, Last event.Time
	Times       int

	grant *grant
}

// What says in words what they did. nameOf names a side.
func (x *IndirectAccess) What(nameOf func(event.Side) string) string {
	g := x.grant
	object := event.Principal(g.object).Address()
	switch {
	case g.inFile && g.isNew:
		return "started the feed " + plain.Quote(g.object) + " of a configuration file"
	case g.inFile:
		return "ran the feed " + plain.Quote(g.object) + " of a configuration file"
	case g.kind == effect.WidenFeed:
		object = plain.Quote(g.object)
	case g.object == "":
		object = "any account"
	case g.accountSide != 0:
		object += " (" + nameOf(g.accountSide) + ")"
	}
	what := g.kind.Sentence(object)
	if g.perhaps {
		what = "perhaps " + what
	}
	if g.used {
		what += ", which was used to read"
	}
	return what
}

// concernsBarrier reports whether the report lists a grant.
func (g *grant) concernsBarrier() bool {
	reaches := g.anyRoom || len(g.rooms) > 0
	if g.earlier || g.kind == effect.WidenFeed {
		return reaches
	}
	return reaches || g.side != 0 || g.accountSide != 0
}

// isRoutine reports whether a grant is listed without qualifying the verdict: somebody on no side has set up the
// archive earlier, or has moved a person, whom the list of those who left a side follows.
func (g *grant) isRoutine() bool {
	isEarlierFeed := g.kind == effect.WidenFeed && (g.earlier || g.inFile && !g.isNew)
	return g.side == 0 && (g.kind == effect.LeaveSide || isEarlierFeed)
}

// indirectAccesses ends the search for indirect access.
func (c *Check) indirectAccesses() (all []IndirectAccess) {
	for _, f := range c.indirect.feeds {
		c.noteDeliveries(f)
	}
	for _, g := range c.indirect.grants {
		if !g.concernsBarrier() {
			continue
		}
		access := IndirectAccess{
			By: g.by, Side: g.side, Kind: g.kind, AnyRoom: g.anyRoom, Earlier: g.earlier, ToReview: !g.isRoutine(),
			First: g.first, Last: g.last, Times: g.times, grant: g,
		}
		for _, r := range slices.SortedFunc(maps.Keys(g.rooms), byID) {
			access.Rooms = append(access.Rooms, r.public())
		}
		all = append(all, access)
	}
	return all
}

// openedAddresses returns all addresses of the accounts whose acts can add to the indirect accesses.
func (c *Check) openedAddresses() (addresses []event.Principal) {
	follows := func(g *grant) bool { return g.followsUses(g.side | c.holderSide(g.holder)) }
	for a, grants := range c.indirect.toAccount {
		if slices.ContainsFunc(grants, follows) {
			addresses = append(addresses, a.addresses...)
		}
	}
	slices.Sort(addresses)
	return addresses
}

// IndirectToReview counts the indirect accesses that qualify the verdict.
func (f *Findings) IndirectToReview() (n int) {
	for i := range f.Indirect {
		if f.Indirect[i].ToReview {
			n++
		}
	}
	return n
}

func (c *Check) indirectLines() (lines []string) {
	for i := range c.Indirect {
		x := &c.Indirect[i]
		line := fmt.Sprintf("%s (%s): %s, %s",
			x.By.Address(), sideName(x.Side), x.What(sideName), howOften(x.Times, x.First, x.Last))
		if x.Earlier {
			line += ", before the period"
		}
		lines = append(lines, line+c.reachClause(x))
	}
	return lines
}

// reachClause says which rooms an indirect access has reached.
func (c *Check) reachClause(x *IndirectAccess) string {
	switch {
	case x.Kind == effect.TrustDirectory:
		return ""
	case x.Kind == effect.WidenFeed && x.AnyRoom:
		return "; it selects all rooms"
	case x.Kind == effect.WidenFeed:
		return "; it selects " + c.roomList(x.Rooms)
	}
	var uses []string
	if len(x.Rooms) > 0 {
		uses = append(uses, "used "+c.roomList(x.Rooms))
	}
	if x.AnyRoom {
		uses = append(uses, "could read any room through the admin API")
	}
	if uses == nil {
		return ""
	}
	return "; afterwards the account " + strings.Join(uses, ", and ")
}

func howOften(times int, first, last event.Time) string {
	if times > 1 {
		return fmt.Sprintf("%d times %s", times, during(first, last))
	}
	return during(first, last)
}
