package backup

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"testing"
	"time"

	"parley/app/internal/datadir"
	"parley/app/internal/pooldir"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/projections/history"
	"parley/projections/projectionstest"
	"parley/projections/state"
)

// restoredViews restores a backup, and returns the directory of the node's views.
func restoredViews(t *testing.T, backup string) string {
	t.Helper()
	o := Restoring{Dir: t.TempDir(), Pool: pooldir.Options{Nodes: 1, BasePort: 15000}, NoKeys: true}
	r, err := reopen(t, backup).Restore(t.Context(), o, time.Now(), nil)
	if err != nil {
		t.Fatal(err)
	}
	node, err := r.Pool.Nodes[0].Load(nil)
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(node.Data, datadir.Views)
}

// rowReader is a projection that also keeps the Reader of its rows.
type rowReader struct {
	projections.Projection
	rows projections.Reader
}

func (p *rowReader) Load(r projections.Reader, at event.Offset) error {
	p.rows = r
	return p.Projection.(projections.Loader).Load(r, at)
}

// A restored node has the rows that it would have got from reading the log, and need not read it.
func TestRestoreLeavesTheRowsOfAReplay(t *testing.T) {
	l, backup := projectionstest.NewLog(t), t.TempDir()
	projectionstest.NewLife(l, 1).Until(1000)
	add(t, backup, l.Log, false)
	restored := restoredViews(t, backup)
	rowsIn := func(dir string, src projections.Source, p projections.Projection) map[string]string {
		store, err := projections.OpenStore(dir, projections.Options{})
		if err != nil {
			t.Fatal(err)
		}
		defer store.Close()
		reader := &rowReader{Projection: p}
		r, err := store.Run(t.Context(), src, reader)
		if err != nil {
			t.Fatal(err)
		}
		if src.Head().Offset == 0 && r.Offset() != l.Head().Offset {
			t.Fatalf("%s is at event %d", p.Name(), r.Offset())
		}
		projectionstest.Wait(t, r, l.Head().Offset)
		rows := map[string]string{}
		err = reader.rows.Scan(nil, nil, func(key, value []byte) bool {
			rows[string(key)] = string(value)
			return true
		})
		if err != nil {
			t.Fatal(err)
		}
		return rows
	}
	for _, p := range [][2]projections.Projection{{state.New(), state.New()}, {history.New(), history.New()}} {
		got, want := rowsIn(restored, projectionstest.NewLog(t), p[0]), rowsIn(t.TempDir(), l, p[1])
		if !maps.Equal(got, want) {
			t.Errorf("the %d rows of %s differ from the %d of a replay", len(got), p[0].Name(), len(want))
		}
	}
}

// The history is built before the log is erased, so it has seen the text.
func TestRestoredViewsHaveNoErasedText(t *testing.T) {
	const text = "Zq7xK9vWm3Lp0RtYb8NcHs5D" // it does not compress
	p, rooms := town(t)
	backup := t.TempDir()
	talk(t, p, rooms, 1)
	alice := chat.Origin{By: "sip:alice@contoso.test", Endpoint: "e0", Node: "n1", Incarnation: 1}
	p.Must(t, alice, &chat.Post{Room: rooms[0], Text: text})
	add(t, backup, p.Log, false)
	p.Must(t, chat.Origin{By: "admin:boss", Node: "n1", Trusted: true}, &chat.ClearRoom{Room: rooms[0], Until: p.Now()})
	add(t, backup, p.Log, false)
	names, err := filepath.Glob(filepath.Join(restoredViews(t, backup), "*"))
	if err != nil || len(names) == 0 {
		t.Fatal(names, err)
	}
	for _, name := range names {
		if content, err := os.ReadFile(name); err != nil || bytes.Contains(content, []byte(text)) {
			t.Errorf("%s has the erased text, or cannot be read: %v", name, err)
		}
	}
}

// The first start of a restored pool looks for its last backup, and must not read the old pool's events for that.
func TestLastBackupOfARestoredPool(t *testing.T) {
	l := projectionstest.NewLog(t)
	backUp := func(to string) {
		l.Add(event.Draft{Event: &event.AdminRead{What: string(roles.BackupRun), Filter: requestFor(to)}})
	}
	backUp("/old")
	recovered := l.Add(event.Draft{Event: &event.PoolRecovered{Timeline: 1}})
	want := func(began event.Offset, to string, readsAll bool) {
		t.Helper()
		h := &History{Log: l.Log}
		if run, err := h.LastOfPool(t.Context(), began); err != nil || run.To != to || (h.read > 0) != readsAll {
			t.Errorf("since event %d: %q, %v, read up to %d; want %q", began, run.To, err, h.read, to)
		}
	}
	want(recovered, "/old", true)
	restored := l.Add(event.Draft{Event: &event.PoolRecovered{Timeline: 2, Reason: event.RestoredUpTo + "2"}})
	want(restored, "", false)
	backUp("/new")
	want(restored, "/new", false)
}
