package snapshots

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

// past is a log of users with the state after each event.
type past struct {
	states []*chat.State // at offset i+1
}

func newPast(t *testing.T, n int, text string) *past {
	t.Helper()
	return newPastIn(t, "", n, text)
}

func newPastIn(t testing.TB, format string, n int, text string) *past {
	t.Helper()
	p := &past{}
	s := chat.NewStateToRead()
	for i := range n {
		ev := event.Event(&event.UserCreated{User: event.Principal(fmt.Sprintf("sip:u%d@contoso.test", i)), Info: event.UserInfo{DisplayName: text, Enabled: true}})
		if i == 0 {
			ev = &event.PoolFormed{Domain: "contoso.test", PoolURI: "sip:parley@contoso.test", Format: format}
		}
		b := event.Batch{Base: s.Offset() + 1, At: event.Time(i + 1), Prev: s.Chain(), Events: []event.Draft{{Meta: event.Meta{By: "admin:test"}, Event: ev}}}
		data, _, err := b.Seal()
		if err != nil {
			t.Fatal(err)
		}
		head, bodies, err := event.Split(data)
		if err != nil {
			t.Fatal(err)
		}
		e, err := event.ParseEntry(head, bodies)
		if err != nil {
			t.Fatal(err)
		}
		run, err := e.Envelopes(event.Index(i + 1))
		if err != nil {
			t.Fatal(err)
		}
		for _, v := range run {
			if err := s.Fold(v, nil); err != nil {
				t.Fatal(err)
			}
		}
		p.states = append(p.states, s.Clone())
	}
	return p
}

func (p *past) at(o event.Offset) *chat.State { return p.states[o-1] }

func (p *past) chain(o event.Offset) (event.Chain, error) { return p.at(o).Chain(), nil }

