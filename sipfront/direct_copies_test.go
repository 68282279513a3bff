package sipfront_test

import (
	"fmt"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

const own = "[You, on another device] "

// expectNothing checks that no message waits for a device: an explanation is the next thing that it gets.
func (c *messenger) expectNothing() {
	c.t.Helper()
	c.write(addressOf("nobody"), "hello")
	c.expect(addressOf("nobody"), "[parley] Not delivered…")
}

func TestOwnMessagesFromOtherDevices(t *testing.T) {
	s := serveDirect(t, true)
	phone, room, bob := s.messenger("alice", "phone", ""), s.conversation("bob", "alice"), addressOf("bob")
	s.writeByWeb("alice", room, "I agree")
	phone.expect(bob, own+"I agree")
	if reads := s.ofKind(event.KindHistoryRead).Now(); len(reads) != 1 || reads[0].By != principal("alice") {
		t.Errorf("the records are %v", reads)
	}
	s.writeByWeb("bob", room, own+"I pay")
	phone.expect(bob, "(typed) "+own+"I pay")
	group := s.conversation("bob", "alice", "carol")
	s.writeByWeb("alice", group, "Lunch?")
	phone.expect(addressOf("direct-"+string(group)), "[Group: Bob, Carol and you] "+own+"Lunch?")
}

func TestOwnMessagesAtSignIn(t *testing.T) {
	s := serveDirect(t, true)
	phone, room, bob := s.messenger("alice", "phone", ""), s.conversation("bob", "alice"), addressOf("bob")
	s.writeByWeb("bob", room, "Lunch?")
	phone.next("MESSAGE") // without an answer, its position stays before what it writes
	phone.write(bob, "Yes")
	phone.conn.Close()
	s.awaitAbsence()
	s.writeByWeb("alice", room, "At noon")
	s.writeByWeb("bob", room, "Good")
	s.messenger("alice", "phone", "").expect(bob,
		"[Sent …] "+repeat+"Lunch?", "[Sent …] "+own+"At noon", "[Sent …] Good")
}

func TestAutomaticAnswersToCopiesEnd(t *testing.T) {
	s := serveDirect(t, true)
	phone, pidgin := s.messenger("alice", "phone", ""), s.messenger("alice", "pc", sipeAgent)
	room, bob := s.conversation("bob", "alice"), addressOf("bob")
	for range 5 {
		phone.write(bob, "away")
		pidgin.expect(bob, own+"away")
		pidgin.write(bob, "out")
		phone.expect(bob, own+"out")
	}
	for i, c := range [][2]*messenger{{phone, pidgin}, {pidgin, phone}} {
		c[0].write(bob, fmt.Sprint("again ", i))
		c[1].expect(bob, "[parley] This device may be answering automatically…")
	}
	phone.write(bob, "the answer to that line")
	s.writeByWeb("bob", room, "Hello?")
	s.writeByWeb("alice", room, "Sorry")
	for _, c := range []*messenger{phone, pidgin} {
		c.expect(bob, "Hello?", own+"Sorry")
	}
}

func TestWaitingMessageArrivesWhenTheRightReturns(t *testing.T) {
	s := serveDirect(t, true)
	phone, room, bob := s.messenger("alice", "phone", ""), s.conversation("bob", "alice"), addressOf("bob")
	s.writeByWeb("bob", room, "first", "waits")
	first := phone.next("MESSAGE")
	s.must(&chat.SetWall{Info: event.WallInfo{Name: "Deals", A: principal("alice"), B: principal("bob")}})
	phone.reply(first, 200)
	s.awaitDelivery("alice", room, 1)
	phone.expectNothing()
	late := s.messenger("alice", "pc", sipeAgent)
	if err := s.front.WaitFor(t.Context(), s.State().Offset()); err != nil {
		t.Fatal(err)
	}
	late.expectNothing()

	for wall := range s.State().Walls() {
		s.must(&chat.RemoveWall{ID: wall.ID})
	}
	waiting := phone.next("MESSAGE")
	late.expect(bob, "[Sent …] "+repeat+"first", "[Sent …] …waits")
	phone.early = append(phone.early, waiting)
	phone.expect(bob, "waits")
	s.writeByWeb("bob", room, "afterwards")
	phone.expect(bob, "afterwards")
	late.expect(bob, "afterwards")
}

func TestSoftphoneGetsWhatItMissedInARoom(t *testing.T) {
	for _, cause := range []string{"silence", "refusal", "probe 480", "probe 481", "expiry"} {
		t.Run(cause, func(t *testing.T) {
			s := serve(t, nil)
			_, hall, _ := chat.ParseRoomURI(lobby)
			phone, address := s.messenger("alice", "phone", ""), chat.RoomAddress(domain, hall)
			phone.write(address, "join")
			phone.expect(address, "Here: …")
			s.ofKind(event.KindSettingPublished).Await(1)
			switch cause {
			case "silence":
				s.front.CloseAsUnanswered()
			case "refusal":
				s.writeByWeb("bob", hall, "refused")
				phone.reply(phone.next("MESSAGE"), 480)
			case "probe 480":
				s.front.ProbeAll()
				phone.reply(phone.next("OPTIONS"), 480)
			case "probe 481":
				s.front.ProbeAll()
				phone.reply(phone.next("OPTIONS"), 481)
			case "expiry":
				s.front.SweepDialogs(time.Now().Add(24 * time.Hour))
			}
			s.ofKind(event.KindParted).Await(1)
			s.writeByWeb("bob", hall, "missed")
			atOther := chat.Origin{By: "node:n2", Node: "n2", Trusted: true}
			if _, err := s.run(atOther, &chat.StartNode{Version: "test"}); err != nil {
				t.Fatal(err)
			}
			phone = s.pool.serve("n2", nil).messenger("alice", "phone", "")
			if cause == "refusal" {
				phone.expect(address, "[…] Bob: "+repeat+"refused")
			}
			phone.expect(address, "[…] Bob: missed")
		})
	}
}
