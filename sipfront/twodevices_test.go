package sipfront_test

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"parley/internal/rules/received"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/sipfront/siptest"
)

// pidginAt starts Alice's Pidgin on a machine, and lets it enter the lobby by itself.
func (s *server) pidginAt(machine string, want ...string) *siptest.Client {
	s.t.Helper()
	pidgin := s.client("alice", openClient, func(o *siptest.Options) { o.Epid = machine })
	pidgin.BJoin(lobby)
	before := len(s.ofKind(event.KindHistoryRead).Now())
	posts := pidgin.History(lobby, 25)
	check(s.t, pidgin)
	if got := textsOfPosts(posts); !slices.Equal(got, want) {
		s.t.Errorf("the %s gets the history %q, want %q", machine, got, want)
	}
	var sent []uint64
	for _, post := range posts {
		sent = append(sent, post.ChatID)
	}
	if recorded := s.recordedReads(before); !slices.Equal(recorded, sent) {
		s.t.Errorf("the %s was sent %v, and the log has a read of %v", machine, sent, recorded)
	}
	return pidgin
}

// recordedReads returns the messages of all reads in the log but the first ones.
func (p *pool) recordedReads(skip int) (ids []uint64) {
	for _, e := range p.ofKind(event.KindHistoryRead).Now()[skip:] {
		read := e.Event.(*event.HistoryRead)
		for id := max(read.First, 1); id <= read.Last; id++ {
			ids = append(ids, id)
		}
	}
	return ids
}

func (s *server) awaitParting(device event.Endpoint) {
	s.t.Helper()
	eventually(s.t, "the device has left its rooms", func() bool {
		return !s.State().HasSession(aliceURI, func(e event.Endpoint) bool { return e == device })
	})
}

func TestPidginGetsTheHistoryAfterASignOffButNotAfterALostConnection(t *testing.T) {
	s := serve(t, nil)
	hall := s.id(lobby)
	s.pidginAt("desk") // stays on
	laptop := s.pidginAt("laptop")
	s.writeByWeb("bob", hall, "one", "two")
	s.awaitDeliveryTo("alice", "laptop", hall, 2)
	laptop.SignOut()
	s.awaitParting("laptop")

	laptop = s.pidginAt("laptop", "one", "two")
	s.awaitMark("alice", hall, "the window is open again", func(m chat.Mark) bool {
		return chat.PositionsOf(&m).Of(received.DeviceOf("laptop")).SignedOff == 0
	})
	laptop.Close()
	s.awaitParting("laptop")
	s.pidginAt("laptop").Close()
	s.awaitParting("laptop")

	s.writeByWeb("bob", hall, "three")
	s.pidginAt("laptop", repeat+"three")
	s.pidginAt("unknown", asRepeats([]string{"one", "two", "three"})...)
}

func TestPidginThatHasSignedOffAtAnotherAddressGetsTheHistory(t *testing.T) {
	s := serve(t, nil)
	hall := s.id(lobby)
	office := s.pidginAt("office")
	s.writeByWeb("bob", hall, "one")
	s.awaitDeliveryTo("alice", "office", hall, 1)
	office.Close()
	s.awaitParting("office")
	home := s.pidginAt("home", repeat+"one")
	s.awaitDeliveryTo("alice", "home", hall, 1)
	home.SignOut()
	s.awaitParting("home")
	s.pidginAt("office", repeat+"one")
}

func TestRestartedPidginCountsWhatItsClosedWindowHadUnread(t *testing.T) {
	for posted, notice := range map[int]string{60: "35 messages", 150: "At least 75 messages"} {
		s := serve(t, nil)
		desk := s.pidginAt("desk")
		s.writeByWeb("bob", s.id(lobby), numberedLines(1, posted)...)
		s.awaitDeliveryTo("alice", "desk", s.id(lobby), uint64(posted))
		desk.SignOut()
		s.awaitParting("desk")
		desk = s.pidginAt("desk", numberedLines(posted-24, posted)...)
		desk.Expect(lobby, "[parley] "+notice+" are not shown. Open the web client")
		check(t, desk)
	}
}

