package node

import (
	"io"
	"net/url"
	"path"
	"strings"
	"testing"

	"parley/app/internal/apiclient"
	"parley/app/internal/config"
	"parley/internal/admin/objects"
	"parley/internal/export/verdict"
	"parley/internal/testutil/binaries"
	"parley/internal/testutil/suite"
)

func TestEveryNodeTellsTheVerdictOfADownload(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	x := newTrio(t, func(*config.Config) {})
	for i, node := range x.cfg {
		client, err := apiclient.New(apiclient.Options{Dir: x.poolDir(), Server: string(node.Node)})
		if err == nil && i == 0 {
			export := apiclient.Get(url.Values{"download": {"one"}}, "case", "zip")
			err = client.Download(t.Context(), export, io.Discard)
		}
		if err != nil {
			t.Fatal(err)
		}
		if status := endOfDownload(t, client, "one"); !status.IsClean() {
			t.Errorf("%s says %+v, %+v", node.Node, status, status.Verdict)
		}
	}
}

func TestConsoleNamesAnAlteredFile(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := newProvingPool(t, binaries.Parley(t))
	p.feed = p.vault
	p.copyOfBucket()
	file := p.lastFileInBucket()
	for name, versions := range p.bucket.Objects() {
		if path.Base(name) == file {
			altered := versions[0]
			altered.Content = []byte(strings.ToUpper(string(altered.Content)))
			p.bucket.Set(name, altered)
		}
	}
	_, status := p.byConsole(verdict.Archive)
	if !status.IsDamaged() || !strings.Contains(strings.Join(status.Verdict.Findings, " "), file) {
		t.Errorf("the console says %+v, %+v", status, status.Verdict)
	}
}

func TestRestoredPoolOffersTheKeyOfEarlierExports(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := newProvingPool(t, binaries.Parley(t))
	export, _ := p.byConsole(verdict.SelectedExport)
	p.restoreBackup()
	var keys []objects.Key
	p.must(p.apiClient().Do(t.Context(), apiclient.Get(nil, "keys"), &keys))
	if len(keys) != 2 || !keys[0].SignedNext || keys[0].ReplacedAt == "" {
		t.Fatalf("the keys are %+v", keys)
	}
	for i, want := range []verdict.Result{verdict.Proven, verdict.NotProven} {
		got := p.verdictOn(export, []byte(keys[i].Key))
		if got.Result != want || got.Fingerprint != keys[i].Fingerprint {
			t.Errorf("the key %+v gives:\n%s", keys[i], got.Text(false))
		}
	}
}
