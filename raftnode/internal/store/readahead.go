package store

import (
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
)

// readAheadKeptFor ends the wait for a call that never comes, as after a change of the leader. The entries may contain
// texts that are erased later.
const readAheadKeptFor = 5 * time.Second

// Send adds the data to the entries of a call (an AppendEntries request), and makes the call. If the follower is far
// behind, Send meanwhile reads the entries of the next call, so that the two nodes work at the same time.
//
// A text may be erased between the two calls. The follower then erases it when it gets the removal, which is later in
// the log.
func (c *Cache) Send(to raft.ServerID, args *raft.AppendEntriesRequest, call func() error) error {
	if len(args.Entries) == 0 {
		return call()
	}
	useReadAhead(args, c.ahead.remove(to))
	if err := LoadEntries(args, c.store); err != nil {
		return err
	}
	next := event.Index(args.Entries[len(args.Entries)-1].Index + 1)
	if !c.outlines.isFarBehind(next) {
		return call()
	}
	read := make(chan []log.Record)
	go func() { read <- c.outlines.readAhead(next) }()
	err := call()
	if records := <-read; err == nil {
		c.ahead.put(to, records)
	}
	return err
}

// useReadAhead gives the first entries of a call their data, if they are the entries that were read ahead.
func useReadAhead(args *raft.AppendEntriesRequest, records []log.Record) {
	for i := range min(len(records), len(args.Entries)) {
		entry := *args.Entries[i]
		if entry.Index != uint64(records[i].Index) || entry.Term != records[i].Term {
			return
		}
		entry.Data = records[i].Data
		args.Entries[i] = &entry
	}
}

// readAhead returns the committed entries of one call, and keeps their outlines, which raft asks for first.
func (o *outlines) readAhead(first event.Index) []log.Record {
	records := o.readCall(first)
	if len(records) < CallEntries { // raft needs more outlines than these, and then reads a whole block
		return records
	}
	block := slices.Clone(records)
	for i := range block {
		if raft.LogType(block[i].Type) == raft.LogCommand {
			block[i].Data = nil
		}
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.keep(block)
	return records
}

// readCall reads as many entries as fit into a call, and at most one more.
func (s *LogStore) readCall(first event.Index) (records []log.Record) {
	cursor := s.Log.Cursor()
	defer cursor.Close()
	for size := 0; len(records) < CallEntries && size <= callBytes; {
		done := s.Disk.Begin()
		record, err := cursor.Record(first + event.Index(len(records)))
		done()
		if err != nil { // it is reported when a call needs that entry
			break
		}
		records = append(records, record)
		size += len(record.Data)
	}
	return records
}

// nextCalls contains the entries that were read ahead for each follower.
type nextCalls struct {
	mu         sync.Mutex
	byFollower map[raft.ServerID]nextCall
}

type nextCall struct {
	records []log.Record
	expiry  *time.Timer
}

func (n *nextCalls) put(follower raft.ServerID, records []log.Record) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.byFollower == nil {
		n.byFollower = map[raft.ServerID]nextCall{}
	}
	n.byFollower[follower] = nextCall{records, time.AfterFunc(readAheadKeptFor, func() { n.remove(follower) })}
}

// remove returns the entries that were read ahead for a follower, and forgets them.
func (n *nextCalls) remove(follower raft.ServerID) []log.Record {
	n.mu.Lock()
	defer n.mu.Unlock()
	call, found := n.byFollower[follower]
	if found {
		call.expiry.Stop()
		delete(n.byFollower, follower)
	}
	return call.records
}
