package views

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/klauspost/compress/s2"

	"parley/internal/admin/adminapi"
	"parley/internal/base/wait"
	"parley/internal/version"
	"parley/log/event"
	"parley/projections"
)

// How often a starting node asks the others what they offer, and how long it waits for the answer of each.
const (
	askEvery  = 500 * time.Millisecond
	askWithin = 3 * time.Second
)

// WhileStarting copies projections from other nodes if those that people need to chat are far behind. It asks again and
// again, because a new node learns only by and by where the others are, and they admit it only when it is a member.
// Meanwhile the projections read the log, so a start never waits for an answer. Call stop when the projections have
// caught up, and before the fronts open: they must be told of every event. stop waits for a copy that is under way.
func (c *Copier) WhileStarting(ctx context.Context, others func() []adminapi.Member) (stop func()) {
	asking, cancel := context.WithCancel(ctx)
	began := min(c.Views.Rooms.Offset(), c.Views.Messages.Offset())
	var work sync.WaitGroup
	work.Go(func() {
		for range wait.Ticks(asking, askEvery) {
			for _, m := range others() {
				c.copyIfBehind(ctx, asking, m, began)
			}
		}
	})
	return func() {
		cancel()
		work.Wait()
	}
}

// copyIfBehind is one attempt of WhileStarting. began is where the projections were at the start.
func (c *Copier) copyIfBehind(ctx, asking context.Context, m adminapi.Member, began event.Offset) {
	o, err := c.offerOf(asking, m)
	if err != nil {
		if asking.Err() == nil && c.pays(began, c.Log.Head().Offset) {
			c.logNoOffer(m, err)
		}
		return
	}
	if len(c.worthCopying(m, o, c.Views.with(copyable|awaited))) == 0 {
		return
	}
	wanted := c.worthCopying(m, o, c.Views.with(copyable))
	// The others cannot be current before the room state is, and would only slow down the arrival of the log.
	for _, r := range c.Views.Runners() {
		if slices.Contains(wanted, r) || r != c.Views.Rooms.Runner {
			defer r.Pause()()
		}
	}
	c.copyProjections(ctx, m, o, wanted)
}

// WhenReady copies what a node can serve chat without: the snapshots, the other projections, and the index of messages.
// Then it lets an index that is still empty read the log.
func (c *Copier) WhenReady(ctx context.Context, others []adminapi.Member) {
	defer c.Search.Release()
	needsSnapshots := c.Views.StateIsCopied()
	later := slices.DeleteFunc(c.Views.with(copyable), func(r *projections.Runner) bool {
		return slices.Contains(c.Views.with(awaited), r)
	})
	behind := func(r *projections.Runner) bool { return c.pays(r.Offset(), c.Log.Head().Offset) }
	for _, m := range others {
		if !needsSnapshots && !slices.ContainsFunc(later, behind) {
			break
		}
		o, err := c.offerOf(ctx, m)
		if err != nil {
			c.logNoOffer(m, err)
			continue
		}
		needsSnapshots = needsSnapshots && !c.copySnapshots(ctx, m, o)
		c.copyProjections(ctx, m, o, c.worthCopying(m, o, later))
	}
	c.CopyIndex(ctx, others)
}

// pays reports whether a copy at one offset is cheaper than reading the log from another one. A copy costs as much as
// all its rows, however few events this node lacks.
func (c *Copier) pays(own, offered event.Offset) bool { return offered > max(own+c.Ahead, 2*own) }

// worthCopying returns those of some projections that are to be copied from a node.
func (c *Copier) worthCopying(m adminapi.Member, o offer, among []*projections.Runner) (out []*projections.Runner) {
	for _, r := range among {
		at := o.Projections[r.Name()].Offset
		// Rows from before an erasure would bring its texts back to the disk.
		if !c.refused[m.ID] && c.pays(r.Offset(), at) && at >= c.Views.log.Erased() {
			out = append(out, r)
		}
	}
	return out
}

