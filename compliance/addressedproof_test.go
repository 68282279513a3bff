package compliance_test

import (
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"iter"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance"
	"parley/compliance/actiance"
	"parley/compliance/adaptertest"
	"parley/compliance/eml"
	"parley/compliance/proof"
	"parley/log/event"
	"parley/projections/chat"
)

func (f *firm) ledger() *ledger {
	l := saltedLedger(f.t, f.World, 0, 1)
	l.files = f
	return l
}

func (f *firm) verify(dir fstest.MapFS, key note.Verifier) *proof.Report {
	f.t.Helper()
	r, err := proof.Verify(dir, nil, key)
	if err != nil {
		f.t.Fatal(err)
	}
	return r
}

// wantProven checks the proof of all deliveries.
func (f *firm) wantProven(what string, l *ledger, files map[string]string) *proof.Report {
	f.t.Helper()
	r := f.verify(l.prove(f.t, "f", 0, 0, files))
	if len(r.Findings) > 0 || r.Said.Addressed.Events == 0 {
		f.t.Errorf("%s: %v, with %d addressed events", what, r.Findings, r.Said.Addressed.Events)
	}
	return r
}

// faulty is an adapter whose files are changed before they are hashed.
type faulty struct {
	compliance.Adapter // writes to sound
	sound              *compliance.Memory
	to                 compliance.FS
	change             func(string) string
}

func (a faulty) Deliver(
	ctx context.Context, cut compliance.Cut, run iter.Seq2[event.Envelope, error],
) (compliance.Receipt, error) {
	r, err := a.Adapter.Deliver(ctx, cut, run)
	if err != nil {
		return r, err
	}
	var outputs []compliance.Output
	files := a.sound.Files()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if !proof.IsList(name) {
			outputs = append(outputs, compliance.Output{Name: name, Write: func(w io.Writer) error {
				_, err := io.WriteString(w, a.change(string(files[name])))
				return err
			}})
		}
	}
	return compliance.NewArchive(a.to, "/a", "n1").PutAll(ctx, cut, outputs)
}

// faultyKind returns a kind whose adapters change their files.
func (f *firm) faultyKind(k *compliance.Kind, change func(string) string) *compliance.Kind {
	create := func(env compliance.Env, _ *compliance.Options) (compliance.Adapter, error) {
		sound := compliance.NewMemory()
		return faulty{f.adapter(k, sound), sound, env.FS, change}, nil
	}
	return &compliance.Kind{Name: k.Name, New: create}
}

func dropping(pattern string) func(string) string {
	return func(s string) string { return regexp.MustCompile(pattern).ReplaceAllString(s, "") }
}

// inText changes the text of a mail.
func inText(change func(string) string) func(string) string {
	text := regexp.MustCompile(`base64\r\n\r\n[A-Za-z0-9+/=\r\n]+`)
	return func(s string) string {
		at := text.FindStringIndex(s)
		start := at[0] + len("base64\r\n\r\n")
		plain, _ := base64.StdEncoding.DecodeString(s[start:at[1]]) // a failure shows in the control
		return s[:start] + base64.StdEncoding.EncodeToString([]byte(change(string(plain)))) + "\r\n" + s[at[1]:]
	}
}

