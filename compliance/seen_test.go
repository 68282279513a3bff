package compliance_test

import (
	"encoding/base64"
	encodingcsv "encoding/csv"
	"fmt"
	"maps"
	"mime"
	"net/mail"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"parley/compliance"
	"parley/compliance/actiance"
	"parley/compliance/adaptertest"
	"parley/compliance/csv"
	"parley/compliance/eml"
	"parley/compliance/jsonl"
	"parley/compliance/lyncxml"
	"parley/compliance/proof"
	"parley/compliance/proof/contents"
	"parley/log/event"
	"parley/projections/chat"
)

var fileKinds = []*compliance.Kind{&csv.Kind, &jsonl.Kind, &eml.Kind, &lyncxml.Kind, &actiance.Kind}

// stage is a pool in which Alice is in the room Lobby. What a test does begins with the event first.
type stage struct {
	*adaptertest.World
	first event.Offset
}

func newStage() *stage {
	w, _ := adaptertest.Scene()
	adaptertest.Late(w)
	return &stage{w, w.Head() + 1}
}

func (s *stage) post(c chat.Post) event.MessageRef {
	nd, _ := s.State().Node("n1")
	c.Room = adaptertest.Lobby
	out := s.Must(chat.Request{Origin: chat.Origin{By: adaptertest.Alice, Endpoint: "late", Node: "n1", Incarnation: nd.Incarnation}, Command: &c})
	return event.MessageRef{MessageID: out.Result.MessageID, Offset: out.Offset}
}

func (s *stage) change(how func(*event.RoomInfo)) {
	r, _ := s.State().Room(adaptertest.Lobby)
	how(&r.Info)
	s.Must(trusted(&chat.ChangeRoom{ID: adaptertest.Lobby, Info: r.Info}))
}

func (s *stage) raise() { s.RaiseFormat(event.NewestFormat) }

// seen has texts that a room sees, and that are not the text of a message.
var seen = []string{"early topic", "fix the rate", "hidden words", "sell before the news.txt", "imported RTF", "shown text", "https://target.test/",
	"late topic", "New name", "new description", "first description", "the replacement"}

// play lets rooms see all that. raise says that the pool is upgraded meanwhile.
func (s *stage) play(raise bool) {
	s.change(func(i *event.RoomInfo) { i.Topic = seen[0] })
	s.post(chat.Post{Text: "good morning", RTF: `{\rtf1 \'66ix the rate\par{\v hidden words}}`})
	if raise {
		s.RaiseFormat(event.Format03) // the golden files have this event
	}
	s.post(chat.Post{Text: "the same", RTF: `{\rtf1\b the same}`})
	s.post(chat.Post{Text: "see https://a.test/", Links: []event.Link{{Kind: event.LinkURL, URI: "https://a.test/", Name: "https://a.test/"}}})
	last := s.post(chat.Post{Links: []event.Link{{Kind: event.LinkFile, URI: "ma-filelink://contoso.test/0f8fad5b-d9cb-469f-a165-70867728950e.txt", Name: seen[3], Size: 1}}})
	s.Must(trusted(&chat.ImportMessages{Room: adaptertest.Lobby, Source: "old.test", Messages: []chat.ImportedMessage{{ID: 100, Author: adaptertest.Bob, PostedAt: 1e18,
		Text: "old", RTF: `{\rtf1 imported RTF}`, Links: []event.Link{{Kind: event.LinkURL, URI: seen[6], Name: seen[5]}}}}}))
	s.change(func(i *event.RoomInfo) { i.Topic, i.Name, i.Description = seen[7], seen[8], seen[9] })
	s.change(func(i *event.RoomInfo) { i.Privacy = event.PrivacyOpen }) // nothing to see
	s.Must(trusted(&chat.CreateRoom{ID: "44444444-4444-4444-8444-444444444444", Info: event.RoomInfo{Name: "Fresh", Category: adaptertest.General, Description: seen[10]}}))
	s.Must(trusted(&chat.RemoveMessages{Room: adaptertest.Lobby, Messages: []event.MessageRef{last}, Replace: true, Text: seen[11]}))
}

