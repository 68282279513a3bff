package drill

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/ops/rolling"
	"parley/internal/admin/adminapi"
	"parley/internal/base/wait"
	"parley/log/event"
)

func (r *run) handOver(leader event.NodeID) error {
	r.note(leader, "gives the leadership away")
	if err := r.pool.post(r.ctx, "leader"); err != nil {
		return err
	}
	var next event.NodeID
	if err := r.pool.until(r.ctx, "another node leads", func() bool {
		next, _ = r.pool.leader(r.ctx) // it is empty after an error
		return next != "" && next != leader
	}); err != nil {
		return err
	}
	r.note(next, "leads")
	return r.flows(time.Now())
}

func (r *run) drain(leader event.NodeID) (err error) {
	defer func() { err = errors.Join(err, r.takeBack(leader)) }()
	if err := r.drainNode(leader); err != nil {
		return err
	}
	return r.flows(time.Now())
}

// drainNode drains a node, which must have no clients then.
func (r *run) drainNode(id event.NodeID) error {
	r.note(id, "is drained")
	// To the end, also after an interrupt: otherwise takeBack could come before the drain.
	ctx, cancel := uninterrupted(r.ctx)
	defer cancel()
	if err := r.pool.post(ctx, "members", string(id), "drain"); err != nil {
		return err
	}
	var n adminapi.NodeStatus
	if err := r.pool.until(r.ctx, string(id)+" says that it is drained", func() bool {
		all, _ := r.pool.api.Status(r.ctx) // it is empty after an error
		n = statusOf(all, id)
		return n.Drained
	}); err != nil {
		return err
	}
	if n.Clients > 0 {
		return fmt.Errorf("%s still has %d clients after the drain", id, n.Clients)
	}
	r.note(id, "has no clients")
	return nil
}

// takeBack undoes a drain, also after an interrupt.
func (r *run) takeBack(id event.NodeID) error {
	ctx, cancel := uninterrupted(r.ctx)
	defer cancel()
	r.note(id, "is taken back")
	return r.pool.api.Do(ctx, apiclient.Request{Method: http.MethodDelete, Path: []string{"members", string(id), "drain"}}, nil)
}

// kill kills a node, and starts it again once people can chat.
func (r *run) kill(id event.NodeID, meanwhile func() error) error {
	r.note(id, "is killed")
	if err := r.pool.sandbox.signal(id, syscall.SIGKILL); err != nil {
		return err
	}
	if err := r.flows(time.Now()); err != nil {
		return err
	}
	if meanwhile != nil {
		if err := meanwhile(); err != nil {
			return err
		}
	}
	r.note(id, "is started")
	return r.pool.sandbox.start(id)
}

func (r *run) crash(id event.NodeID) error { return r.kill(id, nil) }

func (r *run) lostDisk(id event.NodeID) error {
	return r.kill(id, func() error {
		r.note(id, "loses its data directory")
		return empty(r.pool.sandbox.data(id))
	})
}

// replaceNode removes a dead node from the pool, and adds a new one with its name.
func (r *run) replaceNode(id event.NodeID) error {
	voters, err := r.voters()
	if err != nil {
		return err
	}
	if err := r.kill(id, func() error {
		r.note(id, "is removed from the pool")
		if err := r.verb("pool", "remove", string(id)); err != nil {
			return err
		}
		if err := r.flows(time.Now()); err != nil {
			return err
		}
		r.note(id, "is added as a new node, with an empty data directory")
		return errors.Join(empty(r.pool.sandbox.data(id)), r.verb("pool", "add", string(id)))
	}); err != nil {
		return err
	}
	if err := r.back(id); err != nil {
		return err
	}
	if err := r.vote(voters); err != nil {
		return err
	}
	return r.flows(time.Now())
}

// empty removes what a directory has. The directory itself may be a mounted disk.
func empty(dir string) error {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, e.Name())))
	}
	return err
}

func (r *run) freezeLeader(leader event.NodeID) error {
	r.note(leader, "stands still")
	if err := r.pool.sandbox.signal(leader, syscall.SIGSTOP); err != nil {
		return err
	}
	err := wait.Sleep(r.ctx, 8*time.Second)
	r.note(leader, "goes on")
	if err := errors.Join(err, r.pool.sandbox.signal(leader, syscall.SIGCONT)); err != nil {
		return err
	}
	return r.flows(time.Now())
}

func (r *run) rollingRestart() error {
	all, err := r.pool.api.Status(r.ctx)
	if err != nil {
		return err
	}
	order, err := rolling.Order(all, nil)
	if err != nil {
		return err
	}
	x := rolling.Restart{Client: r.pool.api, Within: r.pool.o.Within, Say: func(id event.NodeID, step string) { r.note(id, "%s", step) }}
	if err := x.Check(r.ctx, order); err != nil {
		return err
	}
	for _, id := range order {
		if err := x.Node(r.ctx, id); err != nil {
			return fmt.Errorf("%s: %w", id, err)
		}
	}
	if err := errors.Join(rolling.Balance(r.ctx, r.pool.api, x.Say), r.flows(time.Now())); err != nil {
		return err
	}
	if all, err = r.pool.api.Status(r.ctx); err != nil {
		return err
	}
	for _, n := range all {
		r.note(n.Node, "has %d SIP clients", n.Clients)
	}
	return nil
}

func (r *run) stopAll() error {
	r.note("", "all nodes are stopped")
	err := together(r.pool.nodes, func(id event.NodeID) error { return r.pool.sandbox.signal(id, syscall.SIGTERM) })
	r.note("", "all nodes are started")
	for _, id := range r.pool.nodes {
		err = errors.Join(err, r.pool.sandbox.start(id))
	}
	if err != nil {
		return err
	}
	return r.flows(time.Now())
}
