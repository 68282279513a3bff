package compliance_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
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
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/named"
)

func verified(t *testing.T, dir fstest.MapFS, key note.Verifier) *proof.Report {
	t.Helper()
	r, err := proof.Verify(dir, nil, key)
	if err != nil || len(r.Findings) > 0 {
		t.Fatalf("%v %+v", err, r)
	}
	return r
}

// findings verifies a directory with another content of one file; nil: without it.
func findings(t *testing.T, dir fstest.MapFS, key note.Verifier, name string, data []byte) string {
	t.Helper()
	dir = maps.Clone(dir)
	if dir[name] = (&fstest.MapFile{Data: data}); data == nil {
		delete(dir, name)
	}
	r, err := proof.Verify(dir, nil, key)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Trim(fmt.Sprint(r.Findings), "[]")
}

// Each hash in a selection covers a salt that the receiver does not get, or only events that have a salt, wherever the
// pool began to write salts. Only the path of the index's root can need others, each of more events than follow it.
func TestSelectionHasNoHashToGuess(t *testing.T) {
	w, _ := adaptertest.Scene()
	adaptertest.Late(w)
	for from := event.Offset(0); from <= w.Head(); from += 1 + from/4 {
		l := saltedLedger(t, w, 0, from).withIndex(t)
		for _, person := range []event.Principal{adaptertest.Alice, adaptertest.Bob} {
			dir, key := l.exportAs(t, &jsonl.Kind, nil, compliance.Asked{First: 1, People: []string{string(person)}, SelectedOnly: true}, w.Head())
			r, all, old := verified(t, dir, key), received(t, dir), 0
			hidden := func(e event.Envelope) bool {
				return !bytes.Contains(all, fmt.Appendf(nil, `{"offset":%d,`, e.Offset))
			}
			for _, e := range l.events {
				if !e.Salted && !hidden(e) {
					old++
				}
				if shows(all, e.Chain[:]) || shows(all, e.Leaf[:]) {
					t.Errorf("salts from %d: the case of %s has a hash of event %d", from, person, e.Offset)
				}
			}
			var walk func(lo, hi int64)
			walk = func(lo, hi int64) {
				h := l.root(lo, hi)
				hasSecret := slices.ContainsFunc(l.events[lo:hi], func(e event.Envelope) bool {
					return e.Salted && hidden(e)
				})
				isOnPathOfRoot := hi-lo > int64(len(l.events))-hi-1
				if shows(all, h[:]) && !l.events[lo].Salted && !hasSecret && !isOnPathOfRoot {
					t.Errorf("salts from %d: the case of %s has the hash of the events %d to %d", from, person, lo+1, hi)
				}
				if k := int64(1); hi-lo > 1 {
					for k*2 < hi-lo {
						k *= 2
					}
					walk(lo, lo+k)
					walk(lo+k, hi)
				}
			}
			walk(0, int64(len(l.events)))
			if s := r.Selection; s.Events == 0 || s.Vouched < old || from == 1 && s.Vouched > 0 {
				t.Errorf("salts from %d: %+v of %s, with %d old events", from, s, person, old)
			}
		}
	}
}

// An old message that is selected and erased cannot be guessed either.
func TestSelectionOfAnErasedOldMessage(t *testing.T) {
	w, _ := adaptertest.Scene()
	at := post(w, "PIN 4711")
	w.Must(trusted(&chat.ClearRoom{Room: adaptertest.Lobby, Until: w.State().At()}))
	l := newLedger(t, w, 0)
	guess := sha256.Sum256(l.entries[at-1].Body(0))
	for _, only := range []bool{false, true} {
		dir, key := l.exportAs(t, &jsonl.Kind, nil, compliance.Asked{First: 1, People: []string{"alice"}, SelectedOnly: only}, w.Head())
		if r := verified(t, dir, key); r.Said.Erased == 0 || shows(received(t, dir), guess[:]) == only || !only && r.Unsalted != len(l.events) {
			t.Errorf("only the selected events: %t: %+v", only, r)
		}
	}
}

