package sipfront_test

import (
	"crypto/tls"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"parley/internal/front/siptrace"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront"
)

func TestLongFirstText(t *testing.T) {
	s := serveDirect(t, true)
	pidgin, bob := s.messenger("alice", "pc", sipeAgent), addressOf("bob")
	longest := strings.Repeat("x", int(s.State().Limits().MessageSizeLimit))
	if got := pidgin.invite(bob, longest); got.Status() != 200 {
		t.Fatal(got)
	}
	for _, size := range []int{len(longest) + 1, 150_000} {
		if got := pidgin.invite(bob, strings.Repeat("y", size)); got.Status() != 603 {
			t.Fatal(got)
		}
		pidgin.expect(bob, fmt.Sprintf("[parley] Not delivered: the text has %d bytes; the maximum is …", size))
	}
	if got := s.postsIn(s.conversation("bob", "alice")); !slices.Equal(got, []string{"alice: " + longest}) {
		t.Errorf("the conversation has %.40q", got)
	}
	stranger := &messenger{wire: s.wire(), from: pidgin.from, agent: sipeAgent}
	if got := stranger.invite(bob, longest); got.Status() != 400 {
		t.Errorf("before a sign-in: %s", got)
	}
}

func TestDirectEditQuotesWhatTheDeviceHasReceived(t *testing.T) {
	s := serveDirect(t, true)
	phone, room, bob := s.messenger("alice", "phone", ""), s.conversation("bob", "alice"), addressOf("bob")
	edit := func(id uint64, text string) {
		all := s.messagesOf(chat.RoomURI(domain, room))
		m := all[id-1]
		s.byWeb("bob", &chat.Correct{New: chat.Post{Room: room, Text: text}, Withdraw: text == "",
			Old: chat.Version{MessageRef: refTo(m), By: m.By, At: m.At, First: all[0].At, Replaces: m.Replaces,
				Seen: s.State().Offset()}})
	}
	s.writeByWeb("bob", room, "Buy 500")
	phone.expect(bob, "Buy 500")
	edit(1, "Buy 50")
	phone.early = append(phone.early, phone.next("MESSAGE")) // without an answer, another device gets it too
	late := s.messenger("alice", "pc", sipeAgent)
	late.expect(bob, "[Sent …[Edited the message of Bob from … UTC]…Buy 50")
	phone.expect(bob, `[Edited the message of Bob from … UTC "Buy 500"]…Buy 50`)
	edit(2, "Buy 5")
	for _, c := range []*messenger{phone, late} {
		c.expect(bob, `[Edited … UTC "Buy 50"]…Buy 5`)
	}

	s.writeByWeb("bob", room, "wait")
	waiting := phone.next("MESSAGE")
	edit(3, "Sell")
	edit(5, "")
	phone.reply(waiting, 200)
	phone.expect(bob, "[Deleted the message of Bob from … UTC]")
}

func TestNoticesToAnyAddress(t *testing.T) {
	s := serveDirect(t, true)
	phone, group := s.messenger("alice", "phone", ""), s.conversation("bob", "alice", "carol")
	for _, to := range []string{poolURI, addressOf("room-Lobby"), addressOf("direct-" + string(group))} {
		for _, kind := range []string{"message/imdn+xml", "application/im-iscomposing+xml"} {
			got := phone.ask("MESSAGE", to, "x\x9c\xff", "Content-Type: "+kind, "Content-Encoding: deflate")
			if got.Status() != 200 {
				t.Errorf("%s to %s: %s", kind, to, got)
			}
		}
	}
	if len(phone.early)+len(s.messagesOf(lobby))+len(s.postsIn(group)) > 0 {
		t.Error("a notice was answered or posted")
	}
}

func TestRefusedDirectMessagesAreLoggedWithTheirCause(t *testing.T) {
	log := &transcript{t: t}
	s := allowDirect(serve(t, func(c *sipfront.Config) { c.Logger = slog.New(slog.NewTextHandler(log, nil)) }), true)
	s.must(&chat.SetWall{Info: event.WallInfo{Name: "Deals", A: principal("alice"), B: principal("erin")}})
	trace := s.trace(siptrace.Request{User: addressOf("alice")}, nil)
	pidgin := s.messenger("alice", "pc", sipeAgent)
	pidgin.invite(addressOf("nobody"), "zanzibar")
	pidgin.invite(addressOf("erin"), "zanzibar")
	pidgin.invite(addressOf("bob"), strings.Repeat("zanzibar ", 2000))
	for _, x := range []*transcript{log, trace} {
		for _, cause := range []string{"post_not_found", "post_forbidden", "post_too_large"} {
			x.await(cause)
		}
		x.lacks("zanzibar|emFuemliYX|Deals|erin@|nobody@")
	}
}

func TestEachRefusedDirectMessageIsShown(t *testing.T) {
	suite.Long(t)
	phone, nobody := serveDirect(t, true).messenger("alice", "phone", ""), addressOf("nobody")
	const sent = 14
	for range sent {
		phone.write(nobody, "hello")
	}
	for shown := 0; shown < sent; {
		m, count := phone.next("MESSAGE"), 1
		phone.reply(m, 200)
		_, _ = fmt.Sscanf(string(m.Body), "[parley] %d of your messages were refused", &count) // or it is about one
		if shown += count; shown > sent || !strings.Contains(string(m.Body), "Not delivered") {
			t.Fatalf("%d refusals are shown with %q", shown, m.Body)
		}
	}
}

func TestTLSOnThePlainPortIsLogged(t *testing.T) {
	s, log := explaining(t)
	if c, err := tls.Dial("tcp", s.addrs[0].String(), &tls.Config{ServerName: domain}); err == nil {
		c.Close()
		t.Fatal("the handshake has succeeded")
	}
	log.await(`transport=TCP cause=unexpected_tls .*detail="400 TLS on Plain Port"`)
}

func TestRefusalsHaveNoRuleNumbers(t *testing.T) {
	s := serveDirect(t, true)
	pidgin := s.client("dave", openClient)
	pidgin.Join(lobby)
	s.changeRoom(lobby, func(i *event.RoomInfo) { i.ReadOnly = true })
	const archived = "[parley] Not delivered: cannot post: the room is archived, and so read-only; " +
		"a manager can reopen it"
	pidgin.Post(lobby, "late")
	pidgin.Expect(lobby, archived)

	s.must(&chat.SetWall{Info: event.WallInfo{Name: "Deals", A: principal("alice"), B: principal("bob")}})
	alice := s.messenger("alice", "phone", "")
	refusal := alice.ask("MESSAGE", addressOf("bob"), "hello", "Content-Type: text/plain")
	for _, m := range []string{refusal.String(), alice.next("MESSAGE").String()} {
		if !strings.Contains(m, "barrier") || strings.Contains(m, "(rule") {
			t.Error(m)
		}
	}
}
