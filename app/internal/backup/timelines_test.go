package backup

import (
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/internal/storage/destination"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
)

func (s *sharing) byHand(dir string, o Creating) (Created, error) {
	return reopen(s.t, dir).CreateFromStopped(s.t.Context(), s.pool.Log, s.from(o))
}

func (s *sharing) mustByHand(dir string, o Creating) Created {
	s.t.Helper()
	out, err := s.byHand(dir, o)
	if err != nil {
		s.t.Fatal(err)
	}
	return out
}

func TestEachTimelineHasItsOwnBackup(t *testing.T) {
	s := newSharing(t)
	first := s.mustByHand(s.dir, Creating{})
	s.pool.Must(t, chat.Origin{By: "node:n1", Trusted: true}, &chatcmd.RecordRollback{})
	s.pool.Must(t, chat.Origin{By: "node:n1", Trusted: true}, &chatcmd.ResumePool{Seen: s.pool.State().Offset()})
	if _, err := reopen(t, s.dir).Create(s.from(Creating{})); err == nil {
		t.Error("the backup of the first timeline was continued")
	}
	second := s.mustByHand(s.dir, Creating{})
	if second.From.Event != 0 || second.Timeline == 0 || timelineInName(second.Name) != second.Timeline {
		t.Fatalf("the new timeline begins with %+v", second.Part)
	}
	if all := reopen(t, s.dir).Timelines(); !continued(all[0], all) || continued(all[1], all) {
		t.Errorf("only the first timeline is continued, but they are %#v", all)
	}
	s.record("admin:ann", "/backup")
	newer := filepath.Join(s.dir, "1-2"+event.TimelineTag(second.Timeline+1)+extension)
	if err := os.WriteFile(newer, fmt.Appendf(nil, "%-1024s", `{"parley_backup":999}`), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := reopen(t, s.dir).Gap(); !errors.Is(err, log.ErrVersion) {
		t.Errorf("the timeline that a newer release has written: %v", err)
	}
	third := s.mustByHand(s.dir, Creating{Full: true, Keep: 1})
	if len(third.Removed) != 1 || third.Removed[0] != second.Name {
		t.Errorf("%v were removed, want only %s", third.Removed, second.Name)
	}
	for wanted, want := range map[uint64]Mark{third.Timeline: third.To, 0: first.To} {
		set := reopen(t, s.dir)
		if err := set.Choose(&wanted, Moment{}); err != nil {
			t.Fatal(err)
		}
		if got, err := set.Apply(t.Context(), Moment{}, nil, nil, nil); err != nil || !got.same(want) {
			t.Errorf("timeline %d: %+v, %v", wanted, got, err)
		}
	}
	if err := reopen(t, s.dir).Choose(new(uint64(7)), Moment{}); err == nil {
		t.Error("a timeline without a backup was chosen")
	}
}

func TestExtendedLossMovesNoFork(t *testing.T) {
	s := newSharing(t)
	asPool, lost := chat.Origin{By: "node:n1"}.AsPool(), event.PoolRecovered{Lost: []event.NodeID{"n2"}}
	first := s.mustByHand(s.dir, Creating{})
	s.pool.Must(t, asPool, &chat.RecordRecovery{Recovery: lost})
	second := s.mustByHand(s.dir, Creating{})
	s.pool.Must(t, asPool, &chat.RecordRecovery{Recovery: lost, ExtendsLoss: true})
	third := s.mustByHand(s.dir, Creating{})
	all := reopen(t, s.dir).Timelines()
	if !third.From.same(second.To) || len(all) != 2 || all[1].Fork != first.To.Chain {
		t.Errorf("the backup after %+v is %+v, and the timelines are %#v", second.Part, third.Part, all)
	}
}

func TestWhichTimelineIsMeant(t *testing.T) {
	hour := func(n int) event.Time { return event.Time(time.Duration(n) * time.Hour) }
	restored := Timeline{Number: event.NextTimeline(0, hour(12), 1), End: Mark{Event: 70, At: hour(14)}}
	ended := []Timeline{{End: Mark{Event: 90, At: hour(11)}}, restored}
	wentOn := []Timeline{{End: Mark{Event: 90, At: hour(13)}}, restored}
	restored.Fork = "c"
	wasAhead := []Timeline{{End: Mark{Event: 60, At: hour(240), Chain: "c"}}, restored}
	for name, c := range map[string]struct {
		all   []Timeline
		at    Moment
		want  uint64
		clear bool
	}{
		"the end":                    {ended, Moment{}, restored.Number, true},
		"after a fast clock":         {wasAhead, Moment{}, restored.Number, true},
		"the end, beside a trial":    {wentOn, Moment{}, restored.Number, false},
		"a time before the restore":  {ended, Moment{Time: hour(10)}, 0, true},
		"a time after the restore":   {ended, Moment{Time: hour(13)}, restored.Number, true},
		"a time at which both ran":   {wentOn, Moment{Time: hour(13)}, restored.Number, false},
		"an event that both have":    {ended, Moment{Event: 60}, 0, false},
		"an event that only one has": {ended, Moment{Event: 80}, 0, true},
	} {
		if got, clear := timelineAt(c.all, c.at); got != c.want || clear != c.clear {
			t.Errorf("%s: timeline %d, clear: %t", name, got, clear)
		}
	}
}

// Release 0.4 let a complete backup join the files of another pool.
func TestFilesOfAnotherPool(t *testing.T) {
	other, s := newSharing(t), newSharing(t)
	other.record("admin:other", "/backup")
	foreign := other.mustByHand(other.dir, Creating{})
	if _, err := s.byHand(other.dir, Creating{Full: true}); !errors.Is(err, ErrHistory) { // the first events are equal
		t.Errorf("the directory of a clone: %v", err)
	}
	place := destination.Place{Dir: t.TempDir()}
	err := errors.Join(place.Mark(t.Context(), dirMode), place.Record(t.Context(), destination.Position{Pool: "x"}, ""))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.byHand(place.Dir, Creating{}); !errors.As(err, new(*destination.ForeignError)) {
		t.Errorf("another pool's directory: %v", err)
	}
	for range 3 {
		s.record("admin:ann", "/backup")
	}
	s.mustByHand(s.dir, Creating{})
	stray := filepath.Join(s.dir, filepath.Base(foreign.Name))
	if err := os.Rename(foreign.Name, stray); err != nil {
		t.Fatal(err)
	}
	s.record("admin:ann", "/backup")
	out := s.mustByHand(s.dir, Creating{Full: true, Keep: 1})
	if _, err := os.Stat(stray); err != nil || out.Spared != 1 || len(out.Removed) != 1 {
		t.Errorf("%v; %d files were spared, and %v removed", err, out.Spared, out.Removed)
	}
}

func TestRotatedDirectory(t *testing.T) {
	move := func(dir string) error { return os.Rename(dir, dir+".1") }
	recreate := func(dir string) error { return errors.Join(move(dir), os.Mkdir(dir, 0o700)) }
	leaveOldCopy := func(dir string) error {
		return errors.Join(recreate(dir), os.Chtimes(dir+".1", time.Unix(1, 0), time.Unix(1, 0)))
	}
	ofParent := func(change func(string) error) func(string) error {
		return func(dir string) error { return change(filepath.Dir(dir)) }
	}
	for name, c := range map[string]struct {
		between           func(dir string) error
		noAnchor, refused bool
	}{
		"mv":                      {between: move},
		"mv and mkdir":            {between: recreate},
		"rm -r":                   {between: os.RemoveAll},
		"mv after a run of 0.4":   {between: move, noAnchor: true},
		"gone after a run of 0.4": {between: os.RemoveAll, noAnchor: true, refused: true},
		"an old copy beside it":   {between: leaveOldCopy, noAnchor: true, refused: true},
		"another parent":          {between: ofParent(recreate), refused: true},
		"no parent":               {between: ofParent(move), refused: true},
	} {
		s := newSharing(t)
		place := destination.Place{Dir: filepath.Join(s.dir, "share", "b")}
		s.mustByHand(place.Dir, Creating{})
		request := requestFor(place.Dir)
		if !c.noAnchor {
			request += "&anchor=" + url.QueryEscape(place.Anchor())
		}
		s.record("admin:ann", request)
		if err := c.between(place.Dir); err != nil {
			t.Fatal(err)
		}
		_, err := s.byHand(place.Dir, Creating{})
		if destination.IsMissing(err) != c.refused || !c.refused && err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestLostFilesAreNoticed(t *testing.T) {
	for lost, says := range map[string]string{
		"nothing": "", "*": "no backup", "oldest": "incomplete", "*.files": "shared", "newest": "newest",
	} {
		s := newSharing(t)
		s.upload("first")
		first := s.mustByHand(s.dir, Creating{})
		s.upload("second")
		newest := s.mustByHand(s.dir, Creating{})
		before := reopen(t, s.dir)
		names, err := filepath.Glob(filepath.Join(s.dir, lost))
		switch lost {
		case "newest":
			names = []string{newest.Name}
		case "oldest":
			names = []string{first.Name}
		}
		for _, name := range names {
			err = errors.Join(err, os.Remove(name))
		}
		if err != nil {
			t.Fatal(err)
		}
		err = reopen(t, s.dir).lacks(newest.end(), before)
		if (err == nil) != (says == "") || err != nil && !strings.Contains(err.Error(), says) {
			t.Errorf("without %s: %v", lost, err)
		}
	}
}

// The alert on the age of backups must not fire because their share is away for a moment.
func TestMissingShareHasLostNoFile(t *testing.T) {
	s := newSharing(t)
	made := s.mustByHand(s.dir, Creating{})
	schedule := &Schedule{Place: Place{Dir: s.dir}, Guard: new(destination.Guard), History: &History{Log: s.pool.Log},
		Logger: slog.New(slog.DiscardHandler), last: made.end()}
	err := schedule.lookAtFiles(t.Context())
	if err := errors.Join(err, os.RemoveAll(s.dir)); err != nil {
		t.Fatal(err)
	}
	if err := schedule.lookAtFiles(t.Context()); schedule.Err() != nil || schedule.Last().IsZero() {
		t.Errorf("without the share: %v; the last backup is of %v", err, schedule.Last())
	}
	if _, err := MarkAt(t.Context(), s.dir); err != nil {
		t.Fatal(err)
	}
	if err := schedule.lookAtFiles(t.Context()); err == nil {
		t.Error("an empty share has the backup")
	}
}
