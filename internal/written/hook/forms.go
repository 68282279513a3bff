package hook

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"parley/internal/written/mrkdwn"
)

// slackish matches what a text has only if it was written for Slack.
var slackish = regexp.MustCompile(`<(?:https?://[^\s<>|]+\|[^<>]+|!(?:here|channel|everyone)(?:\|\w+)?)>`)

// noticeOf returns the text of an object. That of a program which was written for this server stays as it is.
func noticeOf(o map[string]any, slack bool) Notice {
	text := cmp.Or(word(o, "text"), word(o, "Text"), word(o, "TEXT"))
	if slack || o["blocks"] != nil || o["attachments"] != nil || o["icon_emoji"] != nil || o["icon_url"] != nil || slackish.MatchString(text) {
		// Beside blocks, Slack shows the text only in notifications.
		lines := []string{cmp.Or(mrkdwn.Blocks(o["blocks"]), text)}
		for _, a := range objects(o["attachments"]) {
			lines = append(lines, mrkdwn.Attachment(a, "*"))
		}
		if markup := joined(lines...); markup != "" {
			return Notice{Text: mrkdwn.Styled(markup), Composed: true}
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
