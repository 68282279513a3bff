package node

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/xccos"
	"parley/webfront/browser"
)

// Recent history, then the oldest, then the middle come into a room where somebody talks. All doors have the order of posting.
func TestImportedHistoryAtAllDoors(t *testing.T) {
	t.Parallel()
	c := newCanaries(t)
	rooms := map[string]event.RoomID{}
	alice := c.both("alice", 0, 0, rooms)
	api := "https://" + c.n.Addresses().HTTPS + adminapi.Prefix
	var desk struct{ ID event.RoomID }
	c.send(alice, "POST", api+"/categories", `{"name":"All","allowed_members":{"set":["*"]},"chat_history":true}`, nil)
	c.send(alice, "POST", api+"/rooms", `{"name":"Desk","category":"All","privacy":"open"}`, &desk)
	year := func(n int) string { return time.Date(2010+n, 3, 2, 10, 0, 0, 0, time.UTC).Format(time.RFC3339) }
	load := func(ids ...int) {
		t.Helper()
		var file bytes.Buffer
		w := exportformat.NewWriter(func(line []byte) error { _, err := fmt.Fprintf(&file, "%s\n", line); return err })
		err := w.Put(&exportformat.Header{Domain: "old.test", Level: exportformat.All})
		for _, id := range ids {
			err = errors.Join(err, w.Put(&exportformat.Message{Room: desk.ID, MessageID: uint64(id),
				Author: "sip:zoe@old.test", PostedAt: year(id), Text: fmt.Sprint("word ", id)}))
		}
		if err := errors.Join(err, w.End()); err != nil {
			t.Fatal(err)
		}
		c.send(alice, "POST", api+"/data/import", file.String(), nil)
	}
	path := "/rooms/" + string(desk.ID)
	alice.ask("POST", path+"/posts", browser.Post{Key: "7", Text: "word 7"})
	load(5, 6)
	load(1, 2)
	alice.ask("POST", path+"/posts", browser.Post{Key: "8", Text: "word 8"})
	load(2, 3, 4, 5)
	if err := errors.Join(c.n.views.Settle(t.Context()), c.n.views.Search.WaitFor(t.Context(), c.n.log.Head().Offset)); err != nil {
		t.Fatal(err)
	}
	want := func(what, numbers string, got []string) {
		t.Helper()
		if text := strings.ReplaceAll(strings.Join(got, ""), "word ", ""); text != numbers {
			t.Errorf("%s: %s, want %s", what, text, numbers)
		}
	}

	// follow asks, and goes on where the answers say.
	follow := func(command string, q xccos.BCQ) (got []string) {
		t.Helper()
		for {
			reply := alice.sip.Command(command, &xccos.Data{Chans: []xccos.ChanIB{{URI: chat.RoomURI("contoso.test", desk.ID)}}, Context: &q})
			if reply == nil || reply.Code != 200 || len(got) > 8 {
				t.Fatalf("%s: %+v, %v after %v", command, reply, alice.sip.Err(), got)
			}
			for _, p := range reply.Data.Chans[0].Posts {
				got = append(got, p.Text)
			}
			if reply.Data.Context == nil {
				return got
			}
			q.MsgID = reply.Data.Context.MsgID
		}
	}
	three, word := &xccos.Count{N: 3}, &xccos.TextQuery{Words: "word"}
	want("the last", "678", follow(xccos.CmdBCContext, xccos.BCQ{Last: three}))
	want("from the beginning", "12345678", follow(xccos.CmdBCByMsg, xccos.BCQ{MsgID: &xccos.MsgID{ID: 1}, Limit: three}))
	want("backwards", "87654321", follow(xccos.CmdBCByMsg, xccos.BCQ{MsgID: &xccos.MsgID{ID: 1000}, Limit: three, NewestFirst: true, ReturnNewest: true}))
	want("after the first post", "8", follow(xccos.CmdBCByMsg, xccos.BCQ{MsgID: &xccos.MsgID{ID: 2}}))
	want("after the second post", "", follow(xccos.CmdBCByMsg, xccos.BCQ{MsgID: &xccos.MsgID{ID: 10}}))
	want("by date", "2345", follow(xccos.CmdBCByDate, xccos.BCQ{Date: &xccos.DateRange{From: year(2), To: year(5)}}))
	want("hits", "12345678", follow(xccos.CmdBCSearch, xccos.BCQ{Text: word, Limit: three}))
	want("hits backwards", "87654321", follow(xccos.CmdBCSearch, xccos.BCQ{Text: word, Limit: &xccos.Count{N: 1}, NewestFirst: true}))

	var found browser.Found
	var hits []string
	c.send(alice, "GET", alice.url+"/messages?text=word+after:2011-12-31", "", &found)
	for _, h := range found.Hits {
		hits = append(hits, h.Message.Text)
	}
	want("hits of the page", "8765432", hits)

	lines := func(path string) (got []string) {
		t.Helper()
		r, err := http.NewRequestWithContext(t.Context(), "GET", api+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+c.token)
		resp, err := alice.web.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		for in := json.NewDecoder(resp.Body); ; {
			var line struct{ Body, Text string }
			if err := in.Decode(&line); err == io.EOF {
				return got
			} else if err != nil {
				t.Fatal(err)
			}
			got = append(got, slices.Max([]string{line.Body, line.Text}))
		}
	}
	want("message get", "12345678", lines("/rooms/Desk/messages"))
	want("message search", "345", lines("/messages?filter=word&start_date="+year(3)+"&end_date="+year(5)))
	want("data export", "12345678", lines("/data/export?level=content"))
	c.send(alice, "POST", api+"/rooms/Desk/clear", `{"end_date":"`+year(3)+`"}`, nil)
	load(1, 2, 3, 4, 5, 6)
	want("cleared, and imported again", "45678", lines("/rooms/Desk/messages"))
}
