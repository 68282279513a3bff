package raftnode

import (
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
	"parley/raftnode/internal/store"
)

// fsm is the state machine of raft. When entries are committed it only moves the committed mark of the log.
// Projections and clients read the log by themselves, so fsm never blocks on them, and a restart needs no special
// handling.
type fsm struct {
	log       *log.Log
	reach     *store.Reach
	fatal     func(error)
	deadline  time.Duration
	disk      *store.DiskWatch
	committed func() // called after the mark has moved
	applied   atomic.Uint64
	members   atomic.Pointer[membership]        // the newest that is committed
	added     func(event.Index, []event.NodeID) // called with the nodes that a membership adds to the one before it
	changed   chan struct{}                     // has an element after members has changed
}

// membership is a committed configuration.
type membership struct {
	index event.Index // of its entry; 0: none is known
	raft.Configuration
}

func (m membership) votes(id event.NodeID) bool {
	return slices.ContainsFunc(m.Servers, func(s raft.Server) bool { return s.ID == raft.ServerID(id) && s.Suffrage == raft.Voter })
}

func (m membership) has(id event.NodeID) bool {
	return slices.ContainsFunc(m.Servers, func(s raft.Server) bool { return s.ID == raft.ServerID(id) })
}

// newIn returns the members that an earlier membership does not have. If that is not known, none is new.
func (m membership) newIn(before membership) (out []event.NodeID) {
	for _, s := range m.Servers {
		if id := event.NodeID(s.ID); before.index > 0 && !before.has(id) {
			out = append(out, id)
		}
	}
	return out
}

func (f *fsm) membership() membership {
	if m := f.members.Load(); m != nil {
		return *m
	}
	return membership{}
}

// Apply implements raft.FSM. Raft calls ApplyBatch.
func (f *fsm) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch implements raft.BatchingFSM. It gets commands and configurations. Both move the mark, because raft
// refuses a snapshot while a configuration is newer than the last applied entry. The answers are of type
// log.Committed.
func (f *fsm) ApplyBatch(logs []*raft.Log) []any {
	out := make([]any, len(logs))
	last := logs[len(logs)-1].Index
	var committed []log.Committed
	defer f.disk.Begin()()
	// If Commit fails, the node ends: it must not serve data that it cannot read. Other nodes may still have it.
	err := f.disk.Watch(fmt.Sprintf("commit up to entry %d", last), f.deadline, f.fatal, func() (err error) {
		if committed, err = f.log.Commit(event.Index(last)); err != nil {
			return err
		}
		return f.reach.Committed(f.log.Head()) // before anybody learns of the commit
	})
	if err != nil {
		for i := range out {
			out[i] = err
		}
		return out
	}
	f.applied.Store(last)
	f.committed()
	for _, l := range logs {
		if l.Type == raft.LogConfiguration {
			before, m := f.membership(), membership{event.Index(l.Index), raft.DecodeConfiguration(l.Data)}
			f.added(m.index, m.newIn(before))
			f.members.Store(&m)
			select {
			case f.changed <- struct{}{}:
			default:
			}
		}
	}
	byIndex := make(map[event.Index]log.Committed, len(committed))
	for _, c := range committed {
		byIndex[c.Index] = c
	}
	for i, l := range logs {
		if c, ok := byIndex[event.Index(l.Index)]; ok { // missing if the mark had already passed the entry before a restart
			out[i] = c
		}
	}
	return out
}

// Snapshot implements raft.FSM.
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) { return store.PointerSnapshot{}, nil }

// Restore implements raft.FSM. It is never called at start (NoSnapshotRestoreOnStart). A leader that sends a snapshot
// lacks entries that this node needs. The node must stop then, and not serve a history with a gap.
func (f *fsm) Restore(io.ReadCloser) error { return store.ErrNoRestore }
