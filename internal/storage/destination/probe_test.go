package destination

import (
	"errors"
	"os"
	"testing"
	"time"

	"parley/internal/storage/s3/s3test"
)

func newWriter() *Guard { return &Guard{Log: &fakeLog{pool: "p", events: "a"}, Node: "n1"} }

func TestProbeOfABucket(t *testing.T) {
	server := s3test.New(t)
	use := newUse(Place{Dir: "chat", Bucket: server.Open(t)})
	must(t, newWriter().Prepare(t.Context(), use))
	guard := newWriter()
	server.ReadOnly = true
	if err := guard.Check(t.Context(), use); !IsUnwritable(err) {
		t.Errorf("a read-only bucket: %v", err)
	}
	server.ReadOnly = false
	must(t, guard.Check(t.Context(), use))
	before := server.Requests()
	must(t, guard.probe(t.Context(), use))
	if server.Requests() != before || len(server.Names()) != 1 {
		t.Errorf("%d further requests; objects %q", server.Requests()-before, server.Names())
	}
}

func TestRefusedAbortEndsTheProbes(t *testing.T) {
	for _, refused := range []bool{false, true} {
		server, guard := s3test.New(t), newWriter()
		server.NoAbort = refused
		use := newUse(Place{Dir: "chat", Bucket: server.Open(t)})
		must(t, guard.Prepare(t.Context(), use))
		next, _ := guard.writableUntil.Load(use.String())
		if ended := next.(time.Time).After(time.Now().AddDate(10, 0, 0)); ended != refused {
			t.Errorf("refused=%t: the next probe is at %v", refused, next)
		}
	}
}

func TestProbeLeavesAHealthyDirectoryAlone(t *testing.T) {
	use, longAgo := newUse(Place{Dir: t.TempDir()}), time.Unix(1e9, 0)
	must(t, newWriter().Prepare(t.Context(), use))
	must(t, os.Chtimes(use.Dir, longAgo, longAgo))
	must(t, newWriter().Check(t.Context(), use))
	if info, err := os.Stat(use.Dir); err != nil || !info.ModTime().Equal(longAgo) {
		t.Errorf("the probe has made a file: %v", err)
	}
}

// Directories stand for the files of WORM storage, because even root can neither write nor remove them.
func TestProbeOfWORMStorage(t *testing.T) {
	dir := t.TempDir()
	for i, kept := range []string{MarkName, ".probe/kept"} {
		must(t, os.MkdirAll(dir+"/"+kept, 0o700))
		_, err := probeDirectory(dir, ".probe")
		must(t, err)
		if entries, err := os.ReadDir(dir); err != nil || len(entries) != i+1 {
			t.Errorf("with %s: %v, %v", kept, entries, err)
		}
	}
}

func TestWORMStorageProvesWritableAgain(t *testing.T) {
	dir, guard := t.TempDir(), newWriter()
	must(t, os.MkdirAll(dir+"/"+guard.probeName()+"/kept", 0o700))
	must(t, guard.ProveWritable(t.Context(), dir))
	if err := guard.ProveWritable(t.Context(), dir+"/missing"); !IsUnwritable(err) {
		t.Errorf("a missing directory: %v", err)
	}
}

func TestTrialMarksNothing(t *testing.T) {
	use, guard := newUse(Place{Dir: t.TempDir()}), newWriter()
	guard.Trial = true
	refusal := guard.Prepare(t.Context(), use)
	if marked, err := use.Marked(t.Context()); marked || err != nil || !errors.Is(refusal, ErrTrial) {
		t.Errorf("marked: %t, %v; refusal: %v", marked, err, refusal)
	}
}
