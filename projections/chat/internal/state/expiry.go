package state

import (
	"time"

	"parley/log/event"
	"parley/projections/chat/holds"
)

// purgedWithin is the time after which an expired message counts as purged, whether or not something has kept it.
const purgedWithin = event.Time(time.Hour)

// lastingExpiry keeps the messages of a room expired when its maximum retention gets longer. Otherwise users would get
// back exactly the messages that a legal hold or a review has kept.
//
//wiregen:method code
type lastingExpiry struct {
	room event.RoomID `wire:"1"`
	upTo event.Time   `wire:"2"` // 0: no message
	// changed is when the room last got another maximum retention, or an expired message.
	changed event.Time `wire:"3"`
}

func (x *lastingExpiry) key() event.RoomID { return x.room }

// ExpiredUpTo returns the time up to which the messages of a room have expired, or false if none can have. It asks no
// hold, review, feed or minimum retention, so that what users see reveals none of them.
func (s *State) ExpiredUpTo(room event.RoomID, now event.Time) (event.Time, bool) {
	lasting, _ := s.lastingExpiries.Value(room)
	days := s.Retention(room)
	switch {
	case days == 0:
		return lasting.upTo, lasting.upTo > 0
	case lasting.upTo > 0:
		return max(lasting.upTo, holds.ExpiredUpTo(now, days)), true
	}
	return holds.ExpiredUpTo(now, days), true
}

func (s *State) changeLastingExpiry(room event.RoomID, save Saver, change func(*lastingExpiry)) {
	if !s.Uses(event.Format08) { // nodes of version 0.7 must get the same hash
		return
	}
	was, _ := s.lastingExpiries.Value(room)
	was.room = room
	is := was
	change(&is)
	if is != was {
		s.lastingExpiries.Put(save, &is)
	}
}

// foldMaximum follows an event that ends a maximum retention of a room. What a purge cannot have reached yet comes
// back, so that an administrator can undo a mistake.
func (s *State) foldMaximum(at event.Time, room event.RoomID, endedDays uint64, save Saver) {
	purgedAt := s.SureTime(at)
	for _, pause := range s.Head.pauses {
		purgedAt = min(purgedAt, pause.Since)
	}
	purgedAt -= purgedWithin
	s.changeLastingExpiry(room, save, func(x *lastingExpiry) {
		if endedDays > 0 && x.changed <= purgedAt {
			x.upTo = max(x.upTo, holds.ExpiredUpTo(purgedAt, endedDays))
		}
		x.changed = at
	})
}

func (s *State) foldPurgedUpTo(room event.RoomID, until event.Time, save Saver) {
	s.changeLastingExpiry(room, save, func(x *lastingExpiry) { x.upTo = max(x.upTo, until) })
}

// foldImportedAt lets only the present retention decide about a message that is imported at a time.
func (s *State) foldImportedAt(at event.Time, room event.RoomID, postedAt event.Time, save Saver) {
	if upTo, expires := s.ExpiredUpTo(room, at); !expires || postedAt > upTo {
		return
	}
	s.changeLastingExpiry(room, save, func(x *lastingExpiry) {
		x.upTo, x.changed = max(0, min(x.upTo, postedAt-1)), at
	})
}

// redateExpiries keeps a wrong clock from expiring the messages that are posted after its correction.
func (s *State) redateExpiries(now event.Time, save Saver) {
	isAhead := func(x *lastingExpiry) bool { return x.upTo >= now || x.changed > now }
	for _, x := range copies(s.lastingExpiries.Scan, isAhead) {
		x.upTo, x.changed = min(x.upTo, now-1), min(x.changed, now)
		s.lastingExpiries.Put(save, &x)
	}
}
