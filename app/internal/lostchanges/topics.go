package lostchanges

import (
	"strings"

	"parley/log/event"
)

// topics names the changes that an operator looks for first. Other changes by administrators are "other".
var topics = map[string][]event.Kind{
	"legal hold": {event.KindHoldSet, event.KindHoldReleased, event.KindHoldTermsSet, event.KindHoldMarksSet},
	"leaver":     {event.KindUserRemoved},
	"account":    {event.KindUserCreated, event.KindUserRenamed, event.KindAccountBound, event.KindAccountUnbound},
	"password":   {event.KindPasswordLinkIssued, event.KindInvitationOwed},
	// The archive has no secrets, so it does not tell a new password from another change.
	"account or password": {event.KindUserChanged},
	"second factor": {event.KindFactorAdded, event.KindFactorRemoved, event.KindFactorsReset,
		event.KindFactorRuleSet, event.KindEnrolmentLinkIssued, event.KindDeviceRuleSet},
	"bot token":   {event.KindBotTokenIssued},
	"signing key": {event.KindSigningKeyRotated},
	"sign-out":    {event.KindSignedOut, event.KindTokenRevoked},
	"role":        {event.KindAdminChanged, event.KindTokenIssued},
	"supervision": {event.KindContentPolicySet, event.KindContentPolicyRemoved, event.KindSupervisionSet,
		event.KindSupervisionRemoved, event.KindFileReadingSet},
	"barrier": {event.KindWallSet, event.KindWallRemoved, event.KindRoomsSided, event.KindCrossingAsked,
		event.KindCrossingApproved, event.KindCrossingEnded},
	"erasure": {event.KindMessagesRemoved, event.KindMessagesPurged, event.KindRoomRemoved,
		event.KindRemovalDeferred},
	"hidden message":        {event.KindMessagesHidden},
	"category or retention": {event.KindCategoryCreated, event.KindCategoryChanged, event.KindCategoryRemoved},
	"room":                  {event.KindRoomCreated, event.KindRoomChanged},
	"group":                 {event.KindGroupCreated, event.KindGroupChanged, event.KindGroupRemoved},
	"policy":                {event.KindPolicySet, event.KindPolicyRemoved, event.KindPolicyGranted},
	"archiving": {event.KindFeedSet, event.KindFeedRemoved, event.KindFeedRetired, event.KindComplianceSet,
		event.KindComplianceRemoved},
	"": {event.KindPoolRecovered, event.KindFormatRaised, event.KindPoolResumed}, // nobody repeats these
}

var topicByKind = func() map[event.Kind]string {
	all := map[event.Kind]string{}
	for _, kind := range event.Kinds() {
		if t := kind.Traits(); t.CausedBy == event.ByAdmin && t.ChangesState == event.Yes {
			all[kind] = "other"
		}
	}
	for topic, kinds := range topics {
		for _, kind := range kinds {
			all[kind] = topic
		}
	}
	return all
}()

// topicOf returns the topic of an event, or "" if it is no change that somebody might repeat.
func topicOf(e *line) string {
	kind, known := event.ParseKind(e.Kind)
	switch {
	case !known: // of a later release
		return "other"
	case kind == event.KindUserChanged && (!e.Enabled || e.Origin.Off):
		return "leaver"
	case kind == event.KindFactorUsed && e.Type == event.FactorRecovery: // it is valid again
		return "used recovery code"
	case kind == event.KindSignedOut && (e.Reason == event.SignOutClosed || e.Reason == event.SignOutOldest):
		return ""
	case kind == event.KindTextsErased && e.Room == "" && !strings.HasPrefix(e.By, string(event.NodePrincipal(""))):
		return "erasure" // of search words, unless comparison.erasesRequest
	case kind == event.KindMessagesPurged && e.Days != 0: // retention does that again
		return ""
	}
	return topicByKind[kind]
}
