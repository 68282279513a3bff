package search

import (
	"fmt"
	"testing"

	"parley/log/event"
	"parley/projections/projectionstest"
)

// What only auditors find is neither shown nor counted to users, and goes with a removal like any message.
func TestAudit(t *testing.T) {
	l := projectionstest.NewLog(t)
	post := func(p event.Posted) event.Draft {
		return event.Draft{Meta: event.Meta{By: "sip:a@x", Room: "r"}, Event: &p}
	}
	s := start(t, t.TempDir(), l)
	check := func(auditors, users string) {
		t.Helper()
		projectionstest.Wait(t, s, l.Head().Offset)
		hits, upTo, err := s.AuditWithin(t.Context(), MessageQuery{Text: "word"}, 9, nil)
		var got []event.Offset
		for _, h := range hits {
			got = append(got, h.Offset)
		}
		if fmt.Sprint(got) != auditors || upTo != l.Head().Offset || err != nil {
			t.Errorf("auditors find %v up to event %d, %v; want %s", got, upTo, err, auditors)
		}
		if hits, total, err := s.Page(t.Context(), MessageQuery{Text: "word"}, nil); found(t, s, "word") != users || int(total) != len(hits) || err != nil {
			t.Errorf("users find %v of %d, %v; want %s", hits, total, err, users)
		}
	}
	l.Add(post(event.Posted{MessageID: 1, Text: "word"}), post(event.Posted{MessageID: 2, Text: "word", Unlogged: true}),
		post(event.Posted{MessageID: 3, Text: "hello", RTF: `{\rtf1 word}`}), post(event.Posted{MessageID: 4, Text: "word", RTF: `{\rtf1 another word}`}))
	l.Add(post(event.Posted{MessageID: 5, Text: "hello", Replaces: event.Replaced{MessageID: 1, Offset: 1}}))
	check("[4 3 2 1]", "[4]")
	l.Add(removal("r", event.MessagesRemoved{Messages: []event.MessageRef{{MessageID: 1, Offset: 1}, {MessageID: 4, Offset: 4}}}))
	check("[3 2]", "[]")
	l.Add(removal("r", event.MessagesRemoved{Until: l.Head().At}))
	check("[]", "[]")
}
