package asread

import (
	"cmp"
	"strings"

	"parley/internal/text/spans"
	"parley/log/event"
)

// Pool is what this package needs of the room state.
type Pool interface {
	// Spans parses a text that an author posted at an event.
	Spans(text string, by event.Principal, at event.Offset) []spans.Span
	// Author returns the present address and name of the person who had an address at a time.
	Author(address event.Principal, at event.Time) (now event.Principal, name string)
}

// WithNames returns a stored text with the names of the mentioned people: "@Judy Jones" for "@jjones". Somebody without
// a name stays an account.
func WithNames(pool Pool, stored string, by event.Principal, offset event.Offset, at event.Time) string {
	if !strings.ContainsAny(stored, spans.AtSigns) {
		return stored
	}
	all := pool.Spans(stored, by, offset)
	if all == nil {
		return stored
	}
	var text strings.Builder
	for _, span := range Spans(pool, all, at) {
		if span.Type == spans.Mention && span.Name != span.Address {
			span.Text = "@" + span.Name
		}
		text.WriteString(span.Text)
	}
	return text.String()
}

// Spans gives each mention in a message of some time the present address and name of its person. The address stands
// for a missing name. It changes all.
func Spans(pool Pool, all []spans.Span, at event.Time) []spans.Span {
	for i := range all {
		if span := &all[i]; span.Type == spans.Mention {
			now, name := pool.Author(event.Principal("sip:"+span.Address), at)
			span.Address, span.Name = now.Address(), cmp.Or(name, now.Address())
		}
	}
	return spans.WithWholeNames(all)
}
