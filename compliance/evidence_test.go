package compliance_test

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"parley/compliance"
	"parley/compliance/actiance"
	"parley/compliance/adaptertest"
	"parley/compliance/csv"
	"parley/compliance/eml"
	"parley/compliance/lyncxml"
	"parley/compliance/proof"
	"parley/internal/export/culling"
	"parley/internal/export/disclosure"
	"parley/internal/export/rsmf"
	"parley/log/event"
	"parley/projections/chat"
)

// ledger is the log of a world with the hashes and bytes that a node stores.
type ledger struct {
	*adaptertest.World
	events  []event.Envelope
	entries []*event.Entry
	// delivered is the last event of the feed to prove; 0: the world knows
	delivered event.Offset

	page    bool          // its cases have one
	plan    *culling.Plan // of its cases
	refusal *error        // unless nil, it gets the error of writing a case, which then does not fail the test

	limits rsmf.Limits
	files  compliance.SharedFiles
	index  *disclosure.CommittedIndex // for its selections; nil: they are of a copy with an index
	copied *ledger                    // that copy
	read   *int                       // unless nil, it counts the events and entries that are read
}

func newLedger(t *testing.T, w *adaptertest.World, erased event.Offset) *ledger {
	t.Helper()
	return saltedLedger(t, w, erased, 0)
}

// saltedLedger stores the events from an offset on as format 0.3 does, also those of an older pool; 0: none of these.
func saltedLedger(t *testing.T, w *adaptertest.World, erased, from event.Offset) *ledger {
	t.Helper()
	l := &ledger{World: w}
	var chain event.Chain
	for _, e := range w.Events() {
		e.Salted = e.Salted || from != 0 && e.Offset >= from
		chain = l.add(t, e, chain)
		if p, ok := l.events[e.Offset-1].Event.(*event.Posted); ok && e.Offset == erased {
			p.Text, l.events[e.Offset-1].Erased = "", true
		}
	}
	return l
}

// add stores an event after those before, which have a chain value, and returns the next.
func (l *ledger) add(t *testing.T, e event.Envelope, chain event.Chain) event.Chain {
	t.Helper()
	b := event.Batch{Base: e.Offset, At: e.LogTime(), Prev: chain,
		Events: []event.Draft{{Meta: e.Meta, Event: e.Event}}, Salts: rand.NewChaCha8(chain)}
	data, next, err := b.Seal()
	if err != nil {
		t.Fatal(err)
	}
	head, bodies, err := event.Split(data)
	if err != nil {
		t.Fatal(err)
	}
	entry, err := event.ParseEntry(head, bodies)
	if err != nil {
		t.Fatal(err)
	}
	run, err := entry.Envelopes(1)
	if err != nil {
		t.Fatal(err)
	}
	l.events, l.entries = append(l.events, run[0]), append(l.entries, entry)
	return next
}

// signer returns the key of the pool.
func signer(t *testing.T) (by note.Signer, public string) {
	t.Helper()
	private, public, err := note.GenerateKey(rand.NewChaCha8([32]byte{1}), "contoso.test")
	if err != nil {
		t.Fatal(err)
	}
	if by, err = note.NewSigner(private); err != nil {
		t.Fatal(err)
	}
	return by, public
}

func poolSigner(t *testing.T) note.Signer {
	t.Helper()
	by, _ := signer(t)
	return by
}

// sign returns the checkpoint of the log, and the key for it.
func (l *ledger) sign(t *testing.T) ([]byte, note.Verifier) {
	t.Helper()
	signer, public := signer(t)
	key, err := note.NewVerifier(public)
	if err != nil {
		t.Fatal(err)
	}
	size := int64(len(l.events))
	signed, err := proof.Checkpoint{Origin: key.Name(), Size: size, Root: l.root(0, size)}.Sign(signer)
	if err != nil {
		t.Fatal(err)
	}
	return signed, key
}

func (l *ledger) Read(from event.Offset, most int) ([]event.Envelope, error) {
	rest := l.events[from-1:]
	l.countRead(min(most, len(rest)))
	return rest[:min(most, len(rest))], nil
}

// Entry implements disclosure.Log.
func (l *ledger) Entry(o event.Offset) (*event.Entry, error) {
	l.countRead(1)
	return l.entries[o-1], nil
}

func (l *ledger) countRead(events int) {
	if l.read != nil {
		*l.read += events
	}
}

// Tree implements proof.Source.
func (l *ledger) Tree(context.Context, int64) (tlog.HashReader, error) {
	return tlog.HashReaderFunc(func(at []int64) (out []tlog.Hash, err error) {
		for _, i := range at {
			level, n := tlog.SplitStoredHashIndex(i)
			out = append(out, l.root(n<<level, (n+1)<<level))
		}
		return out, nil
	}), nil
}

