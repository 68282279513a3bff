package compliance_test

import (
	"bytes"
	"crypto/sha256"
	stdcsv "encoding/csv"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/csv"
	"parley/compliance/eml"
	"parley/compliance/jsonl"
	"parley/compliance/proof"
	"parley/internal/export/culling"
	"parley/log/event"
	"parley/projections/chat"
)

// falcon is a pool in which everything of the listed and withheld messages has the word "canary", and so has each other
// text that could quote them. Everything of the two produced messages has the word "shown".
type falcon struct {
	*marked
	plan                       culling.Plan
	produced, listed, withheld []event.Offset
}

const falconReason = "=1+1, \"advice\"\r\nof counsel"

func newFalcon(t *testing.T) *falcon {
	f := &falcon{marked: &marked{World: adaptertest.NewWorld(), t: t}}
	room, alice, bob := adaptertest.Lobby, adaptertest.Alice, adaptertest.Bob
	admin := func(c chat.Command) { f.do("admin:root", c) }
	f.do("node:n1", &chat.FormPool{Domain: adaptertest.Domain, PoolURI: "sip:parley@" + adaptertest.Domain})
	f.do("node:n1", &chat.StartNode{Version: "test"})
	admin(&chat.CreateUser{User: alice, Info: event.UserInfo{DisplayName: "Alice", Enabled: true}})
	admin(&chat.CreateUser{User: bob, Info: event.UserInfo{DisplayName: "Bob", Enabled: true}})
	admin(&chat.CreateCategory{ID: adaptertest.General, Info: event.CategoryInfo{Name: "General",
		Allowed: []event.Principal{chat.Everyone}, ChatHistory: true, FileUpload: true}})
	lobby := event.RoomInfo{Name: "Lobby", Category: adaptertest.General,
		Type: event.RoomNormal, Privacy: event.PrivacyOpen, Invitations: event.InvitationsInherit}
	admin(&chat.CreateRoom{ID: room, Info: lobby})
	f.do(alice, &chat.Join{Rooms: []event.RoomID{room}})
	f.do(bob, &chat.Join{Rooms: []event.RoomID{room}})
	say := func(word, emoji string) (ref event.MessageRef) {
		file := f.do(bob, &chat.UploadFile{Room: room, Size: uint64(len(word)), SHA256: hashOf(word),
			Type: "text/" + word, Extension: word}).File
		f.do(bob, &chat.Post{Room: room, Story: true, Title: word + " title", Text: word + " text", Links: []event.Link{
			{Kind: event.LinkFile, URI: chat.FileURI(adaptertest.Domain, room, file, word), Name: word + " name"}}})
		posted := f.Events()[f.Head()-1]
		ref = event.MessageRef{MessageID: posted.Event.(*event.Posted).MessageID, Offset: posted.Offset}
		f.do(alice, &chat.DownloadFile{Room: room, File: file, Extension: word})
		to := chat.Target{Seen: f.Head(),
			Subject: event.Subject{MessageID: ref.MessageID, MessageOffset: ref.Offset, PostedAt: posted.At}}
		f.do(alice, &chat.React{Room: room, To: to, Emoji: emoji})
		return ref
	}
	replace := func(word string) event.Offset {
		f.do(bob, &chat.Post{Room: room, Text: word + " to be replaced"})
		posted := f.Events()[f.Head()-1]
		admin(&chat.RemoveMessages{Room: room, Replace: true, Text: word + " replacement",
			Messages: []event.MessageRef{{MessageID: posted.Event.(*event.Posted).MessageID, Offset: posted.Offset}}})
		return posted.Offset
	}
	f.listed = append(f.listed, say("canarya", "🐤").Offset)
	lobby.Name, lobby.Topic, lobby.Description = "Foyer", "canary topic", "canary description"
	current, _ := f.State().Room(room)
	admin(&chat.ChangeRoom{ID: room, Info: lobby, Revision: current.Revision})
	f.produced = append(f.produced, say("shown", "🚀").Offset, replace("shown"))
	f.withheld = append(f.withheld, say("canaryb", "🐤").Offset)
	f.listed = append(f.listed, replace("canary"))
	f.do(bob, &chat.SearchMessages{Rooms: []event.RoomID{room}, Limit: 9,
		Query: event.Query{Text: "canary search", Match: event.MatchAll}})
	admin(&chat.RecordRead{What: "log.read", Filter: "/messages?filter=canary", Purpose: "canary purpose"})
	f.do(bob, &chat.PublishSetting{Setting: event.Setting{Category: "rooms", ExpireType: "static", Content: "canary"}})
	f.plan = culling.Plan{Terms: "falcon", Around: 1, Listed: culling.AllExcept(f.produced, f.Head()),
		Withheld: []culling.Withheld{{Offset: f.withheld[0], Reason: falconReason}}}
	return f
}

