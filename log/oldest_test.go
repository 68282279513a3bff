package log

import (
	"errors"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/log/event"
)

// appendEvent appends an entry with one event. The entry need not continue the chain, because it is not committed.
func appendEvent(t *testing.T, l *Log, e event.Event) {
	t.Helper()
	var linked event.Linked
	if err := linked.Link(&event.Batch{Base: 1, At: 1, Events: []event.Draft{{Event: e}}}); err != nil {
		t.Fatal(err)
	}
	batch, err := linked.Seal(new(event.Press))
	if err != nil {
		t.Fatal(err)
	}
	if err := l.Append([]Record{{Index: l.LastIndex() + 1, Term: 1, Data: batch.Data}}); err != nil {
		t.Fatal(err)
	}
}

// afterPowerCut returns the log as it would be found if the machine lost its power now.
func afterPowerCut(t *testing.T, disk *vfs.MemFS) (*Log, error) {
	t.Helper()
	l, err := Open("log", Options{FS: disk.CrashClone(vfs.CrashCloneCfg{})})
	if err == nil {
		t.Cleanup(func() {
			if err := l.Close(); err != nil {
				t.Error(err)
			}
		})
	}
	return l, err
}

// refusesReleasesBefore04 reads the format row after a power cut, as the releases up to 0.3 do.
func refusesReleasesBefore04(t *testing.T, disk *vfs.MemFS) bool {
	t.Helper()
	l, err := afterPowerCut(t, disk)
	if err != nil {
		t.Fatal(err)
	}
	row, _, err := getRow(dbOf(l), formatKey)
	if err != nil {
		t.Fatal(err)
	}
	name, err := open(formatKey, row)
	if errors.Is(err, ErrVersion) {
		return true
	}
	if err != nil || string(name) != formatName {
		t.Fatalf("earlier releases would take the log for damaged: %q, %v", name, err)
	}
	return false
}

func crashableLog(t *testing.T) (*Log, *vfs.MemFS) {
	t.Helper()
	disk := vfs.NewCrashableMem()
	l, err := Open("log", Options{FS: disk})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	})
	return l, disk
}

// An entry that earlier releases cannot read locks them out in the write that stores it, and only while it is there.
func TestEarlierReleasesAreRefused(t *testing.T) {
	for name, c := range map[string]struct {
		event   event.Event
		refused bool
	}{
		"a pool of 0.2":     {&event.PoolFormed{}, false},
		"a pool of 0.3":     {&event.PoolFormed{Format: event.Format03}, false},
		"a pool of 0.4":     {&event.PoolFormed{Format: event.Format04}, true},
		"a pool of 0.5":     {&event.PoolFormed{Format: event.Format05}, true},
		"a pool of 0.7":     {&event.PoolFormed{Format: event.Format07}, true},
		"the step to 0.3":   {&event.FormatRaised{Format: event.Format03}, false},
		"0.3 was skipped":   {&event.FormatRaised{Format: event.Format03, Oldest: event.Format04}, true},
		"the upgrade's end": {&event.FormatRaised{Format: event.Format04}, true},
	} {
		t.Run(name, func(t *testing.T) {
			l, disk := crashableLog(t)
			appendEvent(t, l, &event.NodeLost{})
			appendEvent(t, l, c.event)
			appendEvent(t, l, c.event)
			for _, removedFrom := range []event.Index{4, 3, 2} {
				if err := l.TruncateSuffix(removedFrom); err != nil {
					t.Fatal(err)
				}
				if got, want := refusesReleasesBefore04(t, disk), c.refused && removedFrom > 2; got != want {
					t.Errorf("with %d entries: refused %v, want %v", removedFrom-1, got, want)
				}
			}
		})
	}
}

func TestLaterReleaseIsRequired(t *testing.T) {
	l, disk := crashableLog(t)
	appendEvent(t, l, &event.NodeLost{})
	appendEvent(t, l, &event.FormatRaised{Format: event.Format04})
	appendEvent(t, l, &event.FormatRaised{Format: "v7.0"})
	for upTo, want := range []string{"", "", event.Format04, "v7.0"} {
		if got, err := l.OldestRelease(event.Index(upTo)); got != want || err != nil {
			t.Errorf("up to entry %d: %q, %v; want %q", upTo, got, err, want)
		}
	}
	_, err := afterPowerCut(t, disk)
	if !errors.Is(err, ErrVersion) || errors.Is(err, event.ErrCorrupt) || !strings.Contains(err.Error(), "parley 7.0") {
		t.Errorf("a log of a later release: %v", err)
	}
}

// An earlier release stores the event that raises the format without changing the format row.
func TestRequireFormat(t *testing.T) {
	l, disk := crashableLog(t)
	appendEvent(t, l, &event.FormatRaised{Format: event.Format04})
	if err := dbOf(l).Set(formatKey, requirements(nil).row(), pebble.Sync); err != nil {
		t.Fatal(err)
	}
	for _, format := range []string{event.Format03, event.Format04} {
		if err := l.RequireFormat(format); err != nil {
			t.Fatal(err)
		}
		if got := refusesReleasesBefore04(t, disk); got != (format == event.Format04) {
			t.Errorf("format %s: refused %v", format, got)
		}
	}
}
