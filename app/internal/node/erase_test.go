package node

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/internal/testutil/auditlog"
	"parley/internal/testutil/diskscan"
	"parley/internal/testutil/freeport"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/browser"
	"parley/webfront/browser/view"
)

// canaries is a node in which marked texts are written and removed.
type canaries struct {
	*trio
	n     *Node
	token string
	marks map[string]string // by the name of the field
}

func newCanaries(t *testing.T) *canaries { return newCanariesWithClock(t, machineClock) }

func newCanariesWithClock(t *testing.T, clock func() event.Time) *canaries {
	p, err := pooldir.Init(t.TempDir(), pooldir.Options{Nodes: 1, Domain: "contoso.test", BasePort: freeport.Node.Ports(t, 10) - 10, Demo: true}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	cfg, err := p.Nodes[0].Load(nil)
	if err != nil {
		t.Fatal(err)
	}
	cfg.Feeds, cfg.Scrub, cfg.Retention.Every = nil, config.Scrub{}, time.Second
	output, err := os.Create(filepath.Join(t.TempDir(), "output"))
	if err != nil {
		t.Fatal(err)
	}
	c := &canaries{token: rand.Text(), marks: map[string]string{},
		trio: &trio{t: t, cfg: []config.Config{cfg}, log: slog.New(slog.NewTextHandler(output, &slog.HandlerOptions{Level: slog.LevelDebug}))}}
	c.timing = &timing{clock: clock, eraseGather: 50 * time.Millisecond}
	c.n = c.open(0)
	c.nodes = []*Node{c.n}
	t.Cleanup(func() { c.stop(0); output.Close() })
	c.ready(0)
	if err := os.Link(output.Name(), filepath.Join(cfg.Data, "output")); err != nil {
		t.Fatal(err)
	}
	sum := sha256.Sum256([]byte(c.token))
	all, _ := roles.Of(string(roles.Administrator))
	c.do(chat.Origin{By: "admin:test", Trusted: true}, &chat.IssueToken{Admin: "admin:boss", SHA256: sum[:], Roles: all})
	return c
}

// mark returns the text for a field: one word, as an index has it, that compression leaves whole.
func (c *canaries) mark(field string) string {
	if c.marks[field] == "" {
		c.marks[field] = strings.ToLower(rand.Text())
	}
	return c.marks[field]
}

func (c *canaries) do(o chat.Origin, cmd chat.Command) {
	c.t.Helper()
	if _, err := c.n.Do(c.t.Context(), chat.Request{Origin: o, Command: cmd}); err != nil {
		c.t.Fatalf("%T: %v", cmd, err)
	}
}

// send sends a request, and decodes the first line of the answer unless into is nil.
func (c *canaries) send(b *both, method, url, body string, into any) {
	c.t.Helper()
	r, err := http.NewRequestWithContext(c.t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		c.t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	if strings.Contains(url, adminapi.Prefix) {
		r.Header.Set("Authorization", "Bearer "+c.token)
	}
	resp, err := b.web.Do(r)
	if err != nil {
		c.t.Fatal(err)
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode/100 != 2 || into != nil && json.Unmarshal(answer, into) != nil {
		c.t.Fatalf("%s %s: %s %s %v", method, url, resp.Status, answer, err)
	}
}

// where returns the files that have each mark. "events" stands for what a reader of the log gets.
func (c *canaries) where() map[string][]string {
	c.t.Helper()
	found := diskscan.Find(c.t, c.cfg[0].Data, c.marks)
	events, err := json.Marshal(c.events().Now())
	if err != nil {
		c.t.Fatal(err)
	}
	for field, mark := range c.marks {
		if bytes.Contains(events, []byte(mark)) {
			found[field] = append(found[field], "events")
		}
	}
	return found
}

func (c *canaries) events() auditlog.Query[event.Envelope] { return auditlog.All(c.t, c.n.log) }

// settle has everything written into the files in which it stays for long.
func (c *canaries) settle() {
	c.t.Helper()
	ctx, head := c.t.Context(), c.n.log.Head().Offset
	if err := errors.Join(c.n.views.Purges()[0](ctx, head), c.n.views.Search.Purge(ctx, head), c.n.views.Snapshots.Take(c.n.views.State())); err != nil {
		c.t.Fatal(err)
	}
}

// left waits for the erasure, and checks that just some marks are still in the node.
func (c *canaries) left(step string, fields ...string) {
	c.t.Helper()
	if err := c.n.files.Removed(c.t.Context()); err != nil { // the removal of a file erases its text
		c.t.Fatal(err)
	}
	head := c.n.log.Head().Offset
	until(c.t, "the erasure", func() bool { return c.n.log.Erased() >= head })
	if _, err := c.n.files.Clean(c.t.Context(), time.Now().Add(time.Hour), c.n.log.Head().Offset); err != nil {
		c.t.Fatal(err)
	}
	found := c.where()
	for field := range c.marks {
		if stays := slices.Contains(fields, field); stays != (found[field] != nil) {
			c.t.Errorf("%s: %s should stay: %t; it is in %v", step, field, stays, found[field])
		}
	}
}

// What people wrote in a room is in no file of the node after it was removed, and the log still gives the same state.
func TestCanariesAreErased(t *testing.T) {
	t.Parallel()
	c := newCanaries(t)
	rooms := map[string]event.RoomID{}
	alice := c.both("alice", 0, 0, rooms)
	api := func(method, path, body string, into any) {
		t.Helper()
		c.send(alice, method, "https://"+c.n.Addresses().HTTPS+adminapi.Prefix+path, body, into)
	}
	node, _ := c.n.views.State().Node(c.n.id)
	bob := chat.Origin{By: "sip:bob@contoso.test", Endpoint: "e", Node: c.n.id, Incarnation: node.Incarnation}

	for _, name := range []string{"Kept", "Quiet"} {
		m := func(field string) string { return c.mark(name + " " + field) }
		api("POST", "/categories", fmt.Sprintf(`{"name":"Of %s","allowed_members":{"set":["*"]},"file_upload":true,"chat_history":%t}`, name, name == "Kept"), nil)
		var made struct{ ID event.RoomID }
		api("POST", "/rooms", fmt.Sprintf(`{"name":%q,"category":"Of %[1]s","privacy":"open","description":%q,"topic":%q}`, name, m("description"), m("first topic")), &made)
		api("PATCH", "/rooms/"+name, fmt.Sprintf(`{"topic":%q}`, m("topic")), nil)
		rooms[name] = made.ID
		room := "/rooms/" + string(made.ID)
		alice.enter(name)

		var up browser.Upload
		c.send(alice, "POST", fmt.Sprintf("%s%s/files/%s?name=%s.txt&size=%d", alice.url, room, name, m("file name"), len(m("file"))), m("file"), &up)
		alice.ask("POST", room+"/posts", browser.Post{Key: name + "1", Text: m("text") + " @" + m("mention"),
			Files: []view.File{*up.File}})
		c.do(bob, &chat.Join{Rooms: []event.RoomID{made.ID}})
		c.do(bob, &chat.Post{Room: made.ID, Story: true, Title: m("title"), Text: m("story"), RTF: `{\rtf1 ` + m("RTF") + "}",
			Links: []event.Link{{Kind: event.LinkURL, URI: "https://x.test/" + m("link"), Name: m("link name")}}})
		if name == "Kept" {
			alice.ask("PUT", room+"/posts/1", browser.Post{Key: "2", Text: m("correction")})
		}
		alice.ask("GET", "/messages?text="+m("text"), nil)
		alice.ask("GET", "/messages?room="+string(made.ID)+"&text="+m("search"), nil)
		api("GET", "/messages?filter="+m("file name"), "", nil)
		api("GET", room+"/messages?filter="+m("filter"), "", nil)
		api("POST", room+"/messages/remove?what_if=true", fmt.Sprintf(`{"filter":%q}`, m("title")), nil)
	}
	c.settle()
	found := c.where()
	for field, places := range map[string][]string{"Kept story": {"events", "log/", "views/0", "search/"}, "Quiet text": {"events", "log/"}, "Kept file": {"files/"},
		"Kept description": {"views/0", "views/snapshots/", "search/"}, "Kept search": {"events", "views/0"}} {
		for _, place := range places {
			if !slices.ContainsFunc(found[field], func(name string) bool { return strings.HasPrefix(name, place) }) {
				t.Fatalf("the test does not see %s in %s, only in %v", field, place, found[field])
			}
		}
	}
	both := func(fields ...string) (out []string) {
		for _, f := range fields {
			out = append(out, "Kept "+f, "Quiet "+f)
		}
		return out
	}
	ofRoom := both("description", "first topic", "topic", "search", "filter")

	api("POST", "/rooms/Kept/messages/remove", fmt.Sprintf(`{"filter":%q,"replace_message":%q}`, c.mark("Kept text"), c.mark("replacement")), nil)
	api("POST", "/rooms/Quiet/messages/remove", `{"id":1,"remove":true}`, nil)
	c.left("message rm", slices.Concat(ofRoom, both("title", "story", "RTF", "link", "link name"), []string{"replacement"})...)

	for name := range rooms {
		api("POST", "/rooms/"+name+"/clear", `{"end_date":"2200-01-01T00:00:00Z"}`, nil)
	}
	c.left("room clear", ofRoom...)

	api("DELETE", "/rooms/Kept", "", nil)
	api("DELETE", "/rooms/Quiet", "", nil)
	c.left("room rm")

	// The leader finishes a removal that was cut short.
	var lobby struct{ ID event.RoomID }
	api("PATCH", "/rooms/Lobby", fmt.Sprintf(`{"topic":%q}`, c.mark("left over")), &lobby)
	c.do(chat.Origin{By: "admin:test", Trusted: true}, &chat.RemoveRoom{ID: lobby.ID})
	c.events().Where(func(e event.Envelope) bool {
		return e.Kind() == event.KindTextsErased && e.Room == lobby.ID
	}).Await(1)
	c.left("the end")

	// A case of the room can still be made: each missing text has its reason.
	if _, err := c.n.prover.Case(t.Context(), adminapi.CaseQuery{Rooms: []string{"Kept"}, Format: "jsonl"},
		func() error { return nil },
		func(string, []byte) error { return nil }); err != nil {
		t.Errorf("a case: %v", err)
	}

	now, rebuilt := c.n.views.State(), chat.NewState()
	for _, e := range c.events().Now()[:now.Offset()] {
		if err := rebuilt.Fold(e, nil); err != nil {
			t.Fatal(err)
		}
	}
	if rebuilt.Hash() != now.Hash() {
		t.Error("the erased log gives another room state")
	}
	if old, err := c.n.views.Snapshots.Before(t.Context(), now.Offset()); old == nil || err != nil {
		t.Errorf("the snapshot is gone: %v", err)
	}
	if err := c.n.log.Verify(t.Context(), 0, 0, nil); err != nil {
		t.Error(err)
	}
}
