package dump

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"parley/log/event"
)

var update = flag.Bool("update", false, "rewrite the goldens")

const (
	room = event.RoomID("0aa0a000-0000-4000-8000-000000000001")
	cat  = event.CategoryID("0aa0a000-0000-4000-8000-0000000000ca")
)

// everyKind returns at least one event of each kind.
func everyKind() []event.Event {
	const wall = "00000000-0000-4000-8000-0000000000a1"
	info := event.RoomInfo{Name: "Lobby", Description: "Everyone", Category: cat, Type: event.RoomNormal, Privacy: event.PrivacyOpen,
		Invitations: event.InvitationsInherit, AddIn: "clock", Disabled: true}
	access := []event.Access{{Principal: "sip:alice@contoso.test", Role: event.RoleMember | event.RoleManager | event.RolePresenter}, {Principal: "*"}}
	catInfo := event.CategoryInfo{Name: "General", Description: "d", Allowed: []event.Principal{"*"}, Denied: []event.Principal{"sip:eve@contoso.test"},
		Invitations: true, FileUpload: true, ChatHistory: true}
	user := event.UserInfo{DisplayName: "Alice", Email: "a@contoso.test", Enabled: true}
	secret := event.Secret{Realm: "contoso.test", HA1SHA256: []byte("sha256-secret"), HA1MD5: []byte("md5-secret")}
	query := event.Query{Text: "plan b", Match: event.MatchAll, From: 1, To: 2, Authors: []event.Principal{"sip:bob@contoso.test"}}
	setting := event.Setting{Category: "roomSetting", Instance: 1, Container: 2, Version: 3, ExpireType: "static", Content: "<a b='c'/>"}
	return []event.Event{
		&event.PoolFormed{Domain: "contoso.test", PoolURI: "sip:parley@contoso.test"},
		&event.NodeStarted{Incarnation: 3, Version: "1.2.3"},
		&event.NodeLost{Incarnation: 3, Reason: "silent for 10 s"},
		&event.Joined{Endpoint: "e1", Incarnation: 3},
		&event.Parted{Endpoint: "e1", Incarnation: 3, Reason: event.PartBye},
		&event.Posted{Endpoint: "e1", MessageID: 42, Text: "a \"b\"\n<c> & ü\u2028", Alert: true, Unlogged: true, RTF: `{\rtf1 a}`},
		&event.Posted{Endpoint: "e1", MessageID: 43},
		&event.HistoryRead{Endpoint: "e1", Asked: 30, First: 13, Last: 42},
		&event.CategoryCreated{Category: cat, Info: catInfo},
		&event.CategoryChanged{Category: cat, Info: event.CategoryInfo{Name: "Empty"}},
		&event.CategoryRemoved{Category: cat},
		&event.RoomCreated{Info: info, Access: access},
		&event.RoomChanged{Info: event.RoomInfo{Name: "Hall"}},
		&event.RoomRemoved{Name: "Hall"},
		&event.UserCreated{User: "sip:alice@contoso.test", Info: user, Secret: secret},
		&event.UserChanged{User: "sip:alice@contoso.test", Info: user},
		&event.UserRemoved{User: "sip:alice@contoso.test"},
		&event.SettingPublished{Setting: setting},
		&event.SettingRemoved{Category: "roomSetting", Instance: 1},
		&event.FeedClaimed{Feed: "lyncxml", Epoch: 4},
		&event.FeedCut{Feed: "lyncxml", Epoch: 4, First: 1, Last: 9},
		&event.FeedReceipt{Feed: "lyncxml", Epoch: 4, First: 1, Last: 9, Name: "f.xml", Bytes: 77, SHA256: []byte{1, 2, 254}},
		&event.Unknown{Type: 999, Payload: []byte{8, 1}},
		&event.Posted{MessageID: 44, Story: true, Title: "t", Text: "s", Links: []event.Link{{Kind: event.LinkURL, URI: "https://x.test/", Name: "x", Size: 3}}},
		&event.MessageSearched{Endpoint: "e1", Rooms: []event.RoomID{room}, Query: query, Limit: 10, Found: 2},
		&event.MessagesRemoved{Messages: []event.MessageRef{{MessageID: 4, Offset: 9}}, Replaced: true, Text: "gone", Query: query},
		&event.MessagesRemoved{Until: 1_600_000_000_000_000_000},
		&event.TimeSkipped{From: 1_600_000_000_000_000_000},
		&event.ClockCorrected{From: 1_800_000_000_000_000_000},
		&event.Invited{Invitations: []event.Invitation{{User: "sip:bob@contoso.test", ID: 3}}},
		&event.InvitationsRead{UpTo: 3},
		&event.AddInCreated{AddIn: "a1", Info: event.AddInInfo{Name: "clock", URL: "https://clock.test/"}},
		&event.AddInChanged{AddIn: "a1", Info: event.AddInInfo{Name: "watch"}},
		&event.AddInRemoved{AddIn: "a1", Name: "watch"},
		&event.GroupCreated{Group: "g1", Info: event.GroupInfo{Name: "staff", Unit: "u1"}, Members: []event.Principal{"sip:bob@contoso.test"}},
		&event.GroupChanged{Group: "g1", Info: event.GroupInfo{Name: "staff"}, Added: []event.Principal{"group:g2"}},
		&event.GroupRemoved{Group: "g1", Name: "staff"},
		&event.UnitCreated{Unit: "u1", Info: event.UnitInfo{Name: "London", Parent: "u0"}},
		&event.UnitChanged{Unit: "u1", Info: event.UnitInfo{Name: "Londres"}},
		&event.UnitRemoved{Unit: "u1", Name: "Londres"},
		&event.UserChanged{User: "sip:alice@contoso.test", Info: event.UserInfo{Unit: "u1", Name: "Alice A", GivenName: "Alice", Surname: "A", Company: "C"}},
		&event.AdminRead{What: "log.read", Filter: "kind=posted"},
		&event.TokenIssued{Token: "t1", Admin: "admin:ann", SHA256: []byte("sha256-secret"), Expires: 1_800_000_000_000_000_000, Description: "laptop"},
		&event.TokenRevoked{Token: "t1"},
		&event.MessageImported{MessageID: 7, Author: "sip:zoe@old.test", PostedAt: 1_500_000_000_000_000_000, Source: "old.test", Text: "hello"},
		&event.PolicySet{Scope: "global", Info: event.PolicyInfo{Enabled: true, Description: "d"}},
		&event.PolicyRemoved{Scope: "user:sales"},
		&event.PolicyGranted{Users: []event.Principal{"sip:bob@contoso.test"}, Scope: "user:sales"},
		&event.ConfigurationSet{Scope: "global", Info: event.ConfigurationInfo{DefaultChatHistory: 30, MaxFileSizeKB: 20000, RoomManagementURL: "https://r.test/"}},
		&event.ConfigurationRemoved{Scope: "site:ulm"},
		&event.ComplianceSet{Scope: "global", Info: event.ComplianceInfo{AdapterName: "x", RunInterval: 900e9, OneRoomPerFile: true}},
		&event.ComplianceRemoved{Scope: "site:ulm"},
		&event.AdminChanged{Admin: "admin:ann", Roles: []string{"auditor"}},
		&event.EndpointSet{Address: "sip:old@contoso.test", DisplayName: "Old"},
		&event.EndpointRemoved{Address: "sip:old@contoso.test"},
		&event.ActiveServersSet{Nodes: []event.NodeID{"n1"}},
		&event.PoolPlaced{Site: "ulm"},
		&event.FeedSet{Feed: "j", Info: event.FeedInfo{Adapter: "jsonl", Options: []event.FeedOption{{Name: "dir", Value: "/a"}}, Kinds: []string{"posted"}, Every: 60e9}, From: 1},
		&event.FeedPaused{Feed: "j", Reason: "disk"},
		&event.FeedResumed{Feed: "j"},
		&event.FeedRemoved{Feed: "j"},
		&event.HoldSet{Hold: "case 1", Info: event.HoldInfo{Reason: "why", Rooms: []event.RoomID{room}, Categories: []event.CategoryID{cat}, Authors: []event.Principal{"sip:bob@contoso.test"}, From: 1_600_000_000_000_000_000, FromOffset: 9}},
		&event.HoldReleased{Hold: "case 1", Reason: "settled"},
		&event.MessagesPurged{First: event.MessageRef{MessageID: 4, Offset: 9}, Last: event.MessageRef{MessageID: 7, Offset: 20}, Until: 1_600_000_000_000_000_000, Days: 30,
			Keeps: []event.Keep{{Hold: "case 1", Authors: []event.Principal{"sip:bob@contoso.test"}, To: 1_500_000_000_000_000_000, First: 9, Last: 12}}},
		&event.SigningKeyRotated{Old: "p+1+a", New: "p+2+b", RevokedFrom: 7, Reason: "stolen", Signatures: "x\n"},
		&event.PoolRecovered{Kept: []event.NodeID{"n1"}, Lost: []event.NodeID{"n2", "n3"}, Missing: 3, After: 1_600_000_000_000_000_000, Reason: "fire"},
		&event.AdminRefused{What: "message.remove", Rule: "H1", Reason: "a hold keeps them", Request: "POST /rooms/Lobby/messages/remove"},
		&event.CategoryChanged{Category: cat, Info: event.CategoryInfo{Name: "Late", RetentionDays: 30, ArchiveLag: 60e9}},
		&event.CategoryChanged{Category: cat, Info: event.CategoryInfo{Name: "Late", ArchiveLag: 60e9, ArchiveFeeds: []string{"j"}}},
		&event.RoomChanged{Info: event.RoomInfo{Name: "Hall", Topic: "tides"}},
		&event.FileUploaded{Endpoint: "e1", File: "00000000-0000-4000-8000-0000000000f1", Size: 4711, SHA256: []byte{1, 2}, Type: "image/png", Extension: "png", Width: 640, Height: 480, Scanner: "clamd"},
		&event.FileDownloaded{Endpoint: "e1", File: "00000000-0000-4000-8000-0000000000f1"},
		&event.FilesRemoved{Files: []event.FileRef{{File: "00000000-0000-4000-8000-0000000000f1", Offset: 7, Size: 4711}}},
		&event.Posted{MessageID: 45, Text: "s", Replaces: event.Replaced{MessageID: 44, Offset: 7, At: 1_600_000_000_000_000_000}},
		&event.MessageImported{MessageID: 46, Author: "sip:bob@contoso.test", Replaces: event.Replaced{MessageID: 45, First: 44, Withdrawn: true}},
		&event.TextsErased{Events: []event.Offset{7, 300}},
		&event.FeedReleased{Feed: "j", Mails: 2, Reason: "imported"},
		&event.FormatRaised{Format: event.Format03},
		&event.SignedIn{SignIn: "00000000000000a1", Door: event.DoorBot, Endpoint: "bot-00000000000000a1", ForRoom: room, SHA256: []byte{1, 2}, Address: "192.0.2.7", Client: "curl/8.5"},
		&event.SignedOut{User: "sip:bob@contoso.test", SignIn: "00000000000000a1", Reason: event.SignOutAsked},
		&event.SignInsRefused{Count: 3, First: 1_600_000_000_000_000_000, Last: 1_600_000_001_000_000_000,
			Attempts: []event.Attempts{{User: "sip:bob@contoso.test", Door: event.DoorPage, Cause: event.CauseWrong, Address: "192.0.2.7", Count: 3}}},
		&event.AccountBound{User: "sip:bob@contoso.test", Issuer: "https://login.contoso.test", Subject: "4711"},
		&event.AccountUnbound{User: "sip:bob@contoso.test"},
		&event.CommandKeySet{Key: []byte("0123456789abcdef")},
		&event.Marked{ForRoom: room, Followed: true, Opened: true, Read: 42, Skipped: []uint64{7, 40}},
		&event.UserRenamed{User: "sip:bob@contoso.test", To: "sip:robert@contoso.test", Info: event.UserInfo{DisplayName: "Bob", Enabled: true}},
		&event.FormerAddressImported{User: "sip:bob@contoso.test", Until: 1_600_000_000_000_000_000, ID: "00000000-0000-4000-8000-0000000000b1", DisplayName: "Bob"},
		&event.VotersChosen{Nodes: []event.NodeID{"n1", "n2", "n3"}},
		&event.DirectorySet{Directory: "corp", Info: event.DirectoryInfo{URL: "ldaps://dc1", BindDN: "CN=reader", Base: "DC=test", Every: 300}, Secret: event.Secret{Sealed: []byte("sealed-secret")}},
		&event.DirectorySynced{Directory: "corp", Mark: event.DirectoryMark{Server: "CN=DC1", Invocation: "i1", USN: 4711}, Confirmed: true},
		&event.UserChanged{User: "sip:bob@contoso.test", Info: event.UserInfo{Enabled: true, Origin: event.Origin{Directory: "corp", DN: "CN=Bob,DC=test", Off: true}}},
		&event.DirectoryRemoved{Directory: "corp"},
		&event.AdminRead{What: "message.read", Filter: "/search?filter=tide", Purpose: "inquiry 7", Listed: true},
		&event.MessagesShown{Shown: []event.Hit{{Room: room, MessageID: 4}}},
		&event.ReasonGiven{Reason: "a card number"},
		&event.Reacted{Subject: event.Subject{MessageID: 7, MessageOffset: 12, PostedAt: 1e18}, Endpoint: "e1", Emoji: "👍", Undone: true, Under: "sip:bob@contoso.test"},
		&event.Pinned{Subject: event.Subject{MessageID: 7, MessageOffset: 12, PostedAt: 1e18}, Endpoint: "e1"},
		&event.MessageImported{MessageID: 8, Author: "sip:bob@contoso.test", PostedAt: 1e18, Text: "yes", Answers: event.Answered{MessageID: 3, At: 9e17}, Pinned: true,
			Reactions: []event.Reaction{{Emoji: "👍", By: []event.Principal{"sip:alice@contoso.test"}}}},
		&event.PreferencesSet{Words: []string{"outage"}, Theme: "dark", Language: "de", Notify: event.NotifyAll},
		&event.PasswordLinkIssued{User: "sip:bob@contoso.test", SignIn: "00000000000000a2", SHA256: []byte{1, 2}, Expires: 1_700_000_000_000_000_000},
		&event.MessagesHidden{Messages: []event.Posting{{MessageRef: event.MessageRef{MessageID: 3, Offset: 9}, By: "sip:bob@contoso.test", At: 1e18}}},
		&event.ApprovalsSet{On: true, Configured: []event.Principal{"admin:root"}},
		&event.ApprovalAsked{What: []string{`remove feed "vault"`}, Reason: "moved", Expires: 1_700_000_000_000_000_000, SHA256: []byte{1}, Plan: event.Plan("sealed-secret")},
		&event.ApprovalGiven{Approval: 7, Applicant: "admin:root", What: []string{`remove feed "vault"`}, Reason: "moved"},
		&event.ApprovalDropped{Approval: 7, Applicant: "admin:root", What: []string{`remove feed "vault"`}, Outcome: "declined"},
		&event.WallSet{Wall: wall, Info: event.WallInfo{Name: "Deals", A: "sip:alice@contoso.test", B: "domain:fabrikam.test", Exempt: []event.RoomID{room}}},
		&event.RoomsSided{Claims: []event.Claim{{Wall: wall, Side: event.SideA, Rooms: []event.RoomID{room}}}, Chosen: true},
		&event.CrossingAsked{User: "sip:bob@fabrikam.test", Walls: []event.WallID{wall}, Until: 1_700_000_000_000_000_000, Reason: "valuation"},
		&event.CrossingApproved{User: "sip:bob@fabrikam.test", GivesRole: true},
		&event.CrossingEnded{User: "sip:bob@fabrikam.test", Expired: true},
		&event.WallRemoved{Wall: wall, Name: "Deals"},
		&event.FactorAdded{Factor: "f1", Type: event.FactorTOTP, Name: "Phone",
			Secret: event.Secret{Sealed: []byte{1}}},
		&event.FactorUsed{SignIn: "00000000000000a1", Factor: "f1", Type: event.FactorTOTP, Counter: 56666666},
		&event.FactorRefused{Door: event.DoorPage, Cause: event.CauseReused, Address: "192.0.2.7"},
		&event.FactorRemoved{Factor: "f1", Type: event.FactorTOTP},
		&event.FactorsReset{User: "sip:bob@contoso.test"},
		&event.FactorRuleSet{Required: true},
		&event.PushSubscribed{SignIn: "00000000000000a1", Secret: event.Secret{Sealed: []byte("sealed-secret")}},
		&event.DeletionPaused{Cause: event.PausedByClock, Detail: "by 9h"},
		&event.PoolResumed{Ended: []event.PauseCause{event.PausedByClock}, Opened: true},
		&event.NodeSettingsChanged{Changes: []event.SettingChange{{Key: "backup.keep", Old: "0", New: "4"}}},
		&event.HoldResolved{Hold: "Matter", UpTo: 7, Rooms: []event.HeldRoom{
			{Room: wall, Ranges: []event.OffsetRange{{First: 2, Last: 3}, {First: 5}}},
		}},
		&event.FeedHoldChanged{Feed: "vault", Step: event.FeedHoldSet, First: 70, Last: 91, Files: 4,
			Exceptions: []event.FeedHoldException{{Position: 70, Missing: 1}}},
		&event.TraceStarted{User: "sip:bob@contoso.test", Seconds: 600},
		&event.ContactsChanged{Change: event.ContactChange{Groups: []event.ContactGroup{{ID: 2, Name: "Desk"}},
			Contacts: []event.Contact{{Address: "sip:bob@contoso.test", Name: "Bob", Groups: []uint64{2}}}}},
		&event.StatusPublished{SignIn: "00000000000000a2", Status: event.DeviceStatus{Chosen: event.AvailabilityBusy}},
		&event.Delivered{Endpoint: "phone", ForRoom: room, UpTo: 42},
		&event.IndexMarked{Version: 1},
		&event.ThreadMarked{ForRoom: "r", Root: 3, Change: event.ThreadRead, Read: 5},
		&event.ProfileSet{Title: "Clerk", Status: "In Lisbon"},
		&event.PictureSet{JPEG: []byte{0xff, 0xd8}},
		&event.ProfileCleared{User: "sip:bob@contoso.test", Person: "7061726c-1"},
		&event.PictureSynced{User: "sip:bob@contoso.test", Checksum: 7, JPEG: []byte{0xff, 0xd8}},
		&event.SignInConfirmed{User: "sip:bob@contoso.test", SignIn: "00000000000000a1", Expires: 1 << 60,
			Secret: event.Secret{Sealed: []byte("sealed-secret")}},
		&event.ProviderLoggedOut{SignIns: 2},
		&event.DevicePasswordIssued{SignIn: "00000000000000a2", Name: "Desk phone",
			Secret: event.Secret{Sealed: []byte("sealed-secret")}},
		&event.DeviceRuleSet{Required: true},
		&event.IndexCommitted{Marker: 7, Root: []byte{0xab, 0xcd}, Version: 1},
		&event.ContentPolicySet{Policy: "Promises",
			Info: event.ContentPolicyInfo{Action: event.ActionWarn, Terms: []string{"guarantee*"}}},
		&event.ContentPolicyRemoved{Policy: "Promises"},
		&event.ContentMatched{Outcome: event.OutcomeBlocked, Written: "message", Text: "I guarantee it",
			Matches: []event.PolicyMatch{{Policy: "Promises", Revision: 7, Term: "guarantee*"}}},
		&event.SupervisionSet{Supervision: 1, Name: "Desk",
			Info: event.SupervisionInfo{Users: []event.Principal{"sip:bob@contoso.test"}, Rate: 20_000}},
		&event.SupervisionRemoved{Supervision: 1, Name: "Desk"},
		&event.ReviewPeriodOpened{Supervision: 1, Period: 2, Ends: 1 << 60, Rate: 20_000, SeedSHA256: []byte{0xab},
			Secret: event.Secret{Sealed: []byte("sealed-secret")}},
		&event.ReviewPeriodClosed{Supervision: 1, Period: 2, Last: 7, LastChain: []byte{0xcd}, Seed: []byte{0xef}},
		&event.MessageReported{Report: event.Report{Reporter: "sip:bob@contoso.test", Note: "sealed-secret"}},
		&event.MessageReviewed{Item: event.ReviewItem{Supervision: 1, Offset: 7}, Verdict: event.VerdictViolation,
			Shown: 8, Note: "Warned in writing"},
		&event.ReportNoted{Note: "sealed-secret"},
		&event.WallRefused{Walls: []event.WallID{"w"}, Attempt: event.AttemptRoom, AtLimit: true},
		&event.Received{Receipt: event.Receipt{Shown: []event.MessageRange{{First: 41, Last: 42}}, Next: 43},
			Present: true, Except: []event.Principal{"sip:bob@contoso.test"}},
		&event.FeedRetired{Feed: "j", Last: 46, Until: 1_600_000_000_000_000_000},
		&event.EnrolmentLinkIssued{User: "sip:bob@contoso.test", SignIn: "00000000000000a3", Expires: 1 << 60},
		&event.BotTokenIssued{User: "sip:build@contoso.test", SignIn: "00000000000000b1", SHA256: []byte{1, 2}},
		&event.MembersListed{Endpoint: "bot-00000000000000b1"},
		&event.GroupsClaimed{User: "sip:bob@contoso.test", Waiting: event.WaitingChanges{Groups: []event.GroupID{"g"}}},
		&event.GroupsAccepted{User: "sip:bob@contoso.test"},
		&event.ErasureOrdered{User: "sip:bob@contoso.test", Person: "7061726c-1", UpTo: 46,
			Addresses: []event.Tenure{{Address: "sip:bob@contoso.test"}}},
		&event.ReadMarkersMoved{Rooms: []event.RoomMarker{{Room: room, Read: 42, Skipped: []uint64{7}}}},
		&event.SidebarSet{Sections: []event.Section{{ID: "a", Name: "Rates"}}},
		&event.TopicFeedSeen{TopicFeed: event.TopicFeedWords, UpTo: 7},
		&event.HoldTermsSet{Hold: "case 1", Terms: "falcon OR kestrel"},
		&event.HoldMarksSet{Hold: "case 1", InRoom: room, Messages: []uint64{41, 42}, Mark: event.HoldMarkWithhold,
			Reason: "legal advice"},
		&event.HoldExported{Hold: "case 1", Read: 46, Format: "csv"},
		&event.FileRead{File: "0aa0a000-0000-4000-8000-00000000000f", Upload: 46, ForRoom: room,
			Uploader: "sip:bob@contoso.test", Reader: 1, Outcome: event.FileComplete, Text: "sha256-secret"},
		&event.FileReadingSet{Off: true},
		&event.FilesUnlinked{ForRoom: room, Files: []event.UnlinkedFile{
			{File: "0aa0a000-0000-4000-8000-00000000000f", LastMessage: 48, LastRemoval: 50},
		}},
		&event.GroupsClaimSeen{User: "sip:bob@contoso.test",
			Form: event.ClaimForm{Name: "groups", InIDToken: true, Unmatched: []string{"/research"}}},
		&event.MonitoringNoticeSet{Text: "Chats are recorded.\nOfficers may read them."},
		&event.MonitoringNoticeAccepted{Version: 46},
		&event.InvitationOwed{User: "sip:bob@contoso.test", Provider: true, Language: "de"},
		&event.InvitationSettled{User: "sip:bob@contoso.test", Outcome: event.InvitationRefused},
		&event.MailboxNoted{User: "sip:bob@contoso.test", Refusal: "550 5.1.1 no such user"},
		&event.ChatForbidden{Users: []event.Principal{"sip:bob@contoso.test"}},
		&event.ForwardsRecorded{Forwards: []event.Forward{{Room: room,
			Message:   event.Posting{MessageRef: event.MessageRef{MessageID: 42, Offset: 48}},
			Originals: []event.Original{{Room: room, MessageID: 41, Unresolved: true}}}}},
		&event.FeedChecked{Feed: "j", Damage: event.FeedDamage{First: 1, Last: 46, Files: 1, Findings: "j is gone"}},
		&event.ContentScreened{ForRoom: room, Policies: 2},
		&event.ViolationReleased{Verdict: 46},
		&event.RemovalDeferred{Until: 1_600_000_000_000_000_000, WithRoom: true},
	}
}