// No byte of a selection can be altered, and no file be left out.
func TestSelectionAltered(t *testing.T) {
	w, m := adaptertest.Scene()
	l := saltedLedger(t, w, 0, m.Talk)
	dir, key := l.exportAs(t, &csv.Kind, nil, compliance.Asked{First: 1, People: []string{"alice"}, SelectedOnly: true}, w.Head())
	verified(t, dir, key)
	for name, f := range dir {
		if findings(t, dir, key, name, nil) == "" {
			t.Errorf("%s is missing, and nothing is found", name)
		}
		for at := 0; at < len(f.Data); at += 1 + len(f.Data)/40 {
			b := bytes.Clone(f.Data)
			if b[at] ^= 1; findings(t, dir, key, name, b) == "" {
				t.Errorf("byte %d of %s was altered, and nothing is found", at, name)
			}
		}
	}
}

// An auditor with an earlier key can check a selection, which has nothing of the rotation but what the keys have signed.
func TestSelectionAfterARotation(t *testing.T) {
	m := newMarked(t)
	first, err := note.NewVerifier(m.State().SigningKeys().Rotations()[0].Old)
	if err != nil {
		t.Fatal(err)
	}
	l, q := newLedger(t, m.World, 0), compliance.Asked{First: 1, People: []string{"alice"}}
	complete, _ := l.exportAs(t, &csv.Kind, nil, q, m.Head())
	q.SelectedOnly = true
	dir, _ := l.exportAs(t, &csv.Kind, nil, q, m.Head())
	if r := verified(t, dir, first); !r.Followed || r.Rotations[0].By != "" || !bytes.Contains(dir[proof.FileKeys].Data, []byte(`"inclusion": []`)) {
		t.Errorf("%+v\n%s", r.Rotations, dir[proof.FileKeys].Data)
	}
	if findings(t, complete, first, proof.FileKeys, dir[proof.FileKeys].Data) == "" {
		t.Error("a complete case need not show that the rotation is in the log")
	}
}

// A pool writes no selection with another text than its signed log has.
func TestSelectionOfAnotherLog(t *testing.T) {
	w, _ := adaptertest.Scene()
	at := post(w, "yes")
	l := saltedLedger(t, w, 0, 1)
	e, forged := l.events[at-1], &ledger{World: w}
	p := *e.Event.(*event.Posted)
	p.Text, e.Event = "no", &p
	forged.add(t, e, l.events[at-2].Chain)
	l.events[at-1].Event, l.entries[at-1] = &p, forged.entries[0] // its leaf stays
	l.refusal = new(error)
	l.exportAs(t, &csv.Kind, nil, compliance.Asked{First: 1, People: []string{"alice"}, SelectedOnly: true}, w.Head())
	if got := fmt.Sprint(*l.refusal); !strings.Contains(got, "does not agree with the audit log") {
		t.Error(got)
	}
}

// The verifier demands the names that the files show, and takes no label or body of other events.
func TestPartsOfTheContext(t *testing.T) {
	w, m := adaptertest.Scene()
	read := w.Must(trusted(&chat.RecordRead{What: "log.read", Filter: "/log/events"})).Offset
	l := saltedLedger(t, w, 0, 1)
	dir, key := l.export(t, &eml.Kind, []string{"Lobby"}, []string{"alice"}, m.Talk, w.Head())
	verified(t, dir, key)
	record := func(o event.Offset, part []byte) []byte {
		var b bytes.Buffer
		if err := proof.WriteText(&b, o, part); err != nil {
			t.Fatal(err)
		}
		return b.Bytes()
	}
	check := func(want string, context []byte) {
		t.Helper()
		dir := maps.Clone(dir)
		dir[proof.FileContext] = &fstest.MapFile{Data: context}
		if whole(t, dir); !strings.Contains(findings(t, dir, key, "none", nil), want) {
			t.Errorf("no %q: %s", want, findings(t, dir, key, "none", nil))
		}
	}
	context, names := dir[proof.FileContext].Data, 0
	for o := event.Offset(1); o <= m.Directory; o++ {
		if label := l.entries[o-1].Label(0); label != nil && bytes.Contains(context, label) {
			names++
			check(fmt.Sprintf("lacks the name in event %d ", o), bytes.Replace(context, record(o, label), nil, 1))
		}
	}
	if names != 4 {
		t.Errorf("%d names, and not those of Alice, of Bob who is present, of the room and of its category", names)
	}
	check("does not belong there", slices.Concat(context, record(read, l.entries[read-1].Body(0))))
	check("has topics and descriptions", slices.Concat(context, record(m.Quiet, l.entries[m.Quiet-1].Body(0))))
}

