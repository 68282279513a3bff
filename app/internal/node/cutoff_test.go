package node

import (
	"slices"
	"testing"
	"time"

	"parley/app/internal/config"
)

// A slow election refuses new requests, but sends no browser away.
func TestCutOff(t *testing.T) {
	n := &Node{cfg: config.Default()}
	if !n.backend().Available() || n.cutOff() {
		t.Error("a node with a leader does not serve")
	}
	for since, want := range map[time.Duration]bool{4 * time.Second: false, time.Minute: true} {
		n.noLeaderFrom.Store(time.Now().Add(-since).UnixNano())
		if n.backend().Available() || n.cutOff() != want {
			t.Errorf("without a leader for %v: available %v, cut off %v", since, n.backend().Available(), n.cutOff())
		}
	}
}

// The browsers of a node that is cut off are served by another node, and its SIP clients are sent away.
func TestCutOffNodeRelaysBrowsers(t *testing.T) {
	t.Parallel()
	x := newTrio(t, func(c *config.Config) { trustBalancer(c, "https") })
	cut := slices.IndexFunc(x.nodes, func(n *Node) bool { return !n.raft.IsLeader() })
	n := x.nodes[cut]
	until(t, "the node has the demo's rooms, and knows that another node serves", func() bool {
		_, hasRooms := n.views.State().RoomByName("Announcements")
		_, hasSubstitute := n.members.ConnectedSubstitute()
		return hasRooms && hasSubstitute
	})
	lobby, _ := n.views.State().RoomByName("Lobby")
	room := "/rooms/" + string(lobby.ID)
	alice := x.balanced(t, "192.0.2.1")
	alice.ask(cut, "POST", "/session", `{"address":"alice","password":"parley"}`, nil)

	until(t, "the node sends its SIP clients away", func() bool {
		n.noLeaderFrom.Store(time.Now().Add(-time.Minute).UnixNano())
		return n.backend().CutOff()
	})
	hears := alice.listen(cut) // the node itself would refuse the stream
	alice.ask(cut, "POST", room+"/enter", "", nil)
	alice.ask(cut, "POST", room+"/posts", `{"key":"1","text":"elsewhere"}`, nil)
	hears("elsewhere")
}