func envelopes() []event.Envelope {
	var out []event.Envelope
	for i, ev := range everyKind() {
		e := event.Envelope{Offset: event.Offset(i + 1), At: 1_700_000_000_000_000_001 + event.Time(i), Event: ev, Chain: event.Chain{0: 0xab, 31: byte(i)},
			Meta: event.Meta{By: "sip:alice@contoso.test", Room: room, Node: "n1", Command: event.CommandID{15: 7}}}
		if i%2 == 1 {
			e.Meta = event.Meta{}
		}
		out = append(out, e)
	}
	erased := out[5]
	erased.Event, erased.Erased = &event.Posted{Endpoint: "e1", MessageID: 42}, true
	gone := out[14]
	gone.Event, gone.Erased = &event.UserCreated{User: "sip:alice@contoso.test", Info: event.UserInfo{DisplayName: "Alice"}}, true
	return append(out, erased, gone)
}

func TestLines(t *testing.T) {
	var lines, texts bytes.Buffer
	for _, e := range envelopes() {
		l := Line(&e, "contoso.test")
		if !json.Valid(l) || bytes.ContainsRune(l, '\n') {
			t.Errorf("not one line of JSON: %s", l)
		}
		lines.Write(append(l, '\n'))
		text, err := Text(l)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(text, "\n") {
			t.Errorf("not one line: %q", text)
		}
		texts.WriteString(text + "\n")
	}
	golden(t, "lines.json", lines.Bytes())
	golden(t, "lines.txt", texts.Bytes())
	for _, b := range []string{"sha256-secret", "md5-secret", "7368613235362d736563726574", "6d64352d736563726574", "c2hhMjU2LXNlY3JldA"} {
		if strings.Contains(lines.String(), b) {
			t.Errorf("a line tells a secret: %s", b)
		}
	}
}

