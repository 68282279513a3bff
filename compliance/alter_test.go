package compliance_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/base64"
	encodingcsv "encoding/csv"
	"errors"
	"flag"
	"fmt"
	"iter"
	"maps"
	"math/rand/v2"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance"
	"parley/compliance/actiance"
	"parley/compliance/adaptertest"
	"parley/compliance/csv"
	"parley/compliance/eml"
	"parley/compliance/jsonl"
	"parley/compliance/lyncxml"
	"parley/compliance/proof"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
)

var (
	alterations    = flag.Int("compliance.alterations", 420, "how many archives, proofs and logs TestAlterations alters")
	alterationSeed = flag.Uint64("compliance.alteration-seed", 0, "of TestAlterations; 0: another each time")
)

// Whatever a program alters in an archive, while every receipt stays valid, an auditor finds; and so for proofs and logs.
func TestAlterations(t *testing.T) {
	suite.SlowWithRace(t)
	seed := *alterationSeed
	if seed == 0 {
		seed = uint64(time.Now().UnixNano())
	}
	t.Logf("go test ./compliance -run TestAlterations -compliance.alterations=%d -compliance.alteration-seed=%d", *alterations, seed)
	forgers := []*forger{
		newForger(t, "csv", &csv.Kind), newForger(t, "jsonl", &jsonl.Kind), newForger(t, "eml", &eml.Kind), newForger(t, "smtp", &eml.Kind),
		newForger(t, "actiance", &actiance.Kind), newForger(t, "external", &jsonl.Kind),
		newForger(t, "lyncxml", &lyncxml.Kind, "attachments_manifest=true", "room_details=true", "rtf=true", "user_details=true"),
	}
	found := map[string]int{}
	for n := range suite.Size(140, *alterations) {
		f := forgers[n%len(forgers)]
		r := rand.New(rand.NewPCG(seed, uint64(n)))
		var dir fstest.MapFS
		what := ""
		for dir == nil { // some alterations change nothing that the format shows
			dir, what = f.forge(t, r)
		}
		report, err := proof.Verify(dir, nil, f.key)
		// A program that has stored nothing cannot be compared, so the verdict is "proven in part".
		if err == nil && len(report.Findings) == 0 && report.Said.Unread == 0 {
			t.Errorf("%s, alteration %d: %s: not found", f.info.Adapter, n, what)
		}
		found[f.info.Adapter]++
	}
	t.Logf("altered: %v", found)
}

// forger alters the archive of one adapter. It has no key of the pool.
type forger struct {
	w     *adaptertest.World
	kind  *compliance.Kind
	info  event.FeedInfo
	log   *ledger // up to the cut, which has all events before it
	last  event.Offset
	files map[string]string // as they should be
	dir   fstest.MapFS      // the proof for them
	key   note.Verifier
	all   fstest.MapFS // a case with all events, that nobody has signed as a whole; nil: cases do not have this format
	later fstest.MapFS // a signed case with the last events
}

