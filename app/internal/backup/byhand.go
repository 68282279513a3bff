package backup

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/config"
	"parley/internal/admin/adminapi"
	"parley/internal/storage/destination"
	"parley/log"
	"parley/log/event"
)

// dirMode is the permissions of a new directory: a backup has all messages.
const dirMode = 0o700

// lastRun returns the last backup to a destination, or with "" the last one of the pool.
type lastRun func(ctx context.Context, place string) (adminapi.BackupRun, error)

// CreateFromPool is Create for `backup create` with a running pool, whose log records the destination. It sets o.Copy.
func (s *Set) CreateFromPool(ctx context.Context, c *apiclient.Client, o Creating) (Created, error) {
	place := s.store.place()
	o.MayPrune = func() error { return poolMayPrune(ctx, c) }
	ask := func(query url.Values) (run adminapi.BackupRun, err error) {
		err = c.Do(ctx, apiclient.Get(query, "backup", "last"), &run)
		return run, err
	}
	last, err := ask(nil)
	if err != nil {
		return Created{}, err
	}
	if err := o.checkPoolKey(last.Pool.Key); err != nil {
		return Created{}, err
	}
	o.Copy = func(after Mark, shared event.Offset, w io.Writer) error {
		get := func(w io.Writer) error { return copyPool(ctx, c, after, shared, &place, w) }
		if last.Pool.Key == "" {
			return get(w)
		}
		return unlockCopy(o.Key, get, w)
	}
	o.Continues = func(end Mark) error {
		_, err := ask(url.Values{"after": {end.String()}})
		return asErrHistory(err)
	}
	out, err := s.createMarked(ctx, o, last.Pool, func(_ context.Context, place string) (adminapi.BackupRun, error) {
		return ask(url.Values{"to": {place}})
	})
	if out.Name != "" {
		out.Notes = append(out.Notes, s.record(ctx, last.Pool, out.To)...)
	}
	return out, err
}

// CreateFromStopped is Create for `backup create` with the log of a stopped node.
func (s *Set) CreateFromStopped(ctx context.Context, l *log.Log, o Creating) (Created, error) {
	// The copy reports a damaged log, and saves what is before the damage.
	history := History{Log: l}
	pool, _ := history.Pool(ctx)
	o.Continues = func(end Mark) error { return Continues(l, end) }
	o.MayPrune = func() error { return history.mayPrune(ctx) }
	out, err := s.createMarked(ctx, o, pool, func(ctx context.Context, place string) (adminapi.BackupRun, error) {
		run, _ := history.Last(ctx, place)
		return run, nil
	})
	if out.Name != "" { // without the end of the copy, which the pool may never commit
		out.Notes = append(out.Notes, s.record(ctx, pool, Mark{})...)
	}
	return out, err
}

// record notes in the mark of the destination that it has the log of a pool up to an end. It returns notes for the
// user.
func (s *Set) record(ctx context.Context, pool adminapi.BackupPool, end Mark) (notes []string) {
	if pool.ID == "" {
		return nil
	}
	at := destination.Position{Pool: pool.ID, Domain: pool.Domain, Restore: pool.Restore, Timeline: pool.Timeline,
		IDFloor: pool.IDFloor, Offset: uint64(end.Event), Chain: end.Chain}
	if err := s.store.place().Record(ctx, at, rand.Text()); err != nil {
		notes = append(notes, fmt.Sprintf("%v; so the backup cannot reveal a server on an old copy of its disk", err))
	}
	return notes
}

// createMarked is Create for a destination that has the mark of a pool, that the log does not know yet, or that a
// script has rotated.
func (s *Set) createMarked(ctx context.Context, o Creating, pool adminapi.BackupPool, last lastRun) (Created, error) {
	if err := s.checkTrial(ctx, pool); err != nil {
		return Created{}, err
	}
	var notes []string
	place := s.store.place()
	isNew := func(ctx context.Context) (bool, error) {
		run, err := last(ctx, place.String())
		if err != nil {
			return false, err
		}
		if run.At != 0 {
			return place.Rotated(run.Anchor, time.Unix(run.At, 0)), nil
		}
		if run, err = last(ctx, ""); run.At != 0 && run.To == "" && s.empty() {
			notes = append(notes, fmt.Sprintf("%s had no backup, so this is a new one. "+
				"If the earlier backups of the pool should be there, is it mounted?", place))
		}
		return true, err
	}
	// A script may write to a temporary directory, and copy the backup elsewhere.
	use := destination.Use{Place: place, Perm: dirMode, MayMark: isNew, MayBeTemporary: true}
	if err := new(destination.Guard).Prepare(ctx, use); err != nil {
		return Created{}, err
	}
	if temporary := place.CheckLasting(); temporary != nil {
		notes = append(notes, temporary.Error()+", or copy the backup elsewhere")
	}
	positions, err := place.Positions(ctx)
	if err == nil && pool.ID != "" {
		err = place.CheckOwner(positions, pool.ID)
	}
	if err != nil {
		return Created{}, err
	}
	o.marked = slices.ContainsFunc(positions, func(p destination.Position) bool { return p.Timeline == pool.Timeline })
	s.Select(pool.Timeline)
	s.confirmMark = func() error { return place.Confirm(ctx) }
	out, err := s.Create(o)
	if gone := place.Confirm(ctx); gone != nil && (err == nil || destination.IsMissing(gone)) {
		return Created{}, gone
	}
	if err == nil && o.Keep > 0 {
		if left := s.Leftovers(); left != nil {
			notes = append(notes, left.Error())
		}
		if out.Spared > 0 {
			notes = append(notes, fmt.Sprintf("%d old files were kept, because they are not of this pool's history; "+
				"remove them yourself if you do not need them", out.Spared))
		}
	}
	if others := s.OtherTimelines(); err == nil && len(others) > 0 && (o.Keep > 0 || s.Last() == nil) {
		notes = append(notes, fmt.Sprintf("this backup is of timeline %d. The files of other timelines stay until you "+
			"remove them: %s. %s", s.Timeline, ListTimelines(others), RemovalAdvice))
	}
	out.Notes = append(out.Notes, notes...)
	return out, err
}

// empty reports whether the destination has no file of a backup, of any timeline.
func (s *Set) empty() bool { return len(s.all) == 0 }

// Marking is the result of MarkAt.
type Marking struct {
	Place   destination.Place
	Already bool // it had the mark
	Created bool // the directory did not exist
	// Unchanged says that the directory had a mark which this user cannot change, so that it does not note the choice.
	Unchanged bool
}

// MarkAt marks a directory or s3://BUCKET/DIR as a destination. It creates a missing directory, but not its parent:
// that is more likely a typing mistake, or a share that is not mounted. buckets are as in placeAt.
func MarkAt(ctx context.Context, name string, buckets ...config.S3) (m Marking, err error) {
	p, err := placeAt(name, buckets...)
	if err != nil {
		return m, err
	}
	m.Place = p.destination()
	if m.Already, err = m.Place.Marked(ctx); err != nil {
		return m, err
	}
	if m.Already {
		err := m.Place.MarkAsNew(ctx, rand.Text())
		if errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS) { // as on WORM storage
			m.Unchanged = true
			return m, nil
		}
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

// TakeOver makes a destination that has its mark forget which pool has written there.
func (m Marking) TakeOver(ctx context.Context) error { return m.Place.Release(ctx, rand.Text()) }
