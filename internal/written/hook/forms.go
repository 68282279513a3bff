package hook

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/internal/written/mrkdwn"
)

// slackFields show that an object was made for Slack. Its text never does, or the messages of one sender would be read in two ways.
// Nor do channel and username, which programs for version 0.2 may send with a text that is to stay as it is.
var slackFields = []string{"attachments", "blocks", "icon_emoji", "icon_url", "mrkdwn"}

// noticeOf returns the text of an object. That of a program which was written for this server stays as it is.
func noticeOf(o map[string]any, payload bool, markup string) Notice {
	text := cmp.Or(word(o, "text"), word(o, "Text"), word(o, "TEXT"))
	if markup == "none" && text != "" {
		return Notice{Text: text}
	}
	if payload || markup == "slack" || slices.ContainsFunc(slackFields, func(name string) bool { return o[name] != nil && o[name] != false }) {
		prepare(o["blocks"])
		prepare(o["attachments"])
		// Beside blocks, Slack shows the text only in notifications.
		lines := []string{cmp.Or(mrkdwn.Blocks(o["blocks"]), text)}
		for _, a := range objects(o["attachments"]) {
			lines = append(lines, mrkdwn.Attachment(a, "*"))
		}
		if all := joined(lines...); all != "" {
			return Notice{Text: mrkdwn.Styled(all), Composed: true}
		}
	}
	if text != "" {
		return Notice{Text: text}
	}
	lines := []string{strong(word(o, "title")), word(o, "message"), word(o, "content")}
	for _, e := range objects(o["embeds"]) {
		lines = append(lines, strong(word(e, "title")), word(e, "description"))
		for _, f := range objects(e["fields"]) {
			lines = append(lines, word(f, "name")+": "+word(f, "value"))
		}
		lines = append(lines, word(e, "url"))
	}
	if word(o, "message") == "" {
		for _, a := range objects(o["alerts"]) {
			lines = append(lines, alert(a))
		}
	}
	return Notice{Text: joined(lines...), Composed: true}
}

// prepare changes blocks and attachments so that they look as in Slack: plain texts keep their marks, and a button with an address is a link.
func prepare(v any) {
	for _, o := range objects(v) {
		label, _ := o["text"].(map[string]any)
		switch kind := word(o, "type"); {
		case kind == "button" && label != nil && word(o, "url") != "":
			o["type"], o["text"] = "link", mrkdwn.Unescape(word(label, "text"))
		case kind == "plain_text":
			o["text"] = mrkdwn.Literal(word(o, "text"))
		case word(o, "title") != "":
			o["title"] = mrkdwn.Literal(word(o, "title"))
		}
		for _, part := range o {
			if inner, ok := part.(map[string]any); ok {
				part = []any{inner}
			}
			prepare(part)
		}
	}
}

// alert returns the text for an alert of Alertmanager's webhook.
func alert(a map[string]any) string {
	labels, _ := a["labels"].(map[string]any)
	notes, _ := a["annotations"].(map[string]any)
	head := strong(fmt.Sprintf("[%s] %s", strings.ToUpper(word(a, "status")), word(labels, "alertname")))
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		if name != "alertname" {
			head += " " + name + "=" + word(labels, name)
		}
	}
	lines := []string{head, word(notes, "summary")}
	for _, name := range slices.Sorted(maps.Keys(notes)) {
		if name != "summary" {
			lines = append(lines, word(notes, name))
		}
	}
	return joined(append(lines, word(a, "generatorURL"))...)
}

func word(o map[string]any, name string) string {
	text, _ := o[name].(string)
	return text
}

func objects(v any) (all []map[string]any) {
	list, _ := v.([]any)
	for _, x := range list {
		if o, ok := x.(map[string]any); ok {
			all = append(all, o)
		}
	}
	return all
}

func strong(text string) string {
	if text = strings.TrimSpace(text); text == "" || strings.Contains(text, "\n") {
		return text
	}
	return "**" + text + "**"
}

func joined(lines ...string) string {
	for i := range lines {
		lines[i] = strings.Trim(lines[i], "\n")
	}
	return strings.Join(mrkdwn.Filled(lines), "\n")
}
