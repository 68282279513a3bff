package sipfront_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/internal/im"
)

// opsWindow is the address of the closed room by its first name.
const opsWindow = "sip:room-Operations@contoso.test"

func (s *server) guidAddress(room string) string { return chat.RoomAddress(domain, s.id(room)) }

func (s *server) renameRoom(room, name string) {
	s.changeRoom(room, func(info *event.RoomInfo) { info.Name = name })
}

// phoneInOps returns a softphone of Bob that has joined the closed room by its name.
func (s *server) phoneInOps() *messenger {
	phone := s.messenger("bob", "phone", "")
	phone.write(opsWindow, "join")
	phone.expect(opsWindow, "Here: …")
	s.ofKind(event.KindSettingPublished).Await(2)
	return phone
}

// expectAnswer writes a text, and checks the only room that has it. Without a room, it must be refused.
func (s *server) expectAnswer(phone *messenger, window, room string) {
	s.t.Helper()
	text := fmt.Sprint("answer ", len(s.ofKind(event.KindPosted).Now()))
	status := phone.write(window, text)
	var got, want []event.RoomID
	for _, e := range s.ofKind(event.KindPosted).Now() {
		if e.Event.(*event.Posted).Text == text {
			got = append(got, e.Room)
		}
	}
	if room != "" {
		want = append(want, s.id(room))
	}
	if !slices.Equal(got, want) || (status == 200) != (room != "") {
		s.t.Fatalf("the answer to %s gets %d and is in %v, want %v", window, status, got, want)
	}
}

// refusalIn returns the next refusal, which must be in a window. It skips other messages.
func (c *messenger) refusalIn(window string) string {
	c.t.Helper()
	for {
		m := c.next("MESSAGE")
		c.reply(m, 200)
		if text := string(m.Body); strings.HasPrefix(text, "[parley] Not delivered: ") {
			if senderOf(m) != window {
				c.t.Fatalf("%q comes from %s, want %s", text, senderOf(m), window)
			}
			return text
		}
	}
}

// followAsRelease06 stores the only setting that earlier releases have for a softphone's room.
func (s *server) followAsRelease06(instance uint64, room event.RoomID, address string) {
	setting := event.Setting{Category: "sipRoom", Instance: instance, Content: string(room) + " " + address}
	s.byWeb("bob", &chat.PublishSetting{Setting: setting})
}

