package sipfront_test

import (
	"slices"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/siptest"
)

// removal returns the command that removes some messages of a room.
func (s *server) removal(room event.RoomID, ids ...uint64) *chat.RemoveMessages {
	c := &chat.RemoveMessages{Room: room}
	for _, m := range s.messagesOf(chat.RoomURI(domain, room)) {
		if slices.Contains(ids, m.ID) {
			c.Messages = append(c.Messages, refTo(m))
		}
	}
	return c
}

func TestRemovalCountsWhatEachDeviceMayShow(t *testing.T) {
	s := serveDirect(t, true)
	room := s.id(lobby)
	s.writeByWeb("alice", room, "nobody has got this", "nor this", "old")
	reader, pidgin, lync := s.client("erin", openClient), s.client("dave", openClient), s.client("bob")
	clients := []*siptest.Client{reader, pidgin, lync}
	for _, c := range clients {
		c.Join(lobby)
	}
	reader.History(lobby, 1)
	phone := s.phone("carol")
	phone.write(lobbyAddress, "join")
	phone.hear()
	softphoneReads := (&readers{server: s, softphone: phone}).softphoneReads
	s.writeByWeb("alice", room, "new")
	softphoneReads("Alice: new")
	for _, c := range clients {
		c.Expect(lobby, "new")
		notices(t, c)
	}

	s.must(&chat.ClearRoom{Room: room, Until: s.messagesOf(lobby)[0].At, UpTo: 1})
	lync.Expect(lobby, "[Removed by an administrator: earlier messages of this room]") // it has no position yet
	s.must(s.removal(room, 2))
	for _, c := range clients {
		expectNotices(t, c, "chatmodify 101", "chatmodify 101 #2")
		if got := c.Take(); len(got) > 0 {
			t.Errorf("%s has shown neither message, and gets %+v", c.User(), got)
		}
	}
	s.must(s.removal(room, 3, 4))
	reader.Expect(lobby, "[Removed by an administrator: 2 messages]")
	pidgin.Expect(lobby, "[Removed by an administrator: 1 message]")
	lync.Expect(lobby, "[Removed by an administrator: 1 message]")
	softphoneReads("[Removed by an administrator: 1 message]")
	check(t, clients...)
}

func TestRemovalOpensNoWindow(t *testing.T) {
	s := serveDirect(t, true)
	pair, group := s.conversation("bob", "alice"), s.conversation("bob", "alice", "carol")
	for _, room := range []event.RoomID{pair, group} {
		s.writeByWeb("bob", room, "read in the web client", "this too")
		s.byWeb("alice", &chat.ChangeMark{Room: room, Change: chat.MarkVisit, Read: 2})
	}
	phone := s.messenger("alice", "phone", "")
	s.must(s.removal(pair, 1))
	s.must(&chat.ClearRoom{Room: group, Until: s.State().At()})
	phone.expectNothing()

	groupAddress := "sip:direct-" + string(group) + "@" + domain
	s.writeByWeb("bob", pair, "shown")
	phone.expect(addressOf("bob"), "shown")
	s.writeByWeb("bob", group, "shown")
	phone.expect(groupAddress, "[Group: …shown")
	s.must(&chat.ChangeUser{User: principal("bob"), Info: event.UserInfo{DisplayName: "Bob"}}) // disables him
	s.must(s.removal(pair, 2, 3))
	phone.expect(addressOf("bob"), "[Removed by an administrator: 1 message]")
	s.must(s.removal(group, 3))
	phone.early = append(phone.early, phone.next("MESSAGE"))
	// The random branch and tag of a request are in capitals, and can contain "BOB".
	if line := phone.early[0].String(); strings.Contains(line, "bob") || strings.Contains(line, "Bob") {
		t.Errorf("the author is named in %s", line)
	}
	phone.expect(groupAddress, "[Removed by an administrator: 1 message]")
}

func TestReplacementInAConversationIsOneLine(t *testing.T) {
	s := serveDirect(t, true)
	phone, room := s.messenger("alice", "phone", ""), s.conversation("bob", "alice")
	var ids []uint64
	for id := range uint64(100) {
		s.writeByWeb("bob", room, "spam")
		phone.expect(addressOf("bob"), "spam")
		ids = append(ids, id+1)
	}
	replace := s.removal(room, ids...)
	replace.Replace, replace.Text = true, strings.Repeat("x", 1000) // ntc:chatmodify would need two parts
	s.must(replace)
	phone.expect(addressOf("bob"), "[Replaced by an administrator: 100 messages]…"+replace.Text)
	s.writeByWeb("bob", room, "next")
	phone.expect(addressOf("bob"), "next")
}

func TestRemovalCountsAnEditedMessageOnce(t *testing.T) {
	r := newReaders(t)
	one, two, three := r.post("one"), r.post("two"), r.post("three")
	edits := []event.MessageRef{refTo(r.correct(one, "1")), refTo(r.correct(two, "2")), refTo(r.correct(three, "3"))}
	for range edits {
		r.softphone.hear()
	}
	versions := []event.MessageRef{refTo(one), refTo(two), edits[0], edits[1]}
	r.must(&chat.RemoveMessages{Room: r.id(lobby), Messages: versions})
	r.softphoneReads("[Removed by an administrator: 2 messages]")
	r.must(&chat.RemoveMessages{Room: r.id(lobby), Messages: edits[2:]})
	r.softphoneReads("[Removed by an administrator: 1 message]")
}

func TestRemovalAfterANewConnectionUsesTheOldWindowOrNone(t *testing.T) {
	disable := func(s *server) {
		s.must(&chat.ChangeUser{User: principal("bob"), Info: event.UserInfo{DisplayName: "Bob"}})
	}
	remove := func(s *server) { s.must(&chat.RemoveUser{User: principal("bob")}) }
	rename := func(s *server) {
		bob, _ := s.State().User(principal("bob"))
		s.must(&chat.ChangeUser{User: bob.URI, To: principal("robert"), Info: bob.Info})
	}
	rehire := func(s *server) {
		remove(s)
		s.user("bob", true)
	}
	for name, c := range map[string]struct {
		change     func(*server)
		reconnects bool
		isTold     bool
	}{
		"no change":                {func(*server) {}, true, true},
		"disabled":                 {disable, true, true},
		"removed":                  {remove, true, true},
		"renamed":                  {rename, true, false},
		"reused":                   {rehire, true, false},
		"renamed, same connection": {rename, false, true},
		"reused, same connection":  {rehire, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := serveDirect(t, true)
			phone, pair := s.messenger("alice", "phone", ""), s.conversation("bob", "alice")
			s.writeByWeb("bob", pair, "shown")
			phone.expect(addressOf("bob"), "shown")
			s.awaitDelivery("alice", pair, 1)
			if c.reconnects {
				phone.conn.Close()
				s.awaitAbsence()
				phone = s.messenger("alice", "phone", "")
			}
			c.change(s)
			s.must(s.removal(pair, 1))
			if c.isTold {
				phone.expect(addressOf("bob"), "[Removed by an administrator: 1 message]")
			}
			phone.expectNothing()
		})
	}
}
