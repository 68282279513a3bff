package catchup

import (
	"fmt"
	"slices"

	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
	"parley/sipfront/internal/display"
)

// SmallGap is the number of missed messages up to which a device gets them in the place of a notice.
const SmallGap = 10

// Gap is the part of a room's backlog that a client has not asked for.
type Gap struct {
	IDs         []uint64 // ascending; none in a room without history
	First, Last uint64   // ids; 0: the gap is empty

	tally   tally
	backlog *Backlog
}

// Gap counts the missed messages of other people, apart from those that are shown.
func (b *Backlog) Gap(missed []Message, shown []uint64) Gap {
	gap := Gap{backlog: b, tally: tally{atLeast: b.Truncated}}
	if b.NoHistory && len(b.Posted) > 0 {
		gap.First, gap.Last = b.First, b.Last
		gap.tally.messages = b.Size()
		gap.tally.elsewhere = b.View.ShownElsewhere(b.First) && b.View.ShownElsewhere(b.Last)
		return gap
	}
	elsewhere := 0
	for _, m := range missed {
		if m.Own || slices.Contains(shown, m.ID) {
			continue
		}
		gap.IDs = append(gap.IDs, m.ID)
		if m.Mentions {
			gap.tally.mentions++
		}
		if m.Elsewhere {
			elsewhere++
		}
	}
	if count := len(gap.IDs); count > 0 {
		gap.First, gap.Last = gap.IDs[0], gap.IDs[count-1]
		gap.tally.messages, gap.tally.elsewhere = count, elsewhere == count
	}
	return gap
}

// IsSmall reports whether a softphone gets the messages themselves.
func (g Gap) IsSmall() bool { return len(g.IDs) > 0 && len(g.IDs) <= SmallGap && !g.backlog.Truncated }

// Notice returns the line that tells the user of the gap, or "" if there is none. site is the address of the web
// client. A softphone is also told how to ask the room for the messages.
func (g Gap) Notice(site string, softphone bool) string {
	b, count := g.backlog, g.tally
	if count.messages == 0 && !b.Truncated {
		return ""
	}
	count.what = plain.Count(count.messages, "message")
	link := display.WebClient(site, b.Room, g.First)
	switch {
	case b.NoHistory:
		return display.Notice(fmt.Sprintf("%s No history is kept here.", count))
	case softphone:
		last := min(b.Size()+postedMeanwhile, chat.MaxHistory)
		return display.Notice(fmt.Sprintf(`%s Write "last %d", or open %s`, count, last, link))
	}
	return display.Notice(fmt.Sprintf("%s Open %s", count, link))
}

// postedMeanwhile leaves room for the messages that are posted until the user asks.
const postedMeanwhile = 5

// tally is the sentence that counts messages.
type tally struct {
	what               string // such as "6 messages"
	messages, mentions int
	atLeast            bool // older messages were not counted
	elsewhere          bool // another device has shown all of them
}

func (t tally) String() string {
	text := t.what + " are not shown"
	switch {
	case t.messages == 0:
		return "Older messages are not shown."
	case t.elsewhere:
		text = t.what + " went to your other device"
	case t.messages == 1:
		text = t.what + " is not shown"
	}
	if t.atLeast {
		text = "At least " + text
	}
	switch t.mentions {
	case 0:
		return text + "."
	case 1:
		return text + ", 1 mentions you."
	}
	return fmt.Sprintf("%s, %d mention you.", text, t.mentions)
}

// Retracts reports whether some news edits, deletes or removes a message. Its text must not be sent after that news.
func Retracts(news notices.News, message uint64) bool {
	switch news := news.(type) {
	case *notices.Posted:
		return news.Message.Replaces.MessageID == message
	case *notices.MessagesRemoved:
		return slices.ContainsFunc(news.Messages, func(m event.MessageRef) bool { return m.MessageID == message })
	case *notices.HistoryCleared:
		return message <= news.UpTo
	}
	return false
}