// write returns the files of the stage in a format.
func (s *stage) write(t *testing.T, k *compliance.Kind, info *event.FeedInfo, format string, src compliance.Source) map[string][]byte {
	t.Helper()
	base, err := compliance.StateAt(t.Context(), src, s.first-1)
	if err != nil {
		t.Fatal(err)
	}
	cut, run, err := compliance.NewCut("f", s.first, s.Head(), base, src, nil)
	if err != nil {
		t.Fatal(err)
	}
	fs := compliance.NewMemory()
	a, err := k.New(compliance.Env{Node: "n1", FS: fs, Dir: "a"}, compliance.OptionsOf(info))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := a.Deliver(t.Context(), cut.In(format), run); err != nil {
		t.Fatal(err)
	}
	files := fs.Files()
	maps.DeleteFunc(files, func(name string, _ []byte) bool { return proof.IsList(name) })
	return files
}

// compare does what the verifier does. lost says that the erased texts of src were erased after the delivery.
func (s *stage) compare(t *testing.T, info *event.FeedInfo, format string, files map[string][]byte, src *ledger, lost bool) ([]contents.Difference, contents.Kinds) {
	t.Helper()
	scene, dir := contents.NewScene(), fstest.MapFS{}
	cut := contents.NewCut("f", s.first, s.Head(), *info, scene)
	cut.Format = format
	for _, e := range src.events {
		h := &event.Head{Envelope: e}
		if h.Erased = e.Erased && !lost; e.Erased {
			h.BodyHash = make([]byte, 32)
		}
		if e.Offset < s.first {
			scene.Follow(h)
		} else {
			cut.Add(h, e.Erased && lost)
		}
	}
	for name, b := range files {
		dir[name] = &fstest.MapFile{Data: b}
	}
	diff, _, err := cut.Compare(dir, slices.Collect(maps.Keys(files)))
	if err != nil {
		t.Fatal(err)
	}
	return diff, cut.Lacks
}

// log returns the events as they are, without hashes.
func (s *stage) log() *ledger { return &ledger{World: s.World, events: slices.Clone(s.Events())} }

// readable returns the files one after the other, with the texts of mails decoded.
func readable(t *testing.T, files map[string][]byte) string {
	t.Helper()
	var out strings.Builder
	for _, name := range slices.Sorted(maps.Keys(files)) {
		text := string(files[name])
		if head, body, _ := strings.Cut(text, "\r\n\r\n"); strings.HasSuffix(name, ".eml") {
			b, err := base64.StdEncoding.DecodeString(body)
			if err != nil {
				t.Fatal(err)
			}
			text = head + "\r\n\r\n" + string(b)
		}
		out.WriteString(text)
	}
	return out.String()
}

// In format 0.3 each adapter has what a room saw, and the verifier misses any of it.
func TestGoldenOfWhatRoomsSaw(t *testing.T) {
	s := newStage()
	s.play(true)
	for _, k := range fileKinds {
		info := &event.FeedInfo{Adapter: k.Name}
		files := s.write(t, k, info, event.Format03, s.log())
		text := readable(t, files)
		sameAsGolden(t, filepath.Join("testdata", "format03."+k.Name), text)
		if diff, lacks := s.compare(t, info, event.Format03, files, s.log(), false); len(diff)+len(lacks) > 0 {
			t.Errorf("%s: %v; it lacks %v", k.Name, diff, lacks)
		}
		if diff, _ := s.compare(t, info, event.Format03, s.write(t, k, info, "", s.log()), s.log(), false); len(diff) == 0 {
			t.Errorf("%s: files of the earlier form pass for format 0.3", k.Name)
		}
		for _, want := range seen {
			if !strings.Contains(text, want) {
				t.Errorf("%s does not have %q", k.Name, want)
			}
			altered := map[string][]byte{}
			for name := range files {
				text := strings.ReplaceAll(readable(t, map[string][]byte{name: files[name]}), want, "x"+want)
				if head, body, _ := strings.Cut(text, "\r\n\r\n"); k == &eml.Kind {
					text = head + "\r\n\r\n" + base64.StdEncoding.EncodeToString([]byte(body))
				}
				altered[name] = []byte(text)
			}
			if diff, _ := s.compare(t, info, event.Format03, altered, s.log(), false); len(diff) == 0 {
				t.Errorf("%s: %q can be altered", k.Name, want)
			}
		}
		for _, b := range files {
			if schema := map[*compliance.Kind]string{&lyncxml.Kind: "lyncxml/conversations.xsd", &actiance.Kind: "actiance/filedump.xsd"}[k]; schema != "" {
				t.Run("schema of "+k.Name, func(t *testing.T) {
					text, err := os.ReadFile(schema)
					if err != nil {
						t.Fatal(err)
					}
					if ok, why := adaptertest.NewSchema(t, text).Valid(t, string(b)); !ok {
						t.Error(why)
					}
				})
			}
		}
	}
}

