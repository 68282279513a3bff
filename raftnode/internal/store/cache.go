package store

import (
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
)

// Most entries have some KiB. Together the two limits bound the memory of the cache to 64 MiB.
const (
	logCacheEntries = CallEntries // a follower asks for the entries of a call again, to commit them
	logCacheBytes   = 128 << 10   // of an entry
)

// Cache is raft's cache of new entries, but without large ones: the entries of an import would use too much memory.
type Cache struct {
	*raft.LogCache
	store    raft.LogStore
	outlines *outlines
	ahead    nextCalls
}

// StoreLogs implements raft.LogStore. Entries that are not cached are read from the log. The cache cannot return a
// wrong entry for them, because a slot is checked for its index, and a truncation empties the cache.
func (c *Cache) StoreLogs(logs []*raft.Log) error {
	if slices.ContainsFunc(logs, func(l *raft.Log) bool { return len(l.Data) > logCacheBytes }) {
		return c.store.StoreLogs(logs)
	}
	return c.LogCache.StoreLogs(logs)
}

// StoreLog implements raft.LogStore.
func (c *Cache) StoreLog(l *raft.Log) error { return c.StoreLogs([]*raft.Log{l}) }

// NewLogCache returns the store that raft gets: it caches new entries, and reads older ones without their data.
func NewLogCache(store *LogStore) (*Cache, error) {
	older := &outlines{LogStore: store}
	cached, err := raft.NewLogCache(logCacheEntries, older)
	if err != nil {
		return nil, err
	}
	return &Cache{LogCache: cached, store: store, outlines: older}, nil
}

// CallEntries limits the entries of one call to a follower. Most entries have a few events, and a node that gets the
// whole log syncs once for each call.
const CallEntries = 512

// keptBlocks is how many blocks of outlines are kept: two for each follower that is catching up.
const keptBlocks = 8

// outlines is the log store without the data of commands, which raft itself never uses. Raft reads up to CallEntries
// entries for one call to a follower, and each may have 16 MiB. LoadEntries later reads only the data that is sent.
type outlines struct {
	*LogStore

	mu     sync.Mutex
	blocks [][]log.Record // of CallEntries committed entries each, which never change; the newest is last
}

// GetLog implements raft.LogStore.
func (o *outlines) GetLog(index uint64, out *raft.Log) error {
	err := o.get(index, out, o.outline)
	if errors.Is(err, event.ErrCorrupt) {
		o.Stable.endRaft(err)
	}
	return err
}

// isFarBehind reports whether a follower that needs an entry gets a full call of committed entries.
func (o *outlines) isFarBehind(next event.Index) bool { return next+CallEntries <= o.Log.Head().Index }

// outline reads the entries after the requested one too, if a follower is far behind.
func (o *outlines) outline(i event.Index) (log.Record, error) {
	if i == 0 || !o.isFarBehind(i) {
		return o.Log.Outline(i)
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, block := range o.blocks {
		if first := block[0].Index; first <= i && i < first+event.Index(len(block)) {
			return block[i-first], nil
		}
	}
	cursor := o.Log.Cursor()
	defer cursor.Close()
	var block []log.Record
	for len(block) < CallEntries {
		r, err := cursor.Outline(i + event.Index(len(block)))
		if err != nil && len(block) == 0 {
			return r, err
		} else if err != nil { // it is reported when raft asks for that entry
			break
		}
		block = append(block, r)
	}
	o.keep(block)
	return block[0], nil
}

// keep adds a block in place of the oldest. The caller has locked mu.
func (o *outlines) keep(block []log.Record) {
	o.blocks = append(o.blocks[max(0, len(o.blocks)-keptBlocks+1):], block)
}

// callBytes limits the data of one call to a follower; a larger entry is sent alone. A follower stores a call with
// one sync, so calls should not be small. It learns of no commit before the call is answered, so they should not be
// large.
const callBytes = 4 << 20

// LoadEntries adds the data that outlines has left out, and removes the entries that exceed callBytes. Raft continues
// after the last entry that remains in args.
func LoadEntries(args *raft.AppendEntriesRequest, from raft.LogStore) error {
	read := from.GetLog
	if store, ok := from.(*LogStore); ok && len(args.Entries) > 1 {
		cursor := store.Log.Cursor()
		defer cursor.Close()
		read = func(index uint64, out *raft.Log) error { return store.get(index, out, cursor.Record) }
	}
	size := 0
	for i, e := range args.Entries {
		if e.Type == raft.LogCommand && len(e.Data) == 0 {
			full := new(raft.Log)
			if err := read(e.Index, full); err != nil {
				return err
			}
			if full.Term != e.Term {
				return fmt.Errorf("entry %d of term %d was replaced, because another node leads the pool now", e.Index, e.Term)
			}
			e, args.Entries[i] = full, full
		}
		if size += len(e.Data); size > callBytes && i > 0 {
			args.Entries = args.Entries[:i]
			return nil
		}
	}
	return nil
}
