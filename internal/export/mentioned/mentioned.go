// Package mentioned has the names of the people whom the messages of an eDiscovery export mention. A stored text has
// only their accounts, as in "@u4711", and the recipient has no directory.
package mentioned

import (
	"slices"
	"strings"

	"parley/log/event"
)

// Name says whom a mention means in the messages First to Last.
type Name struct {
	Mention string          `json:"mention"` // as in the text, with the @
	Person  event.Principal `json:"person"`
	Name    string          `json:"name"` // the display name when these messages were recorded
	First   event.Offset    `json:"first"`
	Last    event.Offset    `json:"last"`
}

// Names is a list of names, ascending by First. The zero value is empty.
type Names struct {
	list      []Name
	byMention map[string][]int // indexes in list
	longest   int              // of the mentions, in bytes
}

// NamesOf returns the names of a list.
func NamesOf(list []Name) *Names {
	names := new(Names)
	for _, name := range list {
		names.append(name)
	}
	return names
}

// List returns the field of proof.json.
func (n *Names) List() []Name { return n.list }

// Add notes a mention in a message. The messages must ascend.
func (n *Names) Add(message event.Offset, mention string, person event.Principal, name string) {
	if earlier := n.byMention[mention]; len(earlier) > 0 {
		if latest := &n.list[earlier[len(earlier)-1]]; latest.Person == person && latest.Name == name {
			latest.Last = message
			return
		}
	}
	n.append(Name{Mention: mention, Person: person, Name: name, First: message, Last: message})
}

func (n *Names) append(name Name) {
	if n.byMention == nil {
		n.byMention = map[string][]int{}
	}
	n.byMention[name.Mention] = append(n.byMention[name.Mention], len(n.list))
	n.list = append(n.list, name)
	n.longest = max(n.longest, len(name.Mention))
}

// In returns the names for the text of a message, each once. n may be nil. Pages of exports show the result, so it must
// never change for the same input. That is why it does not parse the text as the web client does.
func (n *Names) In(message event.Offset, text string) (found []Name) {
	if n == nil || len(n.list) == 0 {
		return nil
	}
	for i, r := range text {
		if r != '@' && r != '＠' || i > 0 && isInWord(text[i-1]) {
			continue
		}
		if name, ok := n.longestAtStart(message, text[i:]); ok && !slices.Contains(found, name) {
			found = append(found, name)
		}
	}
	return found
}

func (n *Names) longestAtStart(message event.Offset, text string) (Name, bool) {
	for end := min(len(text), n.longest); end > 1; end-- {
		if end < len(text) && isInWord(text[end-1]) && isInWord(text[end]) {
			continue
		}
		for _, i := range n.byMention[text[:end]] {
			if name := n.list[i]; name.First <= message && message <= name.Last {
				return name, true
			}
		}
	}
	return Name{}, false
}

func isInWord(b byte) bool {
	return strings.IndexByte("0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz", b) >= 0
}
