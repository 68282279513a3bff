package compliance_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/jsonl"
	"parley/compliance/proof"
	"parley/log/event"
	"parley/projections/chat"
)

// A narrowed selection is proven in every format, and has the messages of the complete case.
func TestNarrowedSelectionHasTheMessagesOfTheCompleteCase(t *testing.T) {
	formats := append(slices.Clone(caseKinds), rsmfKind)
	isMessage := func(kind event.Kind) bool { return kind == event.KindPosted || kind == event.KindMessageImported }
	others := slices.DeleteFunc(event.Kinds(), isMessage)
	for seed := range seeds() {
		h := newHistory(t, seed)
		l := h.ledger()
		for i := range 20 {
			q := h.question()
			q.Withhold, q.RoomRanges, q.WithoutMatches = nil, compliance.RoomRanges{}, true
			q.ByAuthor, q.WithoutAdministration = len(q.People) > 0, len(q.Rooms)+len(q.People) > 0
			for _, room := range q.Rooms {
				ends := []event.Offset{pick(h.random, h.Events()).Offset, pick(h.random, h.Events()).Offset}
				q.RoomRanges[event.RoomID(room)] = event.OffsetRanges{{First: slices.Min(ends), Last: slices.Max(ends)}}
			}
			t.Run(fmt.Sprintf("seed %d, question %d", seed, i), func(t *testing.T) {
				t.Logf("%+v", q)
				dir, key := l.exportPeriod(t, &jsonl.Kind, q)
				verified(t, dir, key)
				other, _ := l.exportPeriod(t, formats[i%len(formats)], q)
				verified(t, other, key)
				q.SelectedOnly, q.WithoutAdministration = false, false
				complete, _ := l.exportPeriodUpTo(t, &jsonl.Kind, nil, q, event.Offset(len(l.events)))
				verified(t, complete, key)
				got, want := l.eventsIn(dir, others...), l.eventsIn(complete, others...)
				isExcluded := func(o event.Offset) bool { return q.RoomRanges.Excludes(&l.events[o-1]) }
				if !slices.Equal(got, want) || slices.ContainsFunc(got, isExcluded) {
					t.Errorf("has the messages %v, and the complete case has %v", got, want)
				}
			})
		}
	}
}

// Even the pool cannot sign a narrowed selection as a wider one.
func TestNarrowedSelectionDoesNotPassForAWiderOne(t *testing.T) {
	f := newFirm(t)
	inside := f.say("ann", firmDesk, "inside")
	outside := f.say("ann", firmDesk, "outside")
	asAdmin := chat.Origin{By: staff("ann"), Trusted: true}
	f.Must(chat.Request{Origin: asAdmin, Command: &chat.ImportMessages{Room: firmLobby, Source: "old.test",
		Messages: []chat.ImportedMessage{{ID: 1000, Author: staff("ben"), PostedAt: 1, Text: "imported"}}}})
	f.Must(chat.Request{Origin: asAdmin,
		Command: &chat.CreateRoom{Info: event.RoomInfo{Name: "Other", Category: adaptertest.General}}})
	l := newLedger(t, f.World, 0)
	l.commitIndex(t)
	ann, desk := []string{string(staff("ann"))}, []string{"Desk"}
	ranges := compliance.RoomRanges{firmDesk: {{First: 1, Last: inside}}}
	widenRange := func(c *proof.Case) { c.RoomRanges[0].Ranges[0].Last = outside }
	for name, c := range map[string]struct {
		asked compliance.Asked
		widen func(*proof.Case)
	}{
		"ranges of a room":   {compliance.Asked{Rooms: desk, RoomRanges: ranges}, widenRange},
		"ranges of a person": {compliance.Asked{Rooms: desk, People: ann, RoomRanges: ranges}, widenRange},
		"imports": {compliance.Asked{People: ann, ByAuthor: true, WithoutAdministration: true},
			func(c *proof.Case) { c.ByAuthor = false }},
		"administration": {compliance.Asked{People: ann, WithoutAdministration: true},
			func(c *proof.Case) { c.WithoutAdministration = false }},
	} {
		c.asked.SelectedOnly = true
		dir, key := l.exportPeriod(t, &jsonl.Kind, c.asked)
		verified(t, dir, key)
		p, err := proof.ParseProof(dir[proof.FileProof].Data)
		noError(t, err)
		c.widen(p.Case)
		encoded, err := p.Encode()
		noError(t, err)
		forged := &exporter{t: t, dir: maps.Clone(dir), key: key}
		forged.dir[proof.FileProof] = &fstest.MapFile{Data: encoded}
		if got := forged.findings(); !strings.HasPrefix(got, "index: ") {
			t.Errorf("%s: %q", name, got)
		}
	}
}
