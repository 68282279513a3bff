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

func TestConsoleFollowsDownloadsOnceAllNodesCan(t *testing.T) {
	u := newUpgrading(t)
	for _, version := range []string{"0.5.0", "0.6.0", "0.5.0"} {
		u.startN2(version)
		got := u.do("GET", "/self", "").Header().Get("Parley-Follows-Downloads")
		if (got != "") != (version == "0.6.0") {
			t.Errorf("n2 runs %s, and the header is %q", version, got)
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
