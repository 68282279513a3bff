package node

import (
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
)

func TestDeletionWaitsForAShareThatWasAwayAtTheStart(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	x := newTimeTravel(t)
	startWithoutShare := func() {
		t.Helper()
		x.must(os.Rename(x.share, x.share+".away"))
		x.start()
		err := x.nodes[0].deletion.Check()
		if err == nil || !strings.Contains(err.Error(), "mark in "+x.share) || x.nodes[0].erasableUpTo() != 0 {
			t.Errorf("texts are erased up to event %d, and the guard says: %v", x.nodes[0].erasableUpTo(), err)
		}
		x.must(os.Rename(x.share+".away", x.share))
	}
	x.talk(1)
	x.stop(0)
	startWithoutShare()
	until(t, "deletion goes on", func() bool { return x.nodes[0].deletion.Check() == nil })

	x.copyDisk()
	x.talk(20)
	x.putBack(rand.New(rand.NewPCG(0, 0)))
	startWithoutShare()
	until(t, "the rollback is recorded", func() bool {
		if x.nodes[0].deletion.Check() == nil {
			t.Fatal("the old disk may delete")
		}
		return x.state().Timeline() != 0
	})
	if err := x.nodes[0].deletion.Check(); err == nil || !strings.Contains(err.Error(), "verify --timeline 0 ") {
		t.Errorf("the pause does not name the earlier backup: %v", err)
	}
}
