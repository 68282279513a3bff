package durable

import (
	"io/fs"
	"path/filepath"
)

// SyncTree writes a directory to the disk, with all files and directories in it. Below the directory it follows no
// links, and it skips lost+found, which only root can read.
func SyncTree(dir string) error {
	dir, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return err
	}
	return filepath.WalkDir(dir, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && entry.Name() == "lost+found":
			return fs.SkipDir
		case entry.IsDir() || entry.Type().IsRegular():
			return Sync(name)
		}
		return nil
	})
}
