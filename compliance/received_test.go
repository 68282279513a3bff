package compliance_test

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance"
	"parley/compliance/actiance"
	"parley/compliance/adaptertest"
	"parley/compliance/csv"
	"parley/compliance/eml"
	"parley/compliance/jsonl"
	"parley/compliance/lyncxml"
	"parley/compliance/proof"
	"parley/internal/export/verdict"
	"parley/log/event"
	"parley/projections/chat"
)

// secretRoom creates a secret room with some members.
func (o *office) secretRoom(name string, members ...event.Principal) event.RoomID {
	create := &chat.CreateRoom{Info: o.lobby}
	create.Info.Name, create.Info.Privacy = name, event.PrivacySecret
	for _, member := range members {
		create.Access = append(create.Access, event.Access{Principal: member, Role: event.RoleMember})
	}
	return o.admin(create).Room
}

func (o *office) setRole(id event.RoomID, user event.Principal, role event.Role) {
	room, _ := o.State().Room(id)
	o.admin(&chat.ChangeRoom{ID: id, Info: room.Info, Access: []event.Access{{Principal: user, Role: role}}})
}

func (o *office) importInto(room event.RoomID, author event.Principal, at event.Time, text string) {
	r, _ := o.State().Room(room)
	o.admin(&chat.ImportMessages{Room: room, Source: "sip:old@contoso.test",
		Messages: []chat.ImportedMessage{{ID: r.LastMessage + 1, Author: author, PostedAt: at, Text: text}}})
}

// as gives a command from the device that say uses.
func (o *office) as(by event.Principal, c chat.Command) {
	o.Must(chat.Request{Origin: chat.Origin{By: by, Endpoint: "e", Node: "n1", Incarnation: 1}, Command: c})
}

// read lets somebody read the newest message of a room, and leave again.
func (o *office) read(by event.Principal, room event.RoomID) {
	o.as(by, &chat.Join{Rooms: []event.RoomID{room}})
	o.as(by, &chat.ReadHistory{Room: room, Last: 1})
	o.as(by, &chat.Part{Rooms: []event.RoomID{room}})
}

// aliceInRooms returns an office in which Alice has received or read the texts that begin with "got-".
func aliceInRooms(t *testing.T) *office {
	const alice, bob = adaptertest.Alice, adaptertest.Bob
	o := newOffice(t)
	desk, removed := o.secretRoom("Desk", bob), o.secretRoom("Removed", alice, bob)
	o.say(bob, desk, "canary-before-her-time")
	o.setRole(desk, alice, event.RoleMember)
	o.say(bob, desk, "got-offline")
	o.setRole(desk, alice, 0)
	o.say(bob, desk, "canary-after-she-left")
	o.say(bob, o.secretRoom("Other", bob, eve), "canary-elsewhere")
	o.say(bob, removed, "got-in-removed-room")
	o.say(bob, adaptertest.Lobby, "canary-in-lobby")
	o.say(bob, adaptertest.Lobby, "got-mention @alice")
	o.say(bob, o.direct(bob, alice), "got-directly")
	o.say(bob, adaptertest.Lobby, "canary-unread")
	o.say(bob, adaptertest.Lobby, "got-by-reading")
	o.read(alice, adaptertest.Lobby)
	o.admin(&chat.RemoveRoom{ID: removed})
	return o
}

// textsIn returns the texts of a case that begin with "got-" or "canary", in order. The byte z follows a text.
func textsIn(dir fstest.MapFS) string {
	texts := regexp.MustCompile(`(got|canary)(-[a-y]+)+`).FindAll(dir[proof.FileTexts].Data, -1)
	return string(bytes.Join(texts, []byte(" ")))
}

func mustVerify(t *testing.T, dir fstest.MapFS, key note.Verifier) *proof.Report {
	t.Helper()
	r, err := proof.Verify(dir, nil, key)
	if err != nil || len(r.Findings) > 0 {
		t.Fatalf("%v, %+v", err, r)
	}
	return r
}