// A post marks as read only what its window has shown before. A window that is opened by hand is empty.
func TestReopenedWindowCountsWhatWasShownAfterTheLastAnswer(t *testing.T) {
	s := serve(t, withSite)
	hall, pidgin := s.id(lobby), s.pidginAt("desk")
	show := func(first, last int) {
		s.writeByWeb("bob", hall, numberedLines(first, last)...)
		s.awaitDeliveryTo("alice", "desk", hall, uint64(last))
	}
	reopen := func(newest int, wantNotices ...string) {
		t.Helper()
		pidgin.Part(lobby)
		s.writeByWeb("bob", hall, numberedLines(newest, newest)...)
		pidgin.Take()
		pidgin.Join(lobby)
		if history := pidgin.History(lobby, 25); len(history) != 25 {
			t.Errorf("the history has %d messages", len(history))
		}
		s.awaitDeliveryTo("alice", "desk", hall, uint64(newest)) // which follows the notice
		pidgin.List("")
		if got := textsOfPosts(pidgin.Take()); !slices.Equal(got, wantNotices) {
			t.Errorf("after the history come %q, want %q", got, wantNotices)
		}
		check(t, pidgin)
	}
	answer := func(text string) {
		pidgin.Post(lobby, text)
		pidgin.Expect(lobby, text)
	}
	show(1, 40)
	answer("line 41")
	show(42, 77)
	reopen(78, "[parley] 12 messages are not shown. Open the web client: "+site+"/#"+string(hall)+"/42")

	show(79, 120)
	answer("line 121") // this sign-in has shown the counted messages too
	reopen(122)
}

func (s *server) deleteOwn(name string, room event.RoomID, index int) {
	m := s.messagesOf(chat.RoomURI(domain, room))[index]
	s.byWeb(name, &chat.Correct{New: chat.Post{Room: room}, Withdraw: true,
		Old: chat.Version{MessageRef: refTo(m), By: m.By, At: m.At, First: m.At, Seen: s.State().Offset()}})
}

func TestDeletionReachesAPhoneWithANewAddress(t *testing.T) {
	s := serveDirect(t, true)
	talk, phone := s.conversation("bob", "alice"), s.messenger("alice", "office", "")
	s.writeByWeb("bob", talk, "Send the wire")
	phone.expect(addressOf("bob"), "…Send the wire")
	s.awaitDelivery("alice", talk, 1)
	phone.conn.Close()
	s.awaitAbsence()
	s.deleteOwn("bob", talk, 0)
	s.messenger("alice", "home", "").expect(addressOf("bob"), "[Sent …] [Deleted…")
}

// afterLoad is a pool in which something happens when the history has been loaded for the second time.
type afterLoad struct {
	*pool
	loads  atomic.Int32
	happen func()
}

func (p *afterLoad) History(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error) {
	list, err := p.pool.History(ctx, room, first, last)
	if p.loads.Add(1) == 2 { // the first load only counts the messages
		p.happen()
	}
	return list, err
}

func TestSmallGapSendsNoTextAfterItsDeletion(t *testing.T) {
	first := serveDirect(t, true)
	hall, phone := first.id(lobby), first.messenger("alice", "phone", "")
	phone.write(lobbyAddress, "hello")
	first.ofKind(event.KindSettingPublished).Await(1)
	first.awaitDelivery("alice", hall, 1)
	phone.conn.Close()
	first.awaitAbsence()
	first.writeByWeb("bob", hall, "the password is hunter2", "stays")
	other := chat.Origin{By: "node:n2", Node: "n2"}.AsPool()
	if _, err := first.run(other, &chat.StartNode{Version: "test"}); err != nil {
		t.Fatal(err)
	}
	slow := &afterLoad{pool: first.pool}
	second := first.serveThrough(slow, "n2", nil)
	slow.happen = func() {
		first.deleteOwn("bob", hall, 1)
		if err := second.front.WaitFor(t.Context(), first.State().Offset()); err != nil {
			t.Error(err)
		}
	}
	phone = second.messenger("alice", "phone", "")
	phone.expect(lobbyAddress, "Bob: [Deleted…", "[…] Bob: stays")
	phone.expectNothing()
}

func TestSignOffOfAnotherDeviceLeavesTheMarksOfALostWindow(t *testing.T) {
	s := serve(t, nil)
	hall, desk, office := s.id(lobby), s.pidginAt("desk"), s.pidginAt("office")
	s.writeByWeb("bob", hall, "one")
	s.awaitDeliveryTo("alice", "office", hall, 1)
	office.Close()
	s.awaitParting("office")
	s.writeByWeb("bob", hall, "two")
	home := s.pidginAt("home", repeat+"one", repeat+"two")
	s.awaitDeliveryTo("alice", "home", hall, 2)
	home.Close()
	s.awaitParting("home")
	s.awaitDeliveryTo("alice", "desk", hall, 2) // only a device with a position can sign off
	desk.SignOut()
	s.awaitParting("desk")
	s.pidginAt("office", repeat+"one", repeat+"two")
}

