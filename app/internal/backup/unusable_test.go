package backup

import (
	"context"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/app/internal/backup/internal/prepared"
	"parley/app/internal/datadir"
	"parley/log"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/state"
)

// preparedTown returns a pool with a shared file, and a preparation whose stores have tables.
func preparedTown(t *testing.T) (*sharing, *spare) {
	pool := newSharing(t)
	s := newSpare(t, pool.dir)
	pool.upload("plan")
	pool.talkAndBackUp(false)
	s.prepare(Moment{})
	pool.talkAndBackUp(false)
	s.prepare(Moment{})
	return pool, s
}

func (s *sharing) talkAndBackUp(full bool) {
	talk(s.t, s.pool, []event.RoomID{s.room}, 1)
	s.backup(Creating{Full: full})
}

func wantRefusal(t *testing.T, err error, words string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), words) || strings.Contains(err.Error(), "\n") {
		t.Errorf("got %v, want one line with %q", err, words)
	}
}

// bothRefuse checks that neither a restore nor a run accepts the preparation.
func (s *spare) bothRefuse(at Moment, words string) {
	s.t.Helper()
	_, err := s.tryRestore(s.dir, at, 1)
	wantRefusal(s.t, err, words)
	_, err = s.tryPrepare(at)
	wantRefusal(s.t, err, words)
}

func (s *spare) firstFile(pattern string) string {
	s.t.Helper()
	names, err := filepath.Glob(filepath.Join(s.dir, pattern))
	if err != nil || len(names) == 0 {
		s.t.Fatalf("no file %s: %v", pattern, err)
	}
	return names[0]
}

func TestPreparationOfAnotherPool(t *testing.T) {
	pool, s := preparedTown(t)
	other := newSharing(t)
	s.backup = other.dir
	other.upload("another plan")
	other.talkAndBackUp(false)
	s.bothRefuse(Moment{}, "another pool or timeline") // it is shorter
	other.talkAndBackUp(false)
	s.bothRefuse(Moment{}, "another pool or timeline") // its files end at the same entry
	other.talkAndBackUp(false)
	s.bothRefuse(Moment{}, "another pool or timeline")
	other.talkAndBackUp(true)
	s.bothRefuse(Moment{}, "another pool or timeline")
	s.bothRefuse(Moment{Event: other.pool.Log.Head().Offset - 1}, "another pool or timeline")
	s.backup = pool.dir
	s.restoreBothWays(Moment{})
}

func TestPreparationOfAnotherTimeline(t *testing.T) {
	pool, s := preparedTown(t)
	backUpRestored := func(at Moment) string {
		r, err := s.tryRestore("", at, 1)
		check(t, err)
		l, err := log.Open(filepath.Join(dataOf(t, r.Pool, 0), datadir.Log), log.Options{ReadOnly: true})
		check(t, err)
		backup := t.TempDir()
		set := reopen(t, backup)
		set.Select(r.Timeline)
		_, err = set.Create(Creating{Copy: func(after Mark, shared event.Offset, w io.Writer) error {
			return CopyStopped(t.Context(), l, []string{pool.data}, after, shared, w, nil)
		}})
		check(t, errors.Join(err, l.Close()))
		return backup
	}
	forked, continued := backUpRestored(Moment{Event: pool.pool.Log.Head().Offset - 1}), backUpRestored(Moment{})
	earlier := s.backup
	s.backup = forked
	_, err := s.tryRestore(s.dir, Moment{}, 1)
	wantRefusal(t, err, "another pool or timeline")
	if r := s.prepare(Moment{}); r.State.Timeline() == 0 || r.NewEvents != r.Event || len(s.notes) != 1 {
		t.Errorf("it has not begun again: %d of %d events are new, notes %q", r.NewEvents, r.Event, s.notes)
	}
	s.backup = earlier
	s.bothRefuse(Moment{}, "another pool or timeline")

	s.dir = t.TempDir()
	s.prepare(Moment{})
	s.backup = continued
	if r := s.prepare(Moment{}); r.State.Timeline() == 0 || r.NewEvents == r.Event {
		t.Error("the preparation has not followed to the new timeline")
	}
}

func TestPreparationThatIsTooFar(t *testing.T) {
	pool, s := preparedTown(t)
	set := reopen(t, pool.dir)
	s.bothRefuse(Moment{Event: set.Last().To.Event - 1}, "cannot go back to event")
	s.bothRefuse(Moment{Time: set.Parts[0].To.At}, "cannot go back to")
	s.restoreBothWays(Moment{Time: set.Last().To.At})
	check(t, os.Remove(set.Last().Name))
	s.bothRefuse(Moment{}, "but the backup ends at event")
}

func TestPreparationOfANewerVersion(t *testing.T) {
	_, s := preparedTown(t)
	check(t, os.WriteFile(s.firstFile("manifest.json"), []byte(`{"parley_preparation":2}`), 0o600))
	s.bothRefuse(Moment{}, "newer version")
}

