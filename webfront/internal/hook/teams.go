package hook

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"parley/internal/text/mrkdwn"
)

// isCard reports whether an object names its type as a card for Teams, or has such cards as attachments.
func isCard(o map[string]any) bool {
	return isAdaptiveCard(o) || strings.EqualFold(word(o, "@type"), "MessageCard") ||
		slices.ContainsFunc(objects(o["attachments"]), isCardAttachment)
}

func isAdaptiveCard(o map[string]any) bool {
	return o["type"] == "AdaptiveCard" && (o["body"] != nil || o["actions"] != nil)
}

// teamsText returns the text of a card for Teams, or of a message with such cards. Slack's blocks and attachments
// beside a card are read too.
func (r Request) teamsText(o map[string]any) string {
	var lines []string
	switch {
	case isAdaptiveCard(o):
		card := pick(o, "body", "actions", "selectAction", "fallbackText")
		lines = append(lines, markdown(word(o, "text")), adaptive(card, 0))
	case slices.ContainsFunc(objects(o["attachments"]), isCardAttachment): // the summary would repeat the cards
		lines = append(lines, messageCard(pick(o, "title", "text", "sections", "potentialAction")))
	default:
		lines = append(lines, messageCard(o))
	}
	lines = append(lines, r.slackText(pick(o, "blocks"), ""))
	for _, attachment := range objects(o["attachments"]) {
		content, _ := attachment["content"].(map[string]any)
		switch kind := strings.ToLower(word(attachment, "contentType")); {
		case strings.HasSuffix(kind, ".adaptive"):
			lines = append(lines, adaptive(content, 0))
		case strings.HasSuffix(kind, ".o365connector"), strings.HasSuffix(kind, ".hero"),
			strings.HasSuffix(kind, ".thumbnail"):
			lines = append(lines, messageCard(content))
		case kind == "" && attachment["content"] == nil:
			lines = append(lines, convert(mrkdwn.Message{Attachments: []map[string]any{attachment}}, r.options()))
		default:
			lines = append(lines, unknownElement(kind, pick(attachment, "name", "content", "contentUrl")))
		}
	}
	return cmp.Or(joinLines(lines...), mrkdwn.Literal(word(o, "summary")))
}

func isCardAttachment(attachment map[string]any) bool {
	return strings.HasPrefix(strings.ToLower(word(attachment, "contentType")), "application/vnd.microsoft.")
}

func hasSections(o map[string]any) bool {
	return len(objects(o["potentialAction"])) > 0 || slices.ContainsFunc(objects(o["sections"]), isSection)
}

func isSection(o map[string]any) bool {
	return o["facts"] != nil || o["activityTitle"] != nil || o["activityText"] != nil
}

// messageCard returns the text of a MessageCard. Teams shows its summary only in notifications.
func messageCard(card map[string]any) string {
	lines := []string{mrkdwn.Strong(mrkdwn.Field(card, "title")), markdown(mrkdwn.Field(card, "subtitle"))}
	lines = append(lines, markdown(mrkdwn.Field(card, "text")), images(card["images"]))
	for _, section := range objects(card["sections"]) {
		read, title := markdown, mrkdwn.Field(section, "title")
		if section["markdown"] == false || section["markdown"] == "false" {
			read = mrkdwn.Literal
			lines = append(lines, mrkdwn.Strong(title))
		} else {
			lines = append(lines, strong(markdown(title)))
		}
		for _, name := range []string{"activityTitle", "activitySubtitle", "activityText", "text"} {
			lines = append(lines, read(mrkdwn.Field(section, name)))
		}
		lines = append(lines, facts(section["facts"], read), images(section["heroImage"]), images(section["images"]),
			actions(section["potentialAction"]))
	}
	if mrkdwn.Field(card, "title") == "" && mrkdwn.Field(card, "text") == "" {
		if summary := word(card, "summary"); !strings.Contains(joinLines(lines...), summary) {
			lines[0] = mrkdwn.Strong(summary)
		}
	}
	return joinLines(append(lines, actions(card["potentialAction"]), actions(card["buttons"]))...)
}

// facts returns a line for each fact, whose name and value read converts.
func facts(list any, read func(string) string) string {
	var lines []string
	for _, fact := range objects(list) {
		name := strings.TrimRight(cmp.Or(mrkdwn.Field(fact, "name"), mrkdwn.Field(fact, "title")), ": ")
		parts := mrkdwn.Filled([]string{read(name), read(mrkdwn.Field(fact, "value"))})
		lines = append(lines, joinInLine(parts, ": "))
	}
	return joinLines(lines...)
}

// joinInLine joins texts. If one has a block of code, whose fences need lines of their own, each text gets a line.
func joinInLine(texts []string, separator string) string {
	if slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(text, "```") }) {
		return joinLines(texts...)
	}
	return strings.Join(texts, separator)
}

// images returns links to pictures. One that is embedded leaves only its description.
func images(list any) string {
	var lines []string
	for _, image := range mrkdwn.Objects(list) {
		url := cmp.Or(word(image, "image"), word(image, "url"))
		label := cmp.Or(word(image, "title"), word(image, "altText"), word(image, "alt"))
		if strings.HasPrefix(url, "data:") {
			url, label = "", "["+cmp.Or(label, "Picture")+"]"
		}
		lines = append(lines, mrkdwn.Link(url, label))
	}
	return joinLines(lines...)
}

