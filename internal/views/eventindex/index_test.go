package eventindex_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/testutil/suite"
	"parley/internal/views/eventindex"
	"parley/log/event"
	"parley/projections"
	"parley/projections/projectionstest"
)

func address(n int) event.Principal { return event.Principal(fmt.Sprintf("sip:user%02d@x.test", n)) }

func roomID(n int) event.RoomID { return event.RoomID(fmt.Sprintf("00000000-0000-4000-8000-%012d", n)) }

// randomDraft returns an event of any kind that the index tells apart. The rules would refuse many of them. Do not
// change it: the roots of TestFormatIsFrozen depend on it.
func randomDraft(random *rand.Rand) event.Draft {
	person := func() event.Principal { return address(random.IntN(1 + random.IntN(12))) }
	room := func() event.RoomID { return roomID(random.IntN(1 + random.IntN(9))) }
	d := event.Draft{Meta: event.Meta{By: person(), Room: room(), Node: "n1", Salted: random.IntN(4) > 0}}
	if random.IntN(10) == 0 {
		d.Ahead = event.Time(random.IntN(100))
	}
	created := &event.RoomCreated{Info: event.RoomInfo{Name: "a name", Direct: uint64(random.IntN(3))},
		Access: []event.Access{{Principal: person()}, {Principal: person()}, {Principal: address(20 + random.IntN(3))}}}
	searched := &event.MessageSearched{Rooms: []event.RoomID{room(), room()}[:random.IntN(3)],
		Everywhere: random.IntN(4) == 0}
	inRooms := []event.Event{
		&event.Posted{MessageID: 1, Text: "a text"}, &event.Posted{MessageID: 2}, &event.Joined{}, &event.Parted{},
		&event.MessageImported{Author: person(), PostedAt: event.Time(random.IntN(2000) - 1000), Text: "a text"},
		&event.Reacted{}, &event.Pinned{}, &event.FileUploaded{}, created, searched,
	}
	outside := []event.Event{
		&event.NodeStarted{}, &event.NodeLost{}, &event.UserCreated{User: address(30 + random.IntN(3))},
		&event.UserRenamed{User: address(40), To: address(41)}, &event.FormerAddressImported{User: address(42)},
	}
	d.Event = inRooms[random.IntN(len(inRooms))]
	if random.IntN(8) == 0 {
		d.Room, d.Event = "", outside[random.IntN(len(outside))]
	}
	if random.IntN(30) == 0 {
		d.By = ""
	}
	return d
}

func randomDrafts(random *rand.Rand, n int) []event.Draft {
	drafts := make([]event.Draft, n)
	for i := range drafts {
		drafts[i] = randomDraft(random)
	}
	return drafts
}

func byNode(e event.Event) event.Draft {
	return event.Draft{Meta: event.Meta{By: "node:n1", Node: "n1", Salted: true}, Event: e}
}

func marker() event.Draft { return byNode(&event.IndexMarked{Version: eventindex.Version}) }

func commit(at event.Offset, root eventindex.Hash) event.Draft {
	return byNode(&event.IndexCommitted{Marker: at, Root: root[:], Version: eventindex.Version})
}

// memoryLog is a log whose bytes depend only on a seed.
type memoryLog []event.Envelope

func (l memoryLog) Read(from event.Offset, most int) ([]event.Envelope, error) {
	rest := l[min(int(from-1), len(l)):]
	return rest[:min(most, len(rest))], nil
}

func (l *memoryLog) add(t testing.TB, drafts ...event.Draft) event.Offset {
	t.Helper()
	batch := event.Batch{Base: event.Offset(len(*l) + 1), At: event.Time(1000 + len(*l)), Events: drafts,
		Salts: rand.NewChaCha8([32]byte{byte(len(*l))})}
	if len(*l) > 0 {
		batch.Prev = (*l)[len(*l)-1].Chain
	}
	var linked event.Linked
	if err := linked.Link(&batch); err != nil {
		t.Fatal(err)
	}
	sealed, err := linked.Seal(new(event.Press))
	if err != nil {
		t.Fatal(err)
	}
	_, envelopes, _ := sealed.Read(1)
	*l = append(*l, envelopes...)
	return event.Offset(len(*l))
}

