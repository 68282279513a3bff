package proof_test

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"parley/compliance/proof"
	"parley/internal/testutil/oldlog"
	"parley/log/event"
	"parley/projections/chat"
)

// Each log is made by the real rules with one part switched off, and is properly signed. The maker must not say that the wall
// held, and the verifier must find the breach by itself when the pool signs that it did.
func TestPlantedBreaches(t *testing.T) {
	claim := func(side event.Side, room event.RoomID) []event.Claim {
		return []event.Claim{{Wall: deals, Side: side, Rooms: list(room)}}
	}
	// A role without effect: Rita was a member before the room went to Banking.
	inert := func(by event.Principal, c chat.Command) func(bank) {
		return func(b bank) {
			b.must(olivia, &chat.ChooseSide{Wall: deals, Side: event.SideB, Rooms: list(shared)})
			b.must(bea, &chat.Join{Rooms: list(shared)})
			b.must(bea, &chat.Post{Room: shared, Text: "hello"})
			b.unwalled(rita, &chat.Join{Rooms: list(shared)})
			b.unwalled(by, c)
		}
	}
	unseen := func(c func(bank) chat.Command) func(bank) {
		return func(b bank) { b.must(olivia, c(b), b.without(event.KindParted)) }
	}
	first := chat.Target{Subject: event.Subject{MessageID: 1, MessageOffset: 1, PostedAt: 1}, Seen: 1 << 40}
	for _, c := range []struct {
		name  string
		wall  func(bank) []func([]event.Draft) []event.Draft // changes the decision that sets it
		plant func(bank)
		want  string
	}{
		{name: "a new wall gives no room a side", want: `room "Shared": both sides are or were in it, and it is not frozen`,
			wall: func(b bank) []func([]event.Draft) []event.Draft { return list(b.without(event.KindRoomsSided)) }},
		{name: "a new wall gives a room of both to one side", want: `room "Shared": it was recorded as a room of side A, but both sides could read it`,
			wall: func(bank) []func([]event.Draft) []event.Draft {
				return list(edit(func(_ *event.Meta, v *event.RoomsSided) { v.Claims[len(v.Claims)-1].Side = event.SideA }))
			}},
		{name: "a new wall leaves sessions", want: `room "Shared": bea@contoso.test (side B) still has a session, and it is frozen`,
			wall: func(b bank) []func([]event.Draft) []event.Draft { return list(b.without(event.KindParted)) }},
		{name: "a room for both sides", want: `room "New": a change of the room gave it both sides`, plant: func(b bank) {
			b.unwalled(olivia, &chat.CreateRoom{Info: event.RoomInfo{Name: "New", Category: general}, Access: members(ravi, ben)})
		}},
		{name: "one side after the other", want: `room "Vacant": it was recorded as a room of side B, but both sides could read it`, plant: func(b bank) {
			b.must(olivia, b.room(vacant, nil, members(rita)...), b.without(event.KindRoomsSided))
			b.must(olivia, b.room(vacant, nil, event.Access{Principal: rita}))
			b.must(olivia, b.room(vacant, nil, members(bea)...))
		}},
		{name: "both sides come by the directory", want: `room "Vacant": both sides are or were in it`, plant: func(b bank) {
			b.must(olivia, b.group(equities, list(nora), nil), b.without(event.KindRoomsSided))
			b.must(olivia, b.group(equities, nil, list(nora)))
			b.unwalled(olivia, b.account(nora, func(c *chat.ChangeUser) { c.Info.Unit = mergers }))
		}},
		{name: "a room changes its side", want: `room "Deal": it is a room of side B, and was recorded as a room of side A`, plant: func(b bank) {
			b.must(olivia, &chat.ChooseSide{Wall: deals, Side: event.SideA, Rooms: list(shared)}, edit(func(_ *event.Meta, v *event.RoomsSided) { v.Claims = claim(event.SideA, deal) }))
		}},
		{name: "a room is frozen to change its side", want: `room "Deal": it is a room of side B, and was recorded as frozen`, plant: func(b bank) {
			b.commit(draft(olivia, deal, &event.RoomsSided{Claims: claim(event.SideBoth, deal)}))
		}},
		{name: "a frozen room thaws without an officer", want: `room "Shared": it is frozen, and was recorded as a room of side A`, plant: func(b bank) {
			b.must(olivia, &chat.ChooseSide{Wall: deals, Side: event.SideA, Rooms: list(shared)}, edit(func(_ *event.Meta, v *event.RoomsSided) { v.Chosen = false }))
		}},
		{name: "an exemption ends without freezing", want: `room "Town hall": both sides are or were in it, and it is not frozen`, plant: func(b bank) {
			b.must(olivia, wallOfDeals(), b.without(event.KindRoomsSided))
		}},
		{name: "the wall gets other sides", want: "the barrier got other sides", plant: func(b bank) {
			b.must(olivia, wallOfDeals(townHall, vacant), edit(func(_ *event.Meta, v *event.WallSet) { v.Info.A = nora }))
		}},
		{name: "a role across", want: `room "Deal": a change of the room brought in ravi@contoso.test (side A), and it is a room of side B`, plant: func(b bank) {
			b.unwalled(olivia, b.room(deal, nil, event.Access{Principal: event.GroupPrincipal(equities), Role: event.RoleManager}))
		}},
		{name: "a room is opened", want: `room "Deal": a change of the room brought in ravi@contoso.test (side A) and 1 more`, plant: func(b bank) {
			b.unwalled(olivia, b.room(deal, func(i *event.RoomInfo) { i.Privacy = event.PrivacyOpen }))
		}},
		{name: "an open room is moved", want: `room "CANARY forum": a change of the room brought in bea@contoso.test (side B) and 1 more`, plant: func(b bank) {
			b.unwalled(olivia, b.room(forum, func(i *event.RoomInfo) { i.Category = general }))
		}},
		{name: "a direct conversation", want: `a change of the room gave it both sides`, plant: func(b bank) { b.unwalled(rita, &chat.OpenDirect{With: list(ben)}) }},
		{name: "a join", want: "rita@contoso.test (side A) joined, and it is a room of side B", plant: inert(bea, &chat.ReadHistory{Room: shared, Last: 1})},
		{name: "a post", want: "rita@contoso.test (side A) posted", plant: inert(rita, &chat.Post{Room: shared, Text: "x"})},
		{name: "a read", want: "rita@contoso.test (side A) read the history", plant: inert(rita, &chat.ReadHistory{Room: shared, Last: 1})},
		{name: "a download", want: "rita@contoso.test (side A) downloaded a file", plant: inert(rita, &chat.DownloadFile{Room: shared, File: guid[event.FileID](1)})},
		{name: "an upload", want: "rita@contoso.test (side A) uploaded a file", plant: inert(rita, &chat.UploadFile{Room: shared, Size: 1, SHA256: make([]byte, 32)})},
		{name: "a reaction", want: "rita@contoso.test (side A) reacted", plant: inert(rita, &chat.React{Room: shared, To: first, Emoji: "👍"})},
		{name: "a pin", want: "rita@contoso.test (side A) pinned", plant: inert(rita, &chat.SetPin{Room: shared, To: first})},
		{name: "a hit of a search", want: `room "Deal": rita@contoso.test (side A) searched the messages`, plant: func(b bank) {
			b.must(rita, &chat.SearchMessages{Rooms: list(notes), Query: event.Query{Text: "merger"}, Limit: 1},
				edit(func(_ *event.Meta, v *event.MessageSearched) { v.Shown = list(event.Hit{Room: deal, MessageID: 1}) }))
		}},
		{name: "a read in a frozen room", want: "bea@contoso.test (side B) read the history, and it is frozen", plant: func(b bank) { b.unwalled(bea, &chat.ReadHistory{Room: shared, Last: 1}) }},
		{name: "a session outlives a group", want: `room "Deal": nora@contoso.test (side A) still has a session`,
			plant: unseen(func(b bank) chat.Command { return b.group(research, list(nora), nil) })},
		{name: "a session outlives a nested group", want: `room "Deal": nora@contoso.test (side A) still has a session`, plant: func(b bank) {
			b.must(olivia, &chat.CreateGroup{ID: guid[event.GroupID](3), Info: event.GroupInfo{Name: "Interns"}, Members: list(nora)})
			b.must(olivia, b.group(equities, list(event.GroupPrincipal(guid[event.GroupID](3))), nil), b.without(event.KindParted))
		}},
		{name: "a session outlives the move of a unit", want: `room "Notes": nora@contoso.test (side B) still has a session`,
			plant: unseen(func(bank) chat.Command {
				return &chat.ChangeUnit{ID: backOffice, Info: event.UnitInfo{Name: "Back office", Parent: mergers}}
			})},
		{name: "a session of somebody on both sides", want: `room "Notes": rita@contoso.test (both sides) still has a session`,
			plant: unseen(func(b bank) chat.Command { return b.account(rita, func(c *chat.ChangeUser) { c.Info.Unit = mergers }) })},
		{name: "a session outlives a rename", want: `room "Deal": norah@contoso.test (side A) still has a session`, plant: func(b bank) {
			b.append(draft(olivia, "", &event.UserRenamed{User: nora, To: user("norah"), Info: event.UserInfo{Enabled: true}}),
				draft(olivia, "", &event.GroupChanged{Group: research, Added: list(user("norah"))}))
		}},
		{name: "a rename takes somebody off their side", want: `room "Shared": rita2@contoso.test (side A) read the history`, plant: func(b bank) {
			b.must(olivia, b.account(rita, func(c *chat.ChangeUser) { c.To = user("rita2") }))
			b.unwalled(user("rita2"), &chat.ReadHistory{Room: shared, Last: 1})
		}},
		{name: "a session outlives a crossing", want: `room "Deal": rita@contoso.test (side A) still has a session`, plant: func(b bank) {
			b.cross(rita, deal)
			b.must(rita, &chat.Join{Rooms: list(deal)})
			b.must(olivia, &chat.EndCrossing{Room: deal, User: rita}, b.without(event.KindParted))
		}},
		{name: "a crossing is used after its end", want: `room "Deal": rita@contoso.test (side A) read the history`, plant: func(b bank) {
			b.cross(rita, deal)
			b.now += 24 * hour
			b.unwalled(rita, &chat.ReadHistory{Room: deal, Last: 1})
		}},
		{name: "a session outlives the time of a crossing", want: `room "Deal": rita@contoso.test (side A) still has a session`, plant: func(b bank) {
			b.cross(rita, deal)
			b.must(rita, &chat.Join{Rooms: list(deal)})
			b.now += 24 * hour
			b.unwalled(olivia, &chat.RecordRead{What: "log.read"})
		}},
		{name: "a crossing without approval", want: `room "Deal": a change of the room brought in rita@contoso.test`, plant: func(b bank) {
			b.must(olivia, &chat.AskCrossing{Room: deal, User: rita, Until: b.now + hour, Reason: "why"})
			b.must(oscar, &chat.ApproveCrossing{Room: deal, User: rita}, b.without(event.KindCrossingApproved))
		}},
		{name: "a crossing that nobody asked for", want: "but nobody had asked for it", plant: func(b bank) { b.append(draft(oscar, deal, &event.CrossingApproved{User: rita})) }},
		{name: "a crossing approved by its applicant", want: "approved by admin:olivia, but that is its applicant", plant: func(b bank) {
			b.must(olivia, &chat.AskCrossing{Room: deal, User: rita, Until: b.now + hour, Reason: "why"})
			b.must(oscar, &chat.ApproveCrossing{Room: deal, User: rita}, edit(func(m *event.Meta, _ *event.CrossingApproved) { m.By = olivia }))
		}},
		{name: "a crossing approved by its applicant under a new address", want: "approved by sip:norah@contoso.test, but that is its applicant", plant: func(b bank) {
			b.must(nora, &chat.AskCrossing{Room: deal, User: rita, Until: b.now + hour, Reason: "why"})
			b.must(olivia, b.account(nora, func(c *chat.ChangeUser) { c.To = user("norah") }))
			b.must(oscar, &chat.ApproveCrossing{Room: deal, User: rita}, edit(func(m *event.Meta, _ *event.CrossingApproved) { m.By = user("norah") }))
		}},
		{name: "a crossing approved by who crosses", want: "but that is the person who crosses", plant: func(b bank) {
			b.must(olivia, &chat.AskCrossing{Room: deal, User: rita, Until: b.now + hour, Reason: "why"})
			b.must(oscar, &chat.ApproveCrossing{Room: deal, User: rita}, edit(func(m *event.Meta, _ *event.CrossingApproved) { m.By = rita }))
		}},
		{name: "a crossing for another room", want: `room "Shared": rita@contoso.test (side A) joined`, plant: func(b bank) {
			b.cross(rita, deal)
			inert(bea, &chat.ReadHistory{Room: shared, Last: 1})(b)
		}},
		{name: "a crossing for another person", want: `room "Deal": a change of the room brought in ravi@contoso.test`, plant: func(b bank) {
			b.must(olivia, &chat.AskCrossing{Room: deal, User: rita, Until: b.now + hour, Reason: "why"})
			b.must(oscar, &chat.ApproveCrossing{Room: deal, User: rita}, edit(func(_ *event.Meta, v *event.RoomChanged) { v.Access = members(ravi) }))
		}},
		{name: "a crossing for another wall", want: `room "Deal": a change of the room brought in rita@contoso.test`, plant: func(b bank) {
			b.must(olivia, &chat.AskCrossing{Room: deal, User: rita, Until: b.now + hour, Reason: "why"},
				edit(func(_ *event.Meta, v *event.CrossingAsked) { v.Walls = list(guid[event.WallID](2)) }))
			b.commit(draft(oscar, deal, &event.CrossingApproved{User: rita}))
			b.unwalled(olivia, b.room(deal, nil, members(rita)...))
		}},
		{name: "history of the other side", want: `room "Notes": a message of ben@contoso.test (side B) was imported`, plant: func(b bank) { b.unwalled(olivia, history(notes, 1, ben)) }},
		{name: "history under an earlier address", want: `room "Notes": a message of benno@contoso.test (side B) was imported`, plant: func(b bank) {
			b.must(olivia, b.account(ben, func(c *chat.ChangeUser) { c.To = user("benno") }))
			b.unwalled(olivia, history(notes, 1, ben))
		}},
		{name: "history gives a room no side", want: `room "Vacant": it was recorded as a room of side A, but both sides could read it`, plant: func(b bank) {
			b.must(olivia, history(vacant, 1, ben), b.without(event.KindRoomsSided))
			b.must(olivia, b.room(vacant, nil, members(rita)...))
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := newBank(t)
			if c.wall != nil {
				b.must(olivia, wallOfDeals(townHall), c.wall(b)...)
			} else {
				b.must(olivia, wallOfDeals(townHall))
				if r := b.verify(b.prove(deals, event.Period{})); len(r.Findings) > 0 {
					t.Fatalf("before the breach: %v\n%s", r.Findings, r.WallReport)
				}
				c.plant(b)
			}
			dir := b.prove(deals, event.Period{})
			said := string(dir[proof.FileReport].Data)
			if !strings.HasPrefix(said, "NOT HELD") || !strings.Contains(said, c.want) || !bytes.Contains(dir[proof.FileProof].Data, []byte(`"held": false`)) {
				t.Fatalf("want %s in:\n%s", c.want, said)
			}
			if r := b.verify(dir); len(r.Findings) != 1 || r.Wall.Held || r.WallReport != said {
				t.Errorf("an honest report: %v", r.Findings)
			}
			replace(t, dir, proof.FileProof, `"held": false`, `"held": true`)
			replace(t, dir, proof.FileReport, `NOT HELD`, `HELD`)
			b.resign(dir)
			if r := b.verify(dir); r.Wall == nil || r.Wall.Held || !strings.Contains(r.WallReport, c.want) || !strings.Contains(fmt.Sprint(r.Findings), "did not hold") {
				t.Errorf("a report that lies: %v", r.Findings)
			}
		})
	}
}

