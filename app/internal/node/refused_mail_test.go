package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/app/internal/config"
	"parley/compliance/adaptertest"
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser"
	"parley/webfront/browser/view"
)

// A refused mail keeps its texts and files until its release, and nothing else: neither another room of its delivery,
// nor earlier or later messages of its own room.
func TestRefusedMailDelaysOnlyItsOwnErasure(t *testing.T) {
	t.Parallel()
	mailbox := adaptertest.NewMailbox(t)
	mailbox.Refuse = func(mail string) string {
		if strings.Contains(mail, "Subject: Refused") && strings.Contains(mail, "bob@contoso.test") {
			return "554 5.7.1 virus found"
		}
		return ""
	}
	c := newCanaries(t)
	c.stop(0)
	c.cfg[0].MailServers = []config.MailServer{{Name: "relay", Address: mailbox.Addr, NoTLS: true}}
	c.n = c.open(0)
	c.nodes[0] = c.n
	c.ready(0)
	rooms := map[string]event.RoomID{}
	alice := c.both("alice", 0, 0, rooms)
	api := func(method, path, body string, into any) {
		t.Helper()
		c.send(alice, method, "https://"+c.n.Addresses().HTTPS+adminapi.Prefix+path, body, into)
	}
	post := func(room, field string) {
		t.Helper()
		path := "/rooms/" + string(rooms[room])
		content := c.mark(field + " file")
		var upload browser.Upload
		url := fmt.Sprintf("%s%s/files/%s?name=a.txt&size=%d", alice.url, path, field, len(content))
		c.send(alice, "POST", url, content, &upload)
		files := []view.File{*upload.File}
		alice.ask("POST", path+"/posts", browser.Post{Key: field, Text: c.mark(field), Files: files})
	}
	delivered := func() {
		t.Helper()
		api("POST", "/feeds/mail/resume", "{}", nil)
		head := c.n.log.Head().Offset
		until(t, "the delivery", func() bool { return c.n.archives.Delivered() >= head-1 })
	}
	onlyLeft := func(fields ...string) {
		t.Helper()
		defer func() {
			if t.Failed() {
				t.Logf("left: %v; head %d, delivered %d, erased %d",
					c.where(), c.n.log.Head().Offset, c.n.archives.Delivered(), c.n.log.Erased())
			}
		}()
		until(t, fmt.Sprintf("only %v are left", fields), func() bool {
			if _, err := c.n.files.Clean(t.Context(), time.Now().Add(time.Hour), c.n.log.Head().Offset); err != nil {
				t.Fatal(err)
			}
			for field := range c.where() {
				if !slices.Contains(fields, field) {
					return false
				}
			}
			return true
		})
	}

	api("POST", "/categories", `{"name":"Files","allowed_members":{"set":["*"]},"file_upload":true}`, nil)
	for _, name := range []string{"Refused", "Other"} {
		var made struct{ ID event.RoomID }
		api("POST", "/rooms", fmt.Sprintf(`{"name":%q,"category":"Files","privacy":"open"}`, name), &made)
		rooms[name] = made.ID
		alice.enter(name)
	}
	post("Refused", "earlier")
	api("PUT", "/feeds/mail",
		`{"adapter":"smtp","every":"0s","options":{"server":"relay","to":"j@archive.test","pass_over":"virus"}}`, nil)
	delivered()

	api("POST", "/feeds/mail/pause", "{}", nil)
	node, _ := c.n.views.State().Node(c.n.id)
	bob := chat.Origin{By: "sip:bob@contoso.test", Endpoint: "e", Node: c.n.id, Incarnation: node.Incarnation}
	c.do(bob, &chat.Join{Rooms: []event.RoomID{rooms["Refused"]}})
	post("Refused", "refused")
	c.do(bob, &chat.Part{Rooms: []event.RoomID{rooms["Refused"]}})
	post("Other", "beside")
	delivered()
	replay := func() (mails []string) {
		t.Helper()
		head := c.n.log.Head().Offset
		err := c.n.archives.ReplayRefused(t.Context(), "mail", 1, head, func(cut adminapi.ReplayedCut) error {
			for _, content := range cut.All() {
				mail, err := io.ReadAll(content)
				if err != nil {
					return err
				}
				mails = append(mails, string(mail))
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		return mails
	}
	var line adminapi.FeedFile
	c.firstLine(alice, "/feeds/mail/replay?refused=true", &line)
	if !strings.Contains(line.File, string(rooms["Refused"])) {
		t.Errorf("the admin API replays %q first", line.File)
	}
	asSent := replay()
	if len(asSent) != 2 {
		t.Fatalf("%d mails were refused, want the transcript and its file", len(asSent))
	}

	post("Refused", "later")
	for name := range rooms {
		api("POST", "/rooms/"+name+"/clear", `{"end_date":"2200-01-01T00:00:00Z"}`, nil)
	}
	onlyLeft("refused", "refused file")
	if found := c.where(); len(found) != 2 {
		t.Errorf("of the refused mail, only this is left: %v", found)
	}
	if !slices.Equal(replay(), asSent) {
		t.Error("after the erasure, a replay gives another mail")
	}

	api("POST", "/feeds/mail/release", `{"mails":2,"reason":"imported"}`, nil)
	onlyLeft()
	if mails := replay(); len(mails) != 0 {
		t.Errorf("a replay gives %d mails that were released", len(mails))
	}
}

// firstLine decodes the first object of an answer of the admin API.
func (c *canaries) firstLine(b *both, path string, into any) {
	c.t.Helper()
	url := "https://" + c.n.Addresses().HTTPS + adminapi.Prefix + path
	request, err := http.NewRequestWithContext(c.t.Context(), http.MethodGet, url, nil)
	if err != nil {
		c.t.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+c.token)
	response, err := b.web.Do(request)
	if err != nil {
		c.t.Fatal(err)
	}
	if err := errors.Join(json.NewDecoder(response.Body).Decode(into), response.Body.Close()); err != nil {
		c.t.Fatal(err)
	}
}
