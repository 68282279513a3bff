package supervision

import (
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/roles"
)

// IsAssigned reports whether somebody gets items of a queue: as its reviewer, or as a compliance officer. While
// approvals are off, an administrator could take either place alone, and so gets them too.
func IsAssigned(s *state.State, by event.Principal, has roles.Set, queue event.SupervisionID) bool {
	_, approvalsOn := s.ApprovalRule()
	switch {
	case has.Has(roles.ComplianceOfficer), has.Has(roles.Administrator) && !approvalsOn:
		return true
	default:
		return has.May(roles.Review) && isReviewerOf(s, by, queue)
	}
}

func isReviewerOf(s *state.State, by event.Principal, queue event.SupervisionID) bool {
	supervision, _ := s.Oversight.Supervision(queue)
	return slices.Contains(supervision.Info.Reviewers, by)
}

// MayReview reports whether somebody may see and decide an item.
func MayReview(s *state.State, by event.Principal, has roles.Set, item *chatcmd.ItemFacts) bool {
	if item.IsReport() && !has.Has(roles.ComplianceOfficer) {
		return false
	}
	return !IsInvolved(s, by, item) && !isAcrossBarrier(s, by, item) && IsAssigned(s, by, has, item.ID.Supervision)
}

// HasEscalated reports whether somebody was the last to escalate an item, and so cannot close it.
func HasEscalated(s *state.State, by event.Principal, item *chatcmd.ItemFacts) bool {
	return item.EscalatedBy != "" && s.Wrote(by, item.EscalatedBy, item.EscalatedAt)
}

// IsInvolved reports whether an item is about somebody's own text, report or direct conversation.
func IsInvolved(s *state.State, by event.Principal, item *chatcmd.ItemFacts) bool {
	if s.Wrote(by, item.Author, item.WrittenAt) || item.IsReport() && s.Wrote(by, item.Reporter, item.QueuedAt) {
		return true
	}
	return s.HoldTable.WasEverParty(&s.PeopleTable, item.Room, by)
}

// isAcrossBarrier reports whether an information barrier separates a reviewer from the room or from the author. A
// removed room may have belonged to any side.
func isAcrossBarrier(s *state.State, by event.Principal, item *chatcmd.ItemFacts) bool {
	reviewer := s.Dir.User(by)
	sides := s.SidesOf(reviewer)
	if !sides.Any() {
		return false
	}
	if item.Room != "" {
		room := s.RoomTable.Get(item.Room)
		if room == nil || s.WallsBarring(room, reviewer).Any() {
			return true
		}
	}
	author, _ := s.Author(item.Author, item.WrittenAt)
	authorsSides := s.SidesOf(s.Dir.User(author))
	return sides.Against(&authorsSides).Any()
}

// RefuseItem returns one refusal for an item that does not exist and for one that the caller may not review, so that an
// author does not learn of a report.
func RefuseItem(item event.ReviewItem) error {
	return refusal.Refuse(refusal.CodeNotFound, "your review queue has no item %s. It never has your own messages, "+
		"reports or direct conversations, or messages across an information barrier", item)
}
