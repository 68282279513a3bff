package culling

import (
	"slices"
	"strings"
	"testing"

	"parley/log/event"
)

func TestRowOfAnEditNamesItsFirstVersion(t *testing.T) {
	edit := &event.Envelope{Offset: 50, At: 1_500_000_000, Meta: event.Meta{By: "sip:ann@d.test", Room: "r"},
		Event: &event.Posted{MessageID: 8, Replaces: event.Replaced{MessageID: 7}}}
	_, row := Rows{Plan: &Plan{}, Guard: strings.TrimSpace}.Of(edit, "Desk", nil)
	if want := []string{"1970-01-01 00:00:01", "ann@d.test", "Desk", "r", "8", "7", "50"}; !slices.Equal(row, want) {
		t.Errorf("%q, want %q", row, want)
	}
}

func TestRowSaysThatARoomWithoutANameIsADirectConversation(t *testing.T) {
	post := &event.Envelope{Event: &event.Posted{MessageID: 8}}
	file, row := Rows{Plan: &Plan{}, Guard: strings.TrimSpace}.Of(post, "", nil)
	if got := row[slices.Index(Header(file), "room_name")]; got != "(direct conversation)" {
		t.Errorf("the room is called %q", got)
	}
}
