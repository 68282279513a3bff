package drill

import (
	"errors"
	"fmt"
	"path/filepath"
	"syscall"
	"time"

	"parley/app/internal/datadir"
	"parley/app/internal/datadir/stopped"
	"parley/internal/base/wait"
	"parley/log"
	"parley/log/event"
	"parley/sipfront/siptest"
)

// killMajority kills most voters. A node that is left must refuse posts and say why, until they are back.
func (r *run) killMajority() error {
	voters, err := r.voters()
	if err != nil {
		return err
	}
	box, dead, left := r.pool.sandbox, voters[:len(voters)/2+1], voters[len(voters)-1]
	conn, err := r.client(left, r.pool.room)
	if err != nil {
		return err
	}
	defer conn.Close()
	r.note("", "%s are killed", event.And(dead))
	if err := together(dead, func(id event.NodeID) error { return box.signal(id, syscall.SIGKILL) }); err != nil {
		return err
	}
	err = r.withoutMajority(left, conn)
	r.note("", "%s are started", event.And(dead))
	if err := errors.Join(err, together(dead, box.start)); err != nil {
		return err
	}
	return r.flows(time.Now())
}

// withoutMajority checks what a node and a client of it are told while the pool has no majority.
func (r *run) withoutMajority(id event.NodeID, conn *siptest.Client) error {
	if status := conn.Post(r.pool.room, "without a majority"); status != 503 {
		return fmt.Errorf("without a majority, %s answers a post with the SIP status %d instead of 503", id, status)
	}
	r.note(id, "refuses a post with 503, so the client knows that it must try again")
	if conn.History(r.pool.room, 1); !busy(conn.Err()) {
		return errors.Join(fmt.Errorf("without a majority, %s does not refuse a read of the history with 503", id), conn.Err())
	}
	r.note(id, "shows no history either, because the log records every read")
	return r.told(id, id, "no leader")
}

func (r *run) firstSiteVotes() error {
	first, _ := r.sites()
	return r.vote(first)
}

// behind is for how long, at least, the other site receives nothing before the first one is lost. Without it hardly a message would be
// missing, because no line between two sites is as fast as this machine.
const behind = 500 * time.Millisecond

// lostMajority kills all nodes of the site that has the voters, and their disks are lost. The operator continues with the other site, as
// the runbook says, and the lost nodes come back as new ones.
func (r *run) lostMajority() error {
	first, second := r.sites()
	box := r.pool.sandbox
	r.note("", "the second site receives nothing any more")
	err := together(second, func(id event.NodeID) error { return box.signal(id, syscall.SIGSTOP) })
	before, _ := r.crowd.accepted()
	err = errors.Join(err, wait.Sleep(r.ctx, behind), r.pool.until(r.ctx, "the first site accepts more messages", func() bool {
		now, _ := r.crowd.accepted()
		return now > before+2*r.crowd.size // the first of them may still be on their way to the second site
	}))
	for _, id := range first {
		r.note(id, "is killed and loses its data directory")
	}
	err = errors.Join(err, together(first, func(id event.NodeID) error { return box.signal(id, syscall.SIGKILL) }),
		together(second, func(id event.NodeID) error { return box.signal(id, syscall.SIGCONT) }))
	for _, id := range first {
		err = errors.Join(err, empty(box.data(id)))
	}
	if err != nil {
		return err
	}
	if err := r.told(second[0], second[0], "no leader"); err != nil {
		return err
	}
	r.note("", "the nodes that are left are stopped")
	if err := together(second, func(id event.NodeID) error { return box.signal(id, syscall.SIGTERM) }); err != nil {
		return err
	}
	if err := r.unreached(second); err != nil {
		return err
	}
	best, err := r.recover(second)
	if err != nil {
		return err
	}
	if err := r.flows(time.Now()); err != nil {
		return err
	}
	r.note(best, "leads, and people chat")
	for _, site := range [][]event.NodeID{second, first} {
		for _, id := range site {
			if id == best {
				continue
			}
			r.note(id, "is started and added")
			if err := box.start(id); err != nil {
				return err
			}
			if err := r.verb("pool", "add", string(id), "--voter"); err != nil {
				return err
			}
		}
	}
	if err := r.pool.whole(r.ctx); err != nil {
		return err
	}
	if err := r.vote(first); err != nil {
		return err
	}
	return r.flows(time.Now())
}

// recover continues the pool with what the nodes of a site have, and returns the node that is its first.
func (r *run) recover(site []event.NodeID) (event.NodeID, error) {
	box := r.pool.sandbox
	var dirs, args []string
	for _, id := range site {
		dirs = append(dirs, box.data(id))
		args = append(args, "--data", box.data(id))
	}
	s, err := stopped.Look(dirs)
	if err != nil {
		return "", err
	}
	best := s.Found[s.Best].Node
	r.note(best, "has the longest log: `parley pool recover` continues with it")
	if err := box.run(r.ctx, append([]string{"pool", "recover", "--reason", "a drill", "--pool", s.Domain}, args...)...); err != nil {
		return "", err
	}
	r.note(best, "is started")
	return best, box.start(best)
}

// unreached notes which accepted messages none of the stopped nodes has. Only the disks that are lost had them.
func (r *run) unreached(site []event.NodeID) error {
	held := map[string]int{}
	for _, id := range site {
		if err := texts(filepath.Join(r.pool.sandbox.data(id), datadir.Log), r.result.Before.Offset+1, held); err != nil {
			return fmt.Errorf("read the log of %s: %w", id, err)
		}
	}
	r.crowd.mu.Lock()
	defer r.crowd.mu.Unlock()
	r.result.Unreached, _ = count(r.crowd.posts, held)
	r.note("", "%d of the %d messages that were accepted so far had not reached the nodes that are left", len(r.result.Unreached), len(r.crowd.posts))
	return nil
}

// texts counts the messages in the log of a stopped node from an event on, also those that it did not know to be committed.
func texts(dir string, from event.Offset, held map[string]int) (err error) {
	l, err := log.Open(dir, log.Options{ReadOnly: true})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, l.Close()) }()
	if _, err := l.Assume(l.LastIndex()); err != nil {
		return err
	}
	for {
		run, err := l.Read(from, 1000)
		if err != nil || len(run) == 0 {
			return err
		}
		for _, e := range run {
			if p, ok := e.Event.(*event.Posted); ok {
				held[p.Text]++
			}
		}
		from += event.Offset(len(run))
	}
}
