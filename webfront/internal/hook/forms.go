package hook

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/internal/text/mrkdwn"
)

// noticeOf returns the text of an object. That of a program which was written for this server stays as it is. payload
// means that the object came in the field of a form that Slack reads.
func (r Request) noticeOf(o map[string]any, payload bool) Notice {
	text := textOf(o)
	if r.Markup == "none" && text != "" {
		return Notice{Text: text}
	}
	title, message := strong(word(o, "title")), r.otherSystemsText(o)
	forSlack := payload || r.Markup == "slack" || madeForSlack(o)
	// A bot may mean anything by fields such as themeColor or footer, and was promised that they are ignored.
	hasSlackContent := text != "" || len(objects(o["blocks"]))+len(objects(o["attachments"])) > 0
	allFieldsCount := r.Webhook || !hasSlackContent && message == ""
	if isCard(o) || allFieldsCount && (hasSections(o) || word(o, "themeColor") != "" && !forSlack) {
		if card := r.teamsText(o); card != "" {
			return Notice{Text: card, Composed: true}
		}
	}
	var composed string
	switch {
	case r.Webhook || allFieldsCount && (forSlack || word(o, "pretext") != "" || hasFields(o)):
		composed = r.slackText(o, cmp.Or(text, mrkdwn.Field(o, "text")))
		if composed != "" && !hasSlackContent {
			composed = joinLines(composed, message)
		}
	case forSlack:
		composed = r.botSlackText(o, text, message)
	case text != "" && hasFields(o): // the fields are Slack's, but the text may be that of an ordinary bot
		composed = joinLines(r.slackText(pick(o, "pretext"), ""), text, r.slackText(pick(o, "fields"), ""))
	}
	if composed == "" && text != "" {
		return Notice{Text: text}
	}
	return Notice{Text: cmp.Or(composed, joinLines(title, message)), Composed: true}
}

// otherSystemsText returns the text, without the title, of an object from Grafana or Alertmanager, or for Discord.
func (r Request) otherSystemsText(o map[string]any) string {
	content := word(o, "content") // a bot was promised that a field of another type is ignored
	if r.Webhook {
		content = mrkdwn.Field(o, "content")
	}
	lines := []string{word(o, "message"), content}
	for _, e := range objects(o["embeds"]) {
		lines = append(lines, strong(mrkdwn.Field(e, "title")), mrkdwn.Field(e, "description"))
		for _, f := range objects(e["fields"]) {
			lines = append(lines, mrkdwn.Field(f, "name")+": "+mrkdwn.Field(f, "value"))
		}
		lines = append(lines, word(e, "url"))
	}
	if word(o, "message") == "" {
		for _, a := range objects(o["alerts"]) {
			lines = append(lines, alert(a))
		}
	}
	return joinLines(lines...)
}

// textOf returns the field "text", whatever the case of its name.
func textOf(o map[string]any) string {
	text := word(o, "text")
	for _, name := range slices.Sorted(maps.Keys(o)) {
		if strings.EqualFold(name, "text") {
			text = cmp.Or(text, word(o, name))
		}
	}
	return text
}

// alert returns the text for an alert of Alertmanager's webhook.
func alert(a map[string]any) string {
	labels, _ := a["labels"].(map[string]any)
	notes, _ := a["annotations"].(map[string]any)
	head := strong(fmt.Sprintf("[%s] %s", strings.ToUpper(word(a, "status")), word(labels, "alertname")))
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		if name != "alertname" {
			head += " " + name + "=" + mrkdwn.Field(labels, name)
		}
	}
	lines := []string{head, word(notes, "summary")}
	for _, name := range slices.Sorted(maps.Keys(notes)) {
		if name != "summary" {
			lines = append(lines, mrkdwn.Field(notes, name))
		}
	}
	return joinLines(append(lines, word(a, "generatorURL"))...)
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
	text = strings.TrimSpace(text)
	if text == "" || strings.Contains(text, "\n") || strings.Contains(text, "**") {
		return text
	}
	return "**" + text + "**"
}

func joinLines(lines ...string) string {
	trimmed := make([]string, len(lines))
	for i, line := range lines {
		trimmed[i] = strings.Trim(line, "\n")
	}
	return strings.Join(mrkdwn.Filled(trimmed), "\n")
}
