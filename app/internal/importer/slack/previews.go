package slack

import (
	"regexp"

	"parley/internal/text/mrkdwn"
)

// messageLink matches the address of a message in Slack, with the id of its conversation.
var messageLink = regexp.MustCompile(`/archives/([A-Z][A-Z0-9]*)/p\d`)

// previewedLink returns the address of which Slack has made an attachment, or "".
func previewedLink(a map[string]any) string {
	if link := mrkdwn.Field(a, "from_url"); link != "" {
		return link
	}
	return mrkdwn.Field(a, "original_url")
}

// quotesMessage reports whether an attachment is a forwarded message, or the preview of a linked one.
func quotesMessage(a map[string]any) bool {
	return a["is_share"] == true || a["is_msg_unfurl"] == true || messageLink.MatchString(previewedLink(a))
}

// isPreview reports whether Slack has made an attachment of a link, and no person or bot has sent it.
func isPreview(a map[string]any) bool {
	return a["is_share"] != true && (quotesMessage(a) || previewedLink(a) != "")
}

// quotedRoom returns the conversation of the message that an attachment quotes, or nil if that is not known.
func (c *conversion) quotedRoom(a map[string]any) *room {
	id := mrkdwn.Field(a, "channel_id")
	if match := messageLink.FindStringSubmatch(previewedLink(a)); id == "" && match != nil {
		id = match[1]
	}
	return c.rooms[id]
}

// readersMayRead reports whether all readers of a room could read another conversation in Slack. other may be nil.
func (r *room) readersMayRead(other *room) bool {
	return other == r || other != nil && !bool(other.Private) && other.space == r.space && !r.guests && !r.shared
}

// whyPreview says why an attachment is left out as a preview, or returns "". The preview of a message is kept, because
// its link stops working, unless some of the room's readers may have had no right to it. The preview of a web page is
// kept only if the message has nothing else.
func (d *draft) whyPreview(a map[string]any, besideText bool) string {
	switch {
	case !isPreview(a):
	case quotesMessage(a) && !d.room.readersMayRead(d.quotedRoom(a)):
		return "it is Slack's preview of a message that some readers of the room may have no right to read"
	case !quotesMessage(a) && besideText:
		return "it is Slack's preview of a link; the link is kept"
	}
	return ""
}

func (d *draft) leaveOutPreview(a map[string]any, why string) {
	d.w.LeftOut(attachmentNoun, why, d.place())
	d.leaveOutFilesOf(a, "it is in a preview that is left out", d.place())
}

// removePrivatePreviews removes from an attachment what Slack has added about other conversations, unless the room's
// readers may know it: the footer with the conversation's name, and previews of messages inside of the attachment.
func (d *draft) removePrivatePreviews(a map[string]any) {
	if quotesMessage(a) {
		a["is_share"] = true // a preview is shown as a quotation too
		if mrkdwn.Field(a, "footer") != "" && !d.room.readersMayRead(d.quotedRoom(a)) {
			delete(a, "footer")
			d.w.Changed(attachmentNoun, "its footer may name a private conversation, and is left out", d.place())
		}
	}
	var kept []any
	for _, inner := range mrkdwn.Objects(a["attachments"]) {
		if why := d.whyPreview(inner, false); why != "" {
			d.w.Found(attachmentNoun, 1)
			d.leaveOutPreview(inner, why)
			continue
		}
		d.removePrivatePreviews(inner)
		kept = append(kept, inner)
	}
	a["attachments"] = kept
}
