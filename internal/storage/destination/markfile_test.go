package destination

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

func TestWhatAMarkKnows(t *testing.T) {
	log := &fakeLog{pool: "p", events: "abc"}
	guard, place := &Guard{Log: log, Node: "n1"}, Place{Dir: filepath.Join(t.TempDir(), "share")}
	want := func(what, dir string, isNew bool, timeline, offset uint64, knows bool) {
		t.Helper()
		mark, err := guard.OwnMark(t.Context(), dir)
		if err != nil || mark.IsNew() != isNew || mark.Knows(timeline, offset) != knows {
			t.Errorf("%s: %+v, %v", what, mark, err)
		}
	}
	if _, err := guard.OwnMark(t.Context(), place.Dir); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("without a mark: %v", err)
	}
	must(t, guard.EnsureMark(t.Context(), newUse(place)))
	want("after the order", place.Dir, true, 0, 1, false)
	must(t, guard.Prepare(t.Context(), newUse(place)))
	want("the last event", place.Dir, false, 0, 3, true)
	want("a later event", place.Dir, false, 0, 4, false)
	want("a later timeline", place.Dir, false, 1, 1, false)

	must(t, place.MarkAsNew(t.Context(), "operator"))
	want("marked again", place.Dir, true, 0, 3, true)
	log.timeline++
	must(t, guard.Prepare(t.Context(), newUse(place)))
	want("after the next write, on a later timeline", place.Dir, false, 0, 4, true)

	must(t, os.Symlink(place.Dir, place.Dir+".other"))
	want("under another name", place.Dir+".other", false, 0, 1, false)
	log.pool = "q"
	want("for another pool", place.Dir, false, 0, 1, false)
}
