package compliance_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"mime"
	"mime/multipart"
	"net/mail"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance"
	"parley/compliance/actiance"
	"parley/compliance/adaptertest"
	"parley/compliance/csv"
	"parley/compliance/eml"
	"parley/compliance/jsonl"
	"parley/compliance/lyncxml"
	"parley/compliance/proof"
	"parley/compliance/proof/contents"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
	"parley/projections/chat/roles"
)

var caseKinds = []*compliance.Kind{&csv.Kind, &jsonl.Kind, &lyncxml.Kind, &eml.Kind, &actiance.Kind}

// unwritten has the texts of events that people do not write, with where they come from. All others need a canary. Fields of
// other types than string, such as Principal and RoomID, are ids.
var unwritten = map[string]string{
	"pool_formed.Domain": "the pool's", "pool_formed.PoolURI": "the pool's", "message_imported.Source": "the address of a pool",
	".Format": "the program", ".Version": "the program", "node_lost.Reason": "the program", ".What": "the program", ".Rule": "the program", ".Roles": "the program",
	".Scanner": "the program", ".Adapter": "the program", ".Kinds": "the program", ".Scheme": "the program", ".ExpireType": "a fixed list", ".AdapterType": "a fixed list",
	".Feed": "the id of a feed", ".ArchiveFeeds": "ids of feeds", ".AddIn": "a GUID", "feed_receipt.Name": "the feed and offsets", ".Refused.Name": "the feed and offsets",
	".Realm": "the pool's", ".Old": "a public key", ".New": "a public key", ".Signatures": "public",
	"messages_removed.Query.Text": "not recorded", ".Emoji": "a fixed list", "approval_dropped.Outcome": "a fixed list",
	"preferences_set.Theme": "a fixed list", "preferences_set.Language": "the tag of a language",
	".TopicFeeds.ID": "the client's id", ".Sections.ID": "the client's id", ".Search.Zone": "a fixed list",
	"topic_feed_seen.TopicFeed": "the client's id", "preferences_set.Collapsed": "the client's ids",
	".QuietHours.From": "a time of day", ".QuietHours.To": "a time of day", ".QuietHours.Zone": "a fixed list",
	"format_raised.Oldest": "the program", "approval_asked.Right": "the program",
	"approval_asked.Action": "the program", "trace_started.Address": "an IP address",
	"content_matched.Written": "a fixed list", "approval_asked.Effects.Kind": "a fixed list",
	".ClientLanguage": "the tag of a language", "invitation_owed.Language": "the tag of a language",

	"message_reported.Report.Note": "empty since format 0.6",

	"posted.Match.Written": "a fixed list", "posted.Match.Matches.Policy": "TestExportsDoNotShowWhoIsWatched has it",
	"posted.Match.Matches.Term": "the same",
}

// marked is a pool with marked texts. Those with "canary" are in other rooms or in none. Those with "sibling" are in the lobby,
// but by others or before first. "bystander" is the name of somebody who is only present there. "sweeping" is a search
// in both rooms, or in all. A shorter mark would appear by chance in Base64.
type marked struct {
	*adaptertest.World
	t       *testing.T
	marks   int
	guesses [][]byte     // hashes that somebody can calculate from a guess of a canary
	board   event.RoomID // the other room
	first   event.Offset // of the time that is asked for
}

const (
	mallory event.Principal = "sip:mallory@contoso.test"
	eve     event.Principal = "sip:eve@contoso.test"
)

func (m *marked) mark() string { m.marks++; return fmt.Sprintf("canary%03d", m.marks) }

// traits returns traits whose texts are canaries.
func (m *marked) traits() (t event.Traits) {
	for v, i := reflect.ValueOf(&t.BodyTraits).Elem(), 0; i < v.NumField(); i++ {
		if v.Field(i).Kind() == reflect.String {
			v.Field(i).SetString(m.mark())
		}
	}
	return t
}

func (m *marked) hash() []byte {
	sum := sha256.Sum256([]byte(m.mark()))
	m.guesses = append(m.guesses, sum[:])
	return sum[:]
}

// do gives a command an id as fronts do, which is a hash of what the client sent.
func (m *marked) do(by event.Principal, c chat.Command) chat.Result {
	m.t.Helper()
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %#v", by, c))
	o := chat.Origin{By: by, Node: "n1", Incarnation: 1, Trusted: true}
	if strings.HasPrefix(string(by), "sip:") {
		o.Endpoint, o.Trusted = "e", false
	}
	if by != "node:n1" {
		o.ID = event.CommandID(sum[:16])
	}
	if bytes.Contains(fmt.Appendf(nil, "%#v", c), []byte("canary")) {
		m.guesses = append(m.guesses, sum[:16])
	}
	out, err := m.Do(chat.Request{Origin: o, Command: c})
	if err != nil {
		m.t.Errorf("%T: %v", c, err)
	}
	return out.Result
}

