package signins

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

// pool commits each command, but can lose the answer.
type pool struct {
	t        *testing.T
	state    *chat.State
	sums     []*event.SignInsRefused
	lost     bool
	commands int
}

func (p *pool) State() *chat.State { return p.state }

func (p *pool) must(o chat.Origin, c chat.Command) {
	d, err := chat.Decide(p.state, chat.Request{Origin: o, Command: c}, chat.Env{At: 1})
	for _, e := range d.Events {
		err = errors.Join(err, p.state.Fold(event.Envelope{Offset: p.state.Offset() + 1, At: 1, Meta: e.Meta, Event: e.Event}, nil))
		if v, ok := e.Event.(*event.SignInsRefused); ok {
			p.sums = append(p.sums, v)
		}
	}
	if err != nil {
		p.t.Fatalf("%T: %v", c, err)
	}
}

func (p *pool) Submit(r chat.Request, done func(chat.Outcome, error)) {
	p.commands++
	p.must(r.Origin, r.Command)
	var err error
	if p.lost {
		err = chat.Refuse(chat.CodeUnavailable, "no leader")
	}
	go done(chat.Outcome{}, err)
}

func name(i int) event.Principal { return event.UserPrincipal(fmt.Sprint("u", i, "@contoso.test")) }

func newPool(t *testing.T, users int) (*pool, *Recorder) {
	p, root := &pool{t: t, state: chat.NewState()}, chat.Origin{By: "admin:root", Trusted: true}
	p.must(root, &chat.FormPool{Domain: "contoso.test", PoolURI: "sip:parley@contoso.test"})
	for i := range users {
		p.must(root, &chat.CreateUser{User: name(i), Info: event.UserInfo{Enabled: true}})
	}
	return p, New("n1", p, slog.New(slog.DiscardHandler))
}

func TestWaitingSourcesAreLogged(t *testing.T) {
	_, r := newPool(t, 2)
	var said strings.Builder
	r.logger = slog.New(slog.NewTextHandler(&said, nil))
	r.Refused(event.DoorPage, event.CauseWrong, name(0), "192.0.2.1:1")
	r.Refused(event.DoorPage, event.CausePaused, name(0), "192.0.2.2:1")
	r.Refused(event.DoorPage, event.CausePaused, name(1), "192.0.2.2:2")
	if got := said.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, "source=192.0.2.2 ") {
		t.Errorf("the log has %q", got)
	}
	for i := range 100 {
		r.Refused(event.DoorSIP, event.CausePaused, name(0), fmt.Sprint("10.0.0.", i))
	}
	if n := strings.Count(said.String(), "\n"); n != maxWaiting {
		t.Errorf("%d lines", n)
	}
}

// Ten minutes of guessing, from many addresses and for many names, make a few small events that count every guess.
func TestFlood(t *testing.T) {
	p, r := newPool(t, 500)
	doors := []event.Door{event.DoorPage, event.DoorProvider, event.DoorBot, event.DoorSIP, event.DoorAdmin}
	causes := []event.Cause{event.CauseWrong, event.CausePaused, event.CauseNotEnabled, event.CauseUnverified, event.CauseOtherSubject, event.CauseDirectory, event.CauseUnchecked}
	now, n := time.Now(), 0
	for range 600 {
		for range 100 {
			r.Refused(doors[n%5], causes[n/5%len(causes)], name(n%997), fmt.Sprintf("10.0.%d.%d:5060", n/256%256, n%256))
			n++
		}
		now = now.Add(time.Second)
		r.record(t.Context(), now, false)
	}
	r.Flush(t.Context())
	sums, counted := p.sums, uint64(0)
	for _, s := range sums {
		counted += s.Count
		for _, a := range s.Attempts {
			if _, ok := p.State().User(a.User); a.User != "" && !ok {
				t.Errorf("%q is stored", a.User)
			}
		}
	}
	if counted != uint64(n) || len(sums) != 14 {
		t.Errorf("%d of %d guesses in %d events", counted, n, len(sums))
	}

	// After a quiet time a refusal is recorded at once, and the next one soon.
	for _, after := range []time.Duration{time.Hour, time.Hour + firstPause} {
		r.Refused(event.DoorPage, event.CauseWrong, name(1), "[::ffff:192.0.2.1]:80")
		r.record(t.Context(), now.Add(after), false)
	}
	if got := p.sums[len(sums):]; len(got) != 2 || got[1].Attempts[0].Address != "192.0.2.1" {
		t.Errorf("%+v", got)
	}
}

// What the pool has not answered is sent again and counts once. Many closed connections need few commands.
func TestLostAnswers(t *testing.T) {
	p, r := newPool(t, 1)
	p.must(chat.Origin{By: name(0), Node: "n1", Incarnation: 1}, &chat.SignIn{ID: chat.SignInIDOf(2500), Door: event.DoorSIP})
	for i := range uint64(2501) {
		r.Closed(name(0), chat.SignInIDOf(i))
	}
	r.Refused(event.DoorSIP, event.CauseWrong, name(0), "")
	p.lost = true
	r.Flush(t.Context())
	p.lost, p.commands = false, 0
	r.Flush(t.Context())
	if _, open := p.State().SignIn(name(0), chat.SignInIDOf(2500)); open || p.commands != 4 || len(p.sums) != 1 {
		t.Errorf("open: %v, %d commands, %d sums", open, p.commands, len(p.sums))
	}
}

func TestRefusalsOutlastAKill(t *testing.T) {
	p, killed := newPool(t, 2)
	data := t.TempDir()
	killed.Load(data)
	p.lost = true
	killed.Refused(event.DoorSIP, event.CauseWrong, name(0), "192.0.2.1")
	killed.record(t.Context(), time.Now(), false)
	killed.Refused(event.DoorPage, event.CauseWrong, name(1), "192.0.2.2")
	if err := killed.save(); err != nil {
		t.Fatal(err)
	}

	p.lost, p.commands = false, 0
	for range 2 {
		restarted := New("n1", p, killed.logger)
		restarted.Load(data)
		restarted.Flush(t.Context())
	}
	want := event.Attempts{User: name(1), Door: event.DoorPage, Cause: event.CauseWrong, Address: "192.0.2.2", Count: 1}
	if p.commands != 2 || len(p.sums) != 2 || p.sums[1].Attempts[0] != want {
		t.Errorf("%d commands have recorded %+v", p.commands, p.sums)
	}
}

// An outdated pool refuses the command, and a summary that was refused is not sent again.
func TestRefusalsWaitWhileThePoolIsOutdated(t *testing.T) {
	p := &pool{t: t, state: chat.NewState()}
	fold := func(e event.Event) {
		t.Helper()
		if err := p.state.FoldDrafts([]event.Draft{{Event: e}}, 1); err != nil {
			t.Fatal(err)
		}
	}
	fold(&event.PoolFormed{Domain: "contoso.test", Format: event.Format06})
	r := New("n1", p, slog.New(slog.DiscardHandler))
	r.Refused(event.DoorPage, event.CauseWrong, name(0), "192.0.2.1:1")
	r.Flush(t.Context())
	if p.commands != 0 {
		t.Errorf("the outdated pool got %d commands", p.commands)
	}
	fold(&event.FormatRaised{Format: event.PreviousFormat})
	r.Flush(t.Context())
	if len(p.sums) != 1 {
		t.Errorf("%d summaries were recorded, want 1", len(p.sums))
	}
}
