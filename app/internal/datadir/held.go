package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// Held notices when the data directory of a running node is removed or exchanged. The node would then continue to write
// to files that nobody can open again.
type Held struct {
	dir   string
	files map[string]fs.FileInfo
}

// Hold is called while the node has its stores open. It looks at files that they keep open and never replace.
func Hold(dir string) (*Held, error) {
	h := &Held{dir, map[string]fs.FileInfo{}}
	for _, name := range []string{filepath.Join(Log, "LOCK"), filepath.Join(Raft, "raft.db"), filepath.Join(Views, "LOCK")} {
		info, err := os.Stat(filepath.Join(dir, name))
		if err != nil {
			return nil, err
		}
		h.files[name] = info
	}
	return h, nil
}

// Err returns an error if one of the files is gone or is another one. It returns nil if the system cannot tell.
func (h *Held) Err() error {
	for name, was := range h.files {
		what := ""
		switch is, err := os.Stat(filepath.Join(h.dir, name)); {
		case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ENOTDIR):
			what = "is gone"
		case err == nil && !os.SameFile(was, is):
			what = "is another file"
		default:
			continue
		}
		return fmt.Errorf("the data directory %s was removed or exchanged while this node ran (%s %s): stop the node, put its own directory back, and start it. "+
			"If the directory is lost and other nodes have the data, keep what is left of it, "+
			"and start the node with an empty one", h.dir, name, what)
	}
	return nil
}
