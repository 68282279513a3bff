package evidence

import (
	"path"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/admin/objects"
	"parley/internal/export/verdict"
	"parley/internal/testutil/suite"
)

func TestEveryNodeTellsTheVerdictOfADownload(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	pool := pooltest.New(t, pooltest.Options{Nodes: 3, Demo: true, Config: pooltest.Config{"feeds": nil}})
	pooltest.Unzip(t, pool.Admin().On(pool.Nodes[0]).Must("GET /case/zip?download=one").Text)
	for _, node := range pool.Nodes {
		if status := endOfDownload(t, pool.Admin().On(node), "one"); !status.IsClean() {
			t.Errorf("%s says %+v, %+v", node.ID, status, status.Verdict)
		}
	}
}

func TestConsoleNamesAnAlteredFile(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	s := newProofSender(t, 1)
	s.feed = s.wormFeed
	s.copyOfBucket()
	file := s.lastFileInBucket()
	for name, versions := range s.bucket.Objects() {
		if path.Base(name) == file {
			altered := versions[0]
			altered.Content = []byte(strings.ToUpper(string(altered.Content)))
			s.bucket.Set(name, altered)
		}
	}
	_, status := s.byConsole(verdict.Archive)
	if !status.IsDamaged() || !strings.Contains(strings.Join(status.Verdict.Findings, " "), file) {
		t.Errorf("the console says %+v, %+v", status, status.Verdict)
	}
}

func TestRestoredPoolOffersTheKeyOfEarlierExports(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	s := newProofSender(t, 1)
	export, _ := s.byConsole(verdict.SelectedExport)
	s.restoreBackup()
	keys := pooltest.Decode[[]objects.Key](t, s.pool.Admin().Do("GET /keys"))
	if len(keys) != 2 || !keys[0].SignedNext || keys[0].ReplacedAt == "" {
		t.Fatalf("the keys are %+v", keys)
	}
	for i, want := range []verdict.Result{verdict.Proven, verdict.NotProven} {
		got := verdictOn(export, []byte(keys[i].Key))
		if got.Result != want || got.Fingerprint != keys[i].Fingerprint {
			t.Errorf("the key %+v gives:\n%s", keys[i], got.Text(false))
		}
	}
}