func newMarked(t *testing.T) *marked {
	m := &marked{World: adaptertest.NewWorld(), t: t}
	x, lobby := m.mark, adaptertest.Lobby
	admin := func(c chat.Command) chat.Result { t.Helper(); return m.do("admin:root", c) }
	node := func(c chat.Command) chat.Result { t.Helper(); return m.do("node:n1", c) }
	node(&chat.FormPool{Domain: adaptertest.Domain, PoolURI: "sip:parley@" + adaptertest.Domain})
	node(&chat.StartNode{Version: "test"})
	node(&chat.RenewCommandKey{Key: [16]byte{7}})

	origin := func() event.Origin {
		return event.Origin{Directory: x(), DN: x(), AddressFrom: x(), SID: x(), Entry: x()}
	}
	user := func() event.UserInfo {
		return event.UserInfo{DisplayName: x(), Email: x() + "@contoso.test", Enabled: true, Name: x(),
			GivenName: x(), Surname: x(), Company: x(), Origin: origin(), Title: x()}
	}
	secret := func() event.Secret {
		return event.Secret{Realm: adaptertest.Domain, HA1SHA256: m.hash(), HA1MD5: m.hash()[:16]}
	}
	category := func() event.CategoryInfo {
		return event.CategoryInfo{Name: x(), Description: x(), Allowed: []event.Principal{chat.Everyone}, ChatHistory: true, FileUpload: true}
	}
	admin(&chat.CreateUser{User: adaptertest.Bob, Info: event.UserInfo{DisplayName: "Bob", Enabled: true}, Secret: secret()})
	admin(&chat.CreateUser{User: eve, Info: event.UserInfo{DisplayName: "bystander", Enabled: true}})
	admin(&chat.CreateUser{User: adaptertest.Alice, Info: event.UserInfo{DisplayName: "Alice", Enabled: true}})
	admin(&chat.CreateUser{User: mallory, Info: user(), Secret: secret()})
	general := category()
	general.Name, general.RetentionDays = "General", 0
	admin(&chat.CreateCategory{ID: adaptertest.General, Info: general})
	other := admin(&chat.CreateCategory{Info: category()}).Category
	room := func() event.RoomInfo {
		return event.RoomInfo{Name: x(), Description: x(), Topic: x(), Category: other, Type: event.RoomNormal, Privacy: event.PrivacyOpen, Invitations: event.InvitationsInherit}
	}
	hall := room()
	hall.Name, hall.Category, hall.Topic, hall.Description = "Lobby", adaptertest.General, "sibling topic", "sibling description"
	admin(&chat.CreateRoom{ID: lobby, Info: hall})
	board := admin(&chat.CreateRoom{Info: room()}).Room
	m.do(eve, &chat.Join{Rooms: []event.RoomID{lobby}})
	m.do(mallory, &chat.Join{Rooms: []event.RoomID{board}})
	m.do(adaptertest.Bob, &chat.Join{Rooms: []event.RoomID{lobby, board}, Batch: true})
	early := chat.Version{By: adaptertest.Bob, MessageRef: event.MessageRef{MessageID: m.do(adaptertest.Bob, &chat.Post{Room: lobby, Text: "sibling mistake"}).MessageID}}
	early.Offset, early.Seen, early.At, early.First = m.Head(), m.Head(), m.State().At(), m.State().At()
	admin(&chat.ChangeRoom{ID: board, Info: room()})
	m.board, m.first = board, m.Head()+1

	m.do(adaptertest.Bob, &chat.Correct{New: chat.Post{Room: lobby, Text: "the correction"}, Old: early})
	m.do(adaptertest.Bob, &chat.SearchMessages{Rooms: []event.RoomID{lobby}, Query: event.Query{Text: "own words", Match: event.MatchAll}, Limit: 9})
	m.do(adaptertest.Bob, &chat.SearchMessages{Rooms: []event.RoomID{lobby, board},
		Query: event.Query{Text: "sweeping words", Match: event.MatchAll}, Limit: 9})
	m.do(adaptertest.Bob, &chat.SearchMessages{Rooms: []event.RoomID{lobby}, Everywhere: true,
		Query: event.Query{Text: "sweeping as can be", Match: event.MatchAll}, Limit: 9})
	m.do(adaptertest.Bob, &chat.UploadFile{Room: lobby, Size: 1, SHA256: make([]byte, 32), Type: "text/plain", Extension: "txt"})
	m.do(adaptertest.Bob, &chat.Post{Room: board, Text: x()})
	m.do(adaptertest.Alice, &chat.Join{Rooms: []event.RoomID{lobby}})
	m.do(adaptertest.Alice, &chat.Post{Room: lobby, Text: "sibling message"})
	hall.Topic = "sibling topic again"
	admin(&chat.ChangeRoom{ID: lobby, Info: hall})

	links := func() []event.Link {
		return []event.Link{{Kind: event.LinkFile, URI: "ma-filelink://contoso.test/" + x(), Name: x(), Size: 1, Type: "text/" + x()}}
	}
	id := m.do(mallory, &chat.Post{Room: board, Story: true, Title: x(), Text: x(), RTF: `{\rtf1 ` + x() + `}`, Links: links(), Traits: m.traits()}).MessageID
	admin(&chat.RemoveMessages{Room: board, Messages: []event.MessageRef{{MessageID: id, Offset: m.Head()}}, Replace: true, Text: x(), Query: event.Query{Text: x(), Match: event.MatchAll}})
	m.do(mallory, &chat.SearchMessages{Rooms: []event.RoomID{board}, Query: event.Query{Text: x(), Match: event.MatchAll}, Limit: 9})
	rude := event.Posting{By: mallory, MessageRef: event.MessageRef{MessageID: m.do(mallory, &chat.Post{Room: board, Text: x()}).MessageID}}
	rude.Offset, rude.At = m.Head(), m.State().At()
	m.do(adaptertest.Bob, &chat.React{Room: board, Emoji: "👍", To: chat.Target{Subject: event.Subject{MessageID: rude.MessageID, MessageOffset: rude.Offset, PostedAt: rude.At}, Seen: m.Head()}})
	admin(&chat.HideMessages{Room: board, Messages: []event.Posting{rude}, Seen: m.Head()})
	extension := x()
	file := m.do(mallory, &chat.UploadFile{Room: board, Size: 1, SHA256: m.hash(), Type: "text/" + x(), Extension: extension}).File
	node(&chatcmd.RecordFileRead{File: file, Upload: m.Head(), Room: board, Uploader: mallory, FilesRevision: m.Head(),
		Outcome: event.FileComplete, Text: x()})
	admin(&chatcmd.SetFileReading{Off: true})
	m.do(mallory, &chat.DownloadFile{Room: board, File: file, Extension: extension})
	admin(&chat.ImportMessages{Room: board, Source: "old.test", Messages: []chat.ImportedMessage{{ID: 99, Author: mallory, PostedAt: 1, Story: true, Title: x(), Text: x(), RTF: `{\rtf1 ` + x() + `}`, Links: links(), Traits: m.traits()}}})
	const leaver = "sip:leaver@contoso.test"
	admin(&chat.ImportFormerAddresses{List: []event.FormerAddressImported{{User: leaver, Until: 1, DisplayName: x()}}})
	admin(&chat.ImportMessages{Room: board, Source: "old.test",
		Messages: []chat.ImportedMessage{{ID: 100, Author: leaver, PostedAt: 1, Text: x()}}})
	setting := event.Setting{Category: x(), Instance: 1, ExpireType: "static", Content: x()}
	m.do(mallory, &chat.SetPreferences{Fields: []string{"words"}, To: event.Preferences{Words: []string{x()}}})
	m.do(mallory, &chatcmd.ChangeContacts{Change: event.ContactChange{
		Groups:   []event.ContactGroup{{Name: x(), ExternalURI: x()}},
		Contacts: []event.Contact{{Address: event.UserPrincipal(x() + "@a.test"), Name: x(), ExternalURI: x()}}}})
	m.do(mallory, &chat.SignIn{ID: "00000000000000c1", Door: event.DoorSIP})
	m.do(mallory, &chatcmd.PublishStatus{SignIn: "00000000000000c1", Status: event.DeviceStatus{Chosen: "busy"}})
	m.do(mallory, &chatcmd.SetProfile{Title: x(), Status: x()})
	m.do(mallory, &chatcmd.SetPicture{JPEG: []byte(x())})
	named := chatcmd.SidebarChange{ID: "a", Create: true, Rename: true, Name: x()}
	m.do(mallory, &chatcmd.ChangeTopicFeed{SidebarChange: named, SetSearch: true, Search: event.SavedSearch{Text: x()}})
	m.do(mallory, &chatcmd.ChangeSection{SidebarChange: named})
	m.do(mallory, &chatcmd.SeeTopicFeed{ID: event.TopicFeedImportant, UpTo: 1})
	m.do(mallory, &chatcmd.MarkThread{Room: board, Root: rude.MessageID, Change: event.ThreadFollow})
	person, _ := m.State().People().At(mallory, m.State().At())
	admin(&chatcmd.SyncPicture{Person: person.ID, Checksum: 1, JPEG: []byte(x())})
	admin(&chatcmd.ClearProfile{Person: person.ID})
	admin(&chatcmd.OrderErasure{Person: person.ID, Addresses: m.State().People().Find(mallory), UpTo: 1})
	m.do(mallory, &chat.PublishSetting{Setting: setting})
	m.do(mallory, &chat.RemoveSetting{Category: setting.Category, Instance: 1})
	m.do(mallory, &chat.SignIn{ID: "0123456789abcdef", Door: event.DoorProvider, SHA256: bytes.Repeat([]byte{2}, 32),
		Expires: 1 << 62, Address: x(), Client: x(), Issuer: "https://" + x(), Subject: x(),
		Renewal: chat.Renewal{Session: x()},
		Groups:  chatcmd.GroupsClaim{Form: event.ClaimForm{Name: x(), Unmatched: []string{x()}}}})
	account, _ := m.State().User(mallory)
	node(&chatcmd.NoteMailbox{User: mallory, To: account.Info.Email, Refusal: x()})
	admin(&chatcmd.SetMonitoringNotice{Text: x()})
	factor := func(kind event.FactorType) chat.NewFactor {
		sealed := event.Secret{Sealed: m.hash()}
		return chat.NewFactor{Factor: event.FactorID(kind), Type: kind, Name: x(), Secret: sealed}
	}
	app, recovery := factor(event.FactorTOTP), factor(event.FactorRecovery)
	m.do(mallory, &chat.AddFactor{SignIn: "0123456789abcdef", Factor: app, Recovery: recovery})
	m.do(mallory, &chatcmd.IssueDevicePassword{
		SignIn: "0123456789abcdef", ID: "00000000000000d1", Name: x(), Sealed: m.hash(),
	})
	m.do(mallory, &chat.RecordRefusedFactor{Door: event.DoorPage, Cause: event.CauseWrongCode, Address: x()})
	node(&chat.RecordRefusedSignIns{First: 1, Last: 2, Attempts: []event.Attempts{{User: mallory, Door: event.DoorPage, Cause: event.CauseWrong, Address: x(), Count: 1}}})

	admin(&chat.UnbindAccount{User: mallory}) // or it would take no password
	admin(&chat.ChangeUser{User: mallory, Info: user(), Secret: secret()})
	admin(&chat.CreateUser{User: "sip:trent@contoso.test", Info: user()})
	admin(&chat.ChangeUser{User: "sip:trent@contoso.test", To: "sip:walter@contoso.test", Info: user()})
	admin(&chat.ImportFormerAddresses{List: []event.FormerAddressImported{{User: "sip:oscar@contoso.test", Until: 1, DisplayName: x()}}})
	admin(&chat.ChangeCategory{ID: other, Info: category()})
	admin(&chat.RemoveRoom{ID: admin(&chat.CreateRoom{Info: room()}).Room})
	addIn := admin(&chat.CreateAddIn{Info: event.AddInInfo{Name: x(), URL: "https://" + x()}}).AddIn
	admin(&chat.ChangeAddIn{ID: addIn, Info: event.AddInInfo{Name: x(), URL: "https://" + x()}})
	admin(&chat.RemoveAddIn{ID: addIn})
	group := admin(&chat.CreateGroup{Info: event.GroupInfo{Name: x(), Description: x(), Email: x() + "@contoso.test", Origin: origin()}}).Group
	admin(&chat.ChangeGroup{ID: group, Info: event.GroupInfo{Name: x(), Description: x(), Email: x() + "@contoso.test", Origin: origin()}})
	admin(&chat.RemoveGroup{ID: group})
	unit := admin(&chat.CreateUnit{Info: event.UnitInfo{Name: x(), Description: x(), Origin: origin()}}).Unit
	admin(&chat.ChangeUnit{ID: unit, Info: event.UnitInfo{Name: x(), Description: x(), Origin: origin()}})
	admin(&chat.RemoveUnit{ID: unit})
	source := x()
	settings := event.DirectoryInfo{URL: x(), BindDN: x(), Base: x(), CA: x(), AddressFrom: []string{x()}, Filter: x()}
	admin(&chat.SetDirectory{Directory: source, Info: settings, Secret: event.Secret{Sealed: m.hash()}})
	node(&chat.SyncDirectory{DirectorySynced: event.DirectorySynced{Directory: source, Mark: event.DirectoryMark{Server: x(), Invocation: x()}}, Serial: uint64(m.Head())})
	admin(&chat.RemoveDirectory{Directory: source})
	admin(&chat.RecordRead{What: "log.read", Filter: "/log/events?room=" + x(), Purpose: x(), Shown: &[]event.Hit{{Room: event.RoomID(adaptertest.Empty), MessageID: 1}}})
	admin(&chat.RecordRead{What: "log.read", Address: x()})
	explained := trusted(&chat.CreateUnit{Info: event.UnitInfo{Name: x()}})
	explained.Reason, explained.Node = x(), "n1"
	m.Must(explained)
	admin(&chat.RecordRefusal{What: "message.remove", Rule: "H1", Reason: x(), Request: x()})
	admin(&chat.IssueToken{Token: event.TokenID(adaptertest.Empty), Admin: "admin:root", SHA256: bytes.Repeat([]byte{1}, 32), Description: x()})
	policy, site := event.Scope("user:"+x()), event.Scope("site:"+x())
	admin(&chat.SetPolicy{Scope: policy, Create: true, Info: event.PolicyInfo{Enabled: true, Description: x()}})
	admin(&chat.GrantPolicy{Users: []event.Principal{mallory}, Scope: policy})
	admin(&chat.RemovePolicy{Scope: policy, Force: true})
	admin(&chat.SetConfiguration{Scope: site, Create: true, Info: event.ConfigurationInfo{DefaultChatHistory: 30, MaxFileSizeKB: 1, ParticipantUpdateLimit: 75, MessageSizeLimit: 8000, StorySizeLimit: 8000,
		SearchLimit: 9, RoomManagementURL: "https://" + x()}})
	admin(&chat.RemoveConfiguration{Scope: site})
	admin(&chat.SetCompliance{Scope: site, Create: true, Info: event.ComplianceInfo{AdapterName: x(), OutputDirectory: "/" + x(), RunInterval: 9e11, CustomConfiguration: x()}})
	admin(&chat.RemoveCompliance{Scope: site})
	admin(&chat.SetEndpoint{Address: "sip:old@contoso.test", DisplayName: x()})
	admin(&chat.PlacePool{Site: x()})
	node(&chat.RecordRecovery{Recovery: event.PoolRecovered{Kept: []event.NodeID{"n1"}, Reason: x()}})
	key := x()
	for range 2 { // the second event has an old value
		node(&chatcmd.RecordSettings{Settings: []event.SettingChange{{Key: key, New: x()}}})
	}
	withRooms := event.HoldInfo{Authors: []event.Principal{"sip:custodian@contoso.test"}, WithRooms: true}
	matter := x()
	set := m.Head() + 1
	admin(&chat.SetHold{Hold: matter, Info: withRooms})
	node(&chatcmd.ResolveHold{Hold: matter, Revision: set, UpTo: set,
		Custodians: holds.Fingerprint(event.Tenures{{Address: withRooms.Authors[0]}})})
	admin(&chatcmd.SetHoldTerms{Hold: matter, Terms: x()})
	admin(&chatcmd.SetHoldMarks{Hold: matter, Room: lobby, Messages: []uint64{1}, Mark: event.HoldMarkWithhold,
		Reason: x()})
	admin(&chatcmd.RecordHoldExport{Hold: matter, Read: set, Format: x()})
	admin(&chat.ReleaseHold{Hold: matter})
	node(&chatcmd.PauseDeletion{Cause: event.PausedByClock, Detail: x()})
	admin(&chatcmd.ResumePool{Seen: m.Head()})
	admin(&chatcmd.StartTrace{Address: "192.0.2.7", Seconds: 60})
	admin(&chat.RotateSigningKey{Rotation: rotation(t, x())})

	admin(&chat.SetFeed{Feed: "mail", Info: event.FeedInfo{Adapter: "smtp", Options: []event.FeedOption{{Name: x(), Value: x()}}, Template: x()}})
	node(&chat.ClaimFeed{Feed: "mail"})
	feed, _ := m.State().Feed("mail")
	last := m.Head()
	node(&chat.CutFeed{Feed: "mail", Epoch: 1, First: feed.Receipt + 1, Last: last})
	node(&chat.ReceiptFeed{Receipt: event.FeedReceipt{Feed: "mail", Epoch: 1, First: feed.Receipt + 1, Last: last, Name: "mail.sha256", Bytes: 1, SHA256: m.hash(),
		Refused: []event.RefusedFile{{Name: "mail.eml", Reason: x()}}, Lock: event.FeedLock{Bucket: x(), Folder: x(), Version: x(), Mode: x()}}})
	node(&chatcmd.ChangeFeedHold{Change: event.FeedHoldChanged{Feed: "mail", Step: event.FeedHoldSetting, Failure: x(),
		Exceptions: []event.FeedHoldException{{Foreign: []string{x()}}}}})
	node(&chatcmd.RecordFeedCheck{Feed: "mail", Found: event.FeedDamage{Files: 1, Findings: x()}})
	admin(&chat.ReleaseFeed{Feed: "mail", Mails: 1, Reason: x()})
	admin(&chat.PauseFeed{Feed: "mail", Reason: x()})
	admin(&chat.RemoveFeed{Feed: "mail"})

	const walter, peggy, wall = "sip:walter@contoso.test", "sip:peggy@contoso.test", event.WallID(adaptertest.Empty)
	admin(&chat.CreateUser{User: peggy, Info: user()})
	closed := room()
	closed.Privacy = event.PrivacyClosed
	deal := admin(&chat.CreateRoom{Info: closed, Access: []event.Access{{Principal: peggy, Role: event.RoleMember}}}).Room
	admin(&chat.SetWall{ID: wall, Info: event.WallInfo{Name: x(), A: walter, B: peggy}})
	admin(&chat.AskCrossing{Room: deal, User: walter, Until: m.State().At() + 3600e9, Reason: x()})
	m.do("admin:second", &chat.ApproveCrossing{Room: deal, User: walter})
	admin(&chat.EndCrossing{Room: deal, User: walter})
	admin(&chat.RemoveWall{ID: wall})

	m.supervise(mallory, board, x)
	m.moveByClaim()

	hold := x()
	admin(&chat.SetHold{Hold: hold, Info: event.HoldInfo{Reason: x(), Authors: []event.Principal{mallory}}})
	admin(clearUnder(m.World, board, hold))
	m.approved(&chat.ReleaseHold{Hold: hold, Reason: x()})
	m.do(adaptertest.Bob, &chat.Post{Room: lobby, Text: "the last word"})
	node(&chat.LoseNode{Node: "n1", Incarnation: 1, Reason: "silent"}) // it ends sessions in both rooms
	return m
}

