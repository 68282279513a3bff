package blocks

// This file measures messages for the replies to history queries and searches.

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/sipfront/internal/display"
	"parley/sipfront/xccos"
	"parley/sipfront/xccos/xmlcode"
)

// The limits of one reply, in bytes.
const (
	historyBytes = 120 << 10 // of text
	// sentBytes limits the messages as they are sent, because outgoing messages must not be larger than incoming ones
	// may be (flow.MaxMessage). The rest is for the SIP headers, the envelope, the elements of 100 rooms, and reactions
	// that come after the measuring.
	sentBytes = 192 << 10
)

// Allowances for one message, in bytes.
const (
	perMessage    = 256  // counts as text: author, time and room
	perRecord     = 192  // tags, time, id, and the marks for high importance and a possible repeat
	perQuote      = 1024 // 80 characters, each escaped
	perAnnotation = len("&#13;&#10;[pinned]") + chat.MaxEmoji*(maxEmojiBytes+len(",  10000"))
	maxEmojiBytes = 53 // four joined pictographs with modifiers
	maxGrowth     = 10 // escaping and display.Disarm make a text at most that many times longer
)

// Budget returns how many bytes of text a history reply holds.
func Budget() *int {
	n := historyBytes
	return &n
}

// PostFits reports whether another post fits into a reply, and subtracts its size from the budget.
func PostFits(p *xccos.Post, budget *int) bool { return spend(budget, cost(p, 0)) }

// MessageFits is PostFits before the read is recorded. The context lacks the quotes, because they depend on that read.
func MessageFits(st *chat.State, c *display.Context, room event.RoomID, m *history.Message, budget *int) bool {
	post, quote := c.Post(st, room, m), 0
	if m.ReplyTo != 0 {
		quote = perQuote
	}
	return spend(budget, cost(&post, quote))
}

// SurelyFit reports whether messages fit into a reply of their own, whatever their characters and reactions are. That
// is much cheaper than measuring them, and holds for the usual history of a sign-in.
func SurelyFit(st *chat.State, room event.RoomID, list []history.Message) bool {
	uri, sent := chat.RoomURI(st.Domain(), room), 0
	isFile := func(l event.Link) bool { return l.Kind == event.LinkFile }
	for i := range list {
		m := &list[i]
		if m.ReplyTo != 0 || m.Replaces.Any() || m.ByAdmin || slices.ContainsFunc(m.Links, isFile) {
			return false
		}
		author, name := st.Author(m.By, m.At)
		name = display.Marked(st, author, name)
		sent += perRecord + perAnnotation + len(uri)
		sent += maxGrowth * (len(author) + len(name) + len(m.Title) + len(m.Text) + len(m.RTF))
	}
	return sent <= sentBytes
}

// cost returns the size of a post in the budget: its text, or its share of sentBytes if that is more. So one budget
// keeps both limits. extra is what the post may gain before it is sent.
func cost(p *xccos.Post, extra int) int {
	sent := perRecord + extra + xccos.PostLen(p)
	sent += len(p.ChanURI) + xmlcode.EscapedLen(p.Author) + xmlcode.EscapedLen(p.Display)
	share := int(int64(sent) * historyBytes / sentBytes)
	return max(len(p.Text)+len(p.RTF)+perMessage, share)
}

// spend subtracts the size of a message from the budget, if it fits. The first message always fits: otherwise nobody
// could ever read a message that is larger than the budget.
func spend(budget *int, bytes int) bool {
	if bytes > *budget && *budget < historyBytes {
		return false
	}
	*budget -= bytes
	return true
}
