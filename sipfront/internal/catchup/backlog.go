// Package catchup is the rule for what a SIP device gets when it returns, in rooms as in direct conversations: each
// unread message that this device has not acknowledged is shown, or counted in a notice. What the user's other devices
// have acknowledged only decides between the two, and causes marks. The package does no I/O.
package catchup

import (
	"slices"

	"parley/internal/rules/received"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/projections/mentions"
)

const (
	// maxCounted is how many of a room's newest messages are looked at.
	maxCounted = 1000
	// maxRecounted is how many of those the device may have acknowledged. A user who never writes leaves all unread.
	maxRecounted = 100
)

// Backlog is the range of a room's message ids that a user has not read and a device has not acknowledged.
type Backlog struct {
	Room        event.RoomID
	First, Last uint64
	Posted      []event.MessageRange // from First to Last, without imported, removed and unused ids
	View        received.View
	Truncated   bool // older messages were missed too
	NoHistory   bool // the room keeps no texts

	mark chat.Mark
}

// BacklogOf returns what a device has to catch up on. The messages up to the id lastExpired count as purged.
func BacklogOf(st *chat.State, device Device, room *chat.Room, lastExpired uint64) Backlog {
	return backlogOf(st, device, room, lastExpired, func(*received.View) bool { return false })
}

// ChatBacklogOf is BacklogOf for pidgin-sipe. Its window is empty after a sign-off, and if its user opens the room.
// Then the backlog includes unread messages that only an earlier window has shown.
func ChatBacklogOf(st *chat.State, device Device, room *chat.Room, lastExpired uint64, automatic bool) Backlog {
	return backlogOf(st, device, room, lastExpired, func(view *received.View) bool {
		return room.Info.Direct == 0 && (!automatic || view.SignedOff != 0)
	})
}

func backlogOf(st *chat.State, device Device, room *chat.Room, lastExpired uint64,
	hasEmptyWindow func(*received.View) bool,
) Backlog {
	b := Backlog{Room: room.ID, Last: room.LastMessage, mark: st.Mark(device.By, room.ID)}
	b.View = viewOf(st, device, &b.mark)
	b.First = max(b.View.Next, 1)
	limit := uint64(maxCounted)
	if hasEmptyWindow(&b.View) {
		unacknowledged := b.Last + 1 - min(b.First, b.Last+1)
		b.First, limit = 1, min(limit, unacknowledged+maxRecounted)
	}
	if b.Empty() {
		return b
	}
	b.First = max(b.First, firstUnread(st, room, &b.mark), lastExpired+1)
	if !HasUnreadMessages(st, room, device.By) {
		b.First = max(b.First, b.View.BeforeFirstVisit()+1)
	}
	for _, seen := range b.mark.Seen {
		if seen == b.First {
			b.First++
		}
	}
	b.NoHistory = !st.ShowsHistory(room.ID)
	b.Posted, b.Truncated = newestPosted(room, b.First, b.Last, limit)
	if b.Truncated {
		b.First = b.Posted[0].First
	}
	return b
}

// HasUnreadMessages reports whether the web client counts unread messages in a room. In other rooms, a user misses
// nothing before the first visit with a SIP device.
func HasUnreadMessages(st *chat.State, room *chat.Room, user event.Principal) bool {
	return room.Info.Direct != 0 || st.Listed(room, user)
}

func firstUnread(st *chat.State, room *chat.Room, mark *chat.Mark) uint64 {
	if unseen := mentions.UnseenWindow(st, room, mark.User); unseen.First != 0 {
		return unseen.First
	}
	return mark.Read + 1 // the user may not read the room at present
}

// newestPosted returns the newest ids from first to last that may be those of new messages, at most limit of them.
func newestPosted(room *chat.Room, first, last, limit uint64) (posted []event.MessageRange, truncated bool) {
	skipped := slices.Concat(room.Unposted(first-1), room.Removed(first-1), [][2]uint64{{last + 1, last + 1}})
	slices.SortFunc(skipped, func(a, b [2]uint64) int { return slices.Compare(a[:], b[:]) })
	for _, run := range skipped {
		if end := min(run[0]-1, last); first <= end {
			posted = append(posted, event.MessageRange{First: first, Last: end})
		}
		first = max(first, run[1]+1)
	}
	left := limit
	for i, run := range slices.Backward(posted) {
		size := run.Last - run.First + 1
		if size >= left {
			posted[i].First = run.Last - left + 1
			return posted[i:], i > 0 || size > left
		}
		left -= size
	}
	return posted, false
}

// Empty reports whether nothing is missed.
func (b *Backlog) Empty() bool { return b.First > b.Last }

// Size returns how many messages are missed at most. Only the history says exactly which.
func (b *Backlog) Size() (count int) {
	for _, run := range b.Posted {
		count += int(run.Last - run.First + 1)
	}
	return count
}

// CoveredBy reports whether some messages are the whole backlog.
func (b *Backlog) CoveredBy(shown []uint64) bool {
	count := 0
	for _, id := range shown {
		hasID := func(run event.MessageRange) bool { return run.First <= id && id <= run.Last }
		if slices.ContainsFunc(b.Posted, hasID) {
			count++
		}
	}
	return count == b.Size() && !b.Truncated
}

// Displayed returns the ids that a device has dealt with when it has got all missed messages after lastCounted. So
// they include ids that are no news.
func (b *Backlog) Displayed(lastCounted uint64) []event.MessageRange {
	if first := max(b.First, lastCounted+1); first <= b.Last {
		return []event.MessageRange{{First: first, Last: b.Last}}
	}
	return nil
}

// Skip empties the backlog, and returns the receipt with which a user's first visit to a room begins.
func (b *Backlog) Skip() event.Receipt {
	b.First, b.Posted, b.Truncated = b.Last+1, nil, false
	return event.Receipt{Next: b.Last + 1, Counted: b.Last}
}

// Message is a missed message.
type Message struct {
	Room     event.RoomID
	ID       uint64
	At       event.Time
	Own      bool // the user has written it
	Mentions bool // it mentions the user

	Offered   bool // another device has acknowledged it, or a notice that counts it
	Elsewhere bool // another device has acknowledged its text
}

// Missed returns those of the backlog's messages that are news for the user. mentions has the ids of the messages that
// mention the user.
func (b *Backlog) Missed(st *chat.State, list []history.Message, mentions []uint64) (missed []Message) {
	for i := range list {
		m := &list[i]
		switch original := m.Replaces.Original(); {
		case m.Newest != 0, m.Importer != "", b.mark.HasSeen(m.ID):
		case m.Replaces.Withdrawn && original >= b.First && !b.View.MayBeRepeat(original): // nobody got its text
		default:
			missed = append(missed, Message{Room: b.Room, ID: m.ID, At: m.At,
				Own: st.Wrote(b.mark.User, m.By, m.At), Mentions: slices.Contains(mentions, m.ID),
				Offered: b.View.PassedElsewhere(m.ID), Elsewhere: b.View.ShownElsewhere(m.ID)})
		}
	}
	return missed
}
