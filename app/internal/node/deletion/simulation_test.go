package deletion

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"parley/compliance/retention"
	"parley/internal/base/jobs"
	"parley/internal/rules/chatcmd"
	"parley/internal/testutil/suite"
	"parley/internal/views/erasure/traces"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

const (
	day           = event.Time(24 * time.Hour)
	retentionDays = 10
	author        = event.Principal("sip:ann@a.test")
)

// simulation is a pool of one node with the real rules, dating, retention and guard. Only its log is a slice.
type simulation struct {
	t     *testing.T
	rand  *rand.Rand
	guard *Guard
	rooms []event.RoomID

	mu    sync.Mutex // between the steps and retention
	log   []event.Envelope
	state *chat.State
	ids   int

	now, clockError, lastLeap event.Time // now is the true time
	copies                    [][]event.Envelope
	unrecordedRollback        bool
	wentBack                  bool                  // since the last resume
	held                      map[event.RoomID]bool // what the operator has ordered, whatever the pool remembers
	purged                    int
}

func (s *simulation) IsLeader() bool { return true }

func (s *simulation) State() *chat.State {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state.Clone()
}

func (s *simulation) clock() event.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.now + s.clockError
}

func (s *simulation) objection() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.unrecordedRollback {
		return errors.New("a destination knows more than the log")
	}
	return nil
}

func (s *simulation) history(_ context.Context, room event.RoomID, first, last uint64) ([]history.Message, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(s.messages(room), func(m history.Message) bool { return m.ID < first || m.ID > last }), nil
}

func (s *simulation) Submit(_ context.Context, c chat.Command) (chat.Outcome, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, err := s.decide(chat.Origin{By: "node:n1"}.AsPool(), c)
	return chat.Outcome{}, err
}

// messages returns the messages of a room that are not purged.
func (s *simulation) messages(room event.RoomID) (left []history.Message) {
	for _, e := range s.log {
		if posted, ok := e.Event.(*event.Posted); ok && e.Room == room {
			left = append(left, history.Message{ID: posted.MessageID, Offset: e.Offset, By: e.By, At: e.At})
		} else if e.Room == room {
			left = slices.DeleteFunc(left, removedBy(&e))
		}
	}
	return left
}

func removedBy(e *event.Envelope) func(history.Message) bool {
	removes := event.RemovalOf(e)
	return func(m history.Message) bool {
		return removes != nil && removes(event.MessageRef{MessageID: m.ID, Offset: m.Offset}, m.By, m.At)
	}
}

// decide does what the leader does with a command.
func (s *simulation) decide(o chat.Origin, c chat.Command) (chat.Result, error) {
	dating := s.state.Date("n1", chat.Reading{Now: s.now + s.clockError, Steady: time.Duration(s.now - s.lastLeap)})
	s.commit(dating, dating.Events)
	newID := func() string {
		s.ids++
		return fmt.Sprintf("00000000-0000-4000-8000-%012x", s.ids)
	}
	o.Node = "n1"
	d, err := chat.Decide(s.state, chat.Request{Origin: o, Command: c}, chat.Env{At: dating.At, NewID: newID})
	s.commit(dating, d.Events)
	return d.Result, err
}

func (s *simulation) commit(dating chat.Dating, drafts []event.Draft) {
	for _, draft := range drafts {
		draft.Ahead = dating.LogTime - dating.At
		e := event.Envelope{Offset: s.state.Offset() + 1, At: dating.At, Meta: draft.Meta, Event: draft.Event}
		if e.Kind() == event.KindMessagesPurged {
			s.judge(&e)
		}
		if err := s.state.Fold(e, nil); err != nil {
			s.t.Error(err)
		}
		s.log = append(s.log, e)
	}
}

// judge checks a purge against the true time and the true holds.
func (s *simulation) judge(purge *event.Envelope) {
	removed := removedBy(purge)
	for _, m := range s.messages(purge.Room) {
		switch {
		case !removed(m):
		case s.wentBack:
			s.t.Errorf("event %d purges after a restore or a rollback, before pool resume", purge.Offset)
		case s.held[purge.Room]:
			s.t.Errorf("event %d purges under a lost hold", purge.Offset)
		case m.At+retentionDays*day > s.now:
			s.t.Errorf("event %d purges a message of %s at %s", purge.Offset, m.At, s.now)
		default:
			s.purged++
		}
	}
}

func (s *simulation) must(c chat.Command) chat.Result {
	result, err := s.decide(chat.Origin{By: "admin:root"}.AsPool(), c)
	if err != nil {
		s.t.Fatalf("%T: %v", c, err)
	}
	return result
}

func (s *simulation) furnish() {
	s.must(&chat.FormPool{Domain: "a.test", PoolURI: "sip:pool@a.test"})
	s.must(&chat.CreateUser{User: author, Info: event.UserInfo{DisplayName: "Ann", Enabled: true}})
	category := s.must(&chat.CreateCategory{Info: event.CategoryInfo{Name: "All", ChatHistory: true,
		Allowed: []event.Principal{chat.Everyone}, RetentionDays: retentionDays}}).Category
	for _, name := range []string{"A", "B"} {
		info := event.RoomInfo{Name: name, Category: category, Type: event.RoomNormal, Privacy: event.PrivacyOpen,
			Invitations: event.InvitationsInherit}
		room := s.must(&chat.CreateRoom{Info: info}).Room
		s.rooms = append(s.rooms, room)
		s.asAuthor(&chat.Join{Rooms: []event.RoomID{room}})
	}
	s.copies = append(s.copies, slices.Clone(s.log))
}

