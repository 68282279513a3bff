package projections_test

import (
	"fmt"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"parley/log/guard"
	"parley/projections"
	"parley/projections/projectionstest"
)

// failingOpens fails the opening of files while fail says so.
func failingOpens(disk vfs.FS, fail func() bool) vfs.FS {
	return errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if (op.Kind == errorfs.OpOpen || op.Kind == errorfs.OpCreate) && fail() {
			return fmt.Errorf("open %s: %w", op.Path, syscall.EMFILE)
		}
		return nil
	}))
}

// Whichever file cannot be opened at a start for lack of descriptors, the views keep their rows.
func TestViewsOutlastLackOfDescriptors(t *testing.T) {
	l := projectionstest.NewLog(t)
	disk := vfs.NewCrashableMem()
	s, err := projections.OpenStore("views", projections.Options{FS: disk})
	if err != nil {
		t.Fatal(err)
	}
	projectionstest.Wait(t, run(t, s, l, newTally(1)), l.Add(posts(10)...))
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	for failing, failed := int32(1), true; failed; failing++ {
		clone := disk.CrashClone(vfs.CrashCloneCfg{})
		var opens atomic.Int32
		short := failingOpens(clone, func() bool { return opens.Add(1) == failing })
		if s, err := projections.OpenStore("views", projections.Options{FS: short}); err == nil {
			_ = s.Close() // it may have met the shortage
		}
		failed = opens.Load() >= failing
		// An empty log cannot bring the rows back.
		s := openStore(t, clone.CrashClone(vfs.CrashCloneCfg{}), projections.Options{})
		if at := run(t, s, projectionstest.NewLog(t), newTally(1)).Offset(); at != l.Head().Offset {
			t.Errorf("after open number %d has failed, the view is at event %d of %d", failing, at, l.Head().Offset)
		}
	}
}

func TestStoreWaitsForDescriptors(t *testing.T) {
	var opens atomic.Int32
	disk := guard.Patient(failingOpens(vfs.NewMem(), func() bool { return opens.Add(1)%2 == 1 }))
	l := projectionstest.NewLog(t)
	s := openStore(t, disk, projections.Options{})
	projectionstest.Wait(t, run(t, s, l, newTally(1)), l.Add(posts(10)...))
}
