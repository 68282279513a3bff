package backup

import (
	"fmt"
	"io"
	"slices"
	"testing"

	"parley/log/event"
)

// hangingStore is a store in which other things happen before one of its files becomes visible.
type hangingStore struct {
	store
	extension string // of that file
	meanwhile func()
}

func (s hangingStore) create(from Mark, extension string) (draft, error) {
	d, err := s.store.create(from, extension)
	if err != nil || extension != s.extension {
		return d, err
	}
	return hangingDraft{d, s.meanwhile}, nil
}

type hangingDraft struct {
	draft
	meanwhile func()
}

func (d hangingDraft) commit(h *Header) (string, error) {
	d.meanwhile()
	return d.draft.commit(h)
}

// A backup hangs, and ends after another node has made later backups and has removed old ones.
func TestBackupThatEndsLate(t *testing.T) {
	for _, hangsAt := range []string{"copy", extension, sharedExtension} {
		for _, isFull := range []bool{false, true} {
			t.Run(fmt.Sprintf("at %s, full %v", hangsAt, isFull), func(t *testing.T) {
				t.Parallel()
				testLateBackup(t, hangsAt, isFull)
			})
		}
	}
}

// testLateBackup lets the other node begin with the other kind of backup.
func testLateBackup(t *testing.T, hangsAt string, isFull bool) {
	t.Helper()
	s := newSharing(t)
	restores := func(when string, want ...string) {
		t.Helper()
		set := reopen(t, s.dir)
		restored, err := set.WriteLog(t.Context(), t.TempDir(), Moment{}, nil, nil)
		if err != nil || restored.Event != s.pool.Log.Head().Offset {
			t.Fatalf("%s, the newest event is not restored: %v", when, err)
		}
		contents, names, err := s.contents(Moment{}, nil)
		if err != nil || contents.Lacking > 0 || !slices.Equal(names, want) {
			t.Fatalf("%s, the shared files are %v, %+v, %v", when, names, contents, err)
		}
	}
	s.upload("plan")
	s.backup(Creating{})
	s.upload("photo")
	otherNodeWorks := func() {
		s.backup(Creating{Keep: 1, Full: !isFull})
		s.upload("table")
		s.backup(Creating{Keep: 1})
	}

	set := reopen(t, s.dir)
	set.store = hangingStore{set.store, hangsAt, otherNodeWorks}
	late := Creating{Keep: 1, Full: isFull}
	late.Copy = func(after Mark, shared event.Offset, w io.Writer) error {
		if hangsAt == "copy" && w != io.Discard { // so its file ends where the other node's newest one does
			otherNodeWorks()
		}
		return CopyStopped(t.Context(), s.pool.Log, []string{s.data}, after, shared, w, nil)
	}
	if _, err := set.Create(late); err != nil {
		t.Fatal(err)
	}
	restores("after the late backup", "plan", "photo", "table")

	s.upload(long)
	s.backup(Creating{Keep: 1})
	restores("after the next backup", "plan", "photo", "table", "long ")
}
