package prepared

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"parley/log/blobs"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func write(t *testing.T, dir, name string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	check(t, errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(name), 0o600)))
	return path
}

func TestCloneLinksOnlyWhatNoStoreChanges(t *testing.T) {
	from, to := t.TempDir(), t.TempDir()
	linked := map[string]bool{
		"log/000001.sst": true, "search/messages/1/store/1.zap": true, "views/snapshots/state-01": true,
		"files/00/" + blobs.Sum{}.String(): true,

		"log/000002.log": false, "log/LOCK": false, "views/MANIFEST-000001": false, "search/messages/current": false,
		"search/messages/1/store/root.bolt": false, "views/snapshots/state-02.tmp": false, "files/partial/1": false,
	}
	for name := range linked {
		write(t, from, name)
	}
	check(t, Clone(t.Context(), from, to, nil, func(reason error) { t.Error(reason) }))
	for name, want := range linked {
		source, sourceErr := os.Stat(filepath.Join(from, name))
		target, targetErr := os.Stat(filepath.Join(to, name))
		check(t, errors.Join(sourceErr, targetErr))
		if os.SameFile(source, target) != want || source.Size() != target.Size() {
			t.Errorf("%s has %d of %d bytes, and should be linked: %v", name, target.Size(), source.Size(), want)
		}
	}
}

func TestRunsReadAShareEachAndAllInTheEnd(t *testing.T) {
	const tables, pause = 100, time.Hour
	now := time.Unix(1, 0)
	d := &Dir{manifest: manifest{Written: now, Files: map[string]file{}}}
	for i := range tables {
		d.manifest.Files[fmt.Sprint(i)] = file{Size: leastReread}
	}
	for range rereadEvery / pause {
		now = now.Add(pause)
		due := d.dueForReading(now)
		if len(due) > 2 {
			t.Fatalf("one run reads %d of %d tables", len(due), tables)
		}
		for name := range due {
			d.manifest.Files[name] = file{Size: leastReread, Read: now.UnixNano()}
		}
		d.manifest.Written = now
	}
	for name, f := range d.manifest.Files {
		if f.Read == 0 {
			t.Errorf("table %s was not read", name)
		}
	}
}

func TestRestoreFindsDamageThatKeepsSizeAndTime(t *testing.T) {
	d, err := Edit(t.Context(), t.TempDir(), nil)
	check(t, err)
	defer func() { check(t, d.Close()) }()
	check(t, d.Begin(nil))
	write(t, d.Path, "views/1.sst")
	table := filepath.Join(d.Path, "views/1.sst")
	const size = 300 << 20 // without blocks on the disk
	written := time.Unix(1, 0)
	check(t, errors.Join(os.Truncate(table, size), os.Chtimes(table, written, written)))
	check(t, d.Finish(t.Context(), nil, time.Now()))
	check(t, errors.Join(os.Truncate(table, 0), os.Truncate(table, size), os.Chtimes(table, written, written)))
	if damage, err := d.Check(t.Context()); err != nil || len(damage) != 1 {
		t.Errorf("damage %q, %v", damage, err)
	}
}

func TestOnlyTheOwnerCanEnterAPreparation(t *testing.T) {
	path := t.TempDir()
	check(t, errors.Join(os.Chmod(path, 0o755), os.Mkdir(filepath.Join(path, "lost+found"), 0o700)))
	d, err := Edit(t.Context(), path, nil)
	check(t, err)
	info, err := os.Stat(path)
	check(t, errors.Join(err, d.Close()))
	if info.Mode().Perm() != 0o700 {
		t.Errorf("it has the mode %v", info.Mode())
	}
}
