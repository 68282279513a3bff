package slack

import (
	"encoding/json"
	"slices"
	"strings"

	"parley/webfront/transfer"
)

// message is an entry of a day's file.
type message struct {
	change
	User        string
	UserProfile profile `json:"user_profile"`
	BotID       string  `json:"bot_id"`
	Username    string
	BotProfile  struct{ Name string }  `json:"bot_profile"`
	Comment     *struct{ User string } // on a file, until 2018
	Edited      *struct{ TS number }
	ThreadTS    number `json:"thread_ts"`
	Reactions   []reaction
	PinnedTo    []string `json:"pinned_to"`
	Blocks      []json.RawMessage
	Attachments []map[string]any
	Files       []file
	File        *file // until 2018
}

// notices are the subtypes of what Slack writes itself, besides those that begin with channel_ or group_. All others count as
// messages, so that a new subtype loses nothing.
var notices = []string{"app_conversation_join", "app_conversation_leave", "bot_add", "bot_disable", "bot_enable", "bot_remove",
	"joiner_notification", "message_replied", "pinned_item", "unpinned_item", "reminder_add", "reminder_delete"}

// readMessages adds the messages of a conversation. It reads its files twice, because an edit may be recorded years after its message.
func (c *conversion) readMessages(r *room) error {
	edits, err := c.findEdits(r)
	if err != nil {
		return err
	}
	for _, day := range r.days {
		if err := each(c.ctx, day, func(m *message) error { return c.take(r, edits, m) }); err != nil {
			return err
		}
		c.done += day.size
		c.w.Progress(c.done, c.total)
	}
	return edits.end()
}

// take adds an entry of a day's file, or counts why not.
func (c *conversion) take(r *room, edits *edits, m *message) error {
	at, err := m.TS.exact()
	if err != nil {
		return err
	}
	switch {
	case m.isRecord():
		return edits.record(m, at)
	case m.Subtype == "tombstone":
		c.w.Skip(r.id, "it marks where the first message of a thread was deleted", r.place(at))
		return nil
	case strings.HasPrefix(m.Subtype, "channel_") || strings.HasPrefix(m.Subtype, "group_") || slices.Contains(notices, m.Subtype):
		c.w.Skip(r.id, "it is a notice of Slack, such as of a join, a new topic or a pin", r.place(at))
		return nil
	}
	has := c.annotationsOf(r, m, at)
	if h := edits.of[at]; h != nil {
		h.has = has
		return edits.current(h, m)
	}
	if m.Edited != nil {
		c.w.Changed(transfer.RowMessage, "it was edited, and the export has only its last text, which stands at the time of the first", r.place(at))
	}
	v, err := c.row(r, m, c.author(m), version{uint64(at), at})
	has.to(&v, at)
	return c.add(v, err)
}

// add adds a row, unless making it has failed.
func (c *conversion) add(v transfer.Message, err error) error {
	if err != nil {
		return err
	}
	return c.w.Message(v)
}

// place names a message for the operator.
func (r *room) place(at stamp) string { return r.label() + " " + at.String() }
