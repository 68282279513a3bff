package logreplay

import (
	"context"
	"fmt"
	"slices"

	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// Base returns a state at or before an event, which the caller may change, or nil if there is none.
type Base = func(context.Context, event.Offset) (*chat.State, error)

// Start returns the newest state that base has before the event first, or that of an empty log. base may be nil.
func Start(ctx context.Context, base Base, first event.Offset) (*chat.State, error) {
	if base == nil || first <= 1 {
		return chat.NewStateToRead(), nil
	}
	s, err := base(ctx, first-1)
	if err != nil {
		return nil, err
	}
	if s == nil {
		return chat.NewStateToRead(), nil
	}
	s.Forget()
	return s, nil
}

// MarkKinds are the kinds of events that change the marks of their Meta.By.
var MarkKinds = []event.Kind{
	event.KindMarked, event.KindDelivered, event.KindSettingPublished, event.KindSettingRemoved,
}

// dispensableKinds change the state, but nothing that a Partial promises, apart from the sessions, messages and marks
// that it picks. A kind that is not listed is applied, so a new one cannot be skipped by mistake.
var dispensableKinds = slices.Concat(MarkKinds, []event.Kind{
	event.KindJoined, event.KindParted, event.KindPosted, event.KindMessageImported, event.KindHistoryRead,
	event.KindReacted, event.KindPinned, event.KindFileUploaded, event.KindFilesRemoved,
	event.KindMessagesRemoved, event.KindMessagesPurged, event.KindMessagesHidden,
	event.KindInvited, event.KindInvitationsRead, event.KindPreferencesSet, event.KindContactsChanged,
	event.KindStatusPublished, event.KindPushSubscribed,

	event.KindSignedIn, event.KindSignedOut, event.KindSignInsRefused, event.KindAccountBound, event.KindAccountUnbound,
	event.KindPasswordLinkIssued, event.KindFactorAdded, event.KindFactorRemoved, event.KindFactorUsed,
	event.KindFactorRefused, event.KindFactorsReset, event.KindFactorRuleSet,
	event.KindSignInConfirmed, event.KindDevicePasswordIssued, event.KindDeviceRuleSet,

	event.KindFeedSet, event.KindFeedRemoved, event.KindFeedPaused, event.KindFeedResumed, event.KindFeedClaimed,
	event.KindFeedCut, event.KindFeedReceipt, event.KindFeedReleased, event.KindFeedHoldChanged,
	event.KindHoldSet, event.KindHoldReleased, event.KindHoldResolved,
	event.KindApprovalsSet, event.KindApprovalAsked, event.KindApprovalGiven, event.KindApprovalDropped,

	event.KindAddInCreated, event.KindAddInChanged, event.KindAddInRemoved, event.KindAdminChanged,
	event.KindTokenIssued, event.KindTokenRevoked, event.KindEndpointSet, event.KindEndpointRemoved,
	event.KindConfigurationSet, event.KindConfigurationRemoved, event.KindComplianceSet, event.KindComplianceRemoved,
	event.KindDirectorySet, event.KindDirectoryRemoved, event.KindDirectorySynced,
	event.KindActiveServersSet, event.KindVotersChosen, event.KindNodeSettingsChanged,
	event.KindSigningKeyRotated, event.KindCommandKeySet,
	event.KindDeletionPaused, event.KindPoolResumed, event.KindTimeSkipped,

	event.KindContentPolicySet, event.KindContentPolicyRemoved, event.KindSupervisionSet, event.KindSupervisionRemoved,
	event.KindReviewPeriodOpened, event.KindReviewPeriodClosed, event.KindMessageReviewed,
})

// structuralKinds are the known kinds that every Partial applies.
var structuralKinds = slices.DeleteFunc(
	event.KindsWith(func(t event.KindTraits) bool { return t.ChangesState == event.Yes }),
	func(k event.Kind) bool { return slices.Contains(dispensableKinds, k) })

// Partial folds only a part of the log. Its states have the names of all accounts, rooms and categories, and who had
// which address, as if all events were folded. Of sessions and audiences they have what its fields ask for.
type Partial struct {
	// HasSessions reports whether the sessions of a user in a room are needed.
	HasSessions func(event.RoomID, event.Principal) bool
	// Audiences has the rooms whose rights and audiences are needed.
	Audiences map[event.RoomID]bool

	open    map[event.RoomID]bool    // those of Audiences that are open at some time
	markers map[event.Principal]bool // the addresses of all who can have a mark in these
}

// Structural returns the candidates for the events that every Partial needs. They include events of unknown kinds,
// which Apply refuses.
func Structural(index *auditindex.Index, first, last event.Offset) auditindex.Candidates {
	return index.Find(first, last,
		auditindex.All{auditindex.Kinds(structuralKinds...)}, auditindex.All{auditindex.KindsExcept(event.Kinds()...)})
}

// Apply applies the next event that was read, if the state needs it. Its error names the event.
func (p *Partial) Apply(s *chat.State, e *event.Envelope) error {
	if !p.needs(e) {
		return nil
	}
	reduced := *e
	if !p.Audiences[e.Room] { // roles would be most of the work
		switch v := e.Event.(type) {
		case *event.RoomCreated:
			reduced.Event = &event.RoomCreated{Info: v.Info}
		case *event.RoomChanged:
			reduced.Event = &event.RoomChanged{Info: v.Info}
		}
	}
	if err := s.FoldAfterGap(&reduced); err != nil {
		return fmt.Errorf("cannot apply event %d (%s): %w", e.Offset, e.Kind(), err)
	}
	return nil
}

func (p *Partial) needs(e *event.Envelope) bool {
	switch kind := e.Kind(); {
	case kind == event.KindJoined, kind == event.KindParted:
		return p.open[e.Room] || p.HasSessions(e.Room, e.By)
	case kind == event.KindPosted, kind == event.KindMessageImported: // a read marker counts only if its message exists
		return p.open[e.Room]
	case slices.Contains(MarkKinds, kind):
		return p.markers[e.By]
	default:
		return kind.Traits().ChangesState != event.No && !slices.Contains(dispensableKinds, kind)
	}
}
