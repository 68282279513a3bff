package node

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"parley/internal/storage/destination"
	"parley/internal/testutil/released"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
)

// An old copy of the disk is noticed even if its format had no timelines.
func TestStoredDataIsNoticedAsARollback(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	x := newTimeTravel(t)
	x.stop(0)
	x.cfg[0].Data, x.cfg[0].Backup.Dir = released.Unpack(t, t.TempDir()), t.TempDir()
	x.start()
	place, copied := x.nodes[0].backups.Destination(), x.state().Offset()
	until(t, "the mark has the start", func() bool {
		positions, err := place.Positions(t.Context())
		return err == nil && len(positions) > 0 && positions[0].Offset >= uint64(copied)
	})
	x.stop(0)
	x.cfg[0].Data = released.Unpack(t, t.TempDir())
	x.start()
	until(t, "a new timeline", func() bool { return x.state().Timeline() != 0 })
	if pauses := x.state().DeletionPauses(); len(pauses) != 1 || pauses[0].Cause != event.PausedByRollback {
		t.Errorf("the pauses are %+v", pauses)
	}
}

// A named pipe in the place of the mark blocks its readers, as a share does whose server is gone.
func TestStartAndStopWhileAShareHangs(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	x := newTimeTravel(t)
	x.talk(1)
	x.stop(0)
	for _, dir := range []string{"archive", "backup"} {
		mark := filepath.Join(x.share, dir, destination.MarkName)
		x.must(os.Remove(mark), syscall.Mkfifo(mark, 0o600))
		t.Cleanup(func() { // a writer ends the wait of the readers
			pipe, err := os.OpenFile(mark, os.O_RDWR, 0)
			x.must(err)
			x.must(pipe.Close())
		})
	}
	x.restart(nil)
	x.stop(0)
}

// Under release 0.4, a mark named no pool, and the feeds of two pools could write into one directory.
func TestTwoPoolsKeepTheirSharedDirectory(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	x := newTimeTravel(t)
	x.talk(1)
	x.stop(0)
	place := destination.Place{Dir: filepath.Join(x.share, "archive")}
	x.must(place.Release(t.Context(), "test"), place.Record(t.Context(), destination.Position{Pool: "other"}, "test"))
	x.restart(nil)
	x.talk(1)

	// Files with the same names and other contents are not this pool's.
	lookalike := destination.Place{Dir: t.TempDir()}
	x.must(lookalike.Mark(t.Context(), 0o700), lookalike.Record(t.Context(), destination.Position{Pool: "other"}, ""))
	files, err := filepath.Glob(filepath.Join(place.Dir, "jsonl-*"))
	x.must(err)
	for _, file := range files {
		x.must(os.WriteFile(filepath.Join(lookalike.Dir, filepath.Base(file)), []byte("{}\n"), 0o600))
	}
	info := event.FeedInfo{Adapter: "jsonl", Options: []event.FeedOption{{Name: "dir", Value: lookalike.Dir}}}
	x.do(chat.Origin{By: "admin:test", Trusted: true}, &chat.SetFeed{Feed: "jsonl", Info: info})
	until(t, "the other pool's directory is refused", func() bool {
		err := x.nodes[0].archives.WrongFiles()
		return err != nil && strings.Contains(err.Error(), "belongs to another pool")
	})
}
