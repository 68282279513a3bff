package sipfront_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/sipfront/flow"
	"parley/sipfront/internal/display"
	"parley/sipfront/xccos"
)

func TestReplyFitsIntoASIPMessage(t *testing.T) {
	filled := func(unit string, bytes int) string { return "word " + strings.Repeat(unit, bytes/len(unit)) + "." }
	for name, c := range map[string]struct {
		post           chat.Post
		count, atLeast int
	}{
		"prose":       {chat.Post{Text: filled(strings.Repeat("text ", 12)+"\n", 7900)}, 20, 15},
		"short prose": {chat.Post{Text: filled("text ", 100)}, 400, 330},
		"ampersands":  {chat.Post{Text: filled("&", 7900)}, 20, 4},
		"short lines": {chat.Post{Text: filled("x\n", 7900)}, 20, 4},
		"false marks": {chat.Post{Text: filled("[é 1]", 7900)}, 20, 4},
		"RTF":         {chat.Post{Text: "word", RTF: `{\rtf1 ` + filled("&", 7000) + "}"}, 20, 4},
		"quotes":      {chat.Post{Text: filled("&", 100), Traits: event.Traits{ReplyTo: 1}}, 400, 80},
	} {
		t.Run(name, func(t *testing.T) {
			s := serve(t, nil)
			s.writeByWeb("bob", s.id(lobby), filled("&", 100))
			for range c.count {
				post := c.post
				post.Room = s.id(lobby)
				s.byWeb("bob", &post)
			}
			alice := s.client("alice")
			for _, words := range []*xccos.TextQuery{nil, {Words: "word"}} {
				query := &xccos.BCQ{MsgID: &xccos.MsgID{ID: 1}, Text: words}
				data := &xccos.Data{Chans: []xccos.ChanIB{{URI: lobby}}, Context: query}
				reply := alice.Command(xccos.CmdBCByDate, data)
				check(t, alice)
				room := &reply.Data.Chans[0]
				if recorded := s.recordedReads(0); words == nil && len(recorded) != len(room.Posts) {
					t.Errorf("%d messages are sent, and %d recorded", len(room.Posts), len(recorded))
				}
				for i := range room.Posts {
					room.Posts[i].Text = display.PossibleRepeat + room.Posts[i].Text
				}
				size := len(xccos.AppendClient(nil, 1, *reply)) // this form has the longest line ends
				if size > flow.MaxMessage-flow.MaxHead || len(room.Posts) < c.atLeast || !room.Exceeded {
					t.Errorf("search for %v: %d messages in %d bytes; there are more: %t", words, len(room.Posts), size,
						room.Exceeded)
				}
			}
		})
	}
}

// loadCounter counts the messages that are loaded from the history.
type loadCounter struct {
	*pool
	loaded atomic.Int64
}

func (p *loadCounter) History(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error) {
	list, err := p.pool.History(ctx, room, first, last)
	p.loaded.Add(int64(len(list)))
	return list, err
}

func TestRoomsThatAreNotSentAreNotLoaded(t *testing.T) {
	const perRoom = 20
	for name, c := range map[string]struct {
		second       string
		code         int
		loaded, read int
	}{
		"the reply is full":    {ops, 200, perRoom + 15, 15}, // without a timeline, what is sent is loaded again
		"the query is refused": {board, 404, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			p := &loadCounter{pool: newPool(t)}
			s := p.serveThrough(p, node, nil)
			for range perRoom {
				s.writeByWeb("bob", s.id(lobby), strings.Repeat("y", 7900))
				s.writeByWeb("bob", s.id(ops), "short")
			}
			alice := s.client("alice")
			before := p.loaded.Load()
			reply := alice.Command(xccos.CmdBCByDate, &xccos.Data{Chans: []xccos.ChanIB{{URI: lobby}, {URI: c.second}},
				Context: &xccos.BCQ{MsgID: &xccos.MsgID{ID: 1}}})
			check(t, alice)
			loaded, read := int(p.loaded.Load()-before), len(s.recordedReads(0))
			if reply.Code != c.code || loaded != c.loaded || read != c.read {
				t.Fatalf("%d after %d messages were loaded and %d recorded; want %+v", reply.Code, loaded, read, c)
			}
			if reply.Code == 200 && !reply.Data.Chans[1].Exceeded {
				t.Error("the reply does not say that the second room has more")
			}
		})
	}
}
