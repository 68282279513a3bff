package compliance_test

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"mime"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/proof"
	"parley/internal/export/rsmf"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
)

// rsmfKind has only a name, because an export needs no adapter for this format.
var rsmfKind = &compliance.Kind{Name: rsmf.Name}

const manifestName = "rsmf_manifest.json"

func hashOf(content string) []byte {
	sum := sha256.Sum256([]byte(content))
	return sum[:]
}

// extensionFiles has the shared files of a ledger. The content of a file is its extension, but a file "bin" is noise.
type extensionFiles struct{ *ledger }

func (extensionFiles) Settle(context.Context) error { return nil }

func (f extensionFiles) Locate(id event.FileID) (uploaded, removed event.Offset, err error) {
	for _, e := range f.events {
		if upload, ok := e.Event.(*event.FileUploaded); ok && upload.File == id {
			uploaded = e.Offset
		}
	}
	return uploaded, 0, nil
}

func (extensionFiles) Content(_ context.Context, f *event.FileUploaded) (io.ReadCloser, error) {
	if f.Extension == "bin" {
		return io.NopCloser(noise(f.Size)), nil
	}
	return io.NopCloser(strings.NewReader(f.Extension)), nil
}

func noise(size uint64) io.Reader { return io.LimitReader(rand.NewChaCha8([32]byte{}), int64(size)) }

// rsmfFile is a file of an export, taken apart.
type rsmfFile struct {
	pieces []string // between the boundaries
	text   []byte
	names  []string // in rsmf.zip
	zipped map[string][]byte
}

const rsmfSeparator = "\r\n--parley-rsmf"

func rsmfFiles(t *testing.T, dir fstest.MapFS) map[string]*rsmfFile {
	t.Helper()
	files := map[string]*rsmfFile{}
	for name, stored := range dir {
		if !strings.HasSuffix(name, ".rsmf") {
			continue
		}
		f := &rsmfFile{pieces: strings.Split(string(stored.Data), rsmfSeparator), zipped: map[string][]byte{}}
		decoded := func(piece string) []byte {
			_, body, _ := strings.Cut(piece, "\r\n\r\n")
			b, err := base64.StdEncoding.DecodeString(body)
			if err != nil {
				t.Fatal(err)
			}
			return b
		}
		f.text, files[name] = decoded(f.pieces[1]), f
		attached := decoded(f.pieces[2])
		archive, err := zip.NewReader(bytes.NewReader(attached), int64(len(attached)))
		if err != nil {
			t.Fatal(err)
		}
		for _, member := range archive.File {
			f.names = append(f.names, member.Name)
			if f.zipped[member.Name], err = fs.ReadFile(archive, member.Name); err != nil {
				t.Fatal(err)
			}
		}
	}
	return files
}