func golden(t *testing.T, name string, got []byte) {
	t.Helper()
	file := filepath.Join("testdata", name)
	if *update {
		if err := os.WriteFile(file, got, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	g, w := strings.Split(string(got), "\n"), strings.Split(string(want), "\n")
	for i := range max(len(g), len(w)) {
		if i >= len(g) || i >= len(w) || g[i] != w[i] {
			t.Fatalf("%s line %d:\n got %s\nwant %s", name, i+1, at(g, i), at(w, i))
		}
	}
}

func at(lines []string, i int) string {
	if i < len(lines) {
		return lines[i]
	}
	return "(nothing)"
}

// Each kind is printed with its fields.
func TestEveryKindIsCovered(t *testing.T) {
	covered := map[event.Kind]bool{}
	for _, ev := range everyKind() {
		covered[ev.Kind()] = true
		l := newLine()
		l.fields(ev, false)
		if secret := event.WithoutReport(ev) != ev; (l.buf.Len() == 0) != secret {
			t.Errorf("%s has the fields %q", ev.Kind(), l.buf.String())
		}
	}
	for k := range event.Kind(1000) {
		if name := k.String(); !strings.HasPrefix(name, "kind_") && !covered[k] {
			t.Errorf("no test has %s", name)
		}
	}
}

// An eDiscovery export refuses a line with two values for a name, as when an event has a field Node.
func TestNoFieldHasTheNameOfAnEnvelopeField(t *testing.T) {
	for _, kind := range event.Kinds() {
		ev := event.New(kind)
		for _, field := range reflect.ValueOf(ev).Elem().Fields() {
			if field.Kind() == reflect.String && field.CanSet() {
				field.SetString("x") // an empty one may be omitted
			}
		}
		l := newLine()
		l.add("first", true) // a line is never empty
		l.fields(ev, false)
		var own map[string]any
		if err := json.Unmarshal(l.end(), &own); err != nil {
			t.Fatalf("%s: %v", kind, err)
		}
		for _, name := range []string{"offset", "at", "kind", "by", "room", "node", "command", "chain"} {
			if _, isTaken := own[name]; isTaken {
				t.Errorf("%s has a field %q", kind, name)
			}
		}
	}
}

func TestDraftLine(t *testing.T) {
	got := string(DraftLine(&event.Draft{Meta: event.Meta{By: "admin:boss", Room: room, Node: "n1"}, Event: &event.RoomRemoved{Name: "X"}}, "d.test"))
	if want := `{"kind":"room_removed","by":"admin:boss","room":"ma-chan://d.test/` + string(room) + `","node":"n1","name":"X"}`; got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
}

func TestTextOfNonsense(t *testing.T) {
	for _, s := range []string{"", "{", `{"a"`, `{"a":}`} {
		if got, err := Text([]byte(s)); err == nil {
			t.Errorf("%q: %q", s, got)
		}
	}
}