// earlierState is the room state of an earlier version, whose rows this one cannot read.
type earlierState struct{}

func (earlierState) Name() string { return state.Name }
func (earlierState) Version() int { return state.New().Version() - 1 }

func (earlierState) Apply(w projections.Writer, _ event.Envelope) error {
	return w.Set([]byte("old"), []byte("row"))
}

func TestPreparationOfAnEarlierVersion(t *testing.T) {
	pool, s := preparedTown(t)
	dir, err := prepared.Edit(t.Context(), s.dir, s.notify)
	check(t, err)
	check(t, dir.Begin(nil))
	store, err := projections.OpenStore(filepath.Join(s.dir, datadir.Views), projections.Options{})
	check(t, err)
	runner, err := store.Run(t.Context(), pool.pool.Log, earlierState{})
	check(t, err)
	check(t, runner.WaitFor(t.Context(), pool.pool.Log.Head().Offset))
	check(t, errors.Join(store.Close(), dir.Finish(t.Context(), dir.Notes(), time.Now()), dir.Close()))
	pool.talkAndBackUp(false)
	s.restoreBothWays(Moment{})
	wantAllViewsAt(t, s.dir, s.prepare(Moment{}).Event)
}

func TestDirectoriesThatAreNoPreparation(t *testing.T) {
	pool, s := preparedTown(t)
	r := s.restoreBothWays(Moment{})
	for _, dir := range []string{t.TempDir(), filepath.Join(t.TempDir(), "missing"), pool.dir} {
		_, err := s.tryRestore(dir, Moment{}, 1)
		wantRefusal(t, err, "has no preparation")
	}
	_, err := datadir.Claim(s.dir, datadir.Owner{Node: "n1"})
	wantRefusal(t, err, "no node can run")
	inside := Restoring{Dir: filepath.Join(s.dir, "new"), Prepared: s.dir, NoKeys: true}
	_, err = reopen(t, pool.dir).Restore(t.Context(), inside, time.Now(), nil)
	wantRefusal(t, err, "is in the preparation")

	link := filepath.Join(t.TempDir(), "link")
	check(t, os.Symlink(pool.dir, link))
	for dir, words := range map[string]string{
		r.Pool.Dir:                    "neither empty nor a preparation",
		dataOf(t, r.Pool, 0):          "data directory of a node",
		pool.dir:                      "among the backups",
		filepath.Join(link, "a", "b"): "among the backups",
	} {
		s.dir = dir
		_, err := s.tryPrepare(Moment{})
		wantRefusal(t, err, words)
	}
}

func TestPreparationWithADamagedLogIsRefused(t *testing.T) {
	for name, damage := range map[string]func(*spare){
		"missing table":    func(s *spare) { check(s.t, os.Remove(s.firstFile("log/*.sst"))) },
		"short table":      func(s *spare) { check(s.t, os.Truncate(s.firstFile("log/*.sst"), 10)) },
		"mutable file":     func(s *spare) { flipByte(s.t, s.firstFile("log/MANIFEST-*"), 20) },
		"manifest":         func(s *spare) { flipByte(s.t, s.firstFile("manifest.json"), 200) },
		"missing manifest": func(s *spare) { check(s.t, os.Remove(s.firstFile("manifest.json"))) },
		"rot":              func(s *spare) { flipByte(s.t, s.firstFile("log/*.sst"), 20) },
		"rot that a run has found": func(s *spare) {
			flipByte(s.t, s.firstFile("log/*.sst"), 20)
			_, err := s.tryPrepare(Moment{})
			wantRefusal(s.t, err, "is damaged")
		},
	} {
		t.Run(name, func(t *testing.T) {
			_, s := preparedTown(t)
			damage(s)
			s.bothRefuse(Moment{}, "the preparation is damaged")
		})
	}
}

func TestDamagedDerivedDataIsMadeAgain(t *testing.T) {
	for _, pattern := range []string{"views/*.sst", "search/*/*/store/*.zap", "files/??/*"} {
		t.Run(filepath.Dir(pattern), func(t *testing.T) {
			pool, s := preparedTown(t)
			name := s.firstFile(pattern)
			flipByte(t, name, 20)
			damaged, err := os.ReadFile(name)
			check(t, err)
			if names := filesWith(t, s.restoreBothWays(Moment{}).Pool.Dir, string(damaged)); len(names) > 0 {
				t.Errorf("the restored pool has the damaged file: %v", names)
			}
			r := s.prepare(Moment{})
			s.restoreBothWays(Moment{})
			if len(s.notes) != 2 || r.Lacking > 0 {
				t.Errorf("notes %q, %+v", s.notes, r.Contents)
			}
			wantAllViewsAt(t, s.dir, pool.pool.Log.Head().Offset)
		})
	}
}

