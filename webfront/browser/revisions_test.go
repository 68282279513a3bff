package browser

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

func TestTabIsToldOfExpiredMessages(t *testing.T) {
	h := newHouse(t)
	lobby := h.rooms["Lobby"]
	h.changeGeneral(t, func(info *event.CategoryInfo) { info.RetentionDays = 1 })
	old := h.Must(t, h.inside(t, lobby), &chat.Post{Room: lobby, Text: "old"})
	h.Advance(48 * time.Hour)
	alice := h.tab(t).signIn("alice")
	alice.listenAt("/events?room=" + string(lobby))
	ref := event.MessageRef{MessageID: old.Result.MessageID, Offset: old.Offset}
	h.Must(t, root, &chat.PurgeMessages{Room: lobby, First: ref, Last: ref, Until: old.At})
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