// offerOf asks a node what it offers.
func (c *Copier) offerOf(ctx context.Context, m adminapi.Member) (o offer, err error) {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	err = c.fetch(ctx, m, OfferPath, func(body io.Reader) error { return json.NewDecoder(body).Decode(&o) })
	if err != nil {
		return o, err
	}
	c.Views.steps.expect(o.Head)
	if o.Release != version.Number { // nodes of different releases do not compare their room states either
		return o, answerError{fmt.Sprintf("it runs release %.20s, and this node %s", o.Release, version.Number)}
	}
	return o, nil
}

// logNoOffer logs each reason once.
func (c *Copier) logNoOffer(m adminapi.Member, err error) {
	answer, _ := errors.AsType[answerError](err) // errors of the network count as one reason
	reason := string(m.ID) + " " + answer.text
	if c.logged[reason] {
		return
	}
	if c.logged == nil {
		c.logged = map[string]bool{}
	}
	c.logged[reason] = true
	c.Logger.Info("another node gives no copy of its projections; unless a third one does, this node builds them "+
		"from its log", "from", m.ID, "reason", err)
}

// copyProjections copies some projections at the same time, because each of them may then wait for the log.
func (c *Copier) copyProjections(ctx context.Context, m adminapi.Member, o offer, wanted []*projections.Runner) {
	if len(wanted) == 0 {
		return
	}
	began := time.Now()
	failures := make([]error, len(wanted))
	var all sync.WaitGroup
	for i, r := range wanted {
		all.Go(func() { failures[i] = c.copyProjection(ctx, m, r, o.Projections[r.Name()].Bytes) })
	}
	all.Wait()
	var copied []string
	for i, r := range wanted {
		if failures[i] == nil {
			copied = append(copied, r.Name())
		} else if ctx.Err() == nil {
			c.refuse(m)
			c.Logger.Warn("the copy of a projection was refused; unless another node has a good one, this node builds "+
				"it from its log", "projection", r.Name(), "from", m.ID, "error", failures[i])
		}
	}
	if len(copied) > 0 {
		c.Logger.Info("projections were copied from another node", "projections", strings.Join(copied, ", "),
			"from", m.ID, "seconds", time.Since(began).Seconds())
	}
}

func (c *Copier) refuse(m adminapi.Member) {
	if c.refused == nil {
		c.refused = map[event.NodeID]bool{}
	}
	c.refused[m.ID] = true
}

func (c *Copier) copyProjection(ctx context.Context, m adminapi.Member, r *projections.Runner, size uint64) error {
	v := c.Views
	return c.fetch(ctx, m, rowsPath+r.Name(), func(body io.Reader) error {
		if err := v.unpurged.set(); err != nil {
			return err
		}
		todo := v.borrowed[r.Name()]
		if r == v.Rooms.Runner {
			todo = &v.unchecked
		}
		if err := todo.set(); err != nil {
			return err
		}
		defer v.steps.end(r.Name())
		return r.Receive(ctx, s2.NewReader(v.steps.counting(r.Name(), body, size)))
	})
}

// copySnapshots copies the snapshots of the room state that this node lacks, the newest first: feeds need those. It
// reports whether the node has them now.
func (c *Copier) copySnapshots(ctx context.Context, m adminapi.Member, o offer) bool {
	v := c.Views
	if c.refused[m.ID] {
		return false
	}
	for _, at := range slices.Backward(o.Snapshots) {
		if at > v.State().Offset() || slices.Contains(v.Snapshots.Offsets(), at) {
			continue
		}
		err := c.fetch(ctx, m, fmt.Sprint(snapshotsPath, at), func(body io.Reader) error {
			return v.Snapshots.Receive(s2.NewReader(body), at, v.forgetErasedTexts)
		})
		if err == nil || errors.Is(err, errNotOffered) { // the node has pruned it meanwhile
			continue
		}
		if ctx.Err() == nil {
			c.Logger.Warn("the copy of a snapshot of the room state was refused; unless another node has a good one, "+
				"questions about the past read more of the log", "offset", at, "from", m.ID, "error", err)
		}
		return false
	}
	return true
}
