//go:build !race

// The race detector changes what is allocated.

package chat

import (
	"encoding/binary"
	"fmt"
	"runtime"
	"testing"

	"parley/log/event"
	"parley/projections/internal/table"
)

// discardingSaver lends its buffer, like the saver of a node.
type discardingSaver struct{ buffer table.Buffer }

func (*discardingSaver) Set(_, _ []byte)            {}
func (*discardingSaver) Delete([]byte)              {}
func (d *discardingSaver) RowBuffer() *table.Buffer { return &d.buffer }

// signInWave returns the events with which each user signs in by SIP, joins 16 rooms and receives a message in four.
func signInWave(s *State, users, rooms int) (wave []event.Envelope) {
	add := func(command int, meta event.Meta, e event.Event) {
		binary.BigEndian.PutUint64(meta.Command[:], uint64(command))
		offset := s.Offset() + event.Offset(len(wave)+1)
		wave = append(wave, event.Envelope{Offset: offset, At: s.At(), Meta: meta, Event: e})
	}
	for n := range users {
		u := n * 7919 % users
		meta, endpoint := event.Meta{By: benchUser(u), Node: "n1"}, event.Endpoint(fmt.Sprint("the desk of ", u))
		add(2*n+1, meta, &event.SignedIn{SignIn: SignInIDOf(uint64(u)), Door: event.DoorSIP, Scheme: "digest/tls",
			Endpoint: endpoint, Address: fmt.Sprint("192.0.2.100:", u), Client: fmt.Sprint("a softphone, build ", u)})
		for i := range 16 {
			meta.Room = benchRoom(i) // two rooms are for everybody
			if i >= 2 {
				meta.Room = benchRoom(2 + (u*7+i*1373)%(rooms-2))
			}
			add(2*n+2, meta, &event.Joined{Endpoint: endpoint, Incarnation: 1})
			if i < 4 {
				add(0, meta, &event.Received{Users: []event.Principal{meta.By}, Receipt: event.Receipt{Next: 1}})
			}
		}
	}
	return wave
}

// foldInRuns folds like a node, which takes a snapshot after each run of events.
func foldInRuns(tb testing.TB, s *State, events []event.Envelope) {
	save := new(discardingSaver)
	for i, e := range events {
		if err := s.Fold(e, save); err != nil {
			tb.Fatal(err)
		}
		if i%256 == 0 {
			s.Clone()
		}
	}
}

// measureSignIns returns what a sign-in of the wave allocates, and how many bytes and objects of that stay.
func measureSignIns(tb testing.TB, s *State, users, rooms int) (allocated, size, objects float64) {
	var before, prepared, after runtime.MemStats
	runtime.GC()
	runtime.GC() // for what was in a sync.Pool
	runtime.ReadMemStats(&before)
	wave := signInWave(s, users, rooms)
	runtime.ReadMemStats(&prepared)
	foldInRuns(tb, s, wave)
	runtime.GC()
	runtime.ReadMemStats(&after)
	runtime.KeepAlive(s)
	each := func(from, to uint64) float64 { return (float64(to) - float64(from)) / float64(users) }
	return each(prepared.TotalAlloc, after.TotalAlloc), each(before.HeapAlloc, after.HeapAlloc),
		each(before.HeapObjects, after.HeapObjects)
}

func TestSignInsTakeLittleMemory(t *testing.T) {
	const users, rooms = 2000, 1000
	s := scale{users: users, groups: 2, rooms: rooms}.build(t)
	allocated, size, objects := measureSignIns(t, s, users, rooms)
	if allocated > 18_000 || size > 1800 || objects > 10 {
		t.Errorf("a sign-in allocates %.0f bytes, and keeps %.0f bytes in %.1f objects", allocated, size, objects)
	}
	user, room, id := benchUser(1), benchRoom(0), SignInIDOf(1)
	lookUp := func() { // as for each delivery
		in, _ := s.SignIn(user, id)
		isItsEndpoint := func(e event.Endpoint) bool { return e == in.Endpoint }
		if !s.HasSession(user, isItsEndpoint) || !s.Mark(user, room).Position.Known() {
			t.Error("the sign-in, its session or its position is missing")
		}
	}
	if n := testing.AllocsPerRun(100, lookUp); n > 0 {
		t.Errorf("looking up a sign-in, a session and a position takes %v allocations", n)
	}
}

// BenchmarkSignInWave folds the sign-ins of all users.
func BenchmarkSignInWave(b *testing.B) {
	users := benchUserCount()
	s := scale{users: users, groups: 2, rooms: users / 2}.build(b)
	allocated, size, objects := measureSignIns(b, s.Clone(), users, users/2)
	wave := signInWave(s, users, users/2)
	for b.Loop() {
		foldInRuns(b, s.Clone(), wave)
	}
	b.ReportMetric(allocated, "allocated-B/user")
	b.ReportMetric(size, "live-B/user")
	b.ReportMetric(objects, "live-objects/user")
}

// BenchmarkReceivedByAll moves the positions of all users in one room.
func BenchmarkReceivedByAll(b *testing.B) {
	users := benchUserCount()
	s := scale{users: users, groups: 2, rooms: users / 2}.build(b)
	foldInRuns(b, s, signInWave(s, users, users/2))
	b.ReportAllocs()
	for next := uint64(2); b.Loop(); next++ {
		e := event.Envelope{Offset: s.Offset() + 1, At: s.At(), Meta: event.Meta{Room: benchRoom(0), Node: "n1"},
			Event: &event.Received{Present: true, Receipt: event.Receipt{Next: next}}}
		foldInRuns(b, s, []event.Envelope{e})
	}
}
