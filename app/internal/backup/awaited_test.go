package backup

import (
	"context"
	"errors"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/front/access/gate"
	"parley/log/blobs"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/files"
	fileservice "parley/webfront/files"
)

// backUpWithout makes a backup while the node that has some files does not answer.
func (s *sharing) backUpWithout(o Creating, away ...event.Offset) *Shared {
	s.t.Helper()
	ctx, index := s.t.Context(), files.New()
	views, err := projections.OpenStore(s.t.TempDir(), projections.Options{})
	if err != nil {
		s.t.Fatal(err)
	}
	defer views.Close()
	run, err := views.Run(ctx, s.pool.Log, index)
	if err != nil {
		s.t.Fatal(err)
	}
	o.Copy = func(after Mark, shared event.Offset, w io.Writer) error {
		until, err := Copy(ctx, s.pool.Log, after, nil, w)
		if err == nil {
			err = run.WaitFor(ctx, until)
		}
		if err != nil {
			return err
		}
		return CopyShared(ctx, index, shared, until, func(_ context.Context, f *files.File) (*os.File, error) {
			if slices.Contains(away, f.Offset) {
				return nil, fileservice.ErrNoAnswer
			}
			return s.store.Checked(blobs.Sum(f.SHA256))
		}, w)
	}
	out, err := reopen(s.t, s.dir).Create(o)
	if err != nil {
		s.t.Fatal(err)
	}
	return out.Shared.Shared
}

func TestFileOfASilentNodeIsAskedForAgain(t *testing.T) {
	s := newSharing(t)
	s.upload("plan")
	photo := s.upload("photo")
	for _, content := range []string{"table", "chart"} {
		s.upload(content)
		if got := s.backUpWithout(Creating{}, photo.Offset); got.Missing != 1 || got.awaited() == nil {
			t.Errorf("while the node is away: %+v", got)
		}
	}
	s.upload("memo")
	for _, want := range []int{4, 0} {
		if got := s.backUpWithout(Creating{}); got.Files != want || got.awaited() != nil {
			t.Errorf("with the node: %+v, want %d files", got, want)
		}
	}
	if got, _, err := s.contents(Moment{}, nil); err != nil || got != (Contents{Files: 5}) {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestContentOfTwoUploadsIsAwaitedFromTheFirst(t *testing.T) {
	s := newSharing(t)
	first, second := s.upload("photo"), s.upload("photo")
	got := s.backUpWithout(Creating{}, first.Offset, second.Offset)
	if got.Missing != 1 || got.Awaited != first.Offset {
		t.Errorf("%+v, want to await event %d", got, first.Offset)
	}
}

func TestFullBackupWithoutAnyContentKeepsTheOldOnes(t *testing.T) {
	s := newSharing(t)
	plan := s.upload("plan")
	s.backup(Creating{})
	s.backUpWithout(Creating{Full: true, Keep: 1}, plan.Offset, s.upload("photo").Offset)
	if _, names, err := s.contents(Moment{}, nil); err != nil || !slices.Equal(names, []string{"plan"}) {
		t.Errorf("the backup has %q, %v", names, err)
	}
}

func TestNewLeaderFinishesABackupWithoutItsSharedFiles(t *testing.T) {
	s, ctx, index := newSharing(t), t.Context(), files.New()
	views, err := projections.OpenStore(t.TempDir(), projections.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer views.Close()
	run, err := views.Run(ctx, s.pool.Log, index)
	if err != nil {
		t.Fatal(err)
	}
	errBegun := errors.New("a backup has begun")
	submit := func(context.Context, chat.Request) (chat.Outcome, error) { return chat.Outcome{}, errBegun }
	schedule := &Schedule{Source: Source{Log: s.pool.Log, Index: index, Indexed: run.WaitFor}}
	schedule.Inspection = func() *gate.Inspection {
		return &gate.Inspection{Submit: submit, May: func() error { return nil }}
	}
	s.upload("plan")
	s.backup(Creating{})
	whole := reopen(t, s.dir)
	if _, err := schedule.addTo(ctx, *whole, time.Time{}, nil); err != nil {
		t.Errorf("with a whole backup: %v", err)
	}
	if err := os.Remove(whole.Shared[0].Name); err != nil {
		t.Fatal(err)
	}
	_, err = schedule.addTo(ctx, *reopen(t, s.dir), time.Time{}, nil)
	if err == nil || !strings.Contains(err.Error(), errBegun.Error()) {
		t.Errorf("without the shared files: %v", err)
	}
}