func (p *past) open(t *testing.T, dir string, keep ...event.Offset) *Store {
	t.Helper()
	s, err := Open(Options{Dir: dir, Version: 1, Every: 10, Chain: p.chain, Keep: func() []event.Offset { return keep }})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// found checks which snapshot is returned for an offset.
func (p *past) found(t *testing.T, s *Store, at, want event.Offset) {
	t.Helper()
	got, err := s.Before(t.Context(), at)
	switch {
	case err != nil:
		t.Fatal(err)
	case want == 0 && got != nil:
		t.Fatalf("at %d: the state at %d", at, got.Offset())
	case want != 0 && (got == nil || got.Offset() != want || got.Hash() != p.at(want).Hash()):
		t.Fatalf("at %d: not the state at %d", at, want)
	}
}

func TestBefore(t *testing.T) {
	p, dir := newPast(t, 60, "a"), t.TempDir()
	s := p.open(t, dir)
	p.found(t, s, 60, 0)
	for _, o := range []event.Offset{10, 25, 40} {
		if err := s.Take(p.at(o)); err != nil {
			t.Fatal(err)
		}
	}
	for range 2 {
		for at, want := range map[event.Offset]event.Offset{0: 0, 9: 0, 10: 10, 24: 10, 25: 25, 39: 25, 40: 40, 60: 40} {
			p.found(t, s, at, want)
		}
		if err := os.WriteFile(filepath.Join(dir, "state-00000000000000000050.tmp"), []byte("half"), 0o600); err != nil {
			t.Fatal(err)
		}
		s = p.open(t, dir) // after a restart
	}
	if left, _ := filepath.Glob(filepath.Join(dir, "*.tmp")); len(left) > 0 {
		t.Error(left)
	}
	// The caller owns a loaded state.
	mine, err := s.Before(t.Context(), 40)
	if err != nil {
		t.Fatal(err)
	}
	if err := mine.Fold(event.Envelope{Offset: 41, At: 41, Event: &event.UserRemoved{User: "sip:u5@contoso.test"}}, nil); err != nil {
		t.Fatal(err)
	}
	p.found(t, s, 40, 40)
}

// A snapshot is written when it is due, and those that nobody needs are deleted.
func TestRun(t *testing.T) {
	p, dir := newPast(t, 200, "a"), t.TempDir()
	s := p.open(t, dir, 35, 0)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { defer close(done); s.Run(ctx) }()
	for o := event.Offset(1); o <= 200; o++ {
		before := s.due()
		s.Offer(p.at(o))
		for o >= before && s.due() == before { // the test is faster than the disk
			s.Offer(p.at(o))
		}
	}
	cancel()
	<-done
	s = p.open(t, dir)
	s.mu.Lock()
	have := fmt.Sprint(s.have)
	s.mu.Unlock()
	if have != "[30 170 180 190 200]" {
		t.Error(have)
	}
	p.found(t, s, 35, 30)
	p.found(t, s, 169, 30)
}

// However long the log is, a question about the past starts from a snapshot that is near, and these take little space.
func TestSomeAreKeptForGood(t *testing.T) {
	p := newPast(t, 20, "a")
	for s := p.at(20).Clone(); len(p.states) < 2000; p.states = append(p.states, s.Clone()) {
		if err := s.Fold(event.Envelope{Offset: s.Offset() + 1, At: s.At(), Event: &event.AdminRead{}}, nil); err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	s := p.open(t, dir)
	for o := event.Offset(20); o <= 2000; o += 10 {
		s.takeDue(t.Context(), p.at(o))
	}
	f, err := os.Stat(filepath.Join(dir, name(2000)))
	if err != nil {
		t.Fatal(err)
	}
	apart, before := event.Offset(f.Size()/bytesPerEvent), event.Offset(0)
	for i, at := range s.have {
		if at-before > apart+10 || at-before < apart-10 && i < len(s.have)-newest {
			t.Fatalf("snapshots of %d bytes are at %d", f.Size(), s.have)
		}
		before = at
	}
}

// A damaged file is never loaded; the previous one is used.
func TestDamaged(t *testing.T) {
	t.Run("0.5", func(t *testing.T) { testDamaged(t, event.Format05, "parley-state/1\n") })
	t.Run("0.6", func(t *testing.T) { testDamaged(t, event.Format06, "parley-state/2\n") })
}

func BenchmarkWrite(b *testing.B) {
	const users = 2000
	for _, format := range []string{event.Format05, event.Format06} {
		b.Run(format, func(b *testing.B) {
			state := newPastIn(b, format, users, "a name of the usual length").at(users)
			for b.Loop() {
				if err := write(io.Discard, 1, state, func() {}); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func testDamaged(t *testing.T, format, magic string) {
	p, dir := newPastIn(t, format, 6, "a"), t.TempDir()
	s := p.open(t, dir)
	if err := s.Take(p.at(2)); err != nil {
		t.Fatal(err)
	}
	if err := s.Take(p.at(4)); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, name(4))
	whole, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.HasPrefix(whole, []byte(magic)) {
		t.Fatalf("the file begins with %.15q", whole)
	}
	with := func(b []byte) {
		t.Helper()
		if err := os.WriteFile(file, b, 0o600); err != nil {
			t.Fatal(err)
		}
		s := p.open(t, dir)
		p.found(t, s, 5, 2)
		if _, err := os.Stat(file); err == nil {
			t.Fatal("it is still there")
		}
	}
	for n := 0; n < len(whole); n += 4 {
		b := bytes.Clone(whole)
		b[n] ^= 1 << rand.IntN(8)
		with(b)
		with(whole[:n])
	}
	with(append(bytes.Clone(whole), 0))
	if err := os.WriteFile(file, whole, 0o600); err != nil {
		t.Fatal(err)
	}
	p.found(t, p.open(t, dir), 5, 4)
	// From another version of the rows, another log, or another event.
	other, err := Open(Options{Dir: dir, Version: 2, Chain: p.chain})
	if err != nil {
		t.Fatal(err)
	}
	p.found(t, other, 5, 0)
	q := newPast(t, 6, "b")
	for _, o := range []event.Offset{2, 4} {
		if err := p.open(t, dir).Take(p.at(o)); err != nil {
			t.Fatal(err)
		}
	}
	q.found(t, q.open(t, dir), 5, 0)
	if err := os.WriteFile(filepath.Join(dir, name(5)), whole, 0o600); err != nil {
		t.Fatal(err)
	}
	p.found(t, p.open(t, dir), 5, 0)
}

func TestLargeStatesAreWrittenLessOften(t *testing.T) {
	for size, want := range map[int64]event.Offset{1 << 20: 7 + DefaultEvery, 512_000_000: 7 + 1_000_000} {
		dir := t.TempDir()
		file := filepath.Join(dir, name(7))
		if err := errors.Join(os.WriteFile(file, nil, 0o600), os.Truncate(file, size)); err != nil {
			t.Fatal(err)
		}
		if s, err := Open(Options{Dir: dir}); err != nil || s.due() != want {
			t.Errorf("after a snapshot of %d bytes: %v, the next is due at %d, want %d", size, err, s.due(), want)
		}
	}
}

func TestSnapshotsYield(t *testing.T) {
	p, dir := newPast(t, 20, "a"), t.TempDir()
	older, newer := p.at(10), p.at(20)
	synctest.Test(t, func(t *testing.T) {
		s := p.open(t, dir)
		go s.RunYielding(t.Context(), func() bool { return true })
		s.Offer(older)
		time.Sleep(longestYield / 2)
		s.Offer(newer)
		if s.due() != 10 {
			t.Fatal("a snapshot was written while the node was busy")
		}
		time.Sleep(longestYield)
		if s.due() != 30 {
			t.Errorf("the next snapshot is due at event %d, so that of event 20 was not written", s.due())
		}
	})
}

// watchedPauses is a context that shows the pauses of takeDue. takeDue asks for Done once it has the lock, and each
// pause receives from that channel. synctest cannot show them: its clock stands still while a goroutine works.
type watchedPauses struct {
	context.Context
	onLocked func()
	endPause chan struct{}
}

func (w watchedPauses) Done() <-chan struct{} {
	w.onLocked()
	return w.endPause
}

// countPauses writes a snapshot, and returns how often the writer has paused.
func countPauses(t *testing.T, s *Store, state *chat.State, onLocked func()) (pauses int) {
	ctx := watchedPauses{Context: t.Context(), onLocked: onLocked, endPause: make(chan struct{})}
	written := make(chan struct{})
	go func() {
		defer close(written)
		s.takeDue(ctx, state)
	}()
	for {
		select {
		case ctx.endPause <- struct{}{}:
			pauses++
		case <-written:
			return pauses
		}
	}
}

func leaveUnchanged(*chat.State) (changed bool, err error) { return false, nil }

func TestSnapshotIsHurriedForAnErasure(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2)) // with many processors, the pauses have no length
	p := newPast(t, 10, "a")
	large := p.at(10).Clone() // 32 MiB: far more work than is done between two pauses
	info := event.UserInfo{DisplayName: strings.Repeat("a", 32<<10)}
	for i := range 1024 {
		created := &event.UserCreated{User: event.Principal(fmt.Sprintf("sip:large%d@contoso.test", i)), Info: info}
		next := event.Envelope{Offset: large.Offset() + 1, At: large.At(), Event: created}
		if err := large.Fold(next, nil); err != nil {
			t.Fatal(err)
		}
	}

	s := p.open(t, t.TempDir())
	rewritten := make(chan error, 1)
	beginErasure := func() {
		go func() { rewritten <- s.Rewrite(t.Context(), 5, leaveUnchanged) }()
		for tries := 0; !s.urgency.Raised() && tries < 10_000; tries++ {
			time.Sleep(time.Millisecond)
		}
	}
	if pauses := countPauses(t, s, large, beginErasure); pauses > 0 {
		t.Errorf("the writer paused %d times while an erasure waited for it", pauses)
	}
	if err := <-rewritten; err != nil {
		t.Fatal(err)
	}
	if !slices.Contains(s.have, large.Offset()) {
		t.Fatal("the hurried snapshot was not written")
	}

	s.next = 0 // the same snapshot is due again
	if countPauses(t, s, large, func() {}) == 0 {
		t.Error("the writer does not pause after the erasure has ended")
	}
}

func TestErasureDoesNotWaitForASnapshotThatIsPutOff(t *testing.T) {
	p, dir := newPast(t, 20, "a"), t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		s := p.open(t, dir)
		go s.RunYielding(t.Context(), func() bool { return true })
		s.Offer(p.at(10))
		time.Sleep(longestYield / 2)
		if !s.writing.TryLock() { // Rewrite would hang: synctest's clock stands still while it waits for a mutex
			t.Fatal("the writer holds the lock while it puts a snapshot off")
		}
		s.writing.Unlock()
		if err := s.Rewrite(t.Context(), 15, leaveUnchanged); err != nil {
			t.Fatal(err)
		}
		time.Sleep(longestYield)
		p.found(t, s, 20, 0) // the state that was put off may contain erased texts
	})
}
