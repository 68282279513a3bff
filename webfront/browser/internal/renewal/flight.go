package renewal

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"parley/internal/base/panics"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
)

// patience is how long a request waits for the provider. One that answers nobody for so long has an outage.
const patience = 5 * time.Second

var (
	errNoLeader  = errors.New("no leader is known")
	errNotLeader = errors.New("the node no longer leads")
	errUnderWay  = errors.New("the renewal is still under way")
)

// flight is one renewal on the leader, which all who ask about its sign-in share. It outlasts their requests, because
// an answer that is not read takes a rotating token away.
type flight struct {
	awaitsProvider atomic.Bool
	done           chan struct{} // closed when the other fields are set
	verdict        verdict
	err            error
}

// join returns the renewal of a sign-in, and begins one if there is none.
func (r *Renewer) join(q query) *flight {
	return r.memory.update(q.SignIn, func(m *record) {
		if m.flight == nil {
			m.flight = &flight{done: make(chan struct{})}
			go r.fly(m.flight, q)
		}
	}).flight
}

func (r *Renewer) fly(f *flight, q query) {
	defer close(f.done)
	lifetime := context.Background()
	if ofNode := r.lifetime.Load(); ofNode != nil {
		lifetime = *ofNode
	}
	f.err = panics.InRequest(lifetime, func() (err error) {
		f.verdict, err = r.renew(lifetime, f, q)
		return err
	})
	now := r.Now()
	r.memory.update(q.SignIn, func(m *record) {
		m.flight = nil
		if f.err == nil {
			m.learn(f.verdict, now)
		}
	})
}

// renew asks the provider about one sign-in, unless a node has just done so, and stores what follows.
func (r *Renewer) renew(ctx context.Context, f *flight, q query) (verdict, error) {
	elsewhere, err := r.askFormerLeaders(ctx, q)
	if err != nil {
		return verdict{}, err
	}
	if err := r.awaitNewestState(ctx); err != nil {
		return verdict{}, err
	}
	if confirmed := max(elsewhere, r.recall(q).Confirmed); confirmed >= q.Since {
		return verdict{Confirmed: confirmed}, nil
	}
	f.awaitsProvider.Store(true)
	defer r.acquireRequestSlot()()
	if ctx.Err() != nil || !r.Leads() {
		return verdict{}, errNotLeader
	}
	began := r.Now()
	command, err := r.ask(context.WithoutCancel(ctx), q.SignIn)
	f.awaitsProvider.Store(false)
	if err != nil {
		return verdict{Outage: err.Error()}, r.endLapsedSubscriber(ctx, q.SignIn)
	}
	r.answers.Add(1)
	if command != nil {
		err = r.submit(ctx, command)
	}
	if err != nil {
		r.Logger.Warn("the renewal of a single sign-on could not be stored; the user may be signed out",
			slog.String("user", string(q.SignIn.User)), slog.String("error", err.Error()))
	}
	return verdict{Confirmed: max(began, q.Since)}, err // the clock of the node that asks may be a little ahead
}

func (r *Renewer) acquireRequestSlot() (release func()) {
	r.makeSlots.Do(func() { r.slots = make(chan struct{}, requestsAtOnce) })
	r.slots <- struct{}{}
	return func() { <-r.slots }
}

// endLapsedSubscriber ends a sign-in with Web Push whose grace is used up, so that its phone does not just fall silent.
func (r *Renewer) endLapsedSubscriber(ctx context.Context, key chatcmd.SignInKey) error {
	if in, _ := r.Pool.State().SignIn(key.User, event.SignInID(key.ID)); in.Push == "" || !in.Lapsed(r.Now()) {
		return nil
	}
	end := &chatcmd.EndProviderSignIns{SignIns: []chatcmd.SignInKey{key}, Reason: event.SignOutUnconfirmed}
	return r.submit(ctx, end)
}

// recall returns what this node knows of a sign-in.
func (r *Renewer) recall(q query) verdict {
	known, now := r.memory.get(q.SignIn), r.Now()
	in, _ := r.Pool.State().SignIn(q.SignIn.User, event.SignInID(q.SignIn.ID))
	v := verdict{Confirmed: known.confirmed(&in, now), Busy: known.flight != nil}
	if v.Confirmed < q.Since && known.failedWithin(intervalOf(r.Provider.Lifetimes(), &in)/retriesPerInterval, now) {
		v.Outage = known.failure
	}
	return v
}

// answerAsLeader has the provider asked if that is needed, and waits a limited time for it.
func (r *Renewer) answerAsLeader(ctx context.Context, q query) (verdict, error) {
	if known := r.recall(q); known.Confirmed >= q.Since || known.Outage != "" {
		return known, nil
	}
	answersBefore := r.answers.Load()
	f := r.join(q)
	select {
	case <-f.done:
		return f.verdict, f.err
	case <-ctx.Done():
		return verdict{}, ctx.Err()
	case <-time.After(patience):
	}
	if !f.awaitsProvider.Load() || r.answers.Load() != answersBefore {
		return verdict{}, errUnderWay
	}
	outage, now := verdict{Outage: "the provider does not answer"}, r.Now()
	r.memory.update(q.SignIn, func(m *record) { m.learn(outage, now) })
	return outage, nil
}

// awaitFlights returns when the renewals that this node has begun are stored or given up.
func (r *Renewer) awaitFlights() {
	for _, key := range r.memory.keys(func(m *record) bool { return m.flight != nil }) {
		if f := r.memory.get(key).flight; f != nil {
			<-f.done
		}
	}
}
