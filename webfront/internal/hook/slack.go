package hook

import (
	"cmp"
	"slices"
	"strings"

	"parley/internal/text/mrkdwn"
)

// madeForSlack reports whether an object has a field of Slack's, with the type that it has there. The text never tells,
// or the messages of one sender would be read in two ways. Nor do channel and username, which an ordinary bot may
// send with a text that is to stay as it is.
func madeForSlack(o map[string]any) bool {
	return word(o, "icon_emoji") != "" || word(o, "icon_url") != "" || o["mrkdwn"] == true ||
		isObjectList(o["blocks"]) || isObjectList(o["attachments"])
}

// mayBeForTeams reports whether an object may be a card without its type. Slack's messages have no title or summary.
func mayBeForTeams(o map[string]any) bool {
	return word(o, "title")+word(o, "summary") != "" && !madeForSlack(o)
}

func hasFields(o map[string]any) bool {
	return slices.ContainsFunc(objects(o["fields"]), func(f map[string]any) bool {
		return word(f, "title") != "" && f["value"] != nil
	})
}

// isObjectList reports whether a value is a list that is empty or has an object.
func isObjectList(value any) bool {
	list, ok := value.([]any)
	return ok && len(list) == 0 || len(objects(value)) > 0
}

// slackText returns the text of a payload for Slack. The fields of an attachment may also be at its top level.
func (r Request) slackText(o map[string]any, text string) string {
	m := mrkdwn.Message{Text: text, Plain: o["mrkdwn"] == false || o["mrkdwn"] == "false"}
	if _, ok := o["blocks"].([]any); ok {
		m.Blocks = mrkdwn.List(o["blocks"])
	}
	below := pick(o, "fields", "actions", "image_url", "footer")
	m.Attachments = append([]map[string]any{below}, mrkdwn.Objects(o["attachments"])...)
	options := r.options()
	options.KeepMarkdown = options.KeepMarkdown || r.Markup == "" && mayBeForTeams(o)
	body := convert(m, options)
	above := pick(o, "author_name", "author_link", "pretext", "title", "title_link")
	if body == "" {
		above["fallback"] = o["fallback"]
		if word(o, "author_name")+word(o, "pretext")+word(o, "title_link")+word(o, "fallback") == "" {
			return "" // a title alone may be Grafana's
		}
	}
	return joinLines(convert(mrkdwn.Message{Attachments: []map[string]any{above}}, r.options()), body)
}

// botSlackText is slackText for a bot's address, where blocks take the place of the text. Of an attachment's fields at
// the top level it reads only pretext and fields. otherText is what the object says in the fields of other systems.
func (r Request) botSlackText(o map[string]any, text, otherText string) string {
	blocks, _ := o["blocks"].([]any)
	if mrkdwn.Convert(mrkdwn.Message{Blocks: blocks}, mrkdwn.Options{}).Text != "" {
		text = ""
	} else if text == "" && otherText != "" && r.slackText(pick(o, "attachments"), "") == "" {
		return ""
	}
	return r.slackText(pick(o, "mrkdwn", "blocks", "attachments", "pretext", "fields"), text)
}

// options says how Slack's markup is read. At a bot's address, Markdown within it counts.
func (r Request) options() mrkdwn.Options { return mrkdwn.Options{KeepMarkdown: !r.Webhook} }

func pick(o map[string]any, names ...string) map[string]any {
	picked := map[string]any{}
	for _, name := range names {
		picked[name] = o[name]
	}
	return picked
}

// convert returns the text of a message. It names the files, which are not here, and what was not understood.
func convert(m mrkdwn.Message, options mrkdwn.Options) string {
	result := mrkdwn.Convert(m, options)
	lines := []string{result.Text}
	for _, f := range result.Files {
		name := cmp.Or(word(f, "name"), word(f, "title"), word(f, "id"))
		lines = append(lines, "[File: "+mrkdwn.Link(cmp.Or(word(f, "permalink"), word(f, "url")), name)+"]")
	}
	var unknown []string
	for _, block := range result.Blocks {
		unknown = append(unknown, block.Unknown...)
	}
	if len(unknown) > 0 {
		slices.Sort(unknown)
		lines = append(lines, mrkdwn.Literal("[Not understood: "+strings.Join(slices.Compact(unknown), ", ")+"]"))
	}
	return joinLines(lines...)
}
