package chat

import (
	"errors"
	"slices"
	"testing"

	"parley/log/event"
)

// stage makes an auditorium with the presenter alice, the manager carol and the listener bob.
func (s *scene) stage() event.RoomID {
	room := s.make(event.RoomInfo{Name: "Stage", Privacy: event.PrivacyOpen, Type: event.RoomAuditorium}, give(user("alice"), presenter), give(user("carol"), manager))
	for _, who := range []string{"alice", "bob", "carol"} {
		s.must(as(who), join(room))
	}
	return room
}

// target posts a message of alice.
func (s *scene) target(room event.RoomID) Target {
	id := s.must(as("alice"), &Post{Room: room, Text: "x"}).Result.MessageID
	return Target{Subject: event.Subject{MessageID: id, MessageOffset: s.s.Offset(), PostedAt: s.s.At()},
		Seen: s.s.Offset()}
}

func (s *scene) withdraw(room event.RoomID, m Target) {
	s.must(as("alice"), &Correct{New: Post{Room: room}, Withdraw: true, Old: Version{MessageRef: event.MessageRef{MessageID: m.MessageID, Offset: m.MessageOffset},
		By: user("alice"), At: m.PostedAt, First: m.PostedAt, Seen: s.s.Offset()}})
}

func reactingRule(s *scene) {
	room := s.stage()
	to := s.target(room)
	before, _ := s.s.Room(room)
	s.must(as("bob"), &React{Room: room, To: to, Emoji: "👍"})
	at := s.s.At()
	if after, _ := s.s.Room(room); after.LastMessage != before.LastMessage || after.LastNew != before.LastNew {
		s.t.Fatalf("a reaction is unread: %+v", after)
	}
	s.refused(as("bob"), &React{Room: room, To: to, Emoji: "ok"}, CodeInvalid, "R18", "")
	s.refused(as("bob"), &React{Room: room, To: to, Emoji: "👍", Others: MaxEmoji}, CodeTooLarge, "R18", "")
	s.refused(as("bob"), &React{Room: room, To: to, Emoji: "👍", Total: MaxReactions}, CodeTooLarge, "R18", "")
	s.refused(as("bob"), &React{Room: room, To: Target{Seen: to.Seen}, Emoji: "👍"}, CodeNotFound, "R18", "")
	undo := &React{Room: room, To: to, Emoji: "👍", Undo: true, Total: MaxReactions, Under: user("bob"), At: at}
	s.refused(as("carol"), undo, CodeForbidden, "R18", "")

	bob, _ := s.s.User(user("bob"))
	s.must(admin, &ChangeUser{User: bob.URI, To: user("robert"), Info: bob.Info})
	s.refused(as("robert"), undo, CodeNotJoined, "R18", "")
	s.must(as("robert"), join(room))
	if e := s.must(as("robert"), undo).Events[0].Event.(*event.Reacted); !e.Undone || e.Under != bob.URI {
		s.t.Fatalf("under a new address: %+v", e)
	}

	s.withdraw(room, to)
	s.refused(as("alice"), &React{Room: room, To: to, Emoji: "👍"}, CodeUnavailable, "R18", "")
	fresh := &React{Room: room, To: s.target(room), Emoji: "👍"}
	off := s.category("Off", []event.Principal{Everyone}, func(i *event.CategoryInfo) { i.ChatHistory = false })
	s.must(admin, s.change(admin, room, func(i *event.RoomInfo) { i.Category = off }))
	s.refused(as("alice"), fresh, CodeForbidden, "R14", "")
	s.must(admin, s.change(admin, room, func(i *event.RoomInfo) { i.Disabled = true }))
	s.refused(as("alice"), fresh, CodeDisabled, "R7", "")
}

func pinningRule(s *scene) {
	room := s.stage()
	want := func(when string, n int) {
		if s.t.Helper(); len(s.s.Pins(room)) != n {
			s.t.Fatalf("%s: %d pins, want %d", when, len(s.s.Pins(room)), n)
		}
	}
	var all []Target
	for range MaxPins + 1 {
		all = append(all, s.target(room))
	}
	s.refused(as("bob"), &SetPin{Room: room, To: all[0]}, CodeForbidden, "R19", "")
	for _, to := range all[:MaxPins] {
		s.must(as("alice"), &SetPin{Room: room, To: to})
	}
	s.refused(as("alice"), &SetPin{Room: room, To: all[MaxPins]}, CodeTooLarge, "R19", "")
	if d := s.must(as("carol"), &SetPin{Room: room, To: all[0]}); len(d.Events) > 0 {
		s.t.Fatal("pinned twice")
	}
	s.must(as("carol"), &SetPin{Room: room, To: all[0], Undo: true})
	want("unpinned", MaxPins-1)
	s.withdraw(room, all[1])
	want("withdrawn", MaxPins-2)
	s.must(admin, &RemoveMessages{Room: room, Messages: []event.MessageRef{{MessageID: 3, Offset: all[2].MessageOffset}}})
	want("removed", MaxPins-3)
	s.must(admin, &ClearRoom{Room: room, Until: all[MaxPins-2].PostedAt})
	want("cleared", 1)
	s.must(admin, &ImportMessages{Room: room, Sifted: true, Messages: []ImportedMessage{{ID: 1, Author: user("bob"), PostedAt: 1, Text: "old", Pinned: true}}})
	want("imported", 2)
}

func TestIsEmoji(t *testing.T) {
	for _, one := range []string{"👍", "👍🏽", "❤", "❤️", "🇩🇪", "1️⃣", "👨‍👩‍👧‍👦", "🏳️‍🌈", "🧑🏻‍❤️‍💋‍🧑🏼", "🏴\U000E0067\U000E0062\U000E0073\U000E0063\U000E0074\U000E007F"} {
		if !IsEmoji(one) {
			t.Errorf("%+q is refused", one)
		}
	}
	for _, other := range []string{"", "1", "a", "👍👍", "👍 ", "👍\n", "🇩", "🇩🇪🇫🇷", "👍\u0301", "\u200d", "👍\u200d", "👍\u202e", "👍\U000E0041", ":+1:", "\xff"} {
		if IsEmoji(other) {
			t.Errorf("%+q is accepted", other)
		}
	}
}

func TestRepliesAndScatteredReads(t *testing.T) {
	p, g := demoPool(t, "alice", "bob", "carol")
	s := &scene{p, t, g}
	room := s.stage()
	for id := range uint64(5) {
		if _, _, err := s.do(as("alice"), &Post{Room: room, Text: "x", Traits: event.Traits{ReplyTo: id + 1}}); !errors.Is(err, ErrInvalid) {
			t.Fatalf("a message answers itself: %v", err)
		}
		s.must(as("alice"), &Post{Room: room, Text: "x", Traits: event.Traits{ReplyTo: id}})
	}
	var runs [][2]uint64
	for _, e := range s.must(as("bob"), &ReadMessages{Room: room, IDs: []uint64{5, 9, 2, 0, 1, 2}}).Events {
		read := e.Event.(*event.HistoryRead)
		runs = append(runs, [2]uint64{read.First, read.Last})
	}
	if !slices.Equal(runs, [][2]uint64{{1, 2}, {5, 5}}) {
		t.Errorf("recorded: %v", runs)
	}
}
