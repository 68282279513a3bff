package node

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
	"parley/webfront/browser"
	"parley/webfront/browser/pagestream"
	"parley/webfront/browser/view"
)

// both is a user with two devices: a SIP client on one node, and a browser on another.
type both struct {
	t     *testing.T
	name  string
	sip   *siptest.Client
	web   *http.Client
	url   string
	rooms map[string]event.RoomID

	notices []xccos.Item // that the SIP client has got

	mu   sync.Mutex
	told []pagestream.Told
}

func (x *trio) both(name string, sip, web int, rooms map[string]event.RoomID) *both {
	x.t.Helper()
	return x.bothWithPassword(name, "parley", sip, web, rooms)
}

func (x *trio) bothWithPassword(name, password string, sip, web int, rooms map[string]event.RoomID) *both {
	x.t.Helper()
	jar, err := cookiejar.New(nil)
	if err != nil {
		x.t.Fatal(err)
	}
	b := &both{t: x.t, name: name, rooms: rooms, url: "https://" + x.nodes[web].Addresses().HTTPS + browser.Prefix,
		web: &http.Client{Jar: jar, Transport: &http.Transport{TLSClientConfig: x.nodes[web].identity.PeerClient(x.cfg[web].Node)}}}
	b.sip = siptest.Dial(siptest.Options{
		Addr: x.nodes[sip].Addresses().SIP, User: name + "@contoso.test", Password: password, Timeout: 30 * time.Second,
	}).SignIn()
	x.t.Cleanup(b.sip.Close)
	b.ask("POST", "/session", browser.Credentials{Address: name, Password: password})
	resp, err := b.web.Get(b.url + "/events")
	if err != nil || resp.StatusCode != 200 {
		x.t.Fatalf("the events of %s: %v %v", name, resp, err)
	}
	x.t.Cleanup(func() { resp.Body.Close() })
	go func() {
		for s := bufio.NewScanner(resp.Body); s.Scan(); {
			var t pagestream.Told
			if data, ok := strings.CutPrefix(s.Text(), "data: "); ok && json.Unmarshal([]byte(data), &t) == nil {
				b.mu.Lock()
				b.told = append(b.told, t)
				b.mu.Unlock()
			}
		}
	}()
	return b
}

func (b *both) ask(method, path string, body any) {
	b.t.Helper()
	data, err := json.Marshal(body)
	if err != nil {
		b.t.Fatal(err)
	}
	r, err := http.NewRequestWithContext(b.t.Context(), method, b.url+path, bytes.NewReader(data))
	if err != nil {
		b.t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	resp, err := b.web.Do(r)
	if err != nil {
		b.t.Fatal(err)
	}
	resp.Body.Close()
	if resp.StatusCode/100 != 2 {
		b.t.Fatalf("%s: %s %s: %s", b.name, method, path, resp.Status)
	}
}

// enter enters a room with both devices.
func (b *both) enter(room string) {
	b.t.Helper()
	b.sip.Join(chat.RoomURI("contoso.test", b.rooms[room]))
	b.ask("POST", "/rooms/"+string(b.rooms[room])+"/enter", nil)
}

// await waits until the SIP client has a notice of who has come or gone, so that it is not merged with later ones.
func (b *both) await(notice string) {
	b.t.Helper()
	until(b.t, b.name+" is told "+notice, func() bool {
		b.notices = append(b.notices, b.sip.Notices()...)
		return slices.Contains(b.bySIP(nil, b.notices).notices, notice)
	})
}

// heard is what a device was told, in words that do not depend on the front: messages, and everything else.
type heard struct{ messages, notices []string }

func (b *both) byWeb() (h heard) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, t := range b.told {
		room := b.nameOf(string(t.Room))
		for _, p := range t.People {
			if t.Type == "joined" || t.Type == "left" {
				h.notices = append(h.notices, fmt.Sprintf("%s: %s %s", room, p.Address, t.Type))
			}
		}
		switch t.Type {
		case "message":
			h.messages = append(h.messages, fmt.Sprintf("%s: %d by %s: %s", room, t.Message.ID, t.Message.By.Address, said(t.Message)))
		case "removed":
			h.notices = append(h.notices, fmt.Sprintf("%s: %v is %q", room, t.Messages, t.Text))
		case "cleared", "expelled", "invited":
			h.notices = append(h.notices, room+": "+t.Type)
		}
	}
	return h
}

const deleted = "(deleted)"

var (
	editMark     = regexp.MustCompile(`^\[Edited the message of Alice from [-\w :,]+ UTC( "last")?\]\n`)
	deletionMark = regexp.MustCompile(`^\[Deleted the message of Alice from [-\w :,]+ UTC\]$`)

	replacementLine = regexp.MustCompile(`^\[Replaced by an administrator: 1 message\]\nit is gone$`)
)