func randomLog(t testing.TB, entries int) memoryLog {
	var l memoryLog
	random := rand.New(rand.NewPCG(1, 2))
	for range entries {
		l.add(t, randomDrafts(random, 10)...)
	}
	return l
}

func build(t testing.TB, l eventindex.Log, at event.Offset) *eventindex.Snapshot {
	t.Helper()
	s, err := eventindex.Build(t.Context(), l, at)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func allEvents(t *testing.T, l eventindex.Log, last event.Offset) []event.Envelope {
	t.Helper()
	events, err := l.Read(1, int(last))
	if err != nil || len(events) != int(last) {
		t.Fatalf("%d of %d events: %v", len(events), last, err)
	}
	return events
}

// The roots are in the audit logs of pools, so these values must never change. They do not depend on the event codec.
func TestFormatIsFrozen(t *testing.T) {
	l := randomLog(t, 100)
	for i := range l {
		l[i].Leaf, l[i].Chain = eventindex.Hash(hash("leaf", uint64(i))), event.Chain(hash("chain", uint64(i)))
	}
	l[500].Event = &event.Unknown{Type: 999} // of a later version
	l[501].Event, l[502].Event = &event.AdminChanged{Admin: "admin:ann"}, &event.TokenIssued{Admin: "admin:ben"}
	l[503].Event = &event.FormerAddressImported{User: address(50) + event.Principal("."+roomID(1)+".parked.invalid")}
	for at, want := range map[event.Offset]string{
		1:    "6df061d98ee72f3b7fa6325e0967da809cfef4bd5acf96e435099a1c8b8defc5",
		1000: "2636c651632e7acda7aa0c3391f09624b79de961ef854b735c203231a9f4eca4",
	} {
		root := build(t, l, at).Root
		if root != newNaiveIndex(l[:at]).root() {
			t.Errorf("the root at event %d is not that of the specification", at)
		}
		if got := fmt.Sprintf("%x", root); got != want {
			t.Errorf("the root at event %d is %s, want %s", at, got, want)
		}
	}
}

// The lists of content are frozen. A new kind that writes into a room is in RoomOther, and in no list of a direct
// conversation, so an export must get it from there or say that it is not covered.
func TestWrittenKindsAreContent(t *testing.T) {
	for _, kind := range event.Kinds() {
		writes := kind.Traits().Writes == event.Yes && kind != event.KindProfileSet // that has no room
		if writes != eventindex.IsContent(kind) {
			t.Errorf("%s: Writes is %v, but the index cannot change its lists", kind, writes)
		}
	}
}

// The short proof of a barrier has only this list of the time before its period. A later kind that changes access is
// not in it, so that proof needs another source for it, and a new format.
func TestAccessChangesAreListed(t *testing.T) {
	for _, kind := range event.Kinds() {
		listed := eventindex.IsAccessChange(kind)
		if listed != slices.Contains(kindsOfList8, kind.String()) {
			t.Errorf("%s: the list 8 differs from the specification", kind)
		}
		if kind.Traits().ChangesAccess == event.Yes && !listed {
			t.Errorf("%s changes access, but the index cannot change its lists", kind)
		}
	}
}

// node runs the projection on a disk that can crash.
type node struct {
	t         *testing.T
	log       *projectionstest.Log
	disk      *vfs.MemFS
	blockSize event.Offset

	store  *projections.Store
	index  *eventindex.Index
	runner *projections.Runner
}

func newNode(t *testing.T, blockSize event.Offset) *node {
	n := &node{t: t, log: projectionstest.NewLog(t), disk: vfs.NewCrashableMem(), blockSize: blockSize}
	n.start()
	t.Cleanup(n.stop)
	return n
}

func (n *node) start() {
	var err error
	options := projections.Options{FS: n.disk, CacheBytes: 1 << 20, MaxRun: 150, SyncEvery: 5 * time.Millisecond}
	if n.store, err = projections.OpenStore("views", options); err != nil {
		n.t.Fatal(err)
	}
	n.index = eventindex.New(n.log, n.blockSize)
	if n.runner, err = n.store.Run(n.t.Context(), n.log, n.index); err != nil {
		n.t.Fatal(err)
	}
}

func (n *node) stop() {
	if err := n.store.Close(); err != nil {
		n.t.Error(err)
	}
}

func (n *node) catchUp() { projectionstest.Wait(n.t, n.runner, n.log.Head().Offset) }

func (n *node) rebuild() {
	n.catchUp()
	if err := n.runner.Rebuild(n.t.Context(), nil); err != nil {
		n.t.Fatal(err)
	}
}

// mark returns the index at a new marker.
func (n *node) mark() *eventindex.Snapshot {
	at := n.log.Add(marker())
	n.catchUp()
	s := n.index.Latest()
	if s == nil || s.Marker != at {
		n.t.Fatalf("after the marker %d the index is %+v", at, s)
	}
	return s
}

// Whatever happens to the projection, its roots and proofs are those of the specification.
func TestModel(t *testing.T) {
	for seed := range uint64(suite.Size(2, 40)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 57))
			n := newNode(t, []event.Offset{eventindex.Block, 7, 1, 64, 300}[seed%5])
			var snapshot *eventindex.Snapshot // it outlives markers and rebuilds, but not its store
			var roots uint64
			for range 40 {
				n.log.Add(randomDrafts(random, 1+random.IntN(60))...)
				switch random.IntN(10) {
				case 0:
					n.catchUp()
					n.stop()
					n.start()
					snapshot = nil
				case 1:
					crashed := n.disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 50, RNG: random})
					n.stop()
					n.disk, snapshot = crashed, nil
					n.start()
				case 2:
					n.rebuild()
				case 3, 4:
					snapshot = n.mark()
					n.log.Add(commit(snapshot.Marker, newNaiveIndex(allEvents(t, n.log, snapshot.Marker)).root()))
					roots++
				case 5: // two markers and a root in one run
					at := n.log.Add(slices.Concat([]event.Draft{marker()}, randomDrafts(random, 9))...) - 9
					n.log.Add(marker(), commit(at, newNaiveIndex(allEvents(t, n.log, at)).root()))
					roots++
				}
				if snapshot != nil && random.IntN(3) == 0 {
					checkProofs(t, random, snapshot, allEvents(t, n.log, snapshot.Marker))
				}
			}
			snapshot = n.mark()
			checkProofs(t, random, snapshot, allEvents(t, n.log, snapshot.Marker))
			if checks := n.index.Checks(); checks.Roots != roots || checks.Wrong > 0 || checks.Root != snapshot.Root {
				t.Errorf("after %d right roots: %+v", roots, checks)
			}
			got, err := eventindex.Verify(t.Context(), n.log, snapshot.Marker, func(event.Offset) {})
			if err != nil || got != roots {
				t.Errorf("Verify has compared %d of %d roots: %v", got, roots, err)
			}
		})
	}
}

