package failover

import (
	"testing"

	"parley/app/internal/datadir/stopped"
	"parley/log/event"
	"parley/raftnode/suffrage"
)

func TestASingleServerWithoutALeaderKeepsItsData(t *testing.T) {
	single := situation{self: "n1", members: []event.NodeID{"n1"}, claims: map[event.NodeID]suffrage.Claim{"n1": {}}}
	if why := new(Follower).objectionToRejoin(single, stopped.SetAside); why != stopped.OnlyCopy {
		t.Errorf("the objection is %q", why)
	}
}
