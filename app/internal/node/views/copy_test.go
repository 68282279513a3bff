package views

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io/fs"
	"iter"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"parley/app/internal/datadir"
	"parley/internal/admin/adminapi"
	"parley/internal/base/wait"
	"parley/internal/version"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/projections/projectionstest"
	"parley/projections/state"
)

// testNode has the views of a node, and its server log.
type testNode struct {
	*Views
	events *projectionstest.Log
	data   string

	mu      sync.Mutex
	lines   strings.Builder
	applied int // events that the room state has read from the log
}

func (n *testNode) Write(b []byte) (int, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.lines.Write(b)
}

func (n *testNode) wantLine(t *testing.T, text string) {
	t.Helper()
	n.mu.Lock()
	defer n.mu.Unlock()
	if !strings.Contains(n.lines.String(), text) {
		t.Errorf("the server log lacks %q:\n%s", text, &n.lines)
	}
}

func (n *testNode) replayed() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.applied
}

func openTestNode(t *testing.T, l *projectionstest.Log, data string) *testNode {
	t.Helper()
	n := &testNode{events: l, data: data}
	count := func(run []event.Envelope, _, _ *chat.State) {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.applied += len(run)
	}
	var err error
	if n.Views, err = Open(t.Context(), data, l.Log, slog.New(slog.NewTextHandler(n, nil)), nil, count); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close() })
	return n
}

func (n *testNode) awaitLog(t *testing.T) {
	t.Helper()
	for _, r := range n.with(0) {
		projectionstest.Wait(t, r, n.events.Head().Offset)
	}
}

func livingPeer(t *testing.T) *testNode {
	t.Helper()
	l := projectionstest.NewLog(t)
	projectionstest.NewLife(l, 1).Until(500)
	peer := openTestNode(t, l, t.TempDir())
	peer.awaitLog(t)
	return peer
}

type roundTrip func(*http.Request) *http.Response

func (f roundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return f(r), nil }

// tampering changes the answer of a peer.
type tampering func(path string, answer *httptest.ResponseRecorder)

var thePeer = adminapi.Member{ID: "n2", HTTPS: "n2.test"}

// copierOf returns a copier that calls the routes of a peer directly.
func (n *testNode) copierOf(peer *testNode, objection error, tamper tampering) *Copier {
	mux := http.NewServeMux()
	peer.ServeCopies(mux, func() error { return objection })
	client := &http.Client{Transport: roundTrip(func(r *http.Request) *http.Response {
		r.TLS = &tls.ConnectionState{VerifiedChains: [][]*x509.Certificate{nil}}
		answer := httptest.NewRecorder()
		mux.ServeHTTP(answer, r)
		tamper(r.URL.Path, answer)
		return &http.Response{StatusCode: answer.Code, Status: http.StatusText(answer.Code), Body: answer.Result().Body}
	})}
	return &Copier{Views: n.Views, Search: n.Search, Log: n.log, State: n.State, Ahead: 1, Logger: n.logger,
		Client: func(event.NodeID) *http.Client { return client }}
}

// join starts a node with an empty disk. Its log arrives when it asks for rows, and otherwise afterwards.
func join(t *testing.T, from *projectionstest.Log, peer *testNode, objection error, tamper tampering) *testNode {
	t.Helper()
	n := openTestNode(t, projectionstest.NewLog(t), t.TempDir())
	projectionstest.Copy(t, from, n.events)
	arrive := func() {
		if _, err := n.events.Commit(n.events.LastIndex()); err != nil {
			t.Error(err)
		}
	}
	c := n.copierOf(peer, objection, func(path string, answer *httptest.ResponseRecorder) {
		if strings.HasPrefix(path, rowsPath) {
			arrive()
		}
		if tamper != nil {
			tamper(path, answer)
		}
	})
	c.copyIfBehind(t.Context(), t.Context(), thePeer, 0)
	arrive()
	n.awaitLog(t)
	c.copyIfBehind(t.Context(), t.Context(), thePeer, 0)
	c.WhenReady(t.Context(), []adminapi.Member{thePeer})
	return n
}

