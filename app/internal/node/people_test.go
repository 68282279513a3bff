package node

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	mentioned "parley/projections/mentions"
	"parley/webfront/browser"
)

// Alice becomes alicia, and somebody else gets her address. Every door keeps the two apart.
func TestAPersonIsNotAnAddress(t *testing.T) {
	t.Parallel()
	c := newCanaries(t)
	rooms := map[string]event.RoomID{}
	bob := c.both("bob", 0, 0, rooms)
	host := "https://" + c.n.Addresses().HTTPS
	ask := func(method, path, authorization, body string) (int, string) {
		t.Helper()
		r, err := http.NewRequestWithContext(t.Context(), method, host+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		r.Header = http.Header{"Authorization": {authorization}, "Content-Type": {"application/json"}}
		resp, err := (&http.Client{Transport: bob.web.Transport}).Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		answer, _ := io.ReadAll(resp.Body) // a part would fail the comparisons
		return resp.StatusCode, string(answer)
	}
	api := func(method, path, body string, into any) {
		t.Helper()
		c.send(bob, method, host+adminapi.Prefix+path, body, into)
	}
	lobby, _ := c.n.views.State().RoomByName("Lobby")
	room, uri := "/rooms/"+string(lobby.ID), chat.RoomURI("contoso.test", lobby.ID)

	var token browser.Token
	if _, answer := ask("POST", browser.BotPrefix+room+"/token", "Basic YWxpY2U6cGFybGV5", ""); json.Unmarshal([]byte(answer), &token) != nil || token.Token == "" {
		t.Fatal(answer)
	}
	bot := func(text string) {
		t.Helper()
		if status, answer := ask("POST", browser.BotPrefix+"/messages", "Bearer "+token.Token, `{"text":"`+text+`"}`); status/100 != 2 {
			t.Fatal(answer)
		}
	}
	bot("plan-1")
	bob.ask("POST", room+"/posts", browser.Post{Key: "2", Text: "@alice plan-2"})
	api("PUT", "/holds/h", `{"user_uri":["alice"],"with_rooms":false}`, nil)
	var was, is, other objects.User
	api("GET", "/users/alice", "", &was)
	api("PATCH", "/users/alice", `{"address":"alicia"}`, &is)
	api("POST", "/users?force=true", `{"user":"alice","display_name":"Another","password":"correct horse"}`, &other)
	if is.ID != was.ID || other.ID == was.ID || fmt.Sprint(is.FormerAddresses, other.EarlierOwners) != "[sip:alice@contoso.test] [sip:alicia@contoso.test]" {
		t.Errorf("%+v\n%+v\n%+v", was, is, other)
	}
	bot("plan-3")
	another := c.bothWithPassword("alice", "correct horse", 0, 0, rooms)
	another.ask("POST", room+"/posts", browser.Post{Key: "4", Text: "plan-4"})

	if status, answer := ask("POST", browser.BotPrefix+room+"/token", "Basic YWxpY2lhOnBhcmxleQ==", ""); status != http.StatusCreated { // alicia, with her old password
		t.Error(answer)
	}
	bob.ask("POST", room+"/enter", nil)
	if err := c.n.views.Settle(t.Context()); err != nil {
		t.Fatal(err)
	}
	var history browser.History
	c.send(bob, "GET", bob.url+room+"/history", "", &history)
	bob.sip.Join(uri)
	var web, sip []string
	for _, m := range history.Messages {
		web = append(web, "sip:"+m.By.Address+" "+m.By.Name)
	}
	for _, p := range bob.sip.History(uri, 10) {
		sip = append(sip, p.Author+" "+p.Display)
	}
	her := "sip:alicia@contoso.test " + was.DisplayName
	if len(web) != 4 || web[0] != her || web[2] != her || web[3] != "sip:alice@contoso.test Another" || !slices.Equal(web, sip) {
		t.Fatalf("the page shows %q, XCCOS %q", web, sip)
	}
	if got := history.Messages[1].Spans[0].Address; got != "alicia@contoso.test" {
		t.Errorf("the mention is of %q", got)
	}

	if err := c.n.views.Search.WaitFor(t.Context(), c.n.log.Head().Offset); err != nil {
		t.Fatal(err)
	}
	plans := func(answer string) (found string) {
		for _, digit := range "1234" {
			if strings.Contains(answer, "plan-"+string(digit)) {
				found += string(digit)
			}
		}
		return found
	}
	for name, want := range map[string]string{"alicia": "13", "alice": "4"} {
		var found browser.Found
		c.send(bob, "GET", bob.url+"/messages?text="+url.QueryEscape("from:"+name), "", &found)
		_, search := ask("GET", adminapi.Prefix+"/messages?filter=plan&with_rooms=false&user_uri="+name,
			"Bearer "+c.token, "")
		_, dump := ask("GET", adminapi.Prefix+"/log/events?user="+name, "Bearer "+c.token, "")
		for door, answer := range map[string]string{"from:": fmt.Sprint(found.Hits), "message search": search, "log dump": dump} {
			if got := plans(answer); got != want {
				t.Errorf("%s %s finds %q, want %q", door, name, got, want)
			}
		}
		mentions := 0
		newest, err := c.n.views.NewestMentions(event.UserPrincipal(name+"@contoso.test"),
			mentioned.Query{PerRoom: 100})
		for _, ids := range newest {
			mentions += len(ids)
		}
		if err != nil || mentions != len(want)-1 {
			t.Errorf("%s has %d mentions, %v", name, mentions, err)
		}
	}
	for id, want := range map[int]int{1: http.StatusConflict, 3: http.StatusConflict, 4: http.StatusOK} {
		if status, answer := ask("POST", adminapi.Prefix+room+"/messages/remove", "Bearer "+c.token, fmt.Sprintf(`{"id":%d}`, id)); status != want {
			t.Errorf("the removal of message %d: %d %s", id, status, answer)
		}
	}
	var hold objects.Hold
	if api("GET", "/holds/h", "", &hold); !slices.Equal(hold.UserURI, []event.Principal{is.User}) {
		t.Errorf("the hold is on %q", hold.UserURI)
	}
}

func TestFirstStartTellsWhichReleaseRestored(t *testing.T) {
	for versions, want := range map[string]bool{"0.5.0 0.6.0": true, "0.6.0-dev 0.5.0": false, "": false} {
		events := []event.Envelope{{Event: &event.PoolRecovered{}}}
		for version := range strings.FieldsSeq(versions) {
			events = append(events, event.Envelope{Event: &event.NodeStarted{Version: version}})
		}
		if got := startedBefore06(events); got != want {
			t.Errorf("starts of %q: %v", versions, got)
		}
	}
}
