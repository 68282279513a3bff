package chat

import (
	"iter"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/rules/supervision"
	"parley/projections/chat/roles"
)

// ContentPolicies returns the content policies, by name.
func (s *State) ContentPolicies() iter.Seq[ContentPolicy] { return s.state.Oversight.Policies() }

// ContentPolicy finds a content policy by its name, ignoring case.
func (s *State) ContentPolicy(name string) (ContentPolicy, bool) {
	return s.state.Oversight.Policy(name)
}

// Supervisions returns all supervisions, also removed ones, by number.
func (s *State) Supervisions() iter.Seq[Supervision] { return s.state.Oversight.Supervisions() }

// Supervision finds a supervision by its number.
func (s *State) Supervision(id event.SupervisionID) (Supervision, bool) {
	return s.state.Oversight.Supervision(id)
}

// SupervisionByName finds a supervision by its name, ignoring case.
func (s *State) SupervisionByName(name string) (Supervision, bool) {
	return s.state.Oversight.SupervisionByName(name)
}

// SupervisionsOf returns the supervisions that cover an account now, ascending.
func (s *State) SupervisionsOf(user event.Principal) []event.SupervisionID {
	return s.state.Oversight.SupervisionsOf(s.state.Dir, user)
}

// MayReviewQueue reports whether somebody with some roles gets items of a supervision, or of the officers' queue.
func (s *State) MayReviewQueue(by event.Principal, has roles.Set, queue event.SupervisionID) bool {
	return supervision.IsAssigned(&s.state, by, has, queue)
}

// MayReview reports whether somebody with some roles may see and decide an item.
func (s *State) MayReview(by event.Principal, has roles.Set, item *chatcmd.ItemFacts) bool {
	return supervision.MayReview(&s.state, by, has, item)
}

// MayCloseItem is MayReview, but false for whoever has escalated the item.
func (s *State) MayCloseItem(by event.Principal, has roles.Set, item *chatcmd.ItemFacts) bool {
	return s.MayReview(by, has, item) && !supervision.HasEscalated(&s.state, by, item)
}

// IsInvolvedInItem reports whether a review item is about somebody's own text, report or direct conversation.
func (s *State) IsInvolvedInItem(who event.Principal, item *chatcmd.ItemFacts) bool {
	return supervision.IsInvolved(&s.state, who, item)
}

// RefuseReviewItem returns the refusal for an item that does not exist, or that the caller may not review.
func RefuseReviewItem(item event.ReviewItem) error { return supervision.RefuseItem(item) }
