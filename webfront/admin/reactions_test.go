package admin_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
)

func (p *place) target(id uint64) chat.Target {
	p.t.Helper()
	list, err := p.pool.History(p.t.Context(), p.id, id, id)
	if err != nil || len(list) != 1 {
		p.t.Fatal(list, err)
	}
	return chat.Target{Subject: event.Subject{MessageID: id, MessageOffset: list[0].Offset, PostedAt: list[0].At}, Seen: p.head()}
}

func (p *place) react(user string, id uint64, emoji string, undo bool) event.Offset {
	p.t.Helper()
	o := userOrigin(user)
	return p.pool.Must(p.t, o, &chat.React{Room: p.id, To: p.target(id), Emoji: emoji, Undo: undo, Under: o.By, At: p.pool.State().At()}).Offset
}

// Administrators see reactions and pins wherever they see a message, also in a pool that has imported it twice.
func TestReactionsReachAdministrators(t *testing.T) {
	p := newPlace(t, true)
	id := p.say("alice", "ship it?")
	p.react("bob", id, "❤️", false)
	p.react("bob", id, "❤️", false)
	p.react("alice", id, "❤", false)
	p.react("alice", id, "🚀", false)
	before := p.head()
	p.react("alice", id, "🚀", true)
	p.pool.Must(t, userOrigin("bob"), &chat.SetPin{Room: p.id, To: p.target(id)})

	const hearts = `"reactions":[{"emoji":"❤️","by":["sip:alice@contoso.test","sip:bob@contoso.test"]}`
	to := newFixture(t)
	to.pool.Advance(time.Hour)
	for range 2 {
		want[exportformat.Result](to, 200, "POST", "/data/import", p.do("GET", "/data/export", "").Body.String())
	}
	for _, f := range []*fixture{p.fixture, to} {
		for _, path := range []string{"/rooms/Desk/messages", "/messages?filter=ship", "/data/export", fmt.Sprint("/log/state?room=Desk&at=", f.head())} {
			if got := f.do("GET", path, "").Body.String(); !strings.Contains(got, `"pinned":true,`+hearts+"]") {
				t.Errorf("%s: %s", path, got)
			}
		}
	}
	if got := p.do("GET", fmt.Sprint("/log/state?room=Desk&at=", before), "").Body.String(); !strings.Contains(got, hearts+`,{"emoji":"🚀"`) || strings.Contains(got, "pinned") {
		t.Errorf("earlier: %s", got)
	}
}

// Emoji go with their message, also those that were taken back, unless a hold covers who reacted.
func TestReactionsGoWithTheirMessage(t *testing.T) {
	p := newPlace(t, true)
	one, two := p.say("alice", "one"), p.say("alice", "two")
	gone := []event.Offset{p.react("alice", one, "👍", false), p.react("alice", one, "👍", true)}
	held, later := p.react("bob", one, "👎", false), p.react("alice", two, "🎉", false)
	p.pool.Must(t, chat.Origin{By: "admin:other", Trusted: true}, &chat.SetHold{Hold: "case", Info: event.HoldInfo{Authors: []event.Principal{userOrigin("bob").By}}})
	p.takes(1, rm, `{"id":1}`)
	p.erased(gone...)
	if got := p.do("GET", "/rooms/Desk/messages", "").Body.String(); strings.Contains(got, "👎") || !strings.Contains(got, "🎉") {
		t.Errorf("after the replacement of one: %s", got)
	}
	want[adminapi.Removed](p.fixture, 200, "DELETE", "/holds/case", "")
	p.takes(2, "/clear", p.upToNow())
	p.erased(append(gone, held, later)...)
}

// A reply finds its message, whichever of them is imported first, and whatever ids the room gives them.
func TestImportedRepliesInAnyOrder(t *testing.T) {
	from := newPlace(t, true)
	asked := from.say("alice", "the question")
	from.pool.Must(t, userOrigin("bob"), &chat.Post{Room: from.id, Text: "the answer", Traits: event.Traits{ReplyTo: asked}})
	whole := from.do("GET", "/data/export", "").Body.String()
	list, err := from.pool.History(t.Context(), from.id, 2, 2)
	if err != nil {
		t.Fatal(err)
	}
	answer := from.do("GET", "/data/export?start_date="+list[0].At.String(), "").Body.String()
	if strings.Contains(answer, "the question") {
		t.Fatal("the piece has both")
	}
	to := newFixture(t)
	to.pool.Advance(time.Hour)
	want[exportformat.Result](to, 200, "POST", "/data/import", answer)
	if got := to.do("GET", "/rooms/Desk/messages", "").Body.String(); strings.Contains(got, "reply_to") {
		t.Errorf("it answers another message: %s", got)
	}
	want[exportformat.Result](to, 200, "POST", "/data/import", whole)
	lines := strings.Split(to.do("GET", "/rooms/Desk/messages", "").Body.String(), "\n")
	if !strings.Contains(lines[0], `"message_id":3`) || !strings.Contains(lines[0], "the question") || !strings.Contains(lines[1], `"reply_to":3`) {
		t.Errorf("%s", lines)
	}
	if again := to.do("GET", "/data/export", "").Body.String(); !strings.Contains(again, `"text":"the answer","reply_to":1,"reply_posted_at":`) {
		t.Errorf("exported again: %s", again)
	}
}