// unmarked is the text of a post without the marks that only SIP clients need.
func unmarked(p *xccos.Post) string {
	return deletionMark.ReplaceAllString(editMark.ReplaceAllString(p.Text, ""), deleted)
}

// said is the text of a message in the web client.
func said(m *view.Message) string {
	if m.Withdrawn {
		return deleted
	}
	return m.Text
}

func (b *both) bySIP(posts []xccos.Post, notices []xccos.Item) (h heard) {
	for _, p := range posts {
		if p.ChatID == 0 && replacementLine.MatchString(p.Text) { // the notice follows
			continue
		}
		p.Text = unmarked(&p)
		h.messages = append(h.messages, fmt.Sprintf("%s: %d by %s: %s", b.nameOf(siptest.RoomID(p.ChanURI)), p.ChatID, strings.TrimPrefix(p.Author, "sip:"), p.Text))
	}
	for _, n := range notices {
		for _, u := range n.Data.Users {
			for _, a := range u.Rooms {
				if n.ID == xccos.NtcJoin || n.ID == xccos.NtcBJoin {
					h.notices = append(h.notices, fmt.Sprintf("%s: %s joined", b.nameOf(a.Value), strings.TrimPrefix(u.URI, "sip:")))
				}
			}
		}
		for _, c := range n.Data.Chans {
			room := b.nameOf(siptest.RoomID(c.URI))
			switch n.ID {
			case xccos.NtcPart:
				for _, u := range c.Users {
					h.notices = append(h.notices, fmt.Sprintf("%s: %s left", room, strings.TrimPrefix(u.URI, "sip:")))
				}
			case xccos.NtcKick:
				h.notices = append(h.notices, room+": expelled")
			case xccos.NtcChatModify:
				ids, text := []uint64{}, ""
				for _, p := range c.Posts {
					ids = append(ids, p.ChatID)
					text = strings.TrimPrefix(p.Text, "[Replaced by an administrator] ") // SIP only
				}
				if len(ids) == 0 {
					h.notices = append(h.notices, room+": cleared")
				} else {
					h.notices = append(h.notices, fmt.Sprintf("%s: %v is %q", room, ids, text))
				}
			}
		}
		for _, i := range n.Data.Invites {
			for _, c := range i.Chans {
				h.notices = append(h.notices, b.nameOf(siptest.RoomID(c.URI))+": invited")
			}
		}
	}
	return h
}

func (b *both) nameOf(id string) string {
	for name, r := range b.rooms {
		if string(r) == id {
			return name
		}
	}
	return id
}

