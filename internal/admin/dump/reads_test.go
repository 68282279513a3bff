package dump

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"parley/log/event"
)

// list is a log whose events have the time of their offset.
type list []event.Envelope

func (l list) Read(from event.Offset, most int) ([]event.Envelope, error) {
	rest := l[min(int(from)-1, len(l)):]
	return rest[:min(most, len(rest))], nil
}
func (l list) WaitFor(ctx context.Context, _ event.Offset) error { return ctx.Err() }
func (l list) At(t event.Time) (event.Offset, error) {
	return event.Offset(max(0, min(int(t), len(l)))), nil
}

// Who read a room: also those who entered it before the time of the question, until they left or their node was lost.
func TestReadersOfARoom(t *testing.T) {
	const other = "0aa0a000-0000-4000-8000-0000000000ff"
	var l list
	for _, e := range []struct {
		by   event.Principal
		room event.RoomID
		node event.NodeID
		event.Event
	}{
		{"node:n1", "", "", &event.PoolFormed{Domain: "d.test"}},
		{"admin:ann", room, "", &event.RoomCreated{Info: event.RoomInfo{Name: "Board"}}},
		{"admin:ann", other, "", &event.RoomCreated{Info: event.RoomInfo{Name: "Other"}}},
		{"admin:ann", "", "", &event.FeedSet{Feed: "old"}},
		{"admin:ann", "", "", &event.FeedSet{Feed: "f"}},
		{"admin:ann", "", "", &event.FeedRemoved{Feed: "old"}},
		{"sip:carol@d.test", room, "n1", &event.Joined{Endpoint: "pc"}},
		{"sip:carol@d.test", other, "n1", &event.Joined{Endpoint: "pc"}},
		{"sip:dave@d.test", room, "n2", &event.Joined{Endpoint: "pc"}},
		{"sip:erin@d.test", room, "n2", &event.Joined{Endpoint: "pc"}},
		{"sip:erin@d.test", room, "n2", &event.Parted{Endpoint: "pc"}},
		{"sip:dave@d.test", room, "", &event.Posted{MessageID: 1}}, // 12
		{"node:n2", "", "n1", &event.NodeLost{}},
		{"sip:frank@d.test", room, "", &event.FileDownloaded{}},
		{"node:n2", "", "n2", &event.NodeStarted{Incarnation: 1}},
	} {
		o := event.Offset(len(l) + 1)
		l = append(l, event.Envelope{Offset: o, At: event.Time(o), Meta: event.Meta{By: e.by, Room: e.room, Node: e.node}, Event: e.Event})
	}
	const at12 = "5 feed_set admin:ann, 7 joined sip:carol@d.test, 9 joined sip:dave@d.test"
	for _, c := range []struct {
		q    Query
		want string
	}{
		{Query{Since: 12, Rooms: []string{"Board"}}, at12 + ", 13 parted sip:carol@d.test, 14 file_downloaded sip:frank@d.test, 15 parted sip:dave@d.test"},
		{Query{From: 12, To: 12, Rooms: []string{"Board"}}, at12},
		{Query{Since: 14, Rooms: []string{"Board"}, Users: []string{"carol", "dave"}}, "9 joined sip:dave@d.test, 15 parted sip:dave@d.test"},
		{Query{Since: 99, Rooms: []string{"Board"}}, "5 feed_set admin:ann"},
		{Query{Rooms: []string{"Other"}}, "4 feed_set admin:ann, 5 feed_set admin:ann, 8 joined sip:carol@d.test, 13 parted sip:carol@d.test"},
	} {
		c.q.Reads = true
		var got []string
		err := Run(t.Context(), l, event.Offset(len(l)), c.q, func(line []byte) error {
			var e struct {
				Offset   int
				Kind, By string
			}
			err := json.Unmarshal(line, &e)
			got = append(got, fmt.Sprint(e.Offset, " ", e.Kind, " ", e.By))
			return err
		})
		if text := strings.Join(got, ", "); err != nil || text != c.want {
			t.Errorf("%+v: %v\n%s, want\n%s", c.q, err, text, c.want)
		}
	}
}

