package compliance_test

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/csv"
	"parley/compliance/eml"
	"parley/compliance/proof"
	"parley/internal/export/disclosure"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
	"parley/projections/chat/named"
)

// privilegedWorld returns a pool in which every text of the room Board, or about it, has the word "secret". Board has
// three messages, two of them by Bob. first is the first event after the rooms were created.
func privilegedWorld(t *testing.T) (m *marked, first event.Offset) {
	m, first = runningPrivilegedWorld(t)
	m.do("node:n1", &chat.LoseNode{Node: "n1", Incarnation: 1, Reason: "silent"})
	return m, first
}

// runningPrivilegedWorld is privilegedWorld before the loss of its node.
func runningPrivilegedWorld(t *testing.T) (m *marked, first event.Offset) {
	m = &marked{World: adaptertest.NewWorld(), t: t, board: adaptertest.Board}
	lobby, board, alice, bob := adaptertest.Lobby, adaptertest.Board, adaptertest.Alice, adaptertest.Bob
	admin := func(c chat.Command) { m.do("admin:root", c) }
	m.do("node:n1", &chat.FormPool{Domain: adaptertest.Domain, PoolURI: "sip:parley@" + adaptertest.Domain})
	m.do("node:n1", &chat.StartNode{Version: "test"})
	admin(&chat.CreateUser{User: alice, Info: event.UserInfo{DisplayName: "Alice", Enabled: true}})
	admin(&chat.CreateUser{User: bob, Info: event.UserInfo{DisplayName: "Bob", Enabled: true}})
	admin(&chat.CreateCategory{ID: adaptertest.General, Info: event.CategoryInfo{Name: "General",
		Allowed: []event.Principal{chat.Everyone}, ChatHistory: true, FileUpload: true}})
	room := event.RoomInfo{Name: "Lobby", Category: adaptertest.General, Type: event.RoomNormal,
		Privacy: event.PrivacyOpen, Invitations: event.InvitationsInherit}
	admin(&chat.CreateRoom{ID: lobby, Info: room})
	room.Name, room.Topic, room.Description = "secret name", "secret topic", "secret description"
	admin(&chat.CreateRoom{ID: board, Info: room})
	first = m.Head() + 1
	for _, user := range []event.Principal{alice, bob} {
		m.do(user, &chat.Join{Rooms: []event.RoomID{lobby, board}, Batch: true})
	}
	file := m.do(bob, &chat.UploadFile{Room: board, Size: 6, SHA256: hashOf("secret"), Type: "text/secret",
		Extension: "secret"}).File
	link := event.Link{Kind: event.LinkFile, URI: chat.FileURI(adaptertest.Domain, board, file, "x"), Name: "secret"}
	m.do(bob, &chat.Post{Room: board, Text: "secret question", Links: []event.Link{link}})
	m.do(alice, &chat.Post{Room: board, Text: "secret advice"})
	m.do(bob, &chat.Post{Room: board, Text: "secret thanks"})
	admin(&chatcmd.SetContentPolicy{Name: "secret policy",
		Info: event.ContentPolicyInfo{Action: event.ActionFlag, Terms: []string{"secret new"}}})
	link.Name = "elsewhere"
	m.do(bob, &chat.Post{Room: lobby, Text: "open words", Links: []event.Link{link}})
	search := func(words string, everywhere bool, rooms ...event.RoomID) {
		query := event.Query{Text: words, Match: event.MatchAll}
		m.do(bob, &chat.SearchMessages{Rooms: rooms, Everywhere: everywhere, Query: query, Limit: 9})
	}
	search("own words", false, lobby)
	search("secret alone", false, board)
	search("secret both", false, lobby, board)
	search("secret everywhere", true, lobby)
	m.do(bob, &chat.PublishSetting{Setting: event.Setting{Category: "rooms", ExpireType: "static", Content: "secret"}})
	admin(&chat.RecordRead{What: "log.read", Filter: "/case?withhold_room=secret", Purpose: "secret purpose"})
	admin(&chat.RecordRefusal{What: "message.remove", Rule: "H1", Reason: "secret", Request: "secret"})
	room.Name = "secret new name"
	admin(&chat.ChangeRoom{ID: board, Info: room})
	admin(&chat.SetHold{Hold: "secret hold", Info: event.HoldInfo{Reason: "secret", Rooms: []event.RoomID{board}}})
	withRooms := event.HoldInfo{Authors: []event.Principal{alice}, WithRooms: true}
	admin(&chat.SetHold{Hold: "secret matter", Info: withRooms})
	hold, _ := m.State().Holds().Hold("secret matter")
	m.do("node:n1", &chatcmd.ResolveHold{Hold: hold.Name, Revision: hold.Revision, UpTo: m.Head(),
		Custodians: holds.Fingerprint(hold.People(m.State().People()))})
	m.approved(&chat.ReleaseHold{Hold: "secret hold", Reason: "secret"})
	return m, first
}

