package ediscovery

import (
	"cmp"
	"context"
	"slices"

	"parley/internal/views/auditindex"
	"parley/log/event"
)

// furtherVersion is a version that the export of a legal hold shows beside a selected one.
type furtherVersion struct {
	auditindex.FurtherVersion
	event *event.Envelope
}

// findFurtherVersions returns those that are not erased, for an export that ends with the event last.
func (m *caseMessages) findFurtherVersions(ctx context.Context, last event.Offset) ([]furtherVersion, error) {
	scope := auditindex.VersionScope{Last: m.head, People: m.People, Rooms: m.Rooms, FurtherRooms: m.ByOthers().Rooms()}
	all, err := m.Asked().Index.FurtherVersions(ctx, m.log, scope, m.selectionTest(last))
	if err != nil || len(all) == 0 {
		return nil, err
	}
	redact, err := m.RedactionFrom(ctx, m.log, all[0].Offset, m.head)
	if err != nil {
		return nil, err
	}
	var further []furtherVersion
	for _, version := range all {
		run, err := m.log.Read(version.Offset, 1)
		if err != nil {
			return nil, err
		}
		if e := redact(&run[0]); !e.Erased {
			further = append(further, furtherVersion{version, &e})
		}
	}
	return further, nil
}

// furtherBySelected returns the value of choose.Request.Further.
func (m *caseMessages) furtherBySelected() map[event.Offset][]*event.Envelope {
	bySelected := map[event.Offset][]*event.Envelope{}
	for _, version := range m.further {
		bySelected[version.Selected.Offset] = append(bySelected[version.Selected.Offset], version.event)
	}
	return bySelected
}

// selectedFor returns the selected version beside which a further one is shown. Any other offset stays as it is.
func (m *caseMessages) selectedFor(offset event.Offset) event.Offset {
	byOffset := func(version furtherVersion, o event.Offset) int { return cmp.Compare(version.Offset, o) }
	if i, isFurther := slices.BinarySearchFunc(m.further, offset, byOffset); isFurther {
		return m.further[i].Selected.Offset
	}
	return offset
}

// widenForVersions makes the record of a hold's export cover the versions from outside its period.
func (m *caseMessages) widenForVersions(limits event.Disclosure) event.Disclosure {
	for _, version := range m.further {
		limits = withPeriodOf(version.Posting, limits)
	}
	return limits
}

// withPeriodOf returns limits whose period includes a message.
func withPeriodOf(message event.Posting, limits event.Disclosure) event.Disclosure {
	limits.First, limits.Since = min(limits.First, message.Offset), min(limits.Since, message.At)
	if limits.Until != 0 {
		limits.Until = max(limits.Until, message.At)
	}
	return limits
}
