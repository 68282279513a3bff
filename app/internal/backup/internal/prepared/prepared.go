// Package prepared keeps the directory of a restore that is made ahead of time: its lock, the manifest by which damage
// is found, and copies by hard links. It does not know what the stores in the directory contain.
package prepared

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"parley/app/internal/datadir"
	"parley/app/internal/datadir/aside"
	"parley/internal/base/durable"
	"parley/internal/base/osuser"
	"parley/internal/base/wait"
)

const (
	markerText = "This directory is a preparation for a restore: see `parley backup restore --help`. " +
		"It contains unencrypted messages.\n"
	// unfinishedFile exists from the first change of a run until its manifest is written.
	unfinishedFile = "UNFINISHED"
)

// StartAgain is the next step for a preparation that cannot be used.
const StartAgain = "prepare in a new directory, or restore without --prepared"

// Dir is a preparation that is locked until Close.
type Dir struct {
	Path string

	lock       *os.File
	manifest   manifest
	unfinished bool // a run has changed the files since the manifest was written
}

// Edit opens a preparation for a run, and makes it if the directory is new or empty. It refuses a second run, and waits
// for restores that are reading the directory. notify gets a sentence about that.
func Edit(ctx context.Context, path string, notify func(string)) (*Dir, error) {
	if err := datadir.CheckPreparationPath(path); err != nil {
		return nil, err
	}
	if err := durable.MkdirAll(path, 0o700); err != nil {
		return nil, err
	}
	return open(path, func(d *Dir) error {
		if err := d.checkOwner(); err != nil {
			return err
		}
		if err := d.lockForRun(ctx, notify); err != nil {
			return err
		}
		if !aside.IsPrepared(path) {
			if err := d.mark(); err != nil {
				return err
			}
		}
		return os.Chmod(path, 0o700) //nolint:gosec // a directory
	})
}

// Read opens a preparation without changing it. It waits for a run that is under way.
func Read(ctx context.Context, path string, notify func(string)) (*Dir, error) {
	if _, err := os.Lstat(filepath.Join(path, aside.PreparedFile)); errors.Is(err, fs.ErrPermission) {
		return nil, fmt.Errorf("%w; restore as the user who owns %s, or as root", err, path)
	} else if err != nil {
		return nil, fmt.Errorf("%s has no preparation; give the directory that --prepare wrote (is it mounted?), "+
			"or restore without --prepared", path)
	}
	return open(path, func(d *Dir) error {
		return d.awaitLock(ctx, syscall.LOCK_SH, func() {
			notify(fmt.Sprintf("waiting for the run of --prepare in %s; if you stop that run, this restore "+
				"continues its work", path))
		})
	})
}

func open(path string, acquire func(*Dir) error) (*Dir, error) {
	lock, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	d := &Dir{Path: path, lock: lock}
	if err = acquire(d); err == nil {
		err = d.readManifest()
	}
	if err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return d, nil
}

// checkOwner refuses a run of another user. Root could make one, but the owner's next run could not read its files.
func (d *Dir) checkOwner() error {
	info, err := d.lock.Stat()
	if err != nil {
		return err
	}
	uid := int(info.Sys().(*syscall.Stat_t).Uid)
	if uid == os.Geteuid() {
		return nil
	}
	owner := fmt.Sprint("with UID ", uid)
	if account, err := osuser.LookupID(uid); err == nil {
		owner = account.Username
	}
	return fmt.Errorf("%s belongs to the user %s; run the command as that user (for the package's timer: "+
		"`systemctl start parley-prepare`)", d.Path, owner)
}

// Close releases the lock.
func (d *Dir) Close() error { return d.lock.Close() }

// tryLock locks the directory itself, which also works if it is read-only.
func (d *Dir) tryLock(how int) (locked bool, err error) {
	err = syscall.Flock(int(d.lock.Fd()), how|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("cannot lock %s: %w; use a directory on a local disk", d.Path, err)
	}
	return true, nil
}

func (d *Dir) awaitLock(ctx context.Context, how int, onWait func()) error {
	for first := true; ; first = false {
		if locked, err := d.tryLock(how); locked || err != nil {
			return err
		}
		if first {
			onWait()
		}
		if err := wait.Moment(ctx); err != nil {
			return err
		}
	}
}

func (d *Dir) lockForRun(ctx context.Context, notify func(string)) error {
	noOtherRun, err := d.tryLock(syscall.LOCK_SH)
	if err != nil {
		return err
	}
	if !noOtherRun {
		return fmt.Errorf("another run is preparing %s; try again when it has ended", d.Path)
	}
	return d.awaitLock(ctx, syscall.LOCK_EX, func() {
		notify(fmt.Sprintf("waiting for a restore that reads %s", d.Path))
	})
}

// mark makes an empty directory a preparation. The marker counts by its name, so no crash leaves half of it.
func (d *Dir) mark() error {
	if datadir.HasNodeData(d.Path) {
		return fmt.Errorf("%s is the data directory of a node; prepare in a new or an empty directory, such as %s",
			d.Path, filepath.Join(d.Path, "prepared"))
	}
	entries, err := os.ReadDir(d.Path)
	if err != nil {
		return err
	}
	entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return e.Name() == "lost+found" })
	if len(entries) > 0 {
		return fmt.Errorf("%s is neither empty nor a preparation: it has %s. Prepare in a new or an empty directory",
			d.Path, entries[0].Name())
	}
	return d.create(aside.PreparedFile, markerText)
}

func (d *Dir) create(name, text string) error {
	if err := os.WriteFile(filepath.Join(d.Path, name), []byte(text), 0o600); err != nil {
		return err
	}
	return durable.Sync(d.Path)
}

func (d *Dir) has(name string) bool {
	_, err := os.Lstat(filepath.Join(d.Path, name))
	return err == nil
}

// Begin announces that the files will change, and removes the damaged ones. Finish ends the run.
func (d *Dir) Begin(damage Damage) error {
	if err := d.create(unfinishedFile, ""); err != nil {
		return err
	}
	d.unfinished = true
	for _, name := range damage {
		if err := os.RemoveAll(filepath.Join(d.Path, name)); err != nil {
			return err
		}
	}
	return nil
}

// Empty removes all that the preparation has, and begins a run.
func (d *Dir) Empty() error {
	if err := d.Begin(nil); err != nil {
		return err
	}
	if err := os.RemoveAll(filepath.Join(d.Path, manifestFile)); err != nil {
		return err
	}
	d.manifest = manifest{}
	logLast := slices.Clone(parts) // if this is interrupted, the log makes the next run begin again
	slices.Reverse(logLast)
	return d.Begin(logLast)
}
