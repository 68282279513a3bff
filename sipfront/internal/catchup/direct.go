package catchup

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"parley/internal/text/plain"
	"parley/log/event"
	"parley/sipfront/internal/display"
)

const (
	// MaxShown is how many direct messages a device gets at its sign-in.
	MaxShown = 100
	// MaxAge is the age up to which direct messages are shown, and mentions and invitations are announced.
	MaxAge = 30 * 24 * time.Hour
)

// IsRecent reports whether something is at most MaxAge old.
func IsRecent(at, now event.Time) bool { return at >= now-event.Time(MaxAge) }

// Divide returns the direct messages that are shown and those that are only counted. The user's own messages get the
// places that those of other people leave. Messages that another device has had are shown only if they are few, because
// each conversation opens a window.
func Divide(missed []Message, now event.Time) (shown, counted []Message) {
	offered := 0
	for _, m := range missed {
		if m.Offered && !m.Own && IsRecent(m.At, now) {
			offered++
		}
	}
	slices.SortStableFunc(missed, func(a, b Message) int { return cmp.Compare(a.At, b.At) })
	for _, own := range []bool{false, true} {
		for _, m := range slices.Backward(missed) {
			switch {
			case m.Own != own, m.Own && m.Offered:
			case len(shown) < MaxShown && IsRecent(m.At, now) && (!m.Offered || offered <= SmallGap):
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

// DirectNotice returns the line that counts direct messages. truncated says that there are older ones.
func DirectNotice(counted []Message, truncated bool, site string) string {
	conversations, mentions, elsewhere := map[event.RoomID]bool{}, 0, true
	for _, m := range counted {
		conversations[m.Room], elsewhere = true, elsewhere && m.Elsewhere
		if m.Mentions {
			mentions++
		}
	}
	link := display.WebClient(site, "", 0)
	if len(conversations) == 1 {
		oldest := slices.MinFunc(counted, func(a, b Message) int { return cmp.Compare(a.ID, b.ID) })
		link = display.WebClient(site, oldest.Room, oldest.ID)
	}
	what := plain.Count(len(counted), "direct message") + " in " + plain.Count(len(conversations), "conversation")
	count := tally{what: what, messages: len(counted), mentions: mentions, atLeast: truncated, elsewhere: elsewhere}
	return display.Notice(fmt.Sprintf("%s Open %s", count, link))
}
