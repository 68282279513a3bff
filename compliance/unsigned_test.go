package compliance_test

import (
	"bytes"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/csv"
	"parley/compliance/jsonl"
	"parley/compliance/proof"
	"parley/internal/export/culling"
	"parley/internal/export/guestlist"
	"parley/internal/export/verdict"
	"parley/log/event"
	"parley/projections/chat"
)

// unsigned is a directory in which somebody alters proof.json, and what belongs to it.
type unsigned struct {
	fstest.MapFS
	*proof.Proof
}

// rewrite alters the first file of a case, with its size and hash.
func (u unsigned) rewrite(t *testing.T, pattern, by string) {
	t.Helper()
	part := &u.Case.Parts[0]
	old := string(u.MapFS[part.Name].Data)
	b := regexp.MustCompile(pattern).ReplaceAllString(old, by)
	if b == old {
		t.Errorf("%q changes nothing in the file", pattern)
	}
	u.MapFS[part.Name] = &fstest.MapFile{Data: []byte(b)}
	r := receiptOf(map[string]string{part.Name: b}, part.Name)
	part.Bytes, part.SHA256 = r.Bytes, tlog.Hash(r.SHA256)
}

// Whatever is altered in proof.json is found, or the report says what was not checked: also in a case that the pool signs so.
func TestUnsigned(t *testing.T) {
	w, m := adaptertest.Scene()
	adaptertest.Late(w)
	l := newLedger(t, w, 0)
	inCSV, key := l.export(t, &csv.Kind, []string{"Lobby"}, []string{"alice", "bob"}, m.Directory+1, m.Lost)
	inJSON, _ := l.export(t, &jsonl.Kind, nil, nil, m.Directory+1, m.Lost)
	set := newForger(t, "csv", &csv.Kind)
	configured, configuredKey := configuredFeed(t)

	o, first := aliceAndOthers(t)
	asked := compliance.Asked{First: first, People: []string{"alicia"}, WithConversations: true}
	direct, directKey := o.caseOf(&csv.Kind, asked)
	const alice = adaptertest.Alice
	asked = compliance.Asked{First: 1, People: []string{"alice"}, WithRooms: true}
	inRooms, roomsKey := aliceInRooms(t).caseOf(&csv.Kind, asked)
	fromSlack, slackKey := aliceFromSlack(t).caseOf(&csv.Kind, asked)
	privileged, _ := privilegedWorld(t)
	asked = compliance.Asked{First: 1, Withhold: []string{"secret name"}}
	withheld, withheldKey := newLedger(t, privileged.World, 0).exportAs(t, &csv.Kind, nil, asked, privileged.Head())
	inRSMF, rsmfKey := aliceFromSlack(t).caseOf(rsmfKind, compliance.Asked{First: 1})
	indiscreet := indiscreetLedger(t)
	indiscreet.page = false
	discreet, discreetKey := indiscreet.exportAll(t, &csv.Kind,
		compliance.Asked{Withhold: []string{"secret name"}, WithoutMatches: true})
	falcon := newFalcon(t)
	falcon.plan.Unselected = []culling.Unselected{
		{Offset: 2, Room: "other", MessageID: 3, By: "sip:ann@x", At: 1, Reason: "advice"},
	}
	culled, culledKey := falcon.ledger().exportEither(t, &csv.Kind, nil, compliance.Asked{})

	withGuests, guestsKey := newOfficeWithGuests(t).caseWithGuestList(compliance.Asked{})

	type alter func(unsigned)
	unselected := func(change func(*culling.Unselected)) alter {
		return func(u unsigned) { change(&u.Case.Culling.Unselected[0]) }
	}
	guest := func(change func(*guestlist.Guest)) alter {
		return func(u unsigned) {
			change(&u.Case.Guests[0])
			u.MapFS[guestlist.File] = &fstest.MapFile{Data: guestlist.Of(u.Case.Guests).CSV()}
		}
	}
	vouchesForGuests := func(r *proof.Report) bool {
		return strings.Contains(fmt.Sprint(r.Verdict().Vouched), "guests")
	}
	group := func(g proof.CaseGroup) alter {
		return func(u unsigned) { u.Case.Groups = []proof.CaseGroup{g} }
	}
	owner := func(o proof.EarlierOwner) alter {
		return func(u unsigned) { u.Case.EarlierOwners = []proof.EarlierOwner{o} }
	}
	author := func(period event.Tenure) alter {
		return func(u unsigned) { u.Case.Authors = []event.Tenures{{period}} }
	}
	type told func(*proof.Report) bool
	vouchesForMentions := func(r *proof.Report) bool {
		return strings.Contains(fmt.Sprint(r.Verdict().Vouched), "whom messages mention")
	}
	// TestAlteredProofOfAWall in package proof alters these.
	fields := map[string]bool{"wall.id": true, "wall.since": true, "wall.until": true, "wall.held": true, "wall.unsalted_events": true}
	for _, name := range []string{"id", "since", "until", "complete"} { // see TestSupervisionWithChangedFiles
		fields["supervision."+name] = true
	}
	for _, name := range []string{"from_event", "room_ranges", "room_ranges.room", "room_ranges.ranges",
		"room_ranges.ranges.first", "room_ranges.ranges.last", "by_author", "without_administration"} {
		fields["case."+name] = true // the verdict names each; see TestNarrowedSelectionDoesNotPassForAWiderOne
	}
	for _, c := range []struct {
		field, what string
		dir         fstest.MapFS
		key         note.Verifier
		alter       alter
		told        told // nil: there must be a finding
	}{
		{"format", "the first one, without texts", set.dir, set.key, func(u unsigned) {
			u.Format, u.Chain = "parley-proof/1", nil
			delete(u.MapFS, proof.FileContext)
			delete(u.MapFS, proof.FileTexts)
		}, func(r *proof.Report) bool { return !r.Said.Compared }},
		{"format", "of a feed", inCSV, key, func(u unsigned) { u.Format, u.Case = "parley-proof/2", nil }, nil},
		{"kind", "another", inCSV, key, func(u unsigned) { u.Kind = proof.KindSelection }, nil},
		{"features", "of another kind", set.dir, set.key, func(u unsigned) { u.Require("index") }, nil},
		{"feed", "another", set.dir, set.key, func(u unsigned) { u.Feed = "g" }, nil},
		{"feed", "another", inCSV, key, func(u unsigned) {
			part := &u.Case.Parts[0]
			name := strings.Replace(part.Name, "case", "f", 1)
			u.MapFS[name] = u.MapFS[part.Name]
			delete(u.MapFS, part.Name)
			u.Feed, part.Name = "f", name
		}, nil},
		{"first", "later", set.dir, set.key, func(u unsigned) { u.First++ }, nil},
		{"first", "later", inCSV, key, func(u unsigned) { u.First++ }, nil},
		{"last", "earlier", set.dir, set.key, func(u unsigned) { u.Last-- }, nil},
		{"last", "earlier", inCSV, key, func(u unsigned) { u.Last-- }, nil},
		{"end", "earlier", set.dir, set.key, func(u unsigned) { u.End-- }, nil},
		{"end", "earlier", inCSV, key, func(u unsigned) { u.End-- }, nil},
		{"tree_size", "smaller", set.dir, set.key, func(u unsigned) { u.Size-- }, nil},
		{"tree_size", "larger", inCSV, key, func(u unsigned) { u.Size++ }, nil},
		{"frontier", "another hash", inCSV, key, func(u unsigned) { u.Frontier[0][0]++ }, nil},
		{"frontier", "one more", set.dir, set.key, func(u unsigned) { u.Frontier = append(u.Frontier, tlog.Hash{}) }, nil},
		{"consistency", "another hash", inCSV, key, func(u unsigned) { u.Consistency[0][0]++ }, nil},
		{"consistency", "one more", set.dir, set.key, func(u unsigned) { u.Consistency = append(u.Consistency, tlog.Hash{}) }, nil},
		{"since.tree_size", "later than the log", set.dir, set.key, func(u unsigned) { u.Since = &proof.Since{Size: u.Size + 1} }, nil},
		{"since.consistency", "too many hashes", inCSV, key, func(u unsigned) { u.Since = &proof.Since{Size: 1, Consistency: make([]tlog.Hash, 65)} }, nil},
		{"adapter", "a program, for a feed in the log", set.dir, set.key, func(u unsigned) { u.Adapter = "external" }, nil},
		{"adapter", "a program, for a feed in the configuration", configured, configuredKey, func(u unsigned) { u.Adapter = "external" },
			func(r *proof.Report) bool { return r.Said.Unread == 1 && r.Said.Unsigned }},
		{"adapter", "another format", configured, configuredKey, func(u unsigned) { u.Adapter = "jsonl" }, nil},
		{"adapter", "none", configured, configuredKey, func(u unsigned) { u.Adapter = "" }, nil},
		{"adapter", "a program, and a text is another", inCSV, key, func(u unsigned) {
			u.Adapter = "external"
			u.rewrite(t, ",hello,", ",hullo,")
		}, nil},
		{"adapter", "none, and a text is another", inCSV, key, func(u unsigned) {
			u.Adapter = ""
			u.rewrite(t, ",hello,", ",hullo,")
		}, nil},
		{"chain", "another", inJSON, key, func(u unsigned) { u.Chain[0]++ }, nil},
		{"chain", "another, and none in the file", inJSON, key, func(u unsigned) {
			u.Chain[0]++
			u.rewrite(t, `"chain":"[0-9a-f]*"`, `"chain":""`)
		}, nil},
		{"chain", "another, which this format does not show", inCSV, key, func(u unsigned) { u.Chain[0]++ }, func(r *proof.Report) bool { return r.Said.Adapter == "csv" }},
		{"case.rooms", "all", inCSV, key, func(u unsigned) { u.Case.Rooms = nil }, nil},
		{"case.people", "fewer", inCSV, key, func(u unsigned) { u.Case.People = u.Case.People[:1] }, nil},
		{"case.during.address", "only one of the people", inCSV, key, func(u unsigned) { u.Case.During = event.Tenures{{Address: u.Case.People[0]}} }, nil},
		{"case.during.from", "after its messages", inCSV, key, func(u unsigned) {
			u.Case.During = event.Tenures{{Address: u.Case.People[0], From: u.Case.Until + 1}, {Address: u.Case.People[1]}}
		}, nil},
		{"case.during.to", "before its messages", inCSV, key, func(u unsigned) {
			u.Case.During = event.Tenures{{Address: u.Case.People[0], To: 1}, {Address: u.Case.People[1]}}
		}, nil},
		{"case.by_posting", "claimed", inJSON, key, func(u unsigned) { u.Case.ByPosting = true }, func(r *proof.Report) bool { return r.Case.ByPosting }},
		{"case.since", "earlier", inCSV, key, func(u unsigned) { u.Case.Since -= 1e9 }, nil},
		{"case.until", "later", inCSV, key, func(u unsigned) { u.Case.Until += 1e10 }, nil},
		{"case.options", "the file is guarded, and says so", inCSV, key, func(u unsigned) { u.Case.Options = map[string]string{"guard": "true"} },
			func(r *proof.Report) bool { return r.Case.Options["guard"] == "true" }},
		{"case.options", "with the contents of files", inJSON, key, func(u unsigned) { u.Case.Options = map[string]string{"files": "true"} },
			func(r *proof.Report) bool { return r.Case.Options["files"] == "true" }},
		{"case.imported_later.messages", "another number", inCSV, key, func(u unsigned) {
			u.Case.Later = &proof.CaseLater{Messages: 7, First: u.Case.Until + 1, Last: u.Case.Until + 1}
		},
			func(r *proof.Report) bool { return r.Case.Later.Messages == 7 }},
		{"case.imported_later.messages", "none", inCSV, key, func(u unsigned) { u.Case.Later = &proof.CaseLater{First: u.Case.Until + 1, Last: u.Case.Until + 1} }, nil},
		{"case.imported_later.first", "in the time of the case", inCSV, key, func(u unsigned) {
			u.Case.Later = &proof.CaseLater{Messages: 7, First: u.Case.Until, Last: u.Case.Until + 1}
		}, nil},
		{"case.imported_later.last", "before the first", inCSV, key, func(u unsigned) {
			u.Case.Later = &proof.CaseLater{Messages: 7, First: u.Case.Until + 2, Last: u.Case.Until + 1}
		}, nil},
		{"case.corrected_later.messages", "another number", inCSV, key, func(u unsigned) {
			u.Case.Newer = &proof.CaseLater{Messages: 7, First: u.Case.Until + 1, Last: u.Case.Until + 1}
		},
			func(r *proof.Report) bool { return r.Case.Newer.Messages == 7 }},
		{"case.corrected_later.messages", "none", inCSV, key, func(u unsigned) { u.Case.Newer = &proof.CaseLater{First: u.Case.Until + 1, Last: u.Case.Until + 1} }, nil},
		{"case.corrected_later.first", "in the time of the case", inCSV, key, func(u unsigned) {
			u.Case.Newer = &proof.CaseLater{Messages: 7, First: u.Case.Until, Last: u.Case.Until + 1}
		}, nil},
		{"case.corrected_later.last", "before the first", inCSV, key, func(u unsigned) {
			u.Case.Newer = &proof.CaseLater{Messages: 7, First: u.Case.Until + 2, Last: u.Case.Until + 1}
		}, nil},
		{"case.with_conversations", "claimed in the format of 0.3", inCSV, key,
			func(u unsigned) { u.Format, u.Case.WithConversations = "parley-case/2", true }, nil},
		{"case.with_conversations", "denied", direct, directKey,
			func(u unsigned) { u.Case.WithConversations = false }, nil},
		{"case.conversations", "fewer", direct, directKey,
			func(u unsigned) { u.Case.Conversations = u.Case.Conversations[1:] }, nil},
		{"case.conversations", "also a room that is none", direct, directKey, func(u unsigned) {
			u.Case.Conversations = append(u.Case.Conversations, adaptertest.Lobby)
			slices.Sort(u.Case.Conversations)
		}, nil},
		{"case.conversations", "out of order", direct, directKey,
			func(u unsigned) { slices.Reverse(u.Case.Conversations) }, nil},
		{"case.imported_conversations", "fewer", fromSlack, slackKey,
			func(u unsigned) { u.Case.ImportedConversations = u.Case.ImportedConversations[1:] }, nil},
		{"case.imported_conversations", "a native one", inRooms, roomsKey,
			func(u unsigned) { u.Case.ImportedConversations = u.Case.Conversations },
			func(r *proof.Report) bool { return len(r.Case.ImportedConversations) == 1 }},
		{"case.imported_direct", "fewer", inRSMF, rsmfKey,
			func(u unsigned) { u.Case.ImportedDirect = u.Case.ImportedDirect[1:] }, nil},
		{"case.imported_direct", "in another format", fromSlack, slackKey,
			func(u unsigned) { u.Case.ImportedDirect = u.Case.Conversations }, nil},
		{"case.restored", "invented", inRSMF, rsmfKey, func(u unsigned) {
			u.Case.Restored = map[event.RoomID][]event.Offset{u.Case.ImportedDirect[0]: {1}}
		}, nil},
		{"case.hidden", "after the case", inRooms, roomsKey,
			func(u unsigned) { u.Case.Hidden = []event.Offset{u.Last + 1} }, nil},
		{"case.hidden", "in the format of 0.3", inCSV, key,
			func(u unsigned) { u.Format, u.Case.Hidden = "parley-case/2", []event.Offset{u.Last} }, nil},
		{"case.files_of_other_rooms", "negative", inRooms, roomsKey,
			func(u unsigned) { u.Case.FilesElsewhere = -1 }, nil},
		{"case.without_policy_matches", "in an earlier format", inRooms, roomsKey,
			func(u unsigned) { u.Format, u.Case.WithoutMatches = "parley-case/4", true }, nil},
		{"case.omitted_kinds", "denied", discreet, discreetKey, func(u unsigned) { u.Case.OmittedKinds = nil }, nil},
		{"case.omitted_kinds", "with a kind that must be there", discreet, discreetKey,
			func(u unsigned) { u.Case.OmittedKinds = append(u.Case.OmittedKinds, "message_imported") }, nil},
		{"case.sealed_purges", "denied", discreet, discreetKey, func(u unsigned) { u.Case.SealedPurges = nil }, nil},
		{"case.sealed_purges", "after the case", discreet, discreetKey,
			func(u unsigned) { u.Case.SealedPurges = append(u.Case.SealedPurges, u.Last+1) }, nil},
		{"case.guests.person", "another", withGuests, guestsKey,
			guest(func(g *guestlist.Guest) { g.Person = eve }), nil},
		{"case.guests.room", "another", withGuests, guestsKey,
			guest(func(g *guestlist.Guest) { g.Room = adaptertest.Lobby }), nil},
		{"case.guests.first", "after the guest's message", withGuests, guestsKey,
			guest(func(g *guestlist.Guest) { g.First = g.Last + 1 }), nil},
		{"case.guests.last", "before the guest's message", withGuests, guestsKey,
			guest(func(g *guestlist.Guest) { g.Last-- }), nil},
		{"case.guests.later", "of an author", withGuests, guestsKey,
			guest(func(g *guestlist.Guest) { g.Later = true }), nil},
		{"case.guests.name", "another", withGuests, guestsKey,
			guest(func(g *guestlist.Guest) { g.Name = "Eve" }), vouchesForGuests},
		{"case.mentioned.first", "before the case", discreet, discreetKey,
			func(u unsigned) { u.Case.Mentioned[0].First = 0 }, nil},
		{"case.mentioned.last", "after the case", discreet, discreetKey,
			func(u unsigned) { u.Case.Mentioned[0].Last = u.Last + 1 }, nil},
		{"case.mentioned.mention", "another", discreet, discreetKey,
			func(u unsigned) { u.Case.Mentioned[0].Mention = "@eve" }, vouchesForMentions},
		{"case.mentioned.person", "another", discreet, discreetKey,
			func(u unsigned) { u.Case.Mentioned[0].Person = eve }, vouchesForMentions},
		{"case.mentioned.name", "another", discreet, discreetKey,
			func(u unsigned) { u.Case.Mentioned[0].Name = "Eve" }, vouchesForMentions},
		{"case.culling.terms", "none", culled, culledKey, func(u unsigned) { u.Case.Culling.Terms = "" }, nil},
		{"case.culling.terms", "others", culled, culledKey, func(u unsigned) { u.Case.Culling.Terms = "osprey" },
			func(r *proof.Report) bool { return r.Case.Culling.Terms == "osprey" }},
		{"case.culling.around", "more", culled, culledKey, func(u unsigned) { u.Case.Culling.Around = 7 },
			func(r *proof.Report) bool { return r.Case.Culling.Around == 7 }},
		{"case.culling.listed.first", "with a produced message", culled, culledKey,
			func(u unsigned) { u.Case.Culling.Listed[1].First-- }, nil},
		{"case.culling.listed.last", "without a listed message", culled, culledKey,
			func(u unsigned) { u.Case.Culling.Listed[0].Last = 1 }, nil},
		{"case.culling.withheld.offset", "another", culled, culledKey,
			func(u unsigned) { u.Case.Culling.Withheld[0].Offset++ }, nil},
		{"case.culling.withheld.reason", "another", culled, culledKey,
			func(u unsigned) { u.Case.Culling.Withheld[0].Reason = "trade secret" }, nil},
		{"case.culling.withheld_unselected.offset", "another", culled, culledKey,
			unselected(func(m *culling.Unselected) { m.Offset++ }), nil},
		{"case.culling.withheld_unselected.room", "another", culled, culledKey,
			unselected(func(m *culling.Unselected) { m.Room = "third" }), nil},
		{"case.culling.withheld_unselected.room_name", "another", culled, culledKey,
			unselected(func(m *culling.Unselected) { m.RoomName = "Deals" }), nil},
		{"case.culling.withheld_unselected.message_id", "another", culled, culledKey,
			unselected(func(m *culling.Unselected) { m.MessageID++ }), nil},
		{"case.culling.withheld_unselected.version_of", "another", culled, culledKey,
			unselected(func(m *culling.Unselected) { m.VersionOf = 1 }), nil},
		{"case.culling.withheld_unselected.by", "another", culled, culledKey,
			unselected(func(m *culling.Unselected) { m.By = "sip:eve@x" }), nil},
		{"case.culling.withheld_unselected.at", "another", culled, culledKey,
			unselected(func(m *culling.Unselected) { m.At += event.Time(time.Hour) }), nil},
		{"case.culling.withheld_unselected.reason", "another", culled, culledKey,
			unselected(func(m *culling.Unselected) { m.Reason = "trade secret" }), nil},
		{"case.culling.sealed_kinds", "none", culled, culledKey,
			func(u unsigned) { u.Case.Culling.SealedKinds = nil }, nil},
		{"case.culling.searched_files", "claimed", culled, culledKey,
			func(u unsigned) { u.Case.Culling.SearchedFiles = true },
			func(r *proof.Report) bool { return r.Case.Culling.SearchedFiles }},
		{"case.culling.unread_files", "without a search of files", culled, culledKey,
			func(u unsigned) { u.Case.Culling.UnreadFiles = 3 }, nil},
		{"case.culled_lists", "none", culled, culledKey, func(u unsigned) { u.Case.CulledLists = nil }, nil},
		{"case.with_rooms", "denied", inRooms, roomsKey, func(u unsigned) { u.Case.WithRooms = false }, nil},
		{"case.with_rooms", "in the format of 0.4", inRooms, roomsKey,
			func(u unsigned) { u.Format = "parley-case/3" }, nil},
		{"case.received.room", "none", inRooms, roomsKey, func(u unsigned) { u.Case.Received = nil }, nil},
		{"case.received.room", "out of order", inRooms, roomsKey,
			func(u unsigned) { slices.Reverse(u.Case.Received) }, nil},
		{"case.received.ranges.first", "earlier", inRooms, roomsKey, func(u unsigned) {
			for _, room := range u.Case.Received {
				room.Ranges[0].First = 1
			}
		}, nil},
		{"case.received.ranges.last", "after the case", inRooms, roomsKey,
			func(u unsigned) { u.Case.Received[0].Ranges[0].Last = u.Last + 1 }, nil},
		{"case.withheld.room", "another", withheld, withheldKey,
			func(u unsigned) { u.Case.Withheld[0].Room = adaptertest.Empty }, nil},
		{"case.withheld.messages", "fewer", withheld, withheldKey,
			func(u unsigned) { u.Case.Withheld[0].Messages-- }, nil},
		{"case.files_of_other_rooms", "more", withheld, withheldKey, func(u unsigned) { u.Case.FilesElsewhere = 7 },
			func(r *proof.Report) bool { return r.Case.FilesElsewhere == 7 }},
		// The verdict names groups, earlier owners and authors, for which only the pool's signature vouches.
		{"case.groups.name", "another", direct, directKey, group(proof.CaseGroup{Name: "Desk", Members: 1}),
			func(r *proof.Report) bool { return r.Case.Groups[0].Name == "Desk" }},
		{"case.groups.name", "none", direct, directKey, group(proof.CaseGroup{Members: 1}), nil},
		{"case.groups.members", "none", direct, directKey, group(proof.CaseGroup{Name: "Desk"}), nil},
		{"case.groups.members", "more than the people", direct, directKey,
			group(proof.CaseGroup{Name: "Desk", Members: 9}), nil},
		{"case.earlier_owners.had", "none", direct, directKey, owner(proof.EarlierOwner{Name: "Al"}), nil},
		{"case.earlier_owners.had", "another", direct, directKey, owner(proof.EarlierOwner{Had: "al"}),
			func(r *proof.Report) bool { return r.Case.EarlierOwners[0].Had == "al" }},
		{"case.earlier_owners.until", "another", direct, directKey, owner(proof.EarlierOwner{Had: "al", Until: 7}),
			func(r *proof.Report) bool { return r.Case.EarlierOwners[0].Until == 7 }},
		{"case.earlier_owners.name", "another", direct, directKey, owner(proof.EarlierOwner{Had: "al", Name: "Al"}),
			func(r *proof.Report) bool { return r.Case.EarlierOwners[0].Name == "Al" }},
		{"case.earlier_owners.address", "another", direct, directKey,
			owner(proof.EarlierOwner{Had: "al", Address: eve}),
			func(r *proof.Report) bool { return r.Case.EarlierOwners[0].Address == eve }},
		{"case.authors.address", "none", direct, directKey, author(event.Tenure{From: 1, To: 2}), nil},
		{"case.authors.address", "another", direct, directKey, author(event.Tenure{Address: eve, From: 1, To: 2}),
			func(r *proof.Report) bool { return r.Case.Authors[0][0].Address == eve }},
		{"case.authors.from", "after its end", direct, directKey,
			author(event.Tenure{Address: alice, From: 3, To: 2}), nil},
		{"case.authors.to", "later", direct, directKey, author(event.Tenure{Address: alice, From: 1, To: 9}),
			func(r *proof.Report) bool { return r.Case.Authors[0][0].To == 9 }},
		{"clock_corrections.offset", "claimed", inCSV, key,
			func(u unsigned) { u.Corrections = []event.Correction{{Offset: 1}} }, nil},
		{"clock_corrections.at", "claimed", inCSV, key,
			func(u unsigned) { u.Corrections = []event.Correction{{At: 1}} }, nil},
		{"losses.event", "claimed", set.dir, set.key,
			func(u unsigned) { u.Losses = []verdict.Loss{{Event: 1}} }, nil},
		{"losses.cause", "claimed", set.dir, set.key,
			func(u unsigned) { u.Losses = []verdict.Loss{{Cause: verdict.Restore}} }, nil},
		{"losses.since", "claimed", set.dir, set.key,
			func(u unsigned) { u.Losses = []verdict.Loss{{Since: 1}} }, nil},
		{"losses.until", "claimed", set.dir, set.key,
			func(u unsigned) { u.Losses = []verdict.Loss{{Until: 1}} }, nil},
		{"losses.noticed", "claimed", set.dir, set.key,
			func(u unsigned) { u.Losses = []verdict.Loss{{Noticed: true}} }, nil},
		{"sure_until", "claimed", set.dir, set.key, func(u unsigned) { u.SureUntil = 1 },
			func(r *proof.Report) bool { return r.SureUntil == 1 }},
		{"case.page", "claimed", inCSV, key, func(u unsigned) { u.Case.Page = proof.PageFormat }, nil},
		{"case.page", "of no format", inCSV, key, func(u unsigned) { u.Case.Page = "none" }, nil},
		{"case.parts.first", "later", inCSV, key, func(u unsigned) { u.Case.Parts[0].First++ }, nil},
		{"case.parts.last", "earlier", inCSV, key, func(u unsigned) { u.Case.Parts[0].Last-- }, nil},
		{"case.parts.last", "before its first", inCSV, key, func(u unsigned) {
			p := u.Case.Parts[0]
			u.Case.Parts = []proof.CasePart{{First: p.First, Last: p.First - 1}, p}
		}, nil},
		{"case.parts.name", "none", inCSV, key, func(u unsigned) {
			delete(u.MapFS, u.Case.Parts[0].Name)
			u.Case.Parts[0].Name = ""
		}, nil},
		{"case.parts.bytes", "fewer", inCSV, key, func(u unsigned) { u.Case.Parts[0].Bytes-- }, nil},
		{"case.parts.sha256", "another", inCSV, key, func(u unsigned) { u.Case.Parts[0].SHA256[0]++ }, nil},
	} {
		fields[c.field] = true
		u := unsigned{fstest.MapFS{}, nil}
		for name, f := range c.dir {
			u.MapFS[name] = &fstest.MapFile{Data: bytes.Clone(f.Data)}
		}
		if r, err := proof.Verify(u.MapFS, nil, c.key); err != nil || len(r.Findings) > 0 || r.Said.Unread > 0 {
			t.Fatalf("%s: as it was: %v %+v", c.field, err, r)
		}
		var err error
		if u.Proof, err = proof.ParseProof(c.dir[proof.FileProof].Data); err != nil {
			t.Fatal(err)
		}
		c.alter(u)
		js, err := u.Encode()
		if err != nil {
			t.Fatal(err)
		}
		u.MapFS[proof.FileProof].Data = js
		if u.Case != nil {
			whole(t, u.MapFS)
		}
		r, err := proof.Verify(u.MapFS, nil, c.key)
		switch {
		case err != nil:
			t.Errorf("%s: %s: %v", c.field, c.what, err)
		case c.told == nil && len(r.Findings) == 0:
			t.Errorf("%s: %s: not found: %+v", c.field, c.what, r)
		case c.told != nil && (len(r.Findings) > 0 || !c.told(r)):
			t.Errorf("%s: %s: not told: %+v", c.field, c.what, r)
		}
	}
	for _, f := range fieldsOf(reflect.TypeFor[proof.Proof](), "") {
		if !fields[f] {
			t.Errorf("what if %s is altered?", f)
		}
	}
}

