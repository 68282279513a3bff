// Package datadir defines the parts of a node's data directory, and records which node and pool the directory belongs
// to. Before a node opens its stores for writing, the function Claim refuses a directory that the node must not use:
// one that belongs to another node or pool, is in use by another process, or lacks a part that cannot be rebuilt.
package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"parley/app/internal/datadir/aside"
	"parley/app/internal/datadir/disk"
	"parley/internal/base/class"
	"parley/log"
	"parley/log/event"
	"parley/raftnode"
)

// The parts of a data directory.
const (
	Log    = "log"    // the event log
	Raft   = "raft"   // term, vote, and the record of the log's length
	Views  = "views"  // projections; they are rebuilt from the log if they are missing
	Search = "search" // search indexes; they are rebuilt too
	Files  = "files"  // contents of uploaded files; missing ones are fetched from other nodes
	Cache  = "cache"  // the compiled library that reads PDF files; it is compiled again if it is missing

	ACME = "acme.json" // the account and the certificate of tls.acme; if it is missing, other nodes send it
)

// ErrForeign says that a directory belongs to another node or to another pool.
var ErrForeign = errors.New("the data directory belongs to another node")

// Owner is the node that wants to use a directory, with values of its configuration.
type Owner struct {
	Node        event.NodeID
	PoolURI     string   // empty: the configuration does not name the pool
	Authorities []string // hashes of the keys of the pool's authorities, from pki.Identity.Authorities
}

// cacheBytes is small, because only both ends of the log are read.
const cacheBytes = 1 << 20

// Claim returns the identity of a directory that the owner may use. A new directory, or one of an older version, gets
// an identity. For any other directory Claim writes nothing, and returns an error with the reason and the next step.
func Claim(dir string, o Owner) (Identity, error) {
	id, err := claim(dir, o)
	if err != nil {
		return Identity{}, fmt.Errorf("data directory %s: %w", dir, err)
	}
	return id, nil
}

// Claimable returns why Claim would refuse a directory as not the owner's, or nil. It changes nothing, and a node may run on it.
func Claimable(dir string, o Owner) error {
	id, err := Read(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		at := dir // a start makes what is missing
		for err = writable(at); errors.Is(err, fs.ErrNotExist) && at != filepath.Dir(at); err = writable(at) {
			at = filepath.Dir(at)
		}
	case err == nil:
		err = id.belongs(o)
	}
	if err == nil {
		_, err = usable(dir)
	}
	if err != nil {
		return fmt.Errorf("data directory %s: %w", dir, err)
	}
	return nil
}

func claim(dir string, o Owner) (Identity, error) {
	fresh, err := usable(dir)
	if err != nil {
		return Identity{}, err
	}
	next := Identity{Format: identityFormat, Node: o.Node, Authorities: o.Authorities}
	if fresh {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return Identity{}, fmt.Errorf("it does not exist, and the node cannot make it (%w). Make it, and give it to the user that the server runs as. "+
				"If parley was installed from a package, `systemd-tmpfiles --create parley.conf` does that", err)
		}
		return next, next.write(dir)
	}
	old, err := Read(dir)
	known := !errors.Is(err, fs.ErrNotExist)
	if known {
		if err == nil {
			err = old.belongs(o)
		}
		if err != nil {
			return Identity{}, err
		}
		next.Pool = old.Pool
	}
	formed, err := examine(dir)
	if err != nil {
		return Identity{}, Damaged(dir, err)
	}
	if formed != nil {
		if err := old.sameLog(formed, o, known); err != nil {
			return Identity{}, err
		}
		next.Pool = formed.Chain.String()
	}
	if room, err := disk.Of(dir); err == nil { // not all systems tell
		if err := releaseReserve(dir, room); err != nil {
			return Identity{}, fmt.Errorf("free the reserve for a start on a full disk: %w", err)
		}
	}
	if next.equal(old) {
		return old, nil
	}
	return next, next.write(dir)
}

// usable reports whether the directory does not exist yet. It returns an error if it is not a directory or cannot be written.
func usable(dir string) (fresh bool, err error) {
	info, err := os.Stat(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return true, nil
	case err != nil:
		return false, err
	case !info.IsDir():
		return false, errors.New("it is a file; set data to a directory that only this node writes to")
	case aside.IsPrepared(dir):
		return false, errPrepared
	}
	if aside.Interrupted(dir) || aside.Replacing(dir) {
		return false, errors.New("a command that sets its old data aside has not finished; " +
			"wait for that `parley init` or `parley pool rejoin`, or run it again")
	}
	for _, name := range []string{"", Log, Raft, Views, Search, Files, filepath.Join(Raft, "raft.db")} {
		name = filepath.Join(dir, name)
		if err := writable(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return false, fmt.Errorf("%s cannot be written (%w); nothing was changed. Mount it for writing, or give it to the user that the server runs as", name, err)
		}
	}
	return false, nil
}

// examine checks the two parts that cannot be rebuilt, without writing: both must exist in a format that this program
// knows. It returns the first event of the log, or nil if there is none yet.
func examine(dir string) (first *event.Envelope, err error) {
	promised, err := raftnode.Promised(filepath.Join(dir, Raft))
	voted := !errors.Is(err, fs.ErrNotExist)
	if err != nil && voted {
		return nil, err
	}
	l, err := log.Open(filepath.Join(dir, Log), log.Options{ReadOnly: true, CacheBytes: cacheBytes})
	switch {
	case errors.Is(err, log.ErrNoLog):
		if promised.Last > 0 {
			return nil, noLog(promised)
		}
		return nil, nil
	case errors.Is(err, log.ErrInUse):
		return nil, class.Errorf(log.ErrInUse, "another process uses it; stop that process, or set data to another directory")
	case err != nil:
		return nil, err
	}
	defer l.Close() //nolint:errcheck // it was only read
	if l.LastIndex() == 0 && promised.Last > 0 {
		return nil, noLog(promised)
	}
	if !voted && l.LastIndex() > 0 {
		return nil, half(Raft, "the node needs it to remember its votes")
	}
	// If the log has lost its end, the other nodes send the missing entries.
	if err := promised.Kept(l); err != nil && !errors.Is(err, raftnode.ErrShortLog) {
		return nil, err
	}
	run, err := l.Read(1, 1)
	if err != nil || len(run) == 0 {
		return nil, err
	}
	return &run[0], nil
}

func noLog(p raftnode.Promise) error {
	return half(Log, fmt.Sprintf("the node had stored %d entries there", p.Last))
}

// half returns the error for a missing part that cannot be rebuilt.
func half(part, why string) error {
	return advised{class.Errorf(event.ErrCorrupt, "its subdirectory %q is missing or empty: %s. Nothing was changed. If this directory is a copy, copy all of it again while the node is stopped. "+
		"If the subdirectory is lost, keep this data directory; if the pool has other nodes, start the node with a new, empty one", part, why)}
}
