package slack

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"parley/internal/export/exportformat"
)

// message is an entry of a day's file.
type message struct {
	change
	User        string
	UserProfile profile `json:"user_profile"`
	BotID       string  `json:"bot_id"`
	Username    string
	BotProfile  struct{ Name string }           `json:"bot_profile"`
	Comment     *struct{ User, Comment string } // on a file, until 2018
	Edited      *struct{ TS number }
	ThreadTS    number `json:"thread_ts"`
	Reactions   []reaction
	PinnedTo    []string `json:"pinned_to"`
	Type        string
	Hidden      flag
	Ephemeral   flag  `json:"is_ephemeral"`
	Markup      *flag `json:"mrkdwn"`
	Blocks      []any
	Attachments []map[string]any
	Files       []map[string]any
	File        map[string]any // until 2018

	Huddle          any `json:"room"`
	AssistantThread any `json:"assistant_app_thread"`

	converted, annotated bool // the report has its content, and its reactions
}

func (m *message) files() []map[string]any {
	if m.File != nil {
		return append(slices.Clip(m.Files), m.File)
	}
	return slices.Clip(m.Files)
}

// notices are the subtypes of what Slack writes itself. All others count as messages, so that a new subtype loses
// nothing. The names for private channels begin with group_ in the place of channel_.
var notices = []string{
	"app_conversation_join", "app_conversation_leave", "bot_add", "bot_disable", "bot_enable", "bot_remove",
	"channel_archive", "channel_canvas_updated", "channel_convert_to_private", "channel_convert_to_public",
	"channel_join", "channel_leave", "channel_name", "channel_posting_permissions", "channel_purpose",
	"channel_tab_added", "channel_topic", "channel_unarchive",
	"joiner_notification", "message_replied", "pinned_item", "unpinned_item", "reminder_add", "reminder_delete",
}

// messageSubtypes are the other subtypes that are known. The report names each that is in neither list.
var messageSubtypes = []string{
	"", "assistant_app_thread", "bot_message", "document_comment_root", "document_mention", "document_unfurl",
	"ekm_access_denied", "file_comment", "file_mention", "file_share", "huddle_thread", "me_message",
	"reply_broadcast", "slackbot_response", "thread_broadcast", "welcome_party",
}

// readMessages adds the messages of a conversation. It reads its files twice, because an edit may be recorded years
// after its message.
func (c *conversion) readMessages(r *room) error {
	edits, err := c.findEdits(r)
	if err != nil {
		return err
	}
	for _, day := range r.days {
		if err := each(c.ctx, day, func(m *message) error { return c.takeCounted(r, edits, m) }); err != nil {
			return err
		}
		c.done += day.size
		c.w.Progress(c.done, c.total)
	}
	return edits.end()
}

// takeCounted takes an entry of a day's file, and accounts for the parts of the entry and of the versions in it.
func (c *conversion) takeCounted(r *room, edits *edits, m *message) error {
	at, err := m.TS.exact()
	if err != nil {
		return err
	}
	c.w.Expect(r.id, 1)
	versions := slices.DeleteFunc([]*message{m, m.Previous, m.Original, m.Before, m.After},
		func(v *message) bool { return v == nil })
	for _, v := range versions {
		c.w.Found(blockNoun, len(v.Blocks))
		c.w.Found(attachmentNoun, len(v.Attachments))
		c.w.Found(exportformat.RowFile, len(v.files()))
	}
	c.w.Found(reactionNoun, m.reactionCount())
	if err := c.take(r, edits, m, at); err != nil {
		return err
	}
	why := "its message is left out"
	if m.isRecord() {
		why = "it is in the record of an edit or deletion, and not part of a version that the record adds"
	}
	for _, v := range versions {
		if !v.converted {
			c.leaveOutContent(v, why, r.place(at))
		}
	}
	if !m.annotated {
		c.w.LeftOutMany(m.reactionCount(), reactionNoun, why, r.place(at))
	}
	return nil
}

func (c *conversion) leaveOutContent(m *message, why, place string) {
	c.w.LeftOutMany(len(m.Blocks), blockNoun, why, place)
	c.w.LeftOutMany(len(m.Attachments), attachmentNoun, why, place)
	c.w.LeftOutMany(len(m.files()), exportformat.RowFile, why, place)
	for _, a := range m.Attachments {
		c.leaveOutFilesOf(a, why, place)
	}
}

// whyNoMessage says why an entry that is no record is left out, or returns "".
func (m *message) whyNoMessage(at stamp) string {
	subtype := m.Subtype
	if rest, ok := strings.CutPrefix(subtype, "group_"); ok {
		subtype = "channel_" + rest
	}
	switch {
	case subtype == "tombstone":
		return "it marks where the first message of a thread was deleted"
	case slices.Contains(notices, subtype):
		return "it is a notice of Slack, such as of a join, a new topic or a pin"
	case bool(m.Hidden || m.Ephemeral):
		return "Slack hides it, or has shown it to one user only"
	case at.time().After(time.Now()):
		return "its time is in the future"
	}
	return ""
}

// take adds an entry of a day's file, or counts why not.
func (c *conversion) take(r *room, edits *edits, m *message, at stamp) error {
	if m.isRecord() {
		return edits.record(m, at)
	}
	if why := m.whyNoMessage(at); why != "" {
		c.w.Skip(r.id, why, r.place(at))
		return nil
	}
	c.nameUnknownKind(m, r, at)
	if h := edits.of[at]; h != nil {
		h.has = c.annotationsOf(r, m, at)
		return edits.current(h, m)
	}
	v, err := c.row(r, m, c.author(m), version{uint64(at), at})
	if err != nil {
		return err
	}
	if v.Text == "" && len(v.Links) == 0 {
		c.w.Skip(r.id, "no text and no file", r.place(at))
		return nil
	}
	if m.Edited != nil {
		c.w.Changed(exportformat.RowMessage,
			"it was edited, and the export has only its last text, which gets the time of posting", r.place(at))
	}
	c.annotationsOf(r, m, at).to(&v, at)
	return c.w.Message(v)
}

func (c *conversion) nameUnknownKind(m *message, r *room, at stamp) {
	const why = "the %s %s is not known; it is taken as an ordinary message"
	if m.Type != "" && m.Type != "message" {
		c.w.Changed(exportformat.RowMessage, fmt.Sprintf(why, "type", c.unknownName(m.Type)), r.place(at))
	} else if !slices.Contains(messageSubtypes, m.Subtype) {
		c.w.Changed(exportformat.RowMessage, fmt.Sprintf(why, "subtype", c.unknownName(m.Subtype)), r.place(at))
	}
}

// add adds a row, unless making it has failed.
func (c *conversion) add(v exportformat.Message, err error) error {
	if err != nil {
		return err
	}
	return c.w.Message(v)
}

// place names a message for the operator.
func (r *room) place(at stamp) string { return r.label() + " " + at.String() }
