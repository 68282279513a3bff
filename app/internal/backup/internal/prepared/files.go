package prepared

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"parley/app/internal/datadir"
	"parley/internal/base/durable"
	"parley/log/blobs"
)

// parts are the subdirectories that a node gets.
var parts = []string{datadir.Log, datadir.Views, datadir.Search, datadir.Files}

// partOf returns the part of a file. Here and below, names are relative to the preparation.
func partOf(name string) string {
	part, _, _ := strings.Cut(name, string(filepath.Separator))
	return part
}

// immutable reports whether a store writes a file once, and later only removes or replaces it. Such a file can belong
// to several directories. All others are small.
func immutable(name string) bool {
	switch filepath.Ext(name) {
	case ".sst", ".blob", ".zap": // tables of Pebble, segments of Bleve
		return true
	case "":
		_, notContent := blobs.ParseSum(filepath.Base(name))
		return notContent == nil || strings.HasPrefix(filepath.Base(name), "state-") // a snapshot of the room state
	}
	return false
}

// walk visits the directories and the files of all parts. It refuses anything else: through a symbolic link, the
// directory's owner could have root copy any file into the data of a node.
func walk(ctx context.Context, dir string, visit func(name string, entry fs.DirEntry) error) error {
	for _, part := range parts {
		if info, err := os.Lstat(filepath.Join(dir, part)); err == nil && !info.IsDir() {
			return foreign(dir, part)
		}
		err := fs.WalkDir(os.DirFS(dir), part, func(name string, entry fs.DirEntry, err error) error {
			if name == part && errors.Is(err, fs.ErrNotExist) {
				return nil
			}
			if err := errors.Join(err, ctx.Err()); err != nil {
				return err
			}
			if !entry.IsDir() && !entry.Type().IsRegular() {
				return foreign(dir, name)
			}
			return visit(name, entry)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func foreign(dir, name string) error {
	return fmt.Errorf("%s is a symbolic link or another file that no preparation has; %s",
		filepath.Join(dir, name), StartAgain)
}

// Clone gives another directory the parts of one whose stores are closed, without the damaged ones. Changes to either
// directory do not reach the other. Immutable files are linked; if that fails, they are copied, and onCopy gets the
// first reason.
func Clone(ctx context.Context, from, to string, without Damage, onCopy func(reason error)) error {
	if err := os.MkdirAll(to, 0o700); err != nil {
		return err
	}
	copies := false
	return walk(ctx, from, func(name string, entry fs.DirEntry) error {
		source, target := filepath.Join(from, name), filepath.Join(to, name)
		_, damaged := slices.BinarySearch(without, name)
		switch {
		case damaged && entry.IsDir():
			return fs.SkipDir
		case damaged:
			return nil
		case entry.IsDir():
			return os.Mkdir(target, 0o700)
		case !immutable(name):
			return copyFile(source, target)
		}
		failure, failed := errors.AsType[*os.LinkError](os.Link(source, target))
		if !failed {
			return nil
		}
		if !copies {
			onCopy(failure.Err)
		}
		copies = true
		return copyFile(source, target)
	})
}

func copyFile(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return errors.Join(err, target.Sync(), target.Close())
}

// Move is Clone for a directory that is not needed any more.
func Move(from, to string) error {
	if err := durable.MkdirAll(to, 0o700); err != nil {
		return err
	}
	for _, part := range parts {
		err := os.Rename(filepath.Join(from, part), filepath.Join(to, part))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// SyncTree writes a directory with clones to the disk. It skips the immutable files, of which there may be millions:
// whoever wrote them has synced them.
func SyncTree(dir string) error {
	return filepath.WalkDir(dir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() && immutable(name) {
			return err
		}
		return durable.Sync(name)
	})
}