func newForger(t *testing.T, name string, k *compliance.Kind, options ...string) *forger {
	t.Helper()
	w, m := adaptertest.Scene()
	f := &forger{w: w, kind: k, info: event.FeedInfo{Adapter: name}}
	for _, o := range options {
		name, value, _ := strings.Cut(o, "=")
		f.info.Options = append(f.info.Options, event.FeedOption{Name: name, Value: value})
	}
	setFeed(w, "f", func(i *event.FeedInfo) { *i = f.info })
	adaptertest.Late(w)
	adaptertest.Imported(w)
	adaptertest.Shared(w)
	adaptertest.Corrected(w)
	f.last = w.Head()
	for _, c := range []chat.Command{&chat.ClaimFeed{Feed: "f"}, &chat.CutFeed{Feed: "f", Epoch: 1, First: 1, Last: f.last}} {
		if _, err := w.Node("n1").Submit(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	f.log = newLedger(t, w, 0)
	files, receipt, err := f.write(f.log, nil)
	if err != nil {
		t.Fatal(err)
	}
	f.files = files
	f.dir, f.key = f.prove(t, f.log, files, receipt)
	if r, err := proof.Verify(f.dir, nil, f.key); err != nil || len(r.Findings) > 0 || !r.Said.Compared || r.Said.Unread > 0 {
		t.Fatalf("%s: unaltered: %v %+v", name, err, r)
	}
	if slices.Contains(proof.CaseAdapters, name) {
		head := event.Offset(len(f.log.events))
		f.all, _ = f.log.export(t, k, nil, nil, 1, head)
		f.later, _ = f.log.export(t, k, nil, nil, m.Lost, head)
		whole(t, f.later)
		for _, dir := range []fstest.MapFS{f.all, f.later} {
			if r, err := proof.Verify(dir, nil, f.key); err != nil || len(r.Findings) > 0 {
				t.Fatalf("%s: unaltered case: %v %+v", name, err, r)
			}
		}
	}
	return f
}

// write writes the files as the adapter does, from a log in which a program may edit each event on its way.
func (f *forger) write(src compliance.Source, edit func(event.Envelope) []event.Envelope) (map[string]string, compliance.Receipt, error) {
	fs := compliance.NewMemory()
	o := compliance.OptionsOf(&f.info)
	a, err := f.kind.New(compliance.Env{Node: "n1", FS: fs, Dir: "a"}, o)
	if err = errors.Join(err, o.Err()); err != nil {
		return nil, compliance.Receipt{}, err
	}
	cut, run, err := compliance.NewCut("f", 1, f.last, chat.NewStateToRead(), src, nil)
	if err != nil {
		return nil, compliance.Receipt{}, err
	}
	r, err := a.Deliver(context.Background(), cut, edited(run, edit))
	files := map[string]string{}
	for name, b := range fs.Files() {
		files[name] = string(b)
	}
	return files, r, err
}

func edited(run iter.Seq2[event.Envelope, error], edit func(event.Envelope) []event.Envelope) iter.Seq2[event.Envelope, error] {
	if edit == nil {
		return run
	}
	return func(yield func(event.Envelope, error) bool) {
		for e, err := range run {
			if err != nil {
				yield(e, err)
				return
			}
			for _, x := range edit(e) {
				if !yield(x, nil) {
					return
				}
			}
		}
	}
}

// prove returns what the auditor gets for files with a valid receipt.
func (f *forger) prove(t *testing.T, log *ledger, files map[string]string, r compliance.Receipt) (fstest.MapFS, note.Verifier) {
	t.Helper()
	l := *log
	l.events, l.entries = slices.Clone(l.events), slices.Clone(l.entries)
	last := l.events[len(l.events)-1]
	l.add(t, event.Envelope{Offset: last.Offset + 1, At: last.At + 1, Meta: event.Meta{By: event.NodePrincipal("n1"), Node: "n1"},
		Event: &event.FeedReceipt{Feed: "f", Epoch: 1, First: 1, Last: f.last, Name: r.Name, Bytes: r.Bytes, SHA256: r.SHA256[:]}}, last.Chain)
	l.delivered = f.last
	return l.prove(t, "f", 1, 0, files)
}

// receipt returns the receipt for files after an alteration, and writes their list again.
func receiptOf(files map[string]string, name string) compliance.Receipt {
	if proof.IsList(name) {
		var list []byte
		old, _ := proof.ParseList([]byte(files[name]))
		for _, x := range old {
			if b, ok := files[x.Name]; ok {
				list = compliance.Receipt{Name: x.Name, SHA256: sha256.Sum256([]byte(b))}.AppendListed(list)
			}
		}
		files[name] = string(list)
	}
	return compliance.Receipt{Name: name, Bytes: uint64(len(files[name])), SHA256: sha256.Sum256([]byte(files[name]))}
}

// forge returns an altered proof, nil if the alteration changes nothing in the files.
func (f *forger) forge(t *testing.T, r *rand.Rand) (fstest.MapFS, string) {
	t.Helper()
	switch r.IntN(11) {
	case 0:
		return f.alterProof(r)
	case 1:
		return f.alterLog(t, r)
	case 2:
		return f.alterText(t, r)
	case 3:
		return f.alterForm(t, r)
	case 4:
		return f.alterCase(t, r)
	case 5:
		return f.alterContext(t, r)
	}
	src, edit, what := f.program(r)
	files, receipt, err := f.write(src, edit)
	if err != nil || maps.Equal(files, f.files) {
		return nil, ""
	}
	dir, _ := f.prove(t, f.log, files, receipt)
	return dir, what
}

// program returns a program between the log and the archive.
func (f *forger) program(r *rand.Rand) (src compliance.Source, edit func(event.Envelope) []event.Envelope, what string) {
	src = f.log
	all := f.log.events[:f.last]
	pick := func(like func(event.Envelope) bool) event.Envelope {
		for {
			if e := all[r.IntN(len(all))]; like(e) {
				return e
			}
		}
	}
	message := func(e event.Envelope) bool { _, ok := event.MessageOf(&e); return ok }
	one := func(e event.Envelope, change func(*event.Envelope) []event.Envelope) func(event.Envelope) []event.Envelope {
		return func(x event.Envelope) []event.Envelope {
			if x.Offset != e.Offset {
				return []event.Envelope{x}
			}
			x.Event = clone(x.Event)
			return change(&x)
		}
	}
	is := func(x *event.Envelope) []event.Envelope { return []event.Envelope{*x} }
	people := []event.Principal{adaptertest.Alice, adaptertest.Bob, adaptertest.Carol}
	rooms := []event.RoomID{adaptertest.Lobby, adaptertest.Board, adaptertest.Empty}
	switch r.IntN(12) {
	case 0:
		e := pick(message)
		return src, one(e, func(*event.Envelope) []event.Envelope { return nil }), fmt.Sprintf("message %d is dropped", e.Offset)
	case 1:
		n, k := 0, 2+r.IntN(5)
		return src, func(e event.Envelope) []event.Envelope {
			if message(e) {
				if n++; n%k == 0 {
					return nil
				}
			}
			return []event.Envelope{e}
		}, fmt.Sprintf("every message %d is dropped", k)
	case 2:
		e := pick(message)
		return src, one(e, func(x *event.Envelope) []event.Envelope {
			edit := func(s *string) { *s = misspell(r, *s) }
			switch v := x.Event.(type) {
			case *event.Posted:
				edit([]*string{&v.Text, &v.Title, &v.RTF}[r.IntN(3)])
			case *event.MessageImported:
				edit([]*string{&v.Text, &v.Title, &v.Source}[r.IntN(3)])
			}
			return is(x)
		}), fmt.Sprintf("text of %d is changed", e.Offset)
	case 3:
		e, p := pick(func(e event.Envelope) bool { return e.Room != "" }), people[r.IntN(3)]
		return src, one(e, func(x *event.Envelope) []event.Envelope {
			if v, ok := x.Event.(*event.MessageImported); ok {
				v.Author = p
			} else {
				x.By = p
			}
			return is(x)
		}), fmt.Sprintf("%d is by %s", e.Offset, p)
	case 4:
		e, d := pick(func(event.Envelope) bool { return true }), event.Time(r.Int64N(int64(time.Hour)))
		return src, one(e, func(x *event.Envelope) []event.Envelope {
			if v, ok := x.Event.(*event.MessageImported); ok && d%2 == 0 {
				v.PostedAt += d
			} else {
				x.At += d
			}
			return is(x)
		}), fmt.Sprintf("%d is %v later", e.Offset, time.Duration(d))
	case 5:
		e, room := pick(func(e event.Envelope) bool { return e.Room != "" }), rooms[r.IntN(3)]
		return src, one(e, func(x *event.Envelope) []event.Envelope { x.Room = room; return is(x) }), fmt.Sprintf("%d is in room %s", e.Offset, room)
	case 6:
		e := pick(func(event.Envelope) bool { return true })
		return src, one(e, func(*event.Envelope) []event.Envelope { return nil }), fmt.Sprintf("%d (%s) is dropped", e.Offset, e.Kind())
	case 7:
		from, to := event.Offset(r.IntN(len(all))), event.Offset(len(all))
		if r.IntN(2) == 0 {
			from, to = 0, from
		}
		return src, func(e event.Envelope) []event.Envelope {
			if e.Offset <= from || e.Offset > to {
				return nil
			}
			return []event.Envelope{e}
		}, fmt.Sprintf("only %d to %d are archived", from+1, to)
	case 8:
		e := pick(message)
		return src, one(e, func(x *event.Envelope) []event.Envelope { return []event.Envelope{*x, *x} }), fmt.Sprintf("%d comes twice", e.Offset)
	case 9:
		e := pick(message)
		return src, one(e, func(x *event.Envelope) []event.Envelope {
			v, ok := x.Event.(*event.Posted)
			switch replaces := replacesOf(x.Event); {
			case replaces.Any() && r.IntN(3) > 0:
				switch r.IntN(4) {
				case 0:
					*replaces = event.Replaced{}
				case 1:
					replaces.Withdrawn = !replaces.Withdrawn
				case 2:
					replaces.MessageID--
				default:
					replaces.MessageID++
				}
			case !ok:
				x.Event.(*event.MessageImported).MessageID++
			case len(v.Links) > 0:
				v.Links = slices.Clone(v.Links)
				v.Links[0].Name = misspell(r, v.Links[0].Name)
			case r.IntN(2) == 0:
				v.Alert = !v.Alert
			default:
				v.MessageID++
			}
			return is(x)
		}), fmt.Sprintf("a property of %d is changed", e.Offset)
	case 10:
		a, b := pick(message), pick(message)
		return src, func(e event.Envelope) []event.Envelope {
			if e.Offset == a.Offset {
				e.Event = b.Event
			} else if e.Offset == b.Offset {
				e.Event = a.Event
			}
			return []event.Envelope{e}
		}, fmt.Sprintf("messages %d and %d change places", a.Offset, b.Offset)
	}
	// Names come from the room state, so the program shows another log to the adapter.
	e := pick(func(e event.Envelope) bool {
		switch e.Event.(type) {
		case *event.RoomCreated, *event.RoomChanged, *event.UserCreated, *event.UserChanged, *event.CategoryCreated, *event.CategoryChanged:
			return true
		}
		return false
	})
	events := slices.Clone(f.log.events)
	x := &events[e.Offset-1]
	x.Event = clone(x.Event)
	switch v := x.Event.(type) {
	case *event.RoomCreated:
		v.Info.Name = misspell(r, v.Info.Name)
	case *event.RoomChanged:
		v.Info.Name = misspell(r, v.Info.Name)
	case *event.UserCreated:
		v.Info.DisplayName = misspell(r, v.Info.DisplayName)
	case *event.UserChanged:
		v.Info.Email = misspell(r, v.Info.Email)
	case *event.CategoryCreated:
		v.Info.Name = misspell(r, v.Info.Name)
	case *event.CategoryChanged:
		v.Info.ChatHistory = !v.Info.ChatHistory
	}
	return &ledger{World: f.w, events: events}, nil, fmt.Sprintf("a name in %d (%s) is changed", e.Offset, e.Kind())
}

// replacesOf returns the field of a message that says what it replaces.
func replacesOf(e event.Event) *event.Replaced {
	if v, ok := e.(*event.MessageImported); ok {
		return &v.Replaces
	}
	return &e.(*event.Posted).Replaces
}

// clone returns a copy of an event that can be changed at its first level.
func clone(e event.Event) event.Event {
	v := reflect.New(reflect.TypeOf(e).Elem())
	v.Elem().Set(reflect.ValueOf(e).Elem())
	return v.Interface().(event.Event)
}

// misspell changes one character of a text.
func misspell(r *rand.Rand, s string) string {
	runes := []rune(s)
	if len(runes) == 0 {
		return "x"
	}
	i := r.IntN(len(runes))
	if runes[i] == 'z' {
		runes[i] = 'Z'
		return string(runes)
	}
	switch r.IntN(3) {
	case 0:
		return string(runes[:i]) + string(runes[i+1:])
	case 1:
		return string(runes[:i]) + "y" + string(runes[i:])
	}
	runes[i] = 'z'
	return string(runes)
}

// choose returns the name of a file, and the one that the receipt has: their list, or the file itself.
func choose(r *rand.Rand, files map[string]string) (name, receipt string) {
	names := slices.Sorted(maps.Keys(files))
	for _, n := range names {
		if proof.IsList(n) || receipt == "" {
			receipt = n
		}
	}
	names = slices.DeleteFunc(names, proof.IsList)
	return names[r.IntN(len(names))], receipt
}

// form is another form for a piece of a document, with the same texts.
type form struct {
	what string
	old  *regexp.Regexp
	new  string
}

var (
	formsXML = []form{
		{"the text of an element becomes an attribute", regexp.MustCompile(`<(\w+)>([^<]+)</`), `<$1 text="$2"></`},
		{"the text of an element becomes a comment", regexp.MustCompile(`(<\w+>)([^<]+)</`), `$1<!--$2--></`},
		{"an attribute becomes the text of the element", regexp.MustCompile(` content="([^"]+)"([^>]*)>`), `$2>$1`},
		{"a line end of an attribute becomes a space for programs", regexp.MustCompile(`( content="[^"]*?)&#xA;`), "$1\n"},
	}
	formsJSON = []form{
		{"a number becomes a text", regexp.MustCompile(`":(\d+)([,}])`), `":"$1"$2`},
		{"a truth value becomes a text", regexp.MustCompile(`":(true|false)([,}])`), `":"$1"$2`},
		{"a text becomes null", regexp.MustCompile(`":"[^"\\]+"([,}])`), `":null$1`},
		{"a list becomes an object", regexp.MustCompile(`":\["([^"\\]*)"\]`), `":{"0":"$1"}`},
		{"a field gets into its object by a dot", regexp.MustCompile(`"(\w+)":\{("\w+)(":"[^"\\]*"),`), `"$1.$2$3,"$1":{`},
		{"an object becomes two with one name", regexp.MustCompile(`"(\w+)":\{("\w+":"[^"\\]*"),`), `"$1":{$2},"$1":{`},
		{"a field is there twice", regexp.MustCompile(`("\w+":)("[^"\\]*")([,}])`), `$1"",$1$2$3`},
	}
	formsMail = []form{
		{"a group gets the recipients", regexp.MustCompile(`(?m)^To: `), "To: hidden:;,\r\n "},
		{"a header is there twice", regexp.MustCompile(`(?m)^(X-Parley-Room: .*\n)`), `$1$1`},
	}
)

// reform changes the form of a piece of a document; the result is "" if there is none.
func reform(r *rand.Rand, name, text string) (after, what string) {
	forms := formsJSON
	switch path.Ext(name) {
	case ".xml":
		forms = formsXML
	case ".eml":
		forms = formsMail
	case ".csv": // the cells of a case have objects of JSON
		rows, err := encodingcsv.NewReader(strings.NewReader(text)).ReadAll()
		if err != nil {
			return "", ""
		}
		row := rows[r.IntN(len(rows))]
		at := slices.IndexFunc(row, func(cell string) bool { return strings.HasPrefix(cell, "{") })
		if at < 0 {
			return "", ""
		}
		if row[at], what = reform(r, "", row[at]); what == "" {
			return "", ""
		}
		var b strings.Builder
		err = encodingcsv.NewWriter(&b).WriteAll(rows)
		return b.String(), what + fmt.Sprintf(" (%v)", err)
	}
	f := forms[r.IntN(len(forms))]
	all := f.old.FindAllStringSubmatchIndex(text, -1)
	if len(all) == 0 {
		return "", ""
	}
	at := all[r.IntN(len(all))]
	piece := f.old.ExpandString(nil, f.new, text, at)
	return text[:at[0]] + string(piece) + text[at[1]:], fmt.Sprintf("%s: %s: %s", name, f.what, piece)
}

// alterForm gives a piece of a file another form.
func (f *forger) alterForm(t *testing.T, r *rand.Rand) (fstest.MapFS, string) {
	t.Helper()
	files := maps.Clone(f.files)
	name, receipt := choose(r, files)
	after, what := reform(r, name, files[name])
	if what == "" {
		return nil, ""
	}
	files[name] = after
	dir, _ := f.prove(t, f.log, files, receiptOf(files, receipt))
	return dir, what
}

// alterContext leaves an event out of a signed case, with a valid proof for the others.
func (f *forger) alterContext(t *testing.T, r *rand.Rand) (fstest.MapFS, string) {
	t.Helper()
	if f.later == nil {
		return nil, ""
	}
	dir := maps.Clone(f.later)
	at := offsets(dir[proof.FileContext].Data)
	i := r.IntN(len(at))
	what := fmt.Sprintf("case: the context is without event %d (%s)", at[i], f.log.events[at[i]-1].Kind())
	dir[proof.FileContext] = &fstest.MapFile{Data: f.log.context(t, slices.Delete(at, i, i+1))}
	return dir, what
}

// alterCase gives a piece of a file in a case another form. Nobody has signed the hash of the file.
func (f *forger) alterCase(t *testing.T, r *rand.Rand) (fstest.MapFS, string) {
	t.Helper()
	files := map[string]string{}
	for name, x := range f.all {
		if strings.HasPrefix(name, proof.CaseName+"-") {
			files[name] = string(x.Data)
		}
	}
	if len(files) == 0 {
		return nil, ""
	}
	name, receipt := choose(r, files)
	after, what := reform(r, name, files[name])
	if what == "" {
		return nil, ""
	}
	files[name] = after
	sum := receiptOf(files, receipt)
	p, err := proof.ParseProof(f.all[proof.FileProof].Data)
	if err != nil {
		t.Fatal(err)
	}
	p.Case.Parts[0].Bytes, p.Case.Parts[0].SHA256 = sum.Bytes, sum.SHA256
	b, err := p.Encode()
	if err != nil {
		t.Fatal(err)
	}
	dir := maps.Clone(f.all)
	dir[proof.FileProof] = &fstest.MapFile{Data: b}
	for name, text := range files {
		dir[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return dir, "case: " + what
}

// alterText changes a letter or a digit in a file, whatever it means there.
func (f *forger) alterText(t *testing.T, r *rand.Rand) (fstest.MapFS, string) {
	t.Helper()
	files := maps.Clone(f.files)
	name, receipt := choose(r, files)
	head, body, isMail := strings.Cut(files[name], "\r\n\r\n")
	if isMail = isMail && f.kind == &eml.Kind && r.IntN(4) > 0; !isMail {
		body = files[name]
	} else if b, err := base64.StdEncoding.DecodeString(strings.ReplaceAll(body, "\r\n", "")); err != nil {
		t.Fatal(err)
	} else {
		body = string(b)
	}
	b := []byte(body)
	i := r.IntN(len(b))
	const letters = "abcdefghijklmnopqrstuvwxyz0123456789"
	if !strings.Contains(letters, strings.ToLower(string(b[i]))) {
		return nil, ""
	}
	c := letters[r.IntN(len(letters))]
	if strings.EqualFold(string(b[i]), string(c)) {
		return nil, ""
	}
	what := fmt.Sprintf("%s: byte %d is %q and not %q: …%s…", name, i, c, b[i], b[max(0, i-20):min(len(b), i+20)])
	b[i] = c
	files[name] = string(b)
	if isMail {
		files[name] = head + "\r\n\r\n" + base64.StdEncoding.EncodeToString(b) + "\r\n"
	}
	dir, _ := f.prove(t, f.log, files, receiptOf(files, receipt))
	return dir, what
}

// alterProof changes the directory that the auditor gets.
func (f *forger) alterProof(r *rand.Rand) (fstest.MapFS, string) {
	dir := maps.Clone(f.dir)
	names := slices.Sorted(maps.Keys(dir))
	name := names[r.IntN(len(names))]
	b := bytes.Clone(dir[name].Data)
	what := "a bit is changed"
	switch n := r.IntN(6); {
	case n == 0:
		delete(dir, name)
		return dir, name + " is deleted"
	case n == 1:
		dir["f-more"] = dir[name]
		return dir, name + " is there twice"
	case len(b) == 0:
		return nil, ""
	case n == 2:
		b, what = b[:r.IntN(len(b))], "the end is missing"
	case n == 3:
		i := r.IntN(len(b))
		b, what = slices.Delete(b, i, min(len(b), i+1+r.IntN(200))), "a piece is missing"
	case n == 4 && name == proof.FileProof && bytes.Contains(b, []byte("[]")):
		b, what = bytes.Replace(b, []byte("[]"), []byte("null"), 1), "an empty list becomes null"
	default:
		b[r.IntN(len(b))] ^= 1 << r.IntN(8)
	}
	dir[name] = &fstest.MapFile{Data: b}
	return dir, name + ": " + what
}

// alterLog changes the log itself, with archive, receipt and proof for it, but without the key of the pool.
func (f *forger) alterLog(t *testing.T, r *rand.Rand) (fstest.MapFS, string) {
	t.Helper()
	forged := &ledger{World: f.w}
	o := event.Offset(1 + r.IntN(int(f.last)))
	what := ""
	var chain event.Chain
	for _, e := range f.log.events {
		if e.Offset == o {
			e.Event = clone(e.Event)
			switch v := e.Event.(type) {
			case *event.Posted:
				v.Text, what = misspell(r, v.Text), "another text"
			default:
				e.At, what = e.At+1, "another time"
			}
		}
		chain = forged.add(t, e, chain)
	}
	files, receipt, err := f.write(forged, nil)
	if err != nil {
		return nil, ""
	}
	dir, _ := f.prove(t, forged, files, receipt)
	dir[proof.FileCheckpoint] = f.dir[proof.FileCheckpoint]
	return dir, fmt.Sprintf("event %d of the log has %s", o, what)
}
