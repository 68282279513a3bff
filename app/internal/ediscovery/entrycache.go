package ediscovery

import (
	"parley/internal/export/disclosure"
	"parley/log/event"
)

// cachedEntryBytes is enough for a part of a case whose entries have a few events each.
const cachedEntryBytes = 16 << 20

// eventOverhead is about what a parsed entry needs for an event, besides its bytes.
const eventOverhead = 256

// logFor returns the log from which a case is written. A selection reads each of its events several times. In a large
// pool they are so far apart that the log's own cache has dropped them by then.
func (p *Prover) logFor(c *disclosure.Case) disclosure.Log {
	if !c.Asked().SelectedOnly {
		return p
	}
	return cachedLog{p, newEntryCache(p.Entry, cachedEntryBytes)}
}

type cachedLog struct {
	*Prover
	cache *entryCache
}

// Entry implements disclosure.Log.
func (l cachedLog) Entry(o event.Offset) (*event.Entry, error) { return l.cache.get(o) }

// entryCache keeps the entries that it has read, and drops all of them when it is full. One goroutine uses it.
type entryCache struct {
	read    func(event.Offset) (*event.Entry, error)
	limit   int
	entries map[event.Offset]*event.Entry // by the event that was asked for
	bytes   int
}

func newEntryCache(read func(event.Offset) (*event.Entry, error), limit int) *entryCache {
	return &entryCache{read: read, limit: limit, entries: map[event.Offset]*event.Entry{}}
}

func (c *entryCache) get(o event.Offset) (*event.Entry, error) {
	if entry, ok := c.entries[o]; ok {
		return entry, nil
	}
	entry, err := c.read(o)
	if err != nil {
		return nil, err
	}
	size := entryBytes(entry)
	if c.bytes+size > c.limit {
		clear(c.entries)
		c.bytes = 0
	}
	c.entries[o] = entry
	c.bytes += size
	return entry, nil
}

func entryBytes(entry *event.Entry) (size int) {
	for i := range entry.Len() {
		size += eventOverhead + len(entry.Stored(i)) + len(entry.Label(i)) + len(entry.Body(i))
	}
	return size
}
