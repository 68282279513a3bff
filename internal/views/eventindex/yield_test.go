package eventindex_test

import (
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/projections"
	"parley/projections/merkle"
	"parley/projections/projectionstest"
)

func TestIndexPausesWithinABlock(t *testing.T) {
	n := newNode(t, 1<<20)
	var pauses atomic.Int32
	n.index.PauseWith(func() { pauses.Add(1) })
	random := rand.New(rand.NewPCG(1, 2))
	for range 20 {
		n.log.Add(randomDrafts(random, 50)...)
	}
	if s := n.mark(); s.Root != build(t, n.log, s.Marker).Root || pauses.Load() < 4 {
		t.Errorf("the root is %x after %d pauses", s.Root, pauses.Load())
	}
}

func TestPausedIndexDoesNotKeepOtherProjectionsFromTheDisk(t *testing.T) {
	n := newNode(t, 300)
	paused := make(chan struct{})
	n.index.PauseWith(sync.OnceFunc(func() {
		close(paused)
		<-t.Context().Done()
	}))
	random := rand.New(rand.NewPCG(1, 2))
	for range 6 {
		n.log.Add(randomDrafts(random, 50)...)
	}
	<-paused
	if _, err := n.store.Run(t.Context(), n.log, merkle.New()); err != nil {
		t.Fatal(err)
	}
	emptyLog := projectionstest.NewLog(t)
	isOnDisk := func() bool {
		store, err := projections.OpenStore("views", projections.Options{FS: n.disk.CrashClone(vfs.CrashCloneCfg{})})
		if err != nil {
			t.Fatal(err)
		}
		defer store.Close()
		tree, err := store.Run(t.Context(), emptyLog, merkle.New())
		if err != nil {
			t.Fatal(err)
		}
		return tree.Offset() == n.log.Head().Offset
	}
	for late := time.Now().Add(2 * time.Minute); !isOnDisk(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(late) {
			t.Fatal("the store was not synced")
		}
	}
}
