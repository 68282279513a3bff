package company

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"parley/internal/base/wait"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/siptest"
)

// usesSIP reports whether a person has a SIP client instead of a browser.
func usesSIP(person int) bool { return person%2 == 0 }

// contactsOf returns n different contacts of a person, from the people who are in rooms.
func (m *Model) contactsOf(person, n int) (contacts []int) {
	rng := rand.New(rand.NewPCG(m.seed, 3+uint64(person)))
	for len(contacts) < n {
		if c := rng.IntN(active * m.Percent); c != person && !slices.Contains(contacts, c) {
			contacts = append(contacts, c)
		}
	}
	return contacts
}

// ContactLists returns the requests that store n contacts for each connected SIP user.
func (m *Model) ContactLists(n int) (out []chat.Request) {
	for person := 0; n > 0 && person < m.Connected; person++ {
		if !usesSIP(person) {
			continue
		}
		contacts := each(m.contactsOf(person, n), func(c int) event.Contact {
			return event.Contact{Address: User(c), Groups: []uint64{1}}
		})
		out = append(out, chat.Request{Origin: chat.Origin{By: User(person), Endpoint: "bench", Trusted: true},
			Command: &chatcmd.ChangeContacts{Change: event.ContactChange{Contacts: contacts}}})
	}
	return out
}

// The availabilities of [MS-PRES] that the people of the model have.
const (
	online  = "3500"
	offline = "18500"
)

// buddyList is what a SIP client shows of its user's contacts.
type buddyList struct {
	crowd    *Crowd
	contacts []int

	mu    sync.Mutex
	shown map[string]string // availability by address, on the present connection
}

// reset empties the list for a new connection, and returns the handler for the notifications of that connection.
func (b *buddyList) reset() func(*siptest.Message) {
	shown := map[string]string{}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.shown = shown
	return func(m *siptest.Message) {
		changes := siptest.Availabilities(m)
		b.crowd.note(func(t *Tally) { t.Notified += len(changes) })
		b.mu.Lock()
		defer b.mu.Unlock()
		for address, availability := range changes {
			shown[address] = availability
		}
	}
}

// subscribe subscribes to the stored list, and to the presence of all its contacts in one batch. A refusal is an error
// of conn.
func (b *buddyList) subscribe(conn *siptest.Client) {
	list := conn.Subscribe("vnd-microsoft-roaming-contacts", nil)
	if conn.Err() != nil {
		return
	}
	if n := bytes.Count(list.Body, []byte("<contact ")); n != len(b.contacts) {
		b.crowd.note(func(t *Tally) { t.fault("%s got %d of %d contacts", conn.User(), n, len(b.contacts)) })
	}
	first := siptest.Availabilities(conn.Watch(each(b.contacts, func(c int) string { return User(c).Address() })...))
	b.mu.Lock()
	defer b.mu.Unlock()
	for address, availability := range first {
		if b.shown[address] == "" { // otherwise a later notification has been read already
			b.shown[address] = availability
		}
	}
}

// check returns an error unless the list shows exactly the connected contacts as online.
func (b *buddyList) check() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, c := range b.contacts {
		want := offline
		if c < b.crowd.model.Connected {
			want = online
		}
		if got := b.shown[User(c).Address()]; got != want {
			return fmt.Errorf("%s has the availability %q instead of %s", User(c), got, want)
		}
	}
	return nil
}

// AwaitPresence waits until every SIP client shows the true presence of its contacts. Call it while all crowds rest.
func (c *Crowd) AwaitPresence(ctx context.Context) error {
	for _, p := range c.people {
		client, ok := p.device.(*phone)
		if !ok || client.buddies == nil {
			continue
		}
		for began := time.Now(); ; {
			err := client.buddies.check()
			if err == nil {
				break
			}
			if time.Since(began) > patience || wait.Sleep(ctx, 100*time.Millisecond) != nil {
				return fmt.Errorf("in the contact list of %s, %w", client.user, err)
			}
		}
	}
	return nil
}