func TestAuditorsQuestions(t *testing.T) {
	const other = "0aa0a000-0000-4000-8000-0000000000ff"
	var l list
	for _, e := range []struct {
		by   event.Principal
		room event.RoomID
		event.Event
	}{
		{"node:n1", "", &event.PoolFormed{Domain: "d.test"}},
		{"admin:ann", "", &event.AdminRead{Filter: "/log/events"}}, // no room exists
		{"admin:Yvonne", room, &event.RoomCreated{Info: event.RoomInfo{Name: "Board"}}},
		{"admin:Yvonne", other, &event.RoomCreated{Info: event.RoomInfo{Name: "Other"}}},
		{"sip:bob@d.test", room, &event.Posted{MessageID: 1}},
		{"admin:ann", "", &event.AdminRead{Filter: "/case?room=Other"}}, // it states no scope
		{"admin:ann", "", &event.AdminRead{Disclosed: &event.Disclosure{Messages: true, Rooms: []event.RoomID{other}}}},
		{"admin:ann", "", &event.FeedSet{Feed: "f", Info: event.FeedInfo{Rooms: []event.RoomID{room}}}},
		{"admin:ann", "", &event.FeedSet{Feed: "g", Info: event.FeedInfo{Rooms: []event.RoomID{other}}}},
		{"admin:Yvonne", room, &event.MessageImported{Author: "sip:carol@d.test", PostedAt: 4}},
		{"admin:Yvonne", room, &event.MessageImported{Author: "sip:carol@d.test", PostedAt: 2}},
	} {
		o := event.Offset(len(l) + 1)
		l = append(l, event.Envelope{Offset: o, At: event.Time(o), Meta: event.Meta{By: e.by, Room: e.room}, Event: e.Event})
	}
	for _, c := range []struct {
		q    Query
		want string
	}{
		{Query{Reads: true, Rooms: []string{"Board"}}, "[6 8]"},
		{Query{Reads: true, Rooms: []string{"Other"}}, "[6 7 9]"},
		{Query{Since: 3, Until: 5}, "[3 4 5 10]"},
		{Query{Since: 3, Until: 5, Users: []string{"carol"}}, "[10]"},
		{Query{Since: 3, Until: 5, Kinds: []string{"posted"}}, "[5]"},
		{Query{Users: []string{"yvonne", "bob"}}, "[3 4 5 10 11]"},
		{Query{Rooms: []string{"other", "board"}}, "[3 4 5 10 11]"},
	} {
		var got []int
		err := Run(t.Context(), l, event.Offset(len(l)), c.q, func(line []byte) error {
			var o int
			_, err := fmt.Sscanf(string(line), `{"offset":%d`, &o)
			got = append(got, o)
			return err
		})
		if err != nil || fmt.Sprint(got) != c.want {
			t.Errorf("%+v: %v %v, want %s", c.q, got, err, c.want)
		}
	}
}

// The text that replaces a message is a message, for a feed as for a dump of the same kinds.
func TestFeedOfReplacementsIsAReader(t *testing.T) {
	for kind, want := range map[string]bool{"posted": true, "messages_removed": true, "joined": false} {
		set := &event.Envelope{Event: &event.FeedSet{Info: event.FeedInfo{Kinds: []string{kind}}}}
		dump, err := Prepare(t.Context(), list{}, 0, Query{Kinds: []string{kind}})
		if err != nil {
			t.Fatal(err)
		}
		if ofFeed, ofDump := newReaders().read(set, nil), dump.Disclosure().Messages; ofFeed != want || ofDump != want {
			t.Errorf("%s has messages in a feed: %v; in a dump: %v", kind, ofFeed, ofDump)
		}
	}
}
