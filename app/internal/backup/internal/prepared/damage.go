package prepared

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"maps"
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

// Check compares the files with the manifest. It reads those that are mutable or have another time. Damage to the log
// is an error.
func (d *Dir) Check(ctx context.Context) (Damage, error) {
	broken, err := d.findBroken(ctx, nil, time.Time{})
	if err != nil {
		return nil, err
	}
	return d.assess(broken)
}

// Scrub is Check for a run. It also reads the files that were not read for the longest time, and records the broken
// ones, so that Check finds them too.
func (d *Dir) Scrub(ctx context.Context, now time.Time) (Damage, error) {
	broken, err := d.findBroken(ctx, d.dueForReading(now), now)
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
	byAge := func(a, b string) int { return cmp.Compare(files[a].Read, files[b].Read) }
	due := map[string]bool{}
	for _, name := range slices.SortedFunc(maps.Keys(files), byAge) {
		if left <= 0 {
			break
		}
		due[name] = true
		left -= files[name].Size
	}
	return due
}

// findBroken returns the files that differ from the manifest. It reads the due ones in any case.
func (d *Dir) findBroken(ctx context.Context, due map[string]bool, now time.Time) (broken []string, err error) {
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
		case untouched && !f.Suspect && !due[name]:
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
