package projections

import (
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func newTestWriter(t *testing.T) *writer {
	s, err := OpenStore("views", Options{FS: vfs.NewMem(), CacheBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	w := newWriter(s, []byte("p"), new(sync.Pool))
	t.Cleanup(func() {
		w.close()
		_ = s.Close()
	})
	w.beginRun()
	return w
}

func TestUpdatedRowsAreSeenAtOnce(t *testing.T) {
	w := newTestWriter(t)
	var reused []byte
	add := func(key, text string) {
		err := w.Update([]byte(key), func(old []byte) ([]byte, error) {
			reused = append(append(reused[:0], old...), text...)
			return reused, nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	expect := func(wantA, wantAll string) {
		t.Helper()
		if a, found, err := w.Get([]byte("a")); string(a) != wantA || found != (wantA != "") || err != nil {
			t.Errorf("Get returns %q, %v, %v; want %q", a, found, err, wantA)
		}
		all := ""
		err := w.Scan(nil, nil, func(key, value []byte) bool {
			all += string(key) + "=" + string(value) + " "
			return true
		})
		if all != wantAll || err != nil {
			t.Errorf("Scan returns %q, %v; want %q", all, err, wantAll)
		}
	}
	add("a", "1")
	add("b", "2")
	add("a", "3")
	expect("13", "a=13 b=2 ")
	if err := w.Update([]byte("a"), func([]byte) ([]byte, error) { return nil, nil }); err != nil {
		t.Fatal(err)
	}
	expect("", "b=2 ")
	add("a", "4")
	expect("4", "a=4 b=2 ")
	w.undoRun()
	expect("", "")
}

func TestUpdateThatIsHeldBackIsAnError(t *testing.T) {
	w := newTestWriter(t)
	if err := w.Update([]byte("a"), func([]byte) ([]byte, error) { return []byte("1"), nil }); err != nil {
		t.Fatal(err)
	}
	w.beginRun()
	if w.flush() == nil {
		t.Error("a row was written without its value")
	}
}

func TestMayHaveSeesStoredAndNewRows(t *testing.T) {
	w := newTestWriter(t)
	expect := func(prefix string, want bool) {
		t.Helper()
		if got, err := w.MayHave([]byte(prefix)); got != want || err != nil {
			t.Errorf("%s: got %v, %v", prefix, got, err)
		}
	}
	if err := dbOf(w.s).Set([]byte("ps1"), nil, nil); err != nil {
		t.Fatal(err)
	}
	expect("s", true)
	expect("a", false)
	w.add([]byte("b1"), nil, sets)
	expect("a", false)
	w.add([]byte("a1"), nil, sets)
	expect("a", true)
	expect("b", true)
	expect("c", false)
	if err := w.flush(); err != nil {
		t.Fatal(err)
	}
	expect("b", true)
}

func TestLargeBuffersStayOnlyWhileTheyAreNeeded(t *testing.T) {
	store := newTestWriter(t).s
	for written, stays := range map[int]bool{100: false, mostUnsaved / 2: true} {
		w := newWriter(store, []byte("p"), new(sync.Pool))
		w.bytes = make([]byte, 0, mostUnsaved)
		w.add([]byte("key"), make([]byte, written), sets)
		if err := w.flush(); err != nil {
			t.Fatal(err)
		}
		w.close()
		if (cap(w.bytes) > 0) != stays {
			t.Errorf("after a write of %d bytes, %d stay", written, cap(w.bytes))
		}
	}
}
