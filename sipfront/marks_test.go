package sipfront_test

import (
	"encoding/xml"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/internal/text/roomxml"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/presence"
	"parley/sipfront/siptest"
)

type publication struct {
	Name     string `xml:"name,attr"`
	Instance int    `xml:"instance,attr"`
	Version  int    `xml:"version,attr"`
	Content  string `xml:",innerxml"`
}

// self returns the publications that a client is sent, and the size of the document.
func self(t *testing.T, c *siptest.Client) ([]publication, int) {
	t.Helper()
	m := c.Do(siptest.Request{Method: "SUBSCRIBE", Headers: []string{"Event: vnd-microsoft-roaming-self", "Supported: ms-piggyback-first-notify"}})
	check(t, c)
	var doc struct {
		All []publication `xml:"categories>category"`
	}
	if err := xml.Unmarshal(m.Body, &doc); err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(doc.All, func(p publication) bool { return !presence.Kept(p.Name) }), len(m.Body)
}

func (p publication) publish(t *testing.T, c *siptest.Client, more string, status int) string {
	t.Helper()
	m := c.Do(siptest.Request{Method: "SERVICE", Headers: []string{"Content-Type: application/msrtc-category-publish+xml"},
		Body: []byte(strings.ReplaceAll(publish(p.Instance, p.Version, p.Content, more), "roomSetting", p.Name))})
	if m == nil || m.Status() != status {
		t.Fatalf("%+v: want %d, got %v", p, status, m)
	}
	return string(m.Body)
}

func (p *pool) asAlice(c chat.Command) {
	if _, err := p.run(chat.Origin{By: aliceURI, Node: "n1"}, c); err != nil {
		p.t.Fatal(err)
	}
}

// A SIP client sees, changes and removes the marks of the page, and gets back what else it has published.
func TestMarksAreShared(t *testing.T) {
	s := serve(t, nil)
	_, room, _ := chat.ParseRoomURI(lobby)
	s.must(&chat.ImportMessages{Room: room, Source: "test", Messages: []chat.ImportedMessage{
		{ID: 1, Author: aliceURI, PostedAt: 1, Text: "1"}, {ID: 2, Author: aliceURI, PostedAt: 2, Text: "2"}, {ID: 3, Author: aliceURI, PostedAt: 3, Text: "3"}}})
	want := func(want string) {
		t.Helper()
		if m := s.State().Mark(aliceURI, room); fmt.Sprint(m.Followed, m.Opened, m.Read, m.Skipped) != want {
			t.Errorf("%+v, want %s", m, want)
		}
	}
	s.asAlice(&chat.ChangeMark{Room: room, Change: chat.MarkFollow})
	s.asAlice(&chat.ChangeMark{Room: room, Change: chat.MarkRead, Read: 1, Skipped: []uint64{1}})
	a := s.client("alice", epid("e1"))
	all, _ := self(t, a)
	if len(all) != 2 || all[1].Content != roomxml.New(roomxml.Read, lobby, "Lobby", 1, []uint64{1}) {
		t.Fatalf("%+v", all)
	}
	follow, read := all[0], all[1]
	own := func(id uint64, skipped ...uint64) string {
		return strings.Replace(roomxml.New(roomxml.Read, lobby, "Mine", id, skipped), "<property ", `<property name="colour"><value>red</value></property><property `, 1)
	}
	read.Content = own(2)
	read.publish(t, a, "", 200)
	want("true true 2 [1]")
	if all, _ = self(t, a); len(all) != 2 || all[1].Content != own(2) || all[1].Version != read.Version+1 {
		t.Errorf("%+v", all)
	}

	s.asAlice(&chat.ChangeMark{Room: room, Change: chat.MarkRead, Read: 3, Skipped: []uint64{2}})
	if all, _ = self(t, a); len(all) != 2 || all[1].Content != own(3, 2) {
		t.Errorf("%+v", all)
	}
	read.Version++
	if fault := read.publish(t, a, "", 409); !strings.Contains(fault, fmt.Sprintf(`curVersion="%d"`, all[1].Version)) {
		t.Errorf("%s", fault)
	}

	follow.publish(t, a, ` expires="0"`, 200)
	want("false true 3 [2]")
	all[1].publish(t, a, ` expires="0"`, 200)
	want("false false 0 []")
	publication{roomxml.Follow, 7, 0, roomxml.New(roomxml.Follow, lobby, "Mine", 0, nil)}.publish(t, a, "", 200)
	want("true false 0 []")
	s.asAlice(&chat.ChangeMark{Room: room, Change: chat.MarkUnfollow})
	if all, _ = self(t, a); len(all) != 0 {
		t.Errorf("%+v", all)
	}
}

// Thousands of marks leave the document small, and crowd out neither followed rooms nor what the client has published.
func TestManyMarks(t *testing.T) {
	s := serve(t, nil)
	a := s.client("alice", epid("e1"))
	mine := roomxml.New(roomxml.Read, lobby, "Mine", 0, nil)
	publication{roomxml.Read, 7, 0, mine}.publish(t, a, "", 200)
	s.asAlice(&chat.PublishSetting{Setting: event.Setting{Category: roomxml.Read, Instance: 8, Content: "<broken"}})
	for i := range 2000 {
		room := s.must(&chat.CreateRoom{Info: event.RoomInfo{Name: fmt.Sprint("Deal ", i), Category: "00000000-0000-4000-8000-000000000001", Privacy: event.PrivacyOpen}})
		s.asAlice(&chat.ChangeMark{Room: room.Result.Room, Change: chat.MarkRead})
		if i == 0 {
			s.asAlice(&chat.ChangeMark{Room: room.Result.Room, Change: chat.MarkFollow})
		}
	}
	all, size := self(t, a)
	if size > 256<<10 {
		t.Errorf("%d bytes", size)
	}
	for _, want := range []string{mine, "&lt;broken", ">Deal 0<", ">Deal 1999<"} {
		if !strings.Contains(fmt.Sprint(all), want) {
			t.Errorf("%s is missing", want)
		}
	}
	publication{"gcFilterSetting", 1, 0, "<x/>"}.publish(t, a, "", 200)
}
