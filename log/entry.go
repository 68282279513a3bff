package log

import (
	"container/list"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"parley/log/event"
)

// entry is a decoded and verified command. Readers share the envelopes and must not change them.
type entry struct {
	index     event.Index
	prev      event.Chain // the chain that the batch expects
	envelopes []event.Envelope
	size      int // in memory, roughly
}

func (e *entry) first() event.Offset { return e.envelopes[0].Offset }
func (e *entry) last() event.Offset  { return e.envelopes[len(e.envelopes)-1].Offset }
func (e *entry) at() event.Time      { return e.envelopes[0].LogTime() }
func (e *entry) chain() event.Chain  { return e.envelopes[len(e.envelopes)-1].Chain }

// hasErased reports whether a body of the entry is erased.
func (e *entry) hasErased() bool {
	return slices.ContainsFunc(e.envelopes, func(v event.Envelope) bool { return v.Erased })
}

// erases reports whether events of a kind may name texts to erase.
func erases(k event.Kind) bool { return k.Traits().Erases == event.Yes }

// envelopeSize is the memory for an envelope and its event without the text, which is stored in about a third of its
// size.
const envelopeSize = 512

// continues reports whether the batch continues a log that ends at h. It depends only on committed bytes, so all nodes
// agree.
func (e *entry) continues(h Head) bool {
	return e.first() == h.Offset+1 && e.prev == h.Chain && (h.Offset == 0 || e.at() > h.At)
}

// decodeEntry decodes the batch of an entry and verifies it: chain within the batch, hashes of bodies.
func decodeEntry(i event.Index, head, bodies []byte) (*entry, error) {
	return newEntry(new(event.Auditor), i, head, bodies)
}

// newEntry is decodeEntry with reused memory. The result does not refer to that memory or to the rows.
func newEntry(a *event.Auditor, i event.Index, head, bodies []byte) (*entry, error) {
	b, envelopes, err := a.Decode(head, bodies, i)
	if err != nil {
		return nil, err
	}
	return &entry{index: i, prev: b.Prev, envelopes: envelopes, size: sizeOf(envelopes, len(head)+len(bodies))}, nil
}

func sizeOf(envelopes []event.Envelope, stored int) int {
	return envelopeSize*len(envelopes) + max(3*stored, fileTextIn(envelopes)) // a file's text may compress far better
}

// fileTextIn returns the bytes of the texts that were read from files.
func fileTextIn(envelopes []event.Envelope) (bytes int) {
	for i := range envelopes {
		if read, ok := envelopes[i].Event.(*event.FileRead); ok {
			bytes += len(read.Text)
		}
	}
	return bytes
}

// readBack is newEntry for data that this node has sealed and read back. It returns nil if it did not, or if the data
// has changed since.
func readBack(i event.Index, s *event.Sealed) *entry {
	if s == nil {
		return nil
	}
	prev, envelopes, ok := s.Read(i)
	if !ok {
		return nil
	}
	return &entry{index: i, prev: prev, envelopes: envelopes, size: sizeOf(envelopes, len(s.Data))}
}

// readEntry returns the decoded entry at an index, nil if it is not a command.
func readEntry(l *Log, r pebble.Reader, i event.Index) (*entry, error) {
	if e := l.entries.get(i); e != nil {
		return e, nil
	}
	row, bodies, err := readRows(r, i)
	if err != nil {
		return nil, fmt.Errorf("entry %d: %w", i, err)
	}
	if row.kind != typeCommand {
		return nil, nil
	}
	l.metrics.decodedEntries.Inc()
	e, err := decodeEntry(i, row.head, bodies)
	if err != nil {
		return nil, fmt.Errorf("entry %d: %w", i, err)
	}
	return e, nil
}

