package renewal

import (
	"context"
	"errors"
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

var errUnchecked = chat.Refuse(chat.CodeUnavailable, "the sign-in is not checked with the provider yet: try again")

// Check notes the use of a credential. If the provider was not asked lately about the single sign-on behind it, Check
// returns only when this node has applied the answer. The caller must then judge the credential by the newest state.
// An outage of the provider is no error, because the lease decides then. r may be nil.
func (r *Renewer) Check(ctx context.Context, credential *chat.SignedIn) error {
	if r == nil {
		return nil
	}
	for {
		now := r.Now()
		in, found := r.signOnBehind(r.Pool.State(), credential, now)
		if !found {
			return nil
		}
		known, interval := r.noteUse(&in, now), intervalOf(r.Provider.Lifetimes(), &in)
		since := now - event.Time(interval)
		if known.confirmed(&in, now) > since || known.failedWithin(interval, now) { // RenewUsed tries again
			return nil
		}
		_, err := r.consultLeader(ctx, query{SignIn: keyOf(&in), Since: since})
		registers := credential.Door == event.DoorSIP || credential.Door == event.DoorDevice
		if registers && errors.Is(err, errNoLeader) && !in.Lapsed(now) { // it can join no room without a leader
			return nil
		}
		if err != nil {
			return errUnchecked
		}
		if _, lasts := r.Pool.State().SignIn(in.User, in.SignIn); lasts { // otherwise the user may have another one
			return nil
		}
	}
}

// signOnBehind returns the single sign-on that is in use when a credential is, if that sign-in can be dormant.
func (r *Renewer) signOnBehind(st *chat.State, credential *chat.SignedIn, now event.Time) (chat.SignedIn, bool) {
	var in chat.SignedIn
	switch {
	case credential.Door == event.DoorProvider:
		in, _ = st.SignIn(credential.User, credential.SignIn)
	case credential.NeedsProvider || r.Provider.GroupsClaim() != "" || st.DependsOnProvider(credential.User):
		in, _ = st.LatestSingleSignOn(credential.User, now)
	}
	return in, in.Renewal.Lease != 0 && !in.Expired(now)
}

func (r *Renewer) noteUse(in *chat.SignedIn, now event.Time) record {
	return r.memory.update(keyOf(in), func(m *record) { m.used = max(now, m.confirmed(in, now)) })
}

// RenewUsed has the leader renew the sign-ins that are due, and that this node has served since their last renewal.
func (r *Renewer) RenewUsed(ctx context.Context) error {
	st, now := r.Pool.State(), r.Now()
	r.memory.forgetBefore(now - event.Time(2*r.Provider.Lifetimes().RenewEvery+catchUp))
	for _, credential := range r.Connected() {
		if in, found := r.signOnBehind(st, credential, now); found {
			r.noteUse(&in, now)
		}
	}
	var due round
	for _, key := range r.memory.keys(func(m *record) bool { return m.used != 0 }) {
		in, exists := st.SignIn(key.User, event.SignInID(key.ID))
		known := r.memory.get(key)
		confirmed, interval := known.confirmed(&in, now), intervalOf(r.Provider.Lifetimes(), &in)
		isAbandoned := known.used < confirmed || time.Duration(now-known.used) > r.Provider.Lifetimes().Lease()
		if turn := lastTurn(in.SignIn, interval, now); exists && !in.Expired(now) && !isAbandoned && confirmed < turn {
			due.add(query{SignIn: key, Since: turn}, known, interval, now)
		}
	}
	return due.run(ctx, func(q query) error {
		v, err := r.consultLeader(ctx, q)
		return errors.Join(err, v.err())
	})
}