// replace changes what matches a pattern in a file.
func replace(t *testing.T, dir fstest.MapFS, name, pattern, with string) {
	t.Helper()
	changed := regexp.MustCompile(pattern).ReplaceAll(dir[name].Data, []byte(with))
	if bytes.Equal(changed, dir[name].Data) {
		t.Fatalf("%s has no %s", name, pattern)
	}
	dir[name] = &fstest.MapFile{Data: changed}
}

// quarter lets all happen that a report lists.
func (b bank) quarter() {
	b.must(olivia, &chat.SetPolicy{Scope: "global", Info: event.PolicyInfo{Enabled: true, Description: "SECRET policy"}, Create: true})
	b.must(olivia, wallOfDeals(townHall))
	b.must(oscar, &chat.ChooseSide{Wall: deals, Side: event.SideB, Rooms: list(shared)})
	b.cross(rita, deal)
	b.must(rita, &chat.Join{Rooms: list(deal)})
	b.must(rita, &chat.Post{Room: deal, Text: "SECRET answer", Story: true, Title: "SECRET title"})
	b.must(rita, &chat.SearchMessages{Rooms: list(deal), Query: event.Query{Text: "SECRET words"}, Limit: 1})
	b.must(olivia, b.room(deal, func(i *event.RoomInfo) { i.Topic, i.Description = "SECRET topic", "SECRET description" }))
	b.must(olivia, history(deal, 10, ben))
	b.now += 48 * hour
	b.must(olivia, b.group(equities, nil, list(ravi)))
	b.must(olivia, b.account(ravi, func(c *chat.ChangeUser) { c.Info.Unit = mergers }))
	b.must(rita, &chat.RecordRead{What: "message.read", Filter: "SECRET filter", Purpose: "SECRET purpose", Shown: &[]event.Hit{{Room: deal, MessageID: 1}, {Room: notes, MessageID: 1}}})
	b.must(nora, &chat.RecordRead{What: "log.read"})
	b.must(olivia, wallOfDeals())
	b.must(nora, &chat.ReadHistory{Room: deal, Last: 1})
}

