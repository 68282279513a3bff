package datadir

import (
	"errors"
	"os"
	"path/filepath"
)

// PreparedFile exists in the directory of a preparation, which has the parts of a data directory but is no node's.
const PreparedFile = "PREPARED"

// IsPrepared reports whether a directory is that of `parley backup restore --prepare`.
func IsPrepared(dir string) bool {
	_, err := os.Lstat(filepath.Join(dir, PreparedFile))
	return err == nil
}

var errPrepared = errors.New("it is a preparation for a restore, on which no node can run; " +
	"make a pool from it with `parley backup restore BACKUP --prepared DIR --dir NEW`")

// HasNodeData reports whether a directory has a node's identity or its votes.
func HasNodeData(dir string) bool {
	_, identityErr := os.Lstat(filepath.Join(dir, identityFile))
	_, raftErr := os.Lstat(filepath.Join(dir, Raft))
	return identityErr == nil || raftErr == nil
}
