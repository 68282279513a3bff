package node

import (
	"net/http"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser"
	"parley/webfront/browser/view"
)

func TestAuditorsGetAFileThatOnlyAnotherRoomLinksTo(t *testing.T) {
	t.Parallel()
	c := newCanaries(t)
	rooms := map[string]event.RoomID{}
	alice := c.both("alice", 0, 0, rooms)
	api := "https://" + c.n.Addresses().HTTPS + adminapi.Prefix
	c.send(alice, "POST", api+"/categories", `{"name":"T","allowed_members":{"set":["*"]},"file_upload":true}`, nil)
	for _, name := range []string{"Desk", "Linking", "Unrelated"} {
		var room struct{ ID event.RoomID }
		c.send(alice, "POST", api+"/rooms", `{"name":"`+name+`","category":"T","privacy":"open"}`, &room)
		rooms[name] = room.ID
	}
	alice.enter("Desk")
	desk := "/rooms/" + string(rooms["Desk"])
	var up browser.Upload
	c.send(alice, "POST", alice.url+desk+"/files/key?name=a.txt&size=4", "plan", &up)
	alice.ask("POST", desk+"/posts", browser.Post{Key: "1", Text: "here", Files: []view.File{*up.File}})
	link := event.Link{Kind: event.LinkFile, URI: chat.FileURI("contoso.test", rooms["Desk"], up.File.ID, "txt")}
	c.do(chat.Origin{By: "admin:test", Trusted: true}, &chat.ImportMessages{Room: rooms["Linking"],
		Messages: []chat.ImportedMessage{{ID: 1, Author: "sip:b@x", PostedAt: 1e18, Links: []event.Link{link}}}})
	c.send(alice, "PUT", api+"/holds/H", `{"rooms":["Linking"]}`, nil)
	c.send(alice, "POST", api+desk+"/messages/remove", `{"id":1,"remove":true}`, nil)

	for room, want := range map[string]int{"Desk": 200, "Linking": 200, "Unrelated": 404} {
		url := api + "/rooms/" + room + "/file?file=" + string(up.File.ID)
		r, err := http.NewRequestWithContext(t.Context(), "GET", url, nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+c.token)
		resp, err := alice.web.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		if resp.StatusCode != want || want == 200 && resp.ContentLength != int64(len("plan")) {
			t.Errorf("room %s: %s with %d bytes, want %d", room, resp.Status, resp.ContentLength, want)
		}
	}
}