func TestNewNodeCopiesAndThenChecks(t *testing.T) {
	peer := livingPeer(t)
	if err := peer.Snapshots.Take(peer.State()); err != nil {
		t.Fatal(err)
	}
	n := join(t, peer.events, peer, nil, nil)
	if n.replayed() != 0 || n.State().Hash() != peer.State().Hash() {
		t.Errorf("the node has replayed %d events, or its state differs", n.replayed())
	}
	n.wantLine(t, "state, history, merkle, files, mentions, receipts, traces, postings, threads, reviews")
	if got, want := n.Snapshots.Offsets(), peer.Snapshots.Offsets(); !slices.Equal(got, want) {
		t.Errorf("it has the snapshots %v, want %v", got, want)
	}

	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	n = openTestNode(t, n.events, n.data)
	if !n.StateIsCopied() || n.Rooms.Offset() != peer.Rooms.Offset() {
		t.Fatal("a restart has forgotten the copy, or that it is one")
	}
	n.FinishCopies(t.Context(), func() {})
	n.wantLine(t, "the copied room state agrees with the log")
	left, err := filepath.Glob(filepath.Join(n.data, datadir.Views, "copy-*"))
	if n.HasCopies() || len(left) > 0 || err != nil {
		t.Errorf("after the check there are %v, %v", left, err)
	}
}

func TestNodeWithoutAGoodCopyReadsItsLog(t *testing.T) {
	peer := livingPeer(t)
	rows := func(change func(*bytes.Buffer)) tampering {
		return func(path string, answer *httptest.ResponseRecorder) {
			if strings.HasPrefix(path, rowsPath) {
				change(answer.Body)
			}
		}
	}
	foreign := projectionstest.NewLog(t)
	projectionstest.NewLife(foreign, 2).Until(600)
	for name, c := range map[string]struct {
		log       *projectionstest.Log
		objection error
		tamper    tampering
		line      string
	}{
		"damaged":     {peer.events, nil, rows(func(b *bytes.Buffer) { b.Bytes()[b.Len()/2] ^= 1 }), "was refused"},
		"truncated":   {peer.events, nil, rows(func(b *bytes.Buffer) { b.Truncate(b.Len() - 1) }), "is incomplete"},
		"another log": {foreign, nil, nil, "made from a log with another event"},
		"differing":   {peer.events, errors.New("it differs from n3"), nil, "it differs from n3"},
		"another release": {peer.events, nil, func(_ string, a *httptest.ResponseRecorder) {
			a.Body = bytes.NewBufferString(strings.Replace(a.Body.String(), version.Number, "9.9.9", 1))
		}, "it runs release 9.9.9"},
	} {
		t.Run(name, func(t *testing.T) {
			n := join(t, c.log, peer, c.objection, c.tamper)
			n.wantLine(t, c.line)
			if want := int(c.log.Head().Offset); n.replayed() != want {
				t.Errorf("the node has replayed %d events, want %d", n.replayed(), want)
			}
		})
	}
}

// wrongState returns a room state at an offset of a log, in which all accounts have another name.
func wrongState(t *testing.T, l *projectionstest.Log, at event.Offset) *chat.State {
	t.Helper()
	events, err := l.Read(1, 1000)
	if err != nil {
		t.Fatal(err)
	}
	wrong := chat.NewState()
	for _, e := range events[:at] {
		if created, ok := e.Event.(*event.UserCreated); ok {
			changed := *created
			changed.Info.DisplayName = "Mallory"
			e.Event = &changed
		}
		if err := wrong.Fold(e, nil); err != nil {
			t.Fatal(err)
		}
	}
	return wrong
}

// seededPeer returns a node whose projection has given rows at the end of a log.
func seededPeer(
	t *testing.T, l *projectionstest.Log, p projections.Projection, rows iter.Seq2[[]byte, []byte],
) *testNode {
	t.Helper()
	data := t.TempDir()
	store, err := projections.OpenStore(filepath.Join(data, datadir.Views), projections.Options{})
	if err != nil {
		t.Fatal(err)
	}
	err = store.Seed(p, l.Head().Offset, l.Head().Chain, rows)
	if err := errors.Join(err, store.Close()); err != nil {
		t.Fatal(err)
	}
	peer := openTestNode(t, l, data)
	peer.awaitLog(t)
	return peer
}

