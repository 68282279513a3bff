package log

import (
	"errors"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"

	"parley/log/event"
)

// asked returns a log with the events 1 to 6: a search, a post, a read, an account, an event without a body, a search.
func asked(t *testing.T) *talk {
	w := &talk{t: t, l: memLog(t, Options{})}
	w.batch(event.Draft{Event: &event.MessageSearched{Query: event.Query{Text: "one"}, Found: 2}}, event.Draft{Event: &event.Posted{MessageID: 2, Text: "two"}})
	w.batch(event.Draft{Event: &event.AdminRead{What: "message.read", Filter: "three"}})
	w.batch(event.Draft{Event: &event.UserCreated{User: "sip:a@x", Secret: event.Secret{Realm: "four"}}}, event.Draft{Event: &event.InvitationsRead{UpTo: 5}})
	w.batch(event.Draft{Event: &event.MessageSearched{Query: event.Query{Text: "six"}}})
	return w
}

func (w *talk) erasedEvents() (out []event.Offset) {
	w.t.Helper()
	run, err := w.l.Read(1, 1<<30)
	if err != nil {
		w.t.Fatal(err)
	}
	for _, e := range run {
		if e.Erased {
			out = append(out, e.Offset)
		}
	}
	return out
}

// A list erases the bodies of earlier events, except messages and secrets. A new node gets the log without them.
func TestEraseTexts(t *testing.T) {
	w := asked(t)
	w.batch(event.Draft{Event: &event.TextsErased{Events: []event.Offset{0, 1, 2, 3, 4, 5, 8}}}, event.Draft{Event: &event.AdminRead{Filter: "later"}})
	w.erase(2)
	w.verified(Verified{Erased: 2})
	if got := w.erasedEvents(); !slices.Equal(got, []event.Offset{1, 3}) {
		t.Errorf("erased: %v", got)
	}
	run, err := w.l.Read(1, 1)
	if err != nil {
		t.Fatal(err)
	}
	if s := run[0].Event.(*event.MessageSearched); s.Query.Text != "" || s.Found != 2 {
		t.Errorf("the search reads as %+v", s)
	}

	other := &talk{t: t, l: memLog(t, Options{})}
	for i, want := range []Verified{{Waiting: 1}, {Waiting: 2}, {Waiting: 2}, {Waiting: 2}, {Erased: 2}} {
		r, err := w.l.Record(event.Index(i + 1))
		if err != nil {
			t.Fatal(err)
		}
		other.append(r.Data)
		other.verified(want)
	}
	other.erase(0)
}

// A list explains neither a message, nor a secret, nor an event that it does not name.
func TestErasedTextsNeedAReason(t *testing.T) {
	for _, byHand := range []struct {
		entry    event.Index
		position int
	}{{1, 1}, {3, 0}, {4, 0}} {
		w := asked(t)
		w.batch(event.Draft{Event: &event.TextsErased{Events: []event.Offset{1, 2, 3, 4}}})
		w.erase(2)
		row, bodies, err := readRows(dbOf(w.l), byHand.entry)
		if err != nil {
			t.Fatal(err)
		}
		out, _, err := event.Erase(row.head, bodies, []int{byHand.position})
		if err != nil {
			t.Fatal(err)
		}
		key := entryKey(byHand.entry, partBody)
		if err := dbOf(w.l).Set(key, bodyRow(key, row.term, out), pebble.Sync); err != nil {
			t.Fatal(err)
		}
		if _, err := w.l.Inspect(t.Context(), 0, 0, nil); !errors.Is(err, event.ErrCorrupt) {
			t.Errorf("%+v: %v", byHand, err)
		}
	}
}
