package stopped

import (
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/app/internal/datadir"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
)

// A small pool has all events in one write-ahead log. If that is damaged, the events before the damage are shown.
func TestDamagedLog(t *testing.T) {
	data := t.TempDir()
	p := admintest.New(t, filepath.Join(data, datadir.Log))
	boss := chat.Origin{By: "admin:boss", Node: "n1", Trusted: true}
	for range 500 { // more than a block of the log, which has 32 KiB
		p.Must(t, boss, &chat.CreateCategory{Info: event.CategoryInfo{Name: rand.Text(), Description: rand.Text() + rand.Text() + rand.Text()}})
	}
	last := p.Log.Head().Offset
	if err := p.Log.Close(); err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob(filepath.Join(data, datadir.Log, "*.log"))
	if err != nil || len(files) != 1 {
		t.Fatal(files, err)
	}
	b, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	b[len(b)/2] ^= 1
	if err := os.WriteFile(files[0], b, 0o600); err != nil {
		t.Fatal(err)
	}
	var shown event.Offset
	err = With([]string{data}, func(l *log.Log, x Extent) error {
		shown = x.Last
		return l.Verify(t.Context(), 0, 0, nil)
	})
	if !errors.Is(err, event.ErrCorrupt) || shown < last/4 || shown >= last {
		t.Errorf("%d of %d events are shown: %v", shown, last, err)
	}
}

// A backup has the events that readers leave out, and must not say that it lacks them.
func TestTakeAll(t *testing.T) {
	x := Extent{Proven: 7, Last: 7, Above: 2, Note: "left out"}
	if x.TakeAll(); x.Last != 9 || x.Above != 0 || !strings.Contains(x.Note, "Events 8 to 9 may have been acknowledged") {
		t.Errorf("%+v", x)
	}
}