// A stored report passes only if the verifier writes the same text.
func TestFirstFormOfAReportListsReadsInTheOrderOfTheHits(t *testing.T) {
	names := map[event.RoomID]string{deal: "Deal", shared: "Shared"}
	for _, rooms := range [][]event.RoomID{{deal, shared}, {shared, deal}} {
		b := newBank(t)
		b.must(olivia, wallOfDeals(townHall))
		hits := list(event.Hit{Room: rooms[0], MessageID: 1}, event.Hit{Room: rooms[1], MessageID: 1})
		b.must(rita, &chat.RecordRead{What: "message.read", Shown: &hits})
		report := b.reportIn("parley-wall/1", deals).WallReport
		lines := fmt.Sprintf(`across the wall, room %q.*\n.*across the wall, room %q`, names[rooms[0]], names[rooms[1]])
		if !regexp.MustCompile(lines).MatchString(report) {
			t.Errorf("want %s in:\n%s", lines, report)
		}
	}
}

func TestFirstFormOfAReport(t *testing.T) {
	b := newBank(t)
	b.quarter()
	dir := b.prove(deals, event.Period{})
	const want = `HELD: wall "Deals", from 2026-03-02 09:34:00 UTC to 2026-03-04 09:48:00 UTC
No room was readable by both sides, except for the crossings and exemptions below.

Wall 00000000-0000-4000-8000-000000000001 of the pool contoso.test, set by admin:olivia at 2026-03-02 09:34:00 UTC
Side A: group "Research". At the end, accounts: 1, rooms: 2
Side B: unit "Banking". At the end, accounts: 3, rooms: 2
Joins, posts, reads, searches, files, reactions and pins of their people that were checked: 3

Crossings: 1
  rita@contoso.test (side A) in room "Deal", from 2026-03-02 09:37:00 UTC to 2026-03-03 09:35:00 UTC (expired); asked for by admin:olivia, approved by admin:oscar

Exemptions: 1
  room "Town hall", from 2026-03-02 09:34:00 UTC to 2026-03-04 09:47:00 UTC (ended by admin:olivia); granted by admin:olivia

Frozen rooms, which neither side could read: 2
  room "Shared", from 2026-03-02 09:34:00 UTC to 2026-03-02 09:35:00 UTC (given to side B by admin:oscar)
  room "Town hall", from 2026-03-04 09:47:00 UTC to the end of the period

People who came to a side after they had used a room of the other, or a frozen one: 1
  ravi@contoso.test: came to side B at 2026-03-04 09:44:00 UTC, after room "Notes"

People who came to a side or left one: 1
  ravi@contoso.test: from side A to no side at 2026-03-04 09:43:00 UTC; from no side to side B at 2026-03-04 09:44:00 UTC

Recorded reads by administrators who were on a side, which a wall does not stop: 2
  rita@contoso.test (side A): message.read, at 2026-03-04 09:45:00 UTC
  rita@contoso.test (side A): got messages from across the wall, room "Deal", at 2026-03-04 09:45:00 UTC

This is about rooms while the wall was in force. It does not show what was said before, what people on no side
have passed on, or what people who changed sides remember.
The proof has no messages. Of each event since the pool began, it tells who did what, when and in which room.
`
	if got := b.reportIn("parley-wall/1", deals).WallReport; got != want {
		t.Errorf("the report is:\n%s", got)
	}
	if r := b.verify(dir); len(r.Findings) > 0 {
		t.Error(r.Findings)
	}
	for name, f := range dir {
		data := f.Data
		if slices.Contains(list("report.txt", "index.html", "labels"), name) { // the newest report names Nora's rooms
			data = bytes.ReplaceAll(data, []byte("CANARY forum"), nil)
		}
		if found := regexp.MustCompile(`(SECRET|CANARY) \w+`).Find(data); found != nil {
			t.Errorf("%s has %q", name, found)
		}
	}
}

