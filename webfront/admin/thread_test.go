package admin_test

import (
	"fmt"
	"net/url"
	"testing"

	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
	"parley/webfront/internal/desk"
)

// An officer's thread also has the replies that users no longer see, or never saw in the history.
func TestDeskThread(t *testing.T) {
	f := newFixture(t)
	f.town()
	f = fixtureOf(t, f.pool, func(o *core.Options) { o.Threads = f.pool })
	hall := f.place("Hall", true)
	reply := func(to uint64, text string) uint64 {
		post := &chat.Post{Room: hall.id, Text: text, Traits: event.Traits{ReplyTo: to}}
		return f.pool.Must(t, userOrigin("alice"), post).Result.MessageID
	}
	root, other := hall.say("alice", "question"), hall.say("bob", "lunch")
	first := reply(root, "answer")
	then := url.QueryEscape(f.pool.Now().String())
	reply(other, "pizza")
	edited := hall.correct(first, "better answer")
	removed := reply(edited, "rude")
	last := reply(removed, "done")
	hall.takes(1, rm, fmt.Sprintf(`{"id":%d,"remove":true}`, removed))
	want[objects.Category](f, 200, "PATCH", "/categories/Of%20Hall", `{"chat_history":false}`)
	reply(root, "off the record")

	told := func(m desk.Said) string { return fmt.Sprintf("%s in %d (%d)", m.Text, m.Thread, m.Replies) }
	const whole = "question in 1 (2); better answer in 1 (0);  in 1 (0); done in 1 (0); off the record in 1 (0)"
	const around = "question in 1 (2); lunch in 2 (1); better answer in 1 (0); pizza in 2 (0)"
	for query, texts := range map[string]string{
		fmt.Sprint("thread=", root):                                  whole,
		fmt.Sprint("thread=", last):                                  whole,
		fmt.Sprint("thread=", root, "&result_size=2&after=", edited): " in 1 (0); done in 1 (0)",
		fmt.Sprint("thread=", root, "&at=", then):                    "question in 1 (0); answer in 1 (0)",
		fmt.Sprint("id=", first, "&result_size=2"):                   around,
	} {
		f.same(query, joined(want[[]desk.Said](f, 200, "GET", "/rooms/Hall/conversation?"+query, ""), told), texts)
	}
	hits := want[[]desk.SearchHit](f, 200, "GET", "/messages/page"+filter("question OR answer"), "")
	f.same("hits", joined(hits, func(h desk.SearchHit) string { return fmt.Sprint(h.Text, h.InThread) }),
		"better answer{1 0}; answer{1 0}; question{1 2}")
	f.refused(400, chat.CodeInvalid, "GET", "/rooms/Hall/conversation?thread=1&before=3", "")
	f.refused(404, chat.CodeNotFound, "GET", "/rooms/Hall/conversation?thread=99", "")

	old := f.place("Old", true)
	f.pool.Must(t, chat.Origin{By: "admin:boss", Trusted: true}, &chat.ImportMessages{Room: old.id, Sifted: true,
		Renumber: true, Messages: []chat.ImportedMessage{
			{ID: 8, Author: "sip:a@x", PostedAt: 8, Text: "yes", Traits: event.Traits{ReplyTo: 7}, AnsweredAt: 7},
			{ID: 7, Author: "sip:b@x", PostedAt: 7, Text: "sure?"}}})
	for _, id := range []string{"1", "2"} {
		thread := want[[]desk.Said](f, 200, "GET", "/rooms/Old/conversation?thread="+id, "")
		f.same("imported after its reply", joined(thread, told), "sure? in 2 (1); yes in 2 (0)")
	}
}
