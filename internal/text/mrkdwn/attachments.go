package mrkdwn

import (
	"slices"
	"strings"
)

// attachment returns the lines of an attachment: a bot's card, or a message that somebody has shared.
func (r *reader) attachment(a map[string]any) []string {
	text := func(name string, kind kind) []run { return r.markup(Field(a, name), kind) }
	r.result.Files = append(r.result.Files, Objects(a["files"])...)
	title := text("title", plain)
	if url := Field(a, "title_link"); url != "" {
		title = r.link(url, textOf(title), plain)
	}
	body := text("text", r.kindOf(a, "text"))
	blocks := slices.Clone(List(a["blocks"]))
	for _, shared := range Objects(a["message_blocks"]) {
		blocks = append(blocks, List(objectAt(shared, "message")["blocks"])...)
	}
	pretext := text("pretext", r.kindOf(a, "pretext"))
	valueKind := r.kindOf(a, "fields")
	parts := [][]run{pretext, styled(title, bold), asRun(r.textAndBlocks(body, blocks))}
	for _, field := range Objects(a["fields"]) {
		name, value := r.markup(Field(field, "title"), plain), r.markup(Field(field, "value"), valueKind)
		parts = append(parts, joinRuns(": ", name, value))
	}
	for _, action := range Objects(a["actions"]) {
		parts = append(parts, joinRuns(" ", r.button(Field(action, "url"), label(action["text"])), r.control(action)))
	}
	for _, inner := range Objects(a["attachments"]) {
		r.depth++
		if r.depth <= deepestElement {
			parts = append(parts, asRun(r.attachment(inner)))
		} else {
			parts = append(parts, r.wordsOfUnknown(inner, nil))
		}
		r.depth--
	}
	content := joinRuns("\n", parts...)
	if len(content) == 0 {
		content = text("fallback", slackText)
	}
	shared := a["is_share"] == true
	author := text("author_name", plain)
	if url := Field(a, "author_link"); url != "" && len(author) > 0 && !shared {
		author = r.link(url, textOf(author), plain)
	}
	all := joinRuns("\n", author, content, r.link(Field(a, "image_url"), "", plain), text("footer", plain))
	if shared {
		all = r.quoted(all)
	}
	return writeTrimmed(all)
}

// kindOf returns how a field of an attachment is read. If the attachment has the list mrkdwn_in, marks count only in
// the fields that this names. Grafana names only the pretext that it adds for mentions, but has marks in its text too.
// An export is read without the list, so that code in a card stays code.
func (r *reader) kindOf(attachment map[string]any, field string) kind {
	named, ok := attachment["mrkdwn_in"].([]any)
	fromGrafana := strings.HasPrefix(Field(attachment, "footer"), "Grafana v")
	if !ok || r.KeepMarkdown || r.Exported || fromGrafana || slices.Contains(named, any(field)) {
		return slackText
	}
	return plain
}
