package admin_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"parley/internal/adminapi"
	"parley/internal/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin"
)

// objectingGuard objects, and cannot read the backups.
type objectingGuard struct{}

func (objectingGuard) Describe(p chat.DeletionPause) string { return p.Detail }

func (objectingGuard) Objections() []string { return []string{"backup.keep differs"} }

func (objectingGuard) OldBackups(context.Context) ([]string, error) {
	return nil, errors.New("not mounted")
}

func TestResume(t *testing.T) {
	f := newFixture(t, func(o *admin.Options) { o.Deletion = objectingGuard{} })
	f.talk()
	f.pool.Advance(50 * 24 * time.Hour)
	want[objects.Category](f, 200, "PATCH", "/categories/General", `{"retention_days":30}`)
	want[objects.Hold](f, 200, "PUT", "/holds/h", `{"user_uri":["bob"]}`)
	node := chat.Origin{By: "node:n1", Node: "n1"}.AsPool()
	f.pool.Must(t, node, &chat.PauseDeletion{Cause: event.PausedByClock, Detail: "by a year"})
	paused := f.head()

	preview := want[adminapi.PoolResumed](f, 200, "POST", "/resume?what_if=true", `{}`)
	due := preview.Due
	if f.head() != paused || len(preview.Ended) != 1 || len(preview.Objections) != 1 || len(due.Rooms) != 1 {
		t.Fatalf("the preview: %+v, %+v", preview, due)
	}
	if room := due.Rooms[0]; due.Messages != 2 || room.Name != "Lobby" || room.Messages != 2 || room.Held != 1 {
		t.Errorf("due: %+v", due)
	}
	if !strings.Contains(strings.Join(due.Uncounted, "\n"), "old backups: not mounted") {
		t.Errorf("not counted: %q", due.Uncounted)
	}
	f.refused(409, chat.CodeConflict, "POST", "/categories/General/purge", `{}`)
	f.refused(409, chat.CodeConflict, "POST", "/resume", `{"seen":1}`)
	if got := want[adminapi.PoolResumed](f, 200, "POST", "/resume", `{"keep_paused":true}`); len(got.Ended) > 0 {
		t.Errorf("with keep_paused: %+v", got)
	}

	resumed := want[adminapi.PoolResumed](f, 200, "POST", "/resume", `{}`)
	if f.last().Kind() != event.KindPoolResumed || resumed.Offset != f.head() || len(resumed.Objections) != 1 {
		t.Errorf("resumed: %+v", resumed)
	}
	if status := want[adminapi.DeletionStatus](f, 200, "GET", "/deletion", ""); len(status.Pauses) > 0 {
		t.Errorf("afterwards: %+v", status)
	}
	if purged := want[objects.Purged](f, 200, "POST", "/categories/General/purge", `{}`); purged.Messages != 2 {
		t.Errorf("%d messages were purged, and the preview had 2", purged.Messages)
	}
}