// messages returns how many messages the history has.
func (n *testNode) messages(t *testing.T) (count int) {
	t.Helper()
	for room := range n.State().Rooms() {
		found, err := n.Messages.Rows.Messages(room.ID, 1, 1000)
		if err != nil {
			t.Fatal(err)
		}
		count += len(found)
	}
	return count
}

// A right room state says nothing about the other rows and the snapshots of the same node.
func TestWrongRowsAndSnapshotsAreReplaced(t *testing.T) {
	healthy := livingPeer(t)
	peer := seededPeer(t, healthy.events, history.New(), func(func(key, value []byte) bool) {})
	wrong := wrongState(t, healthy.events, 300)
	if err := peer.Snapshots.Take(wrong); err != nil {
		t.Fatal(err)
	}
	n := join(t, peer.events, peer, nil, nil)
	snapshot := func() *chat.State {
		s, err := n.Snapshots.Before(t.Context(), wrong.Offset())
		if s == nil {
			t.Fatal("there is no snapshot: ", err)
		}
		return s
	}
	copied := snapshot().Hash()
	if s, err := n.CheckedSnapshot(t.Context(), wrong.Offset()); s != nil || err != nil {
		t.Errorf("evidence may begin at the unchecked snapshot: %v", err)
	}
	if n.messages(t) != 0 || !n.HasCopies() {
		t.Fatal("the empty history was not copied")
	}

	n.FinishCopies(t.Context(), func() {})
	n.wantLine(t, "the copied room state agrees with the log")
	if got, want := n.messages(t), healthy.messages(t); got != want || want == 0 || n.HasCopies() {
		t.Errorf("the history has %d messages, want %d", got, want)
	}
	if s, err := n.CheckedSnapshot(t.Context(), wrong.Offset()); s == nil {
		t.Errorf("evidence cannot begin at the checked snapshot: %v", err)
	}
	if replaced := snapshot(); replaced.Hash() == copied || replaced.Offset() != wrong.Offset() {
		t.Errorf("the wrong snapshot was not replaced: there is one at event %d", replaced.Offset())
	}
}

