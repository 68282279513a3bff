package directories

import (
	"context"
	"errors"
	"time"

	"parley/internal/base/ldapconn"
	"parley/log/event"
)

// These methods let the scheduled syncs move to another node. The audit log has the servers of a directory and their
// certificates, so all nodes that reach one reach the same directory.

// CannotReach reports whether a directory has not answered this node's last sync.
func (r *Runner) CannotReach() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.unreachable) > 0
}

func (r *Runner) noteRead(name string, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.unreachable == nil {
		r.unreachable = map[string]bool{}
	}
	delete(r.unreachable, name)
	if ldapconn.Unavailable(err) {
		r.unreachable[name] = true
	}
}

// Probe connects to each directory that is synced on a schedule. It does not sign in, because a wrong password from
// every node would lock the account. If it succeeds, this node may repeat the syncs that have failed on another one.
func (r *Runner) Probe(ctx context.Context) error {
	for source := range r.Pool.State().Sources() {
		if source.Info.Every == 0 {
			continue
		}
		if err := connectToAny(ctx, &source.Info); err != nil {
			return err
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.unreachable) == 0 {
		r.repeatsBefore = time.Now()
	}
	clear(r.unreachable)
	return nil
}

func connectToAny(ctx context.Context, info *event.DirectoryInfo) (failures error) {
	const connectWithin = 4 * time.Second // a server that hangs must leave time for the others
	for _, url := range info.URLs() {
		conn, err := ldapconn.Dial(ctx, ldapconn.Server{URL: url, CA: []byte(info.CA), Timeout: connectWithin})
		if err == nil {
			conn.Close()
			return nil
		}
		failures = errors.Join(failures, err)
	}
	return failures
}

// mayRepeat reports whether a sync that has failed at a time is due again at once.
func (r *Runner) mayRepeat(failed time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return failed.Before(r.repeatsBefore)
}
