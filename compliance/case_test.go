package compliance_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
	"iter"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"parley/compliance"
	"parley/compliance/actiance"
	"parley/compliance/adaptertest"
	"parley/compliance/csv"
	"parley/compliance/eml"
	"parley/compliance/jsonl"
	"parley/compliance/lyncxml"
	"parley/compliance/proof"
	"parley/internal/export/disclosure"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/named"
)

// export writes a case as a node does, of the events first..last and those at the same time.
func (l *ledger) export(t *testing.T, k *compliance.Kind, rooms, people []string, first, last event.Offset) (fstest.MapFS, note.Verifier) {
	t.Helper()
	return l.exportAs(t, k, nil, compliance.Asked{First: first, Rooms: rooms, People: people}, last)
}

func (l *ledger) exportAs(t *testing.T, k *compliance.Kind, options []event.FeedOption, q compliance.Asked, last event.Offset) (fstest.MapFS, note.Verifier) {
	t.Helper()
	first := q.First
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	size := event.Offset(len(l.events))
	for first > 1 && l.events[first-2].At == l.events[first-1].At {
		first--
	}
	for last < size && l.events[last].At == l.events[last-1].At {
		last++
	}
	if q.First = first; first > 1 {
		q.Since = l.events[first-1].At
	}
	if last < size {
		q.Until = l.events[last-1].At
	}
	c, err := compliance.Find(t.Context(), l, q, size, nil)
	must(err)
	return l.write(t, k, options, c, last)
}

func (l *ledger) write(t *testing.T, k *compliance.Kind, options []event.FeedOption, c *compliance.Case, last event.Offset) (fstest.MapFS, note.Verifier) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	var index *disclosure.CommittedIndex
	if c.Asked().SelectedOnly {
		l = l.withIndex(t)
		index = l.index
	}
	size := event.Offset(len(l.events))
	var err error
	dir, settings := fstest.MapFS{}, event.FeedInfo{Adapter: k.Name, Options: options}
	signed, key := l.sign(t)
	by, _ := signer(t)
	d := disclosure.Case{Case: c, Last: last, Settings: settings, Checkpoint: signed, Size: int64(size), Key: by,
		WithPage: l.page, Now: l.State(), Index: index, RSMFLimits: l.limits,
		Adapter: func(fs compliance.FS) (compliance.Adapter, error) {
			o := compliance.OptionsOf(&settings)
			o.Bool("files")
			return k.New(compliance.Env{Node: "n1", FS: fs, Dir: "case", Files: l.files}, o)
		}, Files: l.files, Uploaded: func(id event.FileID) (event.Offset, error) {
			return event.Offset(1 + slices.IndexFunc(l.events, func(e event.Envelope) bool {
				f, ok := e.Event.(*event.FileUploaded)
				return ok && f.File == id
			})), nil
		}, Shared: func(f *event.FileUploaded, to io.Writer) (event.Offset, error) { // the content of a file is its extension
			for _, e := range l.events {
				if v, ok := e.Event.(*event.FilesRemoved); ok && v.Files[0].File == f.File {
					return e.Offset, nil
				}
			}
			_, err := io.WriteString(to, f.Extension)
			return 0, err
		}, Out: func(name string, piece []byte) error {
			if dir[name] == nil {
				dir[name] = new(fstest.MapFile)
			}
			dir[name].Data = append(dir[name].Data, piece...)
			return nil
		}}
	c.Plan = l.plan
	if k == rsmfKind {
		d.Files = extensionFiles{l}
	}
	var rotations []event.Offset
	for _, r := range l.State().SigningKeys().Rotations() {
		rotations = append(rotations, r.Offset)
	}
	d.Keys, err = proof.ProveKeys(t.Context(), l, rotations, d.Size, l.stored)
	must(err)
	_, err = d.Write(t.Context(), l)
	if l.refusal != nil {
		*l.refusal = err
		return dir, key
	}
	must(err)
	return dir, key
}

func (l *ledger) stored(_ context.Context, o event.Offset) (event.Time, []byte, error) {
	return l.events[o-1].At, l.entries[o-1].Stored(0), nil
}