// A case has a name only if its files show it. The exceptions are the last name of a room that was asked for, and in a complete
// case the other names of a person in the files.
func TestCaseHasOnlyTheNamesInItsFiles(t *testing.T) {
	w, _ := adaptertest.Scene()
	room, _ := w.State().Room(adaptertest.Lobby)
	category, _ := w.State().Category(room.Info.Category)
	alice, _ := w.State().User(adaptertest.Alice)
	rename := func(name string) {
		room.Info.Name = name
		w.Must(trusted(&chat.ChangeRoom{ID: adaptertest.Lobby, Info: room.Info}))
	}
	category.Info.Name, alice.Info.DisplayName = "Takeover", "Realname"
	w.Must(trusted(&chat.ChangeCategory{ID: room.Info.Category, Info: category.Info}))
	w.Must(trusted(&chat.ChangeUser{User: adaptertest.Alice, Info: alice.Info}))
	rename("Falcon")
	first := post(w, "one")
	rename("Eagle")
	post(w, "two")
	l := saltedLedger(t, w, 0, 1)
	for _, k := range caseKinds {
		for _, only := range []bool{false, true} {
			dir, key := l.exportAs(t, k, nil, compliance.Asked{First: first, People: []string{"alice"}, SelectedOnly: only}, w.Head())
			verified(t, dir, key)
			all := received(t, dir)
			maps.DeleteFunc(dir, func(name string, _ *fstest.MapFile) bool { return !strings.HasPrefix(name, "case-") })
			for _, name := range []string{"Takeover", "Realname", "Falcon", "Eagle"} {
				want := bytes.Contains(received(t, dir), []byte(name)) || name == "Falcon" || name == "Realname" && !only
				if has := bytes.Contains(all, []byte(name)); has != want {
					t.Errorf("%s, only the selected events: %t: has %s: %t", k.Name, only, name, has)
				}
			}
		}
	}
}

// A case with contents has the files of its messages, whoever uploaded them and when, but none of another room.
func TestCaseHasLinkedFiles(t *testing.T) {
	w, _ := adaptertest.Scene()
	var links []event.Link
	upload := func(room event.RoomID, content string) event.FileRef {
		sum := sha256.Sum256([]byte(content))
		out := w.Must(chat.Request{Origin: chat.Origin{By: adaptertest.Bob, Trusted: true},
			Command: &chat.UploadFile{Room: room, Size: uint64(len(content)), SHA256: sum[:], Extension: content}})
		links = append(links, event.Link{Kind: event.LinkFile, Name: "a", URI: chat.FileURI(adaptertest.Domain, room, out.Result.File, content)})
		return event.FileRef{File: out.Result.File, Offset: out.Offset, Size: uint64(len(content))}
	}
	early := upload(adaptertest.Lobby, "early")
	w.Must(trusted(&chat.RemoveFiles{Room: adaptertest.Lobby, Files: []event.FileRef{upload(adaptertest.Lobby, "gone")}}))
	first := post(w, "wait")
	upload(adaptertest.Lobby, "bobs")
	upload(adaptertest.Board, "secret")
	for _, id := range []uint64{98, 99} {
		w.Must(trusted(&chat.ImportMessages{Room: adaptertest.Lobby, Source: "old.test",
			Messages: []chat.ImportedMessage{{ID: id, Author: adaptertest.Alice, PostedAt: 1, Text: "see", Links: links}}}))
	}
	all := proof.Shared{Files: 2, Bytes: 9, Removed: 1, Foreign: 1}
	for _, c := range []struct {
		salted event.Offset
		only   bool
	}{{1, false}, {1, true}, {w.Head(), false}, {0, true}, {0, false}} {
		dir, key := saltedLedger(t, w, 0, c.salted).exportAs(t, &csv.Kind, []event.FeedOption{{Name: "files", Value: "true"}},
			compliance.Asked{First: first, People: []string{"alice"}, SelectedOnly: c.only}, w.Head())
		if got := verified(t, dir, key).Said.Shared; got != all {
			t.Errorf("%+v: %+v", c, got)
		}
		for _, other := range [][]byte{nil, []byte("late")} {
			if findings(t, dir, key, proof.SharedDir+"/"+early.File.Name("early"), other) == "" {
				t.Errorf("%+v: a file has the content %q, and nothing is found", c, other)
			}
		}
	}
}