// root is MTH of RFC 6962 section 2.1 for the leaves from..to-1.
func (l *ledger) root(from, to int64) tlog.Hash {
	if to-from == 1 {
		return l.events[from].RecordHash()
	}
	k := int64(1)
	for k*2 < to-from {
		k *= 2
	}
	return tlog.NodeHash(l.root(from, from+k), l.root(from+k, to))
}

// prove returns the directory that an auditor gets for the files with the events from..to, and the key for it.
func (l *ledger) prove(t *testing.T, feed string, from, to event.Offset, files map[string]string) (fstest.MapFS, note.Verifier) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	signed, key := l.sign(t)
	size := int64(len(l.events))
	p, err := proof.Prove(t.Context(), l, feed, from, to, cmp.Or(l.delivered, feedOf(l.World, feed).Receipt), size, 0)
	must(err)
	js, err := p.Encode()
	must(err)
	var entries, texts, before, recipients bytes.Buffer
	for o := p.First; o <= p.End; o++ {
		must(proof.WriteRecord(&entries, l.events[o-1].At, l.entries[o-1].Stored(0)))
	}
	d := disclosure.Feed{Range: disclosure.Range{First: p.First, Last: p.Last, End: p.End, Size: size}, Name: feed, Context: &before,
		Text: func(o event.Offset, b []byte) error { return proof.WriteText(&texts, o, b) }, Shared: func(*event.FileUploaded) error { return nil }}
	d.Recipients, d.Files = &recipients, l.files
	must(d.Write(t.Context(), l))
	dir := fstest.MapFS{proof.FileProof: {Data: js}, proof.FileCheckpoint: {Data: signed}, proof.FileEntries: {Data: entries.Bytes()},
		proof.FileTexts: {Data: texts.Bytes()}, proof.FileContext: {Data: before.Bytes()}}
	if recipients.Len() > 0 {
		p.Require(proof.FeatureRecipients)
		dir[proof.FileProof].Data, err = p.Encode()
		must(err)
		dir[proof.FileRecipients] = &fstest.MapFile{Data: recipients.Bytes()}
	}
	listing, err := proof.List(dir)
	must(err)
	names := listing.Files
	for i := 0; i < len(names); i++ {
		dir[names[i]] = &fstest.MapFile{Data: []byte(files[names[i]])}
		if proof.IsList(names[i]) {
			list, err := proof.ParseList(dir[names[i]].Data)
			must(err)
			for _, f := range list {
				names = append(names, f.Name)
			}
		}
	}
	return dir, key
}

// An auditor who has only the directory finds that the files of each adapter say what the log says, from any delivery on,
// also when texts were erased after it. What an adapter that loses a message writes is refused.
func TestEvidence(t *testing.T) {
	for _, k := range []*compliance.Kind{&csv.Kind, &lyncxml.Kind, &eml.Kind, &actiance.Kind} {
		for _, only := range []event.FeedInfo{{}, {Rooms: []event.RoomID{adaptertest.Lobby}}, {Categories: []event.CategoryID{adaptertest.General}, Kinds: []string{"posted", "parted"}}} {
			for _, lossy := range []bool{false, true} {
				synctest.Test(t, func(t *testing.T) { evidence(t, k, only, lossy) })
			}
		}
	}
}

