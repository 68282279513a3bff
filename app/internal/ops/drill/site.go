package drill

import (
	"errors"
	"fmt"
	"syscall"
	"time"

	"parley/app/internal/ops/rolling"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/sipfront/siptest"
)

// siteNodes is the smallest pool that can lose several voters at once.
const siteNodes = 5

// lostSite kills the leader and as many other voters as the pool can lose, all at once, and their disks are lost. New machines take
// their places.
func (r *run) lostSite() error {
	voters, err := r.voters()
	if err != nil {
		return err
	}
	site := voters[:(len(voters)-1)/2]
	for _, id := range site {
		r.note(id, "is killed and loses its data directory")
	}
	err = together(site, func(id event.NodeID) error { return r.pool.sandbox.signal(id, syscall.SIGKILL) })
	for _, id := range site {
		err = errors.Join(err, empty(r.pool.sandbox.data(id)))
	}
	if err != nil {
		return err
	}
	if err := r.flows(time.Now()); err != nil {
		return err
	}
	for _, id := range site {
		r.note(id, "is started with an empty data directory")
		if err := r.pool.sandbox.start(id); err != nil {
			return err
		}
	}
	for _, id := range site {
		if err := r.back(id); err != nil {
			return err
		}
	}
	return r.flows(time.Now())
}

// voters returns the voters, the leader first.
func (r *run) voters() (out []event.NodeID, err error) {
	all, err := r.pool.api.Status(r.ctx)
	for _, state := range []string{adminapi.StateLeader, adminapi.StateVoter} {
		for _, n := range all {
			if n.State == state {
				out = append(out, n.Node)
			}
		}
	}
	if err == nil && len(out) < defaultNodes {
		err = fmt.Errorf("only %d voters are up, and the drill needs %d", len(out), defaultNodes)
	}
	return out, err
}

// mostVote gives as many nodes a vote as in a new pool: an earlier drill may have left fewer voters.
func (r *run) mostVote() error { return r.vote(r.pool.nodes[:pooldir.Voters(len(r.pool.nodes))]) }

// twoSites is the smallest pool with three nodes at each of two sites.
const twoSites = 6

// changeSite gives the votes and the leadership to the second half of the nodes, and back to the first.
func (r *run) changeSite() error {
	first, second := r.sites()
	for _, site := range [][]event.NodeID{first, second, first} {
		if err := r.vote(site); err != nil {
			return err
		}
		if err := r.flows(time.Now()); err != nil {
			return err
		}
	}
	return nil
}

// swapServers makes one half of the nodes the active servers, and then the other half. An idle node must keep its clients until it is
// drained, and accept no new ones.
func (r *run) swapServers() (err error) {
	first, second := r.sites()
	r.note("", "active servers: %s", event.And(first))
	if err := r.pool.activate(r.ctx, first); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.pool.activate(r.ctx, r.pool.nodes)) }()
	conn, err := r.client(first[0], r.pool.room)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := r.change("pool", "servers", "set", "--swap"); err != nil {
		return err
	}
	r.note("", "active servers after `parley pool servers set --swap`: %s", event.And(second))
	if m := conn.Register(); m == nil || m.Status() != 200 {
		return fmt.Errorf("a client of the idle node %s cannot renew its registration", first[0])
	}
	if err := r.post(conn, r.pool.room, "on an idle node"); err != nil {
		return fmt.Errorf("a client of the idle node %s cannot post: %w", first[0], err)
	}
	if late, err := r.crowd.connect(number(first[0])-1, r.pool.room, siptest.Options{User: r.crowd.users[0], Timeout: sipTimeout}); err == nil {
		late.Close()
		return fmt.Errorf("%s accepts a new client although it is idle", first[0])
	} else if !busy(err) {
		return err
	}
	r.note(first[0], "serves the clients that it has, and refuses a new one")
	for _, id := range first {
		if err := errors.Join(r.drainNode(id), r.takeBack(id)); err != nil {
			return err
		}
	}
	return r.flows(time.Now())
}

// sites returns the two halves of the nodes.
func (r *run) sites() (first, second []event.NodeID) {
	half := len(r.pool.nodes) / 2
	return r.pool.nodes[:half], r.pool.nodes[half:]
}

// odd returns an odd number of the nodes of a site, so that they can be the voters.
func odd(site []event.NodeID) []event.NodeID { return site[:len(site)-(len(site)+1)%2] }

// vote makes the nodes of a site the voters, and one of them the leader.
func (r *run) vote(site []event.NodeID) error {
	all, err := r.pool.api.Status(r.ctx)
	if err != nil {
		return err
	}
	votes, err := rolling.Named(all, names(odd(site)))
	if err != nil {
		return err
	}
	return votes.Do(r.ctx, r.pool.api, func(id event.NodeID, step string) { r.note(id, "%s", step) })
}