// Whoever manages the directory can carry a secret across a wall without a breach. The report names each way.
func TestReportNamesWhoCameAndLeft(t *testing.T) {
	newbie := user("newbie")
	hire := func(b bank, who event.Principal) {
		b.must(olivia, &chat.CreateUser{User: who, Info: event.UserInfo{Enabled: true}})
	}
	visit := func(b bank, who event.Principal, room event.RoomID) {
		b.must(olivia, b.room(room, nil, members(who)...))
		b.must(who, &chat.Join{Rooms: list(room)})
		b.must(olivia, b.room(room, nil, event.Access{Principal: who}))
	}
	enlist := func(b bank, who event.Principal) { b.must(olivia, b.group(research, list(who), nil)) }
	const came = "from no side to side A at T"
	for _, c := range []struct {
		name, carried, moves string
		do                   func(bank)
	}{
		{"a newcomer", "", "newbie: " + came, func(b bank) {
			hire(b, newbie)
			visit(b, newbie, notes)
			visit(b, newbie, townHall)
			visit(b, newbie, vacant)
			enlist(b, newbie)
		}},
		{"from a room of the other side", `newbie: came to side A at T, after room "Deal"`, "newbie: " + came, func(b bank) {
			hire(b, newbie)
			visit(b, newbie, deal)
			enlist(b, newbie)
		}},
		{"from a room that is removed, and before the wall", `nora: came to side A at T, after room "Deal"`, "nora: " + came, func(b bank) {
			b.must(olivia, &chat.RemoveRoom{ID: deal})
			enlist(b, nora)
		}},
		{"an administrator", `newbie: came to side A at T, after room "Deal"`, "newbie: " + came, func(b bank) {
			hire(b, newbie)
			b.must(newbie, &chat.RecordRead{What: "message.read", Shown: &[]event.Hit{{Room: deal, MessageID: 1}}})
			enlist(b, newbie)
		}},
		{"off the side for a while", `ravi: came to side A at T, after room "Deal"`, "ravi: from side A to no side at T; " + came, func(b bank) {
			b.must(olivia, b.group(equities, nil, list(ravi)))
			visit(b, ravi, deal)
			enlist(b, ravi)
		}},
		{"removed", "", "ravi: left side A at T, when the account was removed", func(b bank) { b.must(olivia, &chat.RemoveUser{User: ravi}) }},
		{"made again to visit", `ravi: came to side A at T, after room "Deal"`, "ravi: left side A at T, when the account was removed; with a new account, " + came, func(b bank) {
			b.must(olivia, &chat.RemoveUser{User: ravi})
			hire(b, ravi)
			visit(b, ravi, deal)
			enlist(b, ravi)
		}},
		{"made again on the other side", `ben: came to side A at T, after room "Deal"`, "ben: left side B at T, when the account was removed; with a new account, " + came, func(b bank) {
			b.must(olivia, &chat.RemoveUser{User: ben})
			hire(b, ben)
			enlist(b, ben)
		}},
		{"under another address", `newbie: came to side A at T, after room "Deal"`, "ben: from side B to no side at T; as newbie " + came, func(b bank) {
			b.must(olivia, b.account(ben, func(c *chat.ChangeUser) { c.Info.Unit = "" }))
			b.must(olivia, b.account(ben, func(c *chat.ChangeUser) { c.To = newbie }))
			enlist(b, newbie)
		}},
	} {
		b := newBank(t)
		b.must(olivia, wallOfDeals(townHall))
		c.do(b)
		r := b.verify(b.prove(deals, event.Period{}))
		said := strings.ReplaceAll(regexp.MustCompile(`2026\S+ \S+ UTC`).ReplaceAllString(r.WallReport, "T"), "@contoso.test", "")
		carried := "none"
		if c.carried != "" {
			carried = "1\n  " + c.carried
		}
		if want := "or a frozen one: " + carried + "\n\nPeople who came to a side or left one: 1\n  " + c.moves + "\n"; len(r.Findings) > 0 || !strings.Contains(said, want) {
			t.Errorf("%s: %v, want %s in:\n%s", c.name, r.Findings, want, said)
		}
	}
}