func evidence(t *testing.T, k *compliance.Kind, only event.FeedInfo, lossy bool) {
	w, _ := adaptertest.Scene()
	d := adaptertest.NewDisk()
	f := compliance.NewFeeds(compliance.FeedsConfig{Make: func(cut, now *event.FeedInfo) (compliance.Adapter, error) {
		info := k.Effective(cut, now)
		o := compliance.OptionsOf(&info)
		a, err := k.New(compliance.Env{Node: "n1", FS: d}, o)
		if lossy {
			a = loses{a}
		}
		return a, errors.Join(err, o.Err())
	}}, w.Node("n1"), w, nil)
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- f.Run(ctx) }()
	setFeed(w, "f", func(i *event.FeedInfo) {
		i.Adapter, i.Rooms, i.Categories, i.Kinds = k.Name, only.Rooms, only.Categories, only.Kinds
	})
	time.Sleep(time.Minute)
	second := post(w, "the second file")
	time.Sleep(time.Minute)
	gone := post(w, "was removed later")
	time.Sleep(time.Minute)
	m := w.Events()[gone-1].Event.(*event.Posted)
	w.Must(trusted(&chat.RemoveMessages{Room: adaptertest.Lobby, Messages: []event.MessageRef{{MessageID: m.MessageID, Offset: gone}}}))
	post(w, "the last file")
	time.Sleep(time.Minute)
	stop()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	for i, span := range [][2]event.Offset{{1, 0}, {second, second}, {gone, gone}, {second, 0}, {1, 0}, {1, 0}, {gone, gone}} {
		l := saltedLedger(t, w, gone, []event.Offset{0, 1, 0, second, 1, second, 1}[i])
		dir, key := l.prove(t, "f", span[0], span[1], d.Files("/a"))
		name := fmt.Sprintf("%s %+v from %d to %d, lossy: %t", k.Name, only, span[0], span[1], lossy)
		r, err := proof.Verify(dir, nil, key)
		if err != nil || !r.Said.Compared {
			t.Fatalf("%s: %v %+v", name, err, r)
		}
		if has := span[0] <= second && (span[1] == 0 || span[1] >= second); lossy && has {
			if !strings.Contains(fmt.Sprint(r.Findings), fmt.Sprintf("event %d", second)) {
				t.Errorf("%s: event %d is not in the files, and the findings are %v", name, second, r.Findings)
			}
			continue
		}
		if len(r.Findings) > 0 || r.Said.Messages == 0 || r.Said.Adapter != k.Name || (r.Said.Selected[0].Only == "") != (len(only.Rooms)+len(only.Categories) == 0) {
			t.Errorf("%s: %+v", name, r)
		}
		if want := span[1] == 0 || span[1] == gone; (r.Said.Lost == 1) != want {
			t.Errorf("%s: %d texts are lost", name, r.Said.Lost)
		}
		for _, file := range []string{proof.FileTexts, proof.FileContext} {
			whole := dir[file]
			for _, at := range []int{0, len(whole.Data) / 2, len(whole.Data) - 1} {
				if len(whole.Data) < 5 {
					break // no text, or nothing before the range
				}
				b := bytes.Clone(whole.Data)
				b[at] ^= 1
				dir[file] = &fstest.MapFile{Data: b}
				if r, err := proof.Verify(dir, nil, key); err == nil && len(r.Findings) == 0 {
					t.Errorf("%s: byte %d of %s was altered, and nothing is found", name, at, file)
				}
			}
			dir[file] = whole
		}
	}
}

// The report has the last names of rooms and categories, also of removed ones, and says that a room was in another category. A proof for a feed in the log does not name
// the adapter.
func TestEvidenceNames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _ := adaptertest.Scene()
		d := adaptertest.NewDisk()
		f := compliance.NewFeeds(compliance.FeedsConfig{Make: func(cut, now *event.FeedInfo) (compliance.Adapter, error) {
			info := csv.Kind.Effective(cut, now)
			return csv.Kind.New(compliance.Env{Node: "n1", FS: d}, compliance.OptionsOf(&info))
		}}, w.Node("n1"), w, nil)
		ctx, stop := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- f.Run(ctx) }()
		setFeed(w, "f", func(i *event.FeedInfo) { i.Adapter, i.Categories = "csv", []event.CategoryID{adaptertest.General} })
		time.Sleep(time.Minute)
		post(w, "before the change")
		lobby, _ := w.State().Room(adaptertest.Lobby)
		moved := lobby.Info
		moved.Category = w.Must(trusted(&chat.CreateCategory{Info: event.CategoryInfo{Name: "Attic", Allowed: []event.Principal{chat.Everyone}, ChatHistory: true}})).Result.Category
		w.Must(trusted(&chat.ChangeRoom{ID: lobby.ID, Info: moved}))
		post(w, "while the room is elsewhere")
		w.Must(trusted(&chat.ChangeRoom{ID: lobby.ID, Info: lobby.Info}))
		g, _ := w.State().Category(adaptertest.General)
		g.Info.Name = "Trading"
		w.Must(trusted(&chat.ChangeCategory{ID: g.ID, Info: g.Info}))
		w.Must(trusted(&chat.RemoveRoom{ID: adaptertest.Lobby}))
		time.Sleep(time.Minute)
		stop()
		if err := <-done; err != nil {
			t.Fatal(err)
		}
		dir, key := saltedLedger(t, w, 0, 1).prove(t, "f", 1, 0, d.Files("/a"))
		r, err := proof.Verify(dir, nil, key)
		if err != nil || len(r.Findings) > 0 || len(r.Said.Selected) != 1 || !strings.Contains(r.Said.Selected[0].Only, `"Trading"`) || r.Said.LeftOut.Moved != 1 {
			t.Errorf("%v %+v", err, r)
		}
		for _, m := range r.Rooms {
			if m.ID == adaptertest.Lobby && m.Name != "Foyer" {
				t.Errorf("the removed room is called %q", m.Name)
			}
		}
		p, err := proof.ParseProof(dir[proof.FileProof].Data)
		if err != nil {
			t.Fatal(err)
		}
		p.Adapter = "csv"
		b, err := p.Encode()
		if err != nil {
			t.Fatal(err)
		}
		dir[proof.FileProof] = &fstest.MapFile{Data: b}
		if r, err := proof.Verify(dir, nil, key); err != nil || len(r.Findings) != 1 {
			t.Errorf("with an adapter: %v %+v", err, r)
		}
	})
}

