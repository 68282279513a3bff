package mrkdwn

import (
	"strings"

	"parley/internal/text/spans"
)

// Markdown builds a message from text that has parley's markup, and from code.
type Markdown struct{ runs []run }

// Text adds a text whose marks count.
func (m *Markdown) Text(text string) { m.runs = append(m.runs, run{kind: verbatim, text: text}) }

// Code adds code in a line. Code of several lines becomes a block.
func (m *Markdown) Code(content string) {
	if strings.Contains(content, "\n") {
		m.CodeBlock(content)
		return
	}
	m.runs = append(m.runs, run{kind: code, text: content})
}

// CodeBlock adds a block of code.
func (m *Markdown) CodeBlock(content string) {
	m.runs = append(m.runs, run{kind: codeBlock, text: content})
}

// String returns the message, without empty lines at its ends.
func (m *Markdown) String() string { return CloseFence(strings.Join(writeTrimmed(m.runs), "\n")) }

// CloseFence ends a block of code that a text leaves open. Otherwise the next block's opening fence would end it, and
// that block's code would be read as text.
func CloseFence(text string) string {
	all := spans.Parse(text+"\nnext line", nil)
	if len(all) == 0 || all[len(all)-1].Type != spans.Close {
		return text
	}
	var opening string
	for _, s := range all {
		if s.Type == spans.Open {
			opening = strings.TrimSpace(s.Text)
		}
	}
	language := strings.TrimLeft(opening, "`~")
	return strings.TrimSuffix(text, "\n") + "\n" + strings.TrimSuffix(opening, language)
}