// checkProofs proves random parts of some subjects, and compares what the proofs show with the naive index.
func checkProofs(t *testing.T, random *rand.Rand, s *eventindex.Snapshot, events []event.Envelope) {
	t.Helper()
	naive, prover := newNaiveIndex(events), s.Prover()
	if s.Root != naive.root() {
		t.Fatalf("the root at event %d is wrong", s.Marker)
	}
	subjects := slices.SortedFunc(maps.Keys(naive.lists), func(a, b eventindex.Subject) int {
		return strings.Compare(a.Name, b.Name)
	})
	for _, subject := range subjects {
		if random.IntN(3) > 0 {
			continue
		}
		first := event.Offset(random.IntN(len(events)))
		last, postedBefore := first+event.Offset(random.IntN(len(events))), event.Time(random.IntN(1000))
		query := eventindex.Query{
			Wanted: func(b eventindex.Bounds) bool {
				return b.First <= last && b.Last >= first || b.PostedFrom < -postedBefore
			},
			Open: func(e *event.Envelope, _ event.Time) (eventindex.Opening, error) { return openingOf(e), nil },
		}
		request := eventindex.Request{Subject: subject, Secret: random.IntN(2) == 0,
			Lists: map[eventindex.List]eventindex.Query{}}
		for _, list := range listsOfType[subject.Type] {
			if random.IntN(4) > 0 {
				request.Lists[eventindex.List(list)] = query
			}
		}
		var proof bytes.Buffer
		if err := prover.Prove(t.Context(), &proof, request); err != nil {
			t.Fatal(err)
		}
		r := proofReader{t: t, rest: proof.Bytes(), events: events}
		if r.root() != s.Root || r.subject != subject || (r.secret != nil) != (request.Secret && subject.Type == 2) {
			t.Fatalf("the proof of %s at event %d is wrong", subject, s.Marker)
		}
		for list, nodes := range r.lists {
			if _, asked := request.Lists[eventindex.List(list)]; !asked {
				t.Fatalf("list %d of %s is opened", list, subject)
			}
			for _, node := range nodes {
				naive.checkShown(t, subject, list, node, query)
			}
		}
	}
}

