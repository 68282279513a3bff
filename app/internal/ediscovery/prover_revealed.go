package ediscovery

import (
	"context"
	"slices"

	"parley/internal/export/disclosure"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// revealedKinds returns the kinds of the selected events that only the format of 0.7 would leave out or seal. The
// error is disclosure.ErrNeedsFormat07 if the export must not have one of them.
func (m *caseMessages) revealedKinds(ctx context.Context) (kinds []string, err error) {
	omission := disclosure.OmissionOf(m.Case)
	if len(omission.Concerns()) == 0 {
		return nil, nil
	}
	wanted := auditindex.All{
		auditindex.Kinds(omission.Concerns()...), auditindex.People(m.People...), auditindex.Rooms(m.Rooms...),
	}
	err = m.finder.Index.Find(m.Asked().First, m.last, wanted).Skim(ctx, m.log, func(e *event.Envelope) error {
		if !m.selects(e, nil) || slices.Contains(m.Withheld, e.Room) || slices.Contains(kinds, e.Kind().String()) {
			return nil
		}
		if disclosure.IsReadingInShownRoom(m.Case, e) {
			return nil
		}
		if shown := *e; omission.Omits(e) || omission.Seal(&shown) {
			kinds = append(kinds, e.Kind().String())
		}
		return disclosure.CheckEarlierFormat(m.Case, omission, e)
	})
	slices.Sort(kinds)
	return kinds, err
}
