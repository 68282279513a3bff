package compliance

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"parley/log/event"
)

// Look checks whether a directory could be an archive, without creating or writing anything: it exists, or its nearest
// existing parent is a directory. Probe checks whether this process may write there.
func Look(dir string) error {
	for {
		info, err := os.Stat(dir)
		switch {
		case err == nil && info.IsDir():
			return nil
		case err == nil:
			return fmt.Errorf("%s is not a directory", dir)
		case !errors.Is(err, fs.ErrNotExist) || filepath.Dir(dir) == dir:
			return fmt.Errorf("cannot look at the directory %s: %w", dir, err)
		}
		dir = filepath.Dir(dir)
	}
}

// Probe checks whether a directory can be an archive on this node. It creates the directory, and writes and removes a
// temporary file.
func Probe(fsys FS, dir string, node event.NodeID) error {
	if err := fsys.MkdirAll(dir); err != nil {
		return fmt.Errorf("cannot make the directory %s: %w", dir, err)
	}
	name := filepath.Join(dir, ".probe."+string(node)+tempSuffix)
	if err := fsys.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("cannot write into the directory %s: %w", dir, err)
	}
	f, err := fsys.Create(name)
	if err != nil {
		return fmt.Errorf("cannot write into the directory %s: %w", dir, err)
	}
	_, err = f.Write([]byte("probe\n"))
	if err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close(), fsys.Remove(name)); err != nil {
		return fmt.Errorf("cannot write into the directory %s: %w", dir, err)
	}
	return nil
}
