package destination

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"parley/internal/storage/s3"
)

// How long a successful probe counts. A failed probe is repeated at the next call, so that a repair counts at once.
const (
	probeDirectoryEvery = 10 * time.Second
	probeWithFileEvery  = 10 * time.Minute // other programs may notice the file
	probeBucketEvery    = 30 * time.Minute // requests are billed
)

// UnwritableError says that a destination is the right one and can be read, but accepts no new file.
type UnwritableError struct {
	Place Place
	Cause error
}

func (e *UnwritableError) Error() string {
	return fmt.Sprintf("cannot write into %s: %v", e.Place, e.Cause)
}

func (e *UnwritableError) Unwrap() error { return e.Cause }

// IsUnwritable reports whether an error is an UnwritableError.
func IsUnwritable(err error) bool { return errors.As(err, new(*UnwritableError)) }

// probe returns an *UnwritableError if the next backup or delivery to a marked destination would be refused.
func (g *Guard) probe(ctx context.Context, u Use) (err error) {
	if g.Log == nil || g.Trial || u.Exclusive {
		return nil
	}
	if until, probed := g.writableUntil.Load(u.String()); probed && time.Now().Before(until.(time.Time)) {
		return nil
	}
	var validFor time.Duration
	if u.Bucket != nil {
		validFor, err = g.probeBucket(ctx, u.Place)
	} else {
		name := g.probeName()
		validFor, err = unlessHung(ctx, &disk, filepath.Join(u.Dir, name), func() (time.Duration, error) {
			return probeDirectory(u.Dir, name)
		})
	}
	if err != nil {
		return cmp.Or[error](ctx.Err(), &UnwritableError{Place: u.Place, Cause: u.explain(err)})
	}
	g.writableUntil.Store(u.String(), time.Now().Add(validFor))
	return nil
}

// probeName is the hidden file with which this node tests a directory.
func (g *Guard) probeName() string { return MarkName + "." + g.Node + ".probe.tmp" }

// probeBucket ends the probes of a bucket in which each of them would leave an unfinished upload.
func (g *Guard) probeBucket(ctx context.Context, p Place) (validFor time.Duration, err error) {
	err = s3.ProbeWrite(ctx, p.Bucket, p.markObject()+".probe")
	if !errors.Is(err, s3.ErrAbortRefused) {
		return probeBucketEvery, err
	}
	if g.logger != nil {
		g.logger.Warn("this node no longer tests whether a bucket can be written, until it restarts",
			"destination", p.String(), "error", err)
	}
	return math.MaxInt64, nil
}

// probeDirectory changes nothing in a healthy directory: WORM storage would keep a file, and an archive's collector
// might ingest it. Only a doubt is settled with a hidden file, because some shares report wrong permissions or space.
// So an exceeded quota may show only at the next backup or delivery.
func probeDirectory(dir, name string) (validFor time.Duration, err error) {
	root, err := os.OpenRoot(dir) // if the share is unmounted meanwhile, its mount point gets no file
	if err != nil {
		return 0, err
	}
	defer root.Close()
	obstacle := checkAccessAndSpace(dir)
	mark, err := root.OpenFile(MarkName, os.O_WRONLY, 0) // this asks the server of a share
	if errors.Is(err, fs.ErrNotExist) {
		return 0, err
	}
	if err == nil && mark.Close() == nil && obstacle == nil {
		return probeDirectoryEvery, nil
	}
	err = writeAndRemove(root, name)
	if errors.Is(err, fs.ErrExist) { // WORM storage has kept the last file, and must not collect more
		return probeDirectoryEvery, obstacle
	}
	return probeWithFileEvery, err
}

// checkAccessAndSpace returns an error if the file system says that a directory accepts no file from this process.
func checkAccessAndSpace(dir string) error {
	return cmp.Or(unix.Faccessat(unix.AT_FDCWD, dir, unix.W_OK, unix.AT_EACCESS), checkSpace(dir))
}

// checkSpace returns an error if the file system of a directory says that it is full.
func checkSpace(dir string) error {
	var space unix.Statfs_t
	isKnown := unix.Statfs(dir, &space) == nil
	if isKnown && (space.Blocks > 0 && space.Bavail == 0 || space.Files > 0 && space.Ffree == 0) {
		return unix.ENOSPC
	}
	return nil
}

func writeAndRemove(root *os.Root, name string) error {
	_ = root.Remove(name) // a crash may have left it
	f, err := root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, markMode)
	if err != nil {
		return err
	}
	_, err = f.WriteString("parley tests whether it can write here.\n")
	err = cmp.Or(err, f.Sync(), f.Close())
	_ = root.Remove(name) // WORM storage refuses that, and still takes deliveries
	return err
}

// ProveWritable writes, syncs and removes a hidden file in a directory. Unlike Check it takes no shortcut, so it is for
// the moments in which a feed needs another owner.
func (g *Guard) ProveWritable(ctx context.Context, dir string) error {
	name := g.probeName()
	_, err := unlessHung(ctx, &disk, filepath.Join(dir, name), func() (none struct{}, _ error) {
		root, err := os.OpenRoot(dir) // if the share is unmounted meanwhile, its mount point gets no file
		if err != nil {
			return none, err
		}
		defer root.Close()
		if err := writeAndRemove(root, name); !errors.Is(err, fs.ErrExist) {
			return none, err
		}
		// WORM storage has kept the last file, or another feed tests the same directory right now.
		return none, checkAccessAndSpace(dir)
	})
	if err != nil {
		return &UnwritableError{Place: Place{Dir: dir}, Cause: Explain(dir, err)}
	}
	return nil
}
