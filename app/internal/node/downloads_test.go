package node

import (
	"io"
	"net/url"
	"testing"

	"parley/app/internal/apiclient"
	"parley/app/internal/config"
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
