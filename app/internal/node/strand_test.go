package node

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

// A node whose data directory was removed or exchanged says so and what to do, and its disk counts for nothing: with one
// other node it is no majority.
func TestDataGone(t *testing.T) {
	t.Parallel()
	x := newTrio(t)
	x.write(0, "before")
	leader := 0
	until(t, "somebody leads", func() bool {
		for i, n := range x.nodes {
			if n.raft.IsLeader() {
				leader = i
				return true
			}
		}
		return false
	})
	gone, third := (leader+1)%3, (leader+2)%3
	dir := x.cfg[gone].Data
	if err := os.Rename(dir, dir+".old"); err != nil {
		t.Fatal(err)
	}
	x.stop(third)
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
	defer cancel()
	_, err := x.nodes[leader].Do(ctx, chat.Request{Origin: chat.Origin{By: "admin:test", Trusted: true},
		Command: &chat.CreateUser{User: "sip:lost@contoso.test", Info: event.UserInfo{Enabled: true}}})
	if err == nil {
		t.Error("a command was acknowledged that only one disk has")
	}
	until(t, "the node says it", func() bool {
		st := x.nodes[gone].admin().Node()
		return !st.Ready && len(st.Problems) == 1 && strings.Contains(st.Problems[0], "data: the data directory "+dir+" was removed or exchanged")
	})

	// Started with its own directory, it belongs to the pool again.
	x.stop(gone)
	if err := os.Rename(dir+".old", dir); err != nil {
		t.Fatal(err)
	}
	x.nodes[gone] = x.open(gone)
	x.ready(gone)
	x.nodes[third] = x.open(third)
	x.write(gone, "after")
}
