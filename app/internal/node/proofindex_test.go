package node

import (
	"bytes"
	"errors"
	"io"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/admin/adminapi"
	"parley/internal/testutil/released"
	"parley/internal/testutil/suite"
	"parley/internal/views/eventindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin"
	"parley/webfront/ops"
)

// commitIndex commits a root through a node, and waits until all running nodes have checked it.
func (x *trio) commitIndex(i int) {
	x.t.Helper()
	var committed event.Offset
	until(x.t, "a root is committed", func() bool {
		var err error
		_, committed, err = x.nodes[i].agent.CommitIndex(x.t.Context())
		if err != nil && !errors.Is(err, chat.ErrUnavailable) {
			x.t.Fatal(err)
		}
		return err == nil
	})
	run, err := x.nodes[i].log.Read(committed, 1)
	if err != nil || len(run) == 0 || run[0].Kind() != event.KindIndexCommitted {
		x.t.Fatalf("event %d is %+v: %v", committed, run, err)
	}
	for _, n := range x.nodes {
		if n == nil {
			continue
		}
		if err := n.views.ProofIndex.WaitFor(x.t.Context(), committed); err != nil {
			x.t.Fatal(err)
		}
	}
}

// warnsOfRoot reports whether a node is ready, and warns of a wrong root.
func (n *Node) warnsOfRoot() bool {
	w := httptest.NewRecorder()
	ops.Handler(prometheus.NewRegistry(), n.checks()).ServeHTTP(w, httptest.NewRequest("GET", "/readyz?verbose", nil))
	return w.Code == 200 && strings.Contains(w.Body.String(), "[!]proof-index")
}

// dropFromIndex deletes the lists of an address from the index of a stopped node.
func dropFromIndex(t *testing.T, data, address string) {
	t.Helper()
	db, err := pebble.Open(filepath.Join(data, "views"), &pebble.Options{Logger: quiet{}})
	if err != nil {
		t.Fatal(err)
	}
	it, err := db.NewIter(nil)
	if err != nil {
		t.Fatal(err)
	}
	b := db.NewBatch()
	for it.First(); it.Valid(); it.Next() {
		if bytes.Contains(it.Key(), []byte(eventindex.Name)) && bytes.HasSuffix(it.Key(), []byte(address)) {
			err = errors.Join(err, b.Delete(it.Key(), nil))
		}
	}
	if b.Count() == 0 {
		t.Fatalf("the index has no row of %s", address)
	}
	if err := errors.Join(err, it.Close(), b.Commit(pebble.Sync), db.Close()); err != nil {
		t.Fatal(err)
	}
}

// A leader whose index lacks somebody's events commits a root. Its followers warn and make no proofs, the leader is
// quarantined, and the next leader commits a right root. The wrong one stays for `log verify` to find.
func TestFollowersCatchAWrongIndex(t *testing.T) {
	t.Parallel()
	x := newTrio(t)
	x.write(0, "frank")
	for i := range x.nodes {
		x.commitIndex(i)
	}
	verify := func(n *Node) (adminapi.VerifyResult, error) {
		return admin.Verify(t.Context(), n.log, n.log.Head().Offset, 0, 0, nil)
	}
	for i, n := range x.nodes {
		if checks := n.views.ProofIndex.Rows.Checks(); checks.Roots < 3 || checks.Wrong > 0 || n.warnsOfRoot() {
			t.Fatalf("node %d: %+v", i+1, checks)
		}
	}
	if result, err := verify(x.nodes[0]); err != nil || result.IndexRoots < 3 {
		t.Fatalf("log verify: %+v, %v", result, err)
	}

	x.stop(2)
	dropFromIndex(t, x.cfg[2].Data, "admin:test")
	x.nodes[2] = x.open(2)
	x.ready(2)
	until(t, "the wrong node leads", func() bool {
		for _, n := range x.nodes[:2] {
			if n.raft.IsLeader() {
				_ = n.raft.Transfer(t.Context(), "n3") // a failure is repeated
			}
		}
		return x.nodes[2].raft.IsLeader()
	})
	x.commitIndex(2)
	followers := x.nodes[:2]
	for i, n := range followers {
		until(t, "a follower warns", n.warnsOfRoot)
		_, _, err := n.agent.CommitIndex(t.Context())
		if !errors.Is(err, chat.ErrConflict) || !strings.Contains(err.Error(), "that n3 recorded") {
			t.Errorf("node %d makes proofs: %v", i+1, err)
		}
	}

	x.nodes[2].compares()
	x.quarantined(2, "verifiable index of n3")
	for _, n := range followers {
		n.compares()
	}
	disputes := func(n *Node) bool { return n.views.ProofIndex.Rows.Checks().Disputed() }
	until(t, "the next leader commits a right root", func() bool {
		for _, n := range followers {
			if !n.raft.IsLeader() {
				continue
			}
			err := n.commitIndexRoot(t.Context())
			if err != nil && !errors.Is(err, chat.ErrUnavailable) {
				t.Fatal(err)
			}
		}
		return !slices.ContainsFunc(followers, disputes)
	})
	x.commitIndex(0)
	until(t, "the warning stays", followers[0].warnsOfRoot)
	if _, err := verify(followers[1]); !errors.Is(err, eventindex.ErrWrongRoot) {
		t.Errorf("log verify: %v", err)
	}
}

// The first root of a pool of release 0.1 covers the earlier events.
func TestStoredEventsAreIndexed(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	x := newTimeTravel(t)
	x.stop(0)
	x.cfg[0].Data, x.cfg[0].Backup.Dir = released.Unpack(t, t.TempDir()), t.TempDir()
	x.start()
	n := x.nodes[0]
	snapshot, _, err := n.agent.CommitIndex(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	posts := 0
	oldPosts := eventindex.Query{
		Wanted: func(b eventindex.Bounds) bool { return b.First <= released.Events },
		Open: func(e *event.Envelope, _ event.Time) (eventindex.Opening, error) {
			if e.Kind() == event.KindPosted {
				posts++
			}
			return eventindex.OpenEvent, nil
		},
	}
	request := eventindex.Request{Subject: eventindex.Pool(),
		Lists: map[eventindex.List]eventindex.Query{eventindex.AllEvents: oldPosts}}
	if err := snapshot.Prover().Prove(t.Context(), io.Discard, request); err != nil || posts != released.Posts {
		t.Errorf("the proof has %d of %d posts: %v", posts, released.Posts, err)
	}
	result, err := admin.Verify(t.Context(), n.log, n.log.Head().Offset, 0, 0, nil)
	if err != nil || result.IndexRoots == 0 {
		t.Errorf("log verify: %+v, %v", result, err)
	}
}
