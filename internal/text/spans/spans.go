// Package spans cuts the text of a message into plain text, markup, links and mentions. The list of mentions, the notices and the page all
// use its result, so what is drawn as a mention is who is told. Its time is linear in the text.
//
// The list of mentions stores results: increase its version when a text comes to mention somebody else.
package spans

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"parley/log/event"
)

// Span is a part of a text. The texts of all spans, joined, are that text. A client shows a type that it does not know as text.
// If URL leads to a message that was imported, Address is its room and Name its time.
type Span struct {
	Type    string `json:"type"`
	Text    string `json:"text"`
	URL     string `json:"url,omitempty"`     // of a link or its label: http, https, mailto or sip
	Address string `json:"address,omitempty"` // of the user or group that is mentioned; the id of a room
	Name    string `json:"name,omitempty"`    // of that user or room today, or what a text with entities reads as
	Style   string `json:"style,omitempty"`   // of what an Open begins
}

// Types of spans.
const (
	Text    = "text"
	Link    = "link"
	Mention = "mention"
	Group   = "group" // a mention of a group, or of Here
	Room    = "room"
	Open    = "open"   // the spans up to the matching Close have a style. The texts of both are markup, and may be empty
	Close   = "close"  // ends the last Open that has not ended
	Markup  = "markup" // what a client that draws styles leaves out
	Cell    = "cell"   // begins a cell of a Table. Its text is the bar, so a client without tables shows them as typed
	Row     = "row"    // ends a row of a Table. The text of the first one includes the delimiter row
)

// Styles. The first five are within a line.
const (
	Emphasis = "emphasis"
	Strong   = "strong"
	Struck   = "struck"
	Code     = "code"
	Label    = "label" // of the Link that follows its Close
	Block    = "block" // of code. The text of its Open may end with a language
	Quote    = "quote"
	Bullets  = "bullets"
	Numbers  = "numbers"
	Item     = "item" // of Bullets or Numbers. The text of its Open is the bullet or number
	Table    = "table"
)

// Here stands for all people of a room.
const Here event.Principal = "here"

// MaxMentions is how many people and groups one message can mention. Further names are text.
const MaxMentions = 50

const (
	mostSpans = 4000 // a text whose markup would give more is taken as having none
)

// place is a span by its position in the text.
type place struct {
	from, to int
	Span
}

// Parse returns the spans of a text, nil if it is all plain. Without accounts it finds no mentions.
func Parse(text string, accounts Accounts) []Span { return parse(text, accounts, ends) }

// ParseStored is Parse for the message of an event. format08At is the event with which the pool reached format 0.8, or
// 0. Earlier messages keep their mentions, which in Chinese, Japanese and Thai could end before any word.
func ParseStored(text string, accounts Accounts, at, format08At event.Offset) []Span {
	if format08At == 0 || at < format08At {
		return parse(text, accounts, mayEnd)
	}
	return Parse(text, accounts)
}

func parse(text string, accounts Accounts, ends endRule) []Span {
	found := scan(text, accounts, ends)
	if all, ok := guarded(text, found); ok {
		return all
	}
	return (&cutter{text: text, places: found}).finish()
}

// Flat is Parse for a text without markup: it finds only links to web pages, and mentions.
func Flat(text string, accounts Accounts) []Span {
	return (&cutter{text: text, places: scan(text, accounts, ends)}).finish()
}

// scan finds the links and mentions, whatever markup is around them.
func scan(text string, accounts Accounts, ends endRule) (found []place) {
	plain := 0 // where the text after the last one begins
	for i := 0; i < len(text); {
		var s Span
		r, size := utf8.DecodeRuneInString(text[i:])
		if !isAt(r) {
			s = link(text[:i], text[i:])
		} else if accounts != nil && opens(text[plain:i], len(found) > 0) {
			if n, who := name(text[i+size:], accounts, ends); who != "" {
				s = Span{Type: Mention, Text: text[i : i+size+n], Address: who.Address()}
				if _, group := who.Group(); group || who == Here {
					s.Type = Group
				}
			}
		}
		if s.Text == "" {
			i += size
			continue
		}
		plain = i + len(s.Text)
		found, i = append(found, place{i, plain, s}), plain
	}
	return found
}

