package compliance_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

// indiscreetLedger returns a log in which Bob has a topic feed, is kept out of a room and mentions Alice, and in which
// the lobby is cleared under a legal hold.
func indiscreetLedger(t *testing.T) *ledger {
	m, _ := runningPrivilegedWorld(t)
	alice, bob, lobby := adaptertest.Alice, adaptertest.Bob, adaptertest.Lobby
	m.do(bob, &chatcmd.ChangeTopicFeed{SetSearch: true, Search: event.SavedSearch{Text: "feedword"},
		SidebarChange: chatcmd.SidebarChange{ID: "a", Create: true, Rename: true, Name: "feedword"}})
	m.do("admin:root", &chat.CreateRoom{ID: adaptertest.Empty, Info: event.RoomInfo{Name: "closedword",
		Category: adaptertest.General, Type: event.RoomNormal, Privacy: event.PrivacySecret,
		Invitations: event.InvitationsInherit}})
	m.do("admin:root", &chat.ReleaseHold{Hold: "secret matter"})
	m.do("admin:root", &chat.SetHold{Hold: "holdword", Info: event.HoldInfo{Authors: []event.Principal{alice}}})
	m.do("admin:root", clearUnder(m.World, lobby, "holdword"))
	m.do("admin:root", &chat.CreateUser{User: "sip:u4711@contoso.test",
		Info: event.UserInfo{DisplayName: "Max <Ferber>", Enabled: true}})
	m.do(bob, &chat.Post{Room: lobby, Text: "@u4711 has approved, @bob"})
	l := newLedger(t, m.World, 0)
	latest := l.events[len(l.events)-1]
	l.add(t, event.Envelope{Offset: latest.Offset + 1, At: latest.At + 1,
		Meta:  event.Meta{By: bob, Room: adaptertest.Empty, Salted: true},
		Event: &event.WallRefused{Attempt: event.AttemptRoom}}, latest.Chain)
	l.commitIndex(t)
	l.page = true
	return l
}

// exportAll writes a case without a period from a ledger that has an index.
func (l *ledger) exportAll(t *testing.T, k *compliance.Kind, q compliance.Asked) (fstest.MapFS, note.Verifier) {
	if q.SelectedOnly {
		return l.exportPeriod(t, k, q)
	}
	q.First = 1
	return l.exportAs(t, k, nil, q, event.Offset(len(l.events)))
}

func TestExportsRevealOnlyTheirSubject(t *testing.T) {
	l := indiscreetLedger(t)
	words := regexp.MustCompile(`feedword|closedword|holdword`)
	bob, lobby, board := []string{"bob"}, []string{"Lobby"}, []string{"secret name"}
	for _, c := range []struct {
		asked compliance.Asked
		want  string // the words in a csv export
	}{
		{compliance.Asked{People: bob}, "closedword feedword"},
		{compliance.Asked{People: bob, SelectedOnly: true}, "feedword"},
		{compliance.Asked{People: bob, WithoutMatches: true}, "feedword"},
		{compliance.Asked{People: bob, Withhold: board}, "closedword"},
		{compliance.Asked{People: bob, Withhold: board, SelectedOnly: true}, ""},
		{compliance.Asked{People: bob, Rooms: []string{"closedword"}, SelectedOnly: true}, "closedword"},
		{compliance.Asked{Rooms: lobby}, "holdword"},
		{compliance.Asked{Rooms: lobby, SelectedOnly: true}, ""},
		{compliance.Asked{Rooms: lobby, WithoutMatches: true}, ""},
		{compliance.Asked{Withhold: board, WithoutMatches: true, SelectedOnly: true}, "closedword"},
	} {
		for _, k := range append(caseKinds, rsmfKind) {
			dir, key := l.exportAll(t, k, c.asked)
			top, pages := withPage(t, dir, key)
			verified(t, top, key)
			found := words.FindAllString(string(received(t, dir))+pages, -1)
			found = slices.Compact(slices.Sorted(slices.Values(found)))
			isUnwanted := func(word string) bool { return !strings.Contains(c.want, word) }
			if slices.ContainsFunc(found, isUnwanted) || k.Name == "csv" && strings.Join(found, " ") != c.want {
				t.Errorf("%s, %+v: it has %q, want %q", k.Name, c.asked, found, c.want)
			}
		}
	}
}

func TestExportsNameMentionedPeople(t *testing.T) {
	l := indiscreetLedger(t)
	for _, k := range append(caseKinds, rsmfKind) {
		for _, selectedOnly := range []bool{false, true} {
			for _, c := range []struct {
				want bool
				room string
			}{{true, "Lobby"}, {false, "secret name"}} {
				dir, key := l.exportAll(t, k, compliance.Asked{Rooms: []string{c.room}, SelectedOnly: selectedOnly})
				top, pages := withPage(t, dir, key)
				name := fmt.Sprintf("%s, selected only: %t, %+v", k.Name, selectedOnly, c)
				if names := verified(t, top, key).Case.Mentioned; len(names) > 1 || len(names) == 1 != c.want {
					t.Errorf("%s: %+v", name, names)
				}
				if strings.Contains(pages, "<bdi>@u4711</bdi> is <bdi>Max <Ferber></bdi>") != c.want {
					t.Errorf("%s: the page is wrong", name)
				}
			}
		}
	}
}
