package browser

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"parley/internal/views/threads"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/notify"
)

// poolWithLaggingThreads has an empty index of threads while it lags.
type poolWithLaggingThreads struct {
	*pool
	lags atomic.Bool
}

func (p *poolWithLaggingThreads) Threads(ctx context.Context) *threads.Index {
	if p.lags.Load() {
		return new(threads.Index)
	}
	return p.pool.Threads(ctx)
}

func (p *poolWithLaggingThreads) ThreadsOffset() event.Offset {
	if p.lags.Load() {
		return 0
	}
	return p.pool.ThreadsOffset()
}

// pushingTo configures Web Push for a node that leads while leads returns true.
func pushingTo(service *pushService, leads func() bool) *Push {
	return &Push{Services: []string{service.URL}, Contact: "chat@contoso.test", Leads: leads,
		Seeds: func() ([][]byte, error) { return [][]byte{[]byte("seed")}, nil }}
}

func (b *tab) subscribe(service *pushService, path string) {
	var offer struct{ Key string }
	b.ask("GET", "/me/push", nil, &offer, 200)
	service.pool = offer.Key
	b.ask("PUT", "/me/push", service.subscription(path), nil, 204)
}

// pushed returns the pushes of a round at some time from now.
func (h *house) pushed(service *pushService, later time.Duration) []string {
	h.front.pusher.Round(context.Background(), time.Now().Add(later))
	h.front.pusher.Wait()
	return service.take()
}

func TestFollowersAreNotifiedWhenThreadsHaveCaughtUp(t *testing.T) {
	service, lagging := newPushService(t), new(poolWithLaggingThreads)
	h := newHouse(t, func(c *Config) {
		lagging.pool, c.Pool = c.Pool.(*pool), lagging
		c.Push = pushingTo(service, func() bool { return true })
	})
	h.Advance(time.Since(h.Now().UTC()) + time.Hour) // however slow the machine is, no event is old news
	lobby := h.rooms["Lobby"]
	alice, bob := h.tab(t).signIn("alice"), h.inside(t, lobby)
	alice.subscribe(service, "/alice")
	question := alice.says(lobby, "when?")
	alice.listen()
	want := func(what, notified string, pushedMessages ...uint64) {
		t.Helper()
		if got := alice.notified(true); got != notified {
			t.Errorf("%s: the page is notified of %q, want %q", what, got, notified)
		}
		var pushes []string
		for _, id := range pushedMessages {
			urgent := ""
			if notified == "mention" {
				urgent = `,"urgent":true`
			}
			pushes = append(pushes, fmt.Sprintf(`/alice {"room":"%s","message":%d%s}`, lobby, id, urgent))
		}
		if got := h.pushed(service, notify.Delay); !slices.Equal(got, pushes) {
			t.Errorf("%s: pushed %q, want %q", what, got, pushes)
		}
	}
	replyWhileLagging := func(text string) {
		lagging.lags.Store(true)
		h.Must(t, bob, &chat.Post{Room: lobby, Text: text, Traits: event.Traits{ReplyTo: question}})
	}

	replyWhileLagging("today")
	want("during the lag", "")
	lagging.lags.Store(false)
	want("after the lag", "reply", question+1)
	want("a round later", "")

	replyWhileLagging("@alice at noon")
	want("a mention during the lag", "mention", question+2)
	lagging.lags.Store(false)
	want("a mention after the lag", "")

	replyWhileLagging("or later")
	want("during another lag", "")
	alice.ask("PUT", "/rooms/"+string(lobby)+"/read", Read{ID: question + 3}, nil, 204)
	lagging.lags.Store(false)
	want("a reply that was read during the lag", "")
}