func openingOf(e *event.Envelope) eventindex.Opening {
	forms := []eventindex.Opening{eventindex.OpenEvent, eventindex.OpenTag, eventindex.OpenKind, eventindex.OpenBounds}
	return forms[int(e.Offset)%len(forms)]
}

func (x *naiveIndex) checkShown(t *testing.T, s eventindex.Subject, list int, node shown, query eventindex.Query) {
	t.Helper()
	events := x.lists[s][list][node.first:][:node.size]
	e, form := events[0], eventindex.Opening(node.form)
	right := form == eventindex.OpenBounds
	if query.Wanted(naiveBounds(events...)) {
		right = node.size == 1 && form == openingOf(e)
	}
	switch form {
	case eventindex.OpenBounds:
		right = right && node.bounds == naiveBounds(events...)
	case eventindex.OpenEvent:
		right = right && node.offset == e.Offset
	case eventindex.OpenKind:
		right = right && node.kind == e.Kind()
	}
	for room, secret := range x.secrets {
		tagged := bytes.Equal(node.tag, hash(0x13, secret, uint64(node.first), list, s.Name)[:16])
		right = right && (node.tag == nil || tagged == (room == naiveRoom(e)))
	}
	if !right {
		t.Fatalf("list %d of %s shows %+v for the events from %d on", list, s, node, e.Offset)
	}
}

func TestWrongRootsAreFound(t *testing.T) {
	for name, alter := range map[string]func(*event.IndexCommitted){
		"another root":    func(c *event.IndexCommitted) { c.Root[31]++ },
		"no root":         func(c *event.IndexCommitted) { c.Marker, c.Root = 1, nil },
		"no marker":       func(c *event.IndexCommitted) { c.Marker-- },
		"a later marker":  func(c *event.IndexCommitted) { c.Marker += 2 },
		"another version": func(c *event.IndexCommitted) { c.Version++ },
	} {
		t.Run(name, func(t *testing.T) {
			n := newNode(t, 64)
			n.log.Add(randomDrafts(rand.New(rand.NewPCG(1, 2)), 100)...)
			wrong := n.mark().Committed()
			alter(wrong)
			at := n.log.Add(byNode(wrong))
			for _, disturb := range []func(){func() {}, n.rebuild, func() { n.stop(); n.start() }} {
				disturb()
				n.catchUp()
				if checks := n.index.Checks(); !checks.Disputed() || checks.LastWrong.Offset != at {
					t.Fatalf("%+v", checks)
				}
			}
			last := n.log.Add(byNode(n.mark().Committed()))
			n.catchUp()
			if checks := n.index.Checks(); checks.Disputed() || checks.Wrong != 1 || checks.Roots != 2 {
				t.Errorf("after a right root: %+v", checks)
			}
			_, err := eventindex.Verify(t.Context(), n.log, last, func(event.Offset) {})
			want := fmt.Sprintf("n1 recorded the last wrong one in event %d ", at)
			if !errors.Is(err, event.ErrCorrupt) || !strings.Contains(err.Error(), want) {
				t.Errorf("Verify: %v", err)
			}
		})
	}
}

