package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"

	"parley/app/internal/apiclient"
	"parley/internal/adminapi"
	"parley/internal/destination"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
)

// dirMode is the permissions of a new directory: a backup has all messages.
const dirMode = 0o700

// lastRun returns the last backup to a destination, or with "" the last one of the pool.
type lastRun func(ctx context.Context, place string) (adminapi.BackupRun, error)

// CreateFromPool is Create for `backup create` with a running pool, whose log records the destination. It sets o.Copy.
func (s *Set) CreateFromPool(ctx context.Context, c *apiclient.Client, o Creating) (Created, error) {
	o.Copy = func(after Mark, shared event.Offset, w io.Writer) error {
		return copyPool(ctx, c, after, shared, s.store.place().String(), w)
	}
	o.MayPrune = func() error { return poolMayPrune(ctx, c) }
	return s.createMarked(ctx, o, func(ctx context.Context, place string) (run adminapi.BackupRun, err error) {
		err = c.Do(ctx, apiclient.Get(url.Values{"to": {place}}, "backup", "last"), &run)
		if errors.Is(err, chat.ErrNotFound) { // a node before 0.4 knows no destinations
			err = nil
		}
		return run, err
	})
}

// CreateFromStopped is Create for `backup create` with the log of a stopped node.
func (s *Set) CreateFromStopped(ctx context.Context, l *log.Log, o Creating) (Created, error) {
	history := History{Log: l}
	return s.createMarked(ctx, o, func(ctx context.Context, place string) (adminapi.BackupRun, error) {
		run, _ := history.Last(ctx, place) // the copy reports a damaged log, and saves what is before the damage
		return run, nil
	})
}

// createMarked is Create for a destination that has its mark, or that the log does not know yet.
func (s *Set) createMarked(ctx context.Context, o Creating, last lastRun) (Created, error) {
	var notes []string
	place := s.store.place()
	lacks := func(ctx context.Context, _ bool) (string, error) {
		run, err := last(ctx, place.String())
		if err != nil {
			return "", err
		}
		if run.At != 0 {
			return usedBy(run), nil
		}
		if run, err = last(ctx, ""); run.At != 0 && run.To == "" && s.empty() {
			notes = append(notes, fmt.Sprintf("%s had no backup, so this is a new one. "+
				"If the earlier backups of the pool should be there, is it mounted?", place))
		}
		return "", err
	}
	use := destination.Use{Place: place, Perm: dirMode, Lacks: lacks}
	if err := new(destination.Guard).Prepare(ctx, use); err != nil {
		return Created{}, err
	}
	out, err := s.Create(o)
	if gone := place.Confirm(ctx); gone != nil && (err == nil || destination.IsMissing(gone)) {
		return Created{}, gone
	}
	if err == nil && o.Keep > 0 {
		if left := s.Leftovers(); left != nil {
			notes = append(notes, left.Error())
		}
	}
	out.Notes = append(out.Notes, notes...)
	return out, err
}

// empty reports whether the destination has no file of a backup.
func (s *Set) empty() bool { return len(s.Parts)+len(s.Shared)+len(s.archived) == 0 }

// Marking is the result of MarkAt.
type Marking struct {
	Place   destination.Place
	Already bool // it had the mark
	Created bool // the directory did not exist
}

// MarkAt marks a directory or s3://BUCKET/DIR as a destination. It creates a missing directory, but not its parent:
// that is more likely a typing mistake, or a share that is not mounted.
func MarkAt(ctx context.Context, name string) (m Marking, err error) {
	p, err := placeAt(name)
	if err != nil {
		return m, err
	}
	m.Place = p.destination()
	if m.Already, err = m.Place.Marked(ctx); err != nil || m.Already {
		return m, err
	}
	if m.Place.Bucket == nil {
		parent := filepath.Dir(m.Place.Dir)
		if _, err := os.Stat(parent); errors.Is(err, fs.ErrNotExist) {
			return m, fmt.Errorf("%s does not exist. Is the name right, and is it mounted? If so, create it", parent)
		}
		_, err := os.Stat(m.Place.Dir)
		m.Created = errors.Is(err, fs.ErrNotExist)
	}
	return m, m.Place.Mark(ctx, dirMode)
}
