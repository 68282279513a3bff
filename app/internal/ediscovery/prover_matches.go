package ediscovery

import (
	"context"
	"errors"
	"slices"
	"strings"

	"parley/internal/text/textkinds"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

var supervisionKinds = textkinds.Events(func(k *textkinds.Kind) bool { return k.Exported == textkinds.WithMatches })

// revealsPolicy reports whether an event is a content policy, a match or a verdict, or the record of a request about
// a policy, such as a trial or an approval.
func revealsPolicy(e *event.Envelope) bool {
	const route = "/content-policies/"
	namesPolicy := func(what string) bool { return strings.Contains(what, `content policy "`) }
	switch v := e.Event.(type) {
	case *event.AdminRead:
		return strings.HasPrefix(v.Scope().Route, route) || strings.Contains(v.Filter, "policy=")
	case *event.AdminRefused:
		return strings.Contains(v.Request, route) || namesPolicy(v.Reason)
	}
	for text := range textkinds.Of(e) {
		if text.Kind == textkinds.Reasons && namesPolicy(text.Value) {
			return true
		}
	}
	return slices.ContainsFunc(textkinds.In(e.Kind()), func(k *textkinds.Kind) bool {
		return k == textkinds.Policies || k.SeenBy == textkinds.Supervisors
	})
}

// hasMatches reports whether the rooms, people and period of a case select an event that reveals a content policy.
func (m *caseMessages) hasMatches(ctx context.Context) (bool, error) {
	found := errors.New("found")
	wanted := auditindex.All{
		auditindex.Kinds(supervisionKinds...), auditindex.People(m.People...), auditindex.Rooms(m.Rooms...),
	}
	err := m.finder.Index.Find(m.Asked().First, m.last, wanted).Skim(ctx, m.log, func(e *event.Envelope) error {
		if slices.Contains(supervisionKinds, e.Kind()) && revealsPolicy(e) && m.selects(e, nil) {
			return found
		}
		return nil
	})
	if errors.Is(err, found) {
		return true, nil
	}
	return false, err
}
