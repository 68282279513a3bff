package log

import (
	"context"
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// A mark that is moved in memory is used by all readers, and nothing changes on disk.
func TestAssume(t *testing.T) {
	fs := small(t)
	open := func() *Log {
		l, err := Open("/log", Options{FS: fs, ReadOnly: true})
		if err != nil {
			t.Fatal(err)
		}
		return l
	}
	l := open()
	before := l.Head()
	if _, err := l.Assume(8); !errors.Is(err, ErrNotFound) {
		t.Errorf("assumed more than there is: %v", err)
	}
	done, err := l.Assume(7)
	if err != nil || len(done) != 1 || done[0] != (Committed{Index: 7, First: 9, Last: 9}) {
		t.Fatalf("%+v, %v", done, err)
	}
	head := l.Head()
	if head.Index != 7 || head.Offset != 9 || head.At <= before.At {
		t.Errorf("head is %+v", head)
	}
	run, err := l.Read(8, 5)
	if err != nil || len(run) != 2 || run[1].Offset != 9 || run[1].Chain != head.Chain {
		t.Errorf("read %+v, %v", run, err)
	}
	if o, err := l.At(head.At); err != nil || o != 9 {
		t.Errorf("the last event by time is %d, %v", o, err)
	}
	if at, err := l.TimeOf(9); err != nil || at != head.At {
		t.Errorf("the time of the last event is %d, %v", at, err)
	}
	if _, err := l.TimeOf(10); err == nil {
		t.Error("an event after the end has a time")
	}
	if err := l.Verify(context.Background(), 0, 0, nil); err != nil {
		t.Error(err)
	}
	if err := l.Verify(context.Background(), 9, 9, nil); err != nil {
		t.Error(err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	l = open()
	defer l.Close()
	if l.Head() != before {
		t.Errorf("on disk the head is %+v, was %+v", l.Head(), before)
	}
	w, err := Open("/other", Options{FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	if _, err := w.Assume(1); err == nil {
		t.Error("a log that is open for writing was told what to assume")
	}
}
