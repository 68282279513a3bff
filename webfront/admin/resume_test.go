package admin_test

import (
	"context"
	"crypto/sha256"
	"errors"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

// objectingGuard objects, and cannot read the backups.
type objectingGuard struct{}

func (objectingGuard) Describe(p chat.DeletionPause) string { return p.Detail }

func (objectingGuard) Objections() []string { return []string{"backup.keep differs"} }

func (objectingGuard) OldBackups(context.Context) ([]string, error) {
	return nil, errors.New("not mounted")
}

func TestResume(t *testing.T) {
	f := newFixture(t, func(o *core.Options) { o.Deletion = objectingGuard{} })
	f.talk()
	f.pool.Advance(50 * 24 * time.Hour)
	want[objects.Category](f, 200, "PATCH", "/categories/General", `{"retention_days":30}`)
	want[objects.Hold](f, 200, "PUT", "/holds/h", `{"user_uri":["bob"],"with_rooms":false}`)
	node := chat.Origin{By: "node:n1", Node: "n1"}.AsPool()
	f.pool.Must(t, node, &chatcmd.PauseDeletion{Cause: event.PausedByClock, Detail: "by a year"})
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
	operator := as(f.issue("otto", "operator"))
	totals := want[adminapi.PoolResumed](f, 200, "POST", "/resume?what_if=true", `{}`, operator...)
	if len(totals.Ended) != 1 || totals.Due.Messages != 2 || len(totals.Due.Rooms) > 0 {
		t.Errorf("an operator's preview: %+v, %+v", totals, totals.Due)
	}
	f.refused(403, chat.CodeForbidden, "POST", "/resume", `{}`, operator...)
	f.refused(403, chat.CodeForbidden, "POST", "/resume?what_if=false", `{}`, operator...)
	f.refused(400, chat.CodeInvalid, "POST", "/resume?what_if=true&what_if=false", `{}`, operator...)
	f.refused(403, chat.CodeForbidden, "POST", "/resume?what_if=true", `{}`, as(f.issue("audrey", "auditor"))...)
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

// The preview counts uploads that were never posted, and files that only expired messages link to.
func TestResumeCountsFiles(t *testing.T) {
	f := withUploads(t)
	f.town()
	want[objects.Category](f, 200, "PATCH", "/categories/General", `{"file_upload":true}`)
	hall, bob := f.openRoom("Hall"), userOrigin("bob")
	f.pool.Must(t, bob, &chat.Join{Rooms: []event.RoomID{hall}})
	upload := func(size uint64) *chat.Post {
		sum := sha256.Sum256(make([]byte, size))
		file := f.pool.Must(t, bob, &chat.UploadFile{Room: hall, Size: size, SHA256: sum[:], Extension: "txt"})
		uri := chat.FileURI("contoso.test", hall, file.Result.File, "txt")
		return &chat.Post{Room: hall, Text: "x", Links: []event.Link{{Kind: event.LinkFile, URI: uri}}}
	}
	upload(1) // never posted
	expired, postedAgain := upload(10), upload(100)
	for _, post := range []*chat.Post{expired, expired, postedAgain} {
		f.pool.Must(t, bob, post)
	}
	f.pool.Advance(50 * 24 * time.Hour)
	f.pool.Must(t, bob, postedAgain)
	upload(1000) // it may yet be posted
	want[objects.Category](f, 200, "PATCH", "/categories/General", `{"retention_days":30}`)

	due := want[adminapi.PoolResumed](f, 200, "POST", "/resume?what_if=true", `{}`).Due
	if due.Messages != 3 || due.Files != 2 || due.FileBytes != 11 || len(due.Uncounted) > 0 ||
		len(due.Rooms) != 1 || due.Rooms[0].Files != 2 {
		t.Errorf("due: %+v", due)
	}
}
