package destination

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/internal/storage/s3/s3test"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestGuard(t *testing.T) {
	server := s3test.New(t)
	server.Retention = true
	gone, mountPoint := Place{Dir: filepath.Join(t.TempDir(), "a", "b")}, Place{Dir: t.TempDir()}
	bucket := Place{Dir: "/chat/", Bucket: server.Open(t)}
	object := "chat/" + MarkName
	for name, c := range map[string]struct {
		place    Place
		lose     func() error
		question string
	}{
		"no directory": {gone, func() error { return os.RemoveAll(filepath.Dir(gone.Dir)) }, "Is it mounted?"},
		"mount point":  {mountPoint, func() error { return os.Remove(mountPoint.Dir + "/" + MarkName) }, "mounted?"},
		"bucket":       {bucket, func() error { return bucket.Bucket.Remove(t.Context(), object) }, "endpoint"},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, data := t.Context(), t.TempDir()
			restart := func() *Guard { return NewGuard(data, slog.New(slog.DiscardHandler)) }
			use := newUse(c.place)
			use.Purpose = "backup"
			unmarked := func(when string) {
				t.Helper()
				if marked, err := use.Marked(ctx); marked || err != nil {
					t.Fatalf("%s: marked %v, %v", when, marked, err)
				}
			}
			refused := func(when string, err error) {
				t.Helper()
				if !IsMissing(err) || !strings.Contains(err.Error(), c.question) ||
					!strings.Contains(err.Error(), "`parley destination mark "+c.place.String()+"`") {
					t.Errorf("%s: %v", when, err)
				}
				unmarked(when)
			}
			guard, expected := restart(), use
			expected.MayMark = nil
			refused("without an order", guard.Prepare(ctx, expected))
			must(t, guard.Check(ctx, use))
			unmarked("after a look")
			must(t, guard.Prepare(ctx, use))
			must(t, new(Guard).Prepare(ctx, expected))

			must(t, c.lose())
			refused("while writing", use.Confirm(ctx))
			refused("running", guard.Prepare(ctx, use))
			refused("after a restart", restart().Prepare(ctx, use))
			other := use
			other.Purpose = "feed new"
			refused("for another purpose", guard.Prepare(ctx, other))

			must(t, use.Mark(ctx, 0o700))
			must(t, guard.Prepare(ctx, expected))
		})
	}
}

// A destination that cannot be looked at is neither missing nor new.
func TestUnknownDestination(t *testing.T) {
	server := s3test.New(t)
	server.Down(true)
	use := newUse(Place{Bucket: server.Open(t)})
	if err := new(Guard).Check(t.Context(), use); err == nil || IsMissing(err) {
		t.Errorf("got %v", err)
	}
}
