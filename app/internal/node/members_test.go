package node

import (
	"bytes"
	"log/slog"
	"strings"
	"sync"
	"testing"
)

// lines is a log that can be read while it is written.
type lines struct {
	mu  sync.Mutex
	buf bytes.Buffer
}

func (l *lines) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.buf.Write(b)
}

func (l *lines) count(text string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Count(l.buf.String(), text)
}

func (x *trio) settled(i int) bool { _, ok := x.nodes[i].raft.Presence(); return ok }

// A node that is down is named by all others, in their health and once in their logs, until it is back.
func TestNodeDown(t *testing.T) {
	t.Parallel()
	x := newTrio(t)
	logs := []*lines{{}, {}}
	for i, l := range logs { // restarted, to see their logs
		x.stop(i)
		x.log = slog.New(slog.NewTextHandler(l, nil))
		x.nodes[i] = x.open(i)
		x.ready(i)
	}
	says := func(i int) string {
		if err := x.nodes[i].members.CheckNodes(); err != nil {
			return err.Error()
		}
		return ""
	}
	until(t, "all answer", func() bool {
		return x.settled(0) && x.settled(1) && says(0) == "" && says(1) == ""
	})
	x.stop(2)
	for i := range logs {
		until(t, "the node that is down is named", func() bool {
			return strings.HasPrefix(says(i), "n3 does not answer") && strings.HasSuffix(says(i), "if one more voter fails, posts wait")
		})
		until(t, "it is in the log", func() bool { return logs[i].count(`"a node does not answer"`) == 1 })
	}
	x.nodes[2] = x.open(2)
	x.ready(2)
	for i := range logs {
		until(t, "it is back", func() bool { return says(i) == "" && logs[i].count(`"a node answers again" member=n3`) == 1 })
		if n := logs[i].count(`"a node does not answer" member=n3`); n != 1 {
			t.Errorf("n%d said %d times that n3 does not answer", i+1, n)
		}
	}
}
