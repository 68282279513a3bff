package auditindex_test

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/projectionstest"
)

func offsetsOf(t *testing.T, c auditindex.Candidates, l *projectionstest.Log) (offsets []event.Offset) {
	t.Helper()
	err := c.Skim(t.Context(), l, func(e *event.Envelope) error {
		offsets = append(offsets, e.Offset)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return offsets
}

func TestSkimGivesTheEventsThatReadDoes(t *testing.T) {
	l := projectionstest.NewLog(t)
	anything(l, rand.New(rand.NewPCG(5, 7)), 40)
	for _, salted := range []bool{false, true} {
		meta := event.Meta{By: user(1), Room: room(1), Salted: salted}
		last := l.Add(event.Draft{Meta: meta, Event: &event.RoomCreated{Info: event.RoomInfo{Name: "N", Topic: "T"}}},
			event.Draft{Meta: meta, Event: &event.Posted{MessageID: 1, Text: "kept"}},
			event.Draft{Meta: meta, Event: &event.Posted{MessageID: 2, Text: "erased"}})
		removal := &event.MessagesRemoved{Messages: []event.MessageRef{{MessageID: 2, Offset: last}}}
		l.Add(event.Draft{Meta: meta, Event: removal})
	}
	if n, err := l.Erase(t.Context(), l.Appended()); n < 2 || err != nil {
		t.Fatalf("%d texts are erased: %v", n, err)
	}
	for o := event.Offset(1); o <= l.Appended(); o++ {
		run, err := l.Read(o, 1)
		if err != nil {
			t.Fatal(err)
		}
		want, reads := run[0], &counted{Log: l}
		want.Chain, want.Index = event.Chain{}, 0
		var got event.Envelope
		err = auditindex.Of(o).Skim(t.Context(), reads, func(e *event.Envelope) error {
			got = *e
			return nil
		})
		if err != nil || !reflect.DeepEqual(got, want) || reads.events != 0 {
			t.Fatalf("got %+v after %d decoded events, want %+v: %v", got, reads.events, want, err)
		}
	}
	if err := auditindex.Of(l.Appended()+1).Skim(t.Context(), l, nil); err == nil {
		t.Error("an event after the end of the log is no error")
	}
}

func TestErasuresAndOtherKinds(t *testing.T) {
	l := projectionstest.NewLog(t)
	for _, e := range []event.Event{
		&event.MessageSearched{}, &event.MessageSearched{}, &event.MessageSearched{}, &event.Joined{},
		&event.TextsErased{Events: []event.Offset{1}}, &event.TextsErased{Events: []event.Offset{2}},
		&event.TextsErased{Events: []event.Offset{2, 3}}, &event.Parted{},
		&event.Joined{}, // not indexed yet
	} {
		l.Add(event.Draft{Event: e})
	}
	x, _ := index(t, openStore(t, vfs.NewMem()), l, 4)
	if got := offsetsOf(t, x.Erasures(auditindex.Of(1, 3), 9), l); !slices.Equal(got, []event.Offset{5, 7, 9}) {
		t.Errorf("the erasures of the events 1 and 3 are %v", got)
	}
	others := auditindex.KindsExcept(event.KindTextsErased, event.KindMessageSearched, event.KindJoined)
	if got := offsetsOf(t, x.Find(1, 8, auditindex.All{others}), l); !slices.Equal(got, []event.Offset{8}) {
		t.Errorf("the events of other kinds are %v", got)
	}
}