func TestAnswerReachesTheRoomOfItsWindowOrIsRefused(t *testing.T) {
	rename := func(s *server, _ *messenger) { s.renameRoom(ops, "Ops") }
	remove := func(s *server, _ *messenger) { s.must(&chat.RemoveRoom{ID: s.id(ops)}) }
	reuse := func(s *server, _ *messenger) { s.renameRoom(lobby, "OPERATIONS") }
	reuseInSecret := func(s *server, _ *messenger) { s.renameRoom(board, "Operations") }
	leave := func(_ *server, phone *messenger) { phone.write(opsWindow, "leave") }
	hide := func(s *server, _ *messenger) {
		secret := func(info *event.RoomInfo) { info.Privacy = event.PrivacySecret }
		s.changeRoom(ops, secret, event.Access{Principal: principal("bob")})
	}
	swap := func(s *server, _ *messenger) { s.renameRoom(ops, "Lobby") }
	renameBack := func(s *server, _ *messenger) {
		s.renameRoom(lobby, "Lobby")
		s.renameRoom(ops, "Operations")
	}
	hire := func(s *server, _ *messenger) { s.user("room-operations", true) }
	type changes = []func(*server, *messenger)
	for name, c := range map[string]struct {
		changes changes
		reaches string
		names   []string // the rooms whose addresses the refusal has
	}{
		"rename":                    {changes{rename}, ops, nil},
		"reuse":                     {changes{rename, reuse}, "", []string{ops, lobby}},
		"reuse by a hidden room":    {changes{rename, reuseInSecret}, ops, nil},
		"reuse by a person":         {changes{rename, hire}, "", []string{ops}},
		"swap":                      {changes{rename, reuse, swap}, "", []string{ops, lobby}},
		"rename back":               {changes{rename, reuse, renameBack}, ops, nil},
		"removal":                   {changes{remove}, "", nil},
		"removal and reuse":         {changes{remove, reuse}, "", []string{lobby}},
		"removal and a hidden room": {changes{remove, reuseInSecret}, "", nil},
		"removal and a person":      {changes{remove, hire}, "", nil},
		"leave and reuse":           {changes{leave, rename, reuse}, "", []string{ops, lobby}},
		"lost access and reuse":     {changes{hide, rename, reuse}, "", []string{lobby}},
	} {
		for _, release := range []string{"this release", "0.6"} {
			t.Run(name+" after a join with "+release, func(t *testing.T) {
				s := serveDirect(t, true)
				var phone *messenger
				if release == "0.6" {
					s.followAsRelease06(0x4000, s.id(ops), opsWindow)
					phone = s.messenger("bob", "phone", "")
					eventually(t, "bob is in", func() bool { return s.joined(ops, "bob") })
				} else {
					phone = s.phoneInOps()
				}
				for _, change := range c.changes {
					change(s, phone)
				}
				answer := func(phone *messenger, window string) {
					t.Helper()
					if s.expectAnswer(phone, window, c.reaches); c.reaches != "" {
						return
					}
					refusal := phone.refusalIn(window)
					for _, room := range []string{ops, lobby, board} {
						if strings.Contains(refusal, s.guidAddress(room)) != slices.Contains(c.names, room) {
							t.Errorf("%q must name exactly %v", refusal, c.names)
						}
					}
				}
				answer(phone, opsWindow)

				// A registration makes the pool forget rooms that are gone, but not their windows.
				if _, err := s.run(chat.Origin{By: "node:n2", Node: "n2", Trusted: true},
					&chat.StartNode{Version: "test"}); err != nil {
					t.Fatal(err)
				}
				tablet := s.serve("n2", nil).messenger("bob", "tablet", "")
				eventually(t, "the room is forgotten", func() bool {
					_, follows := s.State().Setting(principal("bob"), "sipRoom", 0x4000)
					return !follows || s.State().Rights(s.id(ops), principal("bob")).Join
				})
				for _, spelling := range []string{opsWindow, "sips:ROOM-operations@Contoso.Test",
					"sip:room-%4Fperations@contoso.test:5060;transport=tcp"} {
					answer(tablet, spelling)
				}
			})
		}
	}
}

func TestRoomsWithOneNameHaveTheirOwnWindows(t *testing.T) {
	s := serveDirect(t, true)
	phone := s.phoneInOps()
	s.renameRoom(ops, "Ops")
	s.writeByWeb("alice", s.id(ops), "renamed")
	phone.expect(opsWindow, "[The room's name is now …", "Alice: renamed")

	s.renameRoom(lobby, "Operations")
	for _, command := range []string{"join", "last 5", "leave"} {
		if status := phone.write(opsWindow, command); status != 404 {
			t.Errorf("%q gets %d", command, status)
		}
		phone.refusalIn(opsWindow)
	}
	s.expectAnswer(phone, s.guidAddress(lobby), lobby)
	for _, room := range []string{ops, lobby} {
		s.writeByWeb("alice", s.id(room), "hello")
		phone.expect(s.guidAddress(room), "Alice: hello")
	}
	s.expectAnswer(s.messenger("alice", "phone", ""), opsWindow, lobby) // her window has shown nothing else
}

func TestRegistrationMovesARoomOutOfAnAmbiguousWindow(t *testing.T) {
	s := serveDirect(t, true)
	phone := s.phoneInOps()
	s.renameRoom(ops, "Ops")
	phone.expect(opsWindow, "[The room's name is now …")
	s.renameRoom(lobby, "Operations")
	phone.ask("REGISTER", addressOf("bob"), "", `Contact: <sip:bob@127.0.0.1:5999>;+sip.instance="<phone>"`)
	s.writeByWeb("alice", s.id(ops), "hello")
	phone.expect(s.guidAddress(ops), "Alice: hello")
}