// supervise has a text of a user flagged and reviewed, a message of a room reported, and a period closed.
func (m *marked) supervise(user event.Principal, room event.RoomID, x func() string) {
	policy, supervision, term, seed := x(), x(), x(), m.hash()
	seedHash := sha256.Sum256(seed)
	officer, _ := roles.Of(string(roles.ComplianceOfficer))
	m.do("admin:root", &chat.ChangeAdmin{Admin: "admin:officer", Roles: officer})
	m.do("admin:root", &chatcmd.SetSupervision{Name: supervision,
		Info: event.SupervisionInfo{Users: []event.Principal{user}, EverySeconds: 1, DueSeconds: 1},
		Seed: chatcmd.SealedSeed{SHA256: seedHash[:], Secret: event.Secret{Sealed: m.hash()}}})
	m.do("admin:root", &chatcmd.SetContentPolicy{Name: policy,
		Info: event.ContentPolicyInfo{Action: event.ActionFlag, Terms: []string{term}, Notice: x()}})
	m.do(user, &chatcmd.SetProfile{Status: x()})
	m.do(user, &chatcmd.SetProfile{Status: term})
	item := chatcmd.ItemFacts{ID: event.ReviewItem{Supervision: 1, Offset: m.Head()}, Author: user}
	m.do(user, &chatcmd.ReportMessage{
		Report: event.Report{Room: room, MessageID: 1, Offset: 1, Reason: event.ReportOther, Note: x()}})
	report := chatcmd.ItemFacts{ID: event.ReviewItem{Offset: m.Head() - 1}, Reporter: user} // its note follows
	for _, facts := range []chatcmd.ItemFacts{item, report} {
		m.Must(chat.Request{Origin: chat.Origin{By: "admin:officer", Node: "n1"}.AsAdministrator(officer),
			Command: &chatcmd.ReviewItems{
				Items: []chatcmd.ReviewedItem{{Facts: facts, Shown: 1}}, Verdict: event.VerdictViolation, Note: x()}})
	}
	m.do("admin:root", &chatcmd.RemoveContentPolicy{Name: policy})
	m.do("admin:root", &chatcmd.RemoveSupervision{Name: supervision})
	m.do("node:n1", &chatcmd.CloseReviewPeriod{Supervision: 1, Period: 1, Last: m.Head(), Seed: seed})
}

