package browser

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"parley/internal/base/jobs"
	"parley/internal/rules/chatcmd"
	"parley/internal/testutil/oidcmock"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
)

func TestMailsSurviveADrain(t *testing.T) {
	h := newMailedHouse(t)
	h.tab(t).signIn("alice").says(h.rooms["Lobby"], "@bob, look")
	h.tab(t).ask("POST", "/session/forgot", body{"address": "alice"}, nil, 204)
	if err := h.front.Drain(t.Context()); err != nil {
		t.Fatal(err)
	}
	if mails := h.sendQueued(t); !passwordLink.MatchString(mails) {
		t.Errorf("during the drain: %q", mails)
	}
	h.restart(func(c *Config) { c.Previous = h.front })
	h.front.mailer.Round(time.Now().Add(2 * time.Hour))
	if mails := h.sendQueued(t); !strings.Contains(mails, "1 unread mention") {
		t.Errorf("after the drain: %q", mails)
	}
}

func TestQueuedNoteIsDroppedOnceTheMessageIsRead(t *testing.T) {
	h := newMailedHouse(t)
	lobby := h.rooms["Lobby"]
	id := h.tab(t).signIn("alice").says(lobby, "@bob, look")
	h.front.mailer.Round(time.Now().Add(2 * time.Hour))
	h.tab(t).signIn("bob").ask("PUT", "/rooms/"+string(lobby)+"/read", Read{ID: id}, nil, 204)
	if mails := h.sendQueued(t); mails != "" {
		t.Errorf("Bob got %q", mails)
	}
}

// deposedPool loses its leader when the first renewed token is to be stored.
type deposedPool struct {
	Pool
	runner  jobs.Runner
	deposed atomic.Bool
	ended   chan struct{} // closed when the renewer's context has ended
	stored  chan struct{}
}

func (p *deposedPool) Submit(r chat.Request, done func(chat.Outcome, error)) {
	_, isToken := r.Command.(*chatcmd.ConfirmSignIn)
	if isToken && !p.deposed.Swap(true) {
		p.runner.LeaderChanged()
		<-p.ended
		go done(chat.Outcome{}, chat.ErrUnavailable)
		return
	}
	p.Pool.Submit(r, done)
	if isToken {
		close(p.stored)
	}
}

func TestTokenIsStoredAfterTheLeadership(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	h.signOn("7", "alice")
	p := &deposedPool{Pool: h.pool, ended: make(chan struct{}), stored: make(chan struct{})}
	p.runner.Leads = func() bool { return !p.deposed.Load() }
	h.restart(func(c *Config) { c.Pool = p })
	h.changeLeader()
	h.Advance(time.Hour)
	h.renewer.RenewsAll = true
	job := h.renewer.Jobs()[0]
	job.Run = func(ctx context.Context) error {
		context.AfterFunc(ctx, func() { close(p.ended) })
		return h.renewer.Round(ctx)
	}
	p.runner.Start(t.Context(), job)
	t.Cleanup(p.runner.Wait)
	select {
	case <-p.stored:
	case <-time.After(time.Minute):
		t.Error("the token is lost")
	}
}

func TestFailureOfRenewalsEndsWithTheSignIns(t *testing.T) {
	h := newSSOHouse(t, admintest.New(t, ""))
	h.signOn("7", "alice")
	h.idp.Change(func(b *oidcmock.Behaviour) { b.Down = true })
	h.Advance(time.Hour)
	if err := h.renewer.RenewUsed(t.Context()); err == nil || errors.Is(err, jobs.ErrNotDue) {
		t.Errorf("during the outage: %v", err)
	}
	if err := h.renewer.RenewUsed(t.Context()); !errors.Is(err, jobs.ErrNotDue) {
		t.Errorf("between two attempts: %v", err)
	}
	h.Advance(48 * time.Hour)
	if err := h.renewer.RenewUsed(t.Context()); err != nil {
		t.Errorf("after the sign-in was abandoned: %v", err)
	}
}
