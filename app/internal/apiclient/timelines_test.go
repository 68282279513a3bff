package apiclient

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
)

var changePool = Request{Method: http.MethodPatch, Path: []string{"pool"}}

func waitingForAll(c *Client) *Client {
	c.pace.readGrace, c.pace.changeGrace = time.Hour, time.Hour
	return c
}

func TestRecoveredPoolWinsOverTheOldOne(t *testing.T) {
	for _, r := range []Request{getPool, changePool} {
		late := make(chan struct{})
		time.AfterFunc(50*time.Millisecond, func() { close(late) })
		old := &fakeNode{timeline: "0", answers: answersPool}
		recovered := &fakeNode{timeline: "7", unready: true, after: late, answers: answersPool}
		c := waitingForAll(clientOfFakes(t, old, recovered))
		c.memory.record(c.urls[0], nil)
		if err := c.Do(t.Context(), r, nil); err != nil || old.asked() != 0 || recovered.asked() != 1 {
			t.Error(r.Method, err, old, recovered)
		}
	}
}

func TestOldPoolDoesNotStandInForALeaderlessOne(t *testing.T) {
	old := &fakeNode{timeline: "0", answers: map[string]string{"status": `[{"state":"leader"}]`, "pool": "{}"}}
	recovered := &fakeNode{timeline: "7", unready: true, answers: map[string]string{"status": `[{"node":"n2"}]`}}
	c := waitingForAll(clientOfFakes(t, old, recovered))
	if all, err := c.Status(t.Context()); err != nil || hasLeader(all) {
		t.Error(all, err)
	}
	for _, r := range []Request{getPool, changePool} {
		if err := c.Do(t.Context(), r, nil); !errors.Is(err, errNotNow) {
			t.Error(r.Method, err)
		}
	}
}

func TestRememberedTimelineKeepsCommandsFromTheOldPool(t *testing.T) {
	dir := &pooldir.Pool{Dir: t.TempDir()}
	open := func(nodes ...*fakeNode) *Client {
		c := waitingForAll(clientOfFakes(t, nodes...))
		if err := c.addOtherNodes(dir, ""); err != nil {
			t.Fatal(err)
		}
		return c
	}
	mustDo(t, open(&fakeNode{timeline: "0"}, &fakeNode{timeline: "7", answers: answersPool}), 1)

	old := &fakeNode{timeline: "0", answers: answersPool}
	c := open(old, &fakeNode{timeline: "0"}, &fakeNode{hangs: true})
	c.pace.limit = 500 * time.Millisecond
	for _, r := range []Request{changePool, getPool} {
		err := c.Do(t.Context(), r, nil)
		if err == nil || !strings.Contains(err.Error(), dir.TimelineFile()) || old.asked() != 0 {
			t.Error(r.Method, err, old)
		}
	}
}

func TestNodeIsAskedForATimelineThatItsProbeLacks(t *testing.T) {
	for own, wantChanges := range map[string]int{`{"timeline":7}`: 0, `{}`: 1} {
		proxied := &fakeNode{answers: map[string]string{"node": own, "pool": "{}"}}
		direct := &fakeNode{timeline: "7", answers: answersPool}
		err := waitingForAll(clientOfFakes(t, proxied, direct)).Do(t.Context(), changePool, nil)
		if err != nil || direct.asked() != wantChanges {
			t.Error(own, err, proxied, direct)
		}
	}
}

func TestMemberInTheOldPoolStaysOutOfTheStatus(t *testing.T) {
	const status = `[{"node":"n1","state":"leader","version":"1","timeline":7},
		{"node":"n2","state":"down"}, {"node":"n3","state":"down"}]`
	says := func(own string) *fakeNode { return &fakeNode{timeline: "0", answers: map[string]string{"node": own}} }
	c := waitingForAll(clientOfFakes(t, &fakeNode{timeline: "7", answers: map[string]string{"status": status}},
		says(`{"node":"n2","version":"1","network":{"leader":"n2"}}`),
		says(`{"node":"n3","version":"1","network":{"leader":"n1"}}`), // it only lags
		says(`{"node":"n4","version":"1"}`)))
	all, err := c.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if outsiders := c.Outsiders(t.Context(), all); len(outsiders) != 3 {
		t.Error(outsiders)
	}
	if c.Complete(t.Context(), all); all[1].State != adminapi.StateDown || all[2].State == adminapi.StateDown {
		t.Error(all)
	}
}
