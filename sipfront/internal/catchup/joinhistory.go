package catchup

import "math"

// JoinHistory is the part of a room's newest messages that pidgin-sipe gets when it enters the room. That client shows
// all of it, whatever its window shows already.
type JoinHistory struct {
	First, Last uint64 // ids; messages outside are omitted

	missed int
}

// WholeHistory omits nothing.
var WholeHistory = JoinHistory{First: 1, Last: math.MaxUint64}

// ForJoin returns the history for a join. automatic says that the client has entered the room by itself, so its window
// may be open. After a sign-off it is not.
func (b *Backlog) ForJoin(automatic, direct bool) JoinHistory {
	h := WholeHistory
	if automatic && !b.View.MayStartEmpty() {
		h.First = max(b.View.Next, 1)
	}
	switch {
	case direct && automatic && !b.Empty(): // the missed messages come as instant messages
		h.Last = b.First - 1
	case !direct && !b.Truncated:
		h.missed = b.Size()
	}
	return h
}

// Count returns how many messages the client gets at most: more than it has asked for, if that closes a small gap.
func (h JoinHistory) Count(asked uint64) uint64 {
	if missed := uint64(h.missed); asked < missed && missed <= asked+SmallGap {
		return missed
	}
	return asked
}
