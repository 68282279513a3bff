package mrkdwn

import (
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// deepestElement bounds the work for elements in each other, whose text is written again at each level. Deeper ones
// count as unknown.
const deepestElement = 24

// blocks reads the blocks of a message or of an attachment, and notes what became of each.
func (r *reader) blocks(blocks []any) (lines []string) {
	for _, item := range blocks {
		r.unknown = nil
		written := writeTrimmed(r.element(item))
		block, ok := item.(map[string]any)
		if !ok {
			r.noteUnknown("")
		}
		noted := Block{Type: cmp.Or(Field(block, "type"), noType), Unknown: r.unknown, Empty: len(written) == 0}
		r.result.Blocks = append(r.result.Blocks, noted)
		lines = append(lines, written...)
	}
	return lines
}

const noType = "(none)"

func (r *reader) noteUnknown(kind string) {
	kind = cmp.Or(kind, noType)
	if !slices.Contains(r.unknown, kind) {
		r.unknown = append(r.unknown, kind)
	}
}

// containers has the types that only hold other elements, and the fields of these in the order of reading.
var containers = map[string][]string{
	"divider":   nil,
	"section":   {"text", "fields", "accessory"},
	"input":     {"label", "element", "hint"},
	"alert":     {"level", "text"},
	"card":      {"title", "subtitle", "hero_image", "body", "subtext", "actions"},
	"carousel":  {"elements"},
	"container": {"title", "rich_text_title", "subtitle", "child_blocks"},
	"plan":      {"title", "tasks"},
	"task_card": {"title", "status", "details", "output", "sources"},
}

// control matches the types of Block Kit's menus and fields.
var control = regexp.MustCompile(`^(?:\w+_select|\w+_input|(?:date|time|datetime)picker|overflow|checkboxes|` +
	`radio_buttons|feedback_buttons)$`)

// element reads a block, an element of a block, or a list of them.
func (r *reader) element(value any) []run {
	r.depth++
	defer func() { r.depth-- }()
	if list, ok := value.([]any); ok && r.depth <= deepestElement {
		return r.readJoined("\n", list...)
	}
	element, ok := value.(map[string]any)
	if !ok {
		return r.wordsOfUnknown(value, nil)
	}
	element = unwrapped(element)
	kind := Field(element, "type")
	if r.depth <= deepestElement {
		if runs, ok := r.richElement(kind, element); ok {
			return runs
		}
		if runs, ok := r.layoutElement(kind, element); ok {
			return runs
		}
	}
	r.noteUnknown(kind)
	return r.wordsOfUnknown(element, nil)
}

// unwrapped returns an element that slackdump did not know, and has kept as JSON in the field Raw.
func unwrapped(element map[string]any) map[string]any {
	for {
		raw, ok := element["Raw"].(string)
		if !ok {
			return element
		}
		value, err := Decode([]byte(raw))
		inner, ok := value.(map[string]any)
		if err != nil || !ok {
			return element
		}
		element = inner
	}
}

// readJoined reads elements, with a separator between them.
func (r *reader) readJoined(separator string, items ...any) []run {
	parts := make([][]run, len(items))
	for i, item := range items {
		parts[i] = r.element(item)
	}
	return joinRuns(separator, parts...)
}

// layoutElement reads a block or an element that is no part of rich text. It returns false for an unknown type.
func (r *reader) layoutElement(kind string, e map[string]any) ([]run, bool) {
	if fields, ok := containers[kind]; ok {
		items := make([]any, len(fields))
		for i, name := range fields {
			items[i] = e[name]
		}
		return r.readJoined("\n", items...), true
	}
	switch kind {
	case "mrkdwn":
		return r.markup(Field(e, "text"), slackText), true
	case "plain_text":
		return r.literal(label(e)), true
	case "markdown":
		return asRun(Filled([]string{CloseFence(Field(e, "text"))})), true
	case "header":
		return styled(r.element(e["text"]), bold), true
	case "context", "actions", "context_actions":
		return r.readJoined(" ", List(e["elements"])...), true
	case "table", "data_table":
		return r.table(e), true
	case "image":
		r.result.Files = append(r.result.Files, Objects(e["slack_file"])...)
		return r.image(e), true
	case "video":
		title := r.link(cmp.Or(Field(e, "title_url"), Field(e, "video_url")), label(e["title"]), plain)
		about := r.readJoined("\n", e["description"], e["author_name"], e["provider_name"], e["alt_text"])
		return joinRuns("\n", title, about, r.otherAddress(e, "video_url", "title_url")), true
	case "file":
		if file := Objects(e["file"]); file != nil {
			r.result.Files = append(r.result.Files, file...)
			return nil, true
		}
		return r.literal("[File: " + cmp.Or(Field(e, "external_id"), Field(e, "file_id")) + "]"), true
	case "call":
		call := objectAt(e, "call", "v1")
		return r.link(Field(call, "join_url"), cmp.Or(Field(call, "name"), "Call"), plain), true
	case "button", "workflow_button", "icon_button":
		return r.button(Field(e, "url"), label(e["text"])), true
	}
	if control.MatchString(kind) {
		return r.control(e), true
	}
	return nil, false
}

// objectAt returns the object at a path of fields, or nil.
func objectAt(object map[string]any, path ...string) map[string]any {
	for _, name := range path {
		object, _ = object[name].(map[string]any)
	}
	return object
}

// label returns the words of a plain_text object, or of a string in its place.
func label(value any) string {
	object, ok := value.(map[string]any)
	if ok {
		value = object["text"]
	}
	if object["emoji"] == false {
		return Unescape(valueText(value))
	}
	return withEmojis(Unescape(valueText(value)))
}

// otherAddress returns the address in a field, if the link shows a different one from a preferred field.
func (r *reader) otherAddress(e map[string]any, name, preferred string) []run {
	if Field(e, preferred) == "" || Field(e, preferred) == Field(e, name) {
		return nil
	}
	return r.link(Field(e, name), "", plain)
}

func (r *reader) image(e map[string]any) []run {
	title, description := label(e["title"]), Field(e, "alt_text")
	if title == description {
		title = ""
	}
	return joinRuns("\n", r.literal(title), r.link(Field(e, "image_url"), description, plain))
}

// table returns a line for each row. Empty cells are kept, so that the others stay in their columns.
func (r *reader) table(e map[string]any) []run {
	lines := [][]run{r.element(e["caption"])}
	for _, row := range List(e["rows"]) {
		var line []run
		for i, cell := range List(row) {
			if i > 0 {
				line = append(line, run{text: " | "})
			}
			line = append(line, r.element(cell)...)
		}
		lines = append(lines, line)
	}
	return joinRuns("\n", lines...)
}

// button returns a link, or the label in brackets for a button that only works in Slack.
func (r *reader) button(url, text string) []run {
	if url == "" && text != "" {
		return r.literal("[" + text + "]")
	}
	return r.link(url, text, plain)
}

// control returns the words of a menu or a field: its placeholder, its value and its options.
func (r *reader) control(e map[string]any) []run {
	parts := [][]run{r.readJoined(" ", e["placeholder"], e["initial_value"], e["initial_date"], e["initial_time"])}
	if at := Field(e, "initial_date_time"); at != "" {
		parts = append(parts, r.literal(date(at, "", "")))
	}
	options := slices.Concat(Objects(e["positive_button"]), Objects(e["negative_button"]), Objects(e["options"]))
	for _, group := range Objects(e["option_groups"]) {
		options = append(options, map[string]any{"text": group["label"]})
		options = append(options, Objects(group["options"])...)
	}
	chosen := map[string]bool{}
	for _, option := range slices.Concat(Objects(e["initial_option"]), Objects(e["initial_options"])) {
		chosen[label(option["text"])] = true
	}
	for _, option := range options {
		text := label(option["text"])
		if chosen[text] {
			text = "✓ " + text
		}
		parts = append(parts, r.button(Field(option, "url"), text), r.element(option["description"]))
	}
	return joinRuns(" ", parts...)
}

// technical matches the names of fields that hold nothing to read.
var technical = regexp.MustCompile(`^(?:type|style|id|ts|\w+_(?:id|ts|width|height|bytes))$`)

// wordsOfUnknown appends the texts and numbers of an unknown element. Known elements in it are read as usual.
func (r *reader) wordsOfUnknown(value any, runs []run) []run {
	var part []run
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			runs = r.wordsOrElement(item, runs)
		}
	case map[string]any:
		names := slices.Sorted(maps.Keys(v))
		slices.SortStableFunc(names, func(a, b string) int { return readingOrder(a) - readingOrder(b) })
		for _, name := range slices.DeleteFunc(names, technical.MatchString) {
			runs = r.wordsOrElement(v[name], runs)
		}
	case string, json.Number:
		part = r.literal(valueText(v))
	}
	return appendLine(runs, part)
}

func (r *reader) wordsOrElement(value any, runs []run) []run {
	if object, ok := value.(map[string]any); ok && object["type"] != nil && r.depth <= deepestElement {
		return appendLine(runs, r.element(object))
	}
	return r.wordsOfUnknown(value, runs)
}

func appendLine(runs, line []run) []run {
	if len(runs) > 0 && !blank(line) {
		runs = append(runs, lineBreak)
	}
	return append(runs, line...)
}

// readingOrder puts titles before texts, and these before the other fields.
func readingOrder(name string) int {
	switch {
	case strings.HasSuffix(name, "title") || name == "name" || name == "label":
		return 0
	case name == "text":
		return 1
	}
	return 2
}
