// Package catchup is the rule for what a SIP device gets when it returns, in rooms as in direct conversations: each
// message that its user has neither received nor read is shown, or counted in a notice. The package does no I/O.
package catchup

import (
	"cmp"
	"slices"
	"time"

	"parley/internal/rules/received"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

const (
	// MaxShown is how many direct messages a device gets at its sign-in.
	MaxShown = 100
	// MaxAge is the age up to which direct messages are shown, and mentions and invitations are announced.
	MaxAge = 30 * 24 * time.Hour
	// maxCounted is how many of a room's newest messages are looked at.
	maxCounted = 1000
)

// Backlog is the range of a room's message ids that a user has neither received nor read.
type Backlog struct {
	Room        event.RoomID
	First, Last uint64
	Position    received.Position
	Truncated   bool // older messages were missed too
	NoHistory   bool // the room keeps no texts

	mark chat.Mark
	ids  int // from First to Last, without those that a restore has skipped
}

// BacklogOf returns what a device has to catch up on. Nothing is missed in a room before the user's first visit.
func BacklogOf(st *chat.State, device chat.Origin, room *chat.Room) Backlog {
	b := Backlog{Room: room.ID, Last: room.LastMessage, mark: st.Mark(device.By, room.ID)}
	b.Position = chat.PositionOf(st, device, room.ID)
	b.First = max(b.Position.Next, b.mark.Read+1)
	if !b.Position.Known() && room.Info.Direct == 0 {
		b.First = b.Last + 1
	}
	if b.Empty() {
		return b
	}
	if oldest := chat.FirstOfNewest(room, maxCounted); b.First < oldest {
		b.First, b.Truncated = oldest, true
	}
	b.NoHistory = !st.ShowsHistory(room.ID)
	for from, to := range room.IDPages(b.First, b.Last, maxCounted) {
		b.ids += int(to - from + 1)
	}
	return b
}

// Empty reports whether nothing is missed.
func (b *Backlog) Empty() bool { return b.First > b.Last }

// CoveredBy reports whether some messages are the whole backlog. If not, only the history says what is missed.
func (b *Backlog) CoveredBy(shown []uint64) bool {
	count := 0
	for _, id := range shown {
		if b.First <= id && id <= b.Last {
			count++
		}
	}
	return count == b.ids && !b.Truncated
}

// Message is a missed message.
type Message struct {
	Room     event.RoomID
	ID       uint64
	At       event.Time
	Own      bool // the user has written it
	Mentions bool // it mentions the user
}

// Missed returns those of the backlog's messages that are news for the user. mentions has the ids of the messages that
// mention the user.
func (b *Backlog) Missed(st *chat.State, list []history.Message, mentions []uint64) (missed []Message) {
	for i := range list {
		m := &list[i]
		switch original := m.Replaces.Original(); {
		case m.Newest != 0, m.Importer != "", b.mark.HasSeen(m.ID):
		case m.Replaces.Withdrawn && original >= b.First && !b.Position.MayRepeat(original): // its text was never sent
		default:
			missed = append(missed, Message{Room: b.Room, ID: m.ID, At: m.At,
				Own: st.Wrote(b.mark.User, m.By, m.At), Mentions: slices.Contains(mentions, m.ID)})
		}
	}
	return missed
}

// Divide returns the direct messages that are shown and those that are only counted. The user's own messages get the
// places that those of other people leave.
func Divide(missed []Message, now event.Time) (shown, counted []Message) {
	slices.SortStableFunc(missed, func(a, b Message) int { return cmp.Compare(a.At, b.At) })
	for _, own := range []bool{false, true} {
		for _, m := range slices.Backward(missed) {
			switch {
			case m.Own != own:
			case len(shown) < MaxShown && IsRecent(m.At, now):
				shown = append(shown, m)
			default:
				counted = append(counted, m)
			}
		}
	}
	// After a correction of the clock, the order of times is not that of ids.
	slices.SortStableFunc(shown, func(a, b Message) int { return cmp.Compare(a.ID, b.ID) })
	return shown, counted
}

// IsRecent reports whether something is at most MaxAge old.
func IsRecent(at, now event.Time) bool { return at >= now-event.Time(MaxAge) }
