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
	corrections := m.Asked().Index.CorrectionsWithin(m.head, m.People, m.Rooms, m.ByOthers().Rooms())
	all, err := corrections.FurtherVersions(ctx, m.log, m.selectionTest(last))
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

// widenForVersions makes the record of a hold's export cover the versions from outside its period. It opens each end of
// the period across which a message of its people and rooms was corrected.
func (m *caseMessages) widenForVersions(ctx context.Context, limits event.Disclosure) (event.Disclosure, error) {
	period := m.Limits()
	if period.First == 0 && period.Since == 0 && period.Until == 0 {
		return limits, nil
	}
	inRooms := auditindex.All{auditindex.Corrections(), auditindex.Rooms(m.Rooms...)}
	err := m.Asked().Index.Find(m.Asked().First, m.head, inRooms).Skim(ctx, m.log, func(e *event.Envelope) error {
		version, _ := event.MessageOf(e)
		old := version.Replaces
		isTheirs := period.People.Allows(version.By, version.At) || slices.Contains(period.Conversations, e.Room)
		if !old.Any() || !period.Covers(e.Room) || !isTheirs {
			return nil
		}
		if old.At < period.Since && version.At >= period.Since || old.Offset < period.First {
			limits.First, limits.Since = 0, 0
		}
		if old.At <= period.Until && version.At > period.Until {
			limits.Until = 0
		}
		return nil
	})
	return limits, err
}