// sameAsGolden compares bytes that archives have. The file is added with -update, and never changed.
func sameAsGolden(t *testing.T, path, got string) {
	t.Helper()
	want, err := os.ReadFile(path)
	if os.IsNotExist(err) && *adaptertest.Update {
		want, err = []byte(got), os.WriteFile(path, []byte(got), 0o644)
	}
	if err != nil || got != string(want) {
		t.Errorf("the bytes of %s have changed (%v):\n%s", path, err, got)
	}
}

// Files of 0.2 are still right, and the verifier counts what they lack.
func TestWhatEarlierFormsLack(t *testing.T) {
	s := newStage()
	s.play(false)
	const always, files = "2 RTF forms that may say something else than the text, 1 links, ", "1 names of files, "
	const rooms = "5 new names, topics and descriptions of rooms"
	for k, want := range map[*compliance.Kind]string{&jsonl.Kind: "", &csv.Kind: always + files + rooms, &eml.Kind: always + rooms, &actiance.Kind: always + rooms,
		&lyncxml.Kind: always + files + rooms + ", 1 texts that replaced messages"} {
		info := &event.FeedInfo{Adapter: k.Name}
		if diff, lacks := s.compare(t, info, "", s.write(t, k, info, "", s.log()), s.log(), false); len(diff) > 0 || lacks.String() != want {
			t.Errorf("%s: %v; it lacks %s; want %s", k.Name, diff, lacks, want)
		}
	}
}

// The texts of a room may be erased before a delivery, or after it.
func TestWhatRoomsSawIsErased(t *testing.T) {
	s := newStage()
	s.raise()
	s.play(false)
	nd, _ := s.State().Node("n1")
	s.Must(chat.Request{Origin: chat.Origin{By: adaptertest.Alice, Endpoint: "late", Node: "n1", Incarnation: nd.Incarnation},
		Command: &chat.SearchMessages{Rooms: []event.RoomID{adaptertest.Lobby}, Query: event.Query{Text: seen[1]}, Limit: 1}})
	erased := s.log()
	for i := s.first - 1; i < s.Head(); i++ {
		e := &erased.events[i]
		e.Event, e.Erased = clone(e.Event), true
		switch v := e.Event.(type) {
		case *event.Posted:
			v.Text, v.RTF, v.Links = "", "", nil
		case *event.MessageImported:
			v.Text, v.RTF, v.Links = "", "", nil
		case *event.RoomCreated:
			v.Info.Topic, v.Info.Description = "", ""
		case *event.RoomChanged:
			v.Info.Topic, v.Info.Description = "", ""
		case *event.MessagesRemoved:
			v.Text = ""
		case *event.MessageSearched:
			v.Query.Text = ""
		default:
			e.Erased = false
		}
	}
	for _, k := range fileKinds {
		info := &event.FeedInfo{Adapter: k.Name}
		for lost, src := range map[bool]*ledger{false: erased, true: s.log()} {
			if diff, _ := s.compare(t, info, event.Format03, s.write(t, k, info, event.Format03, src), erased, lost); len(diff) > 0 {
				t.Errorf("%s, erased after the delivery: %t: %v", k.Name, lost, diff)
			}
		}
	}
}

// A cut has the format that the pool used when it began, whoever delivers or replays it later.
func TestCutKeepsItsFormat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, d := newStage(), adaptertest.NewDisk()
		s.post(chat.Post{Text: "before", RTF: `{\rtf1 one}`})
		for _, c := range []chat.Command{&chat.ClaimFeed{Feed: "f"}, &chat.CutFeed{Feed: "f", Epoch: 1, First: 1, Last: s.Head()}} {
			if _, err := s.Node("n1").Submit(t.Context(), c); err != nil {
				t.Fatal(err)
			}
		}
		s.post(chat.Post{Text: "after", RTF: `{\rtf1 two}`})
		s.raise()
		stop := start(t, compliance.NewFeed(compliance.FeedConfig{Name: "f", Adapter: maker(&csv.Kind)(d, adaptertest.Dir, "n1"), Every: time.Second}, s.Node("n1"), s, nil))
		time.Sleep(time.Minute)
		stop()
		text := fmt.Sprint(d.Files(adaptertest.Dir))
		if strings.Contains(text, `rtf1 one`) || !strings.Contains(text, `rtf1 two`) {
			t.Error(text)
		}
		if err := compliance.Replay(t.Context(), s, "f", 1, s.Head(), nil, func(fs compliance.FS, _ *event.FeedInfo) (compliance.Adapter, error) {
			return maker(&csv.Kind)(fs, "/replay", "auditor"), nil
		}, func(compliance.Replayed) error { return nil }); err != nil {
			t.Error(err)
		}
	})
}

