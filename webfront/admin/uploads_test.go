package admin_test

import (
	"context"
	"crypto/sha256"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/blobs"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	uploaded "parley/projections/files"
	"parley/webfront/admin/admintest"
	"parley/webfront/admin/core"
	"parley/webfront/files"
)

// withUploads returns a fixture that knows of uploads, but has no contents of files.
func withUploads(t *testing.T) *fixture {
	pool, index := admintest.New(t, ""), uploaded.New()
	views, err := projections.OpenStore("views", projections.Options{FS: vfs.NewMem(), CacheBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = views.Close() })
	run, err := views.Run(context.Background(), pool.Log, index)
	if err != nil {
		t.Fatal(err)
	}
	settled := func(ctx context.Context) error { return run.WaitFor(ctx, pool.Log.Head().Offset) }
	store, err := blobs.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	service := files.New(files.Config{Index: index, Settled: settled, Store: store})
	return fixtureOf(t, pool, func(o *core.Options) { o.Files = service })
}

func TestHeldUploadKeepsItsRoom(t *testing.T) {
	f := withUploads(t)
	f.town()
	want[objects.Category](f, 200, "PATCH", "/categories/General", `{"file_upload":true}`)
	hall := f.openRoom("Hall")
	f.write(hall, "alice", "hello") // the hold does not keep this message
	f.pool.Must(t, userOrigin("bob"), &chat.Join{Rooms: []event.RoomID{hall}})
	sum := sha256.Sum256([]byte("draft"))
	f.pool.Must(t, userOrigin("bob"),
		&chat.UploadFile{Room: hall, Size: 5, SHA256: sum[:], Type: "text/plain", Extension: "txt"})

	want[objects.Hold](f, 200, "PUT", "/holds/H", `{"user_uri":["bob"]}`)
	for _, query := range []string{"?what_if=true", ""} {
		problem := want[adminapi.Problem](f, 409, "DELETE", "/rooms/Hall"+query, "")
		hasAll(t, problem.Rule+" "+problem.Detail, chat.RuleHold, "never posted", `legal hold "H"`)
	}
	want[objects.Hold](f, 200, "PUT", "/holds/H", `{"user_uri":["carol"]}`)
	want[adminapi.Removed](f, 200, "DELETE", "/rooms/Hall", "")
}