// People talk, come, go and are removed, and messages are removed. Each user is told the same on a SIP client and in a browser,
// whichever of them a command comes from.
func TestFrontsTellTheSame(t *testing.T) {
	t.Parallel()
	x := newTrio(t)
	rooms := map[string]event.RoomID{}
	for r := range x.nodes[0].views.State().Rooms() {
		rooms[r.Info.Name] = r.ID
	}
	alice, bob := x.both("alice", 0, 1, rooms), x.both("bob", 2, 0, rooms)
	lobby := chat.RoomURI("contoso.test", rooms["Lobby"])
	admin := func(c chat.Command) event.Offset {
		t.Helper()
		out, err := x.nodes[1].Do(t.Context(), chat.Request{Origin: chat.Origin{By: "admin:test", Trusted: true}, Command: c})
		if err != nil {
			t.Fatal(err)
		}
		return out.Offset
	}
	post := func(b *both, key, text string) {
		t.Helper()
		b.ask("POST", "/rooms/"+string(rooms["Lobby"])+"/posts", browser.Post{Key: key, Text: text})
	}
	for _, b := range []*both{alice, bob} {
		b.enter("Lobby")
		b.enter("Operations")
	}
	alice.await("Operations: bob@contoso.test joined")
	bob.sip.Post(lobby, "from a SIP client: <b> & \"ü\"")
	post(alice, "1", "from a browser: <b> & \"ü\"\nsecond line")
	carol := x.both("carol", 1, 2, rooms)
	carol.enter("Lobby")
	alice.await("Lobby: carol@contoso.test joined")
	bob.await("Lobby: carol@contoso.test joined")
	carol.sip.Post(lobby, "three")
	carol.sip.Part(lobby)
	carol.ask("POST", "/rooms/"+string(rooms["Lobby"])+"/leave", nil)
	alice.await("Lobby: carol@contoso.test left")
	bob.await("Lobby: carol@contoso.test left")
	isPost := func(e event.Envelope) bool { return e.Kind() == event.KindPosted }
	posted := auditlog.All(t, x.nodes[0].log).Where(isPost).Await(1)[0]
	first := event.MessageRef{Offset: posted.Offset, MessageID: posted.Event.(*event.Posted).MessageID}
	admin(&chat.RemoveMessages{Room: rooms["Lobby"], Messages: []event.MessageRef{first}, Replace: true, Text: "it is gone"})
	ops, _ := x.nodes[1].views.State().Room(rooms["Operations"])
	admin(&chat.ChangeRoom{ID: ops.ID, Info: ops.Info, Access: []event.Access{{Principal: "sip:bob@contoso.test"}, {Principal: "sip:carol@contoso.test", Role: event.RoleMember}}})
	post(alice, "2", "last")
	posts := "/rooms/" + string(rooms["Lobby"]) + "/posts"
	alice.ask("PUT", posts+"/4", browser.Post{Key: "3", Text: "the last"})
	alice.ask("DELETE", posts+"/2?key=4", nil)

	for _, c := range []struct {
		*both
		want heard
	}{
		{alice, heard{
			[]string{"Lobby: 1 by bob@contoso.test: from a SIP client: <b> & \"ü\"", "Lobby: 2 by alice@contoso.test: from a browser: <b> & \"ü\"\nsecond line", "Lobby: 3 by carol@contoso.test: three", "Lobby: 4 by alice@contoso.test: last",
				"Lobby: 5 by alice@contoso.test: the last", "Lobby: 6 by alice@contoso.test: " + deleted},
			[]string{"Lobby: bob@contoso.test joined", "Operations: bob@contoso.test joined", "Lobby: carol@contoso.test joined", "Lobby: carol@contoso.test left", "Lobby: [1] is \"it is gone\"", "Operations: bob@contoso.test left"},
		}},
		{bob, heard{
			[]string{"Lobby: 1 by bob@contoso.test: from a SIP client: <b> & \"ü\"", "Lobby: 2 by alice@contoso.test: from a browser: <b> & \"ü\"\nsecond line", "Lobby: 3 by carol@contoso.test: three", "Lobby: 4 by alice@contoso.test: last",
				"Lobby: 5 by alice@contoso.test: the last", "Lobby: 6 by alice@contoso.test: " + deleted},
			[]string{"Lobby: carol@contoso.test joined", "Lobby: carol@contoso.test left", "Lobby: [1] is \"it is gone\"", "Operations: expelled"},
		}},
		{carol, heard{[]string{"Lobby: 3 by carol@contoso.test: three"}, []string{"Operations: invited"}}},
	} {
		var posts []xccos.Post
		notices := c.notices
		var web, sip heard
		same := func(a, b heard) bool {
			return slices.Equal(a.messages, b.messages) && slices.Equal(a.notices, b.notices)
		}
		for late := time.Now().Add(time.Minute); time.Now().Before(late); time.Sleep(50 * time.Millisecond) {
			posts, notices = append(posts, c.sip.Take()...), append(notices, c.sip.Notices()...)
			if web, sip = c.byWeb(), c.bySIP(posts, notices); same(web, c.want) && same(sip, c.want) {
				break
			}
		}
		if !same(web, c.want) || !same(sip, c.want) {
			t.Errorf("%s is told in the browser\n%q\nand on the SIP client\n%q\nwant\n%q", c.name, web, sip, c.want)
		}
	}

	// The history has the newest versions: in their own places for SIP clients, and in those of the first versions on the page.
	var page browser.History
	resp, err := bob.web.Get(bob.url + "/rooms/" + string(rooms["Lobby"]) + "/history")
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if err := json.NewDecoder(resp.Body).Decode(&page); err != nil {
		t.Fatal(err)
	}
	var web, sip []string
	for i := range page.Messages {
		if m := &page.Messages[i]; !m.Hidden && m.Replaces == 0 {
			web = append(web, fmt.Sprint(m.ID, " ", said(m)))
		}
	}
	for _, p := range bob.sip.History(lobby, 20) {
		sip = append(sip, fmt.Sprint(p.ChatID, " ", unmarked(&p)))
	}
	if want := []string{"1 it is gone", "2 " + deleted, "3 three", "4 the last"}; !slices.Equal(web, want) {
		t.Errorf("history on the page: %q, want %q", web, want)
	}
	want := []string{"1 [Replaced by an administrator] it is gone", "3 three", "5 the last", "6 " + deleted}
	if !slices.Equal(sip, want) {
		t.Errorf("history on the SIP client: %q, want %q", sip, want)
	}
}
