package history

import (
	"math"
	"slices"

	"parley/log/event"
)

// NoExpiry is the result of Expiry.ExpiredUpTo for a room in which nothing expires. No message is that old.
const NoExpiry event.Time = math.MinInt64

// Expiry says which messages are past their maximum retention. Users do not get them, even if they are still stored.
type Expiry interface {
	// ExpiredUpTo returns the time up to which the messages of a room have expired.
	ExpiredUpTo(room event.RoomID) event.Time
}

// ForUsers returns the timeline without expired messages, and without the reactions that an erasure has hidden.
func (t Timeline) ForUsers(expiry Expiry) Timeline { return Timeline{t.h, expiry} }

func (t Timeline) isForUsers() bool { return t.expiry != nil }

func (t Timeline) expiredUpTo(room event.RoomID) event.Time {
	if !t.isForUsers() {
		return NoExpiry
	}
	return t.expiry.ExpiredUpTo(room)
}

// Unexpired changes a list to what it would be after a purge of all messages up to a time.
func Unexpired(list []Message, expiredUpTo event.Time) []Message {
	if expiredUpTo == NoExpiry {
		return list
	}
	for i := range list {
		if m := &list[i]; m.Answers.MessageID != 0 && m.Answers.At <= expiredUpTo {
			m.ReplyTo = 0 // see setReplies
		}
	}
	return slices.DeleteFunc(list, func(m Message) bool { return m.Place().At <= expiredUpTo })
}

// LastExpired returns an id up to which all messages of a room have expired or are gone, whether or not they are
// purged. It is 0 if nothing expires in the room, or if its oldest unexpired message was imported.
func (t Timeline) LastExpired(room event.RoomID) (uint64, error) {
	until := t.expiredUpTo(room)
	if until == NoExpiry {
		return 0, nil
	}
	oldest, err := t.Places(room, During(0, 0), false, 1)
	if err != nil {
		return 0, err
	}
	if len(oldest) > 0 {
		m, err := t.h.From(room, oldest[0].ID)
		if err != nil || m.Importer != "" {
			return 0, err
		}
		return oldest[0].ID - 1, nil
	}
	last := Place{At: NoExpiry}
	for _, kind := range []string{kept, buried} {
		err := t.scan(kind, room, During(0, until), true, func(p Place, _ []byte) bool {
			if p.Compare(last) > 0 {
				last = p
			}
			return false
		})
		if err != nil {
			return 0, err
		}
	}
	return last.ID, nil
}
