package drill

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"os/exec"
	"regexp"
	"slices"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/wait"
	"parley/log/event"
	"parley/sipfront/siptest"
)

// settled is how long people go on chatting before and after the event.
const settled = 1500 * time.Millisecond

// run is one run of a drill.
type run struct {
	ctx    context.Context
	pool   *Pool
	crowd  *crowd
	result *Result
}

// note adds a step to the report.
func (r *run) note(node event.NodeID, format string, args ...any) {
	s := Step{After: time.Since(r.result.Began), Node: node, What: fmt.Sprintf(format, args...)}
	r.result.Steps = append(r.result.Steps, s)
	r.pool.o.Say(s)
}

// flows waits until messages that were sent after a moment are accepted, and for some time after that.
func (r *run) flows(since time.Time) error {
	if err := r.pool.until(r.ctx, "messages are accepted again", func() bool {
		_, last := r.crowd.accepted()
		return last.After(since)
	}); err != nil {
		return errors.Join(err, r.crowd.lastRefusal())
	}
	return wait.Sleep(r.ctx, settled)
}

// others returns the nodes except some.
func (r *run) others(than ...event.NodeID) []event.NodeID {
	return slices.DeleteFunc(slices.Clone(r.pool.nodes), func(id event.NodeID) bool { return slices.Contains(than, id) })
}

// told waits until one node says what is wrong with another one, or with itself, in words that match a pattern, and notes that.
func (r *run) told(by, about event.NodeID, words string) error {
	pattern := regexp.MustCompile(words)
	c, err := r.pool.node(by)
	if err != nil {
		return err
	}
	began, said := time.Now(), ""
	if err := r.pool.until(r.ctx, fmt.Sprintf("%s says what is wrong with %s", by, about), func() bool {
		all, err := c.Status(r.ctx)
		for _, n := range all {
			for _, p := range n.Problems {
				if err == nil && n.Node == about && pattern.MatchString(p) {
					said = p
				}
			}
		}
		return said != ""
	}); err != nil {
		return err
	}
	r.note(by, "says of %s after %.1f s: %s", about, time.Since(began).Seconds(), said)
	return nil
}

// back waits until a node is ready again.
func (r *run) back(id event.NodeID) error {
	if err := r.pool.until(r.ctx, string(id)+" is ready again", func() bool {
		all, err := r.pool.api.Status(r.ctx)
		return err == nil && slices.ContainsFunc(all, func(n adminapi.NodeStatus) bool { return n.Node == id && n.State != adminapi.StateDown && n.Ready })
	}); err != nil {
		return err
	}
	r.note(id, "is ready")
	return nil
}

// onLeader returns a drill that does something to the leader.
func onLeader(do func(*run, event.NodeID) error) func(*run) error {
	return func(r *run) error {
		leader, err := r.pool.leader(r.ctx)
		if err != nil {
			return err
		}
		return do(r, leader)
	}
}

// onFollower returns a drill that does something to a node that does not lead.
func onFollower(do func(*run, event.NodeID) error) func(*run) error {
	return onLeader(func(r *run, leader event.NodeID) error { return do(r, r.others(leader)[0]) })
}

// verb runs a verb of parley on the sandbox. It repeats the verb while the pool is not available: on a busy machine the leader may
// change at any time.
func (r *run) verb(args ...string) error {
	args = append(args, "--dir", r.pool.o.Dir.Dir)
	for late := time.Now().Add(r.pool.o.Within); ; {
		err := r.pool.sandbox.run(r.ctx, args...)
		exit, ok := errors.AsType[*exec.ExitError](err)
		if !ok || exit.ExitCode() != notAvailable || time.Now().After(late) {
			return err
		}
		if err := wait.Sleep(r.ctx, 200*time.Millisecond); err != nil {
			return err
		}
	}
}

// change is verb for a change that must not take effect twice.
func (r *run) change(args ...string) error {
	return r.verb(append(args, "--request-id", rand.Text())...)
}

// busy reports whether the error of a client is a refusal with the status 503, and not, for example, a timeout.
func busy(err error) bool {
	refused, ok := errors.AsType[*siptest.StatusError](err)
	return ok && refused.Status == http.StatusServiceUnavailable
}

// notAvailable is the exit code of verbs that can be tried again.
const notAvailable = 3

// sipTimeout is how long real clients wait for an answer (RFC 3261, timer F).
const sipTimeout = 32 * time.Second

// client returns a client in a room that stays on one node of the sandbox, unlike those of the crowd.
func (r *run) client(on event.NodeID, room string) (conn *siptest.Client, err error) {
	o := siptest.Options{User: r.crowd.users[0], Epid: newDevice(), Timeout: sipTimeout}
	late := r.pool.until(r.ctx, "a client signs in on "+string(on), func() bool {
		conn, err = r.crowd.connect(number(on)-1, room, o)
		return err == nil
	})
	return conn, errors.Join(late, err)
}

// post posts a message, again and again while the node says that it is busy.
func (r *run) post(conn *siptest.Client, room, text string) error {
	env, status := conn.NextEnv(), 0
	err := r.pool.until(r.ctx, "a message is accepted", func() bool {
		status = conn.PostAs(env, room, text)
		return status != 503
	})
	if err == nil && status != 200 {
		return cmp.Or(conn.Err(), fmt.Errorf("a post got the SIP status %d", status))
	}
	return err
}

// together calls do for all items at once.
func together[T any](items []T, do func(T) error) (err error) {
	ended := make(chan error)
	for _, item := range items {
		go func() { ended <- do(item) }()
	}
	for range items {
		err = errors.Join(err, <-ended)
	}
	return err
}
