package backup

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/app/internal/datadir/disk"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/compliance"
	"parley/compliance/proof"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/secrets"
	"parley/internal/base/durable"
	"parley/log"
	"parley/log/blobs"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/raftnode"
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
}

// Restored is the new pool.
type Restored struct {
	*Applied
	Pool    *pooldir.Pool
	Feeds   []string // compliance feeds that are paused
	Unset   []string // those of them that were set in the configuration files of the old pool
	Waiting []string // feeds for which the log keeps removed texts, because they have not delivered the removal

	Settings Settings

	IDFloor uint64 // new messages get higher ids

	Timeline uint64 // of the new pool
	Closed   bool   // as in Restoring
	Trial    bool   // as in Restoring

	NewKey bool // the old pool's key that signs checkpoints is missing, so auditors need the new public key

	Unsafe []adminapi.UnsafeSecrets // whose key is missing or revoked

	// AssumedKey is the public key that was taken for that of the old pool, if its log names none.
	AssumedKey string
	// LaterKeys says that the key file has keys that the restored log does not name, so a revocation may be lost.
	LaterKeys bool

	Contents              // of shared files
	SharedOn event.NodeID // the node that has them in its data; the others fetch them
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
	made, err := emptyDir(o.Dir)
	if err != nil {
		return out, err
	}
	work := filepath.Join(o.Dir, unfinished)
	defer func() {
		if err != nil {
			err = errors.Join(explainFailedWrite(err, o.Dir), os.RemoveAll(work))
			if made {
				err = errors.Join(err, os.Remove(o.Dir))
			}
		}
	}()
	if err := os.Mkdir(work, 0o755); err != nil {
		return out, err
	}
	history := filepath.Join(work, "history")
	if err := out.makeHistory(ctx, s, history, o, progress); err != nil {
		return out, err
	}
	if o.Keys == nil && !o.DropKeys {
		o.Keys = out.Keys
	}
	if o.Keys == nil && !o.NoKeys {
		return out, errNoKeys
	}
	if out.Unsafe, err = checkKeys(o.Keys, out.State, o.NoKeys); err != nil {
		return out, err
	}
	o.Pool.Domain, o.Pool.PoolURI, o.Pool.Exists = out.State.Domain(), out.State.PoolURI(), true
	o.Pool.Trial = o.Trial
	fresh := filepath.Join(work, "pool")
	p, err := pooldir.Init(fresh, o.Pool, now)
	if err != nil {
		return out, err
	}
	if err := addKeys(p, o.Keys); err != nil {
		return out, err
	}
	out.Closed, out.Trial = o.Closed, o.Trial
	if o.WithSettings {
		if out.Settings, err = carrySettings(p, out.State, o.Trial, now); err != nil {
			return out, err
		}
	}
	if err := out.fill(p, history, now); err != nil {
		return out, err
	}
	if err := out.share(ctx, s, p, o.Key); err != nil {
		return out, err
	}
	if err := settle(fresh, o.Dir); err != nil {
		return out, err
	}
	if err := os.RemoveAll(work); err != nil {
		return out, err
	}
	out.Pool, err = pooldir.Open(o.Dir)
	return out, err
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

var errNoKeys = errors.New("the backup lacks the key that decrypts the users' passwords and second factors; " +
	"only encrypted backups can include it. Give the old pool's pool.key with --signing-key FILE; " +
	"or restore with --no-passwords, and replace these secrets")

// checkKeys returns the stored secrets that must be replaced. It refuses signing keys of another pool, with which users
// could not sign in. noPasswords says that this does not matter.
func checkKeys(file []byte, s *chat.State, noPasswords bool) ([]adminapi.UnsafeSecrets, error) {
	if file == nil {
		return secrets.Unsafe(s, nil), nil
	}
	const advice = "Give the pool.key of the pool that was backed up, with --signing-key FILE"
	keys, err := pki.ParseSigningKeys("the key file", string(file))
	if err != nil {
		return nil, err
	}
	if domain := strings.TrimSuffix(keys[0].Name(), pki.SigningName); domain != s.Domain() {
		return nil, fmt.Errorf("wrong key: it belongs to the pool %s, and the backup to %s. %s",
			domain, s.Domain(), advice)
	}
	vault, err := passwords.NewRotatingVault(
		func() ([]passwords.Key, error) { return pki.VaultKeys(keys), nil },
		func() passwords.KeyHistory { return secrets.KeyHistory(s) })
	if err != nil {
		return nil, err
	}
	if missing := secrets.Unreadable(s, vault); len(missing) > 0 && !noPasswords {
		var kinds []string
		for _, group := range missing {
			kinds = append(kinds, fmt.Sprintf("the %s of %d", group.Kind, group.Count))
		}
		return nil, fmt.Errorf("wrong key: it does not decrypt %s of the accounts. %s; or add --no-passwords, and "+
			"replace these secrets", strings.Join(kinds, " and "), advice)
	}
	return secrets.Unsafe(s, vault), nil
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

// makeHistory writes the log and the first projections into a directory.
func (r *Restored) makeHistory(
	ctx context.Context, s *Set, dir string, o Restoring, progress func(done, total event.Offset),
) (err error) {
	l, err := log.Open(filepath.Join(dir, datadir.Log), log.Options{EntryBytes: decodedBytes})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, l.Close()) }()
	views, err := openFirstViews(ctx, filepath.Join(dir, datadir.Views), l)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, views.store.Close()) }()
	if r.Applied, err = s.write(ctx, &logWriter{log: l, readers: views.runners}, o, progress); err != nil {
		return err
	}
	if err := views.addState(r.Applied); err != nil {
		return err
	}
	return r.erase(ctx, l, views.store.Purge)
}