func everything(opening eventindex.Opening, lists ...eventindex.List) map[eventindex.List]eventindex.Query {
	queries := map[eventindex.List]eventindex.Query{}
	for _, list := range lists {
		queries[list] = eventindex.Query{
			Wanted: func(eventindex.Bounds) bool { return true },
			Open:   func(*event.Envelope, event.Time) (eventindex.Opening, error) { return opening, nil },
		}
	}
	return queries
}

func prove(t *testing.T, s *eventindex.Snapshot, request eventindex.Request) []byte {
	t.Helper()
	var proof bytes.Buffer
	if err := s.Prover().Prove(t.Context(), &proof, request); err != nil {
		t.Fatal(err)
	}
	return proof.Bytes()
}

func TestErasureChangesNoRootAndNoProof(t *testing.T) {
	n := newNode(t, 16)
	var removed []event.MessageRef
	for id := range uint64(100) {
		meta := event.Meta{By: address(1), Room: roomID(1), Salted: id%2 == 0}
		var message event.Event = &event.Posted{MessageID: id + 1, Text: "secret"}
		if id%3 == 0 {
			message = &event.MessageImported{MessageID: id + 1, Author: address(2), PostedAt: 5, Text: "secret"}
		}
		at := n.log.Add(event.Draft{Meta: meta, Event: message})
		removed = append(removed, event.MessageRef{MessageID: id + 1, Offset: at})
	}
	before := n.mark()
	request := eventindex.Request{Subject: eventindex.Room(roomID(1)),
		Lists: everything(eventindex.OpenEvent, eventindex.RoomContent)}
	proof := prove(t, before, request)
	removal := event.Draft{Meta: event.Meta{Room: roomID(1)}, Event: &event.MessagesRemoved{Messages: removed}}
	last := n.log.Add(byNode(before.Committed()), removal)
	if erased, err := n.log.Erase(t.Context(), last); err != nil || erased != len(removed) {
		t.Fatalf("%d texts are erased: %v", erased, err)
	}
	n.rebuild()
	if checks := n.index.Checks(); checks.Roots != 1 || checks.Wrong > 0 {
		t.Errorf("after a rebuild: %+v", checks)
	}
	if !bytes.Equal(proof, prove(t, before, request)) {
		t.Error("the proof has changed")
	}
}

// A proof has no name of another subject, no hash of the audit log, and no value in common with the proof of another
// subject about the same events.
func TestProofsRevealNothingElse(t *testing.T) {
	l := randomLog(t, 30)
	s := build(t, l, event.Offset(len(l)))
	proofOf := func(person int) []byte {
		return prove(t, s, eventindex.Request{Subject: eventindex.Address(address(person)),
			Lists: everything(eventindex.OpenKind, eventindex.Acts, eventindex.Authored, eventindex.DirectContent)})
	}
	proof := proofOf(0)
	if bytes.Count(proof, []byte("sip:")) != 1 || bytes.Contains(proof, []byte("-4000-")) {
		t.Error("the proof names other subjects")
	}
	for i := range l {
		record := l[i].RecordHash()
		for _, value := range [][]byte{l[i].Chain[:16], l[i].Leaf[:16], record[:16]} {
			if bytes.Contains(proof, value) {
				t.Fatalf("the proof has a hash of event %d", i+1)
			}
		}
	}
	const mostOfPath, value = 1 + 8*33, 24 // longer than the numbers that two items can share
	for person := 1; person < 6; person++ {
		other := proofOf(person)
		for at := len(address(0)); at < len(other)-mostOfPath; at++ {
			if bytes.Contains(proof, other[at:at+value]) {
				t.Fatalf("the proof of %s has the same bytes at %d", address(person), at)
			}
		}
	}
}

// countingLog counts the events that are read.
type countingLog struct {
	memoryLog
	read int
}

func (l *countingLog) Read(from event.Offset, most int) ([]event.Envelope, error) {
	run, err := l.memoryLog.Read(from, most)
	l.read += len(run)
	return run, err
}