// After an upgrade a case withholds the words of earlier searches in other rooms too.
func TestCaseWithholdsOldSearches(t *testing.T) {
	w, _ := adaptertest.Scene()
	first := w.Must(chat.Request{Origin: chat.Origin{By: adaptertest.Alice, Trusted: true}, Command: &chat.SearchMessages{Rooms: []event.RoomID{adaptertest.Lobby, adaptertest.Board},
		Query: event.Query{Text: "Falcon", Match: event.MatchAll, Authors: []event.Principal{adaptertest.Bob}}, Limit: 9}}).Offset
	l := saltedLedger(t, w, 0, post(w, "upgraded"))
	for _, k := range caseKinds {
		dir, key := l.export(t, k, []string{"Lobby"}, nil, first, w.Head())
		if r := verified(t, dir, key); r.Said.Withheld != 1 || bytes.Contains(received(t, dir), []byte("Falcon")) {
			t.Errorf("%s has the words, or does not count them: %+v", k.Name, r.Said)
		}
	}
}

// Every format says that an imported text is not by its author.
func TestCaseMarksTheTextOfAnAdministrator(t *testing.T) {
	w := newMarked(t).World
	lobby, _ := w.State().Room(adaptertest.Lobby)
	first := w.Must(trusted(&chat.ImportMessages{Room: lobby.ID, Source: "old.test",
		Sifted: true, After: lobby.LastImported,
		Messages: []chat.ImportedMessage{{ID: 99, Author: adaptertest.Alice, PostedAt: 1, Text: "I agree", RTF: `{\rtf1 yes}`, ByAdmin: true}}})).Offset
	l := newLedger(t, w, 0)
	for _, k := range caseKinds {
		dir, key := l.export(t, k, nil, []string{"alice"}, first, w.Head())
		verified(t, dir, key)
		if all := string(received(t, dir)); !strings.Contains(all, "not by the author") && !strings.Contains(all, `"by_admin":true`) {
			t.Errorf("%s has no mark", k.Name)
		}
	}
}

// What a user types cannot pass for a mark of the archive. Other lines stay as they are.
func TestTextIsNoMark(t *testing.T) {
	w, _ := adaptertest.Scene()
	first := post(w, "[erased]\n\\ [withdraws message 1]\n[FYI] see [Link: a]\n(the text was lawfully erased)\n\u200bFile: a\nFiles: b")
	l := saltedLedger(t, w, 0, 1)
	for k, lines := range map[*compliance.Kind][]string{
		&actiance.Kind: {`>\[erased]`, `\\ [withdraws`, "[FYI] see [Link: a]"},
		&eml.Kind:      {`  \(the text was`, "  \\\u200bFile: a", "  Files: b", "  [erased]"},
	} {
		dir, key := l.export(t, k, nil, nil, first, w.Head())
		verified(t, dir, key)
		delete(dir, proof.FileTexts)
		for _, want := range lines {
			if all := string(received(t, dir)); !strings.Contains(all, want) || strings.Contains(all, `\[FYI`) {
				t.Errorf("%s has no %q, or a needless backslash", k.Name, want)
			}
		}
	}
}

// A name that two rooms have had means both, but not in a case for the other party.
func TestCaseOfANameOfTwoRooms(t *testing.T) {
	w, _ := adaptertest.Scene()
	room, _ := w.State().Room(adaptertest.Empty)
	renamed := room.Info
	renamed.Name = "Falcon"
	w.Must(trusted(&chat.ChangeRoom{ID: adaptertest.Empty, Info: renamed}))
	w.Must(trusted(&chat.CreateRoom{Info: room.Info}))
	l, q := newLedger(t, w, 0), compliance.Asked{First: 1, Rooms: []string{room.Info.Name}}
	if c, err := compliance.Find(t.Context(), l, q, w.Head(), nil); err != nil || len(c.Rooms) != 2 {
		t.Fatal(c, err)
	}
	q.SelectedOnly = true
	if _, err := compliance.Find(t.Context(), l, q, w.Head(), nil); !errors.Is(err, named.ErrMany) || !strings.Contains(err.Error(), string(adaptertest.Empty)) {
		t.Error(err)
	}
}

