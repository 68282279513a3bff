package destination

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"testing"
)

func TestProvenance(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux tells a copy from its original")
	}
	log := &fakeLog{pool: "p", events: "abc"}
	guard := &Guard{Log: log, Node: "n1"}
	dir := filepath.Join(t.TempDir(), "share")
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	want := func(what, dir string, want Provenance) {
		t.Helper()
		if got, err := guard.Provenance(t.Context(), dir); err != nil || got != want {
			t.Errorf("%s: %+v, %v; want %+v", what, got, err, want)
		}
	}
	replaceByCopy := func(old string) {
		must(os.Rename(dir, dir+old))
		must(os.CopyFS(dir, os.DirFS(dir+old)))
	}
	if _, err := guard.Provenance(t.Context(), dir); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("without a mark: %v", err)
	}
	must(guard.Prepare(t.Context(), newUse(Place{Dir: dir})))
	want("the original", dir, Provenance{Offset: 3})
	replaceByCopy(".1")
	want("a copy that is up to date", dir, Provenance{Offset: 3, Copy: true})
	want("the original under another name", dir+".1", Provenance{Offset: 3, Elsewhere: dir})
	must(Place{Dir: dir}.Vouch(t.Context(), "operator"))
	log.events += "d"
	must(guard.Prepare(t.Context(), newUse(Place{Dir: dir})))
	want("a copy that an operator has marked", dir, Provenance{Offset: 4, ByHand: true})
	replaceByCopy(".2")
	want("a copy of that", dir, Provenance{Offset: 4, Copy: true})
	log.events += "e"
	must(guard.Prepare(t.Context(), newUse(Place{Dir: dir})))
	want("a copy to which the owner has moved", dir, Provenance{Offset: 5})

	positions, err := Place{Dir: dir}.Positions(t.Context())
	must(err)
	of06, err := encodeMark(positions)
	must(errors.Join(err, os.WriteFile(filepath.Join(dir, MarkName), of06, markMode)))
	want("a mark of release 0.6", dir, Provenance{Offset: 5})
	log.timeline++
	want("another timeline", dir, Provenance{})
}
