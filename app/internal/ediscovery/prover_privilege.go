package ediscovery

// This file finds the rows of the privilege log that follow from no selected event.

import (
	"context"
	"maps"
	"slices"

	"parley/internal/export/culling"
	"parley/internal/export/culling/choose"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// withholdUnselected leaves out the withheld originals of forwards. It adds them and the withheld further versions to
// the plan, unless the export selects them.
func (p *Prover) withholdUnselected(ctx context.Context, scope *caseMessages, last event.Offset, chosen *choose.Result,
) error {
	if chosen.WhyWithheld == nil {
		return nil
	}
	reasons, err := scope.originals.leaveOutWithheld(p.Log, chosen.WhyWithheld)
	if err != nil {
		return err
	}
	for _, version := range scope.further {
		reason, err := chosen.WhyWithheld(version.event)
		if err != nil {
			return err
		}
		if reason == "" && chosen.Plan != nil {
			reason = chosen.Plan.Reason(version.Selected.Offset)
		}
		if reason != "" {
			reasons[version.Offset] = reason
		}
	}
	isSelected, now := scope.selectionTest(last), p.Views.State()
	return auditindex.Of(slices.Sorted(maps.Keys(reasons))...).Skim(ctx, p.Log, func(e *event.Envelope) error {
		if isSelected(e) {
			return nil
		}
		m, _ := event.MessageOf(e)
		withheld := culling.Unselected{Offset: e.Offset, Room: e.Room, MessageID: m.ID,
			VersionOf: m.Replaces.Original(), By: m.By, At: m.At, Reason: reasons[e.Offset]}
		if room, _ := now.Room(e.Room); room.Info.Direct == 0 { // its name can list people who wrote nothing here
			withheld.RoomName = room.Info.Name
		}
		if chosen.Plan == nil {
			chosen.Plan = new(culling.Plan)
		}
		chosen.Plan.Unselected = append(chosen.Plan.Unselected, withheld)
		return nil
	})
}
