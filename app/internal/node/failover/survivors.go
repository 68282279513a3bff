package failover

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"parley/app/internal/datadir/orders"
	"parley/app/internal/datadir/stopped"
	"parley/log/event"
	"parley/raftnode/suffrage"
)

// farBehind is the number of missing entries from which a command does not wait until its node has them.
const farBehind = 10_000

// situation is what a running node knows about its pool.
type situation struct {
	self            event.NodeID
	domain          string         // empty: the node has no data
	members, voters []event.NodeID // sorted; empty: the node has no data
	leader          event.NodeID   // that this node reaches
	claims          map[event.NodeID]suffrage.Claim

	settled   bool // the other nodes have had time to call
	overdue   bool // the order has expired
	ready     bool
	recovered bool // the pool was recovered, and nobody has resumed it since
}

// announcement is what a node tells the others about its order. They must have the same.
func announcement(o orders.Order) string {
	return fmt.Sprintf("the survivors %s of %s", event.And(o.Survivors), strings.ToLower(o.Domain))
}

func (s situation) wrongDomain(o orders.Order) error {
	if s.domain != "" && o.Domain != "" && !strings.EqualFold(s.domain, o.Domain) {
		return fmt.Errorf("this is the pool %s, not %q", s.domain, o.Domain)
	}
	return nil
}

// mistake returns what is wrong with the order itself.
func (s situation) mistake(o orders.Order) error {
	if err := s.wrongDomain(o); err != nil {
		return err
	}
	if s.aliveUnder() != "" && !slices.Contains(o.Survivors, s.self) {
		return nil // objection says more
	}
	return stopped.CheckSurvivors(o.Survivors, s.self, s.members)
}

// aliveUnder returns the node that leads, even if this node does not follow it.
func (s situation) aliveUnder() event.NodeID {
	for _, id := range slices.Sorted(maps.Keys(s.claims)) {
		if s.claims[id].Leads {
			return id
		}
	}
	return s.leader
}

// objection returns why the pool must not be recovered now, or nothing.
func (s situation) objection(o orders.Order) string {
	if leader := s.aliveUnder(); leader != "" {
		text := fmt.Sprintf("the pool is alive, and %s leads it", leader)
		if s.leader == "" && s.claims[leader].Recovered.Index > 0 {
			text += ". If it was recovered without this node, run `parley pool rejoin` here"
		}
		return text
	}
	var unnamed, able []event.NodeID
	for _, id := range slices.Sorted(maps.Keys(s.claims)) {
		for _, other := range o.Survivors {
			disk, contradicts := s.claims[id].Contradicts[other]
			if contradicts && disk == s.claims[other].Disk.ID && slices.Contains(o.Survivors, id) {
				return fmt.Sprintf("%s and %s have committed different events. Choose one history, and stop the "+
					"other nodes ('parley manual operate/disaster-recovery#wrong-disks')", id, other)
			}
		}
		if !slices.Contains(o.Survivors, id) && (len(s.members) == 0 || slices.Contains(s.members, id)) {
			unnamed = append(unnamed, id)
		}
		if s.claims[id].Votes && slices.Contains(s.voters, id) {
			able = append(able, id)
		}
	}
	switch {
	case len(able) > len(s.voters)/2:
		return fmt.Sprintf("a majority of the voters runs (%s), so the pool continues by itself", event.And(able))
	case len(unnamed) > 0:
		return fmt.Sprintf("nodes answer that --survivors does not name: %s. Name them too, or stop them",
			event.And(unnamed))
	}
	return ""
}

// awaited says which survivors lack the order, or nothing.
func (s situation) awaited(o orders.Order) string {
	var ids []event.NodeID
	var details string
	for _, id := range o.Survivors {
		claim, answers := s.claims[id]
		switch {
		case id == s.self || claim.Order == announcement(o):
			continue
		case !answers:
			details += fmt.Sprintf(" %s does not answer.", id)
		case claim.Order != "":
			details += fmt.Sprintf(" %s was given another command, for %s.", id, claim.Order)
		}
		ids = append(ids, id)
	}
	if len(ids) == 0 {
		return ""
	}
	return fmt.Sprintf("%s waits for %s: run the same command there before %s.%s", s.self, event.And(ids),
		o.Given.Add(orders.Lifetime).UTC().Format("15:04 MST"), details)
}

