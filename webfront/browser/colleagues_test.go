package browser

import (
	"fmt"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

func TestMembersAddColleaguesToOpenRooms(t *testing.T) {
	h := newHouse(t)
	open := h.open(t, "Lunch")[0]
	alice := h.tab(t).signIn("alice")
	members, bob := "/rooms/"+string(open)+"/members", body{"people": []string{"bob"}}
	alice.refusedBy("R22", 403, "POST", members, bob)
	alice.ask("PUT", "/rooms/"+string(open)+"/mark", body{"joined": true}, nil, 200)
	alice.ask("POST", members, bob, nil, 200)
	if rights := h.State().Rights(open, accountOf("bob")); !rights.Member || rights.Manage {
		t.Errorf("Bob has the rights %+v, want those of a member", rights)
	}

	closed := h.closedRoom(t, "Plans", accountOf("alice"))
	alice.refusedBy("R22", 403, "POST", closed+"/members", bob)
}

func TestArchivedRoom(t *testing.T) {
	h := newHouse(t)
	lobby := h.rooms["Lobby"]
	manager := []event.Access{{Principal: accountOf("alice"), Role: event.RoleManager}}
	h.Must(t, root, &chat.ChangeRoom{ID: lobby, Info: room(h, "Lobby"), Access: manager})
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	path := "/rooms/" + string(lobby)
	message := fmt.Sprint(path, "/posts/", bob.says(lobby, "the result"))

	bob.ask("PATCH", path, body{"read_only": true}, nil, 403)
	alice.ask("PATCH", path, body{"read_only": true}, nil, 200)
	for _, user := range []*tab{alice, bob} {
		user.refusedBy("R23", 403, "POST", path+"/posts", Post{Key: "late", Text: "too late"})
		user.refusedBy("R23", 403, "PUT", message+"/reactions/👍", nil)
		user.refusedBy("R23", 403, "PUT", path+"/pins/1", nil)
	}
	bob.refusedBy("R23", 403, "PUT", message, Post{Key: "edit", Text: "another result"})
	bob.refusedBy("R23", 403, "DELETE", message+"?key=delete", nil)
	var found Found
	if bob.ask("GET", "/messages?text=result", nil, &found, 200); len(found.Hits) != 1 {
		t.Errorf("a search finds %d messages, want 1", len(found.Hits))
	}

	alice.ask("PATCH", path, body{"read_only": false}, nil, 200)
	bob.says(lobby, "again")
}
