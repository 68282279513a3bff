// Package mrkdwn turns a message of Slack, with its markup, blocks and attachments, into the text of a message here.
// Package spans finds the same styles, code, links and mentions in that text as Slack shows.
//
// Reading (markup.go, richtext.go, blocks.go, attachments.go) yields runs, and writing (write.go) makes text of them.
package mrkdwn

import (
	"slices"
	"strings"
)

// Names returns the name for a reference with its mark: for "@U024BE7LH" an address, or the part before its @, and for
// "#C024BE7LR" the name of a room. It returns "" if it does not know one; then the label in the markup counts, or else
// the id.
type Names func(reference string) string

// Message is the content of a message of Slack. Blocks and Attachments are as Decode returns them.
type Message struct {
	Text        string
	Plain       bool // "mrkdwn": false, so the marks in Text are ordinary characters
	Blocks      []any
	Attachments []map[string]any
}

// Options say where a message comes from. The zero value is right for a webhook.
type Options struct {
	// Names is called once for each reference. It may be nil.
	Names Names
	// Mentions reports whether @name would mention somebody here. Where Slack shows such a name as plain text, it
	// becomes code. If Mentions is nil, every name does.
	Mentions func(name string) bool
	// Exported means that Slack has processed the message, and has made <http://a.test|a.test> of a typed a.test.
	// An attachment's mrkdwn_in is then ignored.
	Exported bool
	// KeepMarkdown is for senders that may rely on parley's markup within Slack's: [label](address),
	// ~~struck~~, __bold__ and "- 5" keep their meaning, and an attachment's mrkdwn_in is ignored.
	KeepMarkdown bool
}

// Result is a converted message.
type Result struct {
	Text   string
	Blocks []Block          // all blocks of the message and of its attachments
	Files  []map[string]any // the files of attachments and blocks, which Text does not name
}

// Block says what became of a block.
type Block struct {
	Type    string
	Unknown []string // the types of the block and of its elements that are not known. Their words are kept
	Empty   bool     // it has nothing to read, like a divider
}

// Convert returns the text of a message: its blocks, what only its text says, and its attachments.
func Convert(m Message, o Options) Result {
	r := reader{Options: o}
	kind := slackText
	if m.Plain {
		kind = plain
	}
	lines := r.textAndBlocks(r.markup(m.Text, kind), m.Blocks)
	for _, attachment := range m.Attachments {
		lines = append(lines, r.attachment(attachment)...)
	}
	r.result.Text = strings.Join(lines, "\n")
	return r.result
}

// Text converts exported markup that has no blocks, such as a topic. names may be nil.
func Text(markup string, names Names) string {
	return Convert(Message{Text: markup}, Options{Names: names, Exported: true}).Text
}

// Literal returns a text that is shown as it is. Messages have no escapes, so what would be read as markup or as a
// mention becomes code.
func Literal(text string) string { return literal(text, 0) }

// Strong is Literal in bold.
func Strong(text string) string { return literal(text, bold) }

func literal(text string, s style) string {
	var r reader
	return strings.Join(write(styled(r.literal(text), s)), "\n")
}

// Link returns a link with a label that is shown as it is. Either may be empty.
func Link(url, label string) string {
	var r reader
	return strings.Join(write(r.link(url, label, plain)), "\n")
}

// reader reads one message.
type reader struct {
	Options
	result  Result
	names   map[string]string // the answers of Names
	labels  map[string]string // of the references in the text. Blocks have only their ids
	unknown []string          // the unknown types in the current block
	depth   int               // of the current element in its block
	margins int               // the bytes that quotations and lists have put before lines
}

// Objects returns the objects in a JSON array, or the value itself if it is an object.
func Objects(value any) (all []map[string]any) {
	for _, item := range List(value) {
		if object, ok := item.(map[string]any); ok {
			all = append(all, object)
		}
	}
	return all
}

// List returns the items of a JSON array. Another value is a list of one item, and null is an empty list.
func List(value any) []any {
	if list, ok := value.([]any); ok || value == nil {
		return list
	}
	return []any{value}
}

// Filled removes the empty lines from a list.
func Filled(lines []string) []string {
	return slices.DeleteFunc(lines, func(s string) bool { return strings.TrimSpace(s) == "" })
}