// longest returns the survivor whose log Raft would prefer. It has all that any survivor knows to be committed.
func (s situation) longest(o orders.Order) event.NodeID {
	best := o.Survivors[0]
	for _, id := range o.Survivors {
		if s.claims[best].Last.Before(s.claims[id].Last) {
			best = id
		}
	}
	return best
}

// isComplete reports whether the survivors are the pool, and have recorded the recovery.
func (s situation) isComplete(o orders.Order) bool {
	return s.leader != "" && s.ready && s.recovered && slices.Equal(s.members, o.Survivors)
}

// isUnderWay reports whether the survivor that a report names is recovering the pool, or restarts to do so.
func (s situation) isUnderWay(o orders.Order, r orders.Report) bool {
	if leader := s.aliveUnder(); r.Continues == "" || leader != "" && !slices.Contains(o.Survivors, leader) {
		return false
	}
	claim, answers := s.claims[r.Continues]
	return !answers || claim.Recovers || claim.Recovered.Index > r.Entry
}

// hasNewLeader reports whether the survivor that a report names has continued the pool, and leads it.
func (s situation) hasNewLeader(r orders.Report) bool {
	claim := s.claims[r.Continues]
	return claim.Leads && claim.Recovered.Index > r.Entry
}

// nextOfRecovery returns the report that follows last. An objection is a report in the state Refused.
func (s situation) nextOfRecovery(o orders.Order, last orders.Report) orders.Report {
	r := last
	for _, id := range o.Survivors {
		if claim := s.claims[id]; claim.Recovers { // this node may have missed the moment at which all agreed
			r.Continues, r.Entry = id, claim.Last.Index
		}
	}
	with := func(state orders.State, format string, args ...any) orders.Report {
		r.State, r.Text = state, fmt.Sprintf(format, args...)
		return r
	}
	const underWay = "%s has the longest log, and restarts to continue the pool."
	switch {
	case s.isComplete(o):
		return with(orders.Done, "The pool is recovered with %s, and %s leads it.", event.And(s.members), s.leader)
	case s.hasNewLeader(r) && (s.overdue || s.claims[s.self].Last.Index+farBehind < r.Entry):
		return with(orders.Done, "The pool is recovered, and %s leads it. %s has not caught up yet; "+
			"`parley pool status` shows its progress.", r.Continues, s.self)
	case s.isUnderWay(o, r):
		return with(orders.Working, underWay, r.Continues)
	case s.objection(o) != "":
		return with(orders.Refused, "%s", s.objection(o))
	case r.Continues == s.self: // it has restarted, and must not do so again and again
		return with(orders.Refused, "%s did not continue the pool at its restart; its server log says why", s.self)
	case !s.settled:
		return with(orders.Checking, "%s asks the other nodes.", s.self)
	case s.awaited(o) != "":
		r.Continues, r.Entry = "", 0
		return with(orders.Waiting, "%s", s.awaited(o))
	}
	r.Continues = s.longest(o)
	r.Entry = s.claims[r.Continues].Last.Index
	switch {
	case r.Entry == 0:
		return with(orders.Refused, "no survivor has data. Check that the disks are mounted, or restore a backup")
	case r.Continues == s.self:
		return with(orders.Restarting, underWay, s.self)
	}
	return with(orders.Working, underWay, r.Continues)
}

// mayBeOutdated reports whether a forecast would object because of nodes that may have died just before the order.
func (s situation) mayBeOutdated(o orders.Order, now time.Time) bool {
	return o.Action == orders.Recover && now.Sub(o.Given).Abs() < seemsAliveFor &&
		s.mistake(o) == nil && !s.isComplete(o) && s.objection(o) != ""
}

// forecast says what a recovery would do.
func (s situation) forecast(o orders.Order) string {
	if s.isComplete(o) {
		return "The recovery has already taken place."
	}
	if why := s.objection(o); why != "" {
		return "At the moment, " + why + "."
	}
	return stopped.Forecast(o.Survivors, s.members)
}
