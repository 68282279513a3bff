package sipfront_test

import (
	"regexp"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

// SIP clients get replies, reactions and pins in words. A quote has a text only for those who have got it before.
func TestRepliesInWords(t *testing.T) {
	s := serve(t, nil)
	id := s.id(lobby)
	room := chat.RoomAddress(domain, id)
	bob, phone := s.client("bob"), s.phone("carol")
	bob.Join(lobby)
	phone.write(room, "shall we\r\nship it?")
	bob.Expect(lobby, "shall we\nship it?")
	late := s.client("alice")
	late.Join(lobby)
	var alice chat.Origin
	for x := range s.State().SessionsOf(aliceURI) {
		alice = chat.Origin{By: x.User, Endpoint: x.Endpoint, Node: x.Node, Incarnation: x.Incarnation}
	}
	first := s.messagesOf(lobby)[0]
	to := chat.Target{Subject: event.Subject{MessageID: 1, MessageOffset: first.Offset, PostedAt: first.At}, Seen: first.Offset}
	do := func(c chat.Command) {
		if _, err := s.run(alice, c); err != nil {
			t.Fatal(err)
		}
	}

	const quoted = `the message of Carol "shall we ship it?"`
	for _, c := range []struct {
		command chat.Command
		want    string
		id      uint64
	}{
		{&chat.Post{Room: id, Text: "yes", Traits: event.Traits{ReplyTo: 1}}, "Reply to " + quoted + ":\nyes", 2},
		{&chat.React{Room: id, To: to, Emoji: "👍"}, "Reacted with 👍 to " + quoted, 0},
		{&chat.React{Room: id, To: to, Emoji: "👍", Undo: true, Under: alice.By, At: s.State().At()}, "Took back the reaction 👍 to " + quoted, 0},
		{&chat.SetPin{Room: id, To: to}, "Pinned " + quoted, 0},
	} {
		do(c.command)
		if p := bob.Expect(lobby, c.want); p.Author != aliceURI || p.ChatID != c.id {
			t.Errorf("%+v", p)
		}
		if got := phone.hear(); !strings.HasSuffix(got, "> Alice: "+strings.ReplaceAll(c.want, "\n", "\n  | ")) {
			t.Errorf("the phone hears %q", got)
		}
	}
	for _, p := range late.WaitPosts(4) {
		if !regexp.MustCompile(`the message of Carol from \d{4}-\d\d-\d\d \d\d:\d\d:\d\d UTC`).MatchString(p.Text) {
			t.Errorf("somebody who came later gets %q", p.Text)
		}
	}
	if got := late.History(lobby, 1); len(got) != 1 || !strings.HasPrefix(got[0].Text, "Reply to the message of Carol from ") {
		t.Errorf("a history without the quoted message: %+v", got)
	}
	if got := late.History(lobby, 2); len(got) != 2 || got[0].Text != "shall we\nship it?\n[pinned]" || got[1].Text != "Reply to "+quoted+":\nyes" {
		t.Errorf("a history with it: %+v", got)
	}

	r, _ := s.State().Room(id)
	r.Info.Type = event.RoomAuditorium
	s.must(&chat.ChangeRoom{ID: id, Info: r.Info, Access: []event.Access{{Principal: alice.By, Role: event.RolePresenter}}})
	do(&chat.React{Room: id, To: to, Emoji: "🎉"})
	do(&chat.Post{Room: id, Text: "next"})
	if got := phone.hear(); !strings.HasSuffix(got, "Alice: next") {
		t.Errorf("in an auditorium the phone hears %q", got)
	}
	check(t, bob, late)
}