// moveByClaim lets the provider move a supervised person to the other side of an information barrier.
func (m *marked) moveByClaim() {
	const mover, wall = "sip:mover@contoso.test", event.WallID(adaptertest.Empty)
	admin := func(c chat.Command) chat.Result { return m.do("admin:root", c) }
	group := func(claim string, members ...event.Principal) event.Principal {
		info := event.GroupInfo{Name: m.mark(), ClaimValue: claim}
		return event.GroupPrincipal(admin(&chat.CreateGroup{Info: info, Members: members}).Group)
	}
	admin(&chat.CreateUser{User: mover, Info: event.UserInfo{Enabled: true}})
	claim, oldSide := m.mark(), []event.Principal{group(m.mark(), mover)}
	admin(&chat.SetWall{ID: wall, Info: event.WallInfo{Name: m.mark(), A: oldSide[0], B: group(claim)}})
	seed := sha256.Sum256(nil)
	admin(&chatcmd.SetSupervision{Name: m.mark(),
		Seed: chatcmd.SealedSeed{SHA256: seed[:], Secret: event.Secret{Sealed: m.hash()}},
		Info: event.SupervisionInfo{Users: oldSide, EverySeconds: 1, DueSeconds: 1}})
	admin(&chatcmd.SetContentPolicy{Name: m.mark(),
		Info: event.ContentPolicyInfo{Action: event.ActionFlag, Terms: []string{m.mark()}, Users: oldSide}})
	m.do(mover, &chat.SignIn{ID: "00000000000000d1", Door: event.DoorProvider, SHA256: seed[:], Expires: 1 << 62,
		Issuer: m.mark(), Subject: m.mark(),
		Groups: chatcmd.GroupsClaim{Present: true, Values: []string{claim}, AsOf: m.State().Offset()}})
	admin(&chat.RemoveWall{ID: wall})
}

