package drill

import (
	"fmt"
	"net"
	"os/exec"
	"slices"
	"strings"
	"time"

	"parley/log/event"
	"parley/sipfront/siptest"
)

// linkFaults continue the table of faults with a network that only half works. The router of the machines causes them.
// Clients and commands run on the router, so they reach all nodes.
var linkFaults = onOwnMachines([]fault{
	{name: "the link between two followers is broken",
		set: func(s *scene) { s.breakLink(s.one, s.other) },
		at:  first, says: "ONE and OTHER run, but cannot reach each other"},
	{name: "the link between the leader and a follower is broken",
		set:  func(s *scene) { s.breakLink(s.leader, s.one) },
		then: (*scene).postOnEachNode,
		at:   first, says: "LEADER+ONE run, but cannot reach each other"},
	{name: "a link drops new connections in one direction",
		set: func(s *scene) { s.filter(route(s.one, s.other) + " tcp flags & (syn | ack) == syn drop") },
		at:  first, says: "ONE cannot reach OTHER at"},
	{name: "a link refuses connections in one direction", quick: true,
		set: func(s *scene) {
			listen := s.config(s.other).Listen
			s.filter(route(s.one, s.other) + s.toPorts(listen.Peer, listen.HTTPS) + " reject with tcp reset")
		},
		at: first, says: "ONE cannot reach OTHER at"},
	{name: "the links of a node lose a quarter of the packets",
		set: func(s *scene) { s.filterLinksOf(s.one, "numgen random mod 100 < 25 drop") },
		at:  first, says: "between ONE and the nodes LEADER+OTHER loses many packets"},
	{name: "the links of a node drop large packets",
		set: func(s *scene) { s.filterLinksOf(s.one, "meta length > 1200 drop") },
		at:  first, says: "between ONE and the nodes LEADER+OTHER drops large packets"},
	{name: "the HTTPS port is closed between the nodes",
		set: (*scene).closeHTTPSPorts,
		at:  first, says: "cannot reach the HTTPS port of"},
	{name: "a flapping link causes repeated elections",
		set: (*scene).flap,
		at:  first, says: "the leader has changed", alert: "ParleyRepeatedElections"},
})

// onOwnMachines fills in what the faults of links have in common.
func onOwnMachines(list []fault) []fault {
	for i := range list {
		f := &list[i]
		f.partial, f.machines, f.tools, f.check = true, true, []string{"nft"}, "nodes"
		f.pool = func(s *scene) {
			s.open(SandboxOptions{Enclosed: true}, backupSetting)
			s.t.Cleanup(func() { s.filter() })
		}
		f.mend = func(s *scene) { s.filter() }
	}
	return list
}

// filter replaces the router's rules of nftables for the packets between machines.
func (s *scene) filter(rules ...string) { s.setRules("forward", rules...) }

// setRules replaces the router's rules at a hook of nftables. It must only be called in the test's own network.
func (s *scene) setRules(hook string, rules ...string) {
	if s.box.machines == nil {
		s.t.Fatal("this pool has no router")
	}
	const script = `table ip %[1]s_faults
		delete table ip %[1]s_faults
		table ip %[1]s_faults {
			chain rules {
				type filter hook %[1]s priority 0
				%[2]s
			}
		}
		`
	cmd := exec.Command("nft", "-f", "-")
	cmd.Stdin = strings.NewReader(fmt.Sprintf(script, hook, strings.Join(rules, "\n")))
	if out, err := cmd.CombinedOutput(); err != nil {
		s.t.Fatalf("nft: %v: %s", err, out)
	}
}

// route matches the packets from one node to another.
func route(from, to event.NodeID) string {
	return fmt.Sprintf("ip saddr %s ip daddr %s", address(number(from)), address(number(to)))
}

// toPorts matches the packets to the ports of some listen addresses.
func (s *scene) toPorts(listen ...string) string {
	var ports []string
	for _, addr := range listen {
		_, port, err := net.SplitHostPort(addr)
		s.must(err)
		ports = append(ports, port)
	}
	return " tcp dport { " + strings.Join(ports, ", ") + " }"
}

func (s *scene) breakLink(a, b event.NodeID) { s.filter(route(a, b)+" drop", route(b, a)+" drop") }

// filterLinksOf applies a rule to the packets from and to a node.
func (s *scene) filterLinksOf(id event.NodeID, rule string) {
	addr := address(number(id))
	s.filter("ip saddr "+addr+" "+rule, "ip daddr "+addr+" "+rule)
}

func (s *scene) closeHTTPSPorts() {
	var rules []string
	for _, id := range s.pool.nodes {
		rules = append(rules, "ip daddr "+address(number(id))+s.toPorts(s.config(id).Listen.HTTPS)+" drop")
	}
	s.filter(rules...)
}

// flap cuts each leader off until another node leads, four times.
func (s *scene) flap() {
	for range 4 {
		var old event.NodeID
		s.await("a node leads", func() bool {
			old = s.leaderAmong(s.pool.nodes)
			return old != ""
		})
		s.filterLinksOf(old, "drop")
		s.await("another node leads", func() bool { return s.leaderAmong(s.others(old)) != "" })
		s.filter()
		s.must(s.pool.whole(s.t.Context()))
		s.awaitPost()
	}
	s.began = time.Now()
}

// leaderAmong returns the node that says that it leads, or nothing.
func (s *scene) leaderAmong(nodes []event.NodeID) event.NodeID {
	for _, id := range nodes {
		_, page := s.page(id, "/metrics")
		if slices.Contains(strings.Split(page, "\n"), "parley_raft_is_leader 1") {
			return id
		}
	}
	return ""
}

// postOnEachNode waits until each node accepts the message of a client that knows no other node.
func (s *scene) postOnEachNode() {
	for i, id := range s.pool.nodes {
		options := siptest.Options{User: s.crowd.users[0], Epid: newDevice()}
		s.await(string(id)+" accepts a message", func() bool {
			client := &phone{crowd: s.crowd, at: i, options: options}
			defer client.leave()
			return client.post(1, "a message on "+string(id)) == nil
		})
	}
}
