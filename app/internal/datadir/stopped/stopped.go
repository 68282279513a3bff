// Package stopped reads the data directories of stopped nodes. It opens and verifies their logs, and finds out what is
// left of a pool that has lost nodes. Survey.Recover prepares the node with the most complete log to continue the pool.
// SetDataAside and ReportRejoin prepare a node to rejoin it. No other function changes a directory.
package stopped

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"parley/app/internal/datadir"
	"parley/internal/base/class"
	"parley/log"
	"parley/log/event"
	"parley/raftnode"
	"parley/raftnode/evidence"
)

// cacheBytes is small, because a stopped log is read only once, from start to end.
const cacheBytes = 8 << 20

// Extent says how far a log reaches, and how certain its end is.
type Extent struct {
	Last   event.Offset // last event that is shown
	Proven event.Offset // all events up to here are certainly committed; at most Last
	// Above is the number of further events in a single directory. It cannot prove whether they were acknowledged.
	Above uint64
	// Note says in words what is uncertain about the end, and how to find out. Empty: nothing is uncertain.
	Note string
	// Others are the logs of the other directories.
	Others []Named
}

// Named is a log with its data directory.
type Named struct {
	Data string
	Log  *log.Log
}

// With opens the logs of stopped nodes of one pool, and calls use with the most complete of them: the log that has
// everything that clients can have got an answer for. From a single directory, use sees the events that its node knew
// to be committed. From several, it also sees events that none of these nodes knew to be committed, but that can have
// been committed.
//
// A log that has lost its end is damaged, although the remaining events may be correct. With then still calls use, and
// returns the error afterwards. Damage is of class event.ErrCorrupt.
func With(dirs []string, use func(*log.Log, Extent) error) (err error) {
	var all []evidence.Node
	defer func() {
		for _, n := range all {
			err = errors.Join(err, n.Log.Close())
		}
	}()
	var found error // damage that is returned after use was called
	for _, data := range dirs {
		n, lost, err := open(data)
		if err != nil {
			return err
		}
		all = append(all, n)
		found = errors.Join(found, lost)
	}
	if err := onePool(all); err != nil {
		return err
	}
	e, err := evidence.Weigh(all)
	if err != nil {
		found = errors.Join(found, err)
		e.Possible = e.Proven
	}
	l := all[e.Best].Log
	x, err := extent(l, e, len(dirs) > 1)
	if err != nil {
		return fmt.Errorf("%s: %w", dirs[e.Best], err)
	}
	for i, n := range all {
		if i != e.Best {
			x.Others = append(x.Others, Named{n.Name, n.Log})
		}
	}
	if err := use(l, x); err != nil {
		return err
	}
	return found
}

// open opens one directory and sets the log's mark to everything that the node knew to be committed. lost is the
// error for a log whose end is missing.
func open(data string) (n evidence.Node, lost, err error) {
	id, unnamed := datadir.Read(data)
	switch {
	case errors.Is(unnamed, event.ErrCorrupt):
		lost = unnamed
	case unnamed != nil && !errors.Is(unnamed, fs.ErrNotExist) && !errors.Is(unnamed, syscall.ENOTDIR):
		return n, nil, unnamed
	}
	o := log.Options{ReadOnly: true, CacheBytes: cacheBytes}
	l, err := log.Open(filepath.Join(data, datadir.Log), o)
	if errors.Is(err, event.ErrCorrupt) {
		o.Damaged = true
		if part, failed := log.Open(filepath.Join(data, datadir.Log), o); failed == nil {
			l, lost, err = part, errors.Join(lost, fmt.Errorf("%w. Only what stands before the damage can be read", err)), nil
		}
	}
	switch {
	case errors.Is(err, log.ErrInUse):
		return n, nil, class.Errorf(log.ErrInUse, "a running node uses %s; stop it, or ask it with --server", data)
	case errors.Is(err, log.ErrNoLog), errors.Is(err, syscall.ENOTDIR):
		return n, nil, missingLog(data)
	case err != nil:
		return n, nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, l.Close())
		}
	}()
	n = evidence.Node{Name: data, ID: id.Node, Log: l}
	n.Stopped, err = raftnode.ReadStopped(filepath.Join(data, datadir.Raft))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return n, errors.Join(lost, noRecord(data, l)), nil
	case errors.Is(err, event.ErrCorrupt): // the log can be whole
		n.Stopped = raftnode.Stopped{}
		return n, errors.Join(lost, fmt.Errorf("%w. This file records the length of the log; without it, parley cannot tell whether events at its end are missing", err)), nil
	case err != nil:
		return n, nil, err
	}
	if known := n.Committed(); known <= l.LastIndex() {
		if _, err := l.Assume(known); err != nil {
			return n, nil, fmt.Errorf("%s: %w", data, err)
		}
	}
	if err := n.Kept(l); err != nil {
		lost = errors.Join(lost, fmt.Errorf("%s: %w", data, err))
	}
	return n, lost, nil
}