// approved turns approvals on, and has a command asked for, asked for again, and approved.
func (m *marked) approved(c chat.Command) {
	m.do("admin:root", &chat.SetApprovals{On: true, Configured: []event.Principal{"admin:root", "admin:second"}})
	m.ask(c)
	number := m.Head() + 1
	m.ask(c)
	m.do("admin:second", &chat.Approve{Approval: number, Plan: m.Events()[number-1].Event.(*event.ApprovalAsked).Plan})
}

func (m *marked) ask(c chat.Command) {
	ask := trusted(&chat.AskApproval{Plan: chat.Plan{Commands: []chat.Command{c}}.Bytes(), Reason: m.mark()})
	ask.Roles, _ = roles.Of("administrator")
	m.Must(ask)
}

// clearUnder returns the command that clears a room under the hold that the last event has set.
func clearUnder(w *adaptertest.World, id event.RoomID, hold string) chat.Command {
	room, _ := w.State().Room(id)
	return &chat.ClearRoom{Room: id, Until: w.State().At(), Look: chat.Look{Holds: []chat.Seen{{Hold: hold, Revision: w.Head()}}, To: room.LastMessage}}
}

// rotation returns a change of the key, from one that signs nothing else to that of signer.
func rotation(t *testing.T, reason string) event.SigningKeyRotated {
	t.Helper()
	private, public, err := note.GenerateKey(rand.NewChaCha8([32]byte{2}), "contoso.test")
	if err != nil {
		t.Fatal(err)
	}
	old, err := note.NewSigner(private)
	if err != nil {
		t.Fatal(err)
	}
	next, nextPublic := signer(t)
	e := event.SigningKeyRotated{Old: public, New: nextPublic, Reason: reason}
	b, err := note.Sign(&note.Note{Text: e.Statement()}, old, next)
	if err != nil {
		t.Fatal(err)
	}
	e.Signatures = strings.TrimPrefix(string(b), e.Statement()+"\n")
	return e
}

