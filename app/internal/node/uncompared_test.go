package node

import (
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
	"parley/webfront/ops"
)

func TestDeletionWaitsForAShareThatWasAwayAtTheStart(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	x := newTimeTravel(t)
	startWithoutShare := func(posts int) {
		t.Helper()
		x.must(os.Rename(x.share, x.share+".away"))
		x.start()
		err := x.nodes[0].deletion.Check()
		if err == nil || !strings.Contains(err.Error(), "mark in "+x.share) || x.nodes[0].erasableUpTo() != 0 {
			t.Errorf("texts are erased up to event %d, and the guard says: %v", x.nodes[0].erasableUpTo(), err)
		}
		if !x.nodes[0].mayBeRolledBack() {
			t.Error("the senders of proofs get no warning")
		}
		x.post(posts)
		x.must(os.Rename(x.share+".away", x.share))
	}
	x.talk(1)
	x.stop(0)
	startWithoutShare(0)
	until(t, "deletion goes on", func() bool { return x.nodes[0].deletion.Check() == nil })
	if s := x.state(); s.IDFloor() == 0 || s.RecoveryIDFloor() != 0 || s.Timeline() != 0 {
		t.Errorf("the floors are %d and %d on timeline %d", s.IDFloor(), s.RecoveryIDFloor(), s.Timeline())
	}

	x.copyDisk()
	x.talk(20)
	x.putBack(rand.New(rand.NewPCG(0, 0)))
	startWithoutShare(60) // so that the audit log is longer than the marks say
	until(t, "the rollback is recorded", func() bool {
		if x.nodes[0].deletion.Check() == nil {
			t.Fatal("the old disk may delete")
		}
		return x.state().Timeline() != 0
	})
	checks := x.nodes[0].checks()
	err := checks[slices.IndexFunc(checks, func(c ops.Check) bool { return c.Name == "deletion" })].Run(t.Context())
	for _, want := range []string{"found on an old copy of its data", x.share, "verify --timeline 0 "} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the health check does not say %q: %v", want, err)
		}
	}
	t.Log(err)
	x.talk(1) // it fails if an id is used again
}
