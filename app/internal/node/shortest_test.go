package node

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser"
	"parley/webfront/browser/view"
)

// Under a shortest retention no request takes a young text or file out of the node, while the eraser takes an old text.
func TestCanariesAreKept(t *testing.T) {
	t.Parallel()
	c := newCanaries(t)
	rooms := map[string]event.RoomID{}
	alice := c.both("alice", 0, 0, rooms)
	url := "https://" + c.n.Addresses().HTTPS + adminapi.Prefix
	api := func(method, path, body string, into any) {
		t.Helper()
		c.send(alice, method, url+path, body, into)
	}
	refused := func() {
		t.Helper()
		for _, request := range []string{`POST /rooms/Desk/messages/remove {"id":1}`, `POST /rooms/Desk/messages/remove {"id":2,"remove":true}`,
			`POST /rooms/Desk/clear {"end_date":"2200-01-01T00:00:00Z"}`, `DELETE /rooms/Desk`} {
			method, rest, _ := strings.Cut(request, " ")
			path, body, _ := strings.Cut(rest, " ")
			r, _ := http.NewRequestWithContext(t.Context(), method, url+path, strings.NewReader(body))
			r.Header.Set("Content-Type", "application/json")
			r.Header.Set("Authorization", "Bearer "+c.token)
			resp, err := alice.web.Do(r)
			if err != nil {
				t.Fatal(err)
			}
			if resp.Body.Close(); resp.StatusCode != http.StatusConflict {
				t.Fatalf("%s: %s", request, resp.Status)
			}
		}
	}

	api("POST", "/categories", `{"name":"Trading","allowed_members":{"set":["*"]},"file_upload":true,"keep_at_least_days":30}`, nil)
	api("POST", "/categories", `{"name":"Brief","allowed_members":{"set":["*"]},"retention_days":1}`, nil)
	var desk struct{ ID event.RoomID }
	api("POST", "/rooms", `{"name":"Desk","category":"Trading","privacy":"open"}`, &desk)
	rooms["Desk"] = desk.ID
	alice.enter("Desk")
	room := "/rooms/" + string(desk.ID)
	upload := func(field string) view.File {
		var up browser.Upload
		c.send(alice, "POST", fmt.Sprintf("%s%s/files/%s?name=a.txt&size=%d", alice.url, room, field, len(c.mark(field))), c.mark(field), &up)
		return *up.File
	}
	upload("unposted")
	alice.ask("POST", room+"/posts", browser.Post{Key: "1", Text: c.mark("hidden"), Files: []view.File{upload("file")}})
	alice.ask("POST", room+"/posts", browser.Post{Key: "2", Text: c.mark("text")})
	old := func(id uint64, field string, days int) chat.ImportedMessage {
		return chat.ImportedMessage{ID: id, Author: "sip:bob@contoso.test", PostedAt: event.Time(time.Now().AddDate(0, 0, -days).UnixNano()), Text: c.mark(field)}
	}
	c.do(chat.Origin{By: "admin:test", Trusted: true}, &chat.ImportMessages{Room: desk.ID,
		Messages: []chat.ImportedMessage{old(3, "old", 31), old(4, "old and hidden", 31), old(5, "last week", 7)}})
	refused()
	for _, id := range []int{1, 4} {
		api("POST", "/rooms/Desk/messages/remove", fmt.Sprintf(`{"id":%d,"hide":true}`, id), nil)
	}
	kept := []string{"unposted", "hidden", "file", "text", "last week"}
	c.left("hidden", append(kept, "old", "old and hidden")...)

	api("PATCH", "/categories/Trading?force=true", `{"keep_at_least_days":0}`, nil)
	api("PATCH", "/rooms/Desk?force=true", `{"category":"Brief"}`, nil)
	api("DELETE", "/categories/Trading?force=true", "", nil)
	api("POST", "/categories/Brief/purge", "{}", nil)
	refused()
	if due, err := c.n.files.Due(t.Context(), time.Now().Add(48*time.Hour)); len(due) > 0 || err != nil {
		t.Errorf("files are due: %+v, %v", due, err)
	}
	c.left("moved and purged", kept...)

	c.events().Where(func(e event.Envelope) bool {
		v, ok := e.Event.(*event.AdminRefused)
		return ok && v.Rule == chat.RuleShortest && e.Room == desk.ID
	}).Await(1)
	if err := c.n.log.Verify(t.Context(), 0, 0, nil); err != nil {
		t.Error(err)
	}
}