// addKeys gives the nodes the old signing keys, behind their new one. The old ones open the passwords.
func addKeys(p *pooldir.Pool, keys []byte) error {
	for _, key := range strings.Fields(string(bytes.TrimSpace(keys))) {
		if err := p.AddSigningKey(key); err != nil {
			return err
		}
	}
	return nil
}

// fill makes the data directories of all nodes from what makeHistory has written.
func (r *Restored) fill(p *pooldir.Pool, history string, now time.Time) error {
	var members []raftnode.Server
	var nodes []config.Config
	for _, n := range p.Nodes {
		c, err := n.Load(nil)
		if err != nil {
			return err
		}
		nodes = append(nodes, c)
	}
	for _, peer := range nodes[0].Peers {
		members = append(members, raftnode.Server{ID: event.NodeID(peer.ID), Addr: peer.Addr, Standby: peer.Standby})
	}
	last, err := r.opening(p, members, now)
	if err != nil {
		return err
	}
	l, err := log.Open(filepath.Join(history, datadir.Log), log.Options{})
	if err != nil {
		return err
	}
	views := filepath.Join(history, datadir.Views)
	for _, c := range nodes {
		if err == nil {
			err = os.MkdirAll(c.Data, 0o700)
		}
		if err == nil {
			err = l.Checkpoint(filepath.Join(c.Data, datadir.Log))
		}
		if err == nil {
			err = os.CopyFS(filepath.Join(c.Data, datadir.Views), os.DirFS(views))
		}
	}
	if err := errors.Join(err, l.Close()); err != nil {
		return err
	}
	for _, c := range nodes {
		l, err := log.Open(filepath.Join(c.Data, datadir.Log), log.Options{})
		if err != nil {
			return err
		}
		err = raftnode.Restore(filepath.Join(c.Data, datadir.Raft), l, members, last)
		if err = errors.Join(err, l.Close()); err == nil {
			err = claim(c)
		}
		if err == nil && r.Trial {
			err = datadir.MarkTrial(c.Data)
		}
		if err != nil {
			return fmt.Errorf("make the data of node %s: %w", c.Node, err)
		}
	}
	return nil
}

// erase carries out the removals that no feed waits for. Files of the backup from before a removal still have its texts.
// purgeViews takes them out of the files of the projections.
func (r *Restored) erase(ctx context.Context, l *log.Log, purgeViews func(context.Context) error) error {
	to := r.Event
	for f := range r.State.Feeds() {
		if !f.Active() || !f.IsArchive() {
			continue
		}
		o := compliance.Erasable(l, &f)
		if to = min(to, o); o < r.removal {
			r.Waiting = append(r.Waiting, f.Name)
		}
	}
	_, err := l.Erase(ctx, to, purgeViews)
	if err != nil && !errors.Is(err, log.ErrRemoval) { // the nodes report that one, and run
		return fmt.Errorf("erase the texts of removed messages: %w", err)
	}
	return nil
}

// share puts the contents of shared files into the data of the first node.
func (r *Restored) share(ctx context.Context, s *Set, p *pooldir.Pool, key *Key) error {
	if len(r.uploads) == 0 {
		return nil
	}
	c, err := p.Nodes[0].Load(nil)
	if err != nil {
		return err
	}
	store, err := blobs.Open(filepath.Join(c.Data, datadir.Files))
	if err != nil {
		return err
	}
	r.SharedOn = event.NodeID(c.Node)
	r.Contents, err = s.Contents(ctx, r.Applied, key, store)
	return err
}

// claim records that the data belongs to a node of the new pool, so that one of the old pool refuses it.
func claim(c config.Config) error {
	authorities, err := pki.Authorities(c.TLS.CA)
	if err != nil {
		return err
	}
	_, err = datadir.Claim(c.Data, datadir.Owner{Node: event.NodeID(c.Node), PoolURI: c.PoolURI, Authorities: authorities})
	return err
}

