package lineage

import (
	"context"
	"fmt"
	"strings"

	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
	"parley/raftnode/suffrage"
)

// Fork is where a log leaves the history that a recovery chose.
type Fork struct {
	// Fit is FitUnknown if it depends on whether the uncommitted entries after the fork have messages.
	Fit suffrage.Fit
	// Common is the last entry of both logs; 0: not known.
	Common event.Index
}

// FindFork compares a log with a recovery that it lacks, and that is committed up to an entry. It reads only a few
// entries.
func FindFork(l *log.Log, committed event.Index, recovery suffrage.Recovery) (Fork, error) {
	r := &reader{log: l}
	last := r.position(l.LastIndex())
	var fork Fork
	for _, end := range recovery.TermEnds {
		if own := r.position(r.endOfTerm(end.Term, last.Index)); own.Term == end.Term {
			fork.Common = min(own.Index, end.Index)
			break
		}
	}
	isLonger := len(recovery.TermEnds) == 0 || recovery.TermEnds[0].Before(last)
	if fork.Common == 0 && !isLonger {
		fork.Common = committed // the pool checks that by the chain value
	}
	switch {
	case committed > fork.Common || last.Term >= recovery.Term: // Raft would take entries of that term for the pool's
		fork.Fit = suffrage.FitDiffers
	case !isLonger: // the old pool had replaced any other entries itself
		fork.Fit = suffrage.FitAgrees
	}
	return fork, r.err
}

// Count describes the events of a log after an entry.
type Count struct {
	Common   event.Offset // the last event up to that entry
	Messages uint64
	LastAct  event.Time // 0: there is only housekeeping
	Holds    bool       // a legal hold was placed or changed
}

func (c *Count) add(e *event.Envelope) {
	kind := e.Kind()
	isMessage := kind == event.KindPosted || kind == event.KindMessageImported
	if isMessage {
		c.Messages++
	}
	byPerson := e.By != "" && !strings.HasPrefix(string(e.By), string(event.NodePrincipal("")))
	// Nodes end sessions in their users' names, and operators look at a site that has returned.
	if isMessage || byPerson && kind != event.KindParted && kind != event.KindAdminRead {
		c.LastAct = max(c.LastAct, e.At)
	}
	c.Holds = c.Holds || kind == event.KindHoldSet
}

// CountAfter reads the events after an entry. Uncommitted ones count, because a leader may have confirmed them.
func CountAfter(ctx context.Context, l *log.Log, common event.Index) (c Count, err error) {
	const eventsPerRead = 1024
	head := l.Head()
	if c.Common, err = lastEventOf(l, head, common); err != nil {
		return Count{}, err
	}
	count := func(events []event.Envelope) {
		for _, e := range events {
			if e.Index <= common {
				c.Common = e.Offset
			} else {
				c.add(&e)
			}
		}
	}
	for next := c.Common + 1; next <= head.Offset && ctx.Err() == nil; {
		events, err := l.Read(next, int(min(eventsPerRead, head.Offset-next+1)))
		if err != nil {
			return Count{}, err
		}
		count(events)
		next += event.Offset(len(events))
	}
	for i := head.Index + 1; i <= l.LastIndex() && ctx.Err() == nil; i++ {
		events, err := uncommittedEvents(l, i)
		if err != nil {
			return Count{}, fmt.Errorf("read entry %d: %w", i, err)
		}
		count(events)
	}
	return c, ctx.Err()
}

// lastEventOf returns the last committed event in the entries up to an index.
func lastEventOf(l *log.Log, head log.Head, index event.Index) (event.Offset, error) {
	low, high := event.Offset(0), head.Offset
	for low < high {
		middle := high - (high-low)/2
		events, err := l.Read(middle, 1)
		if err != nil {
			return 0, err
		}
		if events[0].Index <= index {
			low = middle
		} else {
			high = middle - 1
		}
	}
	return low, nil
}

func uncommittedEvents(l *log.Log, i event.Index) ([]event.Envelope, error) {
	record, err := l.Record(i)
	if err != nil || raft.LogType(record.Type) != raft.LogCommand {
		return nil, err
	}
	head, bodies, err := event.Split(record.Data)
	if err != nil {
		return nil, err
	}
	entry, err := event.ParseEntry(head, bodies)
	if err != nil {
		return nil, err
	}
	return entry.Envelopes(i)
}