// eachText calls f for each string in a value, with its path. In a list without members it finds empty ones.
func eachText(v reflect.Value, path string, f func(path, text string)) {
	switch {
	case v.Type() == reflect.TypeFor[string](), v.Type() == reflect.TypeFor[event.Scope]():
		f(path, v.String())
	case v.Kind() == reflect.Slice:
		eachText(reflect.Zero(v.Type().Elem()), path, f)
		for i := range v.Len() {
			eachText(v.Index(i), path, f)
		}
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			eachText(v.Field(i), path+"."+v.Type().Field(i).Name, f)
		}
	}
}

// Every text that people can write has a canary in the pool of TestCanaries.
func TestEveryTextHasACanary(t *testing.T) {
	has := map[string]bool{}
	for _, e := range newMarked(t).Events() {
		eachText(reflect.ValueOf(e.Event).Elem(), e.Kind().String(), func(path, text string) { has[path] = has[path] || strings.Contains(text, "canary") })
	}
	for _, k := range event.Kinds() {
		eachText(reflect.ValueOf(event.New(k)).Elem(), k.String(), func(path, _ string) {
			for end := range unwritten {
				has[path] = has[path] || strings.HasSuffix(path, end)
			}
			if !has[path] {
				t.Errorf("write a canary into %s in newMarked", path)
			}
		})
	}
}