// Events from before format 0.3 have topics, and the report says so. They have no messages either.
func TestWallAfterAnUpgrade(t *testing.T) {
	b := bank{newPool(t, oldlog.Format02)}
	b.must(olivia, &chat.CreateCategory{ID: guid[event.CategoryID](9), Info: event.CategoryInfo{Name: "Old", Allowed: list(event.Everyone), ChatHistory: true}})
	b.must(olivia, &chat.CreateRoom{ID: guid[event.RoomID](9), Info: event.RoomInfo{Name: "Old room", Category: guid[event.CategoryID](9), Privacy: event.PrivacyOpen, Topic: "an old topic"}})
	b.must(olivia, &chat.CreateUser{User: user("old"), Info: event.UserInfo{Enabled: true}})
	for _, c := range []chat.Command{&chat.Join{Rooms: list(guid[event.RoomID](9))}, &chat.Post{Room: guid[event.RoomID](9), Text: "SECRET old"},
		&chat.SearchMessages{Rooms: list(guid[event.RoomID](9)), Query: event.Query{Text: "SECRET old"}, Limit: 1}} {
		b.must(user("old"), c)
	}
	b.must(olivia, history(guid[event.RoomID](9), 5, ben))
	old := len(b.log) + 1 // the first rise of the format has no salt either
	b.upgrade()
	b.found()
	b.quarter()
	dir := b.prove(deals, event.Period{})
	r := b.verify(dir)
	if len(r.Findings) > 0 || r.Unsalted != old || !strings.Contains(r.WallReport, fmt.Sprint(old, " of these events are from before format 0.3")) ||
		!strings.Contains(r.WallReport, `room "Old room", from`) || !bytes.Contains(dir[proof.FileEntries].Data, []byte("an old topic")) {
		t.Errorf("%v, %d old events\n%s", r.Findings, old, r.WallReport)
	}
	for name, f := range dir {
		if bytes.Contains(f.Data, []byte("SECRET")) {
			t.Errorf("%s has a text", name)
		}
	}
}

