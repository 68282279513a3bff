package mentions

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections"
	"parley/projections/projectionstest"
)

func TestMentions(t *testing.T) {
	l := projectionstest.NewLog(t)
	s, err := projections.OpenStore("views", projections.Options{FS: vfs.NewMem(), CacheBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	m := New()
	r, err := s.Run(context.Background(), l, m)
	if err != nil {
		t.Fatal(err)
	}
	const room, other = event.RoomID("00000000-0000-4000-8000-00000000000a"), event.RoomID("00000000-0000-4000-8000-00000000000b")
	add := func(in event.RoomID, e event.Event) event.Offset {
		o := l.Add(event.Draft{Meta: event.Meta{By: "sip:bob@contoso.test", Room: in}, Event: e})
		projectionstest.Wait(t, r, o)
		return o
	}
	of := func(user event.Principal) (ids []uint64) {
		if err := m.Of(user, func(_ event.RoomID, id uint64) bool { ids = append(ids, id); return true }); err != nil {
			t.Fatal(err)
		}
		return ids
	}
	add("", &event.UserCreated{User: "sip:alice@contoso.test"})
	add("", &event.UserCreated{User: "sip:al@contoso.test"})
	first := add(room, &event.Posted{MessageID: 1, Text: "@alice and @al"})
	add(room, &event.Posted{MessageID: 2, Text: "nobody"})
	add(room, &event.Posted{MessageID: 3, Text: "@alice@contoso.test"})
	add(other, &event.Posted{MessageID: 4, Text: "@alice"})
	add(other, &event.Posted{MessageID: 5, Text: "@alice", Unlogged: true})
	if got := of("sip:alice@contoso.test"); !slices.Equal(got, []uint64{1, 3, 4}) {
		t.Errorf("alice: %v", got)
	}
	if got := of("sip:al@contoso.test"); !slices.Equal(got, []uint64{1}) {
		t.Errorf("al: %v", got)
	}
	add(room, &event.MessagesRemoved{Messages: []event.MessageRef{{MessageID: 1, Offset: first}}})
	add(other, &event.MessagesRemoved{Until: l.Now()})
	if got := of("sip:alice@contoso.test"); !slices.Equal(got, []uint64{3}) {
		t.Errorf("after removals: %v", got)
	}

	const tanaka = "sip:田中@contoso.test"
	add("", &event.UserCreated{User: tanaka})
	add(room, &event.Posted{MessageID: 6, Text: "@田中村"})
	add("", &event.FormatRaised{Format: event.Format08})
	add(room, &event.Posted{MessageID: 7, Text: "@田中村"})
	add(room, &event.Posted{MessageID: 8, Text: "@田中さん"})
	if got := of(tanaka); !slices.Equal(got, []uint64{6, 8}) {
		t.Errorf("before and in format 0.8: %v", got)
	}
}

// A correction is a mention only for those whom the message did not mention before, and no mention is left that the newest version
// does not have.
func TestCorrectedMentions(t *testing.T) {
	l := projectionstest.NewLog(t)
	s, err := projections.OpenStore("views", projections.Options{FS: vfs.NewMem(), CacheBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	m := New()
	r, err := s.Run(context.Background(), l, m)
	if err != nil {
		t.Fatal(err)
	}
	const room = event.RoomID("00000000-0000-4000-8000-00000000000a")
	l.Add(event.Draft{Event: &event.UserCreated{User: "sip:alice@contoso.test"}})
	at := l.Add(event.Draft{Event: &event.UserCreated{User: "sip:bob@contoso.test"}})
	for i, step := range []struct {
		e          event.Event
		alice, bob string
	}{
		{&event.Posted{MessageID: 1, Text: "@alice look"}, "[1]", "[]"},
		{&event.Posted{MessageID: 2, Text: "@alice, look", Replaces: event.Replaced{MessageID: 1}}, "[1]", "[]"},
		{&event.Posted{MessageID: 3, Text: "@alice and @bob, look", Replaces: event.Replaced{MessageID: 2, First: 1}}, "[1]", "[3]"},
		{&event.Posted{MessageID: 4, Text: "@bob, look", Replaces: event.Replaced{MessageID: 3, First: 1}}, "[]", "[3]"},
		{&event.Posted{MessageID: 5, Text: "@alice, @bob", Replaces: event.Replaced{MessageID: 4, First: 1}}, "[5]", "[3]"},
		{&event.Posted{MessageID: 6, Replaces: event.Replaced{MessageID: 5, First: 1, Withdrawn: true}}, "[]", "[]"},
		{&event.Posted{MessageID: 7, Text: "@alice"}, "[7]", "[]"},
		{&event.Posted{MessageID: 8, Text: "@alice @bob", Replaces: event.Replaced{MessageID: 7}}, "[7]", "[8]"},
		{&event.MessagesRemoved{Messages: []event.MessageRef{{MessageID: 8, Offset: at + 8}}}, "[]", "[]"},
		{&event.Posted{MessageID: 9, Text: "@alice"}, "[9]", "[]"},
		{&event.Posted{MessageID: 10, Text: "@alice", Unlogged: true, Replaces: event.Replaced{MessageID: 9}}, "[]", "[]"}, // the history is off
	} {
		at = l.Add(event.Draft{Meta: event.Meta{By: "sip:carol@contoso.test", Room: room}, Event: step.e})
		projectionstest.Wait(t, r, at)
		for user, want := range map[event.Principal]string{"sip:alice@contoso.test": step.alice, "sip:bob@contoso.test": step.bob} {
			ids := []uint64{}
			if err := m.Of(user, func(_ event.RoomID, id uint64) bool { ids = append(ids, id); return true }); err != nil {
				t.Fatal(err)
			}
			if got := fmt.Sprint(ids); got != want {
				t.Errorf("step %d: %s is mentioned in %s, want %s", i+1, user, got, want)
			}
		}
	}
}

// A name means the account that it meant when the message was posted: in the list and in the spans, and after a restart.
func TestMeaningStays(t *testing.T) {
	const room, bob, guest = event.RoomID("00000000-0000-4000-8000-00000000000a"), event.Principal("sip:bob@contoso.test"), event.Principal("sip:bob@partner.test")
	const author, text = event.Principal("sip:carol@fabrikam.test"), "@bob look"
	l, fs := projectionstest.NewLog(t), vfs.NewMem()
	l.Add(event.Draft{Event: &event.PoolFormed{Domain: "contoso.test"}})
	want := map[event.Offset][]event.Principal{}
	ids := map[event.Principal][]uint64{}
	for i, step := range []struct {
		e     event.Event
		means []event.Principal
	}{
		{&event.UserCreated{User: "sip:bobby@contoso.test"}, nil},
		{&event.UserCreated{User: guest}, []event.Principal{guest}},
		{&event.UserCreated{User: bob}, []event.Principal{bob}},
		{&event.UserRemoved{User: bob}, []event.Principal{guest}},
		{&event.UserCreated{User: "sip:bob@other.test"}, nil},
		{&event.UserCreated{User: bob}, []event.Principal{bob}},
	} {
		l.Add(event.Draft{Event: step.e})
		at := l.Add(event.Draft{Meta: event.Meta{By: author, Room: room}, Event: &event.Posted{MessageID: uint64(i + 1), Text: text}})
		want[at] = step.means
		for _, user := range step.means {
			ids[user] = append(ids[user], uint64(i+1))
		}

		s, err := projections.OpenStore("views", projections.Options{FS: fs, CacheBytes: 1 << 20})
		if err != nil {
			t.Fatal(err)
		}
		m := New()
		r, err := s.Run(context.Background(), l, m)
		if err != nil {
			t.Fatal(err)
		}
		projectionstest.Wait(t, r, at)
		for o, means := range want {
			if all, ok := m.Spans(text, author, o); !ok || !slices.Equal(spans.Mentioned(all), means) {
				t.Errorf("step %d: event %d has %+v, %v; want %v", i, o, all, ok, means)
			}
		}
		if _, ok := m.Spans(text, author, at+1); ok {
			t.Errorf("step %d: it knows the accounts of an event to come", i)
		}
		for _, user := range []event.Principal{bob, guest} {
			var got []uint64
			if err := m.Of(user, func(_ event.RoomID, id uint64) bool { got = append(got, id); return true }); err != nil || !slices.Equal(got, ids[user]) {
				t.Errorf("step %d: %s is mentioned in %v, %v; want %v", i, user, got, err, ids[user])
			}
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
