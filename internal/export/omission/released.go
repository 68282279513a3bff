package omission

import "parley/log/event"

// These lists are a part of the released formats of proofs, and never change for their kinds. The verifier has its own
// copies.

// WithMatchesOnly reports whether an export without policy matches leaves out a kind in every format.
func WithMatchesOnly(k event.Kind) bool {
	return isRecordOfOfficers(k) || k == event.KindMessagesShown || k == event.KindGroupsClaimed
}

// WithAllRoomsOnly reports whether an export that withholds a room leaves out a kind in every format.
func WithAllRoomsOnly(k event.Kind) bool {
	return isRecordOfOfficers(k) || k == event.KindSettingPublished
}

func isRecordOfOfficers(k event.Kind) bool {
	switch k {
	case event.KindAdminRead, event.KindAdminRefused, event.KindReasonGiven,
		event.KindHoldSet, event.KindHoldReleased, event.KindHoldResolved,
		event.KindApprovalAsked, event.KindApprovalGiven, event.KindApprovalDropped,
		event.KindContentPolicySet, event.KindContentPolicyRemoved, event.KindContentMatched, event.KindMessageReviewed,
		event.KindContentScreened: // it is the stored kind of a match
		return true
	}
	return false
}
