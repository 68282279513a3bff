package disclosure

import (
	"strings"
	"unicode/utf8"

	"parley/internal/export/mentioned"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
)

// addMentions notes whom an event mentions, by the accounts of a state. e must have only the text that the files show.
func addMentions(names *mentioned.Names, state func() *chat.State, e *event.Envelope) {
	message, _ := event.MessageOf(e)
	if !strings.ContainsAny(message.Text, spans.AtSigns) {
		return
	}
	if imported, ok := e.Event.(*event.MessageImported); ok && imported.ByAdmin { // a replacement mentions nobody
		return
	}
	then := state()
	for _, span := range then.Spans(message.Text, message.By, e.Offset) {
		if span.Type != spans.Mention {
			continue
		}
		person := event.Principal("sip:" + span.Address)
		account, _ := then.User(person)
		_, atSign := utf8.DecodeRuneInString(span.Text)
		if name := account.Info.DisplayName; name != "" && !strings.EqualFold(name, span.Text[atSign:]) {
			names.Add(e.Offset, span.Text, person, name)
		}
	}
}
