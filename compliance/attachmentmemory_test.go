//go:build !race

// The race detector makes pools of buffers drop them, so these tests would count its allocations.

package compliance_test

import (
	"crypto/sha256"
	"io"
	"runtime"
	"testing"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/eml"
	"parley/internal/export/rsmf"
	"parley/log/event"
)

func TestAttachmentsAreStreamed(t *testing.T) {
	const size = 16 << 20
	f := newFirm(t)
	f.say("ann", firmDesk, "large", f.upload("ann", firmDesk, "large.csv", make([]byte, size)))
	dir := t.TempDir()
	a := eml.New(eml.Config{Dir: dir, Node: "n1", Format: eml.Format{Recipients: true, Files: f}})
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := f.deliver(a)
	runtime.ReadMemStats(&after)
	if allocated := after.TotalAlloc - before.TotalAlloc; err != nil || allocated > size/2 {
		t.Errorf("%d bytes were allocated for a file of %d: %v", allocated, size, err)
	}
}

// Neither the adapter nor the verifier keeps an attachment in memory.
func TestRSMFWithALargeAttachment(t *testing.T) {
	const size = 19 << 20
	w, sum := newReviewWorld(t), sha256.New()
	if _, err := io.Copy(sum, noise(size)); err != nil {
		t.Fatal(err)
	}
	first := w.Head() + 1
	w.post(adaptertest.Alice, "large", 0, w.upload("large.bin", "bin", size, sum.Sum(nil)))
	l := newLedger(t, w.World, 0)
	allocated := func(run func()) uint64 {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		run()
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	state, err := compliance.StateAt(t.Context(), l, first-1)
	if err != nil {
		t.Fatal(err)
	}
	cut, run, err := compliance.NewCut(compliance.CaseFeed, first, w.Head(), state, l, nil)
	if err != nil {
		t.Fatal(err)
	}
	adapter := &rsmf.Adapter{Files: extensionFiles{l}, Attach: true, Roster: rsmf.NewRoster(l.State()),
		Create: func(string) io.WriteCloser { return discarded{io.Discard} }}
	writing := allocated(func() { _, err = adapter.Deliver(t.Context(), cut.In(event.Format03), run) })
	dir, key := l.exportAs(t, rsmfKind, nil, compliance.Asked{First: first}, w.Head())
	checking := allocated(func() { verified(t, dir, key) })
	if err != nil || len(dir[boardFile("2026-01-04")].Data) < size || max(writing, checking) > size {
		t.Errorf("%v: %d bytes were allocated to write it, and %d to check it", err, writing, checking)
	}
}