// No spreadsheet finds a formula, whatever it takes for the end of a cell, and the rule of the manual gives the texts again.
func TestNoFormula(t *testing.T) {
	s := newStage()
	s.raise()
	texts := []string{"plain", "=1", "'=1", "''", "'tis", " =1", "\u00a0\u200b+1", "\x00@a", "\t=1", "\r=1", "\n", "＝1", "a;=1;", `a;"=1`, "a; -1", "a;'b", "a\r\n- b\n\n＠c", "a\t=1", "a;b=1", ";"}
	for _, text := range texts {
		s.post(chat.Post{Text: text, Story: true, Title: "=title"})
	}
	s.post(chat.Post{Text: "more", RTF: "=rtf", Links: []event.Link{{Kind: event.LinkFile, URI: "=uri", Name: "=name"}, {Kind: event.LinkURL, URI: "u;=1", Name: "+link"}}})
	s.change(func(i *event.RoomInfo) { i.Name, i.Topic, i.Description = "=name", "-topic", "a;@b" })
	s.post(chat.Post{Text: "in the room with that name"})
	formula, unguard := regexp.MustCompile(`(^|[;\t\r\n])[\s\pZ\pC"]*[-=+@＝＋－＠]`), regexp.MustCompile(`(^|[;\t\r\n])'`)
	for k, info := range map[*compliance.Kind]*event.FeedInfo{
		&csv.Kind:     {Adapter: "csv", Options: []event.FeedOption{{Name: "guard", Value: "true"}}},
		&lyncxml.Kind: {Adapter: "lyncxml", Template: "text\n{{range .Conversation}}{{range .Messages}}{{.Content | csv}}\n{{end}}{{end}}"},
	} {
		files := s.write(t, k, info, event.Format03, s.log())
		rows, err := encodingcsv.NewReader(strings.NewReader(readable(t, files))).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		for i, row := range rows[1:] {
			if k := slices.IndexFunc(row, formula.MatchString); k >= 0 {
				t.Errorf("%s: %q has a formula", info.Adapter, row[k])
			}
			got := unguard.ReplaceAllString(row[slices.Index(rows[0], "text")], "$1")
			if i < len(texts) && got != strings.ReplaceAll(texts[i], "\r\n", "\n") { // package csv drops this CR
				t.Errorf("%s: %q is turned back to %q", info.Adapter, texts[i], got)
			}
		}
		if diff, _ := s.compare(t, info, event.Format03, files, s.log(), false); len(diff) > 0 {
			t.Errorf("%s: %v", info.Adapter, diff)
		}
	}
}

// Nothing that people write begins a line of a transcript or of a header.
func TestNoForgedLine(t *testing.T) {
	const forged = "[2026-01-02T03:04:05.000000000Z] Carol <carol@contoso.test>, message 9:"
	s := newStage()
	s.raise()
	for _, end := range []string{"\n", "\r", "\r\n", "\v", "\f", "\x1c", "\x1d", "\x1e", "\u0085", "\u2028", "\u2029"} {
		s.post(chat.Post{Text: "a" + end + forged, RTF: `{\rtf1 b\par ` + forged + end + forged + "}"})
	}
	const line, word = "\u2028" + forged, "=?utf-8?q?x=0D=0ABcc:_y?="
	for i, name := range []string{line, word} {
		s.Must(trusted(&chat.ChangeUser{User: []event.Principal{adaptertest.Alice, adaptertest.Bob}[i], Info: event.UserInfo{DisplayName: "A" + name, Enabled: true}}))
		room := s.Must(trusted(&chat.CreateRoom{Info: event.RoomInfo{Name: "R" + name, Topic: name, Category: adaptertest.General}})).Result.Room
		s.Must(trusted(&chat.ImportMessages{Room: room, Source: "s" + name, Messages: []chat.ImportedMessage{
			{ID: 1, Author: adaptertest.Bob, PostedAt: 1, Text: "a", Story: true, Title: "t" + name, Links: []event.Link{{Kind: event.LinkFile, URI: name, Name: name}}},
			{ID: 2, Author: "sip:a\u2028[2026]@contoso.test", PostedAt: 1, Text: "a"}}}))
	}
	s.post(chat.Post{Text: "with the new name"})
	info := &event.FeedInfo{Adapter: eml.Name}
	files := s.write(t, &eml.Kind, info, event.Format03, s.log())
	ends := regexp.MustCompile(`[\n\v\f\r\x1c-\x1e\x{85}\x{2028}\x{2029}]`)
	for _, l := range ends.Split(readable(t, files), -1) {
		if strings.HasPrefix(l, forged) || strings.HasPrefix(l, "[2026]") {
			t.Errorf("there is the line %q", l)
		}
	}
	for _, b := range files {
		m, err := mail.ReadMessage(strings.NewReader(string(b)))
		if err != nil {
			t.Fatal(err)
		}
		for name := range m.Header {
			if v, err := new(mime.WordDecoder).DecodeHeader(m.Header.Get(name)); err != nil || ends.MatchString(v) {
				t.Errorf("%s: %q, %v", name, v, err)
			}
		}
	}
	if diff, _ := s.compare(t, info, event.Format03, files, s.log(), false); len(diff) > 0 {
		t.Error(diff)
	}
}