// No format and no page has anything of a withheld room, and the case counts the messages that it selects there.
func TestWithheldRoom(t *testing.T) {
	m, first := privilegedWorld(t)
	l := newLedger(t, m.World, 0)
	l.page = true
	secrets, files := regexp.MustCompile(`secret[ a-z]*`), []event.FeedOption{{Name: "files", Value: "true"}}
	for _, k := range append(caseKinds, rsmfKind) {
		for _, test := range []struct {
			asked    compliance.Asked
			messages int
		}{
			{compliance.Asked{First: 1}, 3},
			{compliance.Asked{First: 1, SelectedOnly: true}, 3},
			{compliance.Asked{First: first, People: []string{"bob"}, WithConversations: true}, 2},
			{compliance.Asked{First: first, Rooms: []string{"Lobby", "secret new name"}}, 3},
			{compliance.Asked{First: first, People: []string{"bob"}, WithRooms: true}, 3},
			{compliance.Asked{First: first, People: []string{"bob"}, WithRooms: true, SelectedOnly: true}, 3},
			{compliance.Asked{First: first, Rooms: []string{"Lobby"}}, 0},
		} {
			test.asked.Withhold = []string{"secret name", string(m.board)}
			name := fmt.Sprintf("%s, %+v", k.Name, test.asked)
			dir, key := l.exportAs(t, k, files, test.asked, m.Head())
			top, pages := withPage(t, dir, key)
			all := append(received(t, dir), pages...)
			for _, f := range rsmfFiles(t, dir) {
				all = slices.Concat(all, f.text, f.zipped[manifestName])
			}
			if found := secrets.FindAll(all, 5); len(found) > 0 || shows(all, hashOf("secret")) {
				t.Errorf("%s reveals %q, or the hash of the file", name, found)
			}
			want := []proof.WithheldRoom{{Room: m.board, Messages: test.messages}}
			r := verified(t, top, key)
			if len(r.Findings) > 0 || !slices.Equal(r.Case.Withheld, want) || r.Said.Messages != 1 {
				t.Errorf("%s: %v, %d messages, withheld %v", name, r.Findings, r.Said.Messages, r.Case.Withheld)
			}
			if !strings.Contains(pages, fmt.Sprintf("<dt>Withheld</dt><dd><b>%d messages", test.messages)) {
				t.Errorf("%s: the cover does not count the withheld messages", name)
			}
		}
	}
}

// Withholding goes together with received and imported messages and a period, in each format.
func TestWithheldConversationsInAPeriod(t *testing.T) {
	const alice, bob = adaptertest.Alice, adaptertest.Bob
	o := newOffice(t)
	native, advice, desk := o.direct(alice, eve), o.secretRoom("canary", alice, eve), o.secretRoom("Desk", alice, bob)
	asked := compliance.Asked{First: o.Head() + 1, Since: o.State().At() + 1, People: []string{"alice"}}
	o.say(eve, native, "canary-directly")
	o.say(eve, advice, "canary-in-a-room")
	o.say(bob, desk, "got-in-a-room")
	end := o.Head()
	asked.Until, asked.WithRooms = o.State().At(), true
	o.say(eve, advice, "canary-too-late")
	imported := o.secretRoom("Direct: canary", alice, eve)
	o.importInto(o.secretRoom("Direct: alice, bob", alice, bob), bob, asked.Until, "got-imported")
	o.importInto(imported, eve, asked.Until, "canary-imported")
	asked.Withhold = []string{string(native), string(advice), string(imported)}

	l := newLedger(t, o.World, 0)
	l.page = true
	for _, format := range []struct {
		kind    *compliance.Kind
		options []event.FeedOption
	}{{&csv.Kind, nil}, {rsmfKind, nil}, {&eml.Kind, nil}, {&eml.Kind, []event.FeedOption{byRecipients}}} {
		for _, asked.SelectedOnly = range []bool{false, true} {
			name := fmt.Sprintf("%s %v, selected only: %v", format.kind.Name, format.options, asked.SelectedOnly)
			c, err := compliance.Find(t.Context(), l, asked, o.Head(), nil)
			if err != nil {
				t.Fatal(err)
			}
			last, err := c.GoByPosting(t.Context(), l, o.State(), end, o.Head())
			if err != nil {
				t.Fatal(err)
			}
			dir, key := l.write(t, format.kind, format.options, c, last)
			top, pages := withPage(t, dir, key)
			r := mustVerify(t, top, key)
			isNotOne := func(w proof.WithheldRoom) bool { return w.Messages != 1 }
			if textsIn(dir) != "got-in-a-room got-imported" || slices.ContainsFunc(r.Case.Withheld, isNotOne) {
				t.Errorf("%s: has %q, and withholds %v", name, textsIn(dir), r.Case.Withheld)
			}
			all := pages
			for file, content := range dir {
				all += string(content.Data)
				if file == proof.FileRecipients && bytes.Contains(content.Data, []byte(eve)) {
					t.Errorf("%s: the file recipients names a member of the withheld rooms", name)
				}
			}
			if strings.Contains(all, "canary") || asked.SelectedOnly && strings.Contains(all, eve.Address()) {
				t.Errorf("%s reveals a name, a text or a member of a withheld room", name)
			}
			if asked.SelectedOnly && len(r.Case.Conversations) != 1 {
				t.Errorf("%s lists the conversations %v", name, r.Case.Conversations)
			}
		}
	}
}

