package admin_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/objects"
	"parley/projections/chat"
)

func TestUncheckedCopiesGiveNoEvidence(t *testing.T) {
	f := newFixture(t)
	f.deskWithCarol()
	f.api.AwaitChecked = func(context.Context, time.Duration) error {
		return chat.Refuse(chat.CodeUnavailable, "the copies are not checked")
	}
	for _, path := range []string{"/case", "/checkpoint", "/walls/w/proof", "/rooms/Desk/readers", "/data/export"} {
		f.refused(503, chat.CodeUnavailable, "GET", path, "")
	}
	f.refused(503, chat.CodeUnavailable, "DELETE", "/rooms/Desk", "")
	f.refused(503, chat.CodeUnavailable, "POST", "/rooms/Desk/messages/remove", `{"filter":"after","remove":true}`)
	f.refused(404, chat.CodeNotFound, "DELETE", "/approvals/1", "")
	if warning := f.warningsOf("/rooms/Desk/messages"); !strings.Contains(warning, "not checked yet") {
		t.Errorf("a read warns %q", warning)
	}
	if h := want[objects.Hold](f, 200, "PUT", "/holds/h", `{"user_uri":["carol"],"with_rooms":true}`); !h.Unresolved {
		t.Errorf("the hold was narrowed by the copy: %+v", h)
	}
}
