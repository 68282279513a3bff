package cli

import (
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
)

func TestView(t *testing.T) {
	at := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	before := frame{Time: at, Nodes: []adminapi.NodeStatus{{Node: "n1", Committed: 100}}}
	v := frame{Time: at.Add(2 * time.Second), Nodes: []adminapi.NodeStatus{
		{Node: "n1", State: adminapi.StateLeader, Committed: 300, Version: "0.2", Sessions: 7, Clients: 3},
		{Node: "n2", State: adminapi.StateVoter, Committed: 290, Lag: 10, Version: "0.2", Drained: true, Problems: []string{"disk: 95 % full\x1b[2J"}}},
		Feeds: []adminapi.FeedStatus{{Feed: "archive", State: "failing", Owner: "n1", Backlog: 40, OldestAgeSeconds: 61.2, LastError: "no such\ndirectory"}}}.after(before)
	got, err := v.text()
	want := `12:00:02   leader n1   100 events/s   300 events
! n2: disk: 95 % full [2J
! feed archive: no such directory

NODE  STATE          LAG  SESSIONS  CLIENTS  VERSION
n1    leader         0    7         3        0.2
n2    voter,drained  10   0         0        0.2

FEED     STATE    OWNER  BACKLOG  OLDEST
archive  failing  n1     40       1m1s
`
	if err != nil || got != want {
		t.Errorf("%v\ngot:\n%s\nwant:\n%s", err, got, want)
	}

	lost := frame{Time: at.Add(4 * time.Second), Error: "no node answers"}.after(v)
	if got, _ := lost.text(); got != "12:00:04\n! no node answers\n" {
		t.Errorf("got %q", got)
	}
	if back := v.after(lost); back.Rate != 0 {
		t.Errorf("%f events a second while nobody has counted", back.Rate)
	}

	// A small terminal shows the beginning.
	if got := fitted(want, 10, 3); got != "12:00:02 …\x1b[K\n! n2: dis…\x1b[K\n" {
		t.Errorf("fitted: %q", strings.ReplaceAll(got, "\x1b", "ESC"))
	}
}