// The manifest gets the checksums of the damaged tables, as after an interrupted run.
func TestDamageThatOnlyAStoreFindsIsOneSentence(t *testing.T) {
	for _, part := range []string{datadir.Log, datadir.Views} {
		t.Run(part, func(t *testing.T) {
			pool, s := preparedTown(t)
			tables, err := filepath.Glob(filepath.Join(s.dir, part, "*.sst"))
			check(t, err)
			dir, err := prepared.Edit(t.Context(), s.dir, s.notify)
			check(t, err)
			check(t, dir.Begin(nil))
			for _, name := range tables {
				flipByte(t, name, 20)
				check(t, os.Chtimes(name, time.Unix(1, 0), time.Unix(1, 0)))
			}
			check(t, errors.Join(dir.Finish(t.Context(), dir.Notes(), time.Now()), dir.Close()))
			pool.talkAndBackUp(false)
			want := "the preparation in " + s.dir + " is damaged; check the disk, and " + prepared.StartAgain
			if _, err := s.tryRestore(s.dir, Moment{}, 1); err == nil || err.Error() != want {
				t.Errorf("restore: got %v, want %s", err, want)
			}
			if _, err := s.tryPrepare(Moment{}); err == nil || err.Error() != want {
				t.Errorf("run: got %v, want %s", err, want)
			}
		})
	}
}

func TestTouchedFileIsNoDamage(t *testing.T) {
	_, s := preparedTown(t)
	check(t, os.Chtimes(s.firstFile("log/*.sst"), time.Unix(1, 0), time.Unix(1, 0)))
	s.restoreBothWays(Moment{})
	s.prepare(Moment{})
	if len(s.notes) > 0 {
		t.Error(s.notes)
	}
}

// A run ends after it has changed the stores, and before it has written its manifest.
func TestInterruptedPreparationContinues(t *testing.T) {
	pool, s := preparedTown(t)
	pool.upload("photo")
	pool.pool.Must(t, asBoss, &chat.ClearRoom{Room: pool.room, Until: pool.pool.Now()})
	pool.talkAndBackUp(false)
	dir, err := prepared.Edit(t.Context(), s.dir, s.notify)
	check(t, err)
	step := advancing{dir: s.dir, preparing: true}
	check(t, errors.Join(step.continueWith(dir, nil, nil), dir.Begin(nil)))
	_, err = reopen(t, pool.dir).advance(t.Context(), step)
	check(t, err)

	_, err = s.tryPrepare(Moment{})
	wantRefusal(t, err, "another run")
	ctx, cancel := context.WithCancel(t.Context())
	waiting := Restoring{Dir: t.TempDir(), Prepared: s.dir, NoKeys: true, Notify: func(string) { cancel() }}
	if _, err := reopen(t, pool.dir).Restore(ctx, waiting, time.Now(), nil); !errors.Is(err, context.Canceled) {
		t.Errorf("a restore has not waited for the run: %v", err)
	}

	check(t, dir.Close())
	s.restoreBothWays(Moment{})
	if r := s.prepare(Moment{}); r.Contents != (Contents{Files: 2}) || len(s.notes) > 0 {
		t.Errorf("%+v, notes %q", r.Contents, s.notes)
	}
}

func TestOnlyItsOwnerRunsAPreparation(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can give files away")
	}
	pool, s := preparedTown(t)
	pool.talkAndBackUp(false)
	check(t, os.Chown(s.dir, 61001, 61001))
	before := filesIn(t, s.dir)
	_, err := s.tryPrepare(Moment{})
	wantRefusal(t, err, "belongs to the user with UID 61001")
	s.restoreBothWays(Moment{})
	if !maps.Equal(before, filesIn(t, s.dir)) {
		t.Error("root has changed the files of another user")
	}
}

func TestRestoreFollowsNoSymbolicLinkInAPreparation(t *testing.T) {
	_, s := preparedTown(t)
	outside, link := filepath.Join(t.TempDir(), "outside"), filepath.Join(s.dir, datadir.Views, "link")
	check(t, errors.Join(os.WriteFile(outside, nil, 0o600), os.Symlink(outside, link)))
	_, err := s.tryRestore(s.dir, Moment{}, 1)
	wantRefusal(t, err, "symbolic link")

	files := filepath.Join(s.dir, datadir.Files)
	check(t, errors.Join(os.Remove(link), os.Remove(outside), os.Rename(files, outside), os.Symlink(outside, files)))
	_, err = s.tryRestore(s.dir, Moment{}, 1)
	wantRefusal(t, err, "symbolic link")
}

func TestFirstRunThatFailsCanBeRepeated(t *testing.T) {
	pool := newSharing(t)
	s := newSpare(t, pool.dir)
	pool.talkAndBackUp(false)
	pool.talkAndBackUp(false)
	last := reopen(t, pool.dir).Last().Name
	intact, err := os.ReadFile(last)
	check(t, err)
	flipByte(t, last, headerBytes+40)
	_, err = s.tryPrepare(Moment{})
	wantRefusal(t, err, last+" is damaged")
	check(t, os.WriteFile(last, intact, 0o600))
	s.restoreBothWays(Moment{})
	wantAllViewsAt(t, s.dir, s.prepare(Moment{}).Event)
}