func TestCaseWithRooms(t *testing.T) {
	o := aliceInRooms(t)
	for _, kind := range []*compliance.Kind{&csv.Kind, &jsonl.Kind, &eml.Kind, &lyncxml.Kind, &actiance.Kind} {
		for _, selectedOnly := range []bool{false, true} {
			dir, key := o.caseOf(kind,
				compliance.Asked{First: 1, People: []string{"alice"}, WithRooms: true, SelectedOnly: selectedOnly})
			r := mustVerify(t, dir, key)
			// The text of the removed room is erased.
			if got := textsIn(dir); got != "got-offline got-mention got-directly got-by-reading" {
				t.Errorf("%s, selected only: %v: has %s", kind.Name, selectedOnly, got)
			}
			reveals := bytes.Contains(received(t, dir), []byte("canary"))
			if r.Said.ReceivedInRooms != 4 || r.Said.Received != 1 || reveals {
				t.Errorf("%s, selected only: %v: %+v", kind.Name, selectedOnly, r.Said)
			}
			for _, room := range r.Case.Received {
				if slices.ContainsFunc(room.Ranges, func(r event.OffsetRange) bool { return r.First != r.Last }) {
					t.Errorf("the ranges %v are not trimmed to their messages", room.Ranges)
				}
			}
		}
	}
	dir, key := o.caseOf(&csv.Kind,
		compliance.Asked{First: 1, People: []string{"alice"}, Rooms: []string{"Desk"}, WithRooms: true})
	if r := mustVerify(t, dir, key); textsIn(dir) != "got-offline" || len(r.Case.Received) != 1 {
		t.Errorf("in one room: %s, %v", textsIn(dir), r.Case.Received)
	}
	for _, selectedOnly := range []bool{false, true} {
		dir, key := o.caseOf(&csv.Kind, compliance.Asked{First: 1, People: []string{"alice"}, WithRooms: true,
			Withhold: []string{"Lobby"}, SelectedOnly: selectedOnly})
		r := mustVerify(t, dir, key)
		if textsIn(dir) != "got-offline got-directly" || r.Case.Withheld[0].Messages != 2 {
			t.Errorf("without the lobby: %s, %v", textsIn(dir), r.Case.Withheld)
		}
	}
	cover := o.cover(&csv.Kind, compliance.Asked{People: []string{"alice"}, WithRooms: true})
	if !strings.Contains(cover, "received or read in rooms: 4 messages") ||
		!strings.Contains(cover, "Which messages these people received.") {
		t.Errorf("the cover is %s", cover)
	}
}

// A period has its messages that were read after it, and those that were imported after it.
func TestCaseWithRooms_period(t *testing.T) {
	const alice, bob = adaptertest.Alice, adaptertest.Bob
	o := newOffice(t)
	desk := o.secretRoom("Desk", alice, bob)
	o.say(bob, desk, "canary-too-early")
	asked := compliance.Asked{First: o.Head() + 1, People: []string{"alice"}, WithRooms: true}
	asked.Since = o.State().At() + 1
	o.say(bob, desk, "got-in-time")
	o.say(bob, adaptertest.Lobby, "canary-unread")
	o.say(bob, adaptertest.Lobby, "got-later")
	last := o.Head()
	asked.Until = o.State().At()
	o.read(alice, adaptertest.Lobby)
	o.say(bob, desk, "canary-too-late")
	old, others := o.secretRoom("Old", alice, bob), o.secretRoom("Others", bob, eve)
	o.importInto(old, bob, asked.Since-1, "canary-imported-too-early")
	o.importInto(old, bob, asked.Until, "got-imported")
	o.importInto(others, bob, asked.Until, "canary-imported-elsewhere")

	l := newLedger(t, o.World, 0)
	c, err := compliance.Find(t.Context(), l, asked, last, nil) // the rest happens before the checkpoint
	if err != nil {
		t.Fatal(err)
	}
	if last, err = c.GoByPosting(t.Context(), l, o.State(), last, o.Head()); err != nil {
		t.Fatal(err)
	}
	dir, key := l.write(t, &csv.Kind, nil, c, last)
	mustVerify(t, dir, key)
	if got := textsIn(dir); got != "got-in-time got-later got-imported" {
		t.Errorf("the case has %s", got)
	}
	if rooms := c.Limits().Conversations; len(rooms) != 3 || slices.Contains(rooms, others) {
		t.Errorf("the record names the rooms %v", rooms)
	}
}

