package catchup

import (
	"cmp"
	"fmt"
	"slices"

	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/internal/display"
)

// Gap is the part of a backlog that a device does not get.
type Gap struct {
	Messages, Mentions int
	First, Last        uint64 // ids

	backlog *Backlog
}

// Gap counts the missed messages of other people, apart from those that are shown.
func (b *Backlog) Gap(missed []Message, shown []uint64) Gap {
	if b.NoHistory {
		return Gap{Messages: b.ids, First: b.First, Last: b.Last, backlog: b}
	}
	gap := Gap{backlog: b}
	for _, m := range missed {
		if m.Own || slices.Contains(shown, m.ID) {
			continue
		}
		gap.Messages++
		gap.First, gap.Last = cmp.Or(gap.First, m.ID), m.ID
		if m.Mentions {
			gap.Mentions++
		}
	}
	return gap
}

// Notice returns the line that tells the user of the gap, or "" if there is none. site is the address of the web
// client. A softphone is also told how to ask the room for the messages.
func (g Gap) Notice(site string, softphone bool) string {
	b := g.backlog
	if g.Messages == 0 && !b.Truncated {
		return ""
	}
	text := g.count()
	if b.Position.MayRepeat(cmp.Or(g.First, b.First)) {
		text += " Some may have reached you before the connection ended."
	}
	link := display.WebClient(site, b.Room, g.First)
	switch {
	case b.NoHistory:
		return display.Notice(text + " No history is kept here.")
	case softphone:
		last := min(b.ids+postedMeanwhile, chat.MaxHistory)
		return display.Notice(fmt.Sprintf(`%s Write "last %d", or open %s`, text, last, link))
	}
	return display.Notice(text + " Open " + link)
}

// postedMeanwhile leaves room for the messages that are posted until the user asks.
const postedMeanwhile = 5

func (g Gap) count() string {
	text := plain.Count(g.Messages, "message") + " are not shown"
	switch {
	case g.Messages == 0:
		return "Older messages are not shown."
	case g.Messages == 1:
		text = "1 message is not shown"
	}
	if g.backlog.Truncated {
		text = "At least " + text
	}
	switch g.Mentions {
	case 0:
		return text + "."
	case 1:
		return text + ", 1 mentions you."
	}
	return fmt.Sprintf("%s, %d mention you.", text, g.Mentions)
}

// MayHaveMissed reports whether the user has not read a message up to an id, in a room without a position.
func (b *Backlog) MayHaveMissed(upTo uint64) bool { return !b.Position.Known() && b.mark.Read < upTo }

// Baseline returns the receipt with which a user's position in a room begins.
func (b *Backlog) Baseline() event.Receipt { return event.Receipt{Next: b.Last + 1, Counted: b.Last} }
