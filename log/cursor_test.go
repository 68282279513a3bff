package log_test

import (
	"errors"
	"reflect"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/log"
	"parley/log/event"
)

// A cursor reads what the log does, also the entries that were replaced after it was opened.
func TestCursorReadsAsTheLog(t *testing.T) {
	l, err := log.Open("log", log.Options{FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	appendFrom := func(first event.Index, term uint64) {
		for i := first; i <= 6; i++ {
			b := event.Batch{Base: 1, At: 1, Events: []event.Draft{{Event: &event.Posted{MessageID: 1, Text: "text"}}}}
			data, _, err := b.Seal()
			if err := errors.Join(err, l.Append([]log.Record{{Index: i, Term: term, Data: data}})); err != nil {
				t.Fatal(err)
			}
		}
	}
	appendFrom(1, 1)
	if _, err := l.Commit(3); err != nil {
		t.Fatal(err)
	}
	cursor := l.Cursor()
	defer cursor.Close()
	if _, err := cursor.Record(2); err != nil {
		t.Fatal(err)
	}
	if err := l.TruncateSuffix(5); err != nil {
		t.Fatal(err)
	}
	appendFrom(5, 2)
	pairs := [][2]func(event.Index) (log.Record, error){{cursor.Record, l.Record}, {cursor.Outline, l.Outline}}
	for i := range event.Index(8) {
		for _, read := range pairs {
			got, err := read[0](i)
			want, wantErr := read[1](i)
			if !reflect.DeepEqual(got, want) || (err == nil) != (wantErr == nil) {
				t.Errorf("entry %d: %+v, %v; want %+v, %v", i, got, err, want, wantErr)
			}
		}
	}
}
