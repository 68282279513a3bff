package adaptertest

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"parley/compliance"
	"parley/log/event"
)

// Audit compares a feed's archive with the log: the receipts have no gaps and are in order, each names a durable file
// of the archive, the adapter produces the same files today, and there are no other files.
func Audit(t testing.TB, w *World, d *Disk, feed string, make New) {
	t.Helper()
	AuditFrom(t, w, d, Dir, feed, 1, func(fs compliance.FS, _ *event.FeedInfo) (compliance.Adapter, error) {
		return make(fs, Dir, "auditor"), nil
	})
}

// AuditFrom is Audit for a feed that starts at an event, with an adapter that depends on the feed's configuration.
func AuditFrom(t testing.TB, w *World, d *Disk, dir, feed string, from event.Offset, mk func(compliance.FS, *event.FeedInfo) (compliance.Adapter, error)) {
	t.Helper()
	files := d.Restart(LoseAll).Files(dir)
	next, epoch := from, uint64(0)
	for _, e := range w.Events() {
		r, ok := e.Event.(*event.FeedReceipt)
		if !ok || r.Feed != feed {
			continue
		}
		if r.First != next || r.Last < r.First || r.Epoch < epoch {
			t.Fatalf("receipt %d to %d of epoch %d at event %d, want one from %d", r.First, r.Last, r.Epoch, e.Offset, next)
		}
		next, epoch = r.Last+1, r.Epoch
	}
	if next == from {
		t.Fatal("no receipt at all")
	}
	err := compliance.Replay(t.Context(), w, feed, from, next-1, nil, mk, func(r compliance.Replayed) error {
		for n, c := range r.Files {
			if got, ok := files[n]; !ok || got != string(c) {
				return fmt.Errorf("the archive does not hold %s as the log has it (there: %t, %d bytes of %d)", n, ok, len(got), len(c))
			}
			delete(files, n)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(files) > 0 {
		t.Fatalf("files without a receipt: %v", slices.Sorted(maps.Keys(files)))
	}
}
