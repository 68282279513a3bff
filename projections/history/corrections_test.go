package history_test

import (
	"context"
	"fmt"
	"math"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/log/event"
	"parley/projections/history"
	"parley/projections/projectionstest"
)

// The history has all versions of a message, and each one knows the newest. Removals concern single versions, and what was replaced
// does not come back.
func TestCorrections(t *testing.T) {
	l := projectionstest.NewLog(t)
	say := func(id uint64, text string, unlogged bool, replaces event.Replaced) event.Draft {
		return event.Draft{Meta: event.Meta{By: "sip:a@x", Room: "r"}, Event: &event.Posted{MessageID: id, Text: text, Unlogged: unlogged, Replaces: replaces}}
	}
	text := func(h *history.History, first, last uint64) string {
		t.Helper()
		ms, err := h.Messages("r", first, last)
		if err != nil {
			t.Fatal(err)
		}
		out := ""
		for _, m := range ms {
			out += fmt.Sprint(" ", m.ID, m.Text)
			if m.Newest != 0 {
				out += fmt.Sprint(">", m.Newest)
			}
		}
		for _, m := range history.Current(ms) {
			out += fmt.Sprint(" =", m.ID)
		}
		return out
	}
	none, first := event.Replaced{}, event.Replaced{MessageID: 1, Offset: 1}
	gone := func(m ...event.MessageRef) event.Draft { return removal("r", event.MessagesRemoved{Messages: m}) }
	_, h, run := open(t, vfs.NewMem(), l)
	for i, s := range []struct {
		add  []event.Draft
		want string
	}{
		{[]event.Draft{say(1, "a", false, none), say(2, "b", false, none), say(3, "c", false, first)}, " 1a>3 2b 3c =2 =3"},
		{[]event.Draft{say(4, "d", false, event.Replaced{MessageID: 3, Offset: 3, First: 1})}, " 1a>4 2b 3c>4 4d =2 =4"},
		{[]event.Draft{say(5, "", true, event.Replaced{MessageID: 2, Offset: 2, Withdrawn: true})}, " 1a>4 2b>5 3c>4 4d =4"}, // the history is off
		{[]event.Draft{gone(event.MessageRef{MessageID: 4, Offset: 4})}, " 1a>4 2b>5 3c>4"},
		{[]event.Draft{gone(event.MessageRef{MessageID: 1, Offset: 1})}, " 2b>5 3c>4"},
	} {
		last := l.Add(s.add...)
		projectionstest.Wait(t, run, last)
		if got := h.Timeline().LastRewrite(); got != last {
			t.Errorf("after step %d: the last rewrite is event %d, want %d", i, got, last)
		}
		if got := text(h, 0, math.MaxUint64); got != s.want {
			t.Errorf("after step %d: %s, want %s", i, got, s.want)
		}
	}
	if got := text(h, 3, 3); got != " 3c>4" {
		t.Errorf("a version alone: %s", got)
	}
	if err := run.Rebuild(context.Background(), nil); err != nil {
		t.Fatal(err)
	}
	if got := text(h, 0, math.MaxUint64); got != " 2b>5 3c>4" {
		t.Errorf("rebuilt: %s", got)
	}
}
