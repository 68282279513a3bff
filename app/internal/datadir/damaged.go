package datadir

import (
	"errors"
	"path/filepath"
	"regexp"
	"strings"

	"parley/internal/base/class"
	"parley/log/event"
	"parley/raftnode"
)

// advised says that an error already has what to do.
type advised struct{ error }

func (a advised) Unwrap() error { return a.error }

// storeFile finds the number by which the store of the log names a file.
var storeFile = regexp.MustCompile(`\b\d{6}\b`)

// storeFileIn returns the number of the file that an error of Pebble is about, or "". Only the text has it.
func storeFileIn(err error) string { return storeFile.FindString(err.Error()) }

// Damaged adds to an error about damage in the log or in raft.db which file it is, what that means and what to do. It
// returns other errors unchanged.
func Damaged(dir string, err error) error {
	if !errors.Is(err, event.ErrCorrupt) || errors.As(err, new(advised)) || errors.Is(err, raftnode.ErrShortLog) || errors.Is(err, raftnode.ErrOtherLog) {
		return err
	}
	what := filepath.Join(dir, Log)
	pattern := filepath.Join(what, "*"+storeFileIn(err)+"*")
	if errors.Is(err, raftnode.ErrDamagedDB) {
		what = filepath.Join(dir, Raft, "raft.db")
	} else if files, _ := filepath.Glob(pattern); len(files) == 1 { // the pattern is valid
		what = files[0]
	}
	reason, _, _ := strings.Cut(err.Error(), "\n") // what follows comes from closing the log
	return advised{class.Errorf(err, "%s is damaged, and the node cannot vote or serve without it. Keep the data directory. If other nodes of the pool run, start this one with an empty directory: "+
		"they send it everything. If none can, make the pool again with `parley backup restore`. "+
		"See 'parley manual operate/disaster-recovery#rescue-a-damaged-single-server'. The reason: %s", what, reason)}
}
