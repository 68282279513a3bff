// Package asread gives the text of a message as its readers saw it. Searches, content policies, the filters of removals
// and the test for quotations all get it from Message.Parts, and differ only in the kinds of parts that they ask for.
package asread

import (
	"cmp"
	"slices"

	"parley/internal/text/rtf"
	"parley/log/event"
)

// Message is what a version of a message has to read.
type Message struct {
	Title, Text, RTF string
	Links            []event.Link
	Named            string // Text from WithNames; empty: the names of the mentioned people are not known
}

// Of returns what the message of an event has to read.
func Of(m *event.ChatMessage) Message {
	return Message{Title: m.Title, Text: m.Text, RTF: m.RTF, Links: m.Links}
}

// Kind says what a Part is. Several kinds can be combined with |.
type Kind uint

// The kinds, in the order in which a message has its parts. The last three are further readings of the same words.
const (
	Title    Kind = 1 << iota
	Body          // as it is stored, with markup and accounts
	FileName      // the address of a file is a random id, so it is no part
	Link          // the label or the address of a link that is no file
	RichText      // all words of the RTF form, also the hidden ones
	Named         // the body with the names of the mentioned people, if that differs
	Shown         // the body without markup, if the markup has words, as the address of a label has
	Copied        // what else a copy of the screen can have: the hosts of links, the title first, or the RTF form
)

// Written are the parts that are stored. The filter of a removal looks only at these, so it selects the same messages
// in all releases. Content policies add Named; their terms see through markup, so a post needs no parsing for Shown.
const Written = Title | Body | FileName | Link | RichText

// Part is one text of a message.
type Part struct {
	Kind Kind
	Text string // may be empty
}

// Parts returns the parts of some kinds. Those of other kinds cost nothing.
func (m Message) Parts(kinds Kind) []Part {
	parts := make([]Part, 0, 3+len(m.Links))
	add := func(kind Kind, text string) {
		if kinds&kind != 0 {
			parts = append(parts, Part{kind, text})
		}
	}
	add(Title, m.Title)
	add(Body, m.Text)
	for _, link := range m.Links {
		if link.Kind == event.LinkFile {
			add(FileName, link.Name)
		}
	}
	for _, link := range m.Links {
		if link.Kind != event.LinkFile {
			add(Link, link.Name)
			add(Link, link.URI)
		}
	}
	if kinds&RichText != 0 && m.RTF != "" {
		add(RichText, rtf.Words(m.RTF))
	}
	body := cmp.Or(m.Named, m.Text)
	if body != m.Text {
		add(Named, body)
	}
	if kinds&(Shown|Copied) == 0 {
		return parts
	}
	shown, withHosts := draw(body, m.Links)
	if shown != body {
		add(Shown, shown)
	}
	if kinds&Copied == 0 {
		return parts
	}
	if withHosts != shown {
		add(Copied, withHosts)
	}
	bodies := slices.Compact([]string{shown, withHosts})
	if m.RTF != "" {
		bodies = append(bodies, rtf.Shown(m.RTF))
		add(Copied, bodies[len(bodies)-1])
	}
	if m.Title != "" {
		for _, text := range bodies {
			add(Copied, m.Title+"\n"+text)
		}
	}
	return parts
}

// Texts returns the texts of Parts.
func (m Message) Texts(kinds Kind) []string {
	parts := m.Parts(kinds)
	texts := make([]string, len(parts))
	for i := range parts {
		texts[i] = parts[i].Text
	}
	return texts
}
