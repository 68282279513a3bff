package spans

import (
	"slices"
	"strings"
	"unicode"
)

// Rooms looks up what stands after a #. id is empty if no room has this name, or if the readers must not learn of it.
type Rooms func(typed string) (id, name string)

// What is tried as the name of a room.
const (
	roomBytes = 256
	roomEnds  = 8  // places where it may end, such as blanks
	mostRooms = 50 // signs # in a text
)

// WithRooms returns the spans of a text, with the rooms that it names. The longest name counts.
func WithRooms(text string, all []Span, rooms Rooms) []Span {
	if !strings.Contains(text, "#") {
		return all
	}
	parts := all
	if all == nil {
		parts = []Span{{Type: Text, Text: text}}
	}
	c, end, tries, some := &cutter{text: text}, 0, 0, false
	for _, s := range parts {
		end += len(s.Text)
		for i := c.at; s.Type == Text && i < end-1 && tries < mostRooms; i++ {
			if text[i] != '#' || inWord(last(text[:i])) || strings.ContainsRune("#&/", last(text[:i])) || slices.ContainsFunc(c.styles, literal) {
				continue
			}
			tries++
			if n, found := room(text[i+1:end], rooms); n > 0 {
				c.cut(i, Span{Type: Text})
				c.cut(i+1+n, found)
				i, some = i+n, true
			}
		}
		c.cut(end, s)
	}
	if !some {
		return all
	}
	return c.all
}

// room returns the room whose name a text begins with, and the length of that name.
func room(text string, rooms Rooms) (n int, found Span) {
	text, _, _ = strings.Cut(text[:min(len(text), roomBytes+1)], "\n")
	tries, was := 0, rune(0)
	for i, r := range text + " " {
		if i == 0 && unicode.IsSpace(r) || i > roomBytes || tries == roomEnds {
			break
		}
		goesOn := inWord(r) && inWord(was) || unicode.IsMark(r) || (r == '-' || r == '_') && inWord(first(text[min(len(text), i+1):]))
		if i > 0 && !goesOn && !unicode.IsSpace(was) {
			if !joined(r) { // there every character can be the last one
				tries++
			}
			if id, name := rooms(text[:i]); id != "" {
				n, found = i, Span{Type: Room, Address: id, Name: name}
			}
		}
		was = r
	}
	return n, found
}
