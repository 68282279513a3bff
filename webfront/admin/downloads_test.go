package admin_test

import (
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/internal/export/handover"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

func TestOnlyItsCallerLearnsWhyADownloadFailed(t *testing.T) {
	f := newFixture(t)
	refusal := f.refused(404, chat.CodeNotFound, "GET", "/case/zip?room=nowhere&download=one", "")
	own := want[handover.DownloadStatus](f, 200, "GET", "/downloads/one", "")
	if own.State != handover.Failed || own.Reason != refusal.Detail {
		t.Errorf("the caller gets %+v", own)
	}
	other := want[handover.DownloadStatus](f, 200, "GET", "/downloads/one", "", as(f.issue("ann", "auditor"))...)
	if other.State != handover.Unknown {
		t.Errorf("another auditor gets %+v", other)
	}
}

func TestConsoleOfThePreviousReleaseIsOfferedAllFeatures(t *testing.T) {
	headers := newFixture(t).do("GET", "/self", "").Header()
	for _, name := range []string{"Parley-Follows-Downloads", "Parley-Format-06", "Parley-Format-07"} {
		if headers.Get(name) == "" {
			t.Errorf("the header %s is missing", name)
		}
	}
}

func TestSenderIsWarnedOfAPossibleRollback(t *testing.T) {
	for _, possible := range []bool{false, true} {
		f := newFixture(t, func(o *core.Options) { o.MayBeRolledBack = func() bool { return possible } })
		f.prover.feed(f)
		header := f.do("GET", "/case?format=jsonl", "").Header().Get(adminapi.WarningHeader)
		f.do("GET", "/case/zip?room=nowhere&download=one", "") // a refusal ends the download at once
		status := want[handover.DownloadStatus](f, 200, "GET", "/downloads/one", "")
		if strings.Contains(header, "old copy") != possible || status.Warning != header {
			t.Errorf("possible=%t: the command gets %q, and the console %q", possible, header, status.Warning)
		}
	}
}
