package age

import (
	"context"
	"crypto/sha256"
	"fmt"
	"time"

	"parley/app/internal/bench/company"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/provider"
)

const (
	renewedSignIns = 200
	renewedDays    = 10
	tokenBytes     = 1500 // of a refresh token, as long as those of Entra ID
)

// tokenHabit is what a provider does with a refresh token at a renewal.
type tokenHabit struct {
	name             string
	issuesNew, spent bool // it answers with a new token; the used one is no longer valid
}

var tokenHabits = []tokenHabit{
	{name: "the token stays"},
	{name: "used tokens stay valid", issuesNew: true},
	{name: "rotating tokens", issuesNew: true, spent: true},
}

// reportRenewals measures what the renewals of single sign-ons add to the audit log, with the default lifetimes.
func (t *trial) reportRenewals(context.Context) error {
	for _, habit := range tokenHabits {
		events, bytes, err := playRenewals(newLeader(nil, event.NewestFormat), habit) // it only decides
		if err != nil {
			return err
		}
		const signInDays = renewedSignIns * renewedDays
		name := "renewals of a single sign-on in a day, " + habit.name
		t.add(Figure{Name: name + ": events", Value: float64(events) / signInDays, Unit: "events"})
		t.add(Figure{Name: name + ": log", Value: float64(bytes) / signInDays / 1000, Unit: "kB"})
	}
	return nil
}

// playRenewals returns the number of events that the renewals write, and the size of their entries.
func playRenewals(l *leader, habit tokenHabit) (events, bytes int, err error) {
	lifetimes, begin := provider.DefaultLifetimes, time.Now().Add(-renewedDays*day)
	l.advanceTo(begin)
	if err := signInThroughProvider(l, lifetimes); err != nil {
		return 0, 0, err
	}
	for passed := lifetimes.RenewEvery; passed <= renewedDays*day; passed += lifetimes.RenewEvery {
		l.advanceTo(begin.Add(passed))
		for in := range l.state.Clone().SignInsAt(event.DoorProvider) {
			if !habit.spent && !lifetimes.NeedsExtension(time.Duration(in.Expires-l.now)) {
				continue
			}
			confirm := &chatcmd.ConfirmSignIn{User: in.User, ID: in.SignIn,
				Expires: l.now + event.Time(lifetimes.Lease())}
			if habit.issuesNew {
				confirm.RefreshToken = l.randomBytes(tokenBytes)
			}
			origin := nodeOrigin
			l.fillRandom(origin.ID[:])
			before := l.state.Offset()
			entry, _, err := l.decide(origin, confirm)
			if err != nil {
				return 0, 0, err
			}
			events, bytes = events+int(l.state.Offset()-before), bytes+len(entry)
		}
	}
	return events, bytes, nil
}

func signInThroughProvider(l *leader, lifetimes provider.Lifetimes) error {
	form := &chat.FormPool{Domain: company.Domain, PoolURI: "sip:pool@" + company.Domain}
	if _, _, err := l.decide(nodeOrigin, form); err != nil {
		return err
	}
	for person := range renewedSignIns {
		user := company.User(person)
		create := &chat.CreateUser{User: user, Info: event.UserInfo{Enabled: true}}
		if _, _, err := l.decide(adminOrigin, create); err != nil {
			return err
		}
		in := &chat.SignIn{
			ID: chat.SignInIDOf(l.random.Uint64()), Door: event.DoorProvider, SHA256: l.randomBytes(sha256.Size),
			Issuer: "https://login." + company.Domain, Subject: fmt.Sprint(person),
			Expires: l.now + event.Time(lifetimes.Lease()), RefreshToken: l.randomBytes(tokenBytes),
			Renewal: chat.Renewal{Ends: l.now + event.Time(2*renewedDays*day)},
		}
		if _, _, err := l.decide(chat.Origin{By: user, Node: firstNode, Endpoint: "web"}, in); err != nil {
			return err
		}
	}
	return nil
}

func (l *leader) randomBytes(n int) []byte {
	b := make([]byte, n)
	l.fillRandom(b)
	return b
}