// Not even the pool can sign another list of withheld rooms.
func TestWithheldRoomsAreChecked(t *testing.T) {
	m, _ := privilegedWorld(t)
	l := newLedger(t, m.World, 0)
	for _, test := range []struct{ old, forged, finding string }{
		{`"messages": 3`, `"messages": 2`, "says that 2 messages of room"},
		{string(m.board), string(adaptertest.Empty), "missing"},
		{proof.Format, "parley-case/2", "does not have the fields"},
	} {
		asked := compliance.Asked{First: 1, Withhold: []string{"secret name"}}
		dir, key := l.exportAs(t, &csv.Kind, nil, asked, m.Head())
		file := dir[proof.FileProof]
		file.Data = bytes.Replace(file.Data, []byte(test.old), []byte(test.forged), 1)
		whole(t, dir)
		r, err := proof.Verify(dir, nil, key)
		if err != nil || !strings.Contains(fmt.Sprint(r.Findings), test.finding) {
			t.Errorf("%s: %v %v", test.forged, err, r.Findings)
		}
	}
}

func TestWithholdingIsRefused(t *testing.T) {
	m, _ := privilegedWorld(t)
	lobby, _ := m.State().Room(adaptertest.Lobby)
	lobby.Info.Name = "secret name"
	m.do("admin:root", &chat.CreateRoom{Info: lobby.Info})
	l := newLedger(t, m.World, 0)
	for _, test := range []struct {
		asked compliance.Asked
		want  error
	}{
		{compliance.Asked{First: 1, Withhold: []string{"nowhere"}}, named.ErrUnknown},
		{compliance.Asked{First: 1, Withhold: []string{""}}, named.ErrUnknown},
		{compliance.Asked{First: 1, Withhold: []string{"secret name"}}, named.ErrMany},
		{compliance.Asked{First: 1, Withhold: []string{"Lobby"}, Rooms: []string{"lobby"}}, chat.ErrInvalid},
	} {
		if _, err := compliance.Find(t.Context(), l, test.asked, m.Head(), nil); !errors.Is(err, test.want) {
			t.Errorf("%+v: %v", test.asked, err)
		}
	}
}

// The stored bytes of events from before format 0.3 have the name of their room.
func TestWithheldRoomWithoutSalts(t *testing.T) {
	w, marks := adaptertest.Scene()
	l := saltedLedger(t, w, 0, marks.Talk)
	asked := compliance.Asked{First: 1, Withhold: []string{string(adaptertest.Board)}}
	c, err := compliance.Find(t.Context(), l, asked, w.Head(), nil)
	if err != nil {
		t.Fatal(err)
	}
	complete := disclosure.Case{Case: c, Last: w.Head(), Size: int64(w.Head())}
	if _, err := complete.Write(t.Context(), l); err == nil || !strings.Contains(err.Error(), "--selected-only") {
		t.Errorf("a complete case: %v", err)
	}
	asked.SelectedOnly = true
	if dir, _ := l.exportAs(t, &csv.Kind, nil, asked, w.Head()); bytes.Contains(received(t, dir), []byte("friends")) {
		t.Error("the selection has the name of the room")
	}
}

// The cover counts linked files of other rooms, and does not call a placeholder address a person.
func TestCoverOfOtherRoomsFilesAndFormerAddresses(t *testing.T) {
	m, _ := privilegedWorld(t)
	bob := m.State().People().ID(adaptertest.Bob)
	alias := event.FormerAddressImported{User: event.Principal("sip:bob@old.test").Park(bob), Until: 1, ID: bob}
	same := event.FormerAddressImported{User: adaptertest.Bob.Park(bob), Until: 1, ID: bob}
	m.do("admin:root", &chat.ImportFormerAddresses{List: []event.FormerAddressImported{alias, same}})
	l := newLedger(t, m.World, 0)
	l.page = true
	asked := compliance.Asked{First: 1, People: []string{"bob"}, Rooms: []string{"Lobby"}}
	dir, key := l.exportAs(t, &csv.Kind, []event.FeedOption{{Name: "files", Value: "true"}}, asked, m.Head())
	_, pages := withPage(t, dir, key)
	if strings.Contains(pages, "parked.invalid") || !strings.Contains(pages, "<dd><bdi>bob@old.test</bdi> <span") {
		t.Errorf("the cover has the placeholder, or lacks the former address: %q",
			regexp.MustCompile("<dt>.*|.*parked.*").FindAllString(pages, -1))
	}
	if !strings.Contains(pages, "because they belong to other rooms: 1.") {
		t.Error("the cover does not count the file of the other room")
	}
}
