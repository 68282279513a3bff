package threads

import "parley/log/event"

// FollowersFunc returns who follows the thread of a reply, sorted. isIndexed is false while the index has not reached
// the reply's offset; the caller then asks again later.
type FollowersFunc func(room event.RoomID, reply uint64, offset event.Offset) (users []event.Principal, isIndexed bool)

// maxBacklog is the number of replies that a Backlog keeps.
const maxBacklog = 4096

// Backlog keeps the newest replies whose followers are not known yet, because the index is behind.
type Backlog[T any] struct {
	replies []T
}

// Add appends a reply. A full backlog drops its oldest.
func (b *Backlog[T]) Add(reply T) {
	if len(b.replies) == maxBacklog {
		b.replies = b.replies[1:]
	}
	b.replies = append(b.replies, reply)
}

// Drain removes replies, oldest first, as long as deliver returns true for them.
func (b *Backlog[T]) Drain(deliver func(T) bool) {
	for len(b.replies) > 0 {
		if !deliver(b.replies[0]) {
			return
		}
		b.replies = b.replies[1:]
	}
	b.replies = nil
}
