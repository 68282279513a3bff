package drill

import (
	"errors"
	"time"

	"parley/internal/base/wait"
	"parley/log/event"
)

// splitFor is how long the network stays split.
const splitFor = 10 * time.Second

func (r *run) splitNode(id event.NodeID) error { return r.split(id) }

func (r *run) splitSite() error {
	_, second := r.sites()
	return r.split(second...)
}

// split cuts some nodes off from the others, while clients still reach all of them.
func (r *run) split(side ...event.NodeID) error {
	box := r.pool.sandbox
	r.note("", "the network between the pool and %s fails; clients still reach all nodes", event.And(side))
	if err := box.machines.cut(side...); err != nil {
		return err
	}
	err := r.apart(side[0], r.others(side...)[0], time.Now())
	r.note("", "the network works again")
	if err := errors.Join(err, box.machines.mend(side...)); err != nil {
		return err
	}
	for _, id := range side {
		if err := r.back(id); err != nil {
			return err
		}
	}
	return r.flows(time.Now())
}

// apart waits for the end of a split that began at a moment. Until then people chat, and a node of each side says what is wrong.
func (r *run) apart(minority, majority event.NodeID, began time.Time) error {
	if err := r.flows(began); err != nil {
		return err
	}
	if err := r.told(majority, minority, "not answer"); err != nil {
		return err
	}
	if err := r.told(minority, minority, "leader"); err != nil {
		return err
	}
	return wait.Sleep(r.ctx, splitFor-time.Since(began))
}