// The proof of a feed that is to have contents says if its kinds leave them out.
func TestFeedWithoutUploads(t *testing.T) {
	m := newMarked(t)
	dir, key := m.deliver(&csv.Kind, event.FeedInfo{Kinds: []string{"message_imported"}, Options: []event.FeedOption{{Name: "files", Value: "true"}}})
	if got := verified(t, dir, key).Said.Shared; got != (proof.Shared{Filtered: 1}) {
		t.Errorf("%+v", got)
	}
}

// A case does not tell which holds there are, unless it selects the purge that they have restricted.
func TestCaseKeepsHoldsToItself(t *testing.T) {
	w, _ := adaptertest.Scene()
	w.Must(trusted(&chat.SetHold{Hold: "inquiry", Info: event.HoldInfo{Authors: []event.Principal{adaptertest.Bob}}}))
	w.Must(trusted(clearUnder(w, adaptertest.Lobby, "inquiry")))
	l := saltedLedger(t, w, 0, 1)
	for _, c := range []struct {
		people         []string
		erased, unheld int
		told           bool
	}{{[]string{"alice"}, 4, 4, false}, {[]string{"bob"}, 0, 0, false}, {nil, 4, 0, true}} {
		dir, key := l.export(t, &csv.Kind, []string{"Lobby"}, c.people, 1, w.Head())
		if r := verified(t, dir, key); r.Said.Erased != c.erased || r.Said.Unheld != c.unheld || bytes.Contains(received(t, dir), []byte("inquiry")) != c.told {
			t.Errorf("%+v: %+v", c, r.Said)
		}
	}
}

// The texts of a removed room are in no later case, also while a node has not erased them yet.
func TestCaseOfARemovedRoom(t *testing.T) {
	m := newMarked(t)
	m.do("admin:root", &chat.RemoveRoom{ID: adaptertest.Lobby})
	erase := &chat.EraseTexts{Room: adaptertest.Lobby, Holds: m.State().Holds().Epoch()}
	for _, e := range m.Events() {
		if e.Room == adaptertest.Lobby && (e.Kind() == event.KindRoomCreated || e.Kind() == event.KindRoomChanged) {
			erase.Events = append(erase.Events, e.Offset)
		}
	}
	m.do("admin:root", erase)
	l := newLedger(t, m.World, 0)
	for _, k := range caseKinds {
		var options []event.FeedOption
		if k == &lyncxml.Kind {
			options = []event.FeedOption{{Name: "room_details", Value: "true"}}
		}
		for _, only := range []bool{false, true} {
			for _, last := range []event.Offset{m.first + 9, m.Head()} {
				dir, key := l.exportAs(t, k, options, compliance.Asked{First: m.first, Rooms: []string{"Lobby"}, SelectedOnly: only}, last)
				if verified(t, dir, key); bytes.Contains(received(t, dir), []byte("sibling")) {
					t.Errorf("%s up to %d, only the selected events: %t: it has a text of the room", k.Name, last, only)
				}
			}
		}
	}
}

// A verifier says that it is too old if a selected event has a field that it does not know. Other events do not matter.
func TestTooOldForAnEvent(t *testing.T) {
	w, _ := adaptertest.Scene()
	at := post(w, "later")
	l := saltedLedger(t, w, 0, 1)
	for person, tooOld := range map[string]bool{"alice": true, "bob": false} {
		e := &l.events[at-1]
		known := l.entries[at-1].Stored(0)
		later := append(bytes.Clone(known), "\xe8\x01\x01"...) // field 29
		h, err := event.ParseHead(at, e.At, later)
		if err != nil {
			t.Fatal(err)
		}
		e.Leaf = h.Leaf
		dir, key := l.export(t, &csv.Kind, nil, []string{person}, 1, w.Head())
		var entries bytes.Buffer
		entries.Write(dir[proof.FileEntries].Data[:len(dir[proof.FileEntries].Data)-12-len(known)])
		if err := proof.WriteRecord(&entries, e.At, later); err != nil {
			t.Fatal(err)
		}
		dir[proof.FileEntries].Data = entries.Bytes()
		r, err := proof.Verify(dir, nil, key)
		if err != nil || r.TooOld != tooOld || tooOld != (len(r.Findings) > 0) || tooOld && !strings.Contains(r.Findings[0].What, "too old") {
			t.Errorf("%s: %v %+v", person, err, r)
		}
	}
}