func TestRoomAppearsInTheWindowThatWasLastWrittenTo(t *testing.T) {
	s := serveDirect(t, true)
	s.renameRoom(ops, "Deal team")
	phone, byName := s.messenger("bob", "phone", ""), addressOf("room-Deal%20team")
	for _, window := range []string{s.guidAddress(ops), byName, s.guidAddress(ops)} {
		s.expectAnswer(phone, window, ops)
		s.writeByWeb("alice", s.id(ops), "hello")
		phone.expect(window, "Alice: hello")
	}
	s.must(&chat.RemoveRoom{ID: s.id(ops)})
	for window, name := range map[string]string{byName: "Deal team", s.guidAddress(ops): string(s.id(ops))} {
		s.renameRoom(lobby, name)
		s.expectAnswer(phone, window, "")
		phone.refusalIn(window)
	}
}

func TestWindowThatAnEarlierReleaseHasShared(t *testing.T) {
	s := serveDirect(t, true)
	s.followAsRelease06(0x4000, s.id(ops), opsWindow)
	s.renameRoom(ops, "Ops")
	s.renameRoom(lobby, "Operations")
	s.followAsRelease06(1, s.id(lobby), opsWindow)
	phone := s.messenger("bob", "phone", "")
	for _, room := range []string{ops, lobby} {
		eventually(t, "bob is in", func() bool { return s.joined(room, "bob") })
		s.writeByWeb("alice", s.id(room), "hello")
		phone.expect(s.guidAddress(room), "Alice: hello")
	}
	phone.write(s.guidAddress(ops), "leave")
	s.expectAnswer(phone, opsWindow, "")
	phone.refusalIn(opsWindow)
}

func TestWindowThatCannotBeStoredIsNotUsed(t *testing.T) {
	s := serveDirect(t, true)
	phone := s.messenger("bob", "phone", "")
	s.refused.Store(new(func(c chat.Command) bool {
		_, is := c.(*chat.PublishSetting)
		return is
	}))
	s.expectAnswer(phone, opsWindow, "")
	phone.expect(opsWindow, "[parley] "+im.Busy)
	s.refused.Store(nil)

	s.expectAnswer(phone, lobbyAddress, lobby)
	for i := range im.MaxWindows - 1 {
		s.byWeb("bob", im.WindowRecord(s.State(), principal("bob"), principal(fmt.Sprint("room-", i)), s.id(lobby)))
	}
	s.expectAnswer(phone, opsWindow, "")
	if refusal := phone.refusalIn(opsWindow); !strings.HasSuffix(refusal, s.guidAddress(ops)) {
		t.Error(refusal)
	}
	s.expectAnswer(phone, s.guidAddress(ops), ops)
	s.expectAnswer(phone, lobbyAddress, lobby)
}

func TestNameIsStoredOnlyIfItsWindowCanShowTheRoom(t *testing.T) {
	for _, c := range []struct{ user, text, reply string }{
		{"dave", "hello", "[parley] Not delivered: …"},
		{"dave", "last 5", "[parley] Not delivered: …"},
		{"bob", "help", "…leave…"},
		{"bob", "leave", "You have left the room."},
	} {
		t.Run(c.text, func(t *testing.T) {
			s := serveDirect(t, true)
			phone := s.messenger(c.user, "phone", "")
			phone.write(opsWindow, c.text)
			phone.expect(opsWindow, c.reply)
			s.renameRoom(ops, "Ops")
			s.renameRoom(lobby, "Operations")
			s.expectAnswer(phone, opsWindow, lobby)
		})
	}
}

