package node

import (
	"context"
	"strings"
	"testing"
	"time"
)

// A node that has lost its majority is not ready and says so, and is ready again when the others are back.
func TestLeaderAnswers(t *testing.T) {
	t.Parallel()
	x := newTrio(t)
	asks := func() error {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		return x.nodes[0].leaderAnswers(ctx)
	}
	const questions = 20 // far more than the events of the nodes' start that may still arrive
	before := x.nodes[0].log.Head().Offset
	for range questions {
		until(t, "the leader answers", func() bool { return asks() == nil })
	}
	if written := x.nodes[0].log.Head().Offset - before; written >= questions/2 {
		t.Errorf("%d questions wrote %d events", questions, written)
	}
	x.stop(1)
	x.stop(2)
	until(t, "nobody answers", func() bool { return asks() != nil })
	until(t, "the problem is in the status", func() bool {
		return strings.Contains(strings.Join(x.nodes[0].admin().Node().Problems, "\n"), "leader: the pool has no leader")
	})
	x.says(0, 503, "[?]clock not checked: no other node answers")
	x.nodes[1] = x.open(1)
	x.ready(1)
	until(t, "the leader answers again", func() bool { return asks() == nil })
	x.says(0, 200, "[+]clock ok")
}