func (s *simulation) asAuthor(c chat.Command) {
	if _, err := s.decide(chat.Origin{By: author, Endpoint: "e"}, c); err != nil {
		s.t.Fatalf("%T: %v", c, err)
	}
}

// goBack puts the pool back to a backup, or to an old copy of its disk. Half of the copies are from just before a hold,
// and less than a day old, so that the clock gives no reason for a pause.
func (s *simulation) goBack(room event.RoomID) {
	old := s.copies[s.rand.IntN(len(s.copies))]
	if s.rand.IntN(2) == 0 {
		s.asAuthor(&chat.Post{Room: room, Text: "x"})
		old = slices.Clone(s.log)
		s.held[room] = true
		s.applyHolds()
		s.now += event.Time(s.rand.Int64N(int64(day)))
	}
	s.log = slices.Clone(old)
	s.state, s.lastLeap, s.wentBack, s.unrecordedRollback = chat.NewState(), s.now, true, false
	for _, e := range s.log {
		if err := s.state.Fold(e, nil); err != nil {
			s.t.Fatal(err)
		}
	}
}

// applyHolds makes the pool's holds those that the operator has ordered.
func (s *simulation) applyHolds() {
	for _, room := range s.rooms {
		hold, exists := s.state.Holds().Hold(string(room))
		if active := exists && !hold.Released; active && !s.held[room] {
			s.must(&chat.ReleaseHold{Hold: string(room)})
		} else if !active && s.held[room] {
			s.must(&chat.SetHold{Hold: string(room), Info: event.HoldInfo{Rooms: []event.RoomID{room}}})
		}
	}
}

// resume is what the manual tells the operator to do.
func (s *simulation) resume() {
	if s.clockError != 0 {
		s.clockError, s.lastLeap = 0, s.now
	}
	s.recordRollback()
	s.applyHolds()
	s.must(&chat.EndCrossings{}) // the leader dates an entry after a correction of the clock
	s.must(&chatcmd.ResumePool{Seen: s.state.Offset()})
	s.wentBack = false
}

func (s *simulation) recordRollback() {
	if s.unrecordedRollback {
		s.must(&chatcmd.PauseDeletion{Cause: event.PausedByRollback})
		s.unrecordedRollback = false
	}
}

func (s *simulation) step() {
	s.mu.Lock()
	defer s.mu.Unlock()
	room := s.rooms[s.rand.IntN(len(s.rooms))]
	s.now += event.Time(time.Minute)
	switch n := s.rand.IntN(100); {
	case n < 30:
		s.asAuthor(&chat.Post{Room: room, Text: "x"})
	case n < 55:
		s.now += event.Time(s.rand.Int64N(int64(4 * day)))
	case n < 63:
		s.held[room] = !s.held[room]
		s.applyHolds()
	case n < 71:
		s.copies = append(s.copies, slices.Clone(s.log))
	case n < 74:
		s.goBack(room)
		s.must(&chat.RecordRecovery{})
	case n < 77:
		s.goBack(room)
		s.unrecordedRollback = true
	case n < 80:
		s.recordRollback()
	case n < 87: // smaller leaps ahead pause nothing
		days := []event.Time{-400, -20, -2, 2, 20, 400}[s.rand.IntN(6)]
		s.clockError, s.lastLeap = days*day, s.now
	default:
		s.resume()
	}
}

// Whatever the clock does, and wherever the pool goes back to, nothing is purged early or under a lost hold. After
// `pool resume`, retention does its work again.
func TestSimulation(t *testing.T) {
	purged := 0
	for seed := range uint64(suite.Size(100, 1000)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { purged += simulate(t, seed) })
		})
	}
	if purged == 0 {
		t.Error("no message was ever purged")
	}
}

func simulate(t *testing.T, seed uint64) (purged int) {
	s := &simulation{t: t, rand: rand.New(rand.NewPCG(seed, 0)), state: chat.NewState(),
		now: 20_000 * day, held: map[event.RoomID]bool{}}
	s.guard = &Guard{Current: func() bool { return true }, State: s.State, Objections: []func() error{s.objection}}
	s.furnish()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	runner := jobs.Runner{Leads: s.IsLeader, MayDelete: s.guard.Check}
	go runner.Run(ctx, retention.Job(retention.Config{Pool: s, History: s.history, Now: s.clock, Every: time.Second,
		KeptVersions: (*traces.Finder)(nil).KeptVersions, // nobody edits
		Guard:        s.guard.Check, Slowest: func() event.Offset { return s.State().Offset() }}))
	awaitPass := func() {
		time.Sleep(time.Second)
		synctest.Wait()
	}
	for range 120 {
		awaitPass()
		s.step()
	}

	s.mu.Lock()
	clear(s.held)
	s.resume()
	s.now += 500 * day
	s.mu.Unlock()
	awaitPass()
	awaitPass()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, room := range s.rooms {
		if left := s.messages(room); len(left) > 0 {
			t.Errorf("%d expired messages are left after pool resume", len(left))
		}
	}
	return s.purged
}
