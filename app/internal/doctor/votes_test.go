package doctor

import (
	"fmt"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// A node is its site ("-": none) and marks: v votes, s stands in, l has lent its vote, i is idle, d is down, c is cut off.
func TestVotesAndSites(t *testing.T) {
	for pool, want := range map[string][]string{
		"-v -v -v -":       nil,
		"av av av":         {"true  If site a is lost, with 3 of 3 votes, nobody can chat"},
		"av av av bi":      {"true  If site a is lost, with 3 of 3 votes, posts wait until", "true  If site b is lost, with 0 of 3 votes, the pool goes on"},
		"av bv cvd":        {"false  If site a is lost, with 1 of 3 votes, posts wait, because", "false  If site b", "true  If site c"},
		"avc avc bvc":      {"true  If site a", "false  If site b is lost, with 1 of 3 votes, posts wait"},
		"avd avd bv":       {"false  If site a is lost, with 2 of 3 votes, posts wait until", "false  If site b is lost, with 1 of 3 votes, nobody can chat"},
		"av av bv bv":      {"false  If site a is lost, with 2 of 4 votes, posts wait: choose", "false  If site b"},
		"avi avi avi b":    {"true  If site a", "true  If site b is lost, with 0 of 3 votes, the pool goes on, but SIP clients"},
		"av av -v":         {"true  If site a", "false n3 no site is named"},
		"-v -v -ld -s":     {"false n3 it has given up its vote", "false n4 it votes in place"},
		"-vi -v -v - -i -": {"false n1 it is idle and votes, unlike n4 and n6"},
	} {
		var f Facts
		for i, word := range strings.Fields(pool) {
			n := adminapi.NodeStatus{Node: event.NodeID(fmt.Sprint("n", i+1)), Site: strings.Trim(word[:1], "-"), Vote: adminapi.VoteNo, Ready: true}
			for _, mark := range word[1:] {
				switch mark {
				case 'i':
					n.Idle = true
				case 'c':
					n.Problems = []string{"leader: none"}
				case 'd':
					n.State, n.Ready = adminapi.StateDown, false
				default:
					n.Vote = map[rune]string{'v': adminapi.VoteYes, 's': adminapi.VoteStandIn, 'l': adminapi.VoteLent}[mark]
				}
			}
			f.Nodes = append(f.Nodes, n)
		}
		var got findings
		votes(f, &got)
		sites(f, &got)
		if len(got) != len(want) {
			t.Errorf("%s: %+v", pool, got)
			continue
		}
		for i, x := range got {
			if line := fmt.Sprintf("%v %s %s", x.OK, x.Nodes, x.Text); !strings.HasPrefix(line, want[i]) {
				t.Errorf("%s: %s, want %s", pool, line, want[i])
			}
		}
	}
}

// A standby that has just started may know an old membership.
func TestQuorumIsNotTheMostHopeful(t *testing.T) {
	for state, want := range map[string]string{adminapi.StateLeader: "if one more voter fails", adminapi.StateVoter: "has no majority"} {
		f := healthy()
		f.Nodes[0].State, f.Nodes[1].State, f.Machines[0].SpareVoters = state, adminapi.StateDown, 0
		var got findings
		if quorum(f, &got); len(got) != 1 || !strings.Contains(got[0].Text, want) {
			t.Errorf("n1 is %s: %+v", state, got)
		}
	}
}