// assemble is the reverse of rsmfFiles.
func (f *rsmfFile) assemble(t *testing.T) []byte {
	t.Helper()
	var attached bytes.Buffer
	archive := zip.NewWriter(&attached)
	for _, name := range f.names {
		w, err := archive.Create(name)
		if err == nil {
			_, err = w.Write(f.zipped[name])
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	for i, content := range [][]byte{f.text, attached.Bytes()} {
		header, _, _ := strings.Cut(f.pieces[i+1], "\r\n\r\n")
		f.pieces[i+1] = header + "\r\n\r\n" + base64.StdEncoding.EncodeToString(content)
	}
	return []byte(strings.Join(f.pieces, rsmfSeparator))
}

// reviewWorld is a pool whose rooms live for three days, the first of which is 2026-01-02.
type reviewWorld struct {
	*marked
	secondDay event.Offset
}

const hostileName = `Eve "=?utf-8?q?x?=" <x@y.test>, Grüße`

func (w *reviewWorld) write(by event.Principal, c chat.Command) chat.Version {
	id := w.do(by, c).MessageID
	at := w.State().At()
	v := chat.Version{MessageRef: event.MessageRef{MessageID: id, Offset: w.Head()}, By: by, At: at, First: at}
	if c, ok := c.(*chat.Correct); ok {
		v.Replaces = event.Replaced{MessageID: c.Old.MessageID, First: c.Old.Replaces.Original()}
	}
	return v
}

func (w *reviewWorld) post(by event.Principal, text string, replyTo uint64, links ...event.Link) chat.Version {
	return w.write(by, &chat.Post{Room: adaptertest.Board, Text: text, Links: links,
		Traits: event.Traits{ReplyTo: replyTo}})
}

// correct withdraws the message if the text is empty.
func (w *reviewWorld) correct(old chat.Version, text string) chat.Version {
	old.Seen, old.First = w.Head(), w.State().At()
	return w.write(old.By, &chat.Correct{New: chat.Post{Room: adaptertest.Board, Text: text}, Old: old,
		Withdraw: text == ""})
}

func (w *reviewWorld) react(by event.Principal, emoji string, to chat.Version, undo bool) {
	subject := event.Subject{MessageID: to.MessageID, MessageOffset: to.Offset, PostedAt: to.At}
	w.do(by, &chat.React{Room: adaptertest.Board, Emoji: emoji, To: chat.Target{Subject: subject, Seen: w.Head()},
		Undo: undo, Under: by, At: w.State().At()})
}

func (w *reviewWorld) upload(name, extension string, size uint64, sha256 []byte) event.Link {
	id := w.do(adaptertest.Alice, &chat.UploadFile{Room: adaptertest.Board, Size: size, SHA256: sha256,
		Type: "text/plain", Extension: extension}).File
	uri := chat.FileURI(adaptertest.Domain, adaptertest.Board, id, extension)
	return event.Link{Kind: event.LinkFile, URI: uri, Name: name, Size: size}
}

func newReviewWorld(t *testing.T) *reviewWorld {
	w := &reviewWorld{marked: &marked{World: adaptertest.NewWorld(), t: t}}
	board, alice, bob, carol := adaptertest.Board, adaptertest.Alice, adaptertest.Bob, adaptertest.Carol
	admin := func(c chat.Command) { w.do("admin:root", c) }
	w.do("node:n1", &chat.FormPool{Domain: adaptertest.Domain, PoolURI: "sip:parley@" + adaptertest.Domain})
	w.do("node:n1", &chat.StartNode{Version: "test"})
	for i, name := range []string{"Alice", "Bob", "", hostileName} {
		user := []event.Principal{alice, bob, carol, eve}[i]
		admin(&chat.CreateUser{User: user, Info: event.UserInfo{DisplayName: name, Enabled: true}})
	}
	admin(&chat.CreateCategory{ID: adaptertest.General, Info: event.CategoryInfo{Name: "General",
		Allowed: []event.Principal{chat.Everyone}, ChatHistory: true, FileUpload: true, Direct: true}})
	room := event.RoomInfo{Name: "Deal =?utf-8?q?x?= 漢字", Topic: "price", Category: adaptertest.General,
		Type: event.RoomNormal, Privacy: event.PrivacyClosed, Invitations: event.InvitationsInherit}
	var members []event.Access
	for _, user := range []event.Principal{alice, bob, carol, eve} {
		members = append(members, event.Access{Principal: user, Role: event.RoleMember})
	}
	admin(&chat.CreateRoom{ID: board, Info: room, Access: members[:3]}) // Carol is never online
	w.do(alice, &chat.Join{Rooms: []event.RoomID{board}})
	w.do(bob, &chat.Join{Rooms: []event.RoomID{board}})

	expired := w.post(bob, "soon expired", 0)
	question := w.post(alice, "buy?", 0, w.upload("../list.csv", "csv", 3, hashOf("csv")))
	answer := w.post(bob, "at 40", question.MessageID)
	answer = w.correct(answer, "at 41")
	w.post(alice, "fine\n[2026-01-02T03:00:00.000Z] Bob <bob@contoso.test>", answer.MessageID)
	w.react(bob, "👍", question, false)
	w.react(bob, "🎉", question, false)
	w.react(bob, "🎉", question, true)
	w.correct(w.post(bob, "regretted", 0), "")
	rude, removed := w.post(bob, "rude", 0), w.post(bob, "soon removed", 0)
	admin(&chat.ChangeRoom{ID: board, Info: room, Access: members})
	w.do(eve, &chat.Join{Rooms: []event.RoomID{board}})
	w.post(eve, "hello", 0)

	w.Wait(23 * time.Hour)
	w.secondDay = w.Head() + 1
	w.post(bob, "done", question.MessageID)
	w.react(eve, "👍", question, false)
	w.correct(w.correct(answer, "at 42"), "at 43")
	hidden := []event.Posting{{MessageRef: rude.MessageRef, By: bob, At: rude.At}}
	admin(&chat.HideMessages{Room: board, Messages: hidden, Seen: w.Head()})
	admin(&chat.RemoveMessages{Room: board, Messages: []event.MessageRef{removed.MessageRef}})
	admin(&chat.ClearRoom{Room: board, Until: expired.At})

	w.Wait(24 * time.Hour)
	direct := w.do(alice, &chat.OpenDirect{With: []event.Principal{carol}}).Room
	w.do(alice, &chat.Join{Rooms: []event.RoomID{direct}})
	w.do(alice, &chat.Post{Room: direct, Text: "psst", Alert: true})
	admin(&chat.ImportMessages{Room: board, Source: "old.test", Messages: []chat.ImportedMessage{{ID: 100,
		Author: "sip:zoe@old.test", PostedAt: question.At + 1e6, Text: "imported",
		Reactions: []event.Reaction{{Emoji: "👀", By: []event.Principal{"sip:yves@old.test"}}}}}})
	return w
}

// outline returns what a manifest says, in short.
func outline(t *testing.T, f *rsmfFile) string {
	t.Helper()
	var m struct {
		Conversations []struct {
			Type         string
			Participants []string
		}
		Events []struct {
			ID, Type, Parent, Participant, Body string
			Deleted                             bool
			Edits                               []struct{ Previous, New string }
			Reactions                           []struct {
				Value        string
				Participants []string
			}
			Attachments []struct{ ID, Display string }
		}
	}
	if err := json.Unmarshal(f.zipped[manifestName], &m); err != nil {
		t.Fatal(err)
	}
	out := fmt.Sprintln(m.Conversations)
	for _, e := range m.Events {
		line := fmt.Sprintf("%s %s %s %.22q", e.Type, e.ID, e.Participant, e.Body)
		if e.Type == "join" || e.Type == "leave" {
			line = e.Type + " " + e.Participant
		}
		if e.Parent != "" {
			line += " in " + e.Parent
		}
		if e.Deleted {
			line += " deleted"
		}
		line += strings.ReplaceAll(fmt.Sprintf(" %v %v %v", e.Edits, e.Reactions, e.Attachments), "[]", "")
		out += strings.Join(strings.Fields(line), " ") + "\n"
	}
	return strings.ReplaceAll(out, "@contoso.test", "")
}

func boardFile(day string) string { return fmt.Sprintf("case-%s-%s.rsmf", adaptertest.Board, day) }

func TestRSMFDays(t *testing.T) {
	w := newReviewWorld(t)
	l := newLedger(t, w.World, 0)
	dir, key := l.exportAs(t, rsmfKind, nil, compliance.Asked{First: 1}, w.Head())
	verified(t, dir, key)
	files, got := rsmfFiles(t, dir), ""
	for _, name := range slices.Sorted(maps.Keys(files)) {
		got += name[len(name)-len("2026-01-02.rsmf"):] + " " + outline(t, files[name])
	}
	const want = `2026-01-04.rsmf [{direct [alice carol]}]
message 1 alice "psst"
2026-01-02.rsmf [{channel [admin:root alice bob carol]}]
history admin:root "topic: price"
leave admin:root
message 1 bob "" deleted
message 2 alice "buy?" [{👍 [bob]}] [{2-1.csv ../list.csv}]
join eve
join yves@old.test
join zoe@old.test
message 100 zoe@old.test "imported" [{👀 [yves@old.test]}]
leave eve
leave yves@old.test
leave zoe@old.test
message 3 bob "at 43" in 2 [{at 40 at 41} {at 41 at 42} {at 42 at 43}]
message 5 alice "fine\n[2026-01-02T03:00" in 2
message 6 bob "regretted" deleted
message 8 bob "rude" deleted
message 9 bob "" deleted
join eve
message 10 eve "hello"
2026-01-03.rsmf [{channel [alice bob carol]}]
message 2 alice "buy?"
join eve
message 11 bob "done" in 2
history eve "reacted with 👍 to mess"
message 12 bob "at 43" [{at 42 at 43}]
join admin:root
history admin:root "messages 8 hidden from"
history admin:root "messages 9 removed"
history admin:root "all messages up to 202"
`
	if got != want {
		t.Errorf("the files say\n%s", got)
	}
	first := files[boardFile("2026-01-02")]
	eveCameLate := bytes.Contains(first.zipped[manifestName], []byte(`"2 of the 14 messages`))
	if string(first.zipped["2-1.csv"]) != "csv" || !eveCameLate {
		t.Errorf("the attachment is missing, or Eve has received what was written before she came: %s",
			first.zipped[manifestName])
	}
	if bytes.Contains(first.text, []byte("\n[2026-01-02T03:00:00.000Z] Bob")) {
		t.Error("a line of a text passes for another message")
	}
	subject, _, _ := strings.Cut(first.pieces[0][strings.Index(first.pieces[0], "Subject: "):], "\r\nDate")
	decoded, err := new(mime.WordDecoder).DecodeHeader(strings.ReplaceAll(subject, "\r\n", ""))
	if err != nil || decoded != "Subject: Deal =?utf-8?q?x?= 漢字, 2026-01-02 (UTC)" {
		t.Errorf("%q: %v", decoded, err)
	}

	dir, _ = l.exportAs(t, rsmfKind, nil, compliance.Asked{First: w.secondDay}, w.Head())
	got = outline(t, rsmfFiles(t, dir)[boardFile("2026-01-03")])
	if !strings.Contains(got, `history 2 bob "replies to message 2,`) {
		t.Errorf("nothing stands for a parent that the export lacks:\n%s", got)
	}
}

// Imported direct messages have the type direct, even after a new name, and whoever is selected.
func TestRSMFOfImportedDirectMessages(t *testing.T) {
	o := aliceFromSlack(t)
	first := o.Head() + 1
	o.secretRoom("Direct: without a message", adaptertest.Bob)
	for _, name := range []string{"Renamed", "private-channel"} {
		room, _ := o.State().RoomByName(name)
		o.say(adaptertest.Bob, room.ID, "after the import")
	}
	for _, test := range []struct {
		asked                         compliance.Asked
		directRooms, direct, channels int
	}{
		{compliance.Asked{First: 1}, 3, 4, 2},
		{compliance.Asked{First: first}, 1, 1, 1},
		{compliance.Asked{First: first, SelectedOnly: true}, 1, 1, 1},
		{compliance.Asked{First: first, Withhold: []string{"Renamed"}}, 0, 0, 1},
	} {
		dir, key := o.caseOf(rsmfKind, test.asked)
		listed, all := mustVerify(t, dir, key).Case.ImportedDirect, ""
		for _, f := range rsmfFiles(t, dir) {
			all += outline(t, f)
		}
		if len(listed) != test.directRooms || strings.Count(all, "[{direct") != test.direct ||
			strings.Count(all, "[{channel") != test.channels {
			t.Errorf("%+v: the proof lists %v, and the files say\n%s", test.asked, listed, all)
		}
	}
}

// eachRSMFExport calls visit with proven exports of many kinds.
func eachRSMFExport(t *testing.T, visit func(name string, limits rsmf.Limits, dir fstest.MapFS)) {
	review, _ := comingAndGoing(t)
	scene, marks := adaptertest.Scene()
	for _, more := range []func(*adaptertest.World){adaptertest.Late, adaptertest.Imported, adaptertest.Corrected,
		adaptertest.Days} {
		more(scene)
	}
	options := [][]event.FeedOption{{{Name: "files", Value: "true"}}, nil, {{Name: "files", Value: "false"}}}
	for first, l := range map[event.Offset]*ledger{review.secondDay: newLedger(t, review.World, 0),
		marks.Renamed: saltedLedger(t, scene, 0, marks.Talk)} {
		l.page = true
		l.commitIndex(t)
		for i, asked := range []compliance.Asked{{First: 1}, {First: first}, {First: 1, People: []string{"bob"}},
			{First: 1, People: []string{"carol"}, WithConversations: true},
			{First: 1, People: []string{"carol"}, WithRooms: true},
			{First: 1, People: []string{"alice"}, SelectedOnly: true}, {First: first, SelectedOnly: true}} {
			for k, limits := range []rsmf.Limits{{}, {Memory: 1}, {Events: 3}, {Bytes: 1}} {
				name := fmt.Sprintf("%+v, %+v, %d events", asked, limits, l.Head())
				l.limits = limits
				dir, key := l.exportAs(t, rsmfKind, options[(i+k)%3], asked, l.Head())
				top, _ := withPage(t, dir, key)
				verified(t, top, key)
				visit(name, limits, dir)
			}
		}
	}
}

func TestRSMFIsProven(t *testing.T) {
	eachRSMFExport(t, func(name string, limits rsmf.Limits, dir fstest.MapFS) {
		for file, f := range rsmfFiles(t, dir) {
			presentAt(t, f)
			events := strings.Count(outline(t, f), "\n") - 1
			divisible := bytes.Count(f.zipped[manifestName], []byte(`{"name":"Event"`)) > 1
			if divisible && (limits.Events != 0 && events > limits.Events || limits.Bytes != 0) {
				t.Errorf("%s: %s has %d events", name, file, events)
			}
			if limits.Events == 0 && limits.Bytes == 0 && strings.Count(file, ".") > 1 {
				t.Errorf("%s: %s is only a part of its day", name, file)
			}
		}
	})
}

// rehash makes the list, proof.json and the signature of a case fit its files, as a pool with a faulty adapter would.
func rehash(t *testing.T, dir fstest.MapFS) {
	t.Helper()
	p, err := proof.ParseProof(dir[proof.FileProof].Data)
	if err != nil {
		t.Fatal(err)
	}
	var list []byte
	for _, name := range slices.Sorted(maps.Keys(dir)) {
		if strings.HasSuffix(name, ".rsmf") {
			list = fmt.Appendf(list, "%x  %s\n", sha256.Sum256(dir[name].Data), name)
		}
	}
	part := &p.Case.Parts[0]
	dir[part.Name].Data, part.Bytes, part.SHA256 = list, uint64(len(list)), sha256.Sum256(list)
	if dir[proof.FileProof].Data, err = p.Encode(); err != nil {
		t.Fatal(err)
	}
	hashes := map[string]hash.Hash{}
	for name, f := range dir {
		hashes[name] = proof.NewContextHash()
		hashes[name].Write(f.Data)
	}
	unsign(dir)
	by, _ := signer(t)
	checkpoint := dir[proof.FileCheckpoint]
	if checkpoint.Data, err = proof.SignFiles(checkpoint.Data, dir[proof.FileProof].Data, hashes, by); err != nil {
		t.Fatal(err)
	}
}

func TestRSMFOfAFaultyAdapter(t *testing.T) {
	w := newReviewWorld(t)
	l, name := newLedger(t, w.World, 0), boardFile("2026-01-02")
	// drop removes the objects that contain a text from a list of the manifest, or from that list in each event.
	drop := func(list, text string) func(*rsmfFile, fstest.MapFS) {
		return func(f *rsmfFile, _ fstest.MapFS) {
			var m map[string]any
			err := json.Unmarshal(f.zipped[manifestName], &m)
			for _, object := range append(slices.Clone(m["events"].([]any)), m) {
				if all, ok := object.(map[string]any)[list].([]any); ok {
					has := func(v any) bool { return strings.Contains(fmt.Sprint(v), text) }
					object.(map[string]any)[list] = slices.DeleteFunc(all, has)
				}
			}
			if err == nil {
				f.zipped[manifestName], err = json.Marshal(m)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	for finding, fault := range map[string]func(*rsmfFile, fstest.MapFS){
		"": func(*rsmfFile, fstest.MapFS) {},
		"participant carol@contoso.test: is missing": drop("participants", "carol"),
		"(posted): is missing":                       drop("events", "hello"),
		"attachments[0].display is missing":          drop("attachments", "list.csv"),
		"edits[2]":                                   drop("edits", "new:at 43"),
		"reactions":                                  drop("reactions", "👍"),
		`attachment "2-1.csv": is missing`:           func(f *rsmfFile, _ fstest.MapFS) { f.names = f.names[:1] },
		"SHA-256 is": func(f *rsmfFile, _ fstest.MapFS) {
			f.zipped["2-1.csv"] = []byte("CSV")
		},
		`does not have attachment "more"`: func(f *rsmfFile, _ fstest.MapFS) {
			f.names = append(f.names, "more")
		},
		`text is "  sell"`: func(f *rsmfFile, _ fstest.MapFS) {
			f.text = bytes.Replace(f.text, []byte("buy?"), []byte("sell"), 1)
		},
		"header: To": func(f *rsmfFile, _ fstest.MapFS) {
			f.pieces[0] = strings.Replace(f.pieces[0], "\"carol@contoso.test\" <carol@contoso.test>,\r\n ", "", 1)
		},
		"does not end after rsmf.zip": func(f *rsmfFile, _ fstest.MapFS) {
			f.pieces = slices.Insert(f.pieces, 3, f.pieces[1])
		},
		"2026-01-03.rsmf: is missing": func(_ *rsmfFile, dir fstest.MapFS) { delete(dir, boardFile("2026-01-03")) },
		"2026-01-09.rsmf: should not exist": func(_ *rsmfFile, dir fstest.MapFS) {
			dir[boardFile("2026-01-09")] = dir[boardFile("2026-01-03")]
		},
	} {
		for _, selectedOnly := range []bool{false, true} {
			dir, key := l.exportAs(t, rsmfKind, nil, compliance.Asked{First: 1, SelectedOnly: selectedOnly}, w.Head())
			f := rsmfFiles(t, dir)[name]
			fault(f, dir)
			dir[name].Data = f.assemble(t)
			rehash(t, dir)
			r, err := proof.Verify(dir, nil, key)
			if err != nil {
				t.Fatal(err)
			}
			if got := fmt.Sprint(r.Findings); !strings.Contains(got, finding) || finding == "" && got != "[]" {
				t.Errorf("want %q, got %.600s", finding, got)
			}
		}
	}
}

// A day stays one file although other formats begin a new part there, and is split at 10,000 events.
func TestRSMFOfABusyDay(t *testing.T) {
	suite.Long(t)
	w := newReviewWorld(t)
	w.Wait(24 * time.Hour)
	for i := range 10_001 {
		w.post(adaptertest.Alice, fmt.Sprint(i), 0)
	}
	dir, key := newLedger(t, w.World, 0).exportAs(t, rsmfKind, nil, compliance.Asked{First: 1}, w.Head())
	verified(t, dir, key)
	for part, want := range map[string]string{"2026-01-05.0001": "10000", "2026-01-05.0002": "1"} {
		f := dir[boardFile(part)]
		if f == nil || !bytes.Contains(f.Data, []byte("X-RSMF-EventCount: "+want+"\r\n")) {
			t.Errorf("%s does not have %s events", part, want)
		}
	}
}

type discarded struct{ io.Writer }

func (discarded) Close() error { return nil }
