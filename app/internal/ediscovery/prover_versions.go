package ediscovery

import (
	"context"
	"slices"

	"parley/internal/views/auditindex"
	"parley/log/event"
)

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
