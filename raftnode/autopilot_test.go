package raftnode

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/log/event"
)

// TestPlan takes steps until none is left. A node is its site, a number, and marks: v votes, c is chosen, i is idle, g is gone,
// b is behind.
func TestPlan(t *testing.T) {
	for _, c := range []struct{ pool, steps string }{
		{"a1vc a2vc a3vc a4", ""},
		{"a1vcg a2vc a3vc a4", "+a4 -a1"},
		{"a1vcg a2vc a3vc a4b", ""},
		{"a1vcg a2vc a3vc a4v", "-a1"}, // after a leader that failed after its first step
		{"a1vcg a2vc a3vc a4vc", "-a1"},
		{"a1vc a2vc a3vc a4vc", ""},
		{"a1vcg a2vcg a3vc a4vc a5vc", "-a1 -a2"},
		{"a1vcg a2vc a3vc a4vc a5vc", ""}, // can lose another voter
		{"a1vcg a2vcg a3vc b4vc b5vc a6 a7", "+a6 -a1 +a7 -a2"},
		{"a1vcg a2vc a3", ""}, // has no quorum, so there is no leader to plan
		{"a1vc a2", ""},

		{"b1 a2vcg a3vc a4vc a5", "+a5 -a2"},
		{"b1 a2vcg a3vc a4vc", ""},
		{"b1 a2vc a3vc b4vcg a5", "+b1 -b4"},
		{"a1i a2vcg a3vc a4vc a5", "+a5 -a2"},
		{"a1i a2vcg a3vc a4vc", "+a1 -a2"},
		{"a1cg a2vc a3vc a4vg a5", "+a5 -a4"},

		{"a1c a2vc a3vc a4v", "+a1 -a4"},
		{"a1cb a2vc a3vc a4v", ""},
		{"a1c a2c a3vc a4vc a5vc", "+a1 +a2"},
		{"a1c a2cg a3vc a4v a5vi", "+a1 -a5"},
		{"a1c a2vcg a3vc a4v", "+a1 -a2"},
		{"a1vc a2vcb a3vcb a4v", ""}, // the others could not go on without the stand-in
		{"a1cg a2vc a3v b4c b5vc b6v c7vc", "+b4 -b6"},
		{"a1c a2vc a3v b4vcg b5vc c6vc", "+a1 -a3"},
	} {
		var seats []seat
		for word := range strings.FieldsSeq(c.pool) {
			has := func(marks string) bool { return strings.ContainsAny(word[2:], marks) }
			seats = append(seats, seat{Member: Member{ID: event.NodeID(word[:2]), Site: word[:1], Voter: has("v")},
				chosen: has("c"), idle: has("i"), gone: has("g"), current: !has("gb")})
		}
		var steps []string
		for s := plan(seats); s != (step{}) && len(steps) < 10; s = plan(seats) {
			id, votes := s.promote+s.demote, s.promote != ""
			seats[slices.IndexFunc(seats, func(s seat) bool { return s.ID == id })].Voter = votes
			steps = append(steps, map[bool]string{true: "+", false: "-"}[votes]+string(id))
		}
		if got := strings.Join(steps, " "); got != c.steps {
			t.Errorf("%s: steps %q, want %q", c.pool, got, c.steps)
		}
	}
}

// n4 stands in for n3.
func TestRechosen(t *testing.T) {
	members := []Member{{ID: "n1", Voter: true}, {ID: "n2", Voter: true}, {ID: "n3"}, {ID: "n4", Voter: true}, {ID: "n5"}}
	chosen := []event.NodeID{"n1", "n2", "n3"}
	for want, got := range map[string][]event.NodeID{
		"[n1 n2 n4]": rechosen(chosen, members, "n3", false),
		"[n1 n2 n3]": rechosen(chosen, members, "n5", false),
		"[n1 n2 n5]": rechosen(rechosen(chosen, members, "n5", true), members, "n3", false),
	} {
		if fmt.Sprint(got) != want {
			t.Errorf("got %v, want %s", got, want)
		}
	}
}

// n1 leads. Each word has the nodes that call n1, n2 and n3; "-" is a node that tells nothing.
func TestBetterLeader(t *testing.T) {
	members := []Member{{ID: "1", Voter: true}, {ID: "2", Voter: true}, {ID: "3", Voter: true}}
	for who, want := range map[string]event.NodeID{
		"23 13 12": "",
		"- 13 12":  "2", // nobody calls the leader
		"2 13 12":  "2", // n3 cannot call it
		"2 13 2":   "2", // the link between n1 and n3 is broken
		"2 1 -":    "",  // n3 is down
		"2 1 12":   "",  // n3 can call nobody
		"- 1 1":    "",  // no other node could be elected
	} {
		c := calls{}
		for i, word := range strings.Fields(who) {
			for _, r := range word {
				c[members[i].ID] = append(c[members[i].ID], event.NodeID(r))
			}
		}
		if got := c.better(members, []event.NodeID{"2", "3"}, c.served(members, "1")); got != want {
			t.Errorf("%s: %q, want %q", who, got, want)
		}
	}
}
