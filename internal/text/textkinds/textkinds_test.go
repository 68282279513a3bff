package textkinds

import (
	"path"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/log/event"
)

// identifiers are the string types that have only ids, addresses or fixed words.
var identifiers = strings.Fields(`AddInID Attempt Availability CategoryID Cause CredentialType Door Endpoint FactorID
	FactorType FeedHoldStep FileID GroupID HoldMark Invitations LinkKind Match MatchOutcome NodeID Notify PartReason
	PauseCause PolicyAction Principal Privacy ReportReason RoomID RoomType Scope SignInID SignOutReason Standing
	ThreadChange TokenID UnitID UserID Verdict WallID FileOutcome InvitationOutcome UnreadableAction`)

// notTyped has patterns of the other fields that have no text of people, by the reason.
var notTyped = map[string]string{
	"hashes, keys and secrets": `*SHA256 *.Secret.* CommandKeySet.Key IndexCommitted.Root ReviewPeriodClosed.LastChain
		ReviewPeriodClosed.Seed SigningKeyRotated.Old SigningKeyRotated.New SigningKeyRotated.Signatures
		ApprovalAsked.Effect`,
	"pictures": "*.JPEG",
	"a waiting command, whose texts get their own events": "ApprovalAsked.Plan",
	"fixed words": `PoolFormed.Format FormatRaised.Format FormatRaised.Oldest FeedCut.Format AdminRead.What
		AdminRead.Disclosed.Route AdminRefused.What AdminRefused.Rule AdminChanged.Roles SignedIn.Scheme
		InvitationOwed.Language PreferencesSet.Collapsed TopicFeedSeen.TopicFeed HoldExported.Format
		PreferencesSet.Theme PreferencesSet.*Language PreferencesSet.QuietHours.* ApprovalAsked.Right
		ApprovalAsked.Action ApprovalAsked.Effects.Kind ApprovalDropped.Outcome ContentMatched.Written
		Posted.Match.Written`,
	"a part of the message's text, which event.MatchOf gives as the kind Matches": "Posted.Match.Matches.*",
	"written by programs": `NodeStarted.Version NodeLost.Reason *.Links.Type FileUploaded.Type FileUploaded.Scanner
		Setting*.Category SettingPublished.Setting.ExpireType MessageImported.Source FeedReceipt.* SignedIn.Client
		AccountBound.Issuer AccountBound.Subject SignInConfirmed.Session DirectorySynced.Mark.* DeletionPaused.Detail
		FeedHoldChanged.Exceptions.Foreign FeedHoldChanged.Failure MailboxNoted.Refusal FeedChecked.Damage.Findings`,
	"network addresses": `AdminRead.Address SignedIn.Address SignInsRefused.Attempts.Address TraceStarted.Address
		FactorRefused.Address`,
	"references to what another event has named": `Feed*.Feed Directory*.Directory Room*.Info.AddIn
		MessagesPurged.Keeps.Hold GroupsClaimed.Waiting.Supervisions GroupsClaimed.Waiting.ContentPolicies`,
}

func TestEveryStoredTextIsDeclared(t *testing.T) {
	used := map[string]bool{}
	for _, patterns := range notTyped {
		for pattern := range strings.FieldsSeq(patterns) {
			used[pattern] = false
		}
	}
	for _, stored := range event.Kinds() {
		for _, l := range leavesOf(stored) {
			name := reflect.TypeOf(event.New(stored)).Elem().Name() + "." + l.path
			exempt := slices.Contains(identifiers, l.typ.Name())
			for pattern := range used {
				if matches, err := path.Match(pattern, name); matches && err == nil {
					exempt, used[pattern] = true, true
				}
			}
			kinds := 0
			for _, f := range fieldsByEvent[stored] {
				if f.path == l.path && (f.kind.When == nil || f.kind.When(event.New(stored))) {
					kinds++
				}
			}
			if kinds > 1 || kinds == 0 && !exempt {
				t.Errorf("%s has %d kinds of text: declare one in table.go, or add the field to notTyped", name, kinds)
			}
		}
	}
	for pattern, isUsed := range used {
		if !isUsed {
			t.Errorf("notTyped has %s, which matches no field", pattern)
		}
	}
}

func TestDeclarationsAreCompleteAndPossible(t *testing.T) {
	for _, k := range All() {
		if k.Owner == 0 || k.SeenBy == 0 || k.Searched == 0 || k.Exported == 0 || k.Erased == 0 || len(k.Fields) == 0 {
			t.Errorf("%s: a column is missing", k.Name)
		}
		if !k.Erased.Has(WithPerson) && k.Stays == "" {
			t.Errorf("%s: say why `user erase` keeps them", k.Name)
		}
		for stored, paths := range k.Fields {
			for at := range strings.FieldsSeq(paths) {
				isText := func(l leaf) bool { return l.isAt(at) && l.typ.Kind() == reflect.String }
				if !slices.ContainsFunc(leavesOf(stored), isText) {
					t.Errorf("%s: %s has no text at %s", k.Name, stored, at)
				}
			}
			if other := In(stored)[0]; other.Exported != k.Exported {
				t.Errorf("%s and %s share %s, so exports must treat them alike", k.Name, other.Name, stored)
			}
			if (k.Exported == NotExported || k.SeenBy == UninvolvedOfficers) && !stored.SecretBody() {
				t.Errorf("%s: proofs and dumps show the body of %s", k.Name, stored)
			}
		}
	}
}

func TestTextsOfAnEvent(t *testing.T) {
	matches := []event.PolicyMatch{{Term: "a"}}
	for _, c := range []struct {
		event event.Event
		want  []Text
	}{
		{&event.Joined{Endpoint: "a"}, nil},
		{&event.Unknown{Type: 9999}, nil},
		{&event.AdminRead{What: "log.read"}, nil},
		{&event.AdminRead{Disclosed: &event.Disclosure{Words: "a"}}, []Text{{AdminQueries, "Disclosed.Words", "a"}}},
		{&event.Posted{Text: "a", Links: []event.Link{{Name: "b"}, {Name: "c"}}},
			[]Text{{Messages, "Text", "a"}, {FileNames, "Links.Name", "b"}, {FileNames, "Links.Name", "c"}}},
		{&event.ContentMatched{Outcome: event.OutcomeBlocked, Text: "b", Matches: matches},
			[]Text{{BlockedTexts, "Text", "b"}, {Matches, "Matches.Term", "a"}}},
		{&event.ContentMatched{Outcome: event.OutcomeFlagged, Text: "b"}, []Text{{FlaggedCopies, "Text", "b"}}},
	} {
		if got := slices.Collect(Of(&event.Envelope{Event: c.event})); !slices.Equal(got, c.want) {
			t.Errorf("%+v has %v, want %v", c.event, got, c.want)
		}
	}
}
