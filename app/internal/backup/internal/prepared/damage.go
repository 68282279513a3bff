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

// A restore reads at most restoreReread bytes again, so that its time does not grow with the pool's age. That takes
// about 0.05 s of processor time. Opening a file costs about as much as reading openingCost bytes.
const (
	restoreReread = 256 << 20
	openingCost   = 192 << 10
)

// Unread counts the files whose contents a check has not compared with the manifest.
type Unread struct {
	Bytes int64
	Since time.Time // the earliest time at which one of them was last read or written
}

func (u *Unread) add(size int64, since time.Time) {
	if size > 0 && (u.Bytes == 0 || since.Before(u.Since)) {
		u.Since = since
	}
	u.Bytes += size
}

// Damage names what must not be used, but can be made again: the views, the search indexes, or single shared files.
// It is sorted.
type Damage []string

// Check compares the files with the manifest. It reads those that are mutable or have another time, and a fixed amount
// of the others. Damage to the log is an error.
func (d *Dir) Check(ctx context.Context) (Damage, Unread, error) {
	return d.checkWithin(ctx, restoreReread)
}

func (d *Dir) checkWithin(ctx context.Context, budget int64) (Damage, Unread, error) {
	broken, unread, err := d.findBroken(ctx, d.dueForRestore(budget), time.Time{})
	if err == nil && d.unfinished {
		err = d.addUnlisted(ctx, &unread)
	}
	if err != nil {
		return nil, unread, err
	}
	damage, err := d.assess(broken)
	return damage, unread, err
}

// addUnlisted counts the files that an interrupted run has added. They have no checksum yet.
func (d *Dir) addUnlisted(ctx context.Context, unread *Unread) error {
	return walk(ctx, d.Path, func(name string, entry fs.DirEntry) error {
		if _, listed := d.manifest.Files[name]; listed || entry.IsDir() {
			return nil
		}
		info, err := entry.Info()
		if err == nil {
			unread.add(info.Size(), info.ModTime())
		}
		return err
	})
}

// Scrub is Check for a run. It reads a share of all files, and records the broken ones, so that Check finds them too.
func (d *Dir) Scrub(ctx context.Context, now time.Time) (Damage, error) {
	broken, _, err := d.findBroken(ctx, d.dueForReading(now), now)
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

// dueForRestore returns the immutable files that fit into a budget. The log comes first: nothing can make it again.
func (d *Dir) dueForRestore(budget int64) map[string]bool {
	names := d.longestUnreadFirst()
	due := map[string]bool{}
	for _, ofLog := range []bool{true, false} {
		for _, name := range names {
			cost := d.manifest.Files[name].Size + openingCost
			if cost <= budget && (partOf(name) == datadir.Log) == ofLog && immutable(name) {
				due[name] = true
				budget -= cost
			}
		}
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
func (d *Dir) findBroken(
	ctx context.Context, due map[string]bool, now time.Time,
) (broken []string, unread Unread, err error) {
	for name, f := range d.manifest.Files {
		if err := ctx.Err(); err != nil {
			return nil, unread, err
		}
		path := filepath.Join(d.Path, name)
		info, err := os.Stat(path)
		missing := errors.Is(err, fs.ErrNotExist)
		if err != nil && !missing {
			return nil, unread, err
		}
		untouched := !missing && immutable(name) && f.looksLike(info)
		switch {
		case d.unfinished && !untouched: // the interrupted run may have changed it, so its store has to check it
			if !missing {
				unread.add(info.Size(), info.ModTime())
			}
			continue
		case missing || info.Size() != f.Size:
			broken = append(broken, name)
			continue
		case untouched && !f.Suspect && !due[name]:
			unread.add(f.Size, time.Unix(0, f.Read))
			continue
		}
		sum, err := checksum(path)
		if err != nil && !errors.Is(err, syscall.EIO) {
			return nil, unread, err
		}
		if err != nil || sum != f.Checksum {
			broken = append(broken, name)
			continue
		}
		f.Modified, f.Read, f.Suspect = info.ModTime().UnixNano(), now.UnixNano(), false
		d.manifest.Files[name] = f
	}
	slices.Sort(broken)
	return broken, unread, nil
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