func TestRegistrationShowsARoomInTheWindowThatJoinedIt(t *testing.T) {
	s := serveDirect(t, true)
	tablet := s.messenger("bob", "tablet", "")
	tablet.write(opsWindow, "help")
	tablet.expect(opsWindow, "…leave…")
	phone := s.messenger("bob", "phone", "")
	s.expectAnswer(phone, s.guidAddress(ops), ops)
	s.ofKind(event.KindSettingPublished).Await(1)
	s.expectAnswer(phone, opsWindow, ops)
	tablet.ask("REGISTER", addressOf("bob"), "", `Contact: <sip:bob@127.0.0.1:5999>;+sip.instance="<tablet>"`)
	eventually(t, "the tablet is in", func() bool {
		return len(slices.Collect(s.State().SessionsIn(s.id(ops)))) == 2
	})
	s.writeByWeb("alice", s.id(ops), "hello")
	m := tablet.next("MESSAGE")
	if senderOf(m) != s.guidAddress(ops) {
		t.Errorf("%q comes from %s", m.Body, senderOf(m))
	}
}

func TestResolverReadsTheSettingsOnce(t *testing.T) {
	const rooms = 100
	s := serveDirect(t, true)
	for i := range uint64(rooms) {
		s.followAsRelease06(i, s.id(lobby), addressOf(fmt.Sprint("room-name", i)))
	}
	resolve, address := im.Resolver(s.State(), principal("bob")), principal("room-name7")
	allocations := testing.AllocsPerRun(100, func() { resolve(address) })
	if got := resolve(address).Room.ID; got != s.id(lobby) || allocations >= rooms {
		t.Errorf("got room %q with %v allocations", got, allocations)
	}
}

func TestRoomDoesNotTakeTheWindowOfAPerson(t *testing.T) {
	s := serveDirect(t, true)
	s.user("room-deal", true)
	phone, window := s.messenger("bob", "phone", ""), addressOf("room-deal")
	private := s.conversation("room-deal", "bob")
	s.expectAnswer(phone, window, chat.RoomURI(domain, private))
	s.renameRoom(lobby, "Deal")
	s.expectAnswer(phone, window, "")
	if refusal := phone.refusalIn(window); !strings.Contains(refusal, addressOf("direct-"+string(private))) {
		t.Error(refusal)
	}
}

func TestNewOwnerOfAnAddressDoesNotTakeItsWindow(t *testing.T) {
	for how, free := range map[string]func(*server){
		"removal": func(s *server) { s.must(&chat.RemoveUser{User: principal("dave")}) },
		"rename": func(s *server) {
			dave, _ := s.State().User(principal("dave"))
			s.must(&chat.ChangeUser{User: dave.URI, To: principal("david"), Info: dave.Info})
		},
	} {
		t.Run(how, func(t *testing.T) {
			s := serveDirect(t, true)
			phone, window := s.messenger("bob", "phone", ""), addressOf("dave")
			s.writeByWeb("dave", s.conversation("dave", "bob"), "What is our limit?")
			phone.expect(window, "What is our limit?")
			free(s)
			s.user("dave", true)

			s.expectAnswer(phone, window, "")
			refusal := phone.refusalIn(window)
			next := s.conversation("dave", "bob")
			own := addressOf("direct-" + string(next))
			if !strings.HasSuffix(refusal, own) {
				t.Error(refusal)
			}
			s.writeByWeb("dave", next, "I am new")
			phone.expect(own, "I am new")
			s.expectAnswer(phone, own, chat.RoomURI(domain, next))
			if status := s.messenger("bob", "pc", sipeAgent).invite(window, "41.50").Status(); status == 200 {
				t.Error("Pidgin's answer is accepted")
			}
			if status := s.messenger("erin", "phone", "").write(window, "Welcome"); status != 200 {
				t.Errorf("somebody who never wrote to the earlier owner gets %d", status)
			}
		})
	}
}

func TestPidginAnswersARenamedRoom(t *testing.T) {
	s := serve(t, nil)
	bob := s.client("bob")
	bob.Join(ops)
	s.renameRoom(ops, "Ops")
	s.renameRoom(lobby, "Operations")
	bob.Post(ops, "41.50")
	if len(s.messagesOf(ops)) != 1 || len(s.messagesOf(lobby)) != 0 {
		t.Errorf("the closed room has %v, and the open one %v", s.messagesOf(ops), s.messagesOf(lobby))
	}
}
