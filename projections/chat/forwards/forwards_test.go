package forwards

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"parley/log/event"
)

const someRoom = "0aa0a000-0000-4000-8000-00000000000f"

func TestTargets(t *testing.T) {
	link := func(id int) string { return fmt.Sprintf("https://chat.test/#%s/%d", someRoom, id) }
	for name, c := range map[string]struct {
		message event.ChatMessage
		want    string
	}{
		"plain":            {event.ChatMessage{Text: "see " + link(7) + ", and " + link(3) + " " + link(7)}, "[7 3]"},
		"another host":     {event.ChatMessage{Text: "HTTP://n2.test:8443#" + someRoom + "/7"}, "[7]"},
		"without a scheme": {event.ChatMessage{Text: "www.chat.test/#" + someRoom + "/7"}, "[7]"},
		"label":            {event.ChatMessage{Text: "[this](" + link(7) + ")"}, "[7]"},
		"text first":       {event.ChatMessage{Title: link(1), Text: link(2)}, "[2 1]"},
		"listed":           {event.ChatMessage{Links: []event.Link{{Kind: event.LinkURL, URI: link(7)}}}, "[7]"},
		"RTF":              {event.ChatMessage{RTF: `{\rtf1{\field{\*\fldinst HYPERLINK "` + link(7) + `"}}}`}, "[7]"},
		"code":             {event.ChatMessage{Text: "`" + link(7) + "`"}, "[]"},
		"no message":       {event.ChatMessage{Text: link(0) + " " + link(7) + "/8 " + link(7) + "x"}, "[]"},
		"another page":     {event.ChatMessage{Text: "https://chat.test/admin#" + someRoom + "/7"}, "[]"},
	} {
		var ids []uint64
		for _, target := range Targets(&c.message) {
			ids = append(ids, target.ID)
		}
		if got := fmt.Sprint(ids); got != c.want {
			t.Errorf("%s: the targets are %s, want %s", name, got, c.want)
		}
	}
	var many strings.Builder
	for id := range 2 * MaxTargets {
		many.WriteString(link(id+1) + " ")
	}
	if first := FirstTargets(&event.ChatMessage{Text: many.String()}); len(first) != MaxTargets || first[0].ID != 1 {
		t.Errorf("the first targets are %v", first)
	}
}

// posting is a message whose id is its offset.
func posting(id uint64) event.Posting {
	return event.Posting{MessageRef: event.MessageRef{MessageID: id, Offset: event.Offset(id)}, By: "sip:ann@x", At: 1}
}

func (t *Table) forward(room event.RoomID, id uint64, toRoom event.RoomID, toID uint64) {
	t.Record(nil, &event.Forward{Room: room, Message: posting(id),
		Originals: []event.Original{{Room: toRoom, MessageID: toID, Versions: []event.Posting{posting(toID)}}}})
}

func (t *Table) follow(room event.RoomID, offset event.Offset, e event.Event) {
	t.Follow(nil, &event.Envelope{Offset: offset, Meta: event.Meta{Room: room}, Event: e})
}

// keptIn returns the ranges that a hold on the room "held" keeps in a room.
func (t *Table) keptIn(room event.RoomID) (ranges [][2]event.Offset) {
	direct := func(room event.RoomID) []event.Keep {
		return map[event.RoomID][]event.Keep{"held": {{Hold: "Inquiry"}}}[room]
	}
	for _, keep := range t.Keeps(room, direct) {
		ranges = append(ranges, [2]event.Offset{keep.First, keep.Last})
	}
	return ranges
}

func TestHoldsFollowForwardsInACircle(t *testing.T) {
	table := New(1, 2)
	table.forward("b", 20, "a", 10)
	table.forward("free", 25, "a", 11)
	table.forward("held", 30, "b", 20)
	table.follow("a", 40, &event.Posted{MessageID: 40, Replaces: event.Replaced{MessageID: 10}})
	table.forward("a", 40, "b", 20) // the edit links back
	wanted := map[event.RoomID][][2]event.Offset{"a": {{10, 10}, {40, 40}}, "b": {{20, 20}}, "free": nil}
	for room, want := range wanted {
		if got := table.keptIn(room); !reflect.DeepEqual(got, want) {
			t.Errorf("the hold keeps %v in room %s, want %v", got, room, want)
		}
	}

	before := table.Copy()
	table.follow("held", 50, &event.MessagesRemoved{Messages: []event.MessageRef{posting(30).MessageRef}})
	if got := table.keptIn("a"); got != nil || before.keptIn("a") == nil {
		t.Errorf("without the held forward the circle keeps %v, and the copy %v", got, before.keptIn("a"))
	}
	table.follow("a", 60, &event.RoomRemoved{})
	if links, versions := table.links.Len()+table.byTarget.Len(), table.versions.Len(); links+versions > 0 {
		t.Errorf("%d links and %d versions outlive their rooms", links, versions)
	}
}

func TestManyOriginalsShareFewKeeps(t *testing.T) {
	table := New(1, 2)
	const originals, far = 3 * maxKeeps, 1 << 20
	for i := range uint64(originals) {
		table.forward("held", 2*far+i, "a", 2*i+1)
	}
	table.forward("held", 3*far, "a", far)
	kept := table.keptIn("a")
	last := len(kept) - 1
	if len(kept) != maxKeeps || kept[0][0] != 1 || kept[last-1][1] != 2*originals-1 || kept[last][0] != far {
		t.Errorf("there are %d ranges, which begin with %v and end with %v", len(kept), kept[0], kept[last-1:])
	}
}

func TestAnOriginalCanBeImportedAfterItsForward(t *testing.T) {
	table := New(1, 2)
	table.Record(nil, &event.Forward{Room: "held", Message: posting(5), Imported: true,
		Originals: []event.Original{{Room: "a", MessageID: 7}, {Room: "a", MessageID: 8}}})
	table.follow("a", 7, &event.MessageImported{MessageID: 7})
	table.follow("a", 8, &event.Posted{MessageID: 8}) // a new message is not the one that was meant
	if got, want := table.keptIn("a"), [][2]event.Offset{{7, 7}}; !reflect.DeepEqual(got, want) {
		t.Errorf("the hold keeps %v, want %v", got, want)
	}
}