// context returns the file context with some events.
func (l *ledger) context(t *testing.T, at []event.Offset) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := proof.WriteContext(t.Context(), &b, l, at, int64(len(l.events)), l.stored); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// offsets returns the events in a file context.
func offsets(b []byte) (at []event.Offset) {
	n := int(binary.BigEndian.Uint32(b))
	for b = b[4:]; len(at) < n; b = b[20+binary.BigEndian.Uint32(b[16:]):] {
		at = append(at, event.Offset(binary.BigEndian.Uint64(b)))
	}
	return at
}

// unsign removes the signature of a case.
func unsign(dir fstest.MapFS) {
	before, _, _ := bytes.Cut(dir[proof.FileCheckpoint].Data, []byte("— contoso.test/case "))
	dir[proof.FileCheckpoint] = &fstest.MapFile{Data: before}
}

// whole signs a case as it is now, as a pool would that lies.
func whole(t *testing.T, dir fstest.MapFS) {
	t.Helper()
	unsign(dir)
	by, _ := signer(t)
	hashes := map[string]hash.Hash{}
	for name, f := range dir {
		hashes[name] = proof.NewContextHash()
		hashes[name].Write(f.Data)
	}
	signed, err := proof.SignFiles(dir[proof.FileCheckpoint].Data, dir[proof.FileProof].Data, hashes, by)
	if err != nil {
		t.Fatal(err)
	}
	dir[proof.FileCheckpoint] = &fstest.MapFile{Data: signed}
}

// relabel gives a case the names of earlier formats, and signs it again. The case must have no field that they lack.
func relabel(t *testing.T, dir fstest.MapFS, format, page string) {
	t.Helper()
	p, err := proof.ParseProof(dir[proof.FileProof].Data)
	noError(t, err)
	p.Format, p.Case.Page = format, page
	dir[proof.FileProof].Data, err = p.Encode()
	noError(t, err)
	whole(t, dir)
}

// The pool signs a case as a whole, so that nobody can leave an earlier name or a later removal out of it.
func TestCaseIsWhole(t *testing.T) {
	w, m := adaptertest.Scene()
	l := newLedger(t, w, 0)
	dir, key := l.export(t, &csv.Kind, nil, nil, m.Talk, m.Lost)
	check := func(what string, signed bool, findings int) {
		t.Helper()
		if r, err := proof.Verify(dir, nil, key); err != nil || r.Said.Signed != signed || len(r.Findings) != findings {
			t.Errorf("%s: %v %+v, signed: %t", what, err, r.Findings, r.Said.Signed)
		}
	}
	check("signed", true, 0)
	unsign(dir)
	check("without the signature", false, 1)
	whole(t, dir)
	at := append(offsets(dir[proof.FileContext].Data), 2) // an event more, without which nothing is different
	slices.Sort(at)
	dir[proof.FileContext] = &fstest.MapFile{Data: l.context(t, slices.Compact(at))}
	check("with another context", true, 1)
	unsign(dir)
	check("with another context, and without the signature", false, 1)
}

