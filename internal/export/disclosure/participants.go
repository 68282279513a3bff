package disclosure

import (
	"context"

	"parley/compliance"
	"parley/compliance/proof/contents"
	"parley/internal/export/rsmf"
	"parley/internal/past/recipients"
	"parley/log/event"
)

// startRoster prepares what the files of the format RSMF and the file recipients say about participants.
func (w *writing) startRoster(ctx context.Context) error {
	if err := w.CatchUp(ctx, w.Log, event.Offset(w.Size)); err != nil {
		return err
	}
	w.recipients.roster = rsmf.NewRoster(w.Now)
	find := func(each []event.Tenures) ([]recipients.Received, error) { return w.ReceivedByEach(ctx, w.Log, each) }
	return w.recipients.roster.FindReaders(w.Limits().People, find)
}

// participants begins the line for the present event of a cut with what only the format RSMF needs.
func (w *recipientWriter) participants(cut compliance.Cut, e *event.Envelope) contents.RecipientLine {
	line := contents.RecipientLine{Event: e.Offset}
	if w.roster == nil {
		return line
	}
	author := w.roster.Author(cut, e)
	line.Author = unlessAddress(author.ID, author.Principal)
	for _, reactor := range w.roster.Reactors(cut, e) {
		line.Reactors = append(line.Reactors, participant(reactor))
	}
	if contents.Addressed(e.Event) {
		for _, reader := range w.roster.Readers(cut, e, cut.Recipients(e)) {
			line.Readers = append(line.Readers, participant(reader))
		}
	}
	return line
}

func participant(p rsmf.Person) contents.Recipient {
	return contents.Recipient{Person: p.Principal, ID: unlessAddress(p.ID, p.Principal),
		Name: unlessAddress(p.DisplayName, p.Principal), Email: p.Email}
}

// unlessAddress returns an id or a name, or "" if the reader takes the same by default.
func unlessAddress(text string, p event.Principal) string {
	if text == p.Address() {
		return ""
	}
	return text
}
