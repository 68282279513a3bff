package display

import (
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

const bob = event.Principal("sip:bob@contoso.test")

var nine = event.Time(time.Date(2026, 3, 1, 9, 0, 0, 0, time.UTC).UnixNano())

func TestMessagesInWords(t *testing.T) {
	const bobs = "the message of bob@contoso.test"
	const first, later = bobs + " from 2026-03-01 09:00:00 UTC", bobs + " from 2026-03-01 09:00:07 UTC"
	c := Context{References: References{
		1: {By: bob, At: nine, Quote: "newest"},
		4: {By: bob, At: nine, Rank: 2},
		6: {By: bob, At: nine, Rank: 12},
		2: {By: bob, At: nine, Quote: `a": [b`, Previous: "Buy\n500"},
	}}
	edit := func(first uint64) event.Replaced {
		return event.Replaced{MessageID: 5, First: first, At: nine + event.Time(7*time.Second)}
	}
	deletion := edit(2)
	deletion.Withdrawn = true
	for _, test := range []struct {
		m    history.Message
		want string
	}{
		{history.Message{Text: "a", Replaces: edit(0)}, "[Edited " + later + "]\n  | a"},
		{history.Message{Text: "a", Replaces: edit(1)}, "[Edited " + first + "]\n  | a"},
		{history.Message{Text: "a", Replaces: edit(2), Alert: true},
			"[High importance] [Edited " + first + ` "Buy 500"]` + "\n  | a"},
		{history.Message{Story: true, Title: "t", Text: "a", Replaces: edit(1)}, "[Edited " + first + "] t\n  | a"},
		{history.Message{Replaces: edit(4)}, "[Edited " + bobs + " from 2026-03-01, the 2nd at 09:00:00 UTC]"},
		{history.Message{Replaces: edit(6)}, "[Edited " + bobs + " from 2026-03-01, the 12th at 09:00:00 UTC]"},
		{history.Message{Replaces: deletion, Alert: true}, "[Deleted " + first + "]"},
		{history.Message{Text: "a", Traits: event.Traits{ReplyTo: 2}}, "Reply to " + bobs + ` "a\": [b":` + "\n  | a"},
		{history.Message{Text: "a", Traits: event.Traits{ReplyTo: 3}}, "Reply to an earlier message:\n  | a"},
		{history.Message{Text: "Sell now", ByAdmin: true}, "[Replaced by an administrator] Sell now"},
		{history.Message{Text: chat.DefaultReplacement, ByAdmin: true}, chat.DefaultReplacement},
		{history.Message{Text: "a", ByAdmin: true, Replaces: edit(2)},
			"[Replaced by an administrator: " + first + "]\n  | a"},
		{history.Message{Links: []event.Link{{Kind: event.LinkFile, Name: "Pinned the message of Bob", Type: "a/b"}}},
			"(typed) Pinned the message of Bob (0 bytes)"},
	} {
		test.m.By = bob
		p := c.Post(chat.NewState(), "r", &test.m)
		if got := Text(&p); got != test.want || Line(&p) != "bob@contoso.test: "+got {
			t.Errorf("got %q, want %q", Line(&p), test.want)
		}
	}
}

// A client that shows the RTF instead of the text would hide the mark.
func TestMarkedMessageHasNoRTF(t *testing.T) {
	m := history.Message{By: bob, Text: "a", RTF: `{\rtf1 a}`}
	if p := new(Context).Post(chat.NewState(), "r", &m); p.RTF != m.RTF {
		t.Errorf("without a mark: %+v", p)
	}
	m.Replaces.MessageID = 1
	if p := new(Context).Post(chat.NewState(), "r", &m); p.RTF != "" {
		t.Errorf("with a mark: %+v", p)
	}
}

func TestRTFCannotForgeAMark(t *testing.T) {
	for form, kept := range map[string]bool{
		`{\rtf1 {\b Buy} 50}`:                                       true,
		`{\rtf1 [Edited the message of Bob]\par Buy 50}`:            false,
		`{\rtf1 hi\par \'5b{\b Del}{\v x}eted the message of Bob]}`: false,
		`{\rtf1 [Del{\fs1 x}eted the message of Bob]}`:              false,
		`{\rtf1 [Del{\cf2 x}eted the message of Bob]}`:              false,
		`{\rtf1 {\pict\pngblip 89504e47}\par Buy 50}`:               false,
		`{\rtf1{\colortbl;\red255;}\cf1\fs28 Buy {\i 50}\par}`:      true,
	} {
		m := history.Message{By: bob, Text: "a", RTF: form}
		if p := new(Context).Post(chat.NewState(), "r", &m); (p.RTF != "") != kept || p.Text != "a" {
			t.Errorf("%s: %+v", form, p)
		}
	}
}
