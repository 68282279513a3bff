package datadir

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

var errPrepared = errors.New("it is a preparation for a restore, on which no node can run; " +
	"make a pool from it with `parley backup restore BACKUP --prepared DIR --dir NEW`")

// HasNodeData reports whether a directory has a node's identity or its votes.
func HasNodeData(dir string) bool {
	_, identityErr := os.Lstat(filepath.Join(dir, identityFile))
	_, raftErr := os.Lstat(filepath.Join(dir, Raft))
	return identityErr == nil || raftErr == nil
}

// CheckPreparationPath refuses a path at which a preparation would become a part of a node's data. The name of a part
// is refused anywhere, because a directory that is empty today can be a data directory tomorrow.
func CheckPreparationPath(path string) error {
	path, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	for at := path; at != filepath.Dir(at); at = filepath.Dir(at) {
		name, parent := filepath.Base(at), filepath.Dir(at)
		isPart := slices.Contains([]string{Log, Raft, Views, Search, Files}, name)
		if isPart && (at == path || HasNodeData(parent)) {
			return fmt.Errorf("a node keeps its own data under the name %q; prepare in another directory, such as %s",
				name, filepath.Join(parent, "prepared"))
		}
	}
	return nil
}
