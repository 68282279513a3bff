package eventindex_test

import (
	"math/rand/v2"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/testutil/released"
	"parley/log"
	"parley/projections/projectionstest"
)

func TestLogsOfReleasesGetAnIndex(t *testing.T) {
	for _, fixture := range released.Fixtures() {
		t.Run(fixture.Name(), func(t *testing.T) {
			l, err := log.Open(filepath.Join(fixture.Unpack(t), "data", "log"), log.Options{})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = l.Close() })
			if _, err := l.Commit(l.LastIndex()); err != nil || l.Head().Offset < 50 {
				t.Fatalf("the log has %d events: %v", l.Head().Offset, err)
			}
			n := &node{t: t, log: projectionstest.Continue(t, l), disk: vfs.NewMem(), blockSize: 64}
			n.start()
			defer n.stop()
			s := n.mark()
			checkProofs(t, rand.New(rand.NewPCG(1, 2)), s, allEvents(t, l, s.Marker))
		})
	}
}
