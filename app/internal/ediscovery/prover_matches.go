package ediscovery

import (
	"context"
	"errors"
	"slices"

	"parley/internal/text/textkinds"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

var supervisionKinds = textkinds.Events(func(k *textkinds.Kind) bool { return k.SeenBy == textkinds.Supervisors })

// hasMatches reports whether the rooms, people and period of a case select a content policy, a match or a verdict.
func (m *caseMessages) hasMatches(ctx context.Context) (bool, error) {
	found := errors.New("found")
	wanted := auditindex.All{
		auditindex.Kinds(supervisionKinds...), auditindex.People(m.People...), auditindex.Rooms(m.Rooms...),
	}
	err := m.finder.Index.Find(m.Asked().First, m.last, wanted).Skim(ctx, m.log, func(e *event.Envelope) error {
		if slices.Contains(supervisionKinds, e.Kind()) && m.selects(e, nil) {
			return found
		}
		return nil
	})
	if errors.Is(err, found) {
		return true, nil
	}
	return false, err
}
