package datadir

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"parley/app/internal/datadir/disk"
	"parley/internal/base/jobs"
)

// Reserve is a file without content that holds disk space for the day on which the disk is full. A start on a full disk
// frees a part of it. The rest is the operator's, who deletes the file: a service manager that restarts the node again
// and again must not use up everything.
const Reserve = "reserve"

const (
	// startSpace is what a start needs: the stores write out their write-ahead logs, and begin new ones.
	startSpace = 64 << 20
	// reserveEvery is how often a node checks whether its reserve is complete.
	reserveEvery = 10 * time.Second
)

// reserveSize returns how large the reserve on a disk should be.
func reserveSize(room disk.Room) int64 { return int64(min(2*startSpace, room.Total/3)) }

// ReserveJob returns the job that creates the reserve of a claimed directory, and restores it when the disk has room.
func ReserveJob(dir string) jobs.Job {
	return jobs.Job{Name: "disk-reserve", Does: "keeps the reserve file for a full disk", Every: reserveEvery,
		Run: func(context.Context) error {
			room, err := disk.Of(dir)
			if err != nil {
				return jobs.ErrNotDue // the health check of the disk reports it
			}
			return growReserve(dir, room)
		}}
}

// growReserve brings the reserve to its size, unless that would take space that the node needs.
func growReserve(dir string, room disk.Room) error {
	if _, err := os.Stat(filepath.Join(dir, identityFile)); err != nil { // such as an empty mount point
		return err
	}
	name := filepath.Join(dir, Reserve)
	size := reserveSize(room)
	missing := size
	if info, err := os.Stat(name); err == nil {
		missing -= allocated(info)
	}
	if missing <= 0 || room.Free < uint64(missing)+startSpace/2 {
		return nil
	}
	f, err := os.OpenFile(name, os.O_CREATE|os.O_WRONLY, 0o600) //nolint:gosec // in the node's own directory
	if err != nil {
		return err
	}
	err = allocate(f, size)
	if errors.Is(err, errors.ErrUnsupported) {
		_, err = io.CopyN(f, rand.Reader, size) // random, so that no file system compresses it
	}
	if err != nil { // for example a quota, which the free space does not show: leave the node what it had
		err = errors.Join(err, f.Truncate(size-missing))
	}
	return errors.Join(err, f.Close())
}

// releasable returns how many bytes of the reserve a start would free, and the size of the file after that.
func releasable(dir string, room disk.Room) (freed uint64, rest int64) {
	info, err := os.Stat(filepath.Join(dir, Reserve))
	rest = max(0, reserveSize(room)-startSpace)
	if err != nil || room.Free >= startSpace {
		return 0, rest
	}
	return uint64(max(0, allocated(info)-rest)), rest
}

// releaseReserve frees space for a start, if the disk has too little.
func releaseReserve(dir string, room disk.Room) error {
	freed, rest := releasable(dir, room)
	if freed == 0 {
		return nil
	}
	return os.Truncate(filepath.Join(dir, Reserve), rest)
}

// Restartable returns why the disk of a running node would not let it start again, or nil.
func Restartable(dir string) error {
	if room, err := disk.Of(dir); err == nil { // not all systems tell; the write below finds a full disk too
		if freed, _ := releasable(dir, room); room.Free+freed < startSpace {
			return fmt.Errorf("the data disk has %d MB free, and a start needs up to %d MB: free space first "+
				"('parley manual operate/troubleshooting#free-a-full-disk')", room.Free>>20, startSpace>>20)
		}
	}
	if err := tryWrite(dir); err != nil && !errors.Is(err, fs.ErrNotExist) { // a start makes a missing directory
		return fmt.Errorf("the data directory cannot be written: check its disk, quota and permissions: %w", err)
	}
	return nil
}

// tryWrite writes a small file and removes it. That finds what the free space does not show, such as a quota.
func tryWrite(dir string) error {
	f, err := os.CreateTemp(dir, ".write-test-")
	if err != nil {
		return err
	}
	_, err = f.Write(make([]byte, 4096))
	return errors.Join(err, f.Sync(), f.Close(), os.Remove(f.Name()))
}
