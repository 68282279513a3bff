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

// reconnectAfter is the pause before a sync is repeated that no server has answered.
const reconnectAfter = time.Minute

// CannotReach reports whether a directory has not answered this node's last sync.
func (r *Runner) CannotReach() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.unreachable) > 0
}

// noteRead notes how a read has ended. One that broke off after the first page waits for the schedule, because its
// size may be what the server cannot bear.
func (r *Runner) noteRead(name string, err error, hasAnswered bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.unreachable, name)
	delete(r.repeatAt, name)
	if !ldapconn.Unavailable(err) {
		return
	}
	if r.unreachable == nil {
		r.unreachable = map[string]bool{}
	}
	r.unreachable[name] = true
	if !hasAnswered {
		r.scheduleRepeat(name, reconnectAfter)
	}
}

// Probe connects to each directory that is synced on a schedule. It does not sign in, because a wrong password from
// every node would lock the account. It prepares this node to repeat the syncs that have failed on another one.
func (r *Runner) Probe(ctx context.Context) error {
	var reached []string
	for source := range r.Pool.State().Sources() {
		if source.Info.Every == 0 {
			continue
		}
		if err := connectToAny(ctx, &source.Info); err != nil {
			r.noteFailedProbe(source.Name)
			return err
		}
		reached = append(reached, source.Name)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.unreachable) == 0 { // otherwise the failure is this node's own, and noteRead has decided
		for _, name := range reached {
			r.scheduleRepeat(name, 0)
		}
	}
	clear(r.unreachable)
	return nil
}

// noteFailedProbe lets this node go on with the repeats if it becomes the leader during an outage.
func (r *Runner) noteFailedProbe(name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.unreachable[name] {
		r.scheduleRepeat(name, reconnectAfter)
	}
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

// scheduleRepeat sets repeatAt. The caller has locked mu.
func (r *Runner) scheduleRepeat(name string, after time.Duration) {
	if r.repeatAt == nil {
		r.repeatAt = map[string]time.Time{}
	}
	r.repeatAt[name] = time.Now().Add(after)
}

// isRepeatDue reports whether a sync that has failed at a time is due again before its schedule.
func (r *Runner) isRepeatDue(name string, failed, now time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	at := r.repeatAt[name]
	return failed.Before(at) && !now.Before(at)
}