// A pool that signs a case cannot claim that it has what was received, and leave out what its own events prove.
func TestCaseCannotHideAReceivedMessage(t *testing.T) {
	const alice, bob, lobby = adaptertest.Alice, adaptertest.Bob, adaptertest.Lobby
	join := &chat.Join{Rooms: []event.RoomID{lobby}}
	for _, c := range []struct {
		want  string
		story func(o *office) (first event.Offset)
	}{
		{"while one of the selected people was in it", func(o *office) event.Offset {
			o.as(alice, join)
			o.say(bob, lobby, "hello")
			return 1
		}},
		{"while one of the selected people was in it", func(o *office) event.Offset {
			o.as(alice, join)
			first := o.Head() + 1
			o.say(alice, lobby, "may I?")
			o.say(bob, lobby, "yes")
			return first
		}},
		{"which alice@contoso.test read with event", func(o *office) event.Offset {
			o.say(bob, lobby, "hello")
			o.read(alice, lobby)
			return 1
		}},
	} {
		o := newOffice(t)
		asked := compliance.Asked{First: c.story(o), People: []string{"alice"}, WithConversations: true}
		dir, key := o.caseOf(&csv.Kind, asked)
		p, err := proof.ParseProof(dir[proof.FileProof].Data)
		if err != nil {
			t.Fatal(err)
		}
		p.Case.WithRooms = true
		if dir[proof.FileProof].Data, err = p.Encode(); err != nil {
			t.Fatal(err)
		}
		whole(t, dir)
		r, err := proof.Verify(dir, nil, key)
		if err != nil || len(r.Findings) != 1 || !strings.Contains(r.Findings[0].What, c.want) {
			t.Errorf("%v, %v; want %q", err, r.Findings, c.want)
		}
	}
}

// aliceFromSlack returns an office with imported direct messages. Those to Alice begin with "got-".
func aliceFromSlack(t *testing.T) *office {
	const alice, bob = adaptertest.Alice, adaptertest.Bob
	o := newOffice(t)
	hers, asAuthor := o.secretRoom("Direct: alice, bob", alice, bob), o.secretRoom("Direct: al, bob", bob)
	o.importInto(hers, bob, 1e18, "got-as-member")
	o.importInto(asAuthor, bob, 1e18, "got-as-author")
	o.importInto(asAuthor, alice, 1e18+1, "an answer")
	o.importInto(o.secretRoom("Direct: bob, eve", bob, eve), bob, 1e18, "canary-to-eve")
	o.importInto(o.secretRoom("private-channel", alice, bob), bob, 1e18, "canary-in-channel")
	renamed, _ := o.State().Room(hers)
	renamed.Info.Name = "Renamed"
	o.admin(&chat.ChangeRoom{ID: hers, Info: renamed.Info})
	o.admin(&chat.RemoveUser{User: alice})
	return o
}

// Release 0.4 took imported direct messages for ordinary rooms.
func TestVerifierNoticesUnlistedImportedConversations(t *testing.T) {
	dir, key := aliceFromSlack(t).caseOf(&csv.Kind, compliance.Asked{First: 1, People: []string{"alice"}})
	p, err := proof.ParseProof(dir[proof.FileProof].Data)
	noError(t, err)
	p.Format, p.Case.WithConversations = "parley-case/3", true
	dir[proof.FileProof].Data, err = p.Encode()
	noError(t, err)
	whole(t, dir)
	r := mustVerify(t, dir, key)
	if v := r.Verdict(); r.Said.UnlistedImports != 4 || !v.Has(verdict.LeftOut) {
		t.Errorf("%d rooms may have direct messages, want 4; the gaps are %v", r.Said.UnlistedImports, v.Gaps)
	}
}

func TestCaseWithImportedConversations(t *testing.T) {
	o := aliceFromSlack(t)
	asked := compliance.Asked{First: 1, People: []string{"alice"}, WithConversations: true}
	for _, asked.SelectedOnly = range []bool{false, true} {
		dir, key := o.caseOf(&csv.Kind, asked)
		r := mustVerify(t, dir, key)
		if textsIn(dir) != "got-as-member got-as-author" || len(r.Case.ImportedConversations) != 2 {
			t.Errorf("selected only: %v: the case has %s, and %+v", asked.SelectedOnly, textsIn(dir), r.Case)
		}
	}
}