// A case has everything that its people wrote in its rooms in its time, and no text of others, in every format and from any
// event on. Removed messages are erased.
func TestCase(t *testing.T) {
	w, m := adaptertest.Scene()
	adaptertest.Late(w)
	adaptertest.Imported(w)
	ledgers, head, n := []*ledger{newLedger(t, w, 0), saltedLedger(t, w, 0, 1), saltedLedger(t, w, 0, m.Renamed)}, w.Head(), 0
	l := ledgers[0]
	for _, k := range []*compliance.Kind{&csv.Kind, &jsonl.Kind, &lyncxml.Kind, &eml.Kind, &actiance.Kind} {
		for _, rooms := range [][]string{nil, {"Lobby"}, {"foyer", "ma-chan://contoso.test/" + string(adaptertest.Board)}} {
			for _, people := range [][]string{nil, {"Alice"}, {"sip:bob@contoso.test", "zoe@old.test"}} {
				for _, span := range [][2]event.Offset{{1, head}, {m.Talk, m.Quiet + 8}, {m.Renamed, m.Quiet}, {m.Quiet, head}, {m.Directory, m.Lost}} {
					n++ // each span comes with each ledger, and both ways
					l, only := ledgers[n%3], n%2 == 1
					name := fmt.Sprintf("%s, rooms %v, people %v, events %v, ledger %d, selected only: %t", k.Name, rooms, people, span, n%3, only)
					dir, key := l.exportAs(t, k, nil, compliance.Asked{First: span[0], Rooms: rooms, People: people, SelectedOnly: only}, span[1])
					r, err := proof.Verify(dir, nil, key)
					if err != nil || len(r.Findings) > 0 || !r.Said.Compared || r.Case == nil {
						t.Fatalf("%s: %v %v", name, err, r.Findings)
					}
					erased := 0
					for _, e := range l.events[span[0]-1 : span[1]] {
						m, ok := event.MessageOf(&e)
						if !ok {
							continue
						}
						text := text(e.Event)
						by := people == nil || people[0] == "Alice" && m.By == adaptertest.Alice || people[0] != "Alice" && m.By != adaptertest.Alice && m.By != adaptertest.Carol
						in := len(rooms) != 1 || e.Room == adaptertest.Lobby
						// What was in the board is removed in the end.
						if has := bytes.Contains(dir[proof.FileTexts].Data, []byte(text)); text != "" && has != (by && in && e.Room != adaptertest.Board) {
							t.Errorf("%s: has %q by %s in %s: %t", name, text, m.By, e.Room, has)
						}
						if by && in && e.Room == adaptertest.Board {
							erased++
						}
					}
					if r.Said.Erased != erased {
						t.Errorf("%s: %d texts are erased, and %d are reported", name, erased, r.Said.Erased)
					}
				}
			}
		}
	}
	for _, names := range [][2]string{{"nowhere", ""}, {"", "nobody"}, {"Lobby", "alice@nowhere.test"}, {"ma-chan://other.test/" + string(adaptertest.Board), ""}} {
		var rooms, people []string
		if names[0] != "" {
			rooms = []string{names[0]}
		}
		if names[1] != "" {
			people = []string{names[1]}
		}
		if c, err := compliance.Find(t.Context(), l, compliance.Asked{First: 1, Rooms: rooms, People: people}, head, nil); !errors.Is(err, named.ErrUnknown) {
			t.Errorf("%q: %+v %v", names, c, err)
		}
	}
}

// What others do in the time of a case can name what its files show: a new room belongs to an older category, and people who
// are not selected are in it.
func TestCaseAmongOthers(t *testing.T) {
	w, m := adaptertest.Scene()
	room := w.Must(chat.Request{Origin: chat.Origin{By: "admin:a", Trusted: true}, Command: &chat.CreateRoom{Info: event.RoomInfo{Name: "New", Category: adaptertest.General,
		Privacy: event.PrivacyOpen, Type: event.RoomNormal, Invitations: event.InvitationsInherit}}}).Result.Room
	as := func(p event.Principal, c chat.Command) {
		w.Must(chat.Request{Origin: chat.Origin{By: p, Endpoint: "e", Node: "n1", Incarnation: 2}, Command: c})
	}
	as(adaptertest.Bob, &chat.Join{Rooms: []event.RoomID{room}})
	as(adaptertest.Alice, &chat.Join{Rooms: []event.RoomID{room}})
	as(adaptertest.Alice, &chat.Post{Room: room, Text: "anybody here?"})
	l := saltedLedger(t, w, 0, 1)
	for _, k := range []*compliance.Kind{&csv.Kind, &jsonl.Kind, &lyncxml.Kind, &eml.Kind, &actiance.Kind} {
		dir, key := l.export(t, k, nil, []string{"Alice"}, m.Quiet+1, w.Head())
		if r, err := proof.Verify(dir, nil, key); err != nil || len(r.Findings) > 0 {
			t.Errorf("%s: %v %v", k.Name, err, r.Findings)
		}
	}
}

