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

// lastResort is how long readings count while there are no fresh ones. A leader whose process was paused has none.
const lastResort = time.Minute

// Clocks compares the clock of this node with those of the others, which they send with their claims. The time of messages comes from the
// leader, and a message keeps the time of a wrong clock.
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

// Learn notes the clock of a node that has answered a question.
func (c *Clocks) Learn(of event.NodeID, clock event.Time, asked time.Time) {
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

// usualNodes is the size of a pool up to which Now allocates nothing. Each delivery to a browser calls it, and during a
// garbage collection an allocation under the lock would hold up all of them.
const usualNodes = 8

// compare returns the clock of this node, and how far those are ahead that were read within maxAge, in order.
// It uses the memory of scratch.
func (c *Clocks) compare(maxAge time.Duration, scratch []ahead) (own event.Time, others []ahead) {
	others = scratch[:0]
	c.mu.Lock()
	defer c.mu.Unlock()
	own, now := c.Own(), time.Now()
	for id, r := range c.read {
		age := now.Sub(r.at)
		if age > maxAge {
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

// choose returns by how much the clock that counts is ahead of that of this node, and whether most clocks agree with
// it. If they do not, the earliest one counts: the log can wait for a clock, but a late time stays on a message.
func choose(others []ahead) (by time.Duration, agreed bool) {
	all := append(make([]time.Duration, 0, usualNodes), 0)
	for _, o := range others {
		all = append(all, o.by)
	}
	slices.Sort(all)
	for first, last := 0, len(all)/2; last < len(all); first, last = first+1, last+1 {
		if all[last]-all[first] <= clockOff {
			return max(all[(len(all)-1)/2], 0) + min(all[len(all)/2], 0), true // of the middle ones, the nearest
		}
	}
	return all[0], false
}

// Now returns the time for the log: that of most clocks, or else that of the earliest one.
func (c *Clocks) Now() event.Time {
	var scratch [usualNodes]ahead
	own, others := c.compare(c.maxAge, scratch[:])
	if len(others) == 0 {
		own, others = c.compare(lastResort, scratch[:])
	}
	by, _ := choose(others)
	return own + event.Time(by)
}

// Problem says how the clock of this node differs from the others, or nothing.
func (c *Clocks) Problem() string {
	_, others := c.compare(c.maxAge, nil)
	const advice = "check its time synchronisation, for example with `timedatectl`"
	by, agreed := choose(others)
	if agreed && by != 0 {
		return fmt.Sprintf("the clock of this node is %s most others, so messages get the time of the others: %s", apart(-by), advice)
	}
	if agreed { // the others are wrong, and say so
		return ""
	}
	other := others[slices.IndexFunc(others, func(o ahead) bool { return o.by != 0 })]
	return fmt.Sprintf("the clock of this node is %s that of %s, and too few nodes answer to find out which one is "+
		"right, so messages get the earlier time: check the time synchronisation of both", apart(-other.by), other.node)
}

func apart(d time.Duration) string {
	side := "ahead of"
	if d < 0 {
		side = "behind"
	}
	return fmt.Sprintf("%v %s", d.Abs().Round(time.Second/10), side)
}