// received returns all that a receiver can read in a directory.
func received(t *testing.T, dir fstest.MapFS) (out []byte) {
	t.Helper()
	for name, f := range dir {
		out = slices.Concat(out, []byte(name), f.Data)
		if !strings.HasSuffix(name, ".eml") {
			continue
		}
		m, err := mail.ReadMessage(bytes.NewReader(f.Data))
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, decodedParts(t, m.Header.Get("Content-Type"), m.Body)...)
	}
	return out
}

// decodedParts returns the text and the attachments of a mail, which are all in base64.
func decodedParts(t *testing.T, contentType string, body io.Reader) (out []byte) {
	t.Helper()
	_, parameters, err := mime.ParseMediaType(contentType)
	if err == nil && parameters["boundary"] == "" {
		out, err = io.ReadAll(base64.NewDecoder(base64.StdEncoding, body))
	} else if err == nil {
		parts := multipart.NewReader(body, parameters["boundary"])
		var part *multipart.Part
		for part, err = parts.NextPart(); err == nil; part, err = parts.NextPart() {
			out = append(out, decodedParts(t, part.Header.Get("Content-Type"), part)...)
		}
	}
	if err != nil && !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
	return out
}

// shows reports whether a hash is in a text, in one of the forms that proofs use.
func shows(text, hash []byte) bool {
	return bytes.Contains(text, hash) || bytes.Contains(text, hex.AppendEncode(nil, hash)) || bytes.Contains(text, base64.StdEncoding.AppendEncode(nil, hash))
}

// deliver sets a feed, delivers the log up to its end in one cut, and returns the proof.
func (m *marked) deliver(k *compliance.Kind, info event.FeedInfo) (fstest.MapFS, note.Verifier) {
	name, files := m.archive(k, info, event.FeedLock{})
	return erasedLedger(m.t, m.World).prove(m.t, name, 0, 0, files)
}

// archive is deliver without the proof. It returns the name of the feed and its files.
func (m *marked) archive(k *compliance.Kind, info event.FeedInfo, lock event.FeedLock) (string, map[string]string) {
	t, name := m.t, fmt.Sprint("f", m.Head())
	info.Adapter = k.Name
	m.do("admin:root", &chat.SetFeed{Feed: name, Info: info, From: m.first})
	m.do("node:n1", &chat.ClaimFeed{Feed: name})
	r := event.FeedReceipt{Feed: name, Epoch: 1, First: m.first, Last: m.Head(), Lock: lock}
	m.do("node:n1", &chat.CutFeed{Feed: name, Epoch: 1, First: r.First, Last: r.Last})
	l, fs := erasedLedger(t, m.World), compliance.NewMemory()
	before, err := compliance.StateAt(t.Context(), l, r.First-1)
	if err != nil {
		t.Fatal(err)
	}
	cut, run, err := compliance.NewCut(name, r.First, r.Last, before, l, compliance.FilterOf(&info))
	if err != nil {
		t.Fatal(err)
	}
	cut.Timeline = m.State().Timeline()
	options := compliance.OptionsOf(&info)
	options.Bool("files")
	a, err := k.New(compliance.Env{Node: "n1", FS: fs, Dir: "a"}, options)
	if err != nil {
		t.Fatal(err)
	}
	done, err := a.Deliver(t.Context(), cut.In(event.Format03), run)
	if err != nil {
		t.Fatal(err)
	}
	r.Name, r.Bytes, r.SHA256 = done.Name, done.Bytes, done.SHA256[:]
	m.do("node:n1", &chat.ReceiptFeed{Receipt: r})
	files := map[string]string{}
	for name, b := range fs.Files() {
		files[name] = string(b)
	}
	return name, files
}