// A case names its rooms also if nothing in its time does: they were removed before, or made later.
func TestCaseNamesRooms(t *testing.T) {
	w, m := adaptertest.Scene()
	w.Must(chat.Request{Origin: chat.Origin{By: "admin:a", Trusted: true}, Command: &chat.RemoveRoom{ID: adaptertest.Empty}})
	gone := w.Head()
	adaptertest.Late(w)
	l := saltedLedger(t, w, 0, 1)
	for _, span := range [][2]event.Offset{{1, 3}, {m.Directory, m.Talk}, {gone + 1, w.Head()}} {
		dir, key := l.export(t, &csv.Kind, []string{"Empty"}, nil, span[0], span[1])
		r, err := proof.Verify(dir, nil, key)
		if err != nil || len(r.Findings) > 0 {
			t.Fatal(err, r.Findings)
		}
		if want := `room "Empty" (` + string(adaptertest.Empty) + ")"; r.Said.Selected[0].Only != want {
			t.Errorf("events %v: %s, want %s", span, r.Said.Selected[0].Only, want)
		}
	}
}

// The case of an administrator has what they imported, and as csv also their reads, refused acts and new rooms. Where a format
// cannot have these, the report counts them.
func TestCaseOfAdministrator(t *testing.T) {
	w, _ := adaptertest.Scene()
	adaptertest.Late(w)
	adaptertest.Imported(w)
	by := chat.Origin{By: "admin:scene", Trusted: true}
	w.Must(chat.Request{Origin: by, Command: &chat.RecordRead{What: "log.read", Filter: "/log/events?user=\"x,y\""}})
	w.Must(chat.Request{Origin: by, Command: &chat.RecordRefusal{What: "message.remove", Rule: "H1", Reason: "a hold keeps them", Request: "POST /x"}})
	l := newLedger(t, w, 0)
	for _, k := range []*compliance.Kind{&csv.Kind, &jsonl.Kind, &eml.Kind, &lyncxml.Kind, &actiance.Kind} {
		dir, key := l.export(t, k, nil, []string{"admin:scene"}, 1, w.Head())
		r, err := proof.Verify(dir, nil, key)
		if err != nil || len(r.Findings) > 0 {
			t.Fatal(k.Name, err, r.Findings)
		}
		all := k.Name == "csv" || k.Name == "jsonl"
		if r.Said.Others != 3 || all != (r.Said.Unshown["admin_refused"] == 0) || all != (r.Said.Unshown["room_created"] == 0) {
			t.Errorf("%s: %d messages of others, not shown: %s", k.Name, r.Said.Others, r.Said.Unshown)
		}
		if k.Name != "csv" {
			continue
		}
		p, err := proof.ParseProof(dir[proof.FileProof].Data)
		if err != nil {
			t.Fatal(err)
		}
		part := &p.Case.Parts[0]
		file := string(dir[part.Name].Data)
		for _, want := range []string{",room_created,", `,"{""what"":""message.remove"",""rule"":""H1"",`, ",from the old pool,,false,admin:scene\r\n"} {
			if !strings.Contains(file, want) {
				t.Errorf("the file lacks %s", want)
			}
		}
		other := strings.Replace(file, `""H1""`, `""H2""`, 1)
		sum := receiptOf(map[string]string{part.Name: other}, part.Name)
		part.SHA256, dir[part.Name] = tlog.Hash(sum.SHA256), &fstest.MapFile{Data: []byte(other)}
		if dir[proof.FileProof].Data, err = p.Encode(); err != nil {
			t.Fatal(err)
		}
		whole(t, dir)
		if r, err := proof.Verify(dir, nil, key); err != nil || len(r.Findings) != 1 || !strings.Contains(r.Findings[0].What, "rule") {
			t.Errorf("another rule: %v %v", err, r.Findings)
		}
	}
}