// A proof has the files that users shared, if the feed archives them, and each is the one that was uploaded.
func TestEvidenceShared(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _ := adaptertest.Scene()
		d := adaptertest.NewDisk()
		kept := map[string]string{}
		f := compliance.NewFeeds(compliance.FeedsConfig{Make: func(cut, now *event.FeedInfo) (compliance.Adapter, error) {
			info := csv.Kind.Effective(cut, now)
			o := compliance.OptionsOf(&info)
			o.Bool("files")
			a, err := csv.Kind.New(compliance.Env{Node: "n1", FS: d}, o)
			return compliance.WithContents(a, d, "/a", "n1", func(_ context.Context, f *event.FileUploaded) (io.ReadCloser, error) {
				text, ok := kept[string(f.SHA256)]
				if !ok {
					return nil, fs.ErrNotExist
				}
				return io.NopCloser(strings.NewReader(text)), nil
			}), errors.Join(err, o.Err())
		}}, w.Node("n1"), w, nil)
		alice := chat.Origin{By: adaptertest.Alice, Trusted: true}
		upload := func(text string) string {
			sum := sha256.Sum256([]byte(text))
			kept[string(sum[:])] = text
			out := w.Must(chat.Request{Origin: alice, Command: &chat.UploadFile{Room: adaptertest.Lobby, Size: uint64(len(text)), SHA256: sum[:], Extension: "txt"}})
			return proof.SharedDir + "/" + out.Result.File.Name("txt")
		}
		plan, photo := upload("the plan"), upload("the photo")
		old := w.Must(chat.Request{Origin: alice, Command: &chat.UploadFile{Room: adaptertest.Lobby, Size: 1, SHA256: make([]byte, 32), Extension: "txt"}})
		w.Must(trusted(&chat.RemoveFiles{Room: adaptertest.Lobby, Files: []event.FileRef{{File: old.Result.File, Offset: old.Offset, Size: 1}}}))
		ctx, stop := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- f.Run(ctx) }()
		setFeed(w, "f", func(i *event.FeedInfo) {
			i.Adapter, i.Options = "csv", []event.FeedOption{{Name: "dir", Value: "/a"}, {Name: "files", Value: "true"}}
		})
		time.Sleep(time.Minute)
		stop()
		if err := <-done; err != nil {
			t.Fatal(err)
		}
		dir, key := saltedLedger(t, w, 0, 1).prove(t, "f", 1, 0, d.Files("/a"))
		for _, c := range []struct {
			what  string
			files map[string]string
			want  proof.Shared
			found string
		}{
			{"as uploaded", map[string]string{plan: "the plan", photo: "the photo"}, proof.Shared{Files: 2, Bytes: 17, Removed: 1}, ""},
			{"one is missing", map[string]string{plan: "the plan"}, proof.Shared{Files: 1, Bytes: 8, Removed: 1, Missing: 1}, photo + ": is missing"},
			{"changed places", map[string]string{plan: "the photo", photo: "the photo"}, proof.Shared{Files: 1, Bytes: 9, Removed: 1}, plan + ": is not the file that " + adaptertest.Alice.Address()},
			{"one more", map[string]string{plan: "the plan", photo: "the photo", "files/more.txt": ""}, proof.Shared{Files: 2, Bytes: 17, Removed: 1}, "files/more.txt: the proof does not cover it"},
		} {
			with := maps.Clone(dir)
			for name, text := range c.files {
				with[name] = &fstest.MapFile{Data: []byte(text)}
			}
			r, err := proof.Verify(with, nil, key)
			if err != nil || r.Said.Shared != c.want || (len(r.Findings) > 0) != (c.found != "") || !strings.Contains(fmt.Sprint(r.Findings), c.found) {
				t.Errorf("%s: %v %+v %v", c.what, err, r.Said.Shared, r.Findings)
			}
		}
		if a := d.Files("/a/files"); len(a) != 2 || a[strings.TrimPrefix(plan, "files/")] != "the plan" {
			t.Errorf("the archive has %q", a)
		}
	})
}

// loses is an adapter that leaves out the message "the second file", with receipts for what it writes.
type loses struct{ compliance.Adapter }

func (l loses) Deliver(ctx context.Context, cut compliance.Cut, run iter.Seq2[event.Envelope, error]) (compliance.Receipt, error) {
	return l.Adapter.Deliver(ctx, cut, func(yield func(event.Envelope, error) bool) {
		for e, err := range run {
			if p, ok := e.Event.(*event.Posted); ok && p.Text == "the second file" {
				continue
			}
			if !yield(e, err) {
				return
			}
		}
	})
}