// noRecord returns the error for a node that has lost its record of the log's length. A copy of only the log never
// had one, which is no error.
func noRecord(data string, l *log.Log) error {
	entries, err := os.ReadDir(data)
	if err != nil || l.LastIndex() == 0 || len(entries) == 1 && entries[0].Name() == datadir.Log {
		return err
	}
	return class.Errorf(event.ErrCorrupt, "%s has a log, but no subdirectory %q, which records how long the log is: events at its end may be missing", data, datadir.Raft)
}

// onePool returns an error if the directories do not belong to one pool.
func onePool(all []evidence.Node) error {
	var first event.Chain
	from := ""
	for i, n := range all {
		for _, other := range all[:i] {
			if n.ID != "" && n.ID == other.ID {
				return fmt.Errorf("%s and %s both belong to node %s; give only one directory of each node", other.Name, n.Name, n.ID)
			}
		}
		run, err := n.Log.Read(1, 1)
		if err != nil {
			return fmt.Errorf("%s: %w", n.Name, err)
		}
		switch {
		case len(run) == 0:
		case from == "":
			first, from = run[0].Chain, n.Name
		case run[0].Chain != first:
			return fmt.Errorf("the logs in %s and %s begin with different events: they belong to different pools, or one was altered. Use one directory at a time", from, n.Name)
		}
	}
	return nil
}

// extent moves the mark of the best log to the last event that can have been committed, and says which events are
// certainly committed.
func extent(l *log.Log, e evidence.Evidence, several bool) (x Extent, err error) {
	if _, err := l.Assume(e.Proven); err != nil {
		return x, err
	}
	x.Proven = l.Head().Offset
	if _, err := l.Assume(e.Possible); err != nil {
		return x, err
	}
	x.Last = l.Head().Offset
	var missing []string
	for _, id := range e.Missing {
		missing = append(missing, string(id))
	}
	voters := strings.Join(missing, ", ")
	switch open := uint64(x.Last - x.Proven); {
	case !several && open > 0:
		x.Last, x.Above = x.Proven, open
		x.Note = fmt.Sprintf("this log has %d more events after event %d, which are left out, because one directory cannot prove that they were committed. "+
			"To get them, give the directories of a majority of the voters, each with --data (missing: %s)", open, x.Proven, voters)
	case several && !e.Majority && voters != "":
		x.Note = fmt.Sprintf("events up to %d are certainly committed, and those up to %d may have been acknowledged. These directories are not a majority "+
			"of the voters: the directories of %s may have later events", x.Proven, x.Last, voters)
	case open > 0:
		x.Note = x.uncertain()
	}
	return x, nil
}

// TakeAll adds the events that were left out because they may not be committed. A backup has them: this log may be the only one left.
func (x *Extent) TakeAll() {
	if x.Above > 0 {
		x.Last, x.Above = x.Last+event.Offset(x.Above), 0
		x.Note = x.uncertain()
	}
}

func (x *Extent) uncertain() string {
	return fmt.Sprintf("events up to %d are certainly committed. Events %d to %d may have been acknowledged; the files cannot prove it", x.Proven, x.Proven+1, x.Last)
}

// missingLog returns the error for a directory without a log. If the log was lost, the error is of class event.ErrCorrupt.
func missingLog(data string) error {
	entries, err := os.ReadDir(data)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s does not exist; give the data directory of a node (`parley serve` prints it when the node is ready)", data)
	}
	if errors.Is(err, syscall.ENOTDIR) {
		return fmt.Errorf("%s is a file; give the data directory of a node (`parley serve` prints it when the node is ready)", data)
	}
	if err != nil {
		return err
	}
	isNode := false
	for _, e := range entries {
		switch e.Name() {
		case datadir.Log, datadir.Raft, datadir.Views, datadir.Search, datadir.Files:
			isNode = true
		default:
			continue
		}
		// A node that crashed during its first start has empty directories.
		if parts, err := os.ReadDir(filepath.Join(data, e.Name())); err != nil || len(parts) > 0 {
			return class.Errorf(event.ErrCorrupt, "%s is the data directory of a node, but the log in it is missing", data)
		}
	}
	if isNode {
		return fmt.Errorf("%s has no log yet: the first start of this node was interrupted", data)
	}
	return fmt.Errorf("%s is not the data directory of a node; give the directory that is set as data in the node's parley.yaml", data)
}