// Messages that were posted in the time of a case and imported after it are counted, for its rooms and people only. The proof has
// this number.
func TestImportedLater(t *testing.T) {
	w, _ := adaptertest.Scene()
	adaptertest.Late(w)
	before := w.Head()
	adaptertest.Imported(w)
	l := newLedger(t, w, 0)
	count := func(since, until event.Time, rooms, people []string) compliance.Later {
		t.Helper()
		c, err := compliance.Find(t.Context(), l, compliance.Asked{First: 1, Since: since, Until: until, Rooms: rooms, People: people}, w.Head(), nil)
		if err != nil {
			t.Fatal(err)
		}
		return c.Later()
	}
	var all compliance.Later
	by := 0
	var last event.Time
	for _, e := range l.events[before:] {
		if v, ok := e.Event.(*event.MessageImported); ok {
			if all.Messages++; all.First == 0 {
				all.First = e.At
			}
			all.Last, last = e.At, max(last, v.PostedAt)
			if v.Author == "sip:zoe@old.test" {
				by++
			}
		}
	}
	if got := count(0, last, nil, nil); all.Messages == 0 || got != all {
		t.Errorf("%+v, want %+v", got, all)
	}
	if got := count(0, last, nil, []string{"zoe@old.test"}); by == 0 || got.Messages != by {
		t.Errorf("%d of %d by one", got.Messages, by)
	}
	for what, got := range map[string]compliance.Later{"at another time": count(last+1, last+2, nil, nil), "in another room": count(0, last, []string{string(adaptertest.Board)}, nil),
		"before the end": count(0, w.State().At(), nil, nil), "without an end": count(0, 0, nil, nil)} {
		if got.Messages != 0 {
			t.Errorf("%d %s", got.Messages, what)
		}
	}
	dir, key := l.export(t, &csv.Kind, nil, nil, 1, before)
	if r, err := proof.Verify(dir, nil, key); err != nil || len(r.Findings) > 0 || r.Case.Later == nil || r.Case.Later.Messages != all.Messages {
		t.Errorf("%v %+v", err, r)
	}
}

// A case by the time of posting has the imported messages of its period, whenever they came, and nothing else from after it.
func TestCaseByPosting(t *testing.T) {
	w, _ := adaptertest.Scene()
	adaptertest.Late(w)
	before, then := w.Head(), w.State().At()
	adaptertest.Imported(w)
	l := newLedger(t, w, 0)
	const posted = event.Time(1600000000123456789)
	for _, x := range []struct {
		q          compliance.Asked
		last       event.Offset
		has, lacks string
	}{
		{compliance.Asked{First: 1, Since: posted + 1, Until: posted + 1e9}, 0, "marked", "the old pool|old story|on it goes"},
		{compliance.Asked{First: 1, Until: posted + 2e9, People: []string{"bob"}}, 0, "old story", "the old pool|marked"},
		{compliance.Asked{First: 1, Until: then}, before, "the old pool", "on it goes"},
		{compliance.Asked{First: before + 1, Since: then + 1}, w.Head(), "on it goes", "the old pool"},
	} {
		for _, k := range []*compliance.Kind{&csv.Kind, &jsonl.Kind, &eml.Kind, &lyncxml.Kind, &actiance.Kind} {
			for _, x.q.SelectedOnly = range []bool{false, true} {
				c, err := compliance.Find(t.Context(), l, x.q, w.Head(), nil)
				if err != nil {
					t.Fatal(err)
				}
				last, err := c.GoByPosting(t.Context(), l, w.State(), x.last, w.Head())
				if err != nil {
					t.Fatal(err)
				}
				dir, key := l.write(t, k, nil, c, last)
				r, err := proof.Verify(dir, nil, key)
				if err != nil || len(r.Findings) > 0 || !r.Case.ByPosting || r.Case.Later != nil {
					t.Fatalf("%s, %+v: %v %+v", k.Name, x.q, err, r)
				}
				if texts := dir[proof.FileTexts].Data; !bytes.Contains(texts, []byte(x.has)) || regexp.MustCompile(x.lacks).Match(texts) {
					t.Errorf("%s, %+v: the texts are %q", k.Name, x.q, texts)
				}
				if x.q.Since != posted+1 || x.q.SelectedOnly {
					continue
				}
				p, err := proof.ParseProof(dir[proof.FileProof].Data)
				if err != nil {
					t.Fatal(err)
				}
				p.Case.Since = posted // a pool that claims one more message than the files have
				if dir[proof.FileProof].Data, err = p.Encode(); err != nil {
					t.Fatal(err)
				}
				whole(t, dir)
				if r, err := proof.Verify(dir, nil, key); err != nil || len(r.Findings) == 0 {
					t.Errorf("%s: a missing message is not found: %v", k.Name, err)
				}
			}
		}
	}
}

