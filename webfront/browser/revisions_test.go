package browser

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

// expiringPool has one limit for the messages of all rooms.
type expiringPool struct {
	Pool
	until atomic.Int64
}

func (p *expiringPool) ExpiredUpTo(event.RoomID) event.Time { return event.Time(p.until.Load()) }

func (p *expiringPool) LastExpired(event.RoomID) uint64 { return 0 }

func TestTabIsToldOfExpiredMessagesWithoutAPurge(t *testing.T) {
	expiring := new(expiringPool)
	h := newHouse(t, func(c *Config) { expiring.Pool, c.Pool = c.Pool, expiring })
	lobby := h.rooms["Lobby"]
	old := h.Must(t, h.inside(t, lobby), &chat.Post{Room: lobby, Text: "old"})
	alice := h.tab(t).signIn("alice")
	alice.listenAt("/events?room=" + string(lobby))
	h.front.hub.Tick()
	<-h.front.hub.Routed()
	expiring.until.Store(int64(old.At))
	h.front.hub.Tick()
	if got := alice.want("expired"); got.Room != lobby || !got.Until.Equal(old.At.UTC()) {
		t.Errorf("the tab is told %+v", got)
	}
}

// The edit is older than the stream, so the tab has found the new version, and must be able to tell.
func TestRevisionNamesTheNewVersion(t *testing.T) {
	h := newHouse(t)
	alice, bob, hall := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.open(t, "Hall")[0]
	alice.listen() // a hub without listeners notes nothing
	original := alice.says(hall, "budget")
	alice.ask("PUT", fmt.Sprintf("/rooms/%s/posts/%d", hall, original), Post{Key: "edit", Text: "no budget"}, nil, 200)
	bob.listen()
	var found Found
	bob.ask("GET", "/messages?text=budget", nil, &found, 200)
	h.front.hub.Tick()
	if got := bob.want("revised"); len(found.Hits) != 1 || got.Versions[original] != found.Hits[0].Message.Version {
		t.Errorf("the search has found %+v, and the tab is told of the versions %v", found.Hits, got.Versions)
	}
}

func TestTabIsToldOfChangesToItsHits(t *testing.T) {
	h := newHouse(t)
	alice, bob, hall := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.open(t, "Hall")[0]
	hit := alice.says(hall, "budget")
	bob.listen()
	bob.ask("GET", "/messages?text=budget", nil, nil, 200)
	wantRevised := func(messages ...uint64) {
		t.Helper()
		h.front.hub.Tick()
		if got := bob.want("revised"); got.Room != hall || !slices.Equal(got.Messages, messages) {
			t.Errorf("the tab is told %+v, want the messages %v", got, messages)
		}
	}
	alice.ask("PUT", fmt.Sprintf("/rooms/%s/posts/%d", hall, hit), Post{Key: "edit", Text: "no budget"}, nil, 200)
	wantRevised(hit)
	h.Must(t, root, &chat.ClearRoom{Room: hall, Until: h.Now()})
	wantRevised()
	h.Must(t, root, &chat.ChangeRoom{ID: hall, Info: event.RoomInfo{Name: "Hall", Privacy: event.PrivacySecret}})
	wantRevised()
}
