package node

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"sync"
	"testing"

	"parley/app/internal/node/views"
	"parley/internal/admin/adminapi"
	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/search"
	"parley/sipfront/xccos"
	"parley/webfront/browser"
	"parley/webfront/browser/view"
	"parley/webfront/ops"
)

// The page and XCCOS understand the same searches, and say when the index is behind. Filters and removals know the same
// variants of letters.
func TestSearchAtBothDoors(t *testing.T) {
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
	api("POST", "/categories", `{"name":"All","allowed_members":{"set":["*"]},"file_upload":true,"chat_history":true}`, nil)
	var chans []xccos.ChanIB
	for _, name := range []string{"Day", "Night Shift"} {
		var made struct{ ID event.RoomID }
		api("POST", "/rooms", fmt.Sprintf(`{"name":%q,"category":"All","privacy":"open"}`, name), &made)
		rooms[name], chans = made.ID, append(chans, xccos.ChanIB{URI: chat.RoomURI("contoso.test", made.ID)})
		c.do(bob, &chat.Join{Rooms: []event.RoomID{made.ID}})
	}
	day := "/rooms/" + string(rooms["Day"])
	var up browser.Upload
	c.send(alice, "POST", alice.url+day+"/files/k?name=a.txt&size=1", "x", &up)
	alice.ask("POST", day+"/posts", browser.Post{Key: "1", Text: "plan b", Files: []view.File{*up.File}})
	c.do(bob, &chat.Post{Room: rooms["Day"], Text: "b plan"})
	c.do(bob, &chat.Post{Room: rooms["Night Shift"], Text: "plan отчёт"})
	api("POST", "/users", `{"user":"u4711@contoso.test","display_name":"Sofia Rossi"}`, nil)
	c.do(bob, &chat.Post{Room: rooms["Night Shift"], Text: "ask @u4711"})
	caughtUp := func() {
		t.Helper()
		if err := errors.Join(c.n.views.Settle(t.Context()), c.n.views.Search.WaitFor(t.Context(), c.n.log.Head().Offset)); err != nil {
			t.Fatal(err)
		}
	}

	// find returns the rooms and ids of the messages that both doors show, and why they say that there may be more.
	find := func(typed string) string {
		t.Helper()
		var found browser.Found
		c.send(alice, "GET", alice.url+"/messages?text="+url.QueryEscape(typed), "", &found)
		var web, sip []string
		for _, h := range found.Hits {
			web = append(web, fmt.Sprint(h.Name[:1], h.Message.ID))
		}
		reply := alice.sip.Command(xccos.CmdBCSearch, &xccos.Data{Chans: chans, Context: &xccos.BCQ{Text: &xccos.TextQuery{Words: typed}}})
		if reply == nil || reply.Code != 200 {
			t.Fatalf("%s: %+v, %v", typed, reply, alice.sip.Err())
		}
		for i, ch := range reply.Data.Chans {
			for _, p := range ch.Posts {
				sip = append(sip, fmt.Sprint("DN"[i:i+1], p.ChatID))
			}
			if ch.Incomplete != found.Incomplete || reply.Data.Count.Over != (ch.Incomplete != "") {
				t.Errorf("%s: XCCOS says %q and %+v, the page %q", typed, ch.Incomplete, reply.Data.Count, found.Incomplete)
			}
		}
		if slices.Sort(web); !slices.Equal(web, sip) {
			t.Errorf("%s: XCCOS finds %v, the page %v", typed, sip, web)
		}
		return fmt.Sprint(web, found.Incomplete)
	}
	for typed, want := range map[string]string{
		"plan": "[D1 D2 N1]", `"plan b"`: "[D1]", "plan from:bob": "[D2 N1]", `plan in:"night shift"`: "[N1]", "has:file": "[D1]",
		"plan before:2020-01-01": "[]", "from:bob in:Day after:2020-01-01": "[D2]", "ОТЧЕТ": "[N1]",
		"plan has:file": "[D1]", "Rossi": "[N2]", `"sofia rossi"`: "[N2]",
	} {
		caughtUp()
		if got := find(typed); got != want {
			t.Errorf("%s finds %s, want %s", typed, got, want)
		}
	}
	searches := auditlog.Of[*event.MessageSearched](t, c.n.log)
	recorded := func(want event.Query) auditlog.Query[*event.MessageSearched] {
		return searches.Where(func(s *event.MessageSearched) bool { return reflect.DeepEqual(s.Query, want) })
	}
	withFile := searches.Where(func(s *event.MessageSearched) bool { return s.HasFile && s.Query.Text == "plan" })
	withFile.Already(2) // one of each client
	variant := event.Query{Text: "ОТЧЕТ", Match: event.MatchAll}
	for _, query := range []event.Query{
		variant,
		{Text: "has:file", Match: event.MatchAll},
		{Text: "plan", Match: event.MatchAll, Authors: []event.Principal{bob.By}},
	} {
		if len(recorded(query).Now()) == 0 {
			t.Errorf("the audit log lacks the search %+v", query)
		}
	}
	api("POST", "/rooms/"+string(rooms["Night Shift"])+"/messages/remove", `{"filter":"отчет"}`, nil)
	until(t, "the erasure of the search that found the message", func() bool {
		return len(recorded(variant).Now()) == 0
	})

	caughtUp()
	if err := c.n.views.Search.Runners()[1].Close(); err != nil {
		t.Fatal(err)
	}
	c.do(bob, &chat.Post{Room: rooms["Day"], Text: "new plan"})
	if err := c.n.views.Settle(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got, want := find("plan"), "[D1 D2]index_behind"; got != want {
		t.Errorf("with an index that stands still: %s, want %s", got, want)
	}
	warns := func() bool {
		checks := c.n.checks()
		search := checks[slices.IndexFunc(checks, func(k ops.Check) bool { return k.Name == "search" })]
		return search.Warn && search.Run(t.Context()) != nil
	}
	if warns() {
		t.Error("health warns of an index that lacks a few events")
	}
	read := chat.Request{Origin: chat.Origin{By: bob.By, Endpoint: "e", Trusted: true}, Command: &chat.ReadHistory{Room: rooms["Day"], Last: 1}}
	until(t, "health warns of the index", func() bool {
		var reads sync.WaitGroup
		for range 1000 {
			reads.Add(1)
			c.n.Submit(read, func(chat.Outcome, error) { reads.Done() })
		}
		reads.Wait()
		return warns()
	})
}

// A node whose index is behind copies that of another node. Nobody else gets it.
func TestIndexIsCopiedBetweenNodes(t *testing.T) {
	t.Parallel()
	x := newTrio(t)
	n := x.nodes[0]
	for _, other := range x.nodes[1:] { // an index without messages has no checkpoint before that
		if err := errors.Join(other.views.Search.WaitFor(t.Context(), 1), other.views.Search.Rebuild(t.Context(), nil)); err != nil {
			t.Fatal(err)
		}
	}
	behind, err := search.New(t.Context(), t.TempDir(), n.log, search.Options{Hold: true})
	if err != nil {
		t.Fatal(err)
	}
	defer behind.Close() //nolint:errcheck // nothing is read afterwards
	copier := views.Copier{Search: behind, Log: n.log, State: n.views.State, Client: n.nodes.Client, Logger: x.log}
	gone := adminapi.Member{ID: "n2", HTTPS: n.Addresses().HTTPS} // it has the certificate of n1
	until(t, "the copy", func() bool {
		copier.CopyIndex(t.Context(), append([]adminapi.Member{gone}, n.members.Others()...))
		return behind.Wanted().After > 0
	})

	anybody := http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}} // #nosec G402 -- our own node
	defer anybody.CloseIdleConnections()
	resp, err := anybody.Get(fmt.Sprintf("https://%s%s?version=%d&after=0", n.Addresses().HTTPS, views.IndexPath, behind.Wanted().Version))
	if err != nil {
		t.Fatal(err)
	}
	if resp.Body.Close(); resp.StatusCode != http.StatusForbidden { //nolint:errcheck // it was not read
		t.Errorf("without the certificate of a node: %s", resp.Status)
	}
}
