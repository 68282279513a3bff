package admin_test

import (
	"testing"

	"parley/internal/export/handover"
	"parley/projections/chat"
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
