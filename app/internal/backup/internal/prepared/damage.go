package prepared

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"parley/app/internal/datadir"
)

// A run reads a share of the files again, so that all have been read after rereadEvery. The share is at least
// leastReread bytes, and at most that of longestPause.
const (
	rereadEvery  = 72 * time.Hour
	longestPause = 24 * time.Hour
	leastReread  = 16 << 20
)

// Damage names what must not be used, but can be made again: the views, the search indexes, or single shared files.
// It is sorted.
type Damage []string

// Check reads all files, and compares them with the manifest. Damage to the log is an error. After an interrupted run,
// some files have no checksum yet: see IsUnfinished.
func (d *Dir) Check(ctx context.Context) (Damage, error) {
	broken, err := d.findBroken(ctx, func(string) bool { return true }, time.Time{})
	if err != nil {
		return nil, err
	}
	return d.assess(broken)
}

// IsUnfinished reports whether a run has changed the files since the manifest was written.
func (d *Dir) IsUnfinished() bool { return d.unfinished }

// Scrub is Check for a run. It reads a share of all files, and records the broken ones, which later runs read again.
func (d *Dir) Scrub(ctx context.Context, now time.Time) (Damage, error) {
	due := d.dueForReading(now)
	broken, err := d.findBroken(ctx, func(name string) bool { return due[name] }, now)
	if err != nil || len(broken) == 0 {
		return nil, err
	}
	for _, name := range broken {
		f := d.manifest.Files[name]
		f.Suspect = true
		d.manifest.Files[name] = f
	}
	if err := d.writeManifest(); err != nil {
		return nil, err
	}
	return d.assess(broken)
}

func (d *Dir) dueForReading(now time.Time) map[string]bool {
	files := d.manifest.Files
	var total int64
	for _, f := range files {
		total += f.Size
	}
	pause := min(now.Sub(d.manifest.Written), longestPause)
	left := max(leastReread, int64(float64(total)*pause.Seconds()/rereadEvery.Seconds()))
	due := map[string]bool{}
	for _, name := range d.longestUnreadFirst() {
		if left <= 0 {
			break
		}
		due[name] = true
		left -= files[name].Size
	}
	return due
}

func (d *Dir) longestUnreadFirst() []string {
	type lastRead struct {
		name string
		at   int64
	}
	reads := make([]lastRead, 0, len(d.manifest.Files)) // sorting these needs no look-ups in a large map
	for name, f := range d.manifest.Files {
		reads = append(reads, lastRead{name, f.Read})
	}
	slices.SortFunc(reads, func(a, b lastRead) int { return cmp.Compare(a.at, b.at) })
	names := make([]string, len(reads))
	for i, read := range reads {
		names[i] = read.name
	}
	return names
}

// findBroken returns the files that differ from the manifest. It reads the due ones in any case.
func (d *Dir) findBroken(ctx context.Context, isDue func(string) bool, now time.Time) (broken []string, err error) {
	for name, f := range d.manifest.Files {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		path := filepath.Join(d.Path, name)
		info, err := os.Stat(path)
		missing := errors.Is(err, fs.ErrNotExist)
		if err != nil && !missing {
			return nil, err
		}
		untouched := !missing && immutable(name) && f.looksLike(info)
		switch {
		case d.unfinished && !untouched: // the interrupted run may have changed it, so its store has to check it
			continue
		case missing || info.Size() != f.Size:
			broken = append(broken, name)
			continue
		case untouched && !f.Suspect && !isDue(name):
			continue
		}
		sum, err := checksum(path)
		if err != nil && !errors.Is(err, syscall.EIO) {
			return nil, err
		}
		if err != nil || sum != f.Checksum {
			broken = append(broken, name)
			continue
		}
		f.Modified, f.Read, f.Suspect = info.ModTime().UnixNano(), now.UnixNano(), false
		d.manifest.Files[name] = f
	}
	slices.Sort(broken)
	return broken, nil
}

// assess returns what broken files make useless. broken is sorted.
func (d *Dir) assess(broken []string) (damage Damage, err error) {
	for _, name := range broken {
		switch part := partOf(name); part {
		case datadir.Log:
			return nil, d.damaged(name)
		case datadir.Files:
			damage = append(damage, name)
		default:
			damage = append(damage, part)
		}
	}
	return slices.Compact(damage), nil
}
