package node

import (
	"io"
	"net/url"
	"strings"
	"testing"

	"parley/app/internal/apiclient"
	"parley/internal/testutil/binaries"
	"parley/internal/testutil/suite"
)

// An officer must not take "no events" for "nothing was said".
func TestExportOfALostPeriodNamesTheRestore(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := newProvingPool(t, binaries.Parley(t))
	lost := (p.restoreAs(false).At + 1).String()
	client, err := apiclient.New(apiclient.Options{Dir: p.poolDir()})
	p.must(err)
	for moment, isLost := range map[string]bool{lost: true, "2020-01-01T00:00:00Z": false} {
		query := url.Values{"room": {"Lobby"}, "since": {moment}, "until": {moment}}
		err := client.Download(t.Context(), apiclient.Get(query, "case", "zip"), io.Discard)
		if err == nil || strings.Contains(err.Error(), "restored") != isLost {
			t.Errorf("%s: %v", moment, err)
		}
	}
}

func TestProofOfAFeedThatARestoreHasPausedWarns(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := newProvingPool(t, binaries.Parley(t))
	p.restoreAs(false)
	if said := p.run("feed prove --feed jsonl --out", t.TempDir()); !strings.Contains(said, "Feed jsonl is paused") {
		t.Error(said)
	}
}