// A case has each version of a message that was posted in its time, and its proof says how many messages have newer or earlier ones.
func TestCorrectedLater(t *testing.T) {
	w, _ := adaptertest.Scene()
	adaptertest.Late(w)
	before := w.Head()
	adaptertest.Corrected(w) // a message, two corrections, a withdrawal; and three that are imported
	l := newLedger(t, w, 0)
	for _, c := range []struct {
		first, last                event.Offset
		rooms, people              []string
		messages, earlier, changed int
	}{
		{before + 1, before + 4, nil, nil, 4, 0, 0},
		{before + 1, before + 2, nil, nil, 2, 0, 1},
		{before + 1, before + 2, []string{"Lobby"}, []string{"alice"}, 2, 0, 1},
		{before + 2, before + 3, nil, nil, 2, 1, 1},
		{before + 4, before + 4, nil, nil, 1, 1, 0},
		{before + 1, before + 2, []string{string(adaptertest.Board)}, nil, 0, 0, 0},
		{before + 1, before + 2, nil, []string{"bob"}, 0, 0, 0},
	} {
		dir, key := l.export(t, &csv.Kind, c.rooms, c.people, c.first, c.last)
		r, err := proof.Verify(dir, nil, key)
		if err != nil || len(r.Findings) > 0 {
			t.Fatalf("%+v: %v %+v", c, err, r)
		}
		changed := 0
		if r.Case.Newer != nil {
			changed = r.Case.Newer.Messages
		}
		if r.Said.Messages != c.messages || r.Said.Earlier != c.earlier || changed != c.changed {
			t.Errorf("%+v: %d messages, %d replace earlier ones, %d were corrected later", c, r.Said.Messages, r.Said.Earlier, changed)
		}
	}
}

// The report says who removed the texts that a case lacks, also if this happened after its time.
func TestRemovedAfterTheCase(t *testing.T) {
	w, m := adaptertest.Scene()
	w.Must(chat.Request{Origin: chat.Origin{By: "admin:yvonne", Trusted: true}, Command: &chat.ClearRoom{Room: adaptertest.Lobby, Until: w.State().At()}})
	dir, key := newLedger(t, w, 0).export(t, &csv.Kind, []string{"Lobby"}, nil, 1, m.Talk)
	r, err := proof.Verify(dir, nil, key)
	if err != nil || len(r.Findings) > 0 || r.Said.Erased == 0 || len(r.Removals) == 0 || r.Removals[len(r.Removals)-1].By != "admin:yvonne" {
		t.Errorf("%v %+v", err, r)
	}
}

// writtenBy02 writes the files as release 0.2 did, or as the first version did, without imported messages.
type writtenBy02 struct {
	compliance.Adapter
	first bool
}

func (a writtenBy02) Deliver(ctx context.Context, cut compliance.Cut, run iter.Seq2[event.Envelope, error],
) (compliance.Receipt, error) {
	cut = cut.In02()
	for older, ok := cut.Older(); ok && a.first; older, ok = older.Older() {
		cut = older
	}
	return a.Adapter.Deliver(ctx, cut, run)
}

// No version before 0.2 wrote cases, so even one of the first format is incomplete without imported messages.
func TestCaseWithoutImported(t *testing.T) {
	w, _ := adaptertest.Scene()
	adaptertest.Late(w)
	adaptertest.Imported(w)
	l := newLedger(t, w, 0)
	for _, today := range []compliance.Kind{csv.Kind, eml.Kind, actiance.Kind, lyncxml.Kind} {
		for _, withoutImported := range []bool{false, true} {
			k := today
			k.New = func(env compliance.Env, o *compliance.Options) (compliance.Adapter, error) {
				a, err := today.New(env, o)
				return writtenBy02{a, withoutImported}, err
			}
			dir, key := l.export(t, &k, nil, nil, 1, w.Head())
			relabel(t, dir, "parley-case/1", "")
			r, err := proof.Verify(dir, nil, key)
			noError(t, err)
			if len(r.Findings) > 0 != withoutImported {
				t.Errorf("%s, without imported messages: %t: the findings are %v", k.Name, withoutImported, r.Findings)
			}
		}
	}
}