// What a faulty adapter drops or adds is found although all hashes are right: in a feed, a case and a selection.
func TestFaultyAdapterWithRecipients(t *testing.T) {
	same := func(s string) string { return s }
	for name, c := range map[string]struct {
		kind    *compliance.Kind
		change  func(string) string
		finding string
	}{
		"sound mail":         {&eml.Kind, inText(same), ""},
		"offline recipient":  {&eml.Kind, dropping(`,\r\n "CAT" <cat@mail.test>`), "cat@mail.test"},
		"mentioned outsider": {&eml.Kind, dropping(`Cc: .*\r\n`), "benjamin@mail.test"},
		"listed recipient":   {&eml.Kind, inText(dropping(`Participant: CAT.*\r\n`)), "cat@firm.test"},
		"message":            {&eml.Kind, inText(dropping(`\[.*\r\n  the second file\r\n`)), "is missing"},
		"search":             {&eml.Kind, inText(dropping(`.*takeover.*\r\n`)), "search by ann"},
		"attachment": {&eml.Kind, dropping(`--=_parley\r\nContent-Type: text/plain\r\n(.+\r\n)+\r\n.+\r\n`),
			"is missing"},
		"content": {&eml.Kind, dropping(`emVi`), "size"},
		"text after the end": {&eml.Kind, func(s string) string {
			return strings.Replace(s, "--=_parley--\r\n", "--=_parley--\r\nhidden\r\n--=_parley--\r\n", 1)
		}, "after its last part"},
		"bystander": {&eml.Kind, func(s string) string {
			return strings.Replace(s, "To: <parley@firm.test>", "To: <parley@firm.test>, <eve@mail.test>", 1)
		}, "eve@mail.test"},
		"sound document": {&actiance.Kind, same, ""},
		"participant":    {&actiance.Kind, dropping(`<Participant\w+>\s+<LoginName>cat@.*\n(.*\n){5}`), "cat@"},
		"element":        {&actiance.Kind, dropping(`<Message>\n.*\n.*\n.*Friday.*\n(.*\n){3}`), "is missing"},
		"file transfer":  {&actiance.Kind, dropping(`<FileTransferStarted>\n(.*\n){7}`), "is missing"},
	} {
		f := newFirm(t)
		f.busyDay()
		k := f.faultyKind(c.kind, c.change)
		files, l := f.archive(k), f.ledger()
		export := func(selectedOnly bool) *proof.Report {
			asked := compliance.Asked{First: 1, SelectedOnly: selectedOnly}
			return f.verify(l.exportAs(t, k, []event.FeedOption{byRecipients}, asked, f.Head()))
		}
		for what, r := range map[string]*proof.Report{
			"feed": f.verify(l.prove(t, "f", 0, 0, files)), "case": export(false), "selection": export(true),
		} {
			got := fmt.Sprint(r.Findings)
			if (len(r.Findings) == 0) != (c.finding == "") || !strings.Contains(got, c.finding) {
				t.Errorf("%s, in a %s: findings %s, want %q", name, what, got, c.finding)
			}
		}
	}
}

// The events themselves contradict a file recipients that was fitted to faulty mails.
func TestRecipientsAreCrosschecked(t *testing.T) {
	f := newFirm(t)
	f.busyDay()
	files, l := f.archive(&eml.Kind), f.ledger()
	for finding, change := range map[string][2]string{
		"was in its room":                     {`"sip:dan@firm.test","sip:eve@firm.test"`, `"sip:eve@firm.test"`},
		"a member of its direct conversation": {`"sip:ann@firm.test","sip:dan@firm.test"`, `"sip:ann@firm.test"`},
		"more recipients": {`"sip:ann@firm.test","sip:dan@firm.test"`,
			`"sip:a","sip:ann@firm.test","sip:dan@firm.test"`},
		"foreign file":        {`"state":"attached"`, `"state":"foreign"`},
		"removed file":        {`"state":"attached"`, `"state":"removed"`},
		"attached file":       {`"size":14`, `"size":15`},
		`cannot be "missing"`: {`"state":"attached"`, `"state":"missing"`},
		"unknown field":       {`"begins"`, `"begun"`},
	} {
		dir, key := l.prove(t, "f", 0, 0, files)
		list := dir[proof.FileRecipients]
		list.Data = []byte(strings.Replace(string(list.Data), change[0], change[1], 1))
		if got := fmt.Sprint(f.verify(dir, key).Findings); !strings.Contains(got, finding) {
			t.Errorf("findings %s, want %q", got, finding)
		}
	}
}

func TestSignatureCoversRecipients(t *testing.T) {
	f := newFirm(t)
	f.busyDay()
	for format, selectedOnly := range map[string]bool{`"kind": "export"`: false, `"kind": "selection"`: true} {
		asked := compliance.Asked{First: 1, People: []string{"ann@firm.test"}, SelectedOnly: selectedOnly}
		dir, key := f.ledger().exportAs(t, &eml.Kind, []event.FeedOption{byRecipients}, asked, f.Head())
		r := f.verify(dir, key)
		if len(r.Findings) > 0 || !strings.Contains(string(dir[proof.FileProof].Data), format) {
			t.Errorf("%s: %v in\n%s", format, r.Findings, dir[proof.FileProof].Data)
		}
		dir[proof.FileRecipients].Data = append(dir[proof.FileRecipients].Data, '\n')
		if got := fmt.Sprint(f.verify(dir, key).Findings); !strings.Contains(got, "was changed after the pool wrote") {
			t.Errorf("%s: findings %s", format, got)
		}
	}
}

