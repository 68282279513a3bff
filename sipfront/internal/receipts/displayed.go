package receipts

import (
	"slices"

	"parley/internal/base/panics"
	"parley/internal/rules/received"
	"parley/log/event"
	"parley/sipfront/internal/smallmap"
)

// maxRanges is how many ranges of messages a sign-in remembers for one room. Older messages stay unread.
const maxRanges = 8

// Displayed remembers the messages that a device has acknowledged during one sign-in. Only these become read when the
// user writes there. The zero value is ready for use, and safe for concurrent use.
type Displayed struct {
	mu    panics.Mutex
	rooms smallmap.Map[event.RoomID, []event.MessageRange]
}

// Add adds messages. A range may include ids that are no news, such as the earlier versions of an edited message.
func (d *Displayed) Add(room event.RoomID, added ...event.MessageRange) {
	if len(added) == 0 {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	ranges := received.AddRanges(d.rooms.Get(room), added...)
	d.rooms.Set(room, slices.Delete(ranges, 0, max(0, len(ranges)-maxRanges)))
}

// In returns the messages of a room, ascending.
func (d *Displayed) In(room event.RoomID) []event.MessageRange {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.rooms.Get(room))
}