func text(e event.Event) string {
	switch v := e.(type) {
	case *event.Posted:
		return v.Text
	case *event.MessageImported:
		return v.Text
	}
	return ""
}

// A case that was shortened or altered is detected, although the log has no receipts for it.
func TestCaseAltered(t *testing.T) {
	w, m := adaptertest.Scene()
	adaptertest.Late(w)
	l := newLedger(t, w, 0)
	dir, key := l.export(t, &csv.Kind, []string{"Lobby"}, []string{"alice", "bob"}, m.Directory+1, m.Lost)
	check := func(what string, change func(dir fstest.MapFS, p *proof.Proof)) {
		t.Helper()
		altered := fstest.MapFS{}
		for name, f := range dir {
			altered[name] = &fstest.MapFile{Data: bytes.Clone(f.Data)}
		}
		p, err := proof.ParseProof(dir[proof.FileProof].Data)
		if err != nil {
			t.Fatal(err)
		}
		change(altered, p)
		if altered[proof.FileProof].Data, err = p.Encode(); err != nil {
			t.Fatal(err)
		}
		whole(t, altered)
		if r, err := proof.Verify(altered, nil, key); err == nil && len(r.Findings) == 0 {
			t.Errorf("%s: not found", what)
		}
	}
	rewrite := func(dir fstest.MapFS, p *proof.Proof, change func(string) string) {
		part := &p.Case.Parts[0]
		b := change(string(dir[part.Name].Data))
		if b == string(dir[part.Name].Data) {
			t.Fatal("nothing was changed")
		}
		dir[part.Name] = &fstest.MapFile{Data: []byte(b)}
		r := receiptOf(map[string]string{part.Name: b}, part.Name)
		part.Bytes, part.SHA256 = r.Bytes, tlog.Hash(r.SHA256)
	}
	check("a message is missing", func(dir fstest.MapFS, p *proof.Proof) {
		rewrite(dir, p, func(s string) string {
			return strings.Join(slices.DeleteFunc(strings.SplitAfter(s, "\n"), func(l string) bool { return strings.Contains(l, ",hello,") }), "")
		})
	})
	check("a text is another", func(dir fstest.MapFS, p *proof.Proof) {
		rewrite(dir, p, func(s string) string { return strings.ReplaceAll(s, ",hello,", ",hullo,") })
	})
	check("the file is missing, and so is its name", func(dir fstest.MapFS, p *proof.Proof) {
		delete(dir, p.Case.Parts[0].Name)
		p.Case.Parts[0].Name = ""
	})
	check("one room more was asked for", func(_ fstest.MapFS, p *proof.Proof) { p.Case.Rooms = append(p.Case.Rooms, adaptertest.Board) })
	check("everybody was asked for", func(_ fstest.MapFS, p *proof.Proof) { p.Case.People = nil })
	check("an earlier time was asked for", func(_ fstest.MapFS, p *proof.Proof) { p.Case.Since -= 1e9 })
	check("everything was asked for", func(_ fstest.MapFS, p *proof.Proof) { p.Case.Since, p.Case.Until = 0, 0 })
	check("a later time was asked for", func(_ fstest.MapFS, p *proof.Proof) { p.Case.Until += event.Time(rand.Int64N(1e9) + 1e9) })
	check("a shorter time was asked for", func(_ fstest.MapFS, p *proof.Proof) { p.Case.Until-- })
	check("there are no parts", func(dir fstest.MapFS, p *proof.Proof) {
		delete(dir, p.Case.Parts[0].Name)
		p.Case.Parts = nil
	})
	alice, _ := l.export(t, &csv.Kind, []string{"Lobby"}, []string{"alice"}, m.Directory+1, m.Lost)
	alice[proof.FileTexts] = dir[proof.FileTexts]
	if r, err := proof.Verify(alice, nil, key); err != nil || len(r.Findings) == 0 {
		t.Errorf("a text of somebody else is there: %v %+v", err, r)
	}
}