// entryCache has the most recently used decoded entries, up to about a number of bytes. Most readers want the same few
// entries at the end of the log. Projections that catch up stay so close together that they share entries too.
type entryCache struct {
	mu    sync.Mutex
	limit int
	size  int
	byAge list.List // of *entry, newest use first
	at    map[event.Index]*list.Element
	gen   uint64 // counts erasures

	// confirmed has the cached entries that are known to be committed and not void, by their first offset.
	confirmed map[event.Offset]*list.Element

	latest runCache

	// ends has the first and the last event of large entries that are not committed yet. Commit needs no more, and a
	// node that catches up appends more at once than fits into the cache.
	ends map[event.Index]*entry
}

func newEntryCache(limit int) *entryCache {
	return &entryCache{limit: limit, at: map[event.Index]*list.Element{}, confirmed: map[event.Offset]*list.Element{},
		ends: map[event.Index]*entry{}}
}

func (c *entryCache) get(i event.Index) *entry {
	c.mu.Lock()
	defer c.mu.Unlock()
	el, ok := c.at[i]
	if !ok {
		return nil
	}
	c.byAge.MoveToFront(el)
	return el.Value.(*entry)
}

// peek is get for a reader that passes through the log. It does not renew the entry, so the entries that such readers
// have passed are dropped before those that the slowest of them has yet to read.
func (c *entryCache) peek(i event.Index) *entry {
	c.mu.Lock()
	defer c.mu.Unlock()
	el, ok := c.at[i]
	if !ok {
		return nil
	}
	return el.Value.(*entry)
}

// confirm records that the events of an entry are those of the log, if the cache has that entry.
func (c *entryCache) confirm(e *entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if el, ok := c.at[e.index]; ok && el.Value == e {
		c.confirmed[e.first()] = el
	}
}

// beginningWith returns the confirmed entry whose first event is at an offset, or nil.
func (c *entryCache) beginningWith(o event.Offset) *entry {
	c.mu.Lock()
	defer c.mu.Unlock()
	el, ok := c.confirmed[o]
	if !ok {
		return nil
	}
	c.byAge.MoveToFront(el)
	return el.Value.(*entry)
}

// generation must be called before an entry is read that is passed to put.
func (c *entryCache) generation() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.gen
}

// put adds an entry that was read in a generation. An entry from before an erasure is not added, because it may have
// bodies that are erased now.
func (c *entryCache) put(e *entry, gen uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if gen != c.gen {
		return
	}
	if el, ok := c.at[e.index]; ok {
		c.remove(el)
	}
	c.at[e.index] = c.byAge.PushFront(e)
	c.size += e.size
	for c.size > c.limit && c.byAge.Len() > 1 {
		c.remove(c.byAge.Back())
	}
}

// putAppended adds an entry that is not committed yet, so Erase does not touch it.
func (c *entryCache) putAppended(e *entry) {
	const largeFrom = 16 // events
	c.put(e, c.generation())
	if n := len(e.envelopes); n >= largeFrom {
		c.mu.Lock()
		defer c.mu.Unlock()
		ends := []event.Envelope{e.envelopes[0], e.envelopes[n-1]}
		c.ends[e.index] = &entry{index: e.index, prev: e.prev, envelopes: ends}
	}
}

// takeEnds removes and returns an element of ends, or nil.
func (c *entryCache) takeEnds(i event.Index) *entry {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := c.ends[i]
	delete(c.ends, i)
	return e
}

// dropFrom removes the entries from an index on, as after a truncation.
func (c *entryCache) dropFrom(i event.Index) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.latest = runCache{}
	maps.DeleteFunc(c.ends, func(k event.Index, _ *entry) bool { return k >= i })
	for k, el := range c.at {
		if k >= i {
			c.remove(el)
		}
	}
}

// erased removes entries whose bodies were erased on disk.
func (c *entryCache) erased(entries []event.Index) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.gen++
	c.latest = runCache{}
	for _, i := range entries {
		if el, ok := c.at[i]; ok {
			c.remove(el)
		}
	}
}

func (c *entryCache) remove(el *list.Element) {
	e := c.byAge.Remove(el).(*entry)
	c.size -= e.size
	delete(c.at, e.index)
	if c.confirmed[e.first()] == el {
		delete(c.confirmed, e.first())
	}
}
