package review

// This file follows who is supervised, and who may review.

import (
	"math"
	"slices"

	"parley/log/event"
)

// ongoing is the end of a range in which somebody is still supervised.
const ongoing event.Offset = math.MaxUint64

func (c *Check) define(e *event.Head, set *event.SupervisionSet) {
	c.name, c.definition, c.removed = set.Name, set.Info, false
	c.reviewers = nil
	for _, address := range set.Info.Reviewers {
		c.reviewers = append(c.reviewers, c.directory.PersonOf(address))
	}
	c.cover(slices.Concat(c.users, set.AtOnce), e.Offset)
	c.changes = append(c.changes, &e.Envelope)
}

func (c *Check) followDirectory(e *event.Head) {
	if renamed, ok := e.Event.(*event.UserRenamed); ok {
		c.definition.Users = withNewAddress(c.definition.Users, renamed)
		c.users = withNewAddress(c.users, renamed)
	}
	c.updateMembers(c.directory.Follow(e), e.Offset)
}

func withNewAddress(principals []event.Principal, renamed *event.UserRenamed) []event.Principal {
	principals = slices.Clone(principals)
	for i, p := range principals {
		if p == renamed.User {
			principals[i] = renamed.To
		}
	}
	return principals
}

// cover says whom the supervision covers from an event on.
func (c *Check) cover(users []event.Principal, from event.Offset) {
	if slices.Equal(users, c.users) {
		return
	}
	affected := c.directory.AccountsIn(slices.Concat(c.users, users))
	c.users = users
	c.updateMembers(affected, from)
}

// updateMembers notes which of some addresses begin or cease to be supervised with an event.
func (c *Check) updateMembers(addresses []event.Principal, at event.Offset) {
	for _, address := range addresses {
		ranges := c.supervised[address]
		was, is := ranges.Has(ongoing), c.directory.IsIn(address, c.users)
		switch {
		case is && !was:
			c.supervised[address] = append(ranges, event.OffsetRange{First: at, Last: ongoing})
		case was && !is:
			ranges[len(ranges)-1].Last = at
		}
	}
}

// membersDuring returns the addresses that were supervised at one of the events first to last, and at which.
func (c *Check) membersDuring(first, last event.Offset) map[event.Principal]event.OffsetRanges {
	members := map[event.Principal]event.OffsetRanges{}
	for address, ranges := range c.supervised {
		for _, r := range ranges {
			common := event.OffsetRange{First: max(r.First, first), Last: min(r.Last, last)}
			if common.First <= common.Last {
				members[address] = append(members[address], common)
			}
		}
	}
	return members
}
