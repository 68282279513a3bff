package logreplay

import (
	"context"
	"fmt"
	"slices"

	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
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

// markKinds are the kinds of events that change the marks of their Meta.By.
var markKinds = []event.Kind{
	event.KindMarked, event.KindReadMarkersMoved, event.KindDelivered,
	event.KindSettingPublished, event.KindSettingRemoved,
}

// dispensableKinds change the state, but nothing that ForRooms promises, apart from the sessions, messages and marks
// that it picks. A kind that is not listed is applied, so a new one cannot be skipped by mistake.
var dispensableKinds = slices.Concat(markKinds, []event.Kind{
	event.KindJoined, event.KindParted, event.KindPosted, event.KindMessageImported, event.KindHistoryRead,
	event.KindReacted, event.KindPinned, event.KindFileUploaded, event.KindFilesRemoved, event.KindFileRead,
	event.KindMessagesRemoved, event.KindMessagesPurged, event.KindMessagesHidden, event.KindForwardsRecorded,
	event.KindInvited, event.KindInvitationsRead, event.KindPreferencesSet, event.KindContactsChanged,
	event.KindStatusPublished, event.KindPushSubscribed, event.KindReceived,
	event.KindSidebarSet, event.KindTopicFeedSeen,

	event.KindSignedIn, event.KindSignedOut, event.KindSignInsRefused, event.KindAccountBound, event.KindAccountUnbound,
	event.KindPasswordLinkIssued, event.KindFactorAdded, event.KindFactorRemoved, event.KindFactorUsed,
	event.KindFactorRefused, event.KindFactorsReset, event.KindFactorRuleSet, event.KindEnrolmentLinkIssued,
	event.KindSignInConfirmed, event.KindDevicePasswordIssued, event.KindDeviceRuleSet, event.KindChatForbidden,
	event.KindInvitationOwed, event.KindInvitationSettled, event.KindMailboxNoted,

	event.KindFeedSet, event.KindFeedRemoved, event.KindFeedPaused, event.KindFeedResumed, event.KindFeedClaimed,
	event.KindFeedCut, event.KindFeedReceipt, event.KindFeedReleased, event.KindFeedHoldChanged, event.KindFeedRetired,
	event.KindFeedChecked,
	event.KindHoldSet, event.KindHoldReleased, event.KindHoldResolved,
	event.KindApprovalsSet, event.KindApprovalAsked, event.KindApprovalGiven, event.KindApprovalDropped,

	event.KindBotTokenIssued,
	event.KindAddInCreated, event.KindAddInChanged, event.KindAddInRemoved, event.KindAdminChanged,
	event.KindTokenIssued, event.KindTokenRevoked, event.KindEndpointSet, event.KindEndpointRemoved,
	event.KindConfigurationSet, event.KindConfigurationRemoved, event.KindComplianceSet, event.KindComplianceRemoved,
	event.KindDirectorySet, event.KindDirectoryRemoved, event.KindDirectorySynced,
	event.KindGroupsClaimed, event.KindGroupsAccepted, event.KindGroupsClaimSeen,
	event.KindMonitoringNoticeSet, event.KindMonitoringNoticeAccepted,
	event.KindActiveServersSet, event.KindVotersChosen, event.KindNodeSettingsChanged,
	event.KindSigningKeyRotated, event.KindCommandKeySet,
	event.KindDeletionPaused, event.KindPoolResumed, event.KindTimeSkipped,

	event.KindContentPolicySet, event.KindContentPolicyRemoved, event.KindSupervisionSet, event.KindSupervisionRemoved,
	event.KindReviewPeriodOpened, event.KindReviewPeriodClosed, event.KindMessageReviewed, event.KindMessageReported,
})

// Partial folds only the part of the log from which the answer to one question follows. ForRights, ForPeople and
// ForRooms say which parts of its state equal those of a full replay. Every Partial reads the events of kinds that
// this version does not know, and refuses them.
type Partial struct {
	structural  []event.Kind             // applied regardless of person and room
	rooms       map[event.RoomID]bool    // whose roles are applied; nil: all
	people      map[event.Principal]bool // whose roles are applied, besides those of collectives; nil: everybody
	hasSessions func(event.RoomID, event.Principal) bool
	markOwners  map[event.Principal]bool // whose marks are applied
	// wholeRooms says that the state gets the corrections of the clock, and all sessions and messages of open rooms.
	wholeRooms bool

	span
	open       map[event.RoomID]bool // those of rooms that are known to be open at some time
	roomEvents auditindex.Candidates // the events that can open a room, until FindOpenRooms has read them
	sparse     markerFolder
}

// span is a part of a log, with the state that gets its events.
type span struct {
	index       *auditindex.Index
	log         auditindex.Source
	first, last event.Offset
	state       *chat.State
}

// ForRights returns a replay of everybody's rights in some rooms; nil is all rooms. It needs no Begin, and only the
// events of EachStructural.
func ForRights(rooms map[event.RoomID]bool) *Partial {
	noSessions := func(event.RoomID, event.Principal) bool { return false }
	return &Partial{structural: RightsKinds, rooms: rooms, hasSessions: noSessions}
}

// ForPeople returns a replay of the rights of some people, and of whether they are in the audiences of some rooms; nil
// is all rooms. people has all their addresses. Apply must get the state that Begin got, not a clone.
func ForPeople(people map[event.Principal]bool, rooms map[event.RoomID]bool) *Partial {
	p := &Partial{structural: slices.Concat(RightsKinds, nodeKinds), rooms: rooms, people: people, markOwners: people}
	p.hasSessions = func(room event.RoomID, user event.Principal) bool { return people[user] && p.wants(room) }
	return p
}

// ForRooms returns a replay of the rights and the whole audiences of the listed rooms, of the names of all accounts,
// rooms and categories, and of who had which address. It also applies the joins and parts that hasSessions picks, but
// the caller must add these to the Events.
func ForRooms(rooms []event.RoomID, hasSessions func(event.RoomID, event.Principal) bool) *Partial {
	changing := event.KindsWith(func(t event.KindTraits) bool { return t.ChangesState == event.Yes })
	structural := slices.DeleteFunc(changing, func(k event.Kind) bool { return slices.Contains(dispensableKinds, k) })
	p := &Partial{structural: structural, rooms: map[event.RoomID]bool{}, hasSessions: hasSessions, wholeRooms: true}
	for _, room := range rooms {
		p.rooms[room] = true
	}
	return p
}

func (p *Partial) wants(room event.RoomID) bool { return p.rooms == nil || p.rooms[room] }

// Structural returns the candidates for the events that the replay needs regardless of person and room.
func (p *Partial) Structural(index *auditindex.Index, first, last event.Offset) auditindex.Candidates {
	return index.Find(first, last,
		auditindex.All{auditindex.Kinds(p.structural...)}, auditindex.All{auditindex.KindsExcept(event.Kinds()...)})
}

// IsStructural reports whether the replay needs an event regardless of person and room.
func (p *Partial) IsStructural(e *event.Envelope) bool {
	_, unknown := e.Event.(*event.Unknown) // the fold refuses it
	return unknown || slices.Contains(p.structural, e.Kind())
}

// EachStructural visits the structural events up to last, in order, until visit returns an error. index may be nil;
// the visits do not depend on it.
func (p *Partial) EachStructural(
	ctx context.Context, index *auditindex.Index, log auditindex.Source, last event.Offset,
	visit func(*event.Envelope) error,
) error {
	return ReadAhead(ctx, p.Structural(index, 1, last), log, func(e *event.Envelope) error {
		if !p.IsStructural(e) {
			return nil
		}
		return visit(e)
	})
}

// Begin lets the replay go from a state up to the event last. A later call replaces an earlier one. index may be nil.
func (p *Partial) Begin(index *auditindex.Index, log auditindex.Source, start *chat.State, last event.Offset) {
	p.span = span{index: index, log: log, first: start.Offset() + 1, last: last, state: start}
	p.sparse = markerFolder{p.span, map[event.RoomID]*newestMessage{}, map[event.RoomID]event.Offset{}}
	p.beginOpenRooms()
}

// Events returns the candidates for the events that Apply must get. Call it after Begin, and before Apply.
func (p *Partial) Events(ctx context.Context) (auditindex.Candidates, error) {
	events := auditindex.Of()
	var err error
	if p.wholeRooms {
		events, err = p.eventsOfOpenRooms(ctx)
	} else if p.people != nil {
		events, err = p.eventsOfPeople(ctx)
	}
	events.Add(p.Structural(p.index, p.first, p.last))
	return events, err
}

// find returns the candidates for some questions among the events of the span.
func (s *span) find(questions ...auditindex.All) auditindex.Candidates {
	return s.index.Find(s.first, s.last, questions...)
}

// Apply applies the next event that was read, if the state needs it. Its error names the event.
func (p *Partial) Apply(ctx context.Context, s *chat.State, e *event.Envelope) (err error) {
	if !p.needs(e) {
		return nil
	}
	reduced := *e
	reduced.Event = p.withNeededRoles(e)
	switch {
	case p.wholeRooms:
		err = s.FoldAfterGap(&reduced)
	case p.people != nil:
		p.followPrivacy(e)
		err = p.sparse.fold(ctx, &reduced)
	default:
		err = s.FoldSparse(&reduced)
	}
	if err != nil {
		return fmt.Errorf("cannot apply event %d (%s): %w", e.Offset, e.Kind(), err)
	}
	return nil
}

func (p *Partial) needs(e *event.Envelope) bool {
	switch e.Event.(type) {
	case *event.Joined, *event.Parted:
		return p.wholeRooms && p.open[e.Room] || p.hasSessions(e.Room, e.By)
	case *event.Posted, *event.MessageImported: // a read marker counts only if its message exists
		return p.wholeRooms && p.open[e.Room]
	case *event.Marked, *event.ReadMarkersMoved, *event.SettingPublished, *event.SettingRemoved:
		return p.markOwners[e.By]
	case *event.Delivered: // it changes an audience only by displacing another mark: see eventsOfPeople
		return p.wholeRooms && p.markOwners[e.By]
	}
	return p.IsStructural(e)
}

// withNeededRoles returns an event without the roles in other rooms and of other people, which would be most of the
// work.
func (p *Partial) withNeededRoles(e *event.Envelope) event.Event {
	if p.people == nil && p.wants(e.Room) {
		return e.Event
	}
	switch v := e.Event.(type) {
	case *event.RoomCreated:
		return &event.RoomCreated{Info: v.Info, Access: p.neededRoles(e.Room, v.Access)}
	case *event.RoomChanged:
		return &event.RoomChanged{Info: v.Info, Access: p.neededRoles(e.Room, v.Access)}
	}
	return e.Event
}

func (p *Partial) neededRoles(room event.RoomID, access []event.Access) []event.Access {
	if !p.wants(room) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(access), func(grant event.Access) bool {
		return !p.people[grant.Principal] && !directory.IsCollective(grant.Principal)
	})
}