// actions returns the buttons of a MessageCard: a link for one that opens a page, and else its name in brackets.
func actions(list any) string {
	var lines []string
	for _, action := range objects(list) {
		var url string
		switch kind := strings.ToLower(cmp.Or(word(action, "@type"), word(action, "type"))); {
		case kind == "openurl":
			url = word(action, "value")
		case kind == "viewaction" && len(mrkdwn.List(action["target"])) > 0:
			url, _ = mrkdwn.List(action["target"])[0].(string)
		}
		for _, target := range objects(action["targets"]) {
			if url == "" || target["os"] == "default" {
				url = word(target, "uri")
			}
		}
		lines = append(lines, button(url, cmp.Or(word(action, "name"), word(action, "title"))))
	}
	return joinLines(lines...)
}

func button(url, label string) string {
	if url == "" && label != "" {
		label = "[" + label + "]"
	}
	return mrkdwn.Link(url, label)
}

// deepestCard bounds the work for elements in each other. Deeper ones count as unknown.
const deepestCard = 32

// adaptive returns the text of an Adaptive Card, of one of its elements, or of a list of them.
func adaptive(value any, depth int) string {
	var lines []string
	for _, e := range mrkdwn.Objects(value) {
		lines = append(lines, adaptiveElement(e, depth), adaptive(e["selectAction"], depth+1))
	}
	return joinLines(lines...)
}

func adaptiveElement(e map[string]any, depth int) string {
	kind := word(e, "type")
	if depth > deepestCard {
		return unknownElement(kind, pick(e, "text", "body", "items", "columns", "rows", "card"))
	}
	inner := func(name string) string { return adaptive(e[name], depth+1) }
	switch kind {
	case "AdaptiveCard", "Container", "ColumnSet", "Column", "ActionSet", "TableCell", "":
		text := joinLines(inner("body"), inner("items"), inner("columns"), inner("actions"))
		return cmp.Or(text, mrkdwn.Literal(cmp.Or(word(e, "fallbackText"), word(e, "text"))))
	case "TextBlock":
		text := markdown(dateFunction.ReplaceAllString(mrkdwn.Field(e, "text"), "$1"))
		if strings.EqualFold(word(e, "weight"), "bolder") || strings.EqualFold(word(e, "style"), "heading") {
			return strong(text)
		}
		return text
	case "RichTextBlock":
		return textRuns(mrkdwn.List(e["inlines"]))
	case "CodeBlock":
		return mrkdwn.CodeBlock(word(e, "codeSnippet"))
	case "FactSet":
		return facts(e["facts"], markdown)
	case "Image":
		return images(e)
	case "ImageSet":
		return images(e["images"])
	case "Media":
		return joinLines(mrkdwn.Literal(word(e, "altText")), images(e["sources"]))
	case "Table":
		var rows []string
		for _, row := range objects(e["rows"]) {
			var cells []string
			for _, cell := range objects(row["cells"]) {
				cells = append(cells, adaptive(cell, depth+1))
			}
			rows = append(rows, joinInLine(cells, " | "))
		}
		return joinLines(rows...)
	case "Action.OpenUrl":
		return button(word(e, "url"), word(e, "title"))
	case "Action.ShowCard", "Action.Submit", "Action.Execute", "Action.ToggleVisibility":
		return joinLines(button("", word(e, "title")), inner("card"))
	}
	words := maps.Clone(e)
	delete(words, "selectAction") // the caller reads it
	return unknownElement(kind, words)
}

// dateFunction matches a time that Teams would show in the reader's time zone.
var dateFunction = regexp.MustCompile(`\{\{(?:DATE|TIME)\(([^,)]+)[^)]*\)\}\}`)

// textRuns returns the text of a RichTextBlock, which has the same styles as Slack's rich text.
func textRuns(inlines []any) string {
	var elements []any
	for _, inline := range inlines {
		run, ok := inline.(map[string]any)
		if !ok {
			run = map[string]any{"text": inline}
		}
		action, _ := run["selectAction"].(map[string]any)
		elements = append(elements, map[string]any{
			"type": "link", "url": action["url"], "text": dateFunction.ReplaceAllString(word(run, "text"), "$1"),
			"style": map[string]any{
				"bold":   strings.EqualFold(word(run, "weight"), "bolder"),
				"italic": run["italic"],
				"strike": run["strikethrough"],
			},
		})
	}
	section := map[string]any{"type": "rich_text_section", "elements": elements}
	return convert(mrkdwn.Message{Blocks: []any{section}}, mrkdwn.Options{})
}

// unknownElement returns the words of an element, and says that its type was not understood.
func unknownElement(kind string, fields map[string]any) string {
	block := map[string]any{"type": "Teams " + kind, "content": withoutTypes(fields)}
	return convert(mrkdwn.Message{Blocks: []any{block}}, mrkdwn.Options{})
}

// withoutTypes removes the field "type" at all levels, so that no element is taken for one of Slack's.
func withoutTypes(value any) any {
	switch v := value.(type) {
	case map[string]any:
		delete(v, "type")
		for _, inner := range v {
			withoutTypes(inner)
		}
	case []any:
		for _, inner := range v {
			withoutTypes(inner)
		}
	}
	return value
}
