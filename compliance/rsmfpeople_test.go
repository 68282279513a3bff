package compliance_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/log/event"
	"parley/projections/chat"
)

// checkParticipants compares the custodians and participants in a file of the room Board, in a complete case and in a
// selection. It returns the file.
func (w *reviewWorld) checkParticipants(day string, asked compliance.Asked, want string) (f *rsmfFile) {
	w.t.Helper()
	l := newLedger(w.t, w.World, 0)
	l.page = true
	for _, asked.SelectedOnly = range []bool{false, true} {
		dir, key := l.exportAs(w.t, rsmfKind, nil, asked, w.Head())
		top, _ := withPage(w.t, dir, key)
		verified(w.t, top, key)
		f = rsmfFiles(w.t, dir)[boardFile(day)]
		var m struct {
			Participants []struct {
				ID, Display, Email string
				Custom             []struct{ Value string }
			}
		}
		if err := json.Unmarshal(f.zipped[manifestName], &m); err != nil {
			w.t.Fatal(err)
		}
		_, got, _ := strings.Cut(f.pieces[0], "X-RSMF-Custodian: ")
		got, _, _ = strings.Cut(got, "\r\n")
		for _, p := range m.Participants {
			got += fmt.Sprintf("\n%s: %.7s <%s>", p.ID, p.Display, p.Email)
			for _, property := range p.Custom {
				got += fmt.Sprintf(" %.10s", property.Value)
			}
		}
		if got = strings.ReplaceAll(got, "@contoso.test", ""); got != want {
			w.t.Errorf("%+v: the file has\n%s", asked, got)
		}
	}
	return f
}

func (w *reviewWorld) newMember(user event.Principal, info event.UserInfo) {
	info.Enabled = true
	w.do("admin:root", &chat.CreateUser{User: user, Info: info})
	w.setRole(event.RoleMember, user)
}

func (w *reviewWorld) setRole(role event.Role, people ...event.Principal) {
	var access []event.Access
	for _, user := range people {
		access = append(access, event.Access{Principal: user, Role: role})
	}
	room, _ := w.State().Room(adaptertest.Board)
	w.do("admin:root", &chat.ChangeRoom{ID: adaptertest.Board, Info: room.Info, Access: access,
		Revision: room.Revision})
}

// aliceAlone returns a pool in which only Alice is left in the room Board, on 2026-01-05.
func aliceAlone(t *testing.T) *reviewWorld {
	w := newReviewWorld(t)
	w.setRole(0, adaptertest.Bob, adaptertest.Carol, eve)
	w.Wait(24 * time.Hour)
	return w
}

func TestRSMFHasOneParticipantForEachPerson(t *testing.T) {
	const ben, benny event.Principal = "sip:ben@contoso.test", "sip:benny@contoso.test"
	w, board := aliceAlone(t), []event.RoomID{adaptertest.Board}
	w.newMember(ben, event.UserInfo{DisplayName: "Ben"})
	w.do(ben, &chat.Join{Rooms: board})
	first := w.post(ben, "before", 0)
	w.Wait(time.Minute)
	w.do("admin:root", &chat.ChangeUser{User: ben, To: benny, Info: event.UserInfo{DisplayName: "Ben", Enabled: true}})
	w.Wait(time.Minute)
	w.do(benny, &chat.Join{Rooms: board})
	w.post(benny, "after", 0)
	w.react(benny, "👍", first, false)
	w.newMember(ben, event.UserInfo{DisplayName: "New Ben"})
	w.do(ben, &chat.Join{Rooms: board, Batch: true}) // the same command would count as a repetition
	w.post(ben, "another person", 0)

	asked := compliance.Asked{First: 1, People: []string{"alice", "benny"}, WithRooms: true}
	f := w.checkParticipants("2026-01-05", asked, `Alice, Ben
alice: Alice <alice>
ben: Ben <ben>
ben (2): New Ben <ben> 1 of the 4`)
	got := outline(t, f)
	if !strings.Contains(got, `ben "before" [{👍 [ben]}]`) || !strings.Contains(got, `ben "after"`) {
		t.Errorf("not all that Ben did is his:\n%s", got)
	}
}

func TestRSMFNamesCustodiansWhoOnlyRead(t *testing.T) {
	const dan event.Principal = "sip:dan@contoso.test"
	w := aliceAlone(t)
	read := w.post(adaptertest.Alice, "read later", 0)
	w.Wait(24 * time.Hour)
	w.newMember(dan, event.UserInfo{DisplayName: "Dan"})
	w.do(dan, &chat.SearchMessages{Rooms: []event.RoomID{adaptertest.Board}, Limit: 9,
		Query: event.Query{Text: "later", Match: event.MatchAll},
		Shown: []event.Hit{{Room: adaptertest.Board, MessageID: read.MessageID}}})

	for _, people := range [][]string{{"dan"}, {"bob", "dan"}} {
		f := w.checkParticipants("2026-01-05", compliance.Asked{First: 1, People: people, WithRooms: true}, `Dan
alice: Alice <alice>
dan: Dan <dan> 0 of the 1`)
		if !strings.Contains(string(f.text), "read later\r\n* Read by: dan@contoso.test\r\n") {
			t.Errorf("%v: the text does not say who has read the message:\n%s", people, f.text)
		}
	}
}

func TestRSMFNamesImportedReactors(t *testing.T) {
	const dan event.Principal = "sip:dan@contoso.test"
	w := aliceAlone(t)
	w.do("admin:root", &chat.CreateUser{User: dan, Info: event.UserInfo{DisplayName: "Dan", Email: "d@mail.test"}})
	w.do("admin:root", &chat.ImportMessages{Room: adaptertest.Board, Source: "old.test",
		Messages: []chat.ImportedMessage{{ID: 200, Author: adaptertest.Alice, Text: "imported",
			PostedAt:  w.State().At() - event.Time(10*24*time.Hour),
			Reactions: []event.Reaction{{Emoji: "👀", By: []event.Principal{dan}}}}}})

	w.checkParticipants("2025-12-26", compliance.Asked{First: 1, People: []string{"alice", "dan"}}, `Alice, Dan
alice: Alice <alice>
dan: Dan <d@mail.test> 0 of the 1`)
}
