package failover

import (
	"strings"
	"testing"

	"parley/app/internal/datadir/orders"
	"parley/log/event"
	"parley/raftnode/suffrage"
)

var order = orders.Order{Action: orders.Recover, Survivors: []event.NodeID{"n4", "n5", "n6"}, Domain: "example.com"}

// agreed is the situation of n4 when the voters are lost, and all survivors have the order and the same log.
func agreed() situation {
	s := situation{self: "n4", domain: "example.com", settled: true, claims: map[event.NodeID]suffrage.Claim{},
		members: []event.NodeID{"n1", "n2", "n3", "n4", "n5", "n6"}, voters: []event.NodeID{"n1", "n2", "n3"}}
	for _, id := range order.Survivors {
		s.claims[id] = suffrage.Claim{Order: announcement(order), Last: suffrage.Position{Term: 2, Index: 10}}
	}
	return s
}

func (s *situation) edit(id event.NodeID, change func(*suffrage.Claim)) {
	claim := s.claims[id]
	change(&claim)
	s.claims[id] = claim
}

func TestNextOfRecovery(t *testing.T) {
	restarted := orders.Report{State: orders.Working, Continues: "n4", Entry: 10}
	following := orders.Report{State: orders.Working, Continues: "n5", Entry: 10}
	for name, c := range map[string]struct {
		change func(*situation)
		last   orders.Report
		state  orders.State
		text   string
	}{
		"of equal logs the first continues": {func(*situation) {}, orders.Report{}, orders.Restarting, "n4 has"},
		"a later term beats more entries": {func(s *situation) {
			s.edit("n5", func(c *suffrage.Claim) { c.Last.Index = 99 })
			s.edit("n6", func(c *suffrage.Claim) { c.Last = suffrage.Position{Term: 3, Index: 9} })
		}, orders.Report{}, orders.Working, "n6 has the longest log"},
		"others had no time to call": {func(s *situation) { s.settled = false }, orders.Report{}, orders.Checking, ""},
		"a survivor is silent": {func(s *situation) { delete(s.claims, "n6") }, orders.Report{},
			orders.Waiting, "n6 does not answer"},
		"another list": {func(s *situation) {
			s.edit("n6", func(c *suffrage.Claim) { c.Order = "the survivors n6 of example.com" })
		}, orders.Report{}, orders.Waiting, "n6 was given another command"},
		"an unnamed node answers": {func(s *situation) { s.claims["n1"] = suffrage.Claim{} }, orders.Report{},
			orders.Refused, "does not name: n1"},
		"a majority is back": {func(s *situation) {
			s.claims["n1"], s.claims["n2"] = suffrage.Claim{Votes: true}, suffrage.Claim{Votes: true}
		}, orders.Report{}, orders.Refused, "continues by itself"},
		"the old leader is back while a survivor restarts": {func(s *situation) {
			delete(s.claims, "n5")
			s.claims["n1"] = suffrage.Claim{Leads: true}
		}, following, orders.Refused, "n1 leads it"},
		"no data": {func(s *situation) {
			for id := range s.claims {
				s.edit(id, func(c *suffrage.Claim) { c.Last = suffrage.Position{} })
			}
		}, orders.Report{}, orders.Refused, "no survivor has data"},
		"a dropped plan causes no second restart": {func(*situation) {}, restarted, orders.Refused, "did not continue"},
		"the new leader is no objection": {func(s *situation) {
			s.edit("n5", func(c *suffrage.Claim) { c.Leads, c.Recovered.Index = true, 11 })
		}, following, orders.Working, ""},
		"an earlier recovery is not this one": {func(s *situation) {
			s.edit("n5", func(c *suffrage.Claim) { c.Leads, c.Recovered.Index = true, 5 })
		}, following, orders.Refused, "n5 leads it"},
		"survivors with different histories": {func(s *situation) {
			s.edit("n5", func(c *suffrage.Claim) { c.Contradicts = map[event.NodeID]string{"n6": "disk"} })
			s.edit("n6", func(c *suffrage.Claim) { c.Disk.ID = "disk" })
		}, orders.Report{}, orders.Refused, "n5 and n6 have committed different events"},
		"a survivor that is far behind": {func(s *situation) {
			s.edit("n5", func(c *suffrage.Claim) { c.Leads, c.Recovered.Index = true, 1_000_001 })
		}, orders.Report{Continues: "n5", Entry: 1_000_000}, orders.Done, "n4 has not caught up"},
		"done": {func(s *situation) {
			s.members, s.leader, s.ready, s.recovered = order.Survivors, "n5", true, true
		}, following, orders.Done, "n5 leads it"},
	} {
		s := agreed()
		c.change(&s)
		if r := s.nextOfRecovery(order, c.last); r.State != c.state || !strings.Contains(r.Text, c.text) {
			t.Errorf("%s: %s: %s", name, r.State, r.Text)
		}
	}
}

func TestForecastWaitsUntilDeadNodesAreSilent(t *testing.T) {
	s := agreed()
	if s.mayBeOutdated(order, order.Given) {
		t.Error("a forecast without an objection waits")
	}
	s.claims["n2"] = suffrage.Claim{}
	if !s.mayBeOutdated(order, order.Given) {
		t.Error("the forecast names n2, which has not answered since the order")
	}
	if s.mayBeOutdated(order, order.Given.Add(seemsAliveFor)) {
		t.Error("the forecast still waits, although n2 has answered since the order")
	}
}
