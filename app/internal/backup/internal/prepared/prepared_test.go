package prepared

import (
	"errors"
	"fmt"
	"maps"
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

func TestRestoreReadsItsBudgetAndCountsTheRest(t *testing.T) {
	d, err := Edit(t.Context(), t.TempDir(), nil)
	check(t, err)
	defer func() { check(t, d.Close()) }()
	// Each run adds one file, whose content is its name.
	for i, name := range []string{"views/1.sst", "search/2.zap", "log/3.sst", "log/4.sst"} {
		check(t, d.Begin(nil))
		write(t, d.Path, name)
		check(t, d.Finish(t.Context(), nil, time.Unix(int64(i+1), 0)))
	}
	manifest := d.manifest.Files
	for files, want := range []Unread{
		{Bytes: 11 + 12 + 9 + 9, Since: time.Unix(1, 0)},
		{Bytes: 11 + 12 + 9, Since: time.Unix(1, 0)},
		{Bytes: 11 + 12, Since: time.Unix(1, 0)},
		{Bytes: 12, Since: time.Unix(2, 0)},
		{},
	} {
		d.manifest.Files = maps.Clone(manifest)
		damage, unread, err := d.checkWithin(t.Context(), int64(files)*(openingCost+12))
		if err != nil || damage != nil || unread.Bytes != want.Bytes || !unread.Since.Equal(want.Since) {
			t.Errorf("a budget of %d files leaves %+v, want %+v; %v, %v", files, unread, want, damage, err)
		}
	}
	d.manifest.Files = manifest
	manifest["log/0.sst"] = file{Size: restoreReread}
	if due := d.dueForRestore(openingCost + 12); len(due) != 1 || !due["log/3.sst"] {
		t.Errorf("read %v, want the longest unread table of the log that fits", due)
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