// cutter cuts a text from its beginning to its end, so no character can get lost.
type cutter struct {
	text   string
	places []place // within lines, sorted; those that are not reached yet
	at     int     // how much is cut
	all    []Span
	styles []string // that are open
	named  []string
}

// cut makes a span of the text up to a position.
func (c *cutter) cut(to int, s Span) {
	from, n := c.at, len(c.all)
	switch c.at = max(from, to); s.Type {
	case Open:
		c.styles = append(c.styles, s.Style)
	case Close:
		c.styles = c.styles[:len(c.styles)-1]
	case Text, Markup:
		if from == c.at {
			return
		}
		if n > 0 && c.all[n-1].Type == s.Type {
			from, c.all = from-len(c.all[n-1].Text), c.all[:n-1]
		}
	}
	s.Text = c.text[from:c.at]
	c.all = append(c.all, s)
}

// words cuts the text up to a position, with the places in it.
func (c *cutter) words(to int) {
	for ; len(c.places) > 0 && c.places[0].to <= to; c.places = c.places[1:] {
		if p := c.places[0]; p.from >= c.at && c.counts(&p.Span) {
			c.cut(p.from, Span{Type: Text})
			c.cut(p.to, p.Span)
		}
	}
	c.cut(to, Span{Type: Text})
}

// counts reports whether a span that was found is one at this point of the text.
func (c *cutter) counts(s *Span) bool {
	switch {
	case s.Type == Open || s.Type == Close || s.Type == Markup && s.Text == escape:
	case slices.ContainsFunc(c.styles, literal):
		return false
	case s.Address != "" && !slices.Contains(c.named, s.Address):
		if len(c.named) == MaxMentions {
			return false
		}
		c.named = append(c.named, s.Address)
	}
	return true
}

// literal reports whether the text in a style has no links and mentions.
func literal(style string) bool { return style == Code || style == Block || style == Label }

func (c *cutter) finish() []Span {
	if len(c.all)+len(c.places) == 0 {
		return nil
	}
	if c.words(len(c.text)); len(c.all) == 1 && c.all[0].Type == Text {
		return nil
	}
	return c.all
}

// Plain returns a text without its markup, and without the addresses of labels.
func Plain(text string) string {
	all := Parse(text, nil)
	if all == nil {
		return text
	}
	var out strings.Builder
	for i, s := range all {
		shown := s.Type == Text || s.Type == Cell || s.Type == Row
		if shown || s.Type == Link && !FollowsLabel(all, i) {
			out.WriteString(s.Text)
		}
	}
	return out.String()
}

// FollowsLabel reports whether the span at an index is the address of the label before it.
func FollowsLabel(all []Span, i int) bool {
	return all[i].Type == Link && i > 0 && all[i-1].Type == Close && (all[i-1].Text == "](" || all[i].Text == "")
}

// Mentioned returns the users whom spans mention by name, sorted.
func Mentioned(all []Span) []event.Principal { return principals(all, Mention, "sip:") }

// Groups returns the groups that spans mention, and Here, sorted.
func Groups(all []Span) []event.Principal { return principals(all, Group, "") }

func principals(all []Span, kind, scheme string) (list []event.Principal) {
	for _, s := range all {
		if s.Type == kind {
			list = append(list, event.Principal(scheme+s.Address))
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// unspaced reports whether a letter is of a script that has no spaces between words.
func unspaced(r rune) bool {
	return r == 'ー' || unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar, unicode.Tibetan)
}

func alphanumeric(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

func first(s string) rune {
	r, _ := utf8.DecodeRuneInString(s)
	return r
}

// last returns the last character, without its combining marks.
func last(s string) rune {
	r, _ := utf8.DecodeLastRuneInString(strings.TrimRightFunc(s, unicode.IsMark))
	return r
}
