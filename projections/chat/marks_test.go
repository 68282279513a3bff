package chat

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/oldlog"
	"parley/internal/testutil/suite"
	"parley/internal/text/roomxml"
	"parley/log/event"
	"parley/projections/chat/internal/rules"
)

// markPool returns a pool with alice, and a room with ten messages.
func markPool(t *testing.T) (*scene, event.RoomID) { return markPoolIn(t, event.NewestFormat) }

// markPoolIn is markPool in a format.
func markPoolIn(t *testing.T, format string) (*scene, event.RoomID) {
	p := newPoolIn(t, format)
	p.must(admin, &StartNode{Version: NewestFormat()})
	p.must(admin, &CreateUser{User: user("alice"), Info: event.UserInfo{Enabled: true}})
	g := p.must(admin, &CreateCategory{Info: event.CategoryInfo{Name: "General", Allowed: []event.Principal{Everyone}, ChatHistory: true}})
	s := &scene{p, t, g.Result.Category}
	room := s.make(event.RoomInfo{Name: "Hall", Privacy: event.PrivacyOpen})
	p.must(as("alice"), &Join{Rooms: []event.RoomID{room}})
	for range 10 {
		p.must(as("alice"), &Post{Room: room, Text: "x"})
	}
	p.must(as("alice"), &Part{Rooms: []event.RoomID{room}, Reason: event.PartAsked})
	return s, room
}

// listOf returns the content of a setting with these names and values.
func listOf(pairs ...string) string {
	all := `<propertyList xmlns="http://schemas.microsoft.com/2010/12/sip/propertyList">`
	for p := range slices.Chunk(pairs, 2) {
		all += `<property name="` + p[0] + `" type="string"><value>` + p[1] + `</value></property>`
	}
	return all + "</propertyList>"
}

func (s *scene) publish(category string, instance uint64, content string) []event.Envelope {
	s.t.Helper()
	old, _ := s.s.Setting(user("alice"), category, instance)
	events, _, err := s.do(as("alice"), &PublishSetting{Setting: event.Setting{Category: category, Instance: instance, Version: old.Version, Content: content}})
	if err != nil {
		s.t.Fatal(err)
	}
	return events
}

func (s *scene) wantMark(room event.RoomID, want string) {
	s.t.Helper()
	m := s.loaded().Mark(user("alice"), room)
	if got := fmt.Sprint(m.Followed, m.Opened, m.Read, m.Skipped); got != want {
		s.t.Errorf("followed, opened, read and skipped are %s, want %s", got, want)
	}
}

func TestChangeMark(t *testing.T) {
	s, room := markPool(t)
	for _, step := range []struct {
		c      ChangeMark
		want   string
		events int
	}{
		{ChangeMark{Change: MarkRead}, "false true 0 []", 1},
		{ChangeMark{Change: MarkRead, Read: 6, Skipped: []uint64{5, 2, 2, 9}}, "false true 6 [2 5]", 1},
		{ChangeMark{Change: MarkFollow}, "true true 6 [2 5]", 1},
		{ChangeMark{Change: MarkFollow}, "true true 6 [2 5]", 0},
		{ChangeMark{Change: MarkRead, Read: 1}, "true true 6 [2 5]", 0},
		{ChangeMark{Change: MarkRead, Read: 3}, "true true 6 [5]", 1},
		{ChangeMark{Change: MarkRead, Read: 1 << 63}, "true true 10 []", 1},
		{ChangeMark{Change: MarkForget}, "true false 0 []", 1},
		{ChangeMark{Change: MarkUnfollow}, "false false 0 []", 1},
	} {
		step.c.Room = room
		before := s.s.Clone()
		events, _, err := s.do(as("alice"), &step.c)
		if err != nil || len(events) != step.events {
			t.Fatalf("%+v: %d events, %v", step.c, len(events), err)
		}
		s.wantMark(room, step.want)
		for _, e := range events {
			if marked := MarkedBy(&e, before, s.s); !slices.Equal(marked, []event.RoomID{room}) {
				t.Errorf("%+v: %T marks %v", step.c, e.Event, marked)
			}
		}
	}
	s.checkRows()
	if s.s.state.MarkTable.Len()+s.s.state.SettingTable.Len() != 0 {
		t.Error("an empty mark is kept")
	}
}

