package contents_test

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	encodingcsv "encoding/csv"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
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

// kinds are the adapters that write files.
var kinds = []*compliance.Kind{&jsonl.Kind, &csv.Kind, &eml.Kind, &lyncxml.Kind, &actiance.Kind}

// world returns a pool with everything that conversations can have, and cuts of it.
func world() (w *adaptertest.World, cuts [][2]event.Offset) {
	w, m := adaptertest.Scene()
	adaptertest.Late(w)
	late := w.Head()
	adaptertest.Imported(w)
	adaptertest.Shared(w)
	shared := w.Head()
	adaptertest.Days(w)
	return w, [][2]event.Offset{{1, m.Directory}, {m.Directory + 1, m.Talk}, {m.Talk + 1, m.Lost}, {m.Lost + 1, m.Quiet}, {m.Quiet + 1, late}, {late + 1, shared}, {shared + 1, w.Head()}, {1, w.Head()}}
}

// deliver writes a cut as the adapter of a feed does.
func deliver(t testing.TB, w *adaptertest.World, k *compliance.Kind, info *event.FeedInfo, at [2]event.Offset) (dir fstest.MapFS, names []string) {
	t.Helper()
	return deliverForm(t, w, k, info, at, 0)
}

// deliverForm writes a cut as an earlier version of parley did.
func deliverForm(t testing.TB, w *adaptertest.World, k *compliance.Kind, info *event.FeedInfo, at [2]event.Offset, earlier int) (dir fstest.MapFS, names []string) {
	t.Helper()
	d := adaptertest.NewDisk()
	o := compliance.OptionsOf(info)
	a, err := k.New(compliance.Env{Node: "n1", FS: d, Dir: adaptertest.Dir}, o)
	if err != nil || o.Err() != nil {
		t.Fatal(err, o.Err())
	}
	base, err := compliance.StateAt(context.Background(), w, at[0]-1)
	if err != nil {
		t.Fatal(err)
	}
	cut, run, err := compliance.NewCut("f", at[0], at[1], base, w, compliance.FilterOf(info))
	if err != nil {
		t.Fatal(err)
	}
	for range earlier {
		cut, _ = cut.Older()
	}
	r, err := a.Deliver(context.Background(), cut, run)
	if err != nil {
		t.Fatal(err)
	}
	dir = fstest.MapFS{}
	for name, text := range d.Files(adaptertest.Dir) {
		dir[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if r.Name != "" && !proof.IsList(r.Name) {
		names = []string{r.Name}
	} else if r.Name != "" {
		list, err := proof.ParseList(dir[r.Name].Data)
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range list {
			names = append(names, f.Name)
		}
	}
	return dir, names
}

// gather returns the cut as an auditor sees it.
func gather(w *adaptertest.World, info event.FeedInfo, at [2]event.Offset) *contents.Cut {
	s := contents.NewScene()
	events := w.Events()
	for _, e := range events[:at[0]-1] {
		s.Follow(&event.Head{Envelope: e})
	}
	c := contents.NewCut("f", at[0], at[1], info, s)
	for _, e := range events[at[0]-1 : at[1]] {
		c.Add(&event.Head{Envelope: e}, false)
	}
	return c
}

// settings are the feeds of the tests: each adapter with and without its options, and with selections.
func settings() (out []event.FeedInfo) {
	options := map[string][]event.FeedOption{
		"csv":      {{Name: "guard", Value: "true"}},
		"eml":      {{Name: "from", Value: "archive@contoso.test"}, {Name: "msg_type", Value: "Chat"}},
		"actiance": {{Name: "perspective", Value: " (room)"}},
		"lyncxml": {{Name: "attachments_manifest", Value: "true"}, {Name: "one_room_per_file", Value: "true"}, {Name: "room_details", Value: "true"}, {Name: "rtf", Value: "true"},
			{Name: "user_details", Value: "true"}},
	}
	for _, k := range kinds {
		for _, i := range []event.FeedInfo{{}, {Options: options[k.Name]}, {Rooms: []event.RoomID{adaptertest.Board}}, {Categories: []event.CategoryID{adaptertest.General}},
			{Kinds: []string{"posted", "message_imported"}}, {Rooms: []event.RoomID{adaptertest.Lobby}, Kinds: []string{"parted", "message_searched", "room_changed"}}} {
			i.Adapter = k.Name
			out = append(out, i)
		}
	}
	return out
}

func kind(name string) *compliance.Kind {
	for _, k := range kinds {
		if k.Name == name {
			return k
		}
	}
	return nil
}

// What the adapters write is what the log says, for every adapter, option and selection, and in the forms of earlier
// versions. Of those, the first left out imported messages.
func TestHonest(t *testing.T) {
	w, cuts := world()
	omitted := map[string]int{}
	for _, info := range settings() {
		for _, at := range cuts {
			for earlier := range 4 {
				dir, names := deliverForm(t, w, kind(info.Adapter), &info, at, earlier)
				cut := gather(w, info, at)
				diff, free, err := cut.Compare(dir, names)
				if err != nil || len(diff) > 0 || free != "" || cut.Omitted > 0 && earlier < 3 {
					t.Errorf("%s %+v, events %d to %d, form %d: %v %s %v, omitted %d", info.Adapter, info, at[0], at[1], earlier, err, free, diff, cut.Omitted)
				}
				omitted[info.Adapter] = max(omitted[info.Adapter], cut.Omitted)
			}
		}
	}
	if want := map[string]int{"jsonl": 0, "csv": 10, "eml": 10, "lyncxml": 10, "actiance": 10}; !maps.Equal(omitted, want) {
		t.Errorf("omitted in the first form: %v, want %v", omitted, want)
	}
}

// A conversation that the correction of a clock interrupts does not end before it starts.
func TestCorrectionWithinAConversation(t *testing.T) {
	const leap = event.Time(400 * 24 * time.Hour)
	w, _ := adaptertest.Scene()
	at, events := [2]event.Offset{1, w.Head()}, w.Events()
	// The correction takes the place of a read, on which no later event depends.
	read := slices.IndexFunc(events, func(e event.Envelope) bool { return e.Kind() == event.KindHistoryRead })
	events[read].Meta, events[read].Event = event.Meta{By: "node:n1"}, &event.ClockCorrected{}
	for i := range events {
		if i < read {
			events[i].At += leap
		} else {
			events[i].Ahead = leap
		}
	}
	bounds := map[string]*regexp.Regexp{
		"lyncxml":  regexp.MustCompile(`(?s)<StartTimeUTC since1970="(\d+)".*?<EndTimeUTC since1970="(\d+)"`),
		"actiance": regexp.MustCompile(`(?s)<StartTimeUTC>(\d+).*?<EndTimeUTC>(\d+)`),
		"eml":      regexp.MustCompile(`Subject: .*, (20\S+ \S+) to (20\S+ \S+)`),
	}
	for adapter, pattern := range bounds {
		info := event.FeedInfo{Adapter: adapter}
		dir, names := deliver(t, w, kind(adapter), &info, at)
		if diff, _, err := gather(w, info, at).Compare(dir, names); err != nil || len(diff) > 0 {
			t.Errorf("%s: %v, %v", adapter, diff, err)
		}
		var found [][]string
		for _, name := range names {
			found = append(found, pattern.FindAllStringSubmatch(string(dir[name].Data), -1)...)
		}
		if len(found) == 0 || slices.ContainsFunc(found, func(x []string) bool { return x[1] > x[2] }) {
			t.Errorf("%s: one of %d conversations ends before it starts", adapter, len(found))
		}
	}
}

// Mails of earlier versions have names with a backslash in a form that package mail does not read. They are right too.
func TestBackslashInAnEncodedName(t *testing.T) {
	w, _ := adaptertest.Scene()
	u, _ := w.State().User(adaptertest.Alice)
	u.Info.DisplayName = `Jörg\Müller`
	w.Must(chat.Request{Origin: chat.Origin{By: "admin:test", Trusted: true}, Command: &chat.ChangeUser{User: adaptertest.Alice, Info: u.Info}})
	nd, _ := w.State().Node("n1")
	w.Must(chat.Request{Origin: chat.Origin{By: adaptertest.Alice, Endpoint: "new", Node: "n1", Incarnation: nd.Incarnation}, Command: &chat.Join{Rooms: []event.RoomID{adaptertest.Lobby}}})
	info, at := event.FeedInfo{Adapter: "eml"}, [2]event.Offset{w.Head(), w.Head()}
	for earlier := range 2 {
		dir, names := deliverForm(t, w, kind("eml"), &info, at, earlier)
		if diff, free, err := gather(w, info, at).Compare(dir, names); len(names) != 1 || err != nil || len(diff) > 0 || free != "" {
			t.Errorf("form %d: %v %v %s %v", earlier, names, diff, free, err)
		}
	}
}

// What a program can do to an archive and still have a valid receipt for it is found, for every adapter.
func TestAltered(t *testing.T) {
	w, m := adaptertest.Scene()
	at := [2]event.Offset{m.Directory + 1, m.Talk}
	for _, k := range append(kinds, &compliance.Kind{Name: "external"}) {
		info := event.FeedInfo{Adapter: k.Name}
		var dir fstest.MapFS
		var names []string
		if k.Name == "external" { // it keeps the lines that it gets
			dir, names = deliver(t, w, &jsonl.Kind, &info, at)
		} else {
			dir, names = deliver(t, w, k, &info, at)
		}
		whole := maps.Clone(dir)
		check := func(what string, found bool) {
			t.Helper()
			diff, free, err := gather(w, info, at).Compare(dir, names)
			if err != nil || free != "" || (len(diff) > 0) != found {
				t.Errorf("%s, %s: %v %q %v", k.Name, what, err, free, diff)
			}
			maps.Copy(dir, whole)
		}
		check("as it was delivered", false)
		change := func(what string, alter func(string) string) {
			t.Helper()
			changed := false
			for _, n := range names {
				b := string(whole[n].Data)
				after := ""
				if k.Name == "eml" {
					after = alterMail(t, b, alter)
				} else {
					after = alter(b)
				}
				if after != b {
					changed, dir[n] = true, &fstest.MapFile{Data: []byte(after)}
				}
			}
			if !changed {
				t.Fatalf("%s, %s: nothing was changed", k.Name, what)
			}
			check(what, true)
		}
		change("a text is altered", func(s string) string { return strings.ReplaceAll(s, "hello", "hullo") })
		change("a person is swapped", func(s string) string { return strings.ReplaceAll(s, "alice@contoso.test", "carol@contoso.test") })
		change("a message is dropped", func(s string) string { return message[k.Name].ReplaceAllString(s, "") })
		change("the end is missing", func(s string) string { return last[k.Name].ReplaceAllString(s, "$1") })
		delete(dir, names[0])
		diff, free, err := gather(w, info, at).Compare(dir, names[1:])
		if err != nil || len(diff) == 0 && free == "" {
			t.Errorf("%s: a file is missing, and so is its name", k.Name)
		}
	}
}

// Other ways to write the same values are the same for the usual parsers.
func TestRewritten(t *testing.T) {
	w, m := adaptertest.Scene()
	at := [2]event.Offset{m.Talk + 1, m.Lost}
	for name, c := range map[string]struct {
		kind  *compliance.Kind
		write func(string) string
	}{
		"line feeds":       {&csv.Kind, func(s string) string { return strings.ReplaceAll(s, "\r\n", "\n") }},
		"carriage returns": {&csv.Kind, func(s string) string { return strings.ReplaceAll(s, "\r\n", "\r") }},
		"other attributes": {&lyncxml.Kind, func(s string) string {
			return regexp.MustCompile(`(<\w+) (\w+="[^"]*") (\w+="[^"]*")`).ReplaceAllString(s, "$1 $3 $2")
		}},
		"no last line end": {&csv.Kind, func(s string) string { return strings.TrimSuffix(s, "\r\n") }},
		"all quoted": {&csv.Kind, func(s string) string {
			rows, err := encodingcsv.NewReader(strings.NewReader(s)).ReadAll()
			if err != nil {
				t.Fatal(err)
			}
			var b strings.Builder
			for _, row := range rows {
				for k, cell := range row {
					row[k] = `"` + strings.ReplaceAll(cell, `"`, `""`) + `"`
				}
				b.WriteString(strings.Join(row, ",") + "\r\n")
			}
			return b.String()
		}},
		"other order": {&jsonl.Kind, func(s string) string {
			var b strings.Builder
			for line := range strings.Lines(s) {
				var v map[string]json.RawMessage
				if err := json.Unmarshal([]byte(line), &v); err != nil {
					t.Fatal(err)
				}
				sorted, err := json.Marshal(v)
				if err != nil {
					t.Fatal(err)
				}
				b.Write(append(sorted, '\n'))
			}
			return strings.TrimSuffix(b.String(), "\n")
		}},
	} {
		info := event.FeedInfo{Adapter: c.kind.Name}
		dir, names := deliver(t, w, c.kind, &info, at)
		before := string(dir[names[0]].Data)
		after := c.write(before)
		dir[names[0]] = &fstest.MapFile{Data: []byte(after)}
		if diff, free, err := gather(w, info, at).Compare(dir, names); err != nil || free != "" || len(diff) > 0 || after == before {
			t.Errorf("%s: %v %q %v", name, err, free, diff)
		}
	}
}

// The order in the list of a cut's files has no meaning.
func TestAnyOrder(t *testing.T) {
	w, m := adaptertest.Scene()
	at := [2]event.Offset{1, m.Lost}
	info := event.FeedInfo{Adapter: "eml"}
	dir, names := deliver(t, w, &eml.Kind, &info, at)
	slices.Reverse(names)
	if diff, free, err := gather(w, info, at).Compare(dir, names); err != nil || free != "" || len(diff) > 0 || len(names) < 2 {
		t.Errorf("%v: %v %q %v", names, err, free, diff)
	}
}

// The name of a recipient can have each character.
func TestNameInMail(t *testing.T) {
	for _, name := range []string{`CONTOSO\Jürgen`, " Jürgen ", `"J" <j@contoso.test>, (x): y;`, "J ü\u00a0"} {
		w, m := adaptertest.Scene()
		w.Must(chat.Request{Origin: chat.Origin{By: "admin:root", Trusted: true}, Command: &chat.ChangeUser{User: adaptertest.Alice, Info: event.UserInfo{DisplayName: name, Enabled: true}}})
		nd, _ := w.State().Node("n1")
		w.Must(chat.Request{Origin: chat.Origin{By: adaptertest.Alice, Endpoint: "late", Node: "n1", Incarnation: nd.Incarnation}, Command: &chat.Join{Rooms: []event.RoomID{adaptertest.Lobby}}})
		at := [2]event.Offset{m.Quiet + 1, w.Head()}
		info := event.FeedInfo{Adapter: "eml"}
		dir, names := deliver(t, w, &eml.Kind, &info, at)
		if diff, free, err := gather(w, info, at).Compare(dir, names); err != nil || free != "" || len(diff) > 0 || len(names) != 1 {
			t.Errorf("%q: %v %q %v", name, err, free, diff)
		}
	}
}

// A header of a mail has nothing that some programs show and others do not.
func TestHeader(t *testing.T) {
	w, m := adaptertest.Scene()
	at := [2]event.Offset{1, m.Lost}
	info := event.FeedInfo{Adapter: "eml"}
	for old, altered := range map[string]string{"To: ": "To: (hidden) ", "\r\nTo: ": "\r\nTo: hidden:;,\r\n ", "\r\nFrom: ": "\r\nSubject: hidden\r\nFrom: "} {
		dir, names := deliver(t, w, &eml.Kind, &info, at)
		dir[names[0]] = &fstest.MapFile{Data: []byte(strings.Replace(string(dir[names[0]].Data), old, altered, 1))}
		if diff, free, err := gather(w, info, at).Compare(dir, names); err != nil || free != "" || len(diff) == 0 {
			t.Errorf("%q for %q: %v %q, no difference", altered, old, err, free)
		}
	}
}

// Documents with the same texts at other places or in another form are not the same for programs.
func TestRestructured(t *testing.T) {
	w, _ := adaptertest.Scene()
	adaptertest.Late(w)
	nd, _ := w.State().Node("n1")
	for _, text := range []string{"<nil>", "\ufffd"} {
		w.Must(chat.Request{Origin: chat.Origin{By: adaptertest.Alice, Endpoint: "late", Node: "n1", Incarnation: nd.Incarnation}, Command: &chat.Post{Room: adaptertest.Lobby, Text: text}})
	}
	at := [2]event.Offset{1, w.Head()}
	for _, c := range []struct {
		kind     *compliance.Kind
		old, new string
	}{
		{&actiance.Kind, `<Content>hello</Content>`, `<Content text="hello"></Content>`},
		{&actiance.Kind, `<Content>hello</Content>`, "<Content>hello</Content>\u00a0"},
		{&lyncxml.Kind, `&#xA;second line&#x9;`, "\nsecond line\t"},
		{&lyncxml.Kind, `" content="hello"`, `"content="hello"`},
		{&lyncxml.Kind, `encoding="utf-8"`, `encoding-8"`},
		{&lyncxml.Kind, "?>\n<", "?>&#32;<"},
		{&lyncxml.Kind, "?>\n<", "?><![CDATA[ ]]><"},
		{&lyncxml.Kind, `"bytes":4711`, `"bytes":"4711"`},
		{&jsonl.Kind, `"offset":2,`, `"offset":"2",`},
		{&jsonl.Kind, `"alert":true`, `"alert":"true"`},
		{&jsonl.Kind, `"query":{"text":"plan \"b\"",`, `"query.text":"plan \"b\"","query":{`},
		{&jsonl.Kind, `"query":{"text":"plan \"b\"",`, `"query":{"text":"plan \"b\""},"query":{`},
		{&jsonl.Kind, `"allowed":["*"]`, `"allowed":{"0":"*"}`},
		{&jsonl.Kind, `"text":"�"`, `"text":"\ud800"`},
		{&jsonl.Kind, `"text":"�"`, "\"text\":\"\xff\""},
		{&jsonl.Kind, `"text":"<nil>"`, `"text":null`},
	} {
		info := event.FeedInfo{Adapter: c.kind.Name}
		if c.kind == &lyncxml.Kind {
			info.Options = []event.FeedOption{{Name: "attachments_manifest", Value: "true"}}
		}
		dir, names := deliver(t, w, c.kind, &info, at)
		altered := false
		for _, name := range names {
			before := string(dir[name].Data)
			after := strings.Replace(before, c.old, c.new, 1)
			dir[name] = &fstest.MapFile{Data: []byte(after)}
			altered = altered || after != before
		}
		if diff, free, err := gather(w, info, at).Compare(dir, names); err != nil || free != "" || len(diff) == 0 || !altered {
			t.Errorf("%s, %s for %s: altered %t, %v %q, no difference", c.kind.Name, c.new, c.old, altered, err, free)
		}
	}
}

// Earlier versions did not archive imported messages. Files without them are valid, but their number is told.
func TestOmitted(t *testing.T) {
	w, cuts := world()
	at := cuts[5]
	for _, kinds := range [][]string{nil, {"posted", "file_uploaded", "file_downloaded"}} {
		dir, names := deliver(t, w, &csv.Kind, &event.FeedInfo{Adapter: "csv", Kinds: kinds}, at)
		cut := gather(w, event.FeedInfo{Adapter: "csv"}, at)
		diff, free, err := cut.Compare(dir, names)
		if err != nil || free != "" || len(diff) > 0 || (cut.Omitted > 0) != (kinds != nil) {
			t.Errorf("a file with %v: %v %q %v, omitted: %d", kinds, err, free, diff, cut.Omitted)
		}
	}
}

// message matches the message "hello" in what adapters write, and last the last act, after what $1 keeps.
var (
	message = map[string]*regexp.Regexp{
		"jsonl":    regexp.MustCompile(`(?m)^.*"hello".*\n`),
		"external": regexp.MustCompile(`(?m)^.*"hello".*\n`),
		"csv":      regexp.MustCompile(`(?m)^.*,hello,.*\n`),
		"eml":      regexp.MustCompile(`.*\r\n  hello\r\n`),
		"lyncxml":  regexp.MustCompile(`(?s)<Message [^>]*content="hello".*?</Message>`),
		"actiance": regexp.MustCompile(`(?s)<Message>(?:[^<]|<[^/]|</[^M])*?<Content>hello</Content>.*?</Message>`),
	}
	last = map[string]*regexp.Regexp{
		"jsonl":    regexp.MustCompile(`(?s)^(.*\n)[^\n]+\n$`),
		"external": regexp.MustCompile(`(?s)^(.*\n)[^\n]+\n$`),
		"csv":      regexp.MustCompile(`(?s)^(.*\n)[^\n]+\n$`),
		"eml":      regexp.MustCompile(`(?s)^(.*\r\n)[^\n]+\n$`),
		"lyncxml":  regexp.MustCompile(`(?s)^(.*)<Message .*?</Message>`),
		"actiance": regexp.MustCompile(`(?s)^(.*)<Message>.*?</Message>`),
	}
)

// alterMail changes the text of a message, which is in base64, and its header.
func alterMail(t *testing.T, s string, alter func(string) string) string {
	t.Helper()
	head, body, _ := strings.Cut(s, "\r\n\r\n")
	text, err := base64.StdEncoding.DecodeString(strings.ReplaceAll(body, "\r\n", ""))
	if err != nil {
		t.Fatal(err)
	}
	after := alter(string(text))
	if after == string(text) {
		return s
	}
	return head + "\r\n\r\n" + base64.StdEncoding.EncodeToString([]byte(after)) + "\r\n"
}

// What nobody but a program or a template can read is not called compared; lines that a program has emptied are.
func TestFree(t *testing.T) {
	w, m := adaptertest.Scene()
	at := [2]event.Offset{m.Directory + 1, m.Talk}
	nothing := event.FeedInfo{Adapter: "external", Kinds: []string{"user_removed"}}
	all := event.FeedInfo{Adapter: "external"}
	dir, names := deliver(t, w, &jsonl.Kind, &all, at)
	lines := string(dir[names[0]].Data)
	name := strings.TrimSuffix(names[0], ".jsonl")
	cut := func(lines string) string { // as a program gets it
		return fmt.Sprintf(`{"cut":{"feed":"f","first":%d,"last":%d,"name":%q}}`+"\n%s"+`{"end":{"bytes":%d,"events":%d,"sha256":"%x"}}`+"\n",
			at[0], at[1], name, lines, len(lines), strings.Count(lines, "\n"), sha256.Sum256([]byte(lines)))
	}
	envelope := regexp.MustCompile(`(?m)^.*$`).ReplaceAllString(strings.TrimSuffix(lines, "\n"), `{"event":$0}`)
	for _, c := range []struct {
		info   event.FeedInfo
		file   string
		free   bool
		differ bool
	}{
		{all, "PK\x03\x04", true, false}, {all, "", false, true}, {all, envelope, true, false},
		{event.FeedInfo{Adapter: "lyncxml", Template: "{{.Feed}}"}, "f", true, false},
		{all, cut(lines), false, false}, {all, strings.Replace(cut(lines), `"feed":"f"`, `"feed":"g"`, 1), false, true}, {all, cut(""), false, true},
		{nothing, "", false, false}, {nothing, cut(""), false, false}, {nothing, "PK\x03\x04", true, false}, {nothing, lines, false, true},
	} {
		diff, free, err := gather(w, c.info, at).Compare(fstest.MapFS{"x": {Data: []byte(c.file)}}, []string{"x"})
		if err != nil || (free != "") != c.free || (len(diff) > 0) != c.differ {
			t.Errorf("%+v: %v %q %v", c, err, free, diff)
		}
	}
}