func TestPositionsOfFormat06AreCarriedOver(t *testing.T) {
	s := serveInFormat(t, event.Format06)
	hall, talk := s.id(lobby), s.conversation("bob", "dave")
	s.writeByWeb("bob", hall, numberedLines(1, 50)...)
	phone := s.messenger("dave", "phone", "")
	phone.write(lobbyAddress, "join")
	phone.expect(lobbyAddress, "Here: …")
	s.ofKind(event.KindSettingPublished).Await(1)
	s.writeByWeb("bob", talk, numberedLines(1, 12)...)
	phone.expect(addressOf("bob"), numberedLines(1, 12)...)
	s.awaitDelivery("dave", talk, 12)
	phone.conn.Close()
	s.awaitAbsence()
	s.writeByWeb("bob", talk, "never sent")

	s.must(&chat.FinishUpgrade{Members: []event.NodeID{node}, Format: chat.NewestFormat()})
	phone = s.messenger("dave", "phone", "")
	phone.expect(poolURI, "[parley] 12 direct messages in 1 conversation went to your other device.…")
	phone.expect(addressOf("bob"), "[Sent … UTC] never sent")
	s.awaitDeliveryTo("dave", "phone", hall, 50) // without a notice of the messages before the first visit
	phone.expectNothing()
}

func TestPidginGetsASmallGapBeyondItsHistory(t *testing.T) {
	s := serve(t, nil)
	s.writeByWeb("bob", s.id(lobby), numberedLines(1, 35)...)
	s.pidginAt("laptop", numberedLines(1, 35)...)
}

func TestLaptopIsToldWhatWentToTheDesk(t *testing.T) {
	s := serveDirect(t, true)
	hall, talk := s.id(lobby), s.conversation("bob", "alice")
	desk := s.messenger("alice", "desk", "")
	desk.write(lobbyAddress, "join")
	desk.expect(lobbyAddress, "Here: …")
	s.ofKind(event.KindSettingPublished).Await(1)
	s.writeByWeb("bob", hall, append(numberedLines(1, 10), "@alice cancel the order")...)
	desk.expect(lobbyAddress, slices.Repeat([]string{"Bob: …"}, 11)...)
	s.awaitDeliveryTo("alice", "desk", hall, 11)
	laptop := s.messenger("alice", "laptop", "")
	laptop.expect(lobbyAddress, `[parley] 11 messages went to your other device, 1 mentions you. Write "last 16"…`)

	s.writeByWeb("bob", talk, numberedLines(1, 11)...)
	desk.expect(addressOf("bob"), numberedLines(1, 11)...)
	s.awaitDeliveryTo("alice", "desk", talk, 11)
	s.messenger("alice", "tablet", sipeAgent).expect(poolURI+";opaque=app:notices",
		"[parley] 11 direct messages in 1 conversation went to your other device. Open the web client")
}

func TestSecondPhoneBehindTheSameRouterCatchesUp(t *testing.T) {
	s := serveDirect(t, true)
	talk, bob := s.conversation("bob", "alice"), addressOf("bob")
	nameless := func() *messenger {
		phone := &messenger{wire: s.wire(), user: "alice", from: "From: <sip:alice@contoso.test>;tag=a"}
		phone.ask("REGISTER", aliceURI, "", "Contact: <sip:alice@192.0.2.7>")
		return phone
	}
	desk := nameless()
	s.writeByWeb("bob", talk, "Do not send the wire")
	desk.expect(bob, "…Do not send the wire")
	s.awaitDelivery("alice", talk, 1)
	nameless().expect(bob, "[Sent …] "+repeat+"Do not send the wire")
}

func TestAnswerMarksOnlyWhatItsSignInHasShown(t *testing.T) {
	s := serveDirect(t, true)
	talk, bob := s.conversation("bob", "alice"), addressOf("bob")
	phone := s.messenger("alice", "phone", "")
	s.writeByWeb("bob", talk, "Do not send the wire")
	phone.expect(bob, "Do not send the wire")
	s.awaitDeliveryTo("alice", "phone", talk, 1)
	phone.conn.Close()
	s.awaitAbsence()

	phone = s.messenger("alice", "phone", "")
	s.writeByWeb("bob", talk, "Lunch?")
	phone.expect(bob, "…Lunch?")
	s.awaitDeliveryTo("alice", "phone", talk, 2)
	phone.write(bob, "Yes")
	s.awaitMark("alice", talk, "the answer is stored", func(m chat.Mark) bool { return m.HasSeen(3) })
	if mark := s.State().Mark(aliceURI, talk); mark.HasSeen(1) || !mark.HasSeen(2) {
		t.Fatalf("the mark is %+v", mark)
	}

	laptop := s.messenger("alice", "laptop", "")
	laptop.expect(bob, "[Sent …] "+repeat+"Do not send the wire")
	s.awaitDeliveryTo("alice", "laptop", talk, 3)
	laptop.write(bob, "Stopped")
	s.awaitMark("alice", talk, "all is read", func(m chat.Mark) bool { return m.Read == 4 })
}