// The hash of a delivered file confirms a guess of its texts, so not even the case of everything has it.
func TestCaseHasNoReceipts(t *testing.T) {
	m := newMarked(t)
	l := newLedger(t, m.World, 0)
	events := m.Events()
	receipt := events[slices.IndexFunc(events, func(e event.Envelope) bool { return e.Kind() == event.KindFeedReceipt })].Event.(*event.FeedReceipt)
	for _, k := range caseKinds {
		for _, only := range []bool{false, true} {
			dir, key := l.exportAs(t, k, nil, compliance.Asked{First: 1, SelectedOnly: only}, m.Head())
			if r, err := proof.Verify(dir, nil, key); err != nil || len(r.Findings) > 0 {
				t.Errorf("%s, selected only %t: %v %+v", k.Name, only, err, r)
			}
			if shows(received(t, dir), receipt.SHA256) {
				t.Errorf("%s, selected only %t: it has the hash of a delivery", k.Name, only)
			}
		}
	}
}

// No case and no proof of a feed with a filter has a text of what it does not select, or a hash that confirms a guess of one.
func TestCanaries(t *testing.T) {
	m := newMarked(t)
	l := newLedger(t, m.World, 0)
	old := &ledger{World: m.World} // the same events as 0.2 has stored them
	var chain event.Chain
	for i, e := range m.Events() {
		e.Salted = false
		chain = old.add(t, e, chain)
		for _, part := range [][]byte{old.entries[i].Body(0), l.entries[i].Body(0), l.entries[i].Label(0)} {
			if part, _, _ = bytes.Cut(part, []byte("z\x10")); bytes.Contains(part, []byte("canary")) { // without field 15, the salt
				sum := sha256.Sum256(part)
				m.guesses = append(m.guesses, sum[:])
			}
		}
	}
	leaks := func(dir fstest.MapFS, marks string) (texts []string, hashes int) {
		all := received(t, dir)
		for _, g := range m.guesses {
			if shows(all, g) {
				hashes++
			}
		}
		return regexp.MustCompile(`(?i)(`+marks+`)[ a-z0-9]*`).FindAllString(string(all), 5), hashes
	}
	check := func(what string, dir fstest.MapFS, key note.Verifier, marks string) {
		t.Helper()
		r, err := proof.Verify(dir, nil, key)
		if err != nil || len(r.Findings) > 0 || r.Said.Messages == 0 || r.Said.Unread > 0 {
			t.Errorf("%s: %v %+v", what, err, r)
		}
		if texts, hashes := leaks(dir, marks); len(texts)+hashes > 0 {
			t.Errorf("%s has %q, and %d hashes that can be guessed", what, texts, hashes)
		}
	}
	asked := compliance.Asked{First: m.first, Rooms: []string{"Lobby"}, People: []string{"bob"}}
	plain, _ := old.exportAs(t, &csv.Kind, nil, asked, m.Head())
	if texts, hashes := leaks(plain, "canary"); len(texts) == 0 || hashes == 0 {
		t.Errorf("in a case of events without salts, this test finds only %q and %d hashes", texts, hashes)
	}
	details := []event.FeedOption{{Name: "room_details", Value: "true"}, {Name: "user_details", Value: "true"}}
	for _, k := range caseKinds {
		marks := "canary|sibling|sweeping|bystander"
		asked.SelectedOnly = true
		for name, l := range map[string]*ledger{"new": l, "old": old} {
			dir, key := l.exportAs(t, k, nil, asked, m.Head())
			check(k.Name+" with only the selected "+name+" events", dir, key, marks+"|alice|mallory|eve@|admin:root|"+string(m.board))
		}
		if asked.SelectedOnly = false; contents.Lists(k.Name) {
			marks = "canary|sibling|sweeping"
		}
		dir, key := l.exportAs(t, k, nil, asked, m.Head())
		if check(k.Name, dir, key, marks); !bytes.Contains(received(t, dir), []byte("own words")) || verified(t, dir, key).Said.Withheld != 2 {
			t.Errorf("%s lacks the words of the search in the room alone, or does not count the other searches", k.Name)
		}
		dir, key = l.exportAs(t, k, nil, compliance.Asked{First: 1, Rooms: []string{"Lobby"}}, m.Head())
		check(k.Name+" of the whole room", dir, key, "canary|sweeping")
		if k != &jsonl.Kind && !bytes.Contains(received(t, dir), []byte("0 found in all readable rooms")) {
			t.Errorf("%s does not say that all rooms were searched", k.Name)
		}
	}
	dir, key := l.exportAs(t, &lyncxml.Kind, details, asked, m.Head())
	check("lyncxml with details", dir, key, "canary|sibling m|bystander")
	for _, k := range caseKinds {
		dir, key := m.deliver(k, event.FeedInfo{Rooms: []event.RoomID{adaptertest.Lobby}})
		check("feed "+k.Name+" of the room", dir, key, "canary|sibling mistake")
		dir, key = m.deliver(k, event.FeedInfo{Categories: []event.CategoryID{adaptertest.General}, Kinds: []string{"posted"}})
		check("feed "+k.Name+" of the posts in the category", dir, key, "canary|sibling mistake|sibling topic|own words")
	}
}