func TestProofCostsWhatItShows(t *testing.T) {
	l := &countingLog{memoryLog: randomLog(t, 2000)}
	s := build(t, l, 20_000)
	l.read = 0
	query := everything(eventindex.OpenEvent, eventindex.AllEvents)[eventindex.AllEvents]
	query.Wanted = func(b eventindex.Bounds) bool { return b.First <= 9_010 && b.Last > 9_000 }
	proof := prove(t, s, eventindex.Request{Subject: eventindex.Pool(),
		Lists: map[eventindex.List]eventindex.Query{eventindex.AllEvents: query}})
	if l.read > 128 || len(proof) > 5000 {
		t.Errorf("10 of 20,000 events need %d reads and %d bytes", l.read, len(proof))
	}
}

func TestProveFailsClosed(t *testing.T) {
	l := randomLog(t, 30)
	s := build(t, l, 299)
	var proof bytes.Buffer
	err := s.Prover().Prove(t.Context(), &proof, eventindex.Request{Subject: eventindex.Address("sip:nobody@x.test")})
	if !errors.Is(err, eventindex.ErrNoSubject) || proof.Len() > 0 || !s.Has(eventindex.Address(address(41))) {
		t.Errorf("an unknown address: %d bytes, %v", proof.Len(), err)
	}
	request := eventindex.Request{Subject: eventindex.Pool(), Lists: everything(eventindex.OpenTag, eventindex.Acts)}
	if err := s.Prover().Prove(t.Context(), io.Discard, request); err == nil {
		t.Error("the pool has the list of an address")
	}
	request.Lists = everything(eventindex.OpenTag, eventindex.AllEvents)
	for _, i := range []int{0, 100, 298} { // in a chunk, and the last tree of one item
		l[i].At++
		if err := s.Prover().Prove(t.Context(), io.Discard, request); !errors.Is(err, event.ErrCorrupt) {
			t.Errorf("the index differs from event %d: %v", i+1, err)
		}
		l[i].At--
	}
}

// BenchmarkProjection applies joins of many people in many rooms, and reports the bytes that stay for each event.
func BenchmarkProjection(b *testing.B) {
	b.Run("small", func(b *testing.B) { benchmarkProjection(b, 3000, 1400) })
	b.Run("largest", func(b *testing.B) { benchmarkProjection(b, 76_000, 33_000) })
}

func benchmarkProjection(b *testing.B, people, rooms int) {
	const events = 4 * eventindex.Block
	random := rand.New(rand.NewPCG(1, 2))
	l := projectionstest.NewLog(b)
	for l.Appended() < events {
		person, drafts := random.IntN(people), make([]event.Draft, 64)
		for i := range drafts {
			meta := event.Meta{By: address(person + i/16), Room: roomID(random.IntN(rooms)), Salted: true}
			drafts[i] = event.Draft{Meta: meta, Event: &event.Joined{}}
		}
		l.Add(drafts...)
	}
	last := l.Add(marker())
	for b.Loop() {
		store, err := projections.OpenStore("views", projections.Options{FS: vfs.NewMem()})
		if err != nil {
			b.Fatal(err)
		}
		index := &measured{Index: eventindex.New(l, eventindex.Block)}
		runner, err := store.Run(b.Context(), l, index)
		if err != nil {
			b.Fatal(err)
		}
		if err := runner.WaitFor(b.Context(), last); err != nil {
			b.Fatal(err)
		}
		size := 0
		err = index.rows.Scan(nil, nil, func(key, value []byte) bool {
			size += len(key) + len(value)
			return true
		})
		if err := errors.Join(err, store.Close()); err != nil {
			b.Fatal(err)
		}
		b.ReportMetric(float64(size)/events, "bytes/event")
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/events, "ns/event")
}

// measured gives a benchmark the rows of the projection.
type measured struct {
	*eventindex.Index
	rows projections.Reader
}

func (m *measured) Load(rows projections.Reader, at event.Offset) error {
	m.rows = rows
	return m.Index.Load(rows, at)
}