// A change of a proof is found, also if the pool signs it.
func TestAlteredProofOfAWall(t *testing.T) {
	b := newBank(t)
	b.quarter()
	until := b.now
	b.unwalled(bea, &chat.ReadHistory{Room: townHall, Last: 1})
	b.must(nora, &chat.ReadHistory{Room: deal, Last: 1})
	sound, breached := b.prove(deals, event.Period{Until: until}), b.prove(deals, event.Period{})
	if r := b.verify(sound); len(r.Findings) > 0 {
		t.Fatal(r.Findings)
	}
	entries := func(leave func(o int, e logged) bool) *fstest.MapFile {
		var out bytes.Buffer
		for i, e := range b.log[:len(b.log)-1] {
			if !leave(i+1, e) {
				b.check(proof.WriteRecord(&out, e.at, e.stored))
			}
		}
		return &fstest.MapFile{Data: out.Bytes()}
	}
	for _, c := range []struct {
		name   string
		change func(fstest.MapFS)
		want   string
	}{
		{"the statement", func(d fstest.MapFS) {
			replace(t, d, proof.FileReport, ", except for the crossings and exemptions below", "")
		}, "report.txt: is not the file that the pool signed: line 2"},
		{"no crossings", func(d fstest.MapFS) {
			replace(t, d, proof.FileReport, `Crossings: 1\n.*`, "Crossings: none")
		}, `must be "Crossings: 1"`},
		{"no exemptions", func(d fstest.MapFS) { replace(t, d, proof.FileReport, `Exemptions: 1\n.*`, "Exemptions: none") }, `must be "Exemptions: 1"`},
		{"a cut report", func(d fstest.MapFS) { replace(t, d, proof.FileReport, `(?s)People who.*`, "") },
			"report.txt: is not the"},
		{"a longer report", func(d fstest.MapFS) { replace(t, d, proof.FileReport, `$`, "\nAll is well") }, "it must end with line"},
		{"the period in the report", func(d fstest.MapFS) { replace(t, d, proof.FileReport, `"Deals", from 2026`, `"Deals", from 2025`) }, "line 1 must be"},
		{"a later end", func(d fstest.MapFS) { replace(t, d, proof.FileProof, `"until": \d+`, `"until": 0`) }, "the events must end with the first one after the period"},
		{"an earlier end", func(d fstest.MapFS) {
			replace(t, d, proof.FileProof, `"until": \d+`, fmt.Sprint(`"until": `, int64(until-hour)))
		}, "the events must end with"},
		{"a later start", func(d fstest.MapFS) {
			replace(t, d, proof.FileProof, `"since": 0`, fmt.Sprint(`"since": `, int64(until)))
		}, "report.txt: does not say"},
		{"the answer", func(d fstest.MapFS) { replace(t, d, proof.FileProof, `"held": true`, `"held": false`) }, "proof.json: does not say"},
		{"old events", func(d fstest.MapFS) {
			replace(t, d, proof.FileProof, `"held": true`, "\"held\": true,\n    \"unsalted_events\": 1")
		}, "proof.json: does not say"},
		{"another wall", func(d fstest.MapFS) { replace(t, d, proof.FileProof, string(deals), guid[string](2)) }, "was not in force"},
		{"the events of a later breach", func(d fstest.MapFS) {
			d[proof.FileProof], d[proof.FileEntries] = breached[proof.FileProof], breached[proof.FileEntries]
		}, "barrier did not hold"},
		{"an event is left out", func(d fstest.MapFS) {
			d[proof.FileEntries] = entries(func(_ int, e logged) bool { return e.kind == event.KindCrossingApproved })
		}, "entries: ends with event"},
		{"the first events are left out", func(d fstest.MapFS) { replace(t, d, proof.FileProof, `"first": 1`, `"first": 2`) }, "does not have the fields"},
		{"an event is changed", func(d fstest.MapFS) { replace(t, d, proof.FileEntries, "admin:oscar", "admin:oskar") }, "are not those of the log"},
		{"a name is changed", func(d fstest.MapFS) { replace(t, d, "labels", "Town hall", "Town ball") }, "labels: this is not the content"},
		{"no labels", func(d fstest.MapFS) { d["labels"] = new(fstest.MapFile) }, "which says who may chat"},
		{"one label too many", func(d fstest.MapFS) {
			var more bytes.Buffer
			b.check(proof.WriteText(&more, 1<<20, []byte("x")))
			d["labels"] = &fstest.MapFile{Data: append(bytes.Clone(d["labels"].Data), more.Bytes()...)}
		}, "labels: has more than the report needs"},
		{"no report", func(d fstest.MapFS) { delete(d, proof.FileReport) }, "report.txt: is missing"},
		{"another file", func(d fstest.MapFS) { d["summary.txt"] = new(fstest.MapFile) }, "summary.txt: does not belong"},
	} {
		dir := maps.Clone(sound)
		dir[proof.FileCheckpoint] = &fstest.MapFile{Data: sound[proof.FileCheckpoint].Data}
		c.change(dir)
		if len(b.verify(dir).Findings) == 0 {
			t.Errorf("%s: no finding", c.name)
		}
		if b.resign(dir); !strings.Contains(fmt.Sprint(b.verify(dir).Findings), c.want) {
			t.Errorf("%s, signed: %v, want %s", c.name, b.verify(dir).Findings, c.want)
		}
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 300 { // the events are followed before they are known to be signed
		dir, name := maps.Clone(sound), list(proof.FileEntries, proof.FileEntries, "labels")[random.IntN(3)]
		dir[name] = &fstest.MapFile{Data: bytes.Clone(dir[name].Data)}
		at := random.IntN(len(dir[name].Data))
		if dir[name].Data[at] ^= 1 << random.IntN(8); len(b.verify(dir).Findings) == 0 {
			t.Errorf("byte %d of %s can be changed", at, name)
		}
	}
	unsigned := maps.Clone(sound)
	unsigned[proof.FileCheckpoint] = &fstest.MapFile{Data: b.checkpoint()}
	if f := b.verify(unsigned).Findings; !strings.Contains(fmt.Sprint(f), "lacks the pool's signature of the report") {
		t.Error(f)
	}
	if replace(t, sound, proof.FileReport, "\n", "\r\n"); len(b.verify(sound).Findings) > 0 {
		t.Error("other line ends are a finding")
	}
}

func TestPeriodOfAWall(t *testing.T) {
	b := newBank(t)
	before, kept, size := b.now, b.checkpoint(), int64(len(b.log))
	b.must(olivia, wallOfDeals(townHall))
	b.unwalled(rita, &chat.ReadHistory{Room: shared, Last: 1})
	read := b.now
	b.cross(rita, deal)
	b.must(olivia, &chat.EndCrossing{Room: deal, User: rita})
	quiet := b.now + 1
	b.now += hour
	b.must(olivia, b.group(research, list(nora), nil), b.without(event.KindParted))
	stays := b.now
	b.now += hour
	b.must(olivia, &chat.RemoveWall{ID: deals})
	removed := b.now
	b.must(rita, &chat.ReadHistory{Room: shared, Last: 1})
	for _, c := range []struct {
		period event.Period
		want   string
	}{
		{event.Period{Until: read - 1}, `^HELD`},
		{event.Period{Since: read, Until: read}, `^NOT HELD(?s:.*)Breaches: 1\n`},
		{event.Period{Since: quiet, Until: stays - 1}, `^HELD(?s:.*)Breaches before the period: 1\.(?s:.*)Crossings: none`},
		{event.Period{Since: stays + 1, Until: stays + 2}, `^NOT HELD(?s:.*)nora@contoso.test \(side A\) still has a session`}, // no event is in it
		{event.Period{Until: b.now + hour}, `^NOT HELD.* to ` + removed.UTC().Format("2006-01-02 15:04:05") + `(?s:.*)Removed by admin:olivia(?s:.*)Breaches: 2\n`},
	} {
		if r := b.verify(b.prove(deals, c.period)); !regexp.MustCompile(c.want).MatchString(r.WallReport) {
			t.Errorf("%v: want %s: %v\n%s", c.period, c.want, r.Findings, r.WallReport)
		}
	}
	for _, period := range []event.Period{{Until: before}, {Since: removed + 1}} {
		if _, err := b.write(deals, period, 0); err == nil {
			t.Errorf("%v: a proof of a time without the wall", period)
		}
	}
	for _, earlier := range []int64{size, 0} {
		dir, err := b.write(deals, event.Period{Until: read - 1}, earlier)
		b.check(err)
		r, err := proof.Verify(dir, kept, b.key)
		if err != nil || (len(r.Findings) == 0) != (earlier != 0) {
			t.Errorf("continuing a checkpoint of %d events: %v, %v", earlier, r.Findings, err)
		}
	}
}

// The report says for which parts of the period it does not vouch: those without the wall, and those that a restore has lost.
func TestWhatAReportDoesNotCover(t *testing.T) {
	b := newBank(t)
	b.commit(draft("node:n1", "", &event.PoolRecovered{After: b.now - hour}))
	b.must(olivia, wallOfDeals())
	kept := b.now
	b.now += hour
	b.commit(draft("node:n1", "", &event.PoolRecovered{After: kept}))
	back := b.now
	b.must(olivia, &chat.RemoveWall{ID: deals})
	const lost = "from 09:33:00 to 10:33:00. The pool was then restored or recovered, and any events in between are lost."
	for period, want := range map[event.Period]string{
		{}:                                    lost,
		{Until: kept + 1}:                     lost,
		{Since: kept + 1, Until: back - 1}:    lost,
		{Since: back + 1}:                     "",
		{Since: kept - hour}:                  lost + "from 08:33:00, as was asked for, until this barrier was set.",
		{Since: back + 1, Until: back + hour}: "from the removal of this barrier to 11:33:00, as was asked for.",
	} {
		r, got := b.verify(b.prove(deals, period)), ""
		for _, line := range regexp.MustCompile(`NOT COVERED: (.*)`).FindAllStringSubmatch(r.WallReport, -1) {
			got += strings.NewReplacer("2026-03-02 ", "", " UTC", "").Replace(line[1])
		}
		if len(r.Findings) > 0 || got != want || len(r.WallGaps) != strings.Count(want, lost) {
			t.Errorf("%v: %v, %q, want %q", period, r.Findings, got, want)
		}
		if len(r.WallNotInForce) != strings.Count(want, "as was asked for") {
			t.Errorf("%v: not in force in %v, want %q", period, r.WallNotInForce, want)
		}
	}
}

// The pool ends a crossing with its next decision. It is no breach if a period begins in between, or the pool is restored.
func TestCrossingEndsWithTheNextDecision(t *testing.T) {
	b := newBank(t)
	b.must(olivia, wallOfDeals())
	b.cross(rita, deal)
	b.must(rita, &chat.Join{Rooms: list(deal)})
	x, _ := b.state.Crossing(deal, rita)
	b.now = x.Until + hour
	b.commit(draft("node:n1", "", &event.PoolRecovered{Kept: list[event.NodeID]("n1")}))
	b.must(olivia, &chat.EndCrossings{})
	if r := b.verify(b.prove(deals, event.Period{Since: x.Until + 1})); len(r.Findings) > 0 || !strings.Contains(r.WallReport, "Crossings: none") {
		t.Errorf("%v\n%s", r.Findings, r.WallReport)
	}
}

// An event of a later version may decide who can read, so nothing can be said.
func TestWallWithALaterEvent(t *testing.T) {
	b := newBank(t)
	b.must(olivia, wallOfDeals())
	e := logged{at: b.now, stored: []byte{0x10, 0xff, 0x7f}}
	head, err := event.ParseHead(event.Offset(len(b.log)+1), e.at, e.stored)
	b.check(err)
	b.hash(head.Envelope, e)
	if r := b.verify(b.prove(deals, event.Period{})); !r.TooOld || r.Wall != nil {
		t.Error(r.Findings)
	}
}

// An administrator on a side who only asks about people has read nothing.
func TestQuestionsWithoutMessagesInTheReportOfAWall(t *testing.T) {
	b := newBank(t)
	b.quarter()
	for _, c := range []*chat.RecordRead{{What: "wall.read"}, {What: "wall.change", Shown: new([]event.Hit)}, {What: "log.read", OnlyRoom: deal, Shown: new([]event.Hit)}, {What: "log.read"}} {
		b.must(rita, c)
	}
	r := b.reportIn("parley-wall/1", deals)
	if !strings.Contains(r.WallReport, "which a wall does not stop: 3\n") || !strings.Contains(r.WallReport, "(side A): log.read, at ") {
		t.Errorf("%v\n%s", r.Findings, r.WallReport)
	}
}
