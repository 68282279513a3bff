package view

import (
	"parley/internal/base/panics"
	"parley/log/event"
	"parley/projections/history"
)

const (
	maxHeaders     = 100  // of one room. The list of rooms counts up to 99
	maxCachedRooms = 2048 // with more, the cache starts again
)

// HeaderRange is a range of ids in a room, both ends included.
type HeaderRange struct {
	Room        event.RoomID
	First, Last uint64
	Removals    uint64 // hub.Listener.Removals, taken before the range is read

	ExpiredUpTo event.Time // gate.ExpiredUpTo, likewise
}

func (r HeaderRange) covers(other HeaderRange) bool {
	return r.First <= other.First && r.Last >= other.Last && r.Removals >= other.Removals &&
		r.ExpiredUpTo == other.ExpiredUpTo
}

// HeaderCache lets all tabs share one scan of a room's newest messages. The zero value is ready for use.
type HeaderCache struct {
	mu    panics.Mutex
	rooms map[event.RoomID]*cachedHeaders
}

type cachedHeaders struct {
	mu      panics.Mutex
	scanned HeaderRange
	headers []history.Header
}

// Newest returns the newest kept messages of a range by id, to be read only. They are complete from the id first on.
// timeline is called only if the range is not cached.
func (c *HeaderCache) Newest(
	want HeaderRange, timeline func() (history.Timeline, error),
) (kept []history.Header, first uint64, err error) {
	kept, err = c.room(want.Room).load(want, timeline)
	first = want.First
	if len(kept) == maxHeaders {
		first = max(first, kept[0].ID)
	}
	for len(kept) > 0 && kept[0].ID < first {
		kept = kept[1:]
	}
	for len(kept) > 0 && kept[len(kept)-1].ID > want.Last {
		kept = kept[:len(kept)-1]
	}
	return kept, first, err
}

func (c *HeaderCache) room(id event.RoomID) *cachedHeaders {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.rooms[id] == nil {
		if c.rooms == nil || len(c.rooms) >= maxCachedRooms {
			c.rooms = map[event.RoomID]*cachedHeaders{}
		}
		c.rooms[id] = &cachedHeaders{}
	}
	return c.rooms[id]
}

func (c *cachedHeaders) load(want HeaderRange, timeline func() (history.Timeline, error)) ([]history.Header, error) {
	c.mu.Lock()
	scanned, headers := c.scanned, c.headers
	c.mu.Unlock()
	if scanned.covers(want) {
		return headers, nil
	}
	rows, err := timeline() // without the lock, or the waits of all tabs would add up
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.scanned.covers(want) {
		return c.headers, nil
	}
	headers, err = rows.Headers(want.Room, want.First, want.Last, maxHeaders)
	if err != nil {
		return nil, err
	}
	if len(headers) == maxHeaders {
		want.First = 0 // a scan of a longer range would return the same
	}
	c.scanned, c.headers = want, headers
	return headers, nil
}