// fieldsOf returns the names of all fields in JSON.
func fieldsOf(t reflect.Type, prefix string) (out []string) {
	for k := range t.NumField() {
		f := t.Field(k)
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		inner := f.Type
		for slices.Contains([]reflect.Kind{reflect.Pointer, reflect.Slice}, inner.Kind()) {
			inner = inner.Elem()
		}
		switch {
		case !f.IsExported(), name == "-":
		case f.Anonymous && name == "":
			out = append(out, fieldsOf(inner, prefix)...)
		case inner.Kind() == reflect.Struct:
			out = append(out, fieldsOf(inner, prefix+name+".")...)
		default:
			out = append(out, prefix+name)
		}
	}
	return out
}

// configuredFeed returns the proof for a feed in the configuration of the nodes, whose settings the log does not have.
func configuredFeed(t *testing.T) (fstest.MapFS, note.Verifier) {
	t.Helper()
	f := &forger{kind: &csv.Kind, info: event.FeedInfo{Adapter: "csv"}}
	f.w, _ = adaptertest.Scene()
	f.last = f.w.Head()
	for _, c := range []chat.Command{&chat.ClaimFeed{Feed: "f"}, &chat.CutFeed{Feed: "f", Epoch: 1, First: 1, Last: f.last}} {
		if _, err := f.w.Node("n1").Submit(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	f.log = newLedger(t, f.w, 0)
	files, receipt, err := f.write(f.log, nil)
	if err != nil {
		t.Fatal(err)
	}
	dir, key := f.prove(t, f.log, files, receipt)
	p, err := proof.ParseProof(dir[proof.FileProof].Data)
	if err != nil {
		t.Fatal(err)
	}
	p.Adapter = "csv"
	if dir[proof.FileProof].Data, err = p.Encode(); err != nil {
		t.Fatal(err)
	}
	return dir, key
}