func TestSmallGapIsARecordedReadThatAnAnswerMarks(t *testing.T) {
	s := serveDirect(t, true)
	hall := s.id(lobby)
	phone := s.messenger("alice", "phone", "")
	phone.write(lobbyAddress, "hello")
	s.ofKind(event.KindSettingPublished).Await(1)
	s.awaitDeliveryTo("alice", "phone", hall, 1)
	phone.conn.Close()
	s.awaitAbsence()
	s.writeByWeb("bob", hall, numberedLines(2, 11)...)

	phone = s.messenger("alice", "phone", "")
	for _, line := range numberedLines(2, 11) {
		phone.expect(lobbyAddress, "[20…] Bob: "+line)
	}
	s.awaitDeliveryTo("alice", "phone", hall, 11)
	if got := fmt.Sprint(s.recordedReads(0)); got != "[2 3 4 5 6 7 8 9 10 11]" {
		t.Errorf("the log has a read of %s", got)
	}
	phone.write(lobbyAddress, "done")
	s.awaitMark("alice", hall, "all is read", func(m chat.Mark) bool { return m.Read == 12 })
}

func TestMissedDirectMessageIsRecordedOnlyWhenItsTurnHasCome(t *testing.T) {
	s := serveDirect(t, true)
	s.writeByWeb("bob", s.conversation("bob", "alice"), numberedLines(1, 20)...)
	phone := s.messenger("alice", "phone", "")
	phone.expect(addressOf("bob"), "[Sent …] line 1")
	phone.next("MESSAGE")
	if got := fmt.Sprint(s.recordedReads(0)); got != "[1 2]" {
		t.Errorf("the log has a read of %s", got)
	}
}

func TestImportNeitherCausesANoticeNorHidesAMessage(t *testing.T) {
	s := serveDirect(t, true)
	hall, talk := s.id(lobby), s.conversation("bob", "alice")
	phone := s.messenger("alice", "phone", "")
	phone.write(lobbyAddress, "hello")
	s.ofKind(event.KindSettingPublished).Await(1)
	s.awaitDeliveryTo("alice", "phone", hall, 1)
	phone.conn.Close()
	s.awaitAbsence()
	s.writeByWeb("bob", hall, "before the import")
	for id := range uint64(1500) {
		old := []chat.ImportedMessage{{ID: 3 + id, Author: principal("bob"), PostedAt: 1, Text: "old"}}
		s.must(&chat.ImportMessages{Room: hall, Source: "test", Messages: old})
		s.must(&chat.ImportMessages{Room: talk, Source: "test", Messages: old})
	}

	phone = s.messenger("alice", "phone", "")
	phone.expect(lobbyAddress, "[…] Bob: before the import")
	s.awaitDeliveryTo("alice", "phone", hall, 1502)
	s.writeByWeb("bob", talk, "new")
	phone.expect(addressOf("bob"), "new")
	phone.expectNothing()
}

func TestHundredSilentDevicesDelayNoOther(t *testing.T) {
	s := serveDirect(t, true)
	talk, phone := s.conversation("bob", "alice"), s.messenger("alice", "phone", "")
	var silent []*messenger
	for i := range 100 {
		silent = append(silent, s.messenger("alice", fmt.Sprint("silent", i), ""))
	}
	s.writeByWeb("bob", talk, numberedLines(1, 30)...)
	for _, device := range silent {
		device.next("MESSAGE")
	}
	phone.expect(addressOf("bob"), numberedLines(1, 30)...)
	s.writeByWeb("bob", talk, "last")
	phone.expect(addressOf("bob"), "last")
	s.awaitDeliveryTo("alice", "phone", talk, 31)
	if mark := s.State().Mark(aliceURI, talk); len(mark.MorePositions) > received.MaxDevices {
		t.Errorf("the mark has %d further positions", len(mark.MorePositions))
	}
}
