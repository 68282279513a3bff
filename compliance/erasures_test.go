package compliance_test

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strings"
	"testing"
	"time"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/csv"
	"parley/compliance/proof"
	"parley/internal/export/culling"
	"parley/internal/export/verdict"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
)

// expire lets two days pass, and purges a room whose category keeps messages for one day.
func (f *firm) expire(id event.RoomID) {
	category, _ := f.State().Category(adaptertest.General)
	if category.Info.RetentionDays == 0 {
		category.Info.RetentionDays = 1
		f.Must(trusted(&chat.ChangeCategory{ID: category.ID, Info: category.Info, Revision: category.Revision}))
	}
	until := f.State().At()
	f.Wait(48 * time.Hour)
	room, _ := f.State().Room(id)
	f.onNode(&chat.PurgeMessages{Room: id, Until: until, First: event.MessageRef{MessageID: 1, Offset: 1},
		Last:     event.MessageRef{MessageID: room.LastMessage, Offset: f.Head()},
		KeepsSum: holds.Sum(f.State().Keeps(id))})
}

func (f *firm) wipe(by event.Principal, room event.RoomID) {
	origin := chat.Origin{By: by, Trusted: true}
	f.Must(chat.Request{Origin: origin, Command: &chat.ClearRoom{Room: room, Until: f.State().At()}})
}

func expectInVerdict(t *testing.T, v verdict.Verdict, wanted ...string) {
	t.Helper()
	said := strings.Join(strings.Fields(v.Text(true)), " ")
	for _, want := range wanted {
		if !strings.Contains(said, want) || v.Result != verdict.Proven {
			t.Errorf("want %q in\n%s", want, v.Text(true))
		}
	}
}

func TestVerdictSaysWhoErasedWhatAndWhen(t *testing.T) {
	f := newFirm(t)
	f.say("ann", firmLobby, "old")
	f.say("ann", firmDesk, "old")
	f.expire(firmLobby)
	expiry := "Routine expiry: a retention period of 1 day erased 1 message on " + verdict.Moment(f.State().At())
	f.say("ann", firmLobby, "new")
	f.say("ann", firmDesk, "new")
	f.Wait(time.Hour)
	f.wipe(staff("eve"), firmLobby) // it also covers the expired message
	began := verdict.Moment(f.State().At())
	f.wipe(staff("eve"), firmDesk)
	wipe := `Not routine: "eve@firm.test" erased 3 messages between ` + began + " and " +
		verdict.Moment(f.State().At()) + `, in the rooms "Desk", "Lobby", posted between `
	f.wipe(staff("ann"), firmDesk) // too late to count
	until := f.sayAndWait()
	f.sayAndWait()
	l := saltedLedger(t, f.World, 0, 1)
	l.commitIndex(t)
	l.page = true

	q := compliance.Asked{People: []string{"ann"}, Until: until}
	for _, q.SelectedOnly = range []bool{false, true} {
		dir, key := l.exportPeriod(t, &csv.Kind, q)
		top, pages := withPage(t, dir, key)
		r := verified(t, top, key)
		expectInVerdict(t, r.Verdict(), expiry, wipe, "Nothing else is missing", "Somebody erased 3 messages")
		if !strings.Contains(pages, expiry) {
			t.Errorf("the cover lacks %q", expiry)
		}
		if q.SelectedOnly {
			expectInVerdict(t, r.Verdict(), "Who erased messages, when")
			blamed := bytes.ReplaceAll(dir[proof.FileContext].Data, []byte("eve@"), []byte("dan@"))
			if found := findings(t, dir, key, proof.FileContext, blamed); !strings.Contains(found, "was changed") {
				t.Errorf("a sender can name another person: %q", found)
			}
		}
	}

	dir, key := l.exportPeriod(t, &csv.Kind, q)
	relabel(t, dir, "parley-selection/4", "parley-page/4")
	if _, pages := withPage(t, dir, key); strings.Contains(pages, "outine") || strings.Contains(pages, "else is") {
		t.Error("the cover of parley-page/4 must stay as version 0.6 draws it")
	}

	l.page = false
	asBefore07 := func(q compliance.Asked) verdict.Verdict { // selections lacked the erasures then
		dir, key := l.exportPeriod(t, &csv.Kind, q)
		var vouched proof.Vouched
		noError(t, json.Unmarshal(dir[proof.FileContext].Data, &vouched))
		vouched.Erasures = nil
		context, err := json.Marshal(vouched)
		noError(t, err)
		dir[proof.FileContext].Data = context
		whole(t, dir)
		return verified(t, dir, key).Verdict()
	}
	expectInVerdict(t, asBefore07(q), "This export does not say who erased 4 messages")
	expectInVerdict(t, asBefore07(compliance.Asked{SelectedOnly: true, Rooms: []string{"Desk"}}),
		`"eve@firm.test" erased 2 messages`)
}

