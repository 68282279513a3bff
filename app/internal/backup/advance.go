package backup

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"parley/app/internal/datadir"
	"parley/compliance"
	"parley/log"
	"parley/log/event"
)

// Advanced is a directory with the log, projections and shared files of a pool at a moment of its backup.
type Advanced struct {
	*Applied
	NewEvents event.Offset // that the directory did not have before
	// Waiting are the feeds for which the log keeps removed texts, because they have not delivered the removal.
	Waiting []string
	// NodesErase says that the directory may have texts that were removed after the last run of its preparation.
	NodesErase bool
	Contents   // of shared files

	search sharedSearch
}

// advancing says how far to advance a directory, and what for.
type advancing struct {
	dir      string // new, or advanced before
	at       Moment
	key      *Key
	progress func(done, total event.Offset) // may be nil

	preparing bool   // later runs continue in dir, and no node runs on it
	origin    string // the preparation that dir is or was cloned from, for errors
	learned   learned

	verifiesLog bool // some files of the log in dir had no checksum to compare with
}

// advance is the first step of every restore. It checks and applies the entries that a directory lacks, erases what
// was removed, and unpacks the shared files.
func (s *Set) advance(ctx context.Context, o advancing) (out Advanced, err error) {
	l, err := log.Open(filepath.Join(o.dir, datadir.Log), log.Options{EntryBytes: decodedBytes})
	if err != nil {
		return out, unreadable(o.origin, err)
	}
	defer func() { err = errors.Join(err, l.Close()) }()
	if _, err := l.Commit(l.LastIndex()); err != nil { // a killed run has not recorded its last commits
		return out, unreadable(o.origin, err)
	}
	had := l.Head().Offset
	if o.verifiesLog && had > 0 {
		if err := l.Verify(ctx, 1, had, nil); err != nil {
			return out, unreadable(o.origin, err)
		}
	}
	open := openFirstViews
	if o.preparing {
		open = openAllViews
	}
	views, err := open(ctx, o.dir, l)
	if err != nil {
		return out, unreadable(o.origin, err)
	}
	defer func() { err = errors.Join(err, views.close()) }()
	w := &logWriter{log: l, readers: views.runners, wholeEntries: o.preparing}
	if out.Applied, err = resume(ctx, w, views, o.learned); err != nil {
		return out, unreadable(o.origin, err)
	}
	if err := s.write(ctx, w, out.Applied, o); err != nil {
		return out, err
	}
	out.NewEvents = out.Event - had
	if err := views.addState(out.Applied); err != nil {
		return out, err
	}
	// One removal can make an erasure read the whole log and rewrite all views. So the removals that came after a
	// preparation are left to the nodes, which carry them out like any other while people chat.
	eraseNow := o.preparing || had == 0
	out.NodesErase = !eraseNow && out.removal > l.Erased()
	erasable := out.awaitedFeeds(l)
	if eraseNow {
		_, err := l.Erase(ctx, erasable, func(ctx context.Context) error { return views.purge(ctx, erasable) })
		if err != nil && !errors.Is(err, log.ErrRemoval) { // the nodes report that one, and run
			return out, fmt.Errorf("erase the texts of removed messages: %w", err)
		}
	}
	return out, s.unpack(ctx, &out, o, had == 0)
}

// awaitedFeeds sets Waiting, and returns the event up to which no feed needs removed texts. Files of the backup from
// before a removal still have its texts.
func (r *Advanced) awaitedFeeds(l *log.Log) (erasable event.Offset) {
	erasable = r.Event
	for f := range r.State.Feeds() {
		if !f.Active() || !f.IsArchive() {
			continue
		}
		if r.NodesErase {
			f.Since = 0 // a node also waits for a feed that was set after the removal
		}
		delivered := compliance.Erasable(l, &f)
		erasable = min(erasable, delivered)
		if delivered < r.removal {
			r.Waiting = append(r.Waiting, f.Name)
		}
	}
	return erasable
}
