package backup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"parley/app/internal/backup/internal/prepared"
	"parley/app/internal/datadir/disk"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/internal/base/durable"
	"parley/log/event"
)

// Restoring says what Restore makes.
type Restoring struct {
	Dir      string // of the new pool; new or empty
	Pool     pooldir.Options
	At       Moment
	From     *uint64 // the timeline for Set.Choose
	Key      *Key
	Keys     []byte // the old pool's signing keys, if the backup does not have them
	NoKeys   bool   // do without them: nobody can sign in with the old password
	DropKeys bool   // with NoKeys: do not even take those of the backup
	Closed   bool   // the new pool admits only administrators until `parley pool resume`
	Trial    bool   // the new pool is a copy that never writes outside its directory

	WithSettings bool // the nodes get the pool-wide settings of the old pool

	Prepared string // the directory of a preparation to begin with, which is not changed; may be empty
	Notify   Notify
}

// Restored is the new pool.
type Restored struct {
	Advanced
	Pool  *pooldir.Pool
	Feeds []string // compliance feeds that are paused
	Unset []string // those of them that were set in the configuration files of the old pool

	Settings Settings

	ValidTokens []string // in words; all other tokens have ended

	IDFloor uint64 // new messages get higher ids

	Timeline uint64 // of the new pool
	Closed   bool   // as in Restoring
	Trial    bool   // as in Restoring
	Prepared string // as in Restoring

	NewKey bool // the old pool's key that signs checkpoints is missing, so auditors need the new public key

	Unsafe []adminapi.UnsafeSecrets // whose key is missing or revoked

	// AssumedKey is the public key that was taken for that of the old pool, if its log names none.
	AssumedKey string
	// LaterKeys says that the key file has keys that the restored log does not name, so a revocation may be lost.
	LaterKeys bool
}

// unfinished is the directory of a restore that is under way, in the new pool's directory.
const unfinished = ".restoring"

// Restore makes a new pool with the history of a backup up to a moment. Its nodes have certificates of a new authority,
// so they and those of the old pool never accept each other. Its first own event says where it comes from.
func (s *Set) Restore(ctx context.Context, o Restoring, now time.Time, progress func(done, total event.Offset)) (out Restored, err error) {
	path, err := s.path(o.At)
	if err != nil {
		return out, err
	}
	if !path[0].Encrypted && o.Keys == nil && !o.NoKeys {
		return out, errNoKeys
	}
	if err := checkOutside(o.Dir, o.Prepared); err != nil {
		return out, err
	}
	err = buildIn(o.Dir, func(work string) error {
		return explainDamage(o.Prepared, out.build(ctx, s, work, o, now, progress))
	})
	if err != nil {
		return out, err
	}
	out.Pool, err = pooldir.Open(o.Dir)
	return out, err
}

// build takes the two steps of a restore in a work directory: it advances a history, and begins the timeline.
func (r *Restored) build(
	ctx context.Context, s *Set, work string, o Restoring, now time.Time, progress func(done, total event.Offset),
) (err error) {
	history := filepath.Join(work, "history")
	step := advancing{dir: history, at: o.At, key: o.Key, progress: progress}
	if r.Advanced, err = s.advanceFrom(ctx, o.Prepared, step, o.Notify); err != nil {
		return err
	}
	if o.Keys == nil && !o.DropKeys {
		o.Keys = r.Keys
	}
	if o.Keys == nil && !o.NoKeys {
		return errNoKeys
	}
	if r.Unsafe, err = checkKeys(o.Keys, r.State, o.NoKeys); err != nil {
		return err
	}
	o.Pool.Domain, o.Pool.PoolURI, o.Pool.Exists = r.State.Domain(), r.State.PoolURI(), true
	o.Pool.Trial = o.Trial
	fresh := filepath.Join(work, "pool")
	p, err := pooldir.Init(fresh, o.Pool, now)
	if err != nil {
		return err
	}
	if err := addKeys(p, o.Keys); err != nil {
		return err
	}
	r.Closed, r.Trial, r.Prepared = o.Closed, o.Trial, o.Prepared
	if o.WithSettings {
		if r.Settings, err = carrySettings(p, r.State, o.Trial, now); err != nil {
			return err
		}
	}
	if err := r.fill(ctx, p, history, s.Timeline, now); err != nil {
		return err
	}
	return settle(fresh, o.Dir, pooldir.CAFile)
}

// buildIn calls build with a work directory in a directory that must be new or empty. A failure leaves nothing behind.
func buildIn(dir string, build func(work string) error) error {
	made, err := emptyDir(dir)
	if err != nil {
		return err
	}
	work := filepath.Join(dir, unfinished)
	if err = os.Mkdir(work, 0o755); err == nil {
		err = build(work)
	}
	if err == nil {
		return os.RemoveAll(work)
	}
	err = errors.Join(explainFailedWrite(err, dir), os.RemoveAll(work))
	if made {
		err = errors.Join(err, os.Remove(dir))
	}
	return err
}

// explainFailedWrite replaces the error of a store that cannot write, because its advice is for a running node.
func explainFailedWrite(err error, dir string) error {
	if disk.Full(err) {
		return fmt.Errorf("the disk of %s is full, so nothing was restored; free space on it, or restore to another "+
			"disk. A restore needs space for the data of all nodes", dir)
	}
	cause, ok := errors.AsType[*fs.PathError](err)
	if ok && strings.HasPrefix(cause.Path, filepath.Join(dir, unfinished)) {
		return fmt.Errorf("%w; nothing was restored: check the disk, or restore to another one", cause)
	}
	return err
}

// emptyDir makes a directory if it does not exist, and refuses one that is not empty.
func emptyDir(dir string) (made bool, err error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return true, durable.MkdirAll(dir, 0o755)
	}
	if err == nil && len(entries) > 0 {
		err = fmt.Errorf("%s is not empty: it has %s. Nothing was changed; use a new or an empty directory", dir, entries[0].Name())
		if entries[0].Name() == unfinished {
			err = fmt.Errorf("%s has a restore that was interrupted, or is still running; remove the directory, and restore again", dir)
		}
	}
	return false, err
}

// settle moves finished files to their place. last is the one without which nothing starts there.
func settle(from, to, last string) error {
	if err := prepared.SyncTree(from); err != nil {
		return err
	}
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if e.Name() != last {
			if err := os.Rename(filepath.Join(from, e.Name()), filepath.Join(to, e.Name())); err != nil {
				return err
			}
		}
	}
	if err := os.Rename(filepath.Join(from, last), filepath.Join(to, last)); err != nil {
		return err
	}
	return durable.Sync(to)
}
