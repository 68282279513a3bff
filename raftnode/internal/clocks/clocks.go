// Package clocks compares the clock of a node with those of the other nodes, so that one wrong clock dates no event.
package clocks

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"parley/log/event"
)

// clockOff is how far two clocks may differ. NTP keeps them far closer.
const clockOff = time.Second

// Clocks compares the clock of this node with those of the others, which they send with their claims. The time of messages comes from the
// leader's clock, and the time of the log never goes back: a single message from a clock that is ahead would date all that follow.
type Clocks struct {
	Own    func() event.Time
	maxAge time.Duration // of a reading

	mu   sync.Mutex
	read map[event.NodeID]reading
}

// reading is the clock of another node.
type reading struct {
	clock event.Time
	at    time.Time     // when it showed that, by the monotonic clock of this node, which does not leap
	slack time.Duration // it may have been that much earlier or later
}

// New returns Clocks that forget a reading after maxAge. If own is nil, it is the system's clock.
func New(own func() event.Time, maxAge time.Duration) *Clocks {
	if own == nil {
		own = func() event.Time { return event.Time(time.Now().UnixNano()) }
	}
	return &Clocks{Own: own, maxAge: maxAge, read: map[event.NodeID]reading{}}
}

// Learn notes the clock of a node that has answered a question. Nodes of older versions do not send theirs.
func (c *Clocks) Learn(of event.NodeID, clock event.Time, asked time.Time) {
	if clock == 0 {
		return
	}
	slack := time.Since(asked) / 2
	c.mu.Lock()
	defer c.mu.Unlock()
	c.read[of] = reading{clock: clock, at: asked.Add(slack), slack: slack}
}

// ahead is how far the clock of another node is ahead of this one; 0 if the difference is allowed or may come from the network.
type ahead struct {
	node event.NodeID
	by   time.Duration
}

// compare returns the clock of this node, and how far those of the nodes that answer are ahead, in order.
func (c *Clocks) compare() (own event.Time, others []ahead) {
	c.mu.Lock()
	defer c.mu.Unlock()
	own, now := c.Own(), time.Now()
	for id, r := range c.read {
		age := now.Sub(r.at)
		if age > c.maxAge {
			delete(c.read, id)
			continue
		}
		by := time.Duration(r.clock-own) + age
		if by.Abs() <= clockOff+r.slack {
			by = 0
		}
		others = append(others, ahead{id, by})
	}
	slices.SortFunc(others, func(a, b ahead) int { return cmp.Or(cmp.Compare(a.by, b.by), cmp.Compare(a.node, b.node)) })
	return own, others
}

// middle returns by how much the clock in the middle of all is ahead of that of this node. It is 0 if this one may be right.
func middle(others []ahead) time.Duration {
	all := []time.Duration{0}
	for _, o := range others {
		all = append(all, o.by)
	}
	slices.Sort(all)
	return max(all[(len(all)-1)/2], 0) + min(all[len(all)/2], 0)
}

// Now returns the time for the log: that of this node's clock, unless most other nodes agree that this clock is wrong.
func (c *Clocks) Now() event.Time {
	own, others := c.compare()
	return own + event.Time(middle(others))
}

// Problem says how the clock of this node differs from the others, or nothing.
func (c *Clocks) Problem() string {
	_, others := c.compare()
	const advice = "check its time synchronisation, for example with `timedatectl`"
	if by := middle(others); by != 0 {
		return fmt.Sprintf("the clock of this node is %s most others, so messages get the time of the others: %s", apart(-by), advice)
	}
	var differ []ahead
	for _, o := range others {
		if o.by != 0 {
			differ = append(differ, o)
		}
	}
	if len(differ) == 0 || 2*len(differ) < len(others)+1 { // the others are wrong, and say so
		return ""
	}
	return fmt.Sprintf("the clock of this node is %s that of %s, and too few nodes answer to find out which one is right: check the time synchronisation of both",
		apart(-differ[0].by), differ[0].node)
}

func apart(d time.Duration) string {
	side := "ahead of"
	if d < 0 {
		side = "behind"
	}
	return fmt.Sprintf("%v %s", d.Abs().Round(time.Second/10), side)
}
