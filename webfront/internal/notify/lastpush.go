package notify

import (
	"context"
	"slices"
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

// A device gets one last push when its sign-in ends, because its user would otherwise take the silence for a lack of
// messages. A browser that signs itself out removes its subscription first.

// sweepEvery is how often the leader looks for sign-ins that have ceased to work without an event.
const sweepEvery = 10 * time.Second

// keepEndings is how long a node remembers an ending. Followers do so in case the leader dies before it has pushed.
const keepEndings = time.Minute

// ending is a subscription that has gone with its sign-in.
type ending struct {
	chat.PushSubscription
	seen time.Time
}

// noteEndings finds the subscriptions whose sign-ins a run of events has ended. The caller holds the lock.
func (p *Pusher) noteEndings(run []event.Envelope, before, after *chat.State, now time.Time) {
	p.dropOldEndings(now)
	var users []event.Principal
	var unsubscribed []event.SignInID
	everybody := false
	for i := range run {
		e := &run[i]
		switch v := e.Event.(type) {
		case *event.PushSubscribed:
			if v.Undone {
				unsubscribed = append(unsubscribed, v.SignIn)
			}
		case *event.SignedIn: // it removes those that have expired
			users = append(users, e.By)
		case *event.NodeLost, *event.NodeStarted: // they end only SIP sign-ins
		default:
			user, anybody := chat.MayEnd(e)
			everybody = everybody || anybody
			if user != "" {
				users = append(users, user)
			}
		}
	}
	if len(users) == 0 && !everybody || now.Sub(after.At().UTC()) >= time.Minute { // a node that catches up
		return
	}
	note := func(in chat.SignedIn) bool {
		if in.Push == "" || slices.Contains(unsubscribed, in.SignIn) {
			return true
		}
		if _, lasts := after.SignIn(in.User, in.SignIn); !lasts {
			p.endings = append(p.endings, ending{subscriptionOf(&in), now})
		}
		return true
	}
	if everybody {
		before.SignInsAt(event.DoorPage)(note)
		before.SignInsAt(event.DoorProvider)(note)
		return
	}
	slices.Sort(users)
	for _, user := range slices.Compact(users) {
		before.SignIns(user)(note)
	}
}

// dropOldEndings forgets what an earlier leader has had time to push. The caller holds the lock.
func (p *Pusher) dropOldEndings(now time.Time) {
	for len(p.endings) > 0 && now.Sub(p.endings[0].seen) > keepEndings {
		p.endings = p.endings[1:]
	}
}

func subscriptionOf(in *chat.SignedIn) chat.PushSubscription {
	return chat.PushSubscription{User: in.User, SignIn: in.SignIn, Content: in.Push}
}

// sendLastPushes tells the devices whose sign-ins have ended. The delay lets a browser subscribe again that has only
// replaced its sign-in, as at a change of the password.
func (p *Pusher) sendLastPushes(ctx context.Context, now time.Time) {
	if !p.Leads() {
		return
	}
	due := p.sweep(now)
	p.mu.Lock()
	p.dropOldEndings(now)
	for len(p.endings) > 0 && now.Sub(p.endings[0].seen) >= Delay {
		due = append(due, &push{to: p.endings[0].PushSubscription})
		p.endings = p.endings[1:]
	}
	p.mu.Unlock()
	if len(due) == 0 {
		return
	}
	keys, err := p.sealer()
	if err != nil {
		p.noteFailure(noService, err)
		return
	}
	for _, m := range due {
		m.SignedOut = true
		m.device, _ = keys.open(m.to.Content) // send drops one that cannot be read
		isBack := false
		for s := range p.State().PushSubscriptions(m.to.User) {
			other, _ := keys.open(s.Content)
			isBack = isBack || !m.stored && other == m.device
		}
		if !isBack {
			p.enqueue(ctx, m)
		}
	}
}

// sweep returns a push for each subscription whose sign-in has expired, or is of a kind that the pool no longer admits.
// A single sign-on that has only lapsed is left to its renewal.
func (p *Pusher) sweep(now time.Time) (due []*push) {
	if now.Sub(p.swept) < sweepEvery {
		return nil
	}
	p.swept = now
	st, poolTime := p.State(), p.Now()
	for _, door := range []event.Door{event.DoorPage, event.DoorProvider} {
		for in := range st.SignInsAt(door) {
			awaitsRenewal := in.Lapsed(poolTime) && !in.Expired(poolTime)
			if in.Push != "" && !awaitsRenewal && !st.CredentialWorks(&in, poolTime) {
				due = append(due, &push{to: subscriptionOf(&in), stored: true})
			}
		}
	}
	return due
}

// sendLast sends a last push. It removes a stored subscription first, so that no later sweep finds it again.
func (p *Pusher) sendLast(ctx context.Context, m *push) error {
	if m.stored {
		if _, isUnderWay := p.leaving.LoadOrStore(m.to, true); isUnderWay {
			return nil
		}
		defer p.leaving.Delete(m.to)
		if !isStored(p.State(), m.to) {
			return nil
		}
		if err := p.drop(ctx, m.to); err != nil {
			return err
		}
	}
	if p.Check(&m.device) == nil {
		return p.deliver(ctx, m)
	}
	return nil
}
