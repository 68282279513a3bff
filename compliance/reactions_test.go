package compliance_test

import (
	"strings"
	"testing"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/jsonl"
	"parley/log/event"
	"parley/projections/chat"
)

// annotate lets Alice react to a message and pin it, take both back, and has a message imported with a reaction and a pin. It returns
// these five events.
func (s *stage) annotate() (events []event.Offset) {
	s.raise()
	m := s.post(chat.Post{Text: "[history: pinned message 1]"})
	to := chat.Target{Subject: event.Subject{MessageID: m.MessageID, MessageOffset: m.Offset, PostedAt: s.State().At()}, Seen: m.Offset}
	nd, _ := s.State().Node("n1")
	alice, lobby := chat.Origin{By: adaptertest.Alice, Endpoint: "late", Node: "n1", Incarnation: nd.Incarnation}, adaptertest.Lobby
	for _, r := range []chat.Request{
		{Origin: alice, Command: &chat.React{Room: lobby, To: to, Emoji: "👍🏽"}},
		{Origin: alice, Command: &chat.React{Room: lobby, To: to, Emoji: "🚀", Undo: true, Under: alice.By, At: to.PostedAt}},
		{Origin: alice, Command: &chat.SetPin{Room: lobby, To: to}},
		{Origin: alice, Command: &chat.SetPin{Room: lobby, To: to, Undo: true}},
		trusted(&chat.ImportMessages{Room: lobby, Source: "old.test", Sifted: true, Messages: []chat.ImportedMessage{{ID: 100, Author: adaptertest.Bob, PostedAt: 1e18,
			Text: "old", Traits: event.Traits{ReplyTo: 77}, AnsweredAt: 9e17, Pinned: true,
			Reactions: []event.Reaction{{Emoji: "🎉", By: []event.Principal{adaptertest.Carol, "sip:zoe@old.test"}}}}}}),
	} {
		events = append(events, s.Must(r).Offset)
	}
	return events
}

// Each adapter writes reactions and pins, and the verifier agrees, also when the emoji are erased. It misses each change of them.
func TestGoldenReactionsAndPinsReachArchives(t *testing.T) {
	s := newStage()
	at := s.annotate()
	erased := s.log()
	for _, o := range []event.Offset{at[0], at[1], at[4]} {
		e := &erased.events[o-1]
		e.Event, e.Erased = event.WithoutBody(e.Event, e.Salted), true
	}
	changes := map[string]func(all []event.Event){
		"emoji":      func(all []event.Event) { all[0].(*event.Reacted).Emoji = "👎" },
		"message":    func(all []event.Event) { all[0].(*event.Reacted).MessageID-- },
		"taken back": func(all []event.Event) { all[1].(*event.Reacted).Undone = false },
		"pin":        func(all []event.Event) { all[2].(*event.Pinned).MessageID-- },
		"unpinned":   func(all []event.Event) { all[3].(*event.Pinned).Undone = false },
		"old pin":    func(all []event.Event) { all[4].(*event.MessageImported).Pinned = false },
		"old reply":  func(all []event.Event) { all[4].(*event.MessageImported).Answers.MessageID++ },
		"old people": func(all []event.Event) {
			all[4].(*event.MessageImported).Reactions = []event.Reaction{{Emoji: "🎉", By: []event.Principal{adaptertest.Carol}}}
		},
	}
	for _, k := range fileKinds {
		info := &event.FeedInfo{Adapter: k.Name}
		files, without := s.write(t, k, info, event.Format03, s.log()), s.write(t, k, info, event.Format03, erased)
		check := func(when string, files map[string][]byte, src *ledger, lost bool) {
			if diff, _ := s.compare(t, info, event.Format03, files, src, lost); len(diff) > 0 {
				t.Errorf("%s and the verifier disagree%s: %v", k.Name, when, diff)
			}
		}
		check("", files, s.log(), false)
		check(" on emoji that were erased before the delivery", without, erased, false)
		check(" on emoji that were erased after the delivery", files, erased, true)
		for _, text := range []string{"👍🏽", "🚀", "🎉", "zoe@old.test"} {
			if !strings.Contains(readable(t, files), text) || strings.Contains(readable(t, without), text) {
				t.Errorf("%s lacks %s, or has it after its erasure", k.Name, text)
			}
		}
		if k != &jsonl.Kind { // it has hashes of salted events
			sameAsGolden(t, "testdata/reactions-"+k.Name+".txt", readable(t, files))
		}
		for name, change := range changes {
			other := s.log()
			var all []event.Event
			for _, o := range at {
				other.events[o-1].Event = clone(other.events[o-1].Event)
				all = append(all, other.events[o-1].Event)
			}
			change(all)
			if diff, _ := s.compare(t, info, event.Format03, s.write(t, k, info, event.Format03, other), s.log(), false); len(diff) == 0 {
				t.Errorf("%s: the verifier does not find the change %q", k.Name, name)
			}
		}
	}
}

// The case of a person has the person's reactions and pins, with a proof that holds.
func TestCasesHaveReactionsAndPins(t *testing.T) {
	s := newStage()
	s.annotate()
	for _, k := range caseKinds {
		dir, key := newLedger(t, s.World, 0).exportAs(t, k, nil, compliance.Asked{First: s.first, People: []string{"alice"}}, s.Head())
		if r := verified(t, dir, key); len(r.Findings) > 0 || len(r.Said.Unshown) > 0 || !strings.Contains(string(received(t, dir)), "👍🏽") {
			t.Errorf("%s lacks the reaction, or has the findings %v, or does not show %v", k.Name, r.Findings, r.Said.Unshown)
		}
	}
}
