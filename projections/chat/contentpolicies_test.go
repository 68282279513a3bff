package chat

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
)

func (s *scene) contentPolicy(name string, info event.ContentPolicyInfo, terms ...string) {
	info.Terms = terms
	s.must(admin, &chatcmd.SetContentPolicy{Name: name, Info: info})
}

func TestContentPoliciesDecide(t *testing.T) {
	pool, category := demoPool(t, "alice", "bob", "carol")
	s := &scene{pool, t, category}
	room := s.stage()
	group := s.must(admin, &CreateGroup{Info: event.GroupInfo{Name: "Sales"}, Members: []event.Principal{user("bob")}})
	elsewhere := s.must(admin, &CreateCategory{Info: event.CategoryInfo{Name: "Elsewhere"}}).Result.Category
	s.must(as("bob"), &chatcmd.SetProfile{Title: "secret agent"})
	s.contentPolicy("watch", event.ContentPolicyInfo{Action: event.ActionFlag, Notice: "confidential"}, "oak")
	s.contentPolicy("promises", event.ContentPolicyInfo{Action: event.ActionWarn, Notice: "think"}, "sure")
	s.contentPolicy("secrets", event.ContentPolicyInfo{Action: event.ActionBlock,
		Users: []event.Principal{event.Everyone}}, "secret")
	s.contentPolicy("sales", event.ContentPolicyInfo{Action: event.ActionBlock,
		Users: []event.Principal{event.GroupPrincipal(group.Result.Group)}}, "discount")
	s.contentPolicy("there", event.ContentPolicyInfo{Action: event.ActionBlock,
		Categories: []event.CategoryID{elsewhere}}, "lunch")

	post := func(text string) Command { return &Post{Room: room, Text: text} }
	newRoom := &CreateRoom{Info: event.RoomInfo{Name: "Lunch", Category: elsewhere}}
	env := s.env()
	env.Lexicons = new(Lexicons)
	expect := func(o Origin, screening Screening, c Command, want string) {
		t.Helper()
		o.Screening = screening
		d, err := Decide(s.s, Request{Origin: o, Command: c}, env)
		got := ""
		for _, e := range d.Events {
			if e.Event.Kind() != event.KindContentMatched {
				got += e.Event.Kind().String() + " "
			}
			matched, _ := event.MatchOf(&event.Envelope{Meta: e.Meta, Event: e.Event})
			if matched == nil {
				continue
			}
			for _, m := range matched.Matches {
				got += m.Term + " "
			}
			got += string(matched.Outcome) + "(" + matched.Text + ") "
		}
		if err != nil {
			got += string(AsRefusal(err).Cause) + ":" + AsRefusal(err).Subject
		}
		if got = strings.TrimSpace(got); got != want {
			t.Errorf("%+v: got %q (%v), want %q", c, got, err, want)
		}
	}
	alice := as("alice")
	expect(alice, 0, post("a discount for lunch"), "posted")
	s.contentPolicy("traces", event.ContentPolicyInfo{Action: event.ActionFlag, Operators: true}, "delete AND chat")
	expect(alice, 0, post("this chat"), "posted")
	story := &Post{Room: room, Story: true, Title: "Delete", Text: "this chat"}
	expect(alice, 0, story, "posted delete AND chat flagged()")
	expect(alice, 0, post("oak oak"), "posted oak flagged()")
	expect(alice, ScreenOverridden, post("oak"), "posted oak flagged()")
	expect(alice, 0, post("oak, sure"), "content_warning:think")
	expect(alice, ScreenOverridden, post("oak, sure"), "posted sure oak overridden()")
	expect(alice, ScreenUnattended, post("sure"), "posted sure flagged()")
	expect(alice, ScreenOverridden, post("sure secret"), "sure secret blocked(sure secret) content_blocked:")
	expect(as("bob"), 0, post("secret"), ":") // he may not post there, so he learns nothing
	expect(as("bob"), 0, &chatcmd.SetProfile{Status: "discount"}, "discount blocked(discount) content_blocked:")
	expect(as("bob"), 0, &chatcmd.SetProfile{Title: "secret agent", Status: "lunch"}, "profile_set content_screened")
	expect(admin, 0, newRoom, "lunch blocked(Lunch) content_blocked:")
	expect(admin, ScreenNothing, newRoom, "room_created")

	s.contentPolicy("WATCH", event.ContentPolicyInfo{Action: event.ActionFlag}, "elm")
	s.must(admin, &chatcmd.RemoveContentPolicy{Name: "secrets"})
	expect(alice, 0, post("secret oak elm"), "posted elm flagged()")
}

func TestRetryOfFlaggedPostAddsNothing(t *testing.T) {
	pool, category := demoPool(t, "alice", "bob", "carol")
	s := &scene{pool, t, category}
	post, origin := &Post{Room: s.stage(), Text: "oak"}, as("alice")
	s.contentPolicy("watch", event.ContentPolicyInfo{Action: event.ActionFlag}, "oak")
	origin.ID = HashID("once")
	first, again := s.must(origin, post), s.must(origin, post)
	if len(first.Events) != 1 || len(again.Events) > 0 || again.Result.MessageID != first.Result.MessageID {
		t.Errorf("first %+v, then %+v", first, again)
	}
}

// A gap in the offsets would tell the author of the match.
func TestFlaggedTextGetsTheNextOffset(t *testing.T) {
	pool, category := demoPool(t, "alice", "bob", "carol")
	s := &scene{pool, t, category}
	room, origin := s.stage(), as("alice")
	s.contentPolicy("watch", event.ContentPolicyInfo{Action: event.ActionFlag}, "oak")
	for i, c := range []Command{&Post{Room: room, Text: "oak"}, &chatcmd.SetProfile{Status: "oak"}} {
		origin.ID = HashID("once", string(rune('a'+i)))
		next := s.s.Offset() + 1
		first, again := s.must(origin, c), s.must(origin, c)
		match, item := event.MatchOf(&event.Envelope{Offset: s.s.Offset(), Event: first.Events[i].Event})
		if match == nil || item != next || cmp.Or(first.Offset, s.s.Offset()) != next || again.Offset != next {
			t.Errorf("%T: want offset %d; first %+v, then %+v", c, next, first, again)
		}
	}
}

// TestEveryWayToWrite in app/e2e/whole/access tries the screened kinds.
func TestEveryKindWithTextIsScreened(t *testing.T) {
	screened := []event.Kind{event.KindPosted, event.KindReacted, event.KindMessagesRemoved}
	exempt := []event.Kind{event.KindMessageImported, event.KindFileUploaded, event.KindPinned}
	for _, kind := range event.Kinds() {
		traits := kind.Traits()
		writes := traits.Writes == event.Yes || traits.Content.Has(event.ContentMessage)
		if writes && !traits.Content.Has(event.ContentRoomText) && !slices.Contains(append(screened, exempt...), kind) {
			t.Errorf("content policies do not check %s: add it to fieldsOf in package content, or exempt it here", kind)
		}
	}
}