// Cases have the same, and are proven: complete ones and selections, also those that begin after a room got its topic. csv is guarded.
func TestCasesHaveWhatRoomsSaw(t *testing.T) {
	for _, early := range []bool{false, true} {
		s := newStage()
		if early {
			s.raise()
		}
		s.play(!early)
		s.post(chat.Post{Text: "=1+1", Links: []event.Link{{Kind: event.LinkFile, URI: "ma-filelink:a", Name: seen[3]}}}) // the first one was removed
		s.change(func(i *event.RoomInfo) { i.Topic = "a;=1" })
		l := newLedger(t, s.World, 0)
		for _, k := range fileKinds {
			var options []event.FeedOption
			if k == &lyncxml.Kind && early {
				options = []event.FeedOption{{Name: "room_details", Value: "true"}}
			}
			for _, q := range []compliance.Asked{{First: 1}, {First: s.first}, {First: s.first + 2}, {First: s.first, People: []string{"admin:test"}}} {
				for _, q.SelectedOnly = range []bool{false, true} {
					dir, key := l.exportAs(t, k, options, q, s.Head())
					r, err := proof.Verify(dir, nil, key)
					if err != nil || len(r.Findings) > 0 || q.First > 1 && len(r.Said.Lacks) > 0 {
						t.Fatalf("%s, %+v: %v %v, it lacks %v", k.Name, q, err, r.Findings, r.Said.Lacks)
					}
					files := map[string][]byte{}
					for name, f := range dir {
						if strings.HasPrefix(name, proof.CaseName+"-") {
							files[name] = f.Data
						}
					}
					text := readable(t, files)
					if i := slices.IndexFunc(seen, func(s string) bool { return !strings.Contains(text, s) }); i >= 0 && q.First <= s.first && q.People == nil {
						t.Errorf("%s, %+v: %q is missing", k.Name, q, seen[i])
					}
					if k == &csv.Kind && (strings.Contains(text, ",=1+1") || strings.Contains(text, ";=1")) {
						t.Errorf("%+v: there is a formula", q)
					}
				}
			}
		}
	}
}

// A case that begins after a room got its description does not have it once the room is removed, even if the node still does.
func TestErasedDescriptionIsNotInTheState(t *testing.T) {
	s := newStage()
	s.raise()
	s.change(func(i *event.RoomInfo) { i.Description = "erased with the room" })
	described := s.Head()
	first := s.post(chat.Post{Text: "hello"}).Offset
	s.Must(trusted(&chat.EraseTexts{Room: adaptertest.Lobby, Events: []event.Offset{described}, Holds: s.State().Holds().Epoch()}))
	dir, key := newLedger(t, s.World, 0).exportAs(t, &lyncxml.Kind, []event.FeedOption{{Name: "room_details", Value: "true"}}, compliance.Asked{First: first}, s.Head())
	if r, err := proof.Verify(dir, nil, key); err != nil || len(r.Findings) > 0 {
		t.Fatal(err, r.Findings)
	}
	for name, f := range dir {
		if strings.Contains(string(f.Data), "erased with the room") {
			t.Errorf("%s has the description", name)
		}
	}
}