func TestExportNamesMissingContent(t *testing.T) {
	f := newFirm(t)
	f.say("ann", firmDesk, "see the file", f.upload("ann", firmDesk, "lost.csv", []byte("lost")))
	clear(f.contents)
	options := []event.FeedOption{byRecipients}
	r := f.verify(f.ledger().exportAs(t, &eml.Kind, options, compliance.Asked{First: 1}, f.Head()))
	if len(r.Findings) > 0 || r.Said.Addressed.Missing != 1 {
		t.Errorf("%v, %+v", r.Findings, r.Said.Addressed)
	}
}

// A later delivery has its own recipients, and its files may be from before it.
func TestProofOfLaterDelivery(t *testing.T) {
	for _, k := range []*compliance.Kind{&eml.Kind, &actiance.Kind} {
		f := newFirm(t)
		link := f.upload("ann", firmDesk, "early.csv", []byte("early"))
		f.busyDay()
		files := f.archive(k)
		f.changeUser("cat", func(u *event.UserInfo) { u.DisplayName, u.Email = "Cathy", "" })
		later := f.say("ann", firmDesk, "again", link)
		f.changeUser("ben", func(u *event.UserInfo) { u.Email = "b@mail.test" })
		f.say("ann", firmDesk, "under the earlier address")
		f.setRole(0, "cat")
		f.say("ann", firmDesk, "under the new address")
		maps.Copy(files, f.archive(k))
		f.wantProven(k.Name, f.ledger(), files)
		if r := f.verify(f.ledger().prove(t, "f", later, 0, files)); len(r.Findings) > 0 || r.First == 1 {
			t.Errorf("%s from event %d: %v", k.Name, r.First, r.Findings)
		}
	}
}

// A text that is erased after its delivery takes its mentions and links with it. The rest is still compared.
func TestProofAfterErasure(t *testing.T) {
	for _, k := range []*compliance.Kind{&eml.Kind, &actiance.Kind} {
		for _, change := range []func(string) string{nil, dropping(`(?i)"?dan"? ?<?dan@mail.test>?,?|dan@mail.test`)} {
			f, kind := newFirm(t), k
			if change != nil {
				kind = f.faultyKind(k, change)
			}
			f.join("dan", firmLobby)
			f.say("ann", firmLobby, "before @cat")
			f.hire("fay")
			erased := f.say("ann", firmLobby, "for @fay and @ben", f.upload("ann", firmLobby, "x.csv", []byte("x")))
			f.say("ann", firmLobby, "after @ben", f.upload("ann", firmLobby, "y.csv", []byte("y")))
			files := f.archive(kind)
			r := f.verify(f.erase(erased).prove(t, "f", 0, 0, files))
			if (len(r.Findings) > 0) != (change != nil) || r.Said.Lost != 1 {
				t.Errorf("%s, faulty: %t: %v, %d lost", k.Name, change != nil, r.Findings, r.Said.Lost)
			}
		}
	}
}

// The scene of the adapters has old events, lost nodes, renames, corrections and imports.
func TestSceneWithRecipientsIsProven(t *testing.T) {
	w, _ := adaptertest.Scene()
	adaptertest.Late(w)
	adaptertest.Imported(w)
	adaptertest.Days(w)
	adaptertest.Corrected(w)
	w.Must(trusted(&chat.ClearRoom{Room: adaptertest.Lobby, Until: 1}))
	f := &firm{World: w, t: t}
	for _, k := range []*compliance.Kind{&eml.Kind, &actiance.Kind} {
		for _, asked := range []compliance.Asked{{First: 1}, {First: 20}, {First: 1, SelectedOnly: true},
			{First: 1, People: []string{"bob@contoso.test"}}} {
			r := f.verify(f.ledger().exportAs(t, k, []event.FeedOption{byRecipients}, asked, w.Head()))
			if len(r.Findings) > 0 || r.Said.Addressed.Events == 0 {
				t.Errorf("%s %+v: %v", k.Name, asked, r.Findings)
			}
		}
	}
}
