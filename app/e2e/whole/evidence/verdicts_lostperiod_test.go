package evidence

import (
	"strings"
	"testing"
	"time"

	"parley/internal/export/verdict"
	"parley/internal/testutil/suite"
)

// An officer must not take "no events" for "nothing was said".
func TestExportOfALostPeriodNamesTheRestore(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	s := newProofSender(t, 1)
	s.restoreWithPausedFeeds()
	restore := s.pool.Events(1, "kind=pool_recovered")[0]
	lastKept := s.pool.Events(restore.Offset - 1)[0]
	lost := lastKept.At.Add(time.Nanosecond).Format(time.RFC3339Nano)
	for moment, isLost := range map[string]bool{lost: true, "2020-01-01T00:00:00Z": false} {
		reply := s.pool.Admin().Do("GET /case/zip?room=Lobby&since=%s&until=%[1]s", moment)
		if reply.OK() || strings.Contains(reply.Text, "restored") != isLost {
			t.Errorf("%s: %v", moment, reply)
		}
	}
}

func TestProofOfAFeedThatARestoreHasPausedWarns(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	s := newProofSender(t, 1)
	s.restoreWithPausedFeeds()
	said := s.run("feed prove --feed jsonl --out", t.TempDir()).Stderr
	if !strings.Contains(said, "Feed jsonl is paused") {
		t.Error(said)
	}
}

func TestProofsDoubtALeftOutNodeUntilItIsRemoved(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	s := newProofSender(t, 3)
	s.loseOtherDisks()
	sinceNow := func() verdict.Verdict {
		since := s.pool.Events(uint64(s.post().Offset))[0].At.Format(time.RFC3339Nano)
		files, _ := s.zipByCommand("case export --room Lobby --since " + since)
		return verdictOn(files, s.pool.ReadFile(publicKeyFile))
	}
	for _, node := range s.pool.Nodes[1:] {
		if v := sinceNow(); v.Result != verdict.ProvenInPart || !v.Has(verdict.Recovery) {
			t.Errorf("%s may still run, but: %s", node.ID, v.Text(false))
		}
		s.run("pool remove --force", node.ID)
	}
	if v := sinceNow(); v.Result != verdict.Proven {
		t.Error(v.Text(false))
	}
}