// The export does not disclose whom a hold covered, so the purge may have erased the message that it has kept.
func TestVerdictDoesNotExcuseAWipeAfterAHold(t *testing.T) {
	f := newFirm(t)
	f.say("ann", firmLobby, "held")
	f.say("ben", firmLobby, "not held")
	f.Must(trusted(&chat.SetHold{Hold: "inquiry", Info: event.HoldInfo{Authors: []event.Principal{staff("ann")}}}))
	f.expire(firmLobby)
	f.Must(trusted(&chat.ReleaseHold{Hold: "inquiry"}))
	l := saltedLedger(t, f.World, 0, 1)
	dir, key := l.export(t, &csv.Kind, nil, []string{"ben"}, 1, f.Head())
	expectInVerdict(t, verified(t, dir, key).Verdict(), "erased only by routine expiry")

	f.wipe(staff("eve"), firmLobby)
	l = saltedLedger(t, f.World, 0, 1)
	dir, key = l.export(t, &csv.Kind, nil, []string{"ann"}, 1, f.Head())
	expectInVerdict(t, verified(t, dir, key).Verdict(), `"eve@firm.test" may have erased 1 message`,
		"The proof does not show who erased 1 message.")
}

// The export does not disclose whom a hold covers, so it cannot say whether a listed message still had its text.
func TestVerdictCountsListedMessagesThatMayBeErased(t *testing.T) {
	for person, erase := range map[string]func(*firm){
		"ben": func(f *firm) { f.expire(firmLobby) },
		"ann": func(f *firm) { f.Must(trusted(clearUnder(f.World, firmLobby, "inquiry"))) },
	} {
		f := newFirm(t)
		f.say("ann", firmLobby, "falcon, held")
		f.say("ben", firmLobby, "falcon, not held")
		f.Must(trusted(&chat.SetHold{Hold: "inquiry", Info: event.HoldInfo{Authors: []event.Principal{staff("ann")}}}))
		erase(f)
		l := saltedLedger(t, f.World, 0, 1)
		l.plan = &culling.Plan{Terms: "falcon", Listed: culling.AllExcept(nil, f.Head())}
		l.commitIndex(t)
		dir, key := l.exportEither(t, &csv.Kind, nil, compliance.Asked{People: []string{person}})
		v := verified(t, dir, key).Verdict()
		expectInVerdict(t, v, "may have been erased, so that nobody could search them: 1.")
		if said := v.Text(true); strings.Contains(said, "were erased") || strings.Contains(said, "erased 1 message") {
			t.Errorf("the proof does not show that the message of %s was erased:\n%s", person, said)
		}
	}
}

// An erased message has no hit, so a wipe before an export by terms must not vanish among the listed messages.
func TestVerdictAndPagesOfAnExportByTerms(t *testing.T) {
	f := newFalcon(t)
	post := func(text string) event.MessageRef {
		f.do(adaptertest.Bob, &chat.Post{Room: adaptertest.Lobby, Text: text})
		return event.MessageRef{MessageID: f.Events()[f.Head()-1].Event.(*event.Posted).MessageID, Offset: f.Head()}
	}
	first, _, third := post("falcon"), post("stays"), post("falcon again")
	f.do("admin:eve", &chat.RemoveMessages{Room: adaptertest.Lobby, Messages: []event.MessageRef{first, third}})
	f.plan.Listed = culling.AllExcept(f.produced, f.Head())
	f.plan.Terms, f.plan.Withheld[0].Reason = "<falcon>", "<advice>"
	l := f.ledger()
	l.page = true
	for _, selectedOnly := range []bool{false, true} {
		q := compliance.Asked{People: []string{"bob"}, SelectedOnly: selectedOnly}
		dir, key := l.exportEither(t, &csv.Kind, nil, q)
		top, pages := withPage(t, dir, key)
		v := verified(t, top, key).Verdict()
		expectInVerdict(t, v, "Selected messages: 8. Produced: 2. Only listed: 5. Withheld: 1.",
			"The terms: <falcon>", "rests on the server's word alone", "attachments were not searched",
			"Nothing else is missing", "so that nobody could search them: 3.", `"admin:eve" erased 2 messages`)
		for _, text := range append(v.GapTexts(), strings.TrimPrefix(v.Summary, "Proven.")) {
			if !strings.Contains(pages, text) {
				t.Errorf("the cover lacks %q", text)
			}
		}
		inOrder := regexp.MustCompile(`(?s)not produced: 1 message<.*shown text.* by <bdi>admin:root.*` +
			`Withheld.*&#60;advice&#62;.*not produced: 4 messages, until`)
		if conversation := top["pages/room-1-1.html"].Data; !inOrder.Match(conversation) {
			t.Errorf("the conversation does not show its gaps in their places:\n%s", conversation)
		}
		if bytes.Contains(top["index.html"].Data, []byte("<falcon>")) {
			t.Error("the terms are markup on the cover")
		}
	}
}