func (f *falcon) ledger() *ledger {
	l := erasedLedger(f.t, f.World)
	l.plan = &f.plan
	l.commitIndex(f.t)
	return l
}

// exportEither writes a selection, which ends before the marker of the index, or a complete case, which does not.
func (l *ledger) exportEither(
	t *testing.T, k *compliance.Kind, options []event.FeedOption, q compliance.Asked,
) (fstest.MapFS, note.Verifier) {
	t.Helper()
	end := event.Offset(len(l.events))
	if q.SelectedOnly {
		end = l.index.Marker - 1
	}
	return l.exportPeriodUpTo(t, k, options, q, end)
}

func rowsOf(t *testing.T, dir fstest.MapFS, name string) [][]string {
	t.Helper()
	rows, err := stdcsv.NewReader(bytes.NewReader(dir[name].Data)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	return rows[1:]
}

// offsetsInList returns the last column of a list.
func offsetsInList(t *testing.T, dir fstest.MapFS, name string) (offsets []event.Offset) {
	for _, row := range rowsOf(t, dir, name) {
		var offset event.Offset
		if _, err := fmt.Sscan(row[len(row)-1], &offset); err == nil { // the row of a room has none
			offsets = append(offsets, offset)
		}
	}
	return offsets
}

// No format and no page has anything of a listed or withheld message, and all have the produced ones.
func TestCulledExportHasOnlyWhatIsProduced(t *testing.T) {
	f := newFalcon(t)
	l := f.ledger()
	l.page, l.files = true, extensionFiles{l}
	withFiles := []event.FeedOption{{Name: "files", Value: "true"}}
	type format struct {
		kind    *compliance.Kind
		options []event.FeedOption
	}
	formats := []format{{rsmfKind, withFiles}, {&eml.Kind, append(withFiles, byRecipients)}}
	for _, kind := range caseKinds {
		formats = append(formats, format{kind, withFiles})
	}
	for _, format := range formats {
		for _, asked := range []compliance.Asked{{}, {SelectedOnly: true}, {Rooms: []string{"Lobby"}},
			{People: []string{"alice"}, WithRooms: true},
			{People: []string{"alice"}, WithRooms: true, SelectedOnly: true},
		} {
			name := fmt.Sprintf("%s %v, %+v", format.kind.Name, format.options, asked)
			dir, key := l.exportEither(t, format.kind, format.options, asked)
			top, pages := withPage(t, dir, key)
			all := append(received(t, dir), pages...)
			for _, file := range rsmfFiles(t, dir) {
				all = slices.Concat(all, file.text, slices.Concat(slices.Collect(maps.Values(file.zipped))...))
			}
			found := regexp.MustCompile(`canary[ a-z]*|🐤`).FindAll(all, 5)
			if len(found) > 0 || shows(all, hashOf("canarya")) || shows(all, hashOf("canaryb")) {
				t.Errorf("%s reveals %q, or the hash of a file", name, found)
			}
			wanted := []string{"shown text", "shown title", "shown name", "🚀", "Foyer"}
			if len(asked.People) == 0 {
				wanted = append(wanted, "shown replacement", "download")
			}
			for _, text := range wanted {
				if !strings.Contains(pages, text) {
					t.Errorf("%s lacks %q", name, text)
				}
			}
			said := verified(t, top, key).Said
			if said.Messages != 2 || said.Listed != 2 || said.WithheldMessages != 1 || said.Shared.Files != 1 {
				t.Errorf("%s: %+v", name, said)
			}
			if got := offsetsInList(t, dir, culling.FileListed); !slices.Equal(got, f.listed) {
				t.Errorf("%s lists %v, not %v", name, got, f.listed)
			}
			want := []string{l.events[f.withheld[0]-1].At.UTC().Format(time.DateTime), adaptertest.Bob.Address(),
				adaptertest.Alice.Address(), `'=1+1, "advice" of counsel`, "Foyer", string(adaptertest.Lobby), "4",
				"", fmt.Sprint(f.withheld[0])}
			if got := rowsOf(t, dir, culling.FilePrivilegeLog); len(got) != 1 || !slices.Equal(got[0], want) {
				t.Errorf("%s has the privilege log %q, not %q", name, got, want)
			}
		}
	}
}

// Whatever is asked, each message of the whole export is in exactly one of three places in the culled one.
func TestCulledExportAccountsForEachMessage(t *testing.T) {
	for seed := range seeds() {
		h := newHistory(t, 1+3*seed) // all its events have salts
		l := h.ledger()
		isOther := func(o event.Offset) bool {
			_, isMessage := event.MessageOf(&l.events[o-1])
			return !isMessage
		}
		for i := range 6 {
			q := h.question()
			q.SelectedOnly, l.plan, l.page = i%2 == 0, nil, false
			whole, _ := l.exportEither(t, &jsonl.Kind, nil, q)
			plan, want := &culling.Plan{Terms: "text"}, map[culling.Fate][]event.Offset{}
			for _, offset := range slices.DeleteFunc(l.eventsIn(whole), isOther) {
				fate := culling.Fate(h.random.IntN(3))
				want[fate] = append(want[fate], offset)
				if fate == culling.IsWithheld {
					plan.Withheld = append(plan.Withheld, culling.Withheld{Offset: offset, Reason: "privileged"})
				}
			}
			plan.Listed = culling.AllExcept(want[culling.IsProduced], h.Head())
			l.plan = plan
			dir, key := l.exportEither(t, &jsonl.Kind, nil, q)
			verified(t, dir, key)
			for fate, got := range map[culling.Fate][]event.Offset{
				culling.IsProduced: slices.DeleteFunc(l.eventsIn(dir), isOther),
				culling.IsListed:   offsetsInList(t, dir, culling.FileListed),
				culling.IsWithheld: offsetsInList(t, dir, culling.FilePrivilegeLog),
			} {
				if !slices.Equal(got, want[fate]) {
					t.Errorf("seed %d, %+v: the fate %d have %v, not %v", seed, q, fate, got, want[fate])
				}
			}
			if rows := rowsOf(t, dir, culling.FilePrivilegeLog); len(rows) != len(plan.Withheld)+len(q.Withhold) {
				t.Errorf("seed %d, %+v: the privilege log has %q", seed, q, rows)
			}
			l.page = true
			paged, _ := l.exportEither(t, pick(h.random, append(slices.Clone(caseKinds), rsmfKind)), nil, q)
			top, _ := withPage(t, paged, key)
			verified(t, top, key)
		}
	}
}

// The lists name a room of which nothing is produced, as it was called then, but no withheld room.
func TestListsNameRooms(t *testing.T) {
	f := newFalcon(t)
	info := event.RoomInfo{Category: adaptertest.General, Type: event.RoomNormal, Privacy: event.PrivacyOpen,
		Invitations: event.InvitationsInherit, Description: "canary description"}
	postIn := func(room event.RoomID, command chat.Command) {
		f.do("admin:root", command)
		f.do(adaptertest.Bob, &chat.Join{Rooms: []event.RoomID{room}})
		f.do(adaptertest.Bob, &chat.Post{Room: room, Text: "canary in " + info.Name})
	}
	const side, legal = "00000000-0000-4000-8000-0000000000a1", "00000000-0000-4000-8000-0000000000a2"
	info.Name = "canary legal"
	postIn(legal, &chat.CreateRoom{ID: legal, Info: info})
	info.Name = "Side"
	postIn(side, &chat.CreateRoom{ID: side, Info: info})
	info.Name = "=Renamed"
	postIn(side, &chat.ChangeRoom{ID: side, Info: info})
	f.plan.Listed = culling.AllExcept(f.produced, f.Head())
	l := f.ledger()
	for _, kind := range caseKinds {
		for _, selectedOnly := range []bool{false, true} {
			dir, key := l.exportEither(t, kind, nil,
				compliance.Asked{People: []string{"bob"}, Withhold: []string{legal}, SelectedOnly: selectedOnly})
			verified(t, dir, key)
			var names []string
			for _, row := range rowsOf(t, dir, culling.FileListed) {
				names = append(names, row[slices.Index(culling.Header(culling.FileListed), "room_name")])
			}
			leaks := bytes.Contains(received(t, dir), []byte("canary"))
			if !slices.Equal(names, []string{"Lobby", "Foyer", "Side", "'=Renamed"}) || leaks {
				t.Errorf("%s, selected only: %t: the rooms are %q. It leaks: %t", kind.Name, selectedOnly, names, leaks)
			}
		}
	}
}

// withList returns a copy with another content of a list, and with its hash in proof.json.
func (f *exporter) withList(name string, data []byte) *exporter {
	return f.with(name, data).withProof(func(p *proof.Proof) { p.Case.CulledLists[name] = sha256.Sum256(data) })
}

func TestTamperingWithACulledExport(t *testing.T) {
	f := newFalcon(t)
	f.plan.SearchedFiles, f.plan.UnreadFiles = true, 1
	f.plan.Unread = []culling.UnreadFile{{Offset: f.listed[0], Name: "falcon.zip", Reason: "other type"}}
	l := f.ledger()
	for _, selectedOnly := range []bool{false, true} {
		export := func(plan culling.Plan) *exporter {
			l.plan = &plan
			dir, key := l.exportEither(t, &csv.Kind, nil, compliance.Asked{SelectedOnly: selectedOnly})
			verified(t, dir, key)
			return &exporter{t, l, dir, key}
		}
		x, fewer := export(f.plan), f.plan
		fewer.Listed = culling.AllExcept(f.produced[1:], f.Head())
		expect := func(what, got, want string) {
			t.Helper()
			if !strings.Contains(got, want) {
				t.Errorf("selected only: %v: %s, and the findings are %q, without %q", selectedOnly, what, got, want)
			}
		}

		// The sender has no key.
		expect("a message is moved to the list", findings(t, export(fewer).dir, x.key, proof.FileCheckpoint,
			x.dir[proof.FileCheckpoint].Data), "was changed after the pool wrote the export")
		for name, file := range x.dir {
			for _, text := range []string{"shown text", "advice", "falcon", "bob@"} {
				altered := bytes.Replace(file.Data, []byte(text), bytes.ToUpper([]byte(text)), 1)
				if !bytes.Equal(altered, file.Data) {
					expect(name+" is altered", findings(t, x.dir, x.key, name, altered), ": ")
				}
			}
			expect(name+" is dropped", findings(t, x.dir, x.key, name, nil), ": ")
		}

		for name, change := range map[string][2]string{
			culling.FilePrivilegeLog: {"advice", "advise"}, culling.FileListed: {"bob@", "eve@"},
		} {
			for _, cutMark := range []string{"", "\ufeff"} {
				content := bytes.TrimPrefix(x.dir[name].Data, []byte(cutMark))
				altered := bytes.Replace(content, []byte(change[0]), []byte(change[1]), 1)
				found := findings(t, x.dir, x.key, name, altered)
				expect("a letter is altered", found, fmt.Sprintf("line %d must be", lineOf(content, change[0])))
				expect("a letter is altered", found, change[1])
				if strings.Contains(found, "probably") || strings.Contains(found, "byte order mark") {
					t.Errorf("the verifier guesses a cause: %s", found)
				}
			}
		}

		// Even the pool cannot sign lists that differ from the events.
		for _, name := range culling.Files {
			rows := slices.Collect(bytes.Lines(x.dir[name].Data))
			last := len(rows) - 1
			expect("a row is dropped", x.withList(name, slices.Concat(rows[:last]...)).findings(),
				name+": lacks the row")
			expect("a row is added", x.withList(name, slices.Concat(append(rows, rows[last])...)).findings(),
				name+": has more rows")
			otherAuthor := bytes.Replace(x.dir[name].Data, []byte("bob@"), []byte("eve@"), 1)
			expect("an author is altered", x.withList(name, otherAuthor).findings(), name+": does not say")
			otherRoom := bytes.Replace(x.dir[name].Data, []byte(",Foyer,"), []byte(",Attic,"), 1)
			expect("a room's name is altered", x.withList(name, otherRoom).findings(), name+": does not say")
		}
		expect("only the plan lists a message",
			x.withProof(func(p *proof.Proof) { p.Case.Culling.Listed = fewer.Listed }).findings(), culling.FileListed)
		expect("the plan is gone", x.withProof(func(p *proof.Proof) { p.Case.Culling = nil }).findings(),
			proof.FileProof)
		expect("the format is that of 0.6",
			x.withProof(func(p *proof.Proof) { p.Format = "parley-case/5" }).findings(),
			proof.FileProof)
		if selectedOnly {
			x.drop(slices.IndexFunc(x.records(), func(r record) bool { return r.offset == f.listed[0] }))
		}
	}
}

func TestPlanRefusesEventsWithoutSalts(t *testing.T) {
	f := newFalcon(t)
	firstMessage := f.listed[0]
	for _, test := range []struct {
		name         string
		lastUnsalted event.Offset
		produced     []event.Offset
		selectedOnly bool
		named        string
	}{
		{"text and file", firstMessage, f.produced, false, fmt.Sprintf(": %d, %d.", firstMessage-1, firstMessage)},
		{"file of a newer message", firstMessage - 1, f.produced, false, fmt.Sprintf(": %d.", firstMessage-1)},
		{"a selection hides the text", firstMessage, f.produced, true, fmt.Sprintf(": %d.", firstMessage-1)},
		{"old messages are produced", firstMessage, append([]event.Offset{firstMessage}, f.produced...), false, ""},
	} {
		var refusal error
		plan := culling.Plan{Terms: "falcon", Listed: culling.AllExcept(test.produced, f.Head())}
		l, chain := &ledger{World: f.World, plan: &plan, refusal: &refusal}, event.Chain{}
		for _, e := range erasedLedger(t, f.World).events {
			e.Salted = e.Offset > test.lastUnsalted
			chain = l.add(t, e, chain)
		}
		l.commitIndex(t)
		dir, key := l.exportEither(t, &jsonl.Kind, nil, compliance.Asked{SelectedOnly: test.selectedOnly})
		if test.named == "" && refusal == nil {
			verified(t, dir, key)
		} else if test.named == "" || refusal == nil || !strings.Contains(refusal.Error(), test.named) || len(dir) > 0 {
			t.Errorf("%s: %d files and the error %v, want one with %q", test.name, len(dir), refusal, test.named)
		}
	}
}

// A selection has no hash with which a guess of an old listed text could be tested.
func TestSelectionListsTextsWithoutSalts(t *testing.T) {
	h := newHistory(t, 0)
	l := h.ledger()
	l.plan = &culling.Plan{Terms: "nothing", Listed: culling.AllExcept(nil, h.Head())}
	dir, key := l.exportEither(t, &jsonl.Kind, nil, compliance.Asked{SelectedOnly: true})
	verified(t, dir, key)
	listed, all := offsetsInList(t, dir, culling.FileListed), received(t, dir)
	if listed[0] >= h.salted {
		t.Fatal("no listed message is old")
	}
	for _, offset := range listed {
		e, err := event.ParseHead(offset, l.events[offset-1].At, l.entries[offset-1].Stored(0))
		if err != nil {
			t.Fatal(err)
		}
		leaf := e.RecordHash()
		if !e.Salted && (shows(all, e.BodyHash) || shows(all, e.Leaf[:]) || shows(all, leaf[:])) {
			t.Errorf("the export has a hash of event %d", offset)
		}
	}
}
