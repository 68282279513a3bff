package log

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/log/event"
)

// A spared body holds up no other erasure, and goes with the first call that does not spare it, also after a restart.
func TestEraseExcept(t *testing.T) {
	for _, restart := range []bool{false, true} {
		disk := vfs.NewMem()
		w := &talk{t: t}
		open := func() {
			var err error
			if w.l, err = Open("log", Options{FS: disk}); err != nil {
				t.Fatal(err)
			}
		}
		expect := func(texts string, except ...event.Offset) {
			t.Helper()
			if _, err := w.l.EraseExcept(t.Context(), w.l.Head().Offset, except); err != nil {
				t.Fatal(err)
			}
			if got := w.texts(); got != texts {
				t.Errorf("restart: %t: sparing %v leaves %q, want %q", restart, except, got, texts)
			}
		}
		open()
		w.post("room", "a", "b", "c", "d", "e")
		w.remove("room", 1, 2)
		expect("- b c d e", 2, 4)
		w.remove("room", 3)
		expect("- b - d e", 2, 4)
		w.clear("room", w.at)
		expect("- b - d -", 2, 4)
		if restart {
			if err := w.l.Close(); err != nil {
				t.Fatal(err)
			}
			open()
		}
		expect("- - - d -", 4)
		if done := w.l.Erased(); done >= w.l.Head().Offset {
			t.Errorf("the log says that all removals up to event %d are carried out", done)
		}
		w.erase(1)
		if err := w.l.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