// What version 0.2 stored is read as it read it, with its hash, and is there after the format is raised.
func TestMarksOfVersion02(t *testing.T) {
	s, room := markPoolIn(t, oldlog.Format02)
	alice, url := user("alice"), RoomURI(testDomain, room)
	gone := s.make(event.RoomInfo{Name: "Gone", Privacy: event.PrivacyOpen})
	s.publish(roomxml.Read, 7, listOf("msgid", "4")) // the room comes with the next one
	s.publish(roomxml.Follow, 7, listOf("URL", strings.ToUpper(url)))
	s.wantMark(room, "true true 4 []")
	s.publish(roomxml.Read, roomxml.Instance(string(room)), listOf("url", url, "msgid", "8", "skipped", "3 x"))
	s.publish(roomxml.Read, 7, listOf("msgid", "5"))
	s.wantMark(room, "true true 8 [3]")
	before := s.s.Clone()
	following := s.publish(roomxml.Follow, 9, listOf("url", RoomURI(testDomain, gone)))[0]
	if marked := MarkedBy(&following, before, s.s); !slices.Equal(marked, []event.RoomID{gone}) {
		t.Errorf("the setting marks %v", marked)
	}
	s.must(admin, &RemoveRoom{ID: gone})

	old := s.loaded() // as version 0.2 has it
	old.state.MarkTable = NewState().state.MarkTable
	for _, p := range slices.Collect(old.Settings(alice)) {
		old.state.SettingTable.Set(&PublishedSetting{Setting: p.Setting, User: p.User, PublishedAt: p.PublishedAt})
	}
	if old.state.SettingTable.Len() != 4 || old.Hash() != s.s.Hash() {
		t.Errorf("%d settings, or the hash is not that of version 0.2", old.state.SettingTable.Len())
	}

	s.raiseTo(event.PreviousFormat)
	s.wantMark(room, "true true 8 [3]")
	s.wantMark(gone, "false false 0 []")
	s.must(as("alice"), &ChangeMark{Room: room, Change: MarkRead, Read: 9})
	if p, _ := s.s.Setting(alice, roomxml.Read, 7); rules.Count(s.s.Settings(alice)) != 2 || p.Version != 3 || !p.Outdated {
		t.Errorf("only the settings of the SIP client should be left: %+v", slices.Collect(s.s.Settings(alice)))
	}
	s.must(admin, &RemoveRoom{ID: room})
	if s.checkRows(); s.loaded().state.MarkTable.Len()+s.s.state.SettingTable.Len() != 0 {
		t.Error("marks or settings outlive their room")
	}
}

func TestMarksGoWithTheirUser(t *testing.T) {
	s, room := markPool(t)
	s.publish(roomxml.Follow, 7, listOf("url", RoomURI(testDomain, room)))
	s.must(admin, &RemoveUser{User: user("alice")})
	if s.checkRows(); s.loaded().state.MarkTable.Len()+s.s.state.SettingTable.Len() != 0 {
		t.Error("marks or settings outlive their user")
	}
}

// A setting that cannot be read is named once and kept, and changes nothing.
func TestUnreadableSettings(t *testing.T) {
	for _, format := range []string{oldlog.Format02, event.NewestFormat} {
		s, room := markPoolIn(t, format)
		url, instance := RoomURI(testDomain, room), roomxml.Instance(string(room))
		all := [][2]string{{roomxml.Read, "<propertyList"}, {roomxml.Follow, ""}, {roomxml.Read, listOf("url", url, "msgid", "-1")},
			{roomxml.Read, listOf("url", url, "msgid", "11")}, {roomxml.Read, listOf("url", url, "msgid", strings.Repeat("9", 30))},
			{roomxml.Follow, listOf("url", RoomURI(testDomain, benchRoom(1)))}, {roomxml.Follow, listOf("url", RoomURI("fabrikam.test", room))},
			{SignInSetting, "{"}, {SignInSetting, `{"sha256":"00","proof":"x","expires":1e99}`}}
		for i, bad := range all {
			for _, want := range []int{1, 0} {
				before := s.s.Clone()
				if got := NewlyUnreadable(s.publish(bad[0], instance+uint64(i), bad[1]), before, s.s); len(got) != want {
					t.Errorf("%s is named %d times, want %d", bad, len(got), want)
				}
			}
		}
		s.wantMark(room, "false false 0 []")
		s.must(as("alice"), asSetting(cookieSignIn(1)))
		s.publish(roomxml.Read, instance+uint64(len(all)), listOf("url", url, "msgid", "2"))
		s.wantMark(room, "false true 2 []")
		if n := rules.Count(s.loaded().Unreadable()); n != len(all) || rules.Count(s.s.SignIns(user("alice"))) != 1 {
			t.Errorf("%d of %d are kept", n, len(all))
		}
	}
}