func TestOnlyCopiesAreRebuiltAndAFailureIsReported(t *testing.T) {
	n := livingPeer(t)
	if err := n.borrowed[n.Tree.Name()].set(); err != nil {
		t.Fatal(err)
	}
	n.FinishCopies(t.Context(), func() {})
	n.wantLine(t, "projection=merkle")
	n.mu.Lock()
	rebuilt := strings.Count(n.lines.String(), "the projection was rebuilt")
	n.mu.Unlock()
	if rebuilt != 1 || n.HasCopies() {
		t.Errorf("%d projections were rebuilt", rebuilt)
	}

	if err := errors.Join(n.borrowed[n.Tree.Name()].set(), n.Tree.Close()); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	var finishing sync.WaitGroup
	finishing.Go(func() { n.FinishCopies(ctx, func() {}) })
	for n.CopiesProblem() == nil {
		if err := wait.Moment(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	cancel()
	finishing.Wait()
	if !n.HasCopies() {
		t.Error("a copy that was not rebuilt counts as the node's own work")
	}
}

// A copy of a wrong state is intact, and belongs to the log. Only reading the log reveals it.
func TestWrongCopyIsReplaced(t *testing.T) {
	healthy := livingPeer(t)
	wrong := wrongState(t, healthy.events, healthy.events.Head().Offset)
	peer := seededPeer(t, healthy.events, state.New(), wrong.Rows())
	if err := peer.Snapshots.Take(peer.State()); err != nil {
		t.Fatal(err)
	}

	n := join(t, peer.events, peer, nil, nil)
	if n.State().Hash() != wrong.Hash() || !n.StateIsCopied() {
		t.Fatal("the wrong state was not copied")
	}
	n.FinishCopies(t.Context(), func() {})
	n.wantLine(t, "differs from the log")
	if n.StateRebuilds() != 1 {
		t.Errorf("%d rebuilds of the room state were counted", n.StateRebuilds())
	}
	if n.State().Hash() != healthy.State().Hash() || n.StateIsCopied() || len(n.Snapshots.Offsets()) > 0 {
		t.Errorf("the node has kept the wrong state, or the snapshots %v", n.Snapshots.Offsets())
	}
}

func TestWrongCopiesAreNotPassedOn(t *testing.T) {
	peer := livingPeer(t)
	if err := peer.wrong.set(); err != nil {
		t.Fatal(err)
	}
	n := join(t, peer.events, peer, nil, nil)
	n.wantLine(t, "it is replacing wrong copies")
	if n.StateIsCopied() {
		t.Error("the node has copied")
	}
}

// The peer is behind: it has a message and a topic that the log of the new node has erased.
func TestCopyBringsNoErasedTextBack(t *testing.T) {
	const message, topic = "Zq7xK9vWm3Lp0RtYb8NcHs5D", "Jf4uG1eXo6AiQw2EzVn9MkTd" // they do not compress
	l := projectionstest.NewLog(t)
	life := projectionstest.NewLife(l, 1)
	const room = "00000000-0000-4000-8000-0000000000aa"
	info := event.RoomInfo{Name: "Deal", Topic: topic, Privacy: event.PrivacyOpen}
	for c := range life.State.Categories() {
		info.Category = c.ID
	}
	meta := event.Meta{Room: room, By: "sip:user0@contoso.test", Salted: true}
	created := l.Add(event.Draft{Meta: meta, Event: &event.RoomCreated{Info: info}})
	posted := l.Add(event.Draft{Meta: meta, Event: &event.Posted{MessageID: 1, Text: message}})
	behind := projectionstest.NewLog(t)
	projectionstest.Copy(t, l, behind)
	if _, err := behind.Commit(behind.LastIndex()); err != nil {
		t.Fatal(err)
	}
	peer := openTestNode(t, behind, t.TempDir())
	peer.awaitLog(t)
	if err := peer.Snapshots.Take(peer.State()); err != nil {
		t.Fatal(err)
	}
	removed := []event.MessageRef{{MessageID: 1, Offset: posted}}
	end := l.Add(
		event.Draft{Meta: meta, Event: &event.MessagesRemoved{Messages: removed}},
		event.Draft{Meta: meta, Event: &event.RoomRemoved{}},
		event.Draft{Meta: meta, Event: &event.TextsErased{Events: []event.Offset{created}}})
	if erased, err := l.Erase(t.Context(), end); erased != 2 || err != nil {
		t.Fatalf("%d texts were erased: %v", erased, err)
	}

	n := join(t, l, peer, nil, nil)
	if n.replayed() != 3 || len(n.Snapshots.Offsets()) != 1 || len(n.filesWith(t, message)) == 0 {
		t.Fatalf("the node has not copied: it has replayed %d events", n.replayed())
	}
	n.FinishCopies(t.Context(), func() {})
	if found := append(n.filesWith(t, message), n.filesWith(t, topic)...); len(found) > 0 {
		t.Errorf("erased texts are in %v", found)
	}
}

func (n *testNode) filesWith(t *testing.T, text string) (found []string) {
	t.Helper()
	err := filepath.WalkDir(filepath.Join(n.data, datadir.Views), func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		content, err := os.ReadFile(name)
		if bytes.Contains(content, []byte(text)) {
			found = append(found, d.Name())
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func TestStartingNodeSaysHowFarItIs(t *testing.T) {
	n := openTestNode(t, projectionstest.NewLog(t), t.TempDir())
	n.steps.expect(50_000)
	n.measureLags()
	if got, want := n.Behind(), "it is receiving the audit log: 0 of 50000 events"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	body := n.steps.counting("history", bytes.NewReader(make([]byte, 4096)), 1<<20)
	if _, err := body.Read(make([]byte, 2048)); err != nil {
		t.Fatal(err)
	}
	n.measureLags()
	status := n.Status("n1")
	if got, want := status[0].Progress.String(), "catching up: 0 of 50000 events"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if got, want := status[1].Progress.String(), "copying: 2 of 1024 KiB"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