// opening returns the first batch of the new history. It records the restore, replaces the key that signs checkpoints,
// and pauses the compliance feeds: they would write to where those of the old pool write. It also raises an older
// format, which has no timelines and cannot pause automatic deletion. No leader dates this batch, so it records a leap
// of the clock itself.
func (r *Restored) opening(p *pooldir.Pool, members []raftnode.Server, now time.Time) ([]byte, error) {
	at := max(event.Time(now.UnixNano()), r.At+1)
	logTime := max(at, r.State.LogTime()+1)
	r.IDFloor = r.State.NextIDFloor(event.Time(now.UnixNano()))
	recovered := &event.PoolRecovered{After: r.At, Reason: fmt.Sprint(event.RestoredUpTo, r.Event), IDFloor: r.IDFloor}
	r.Timeline = event.NextTimeline(r.State.Timeline(), event.Time(now.UnixNano()), mathrand.Uint64())
	recovered.Timeline, recovered.Closed = r.Timeline, r.Closed
	whyPaused := "the pool was restored from a backup; resume the feed unless this is only a trial"
	if r.Trial {
		recovered.Reason += asTrial
		whyPaused = "the pool is a trial copy"
	}
	for _, m := range members {
		recovered.Kept = append(recovered.Kept, m.ID)
	}
	events := []event.Event{recovered}
	if e, err := r.rotation(p); err != nil {
		return nil, err
	} else if e != nil {
		events = append(events, e)
	}
	for f := range r.State.Feeds() {
		if !f.Removed && !f.Paused {
			r.Feeds = append(r.Feeds, f.Name)
			if !f.Configured() {
				r.Unset = append(r.Unset, f.Name)
			}
			events = append(events, &event.FeedPaused{Feed: f.Name, Reason: whyPaused})
		}
	}
	if newest := "v" + chat.NewestFormat(); !r.State.Uses(newest) {
		events = append(events, &event.FormatRaised{Format: newest})
	}
	if leap := r.State.LeapSinceBackup(at); leap != nil {
		events = append(events, leap)
	}
	b := event.Batch{Base: r.Event + 1, At: logTime, Prev: r.chain, Salts: rand.Reader}
	for _, e := range events {
		first := members[0].ID
		meta := event.Meta{By: event.NodePrincipal(first), Node: first, Salted: r.State.Uses(event.Format03)}
		b.Events = append(b.Events, event.Draft{Meta: meta, Event: e})
	}
	for i := range b.Events {
		b.Events[i].Ahead = logTime - at
	}
	data, _, err := b.Seal()
	return data, err
}

// rotation returns the event that replaces the old pool's signing key by the new one, because the same key must not
// sign two histories. Without the old key the event has no signatures. It returns nil if nothing names the old key.
func (r *Restored) rotation(p *pooldir.Pool) (event.Event, error) {
	keys, err := pki.LoadSigningKeys(filepath.Join(p.Dir, pooldir.SignFile))
	if err != nil {
		return nil, err
	}
	old := r.State.SigningKeys().Active()
	if old == "" && len(keys) > 1 {
		old = keys[1].Public // before a rotation the first key of the file signs
		r.AssumedKey = old
	}
	r.NewKey = !slices.ContainsFunc(keys, func(k pki.SigningKey) bool { return k.Public == old })
	named := []string{old}
	for _, rotation := range r.State.SigningKeys().Rotations() {
		named = append(named, rotation.Old)
	}
	r.LaterKeys = slices.ContainsFunc(keys[1:], func(k pki.SigningKey) bool {
		return !slices.Contains(named, k.Public)
	})
	if old == "" {
		return nil, nil
	}
	e := event.SigningKeyRotated{Old: old, New: keys[0].Public, Reason: "the pool was restored from a backup"}
	if r.NewKey {
		return &e, nil
	}
	if e, err = pki.SignRotation(keys, e); err != nil || !r.Trial {
		return &e, err
	}
	mark, err := proof.TrialMark(keys[0])
	e.Signatures += mark
	return &e, err
}

// settle moves the files of a finished pool to their place. The authority's certificate is the last: without it the
// directory is no pool.
func settle(from, to string) error {
	if err := durable.SyncTree(from); err != nil {
		return err
	}
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if e.Name() != pooldir.CAFile {
			if err := os.Rename(filepath.Join(from, e.Name()), filepath.Join(to, e.Name())); err != nil {
				return err
			}
		}
	}
	if err := os.Rename(filepath.Join(from, pooldir.CAFile), filepath.Join(to, pooldir.CAFile)); err != nil {
		return err
	}
	return durable.Sync(to)
}