// Messages that were in view after the read position stay read, until the user marks them as unread.
func TestSeenMessages(t *testing.T) {
	s, room := markPool(t)
	for _, step := range []struct {
		change ChangeMark
		want   string // read, skipped, seen and rewinds
	}{
		{ChangeMark{Change: MarkRead, Read: 2, Seen: []uint64{8, 1, 5, 5, 11}}, "2 [] [5 8] 0"},
		{ChangeMark{Change: MarkRead, Read: 2, Seen: []uint64{7}}, "2 [] [5 7 8] 0"},
		{ChangeMark{Change: MarkRead, Read: 5, Skipped: []uint64{4, 5}}, "5 [4] [7 8] 0"}, // another device
		{ChangeMark{Change: MarkUnread, Read: 8}, "5 [4] [7 8] 0"},
		{ChangeMark{Change: MarkUnread, Read: 7}, "5 [4] [7] 1"},
		{ChangeMark{Change: MarkUnread, Read: 3}, "3 [] [] 2"},
		{ChangeMark{Change: MarkRead, Seen: []uint64{9}}, "3 [] [9] 2"},
		{ChangeMark{Change: MarkLeave}, "10 [] [] 2"},
	} {
		step.change.Room = room
		s.must(as("alice"), &step.change)
		m := s.loaded().Mark(user("alice"), room)
		if got := fmt.Sprint(m.Read, m.Skipped, m.Seen, m.Rewinds); got != step.want {
			t.Errorf("after %+v: %s, want %s", step.change, got, step.want)
		}
	}
}

func TestLimitsOfMarks(t *testing.T) {
	s, _ := markPool(t)
	alice := event.Meta{By: user("alice")}
	for i := range MaxMarks + 1 {
		fold(t, s.s, event.Meta{Room: benchRoom(i)}, &event.RoomCreated{Info: event.RoomInfo{Name: fmt.Sprint(i), Category: s.cat, Privacy: event.PrivacyOpen}})
		if i < MaxMarks {
			fold(t, s.s, alice, &event.Marked{ForRoom: benchRoom(i), Opened: true, Followed: i < MaxFollowed})
		}
	}
	s.now = s.s.At()
	last := benchRoom(MaxMarks)
	for _, c := range []Command{&ChangeMark{Room: last, Change: MarkFollow},
		&PublishSetting{Setting: event.Setting{Category: roomxml.Follow, Content: listOf("url", RoomURI(testDomain, last))}}} {
		if _, _, err := s.do(as("alice"), c); err == nil || !strings.Contains(err.Error(), "follows 5000 rooms, which is the maximum") {
			t.Errorf("%T: %v", c, err)
		}
	}
	s.must(as("alice"), &ChangeMark{Room: last, Change: MarkRead})
	s.must(as("alice"), cookieSignIn(1))
	s.publish("gcFilterSetting", 1, "")
	for i, want := range map[int]bool{0: true, MaxFollowed: false, MaxFollowed + MaxMarks/100 - 1: false, MaxFollowed + MaxMarks/100: true, MaxMarks: true} {
		if s.s.Mark(alice.By, benchRoom(i)).Opened != want {
			t.Errorf("mark %d: kept is not %t", i, want)
		}
	}
}

// Tokens at their limit leave room for browsers, and one for a removed room gives way.
func TestTokensKeepNobodyOut(t *testing.T) {
	s, room := markPoolIn(t, oldlog.Format02)
	for i := range uint64(MaxBotTokens) {
		s.must(as("alice"), asSetting(&SignIn{ID: SignInIDOf(i), SHA256: make([]byte, 32), Room: room}))
	}
	s.must(as("alice"), asSetting(cookieSignIn(5000)))
	s.raiseTo(event.PreviousFormat)
	token := &SignIn{ID: SignInIDOf(5001), Door: event.DoorBot, SHA256: make([]byte, 32), Room: s.make(event.RoomInfo{Name: "Next", Privacy: event.PrivacyOpen})}
	_, _, err := s.do(as("alice"), token)
	wantCode(t, err, CodeTooLarge)
	s.must(admin, &RemoveRoom{ID: room})
	s.must(as("alice"), token)
}

// BenchmarkMarks reports the heap of 150,000 users with 16 marks each, and the time to remove a room of them.
func BenchmarkMarks(b *testing.B) {
	users := suite.Size(1500, 150_000)
	s := scale{users: users, groups: 2, rooms: benchRooms}.build(b)
	before := liveHeap()
	for u := range users {
		for i := range 16 {
			fold(b, s, event.Meta{By: benchUser(u)}, &event.Marked{ForRoom: benchRoomOf(u, i), Opened: true, Read: 1})
		}
	}
	heap := liveHeap() - before
	for b.Loop() {
		fold(b, s.Clone(), event.Meta{Room: benchRoom(7)}, &event.RoomRemoved{})
	}
	b.ReportMetric(float64(heap)/float64(s.state.MarkTable.Len()), "B/mark")
}
