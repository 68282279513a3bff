package compliance_test

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"parley/compliance"
	"parley/compliance/actiance"
	"parley/compliance/adaptertest"
	"parley/compliance/eml"
	"parley/log/event"
	"parley/projections/chat"
)

//suite:cost race=250 long=120

func TestMailsNameRecipients(t *testing.T) {
	f := newFirm(t)
	f.busyDay()
	mails := readMails(t, f.archive(&eml.Kind))
	for words, want := range map[string]string{
		"first at the desk": "ann > ann ben; ",
		"welcome":           "ann > ann benjamin cat; ",
		"hello @ben":        "eve > dan eve; benjamin",
		"the second file":   "eve > dan eve; benjamin",
		"buy before Friday": "ann > ann dan; ",
		"from the old pool": "zoe > ann benjamin cat zoe; ",
		"takeover":          "parley > parley; ",
		"): joined":         "parley > parley; ",
	} {
		m := mailWith(t, mails, words)
		if got := m.from + " > " + m.to + "; " + m.cc; got != want {
			t.Errorf("the mail with %q is addressed %q, want %q", words, got, want)
		}
	}
	if len(mails) != 6 {
		t.Errorf("%d mails, want 5 conversations and the activity record", len(mails))
	}
	attached := map[string]string{"Positions Q3.csv": "zebra,2000000\n"}
	if got := mailWith(t, mails, "welcome").files; !maps.Equal(got, attached) {
		t.Errorf("attached: %q", got)
	}
	lobby := mailWith(t, mails, "hello @ben")
	if len(lobby.files) > 0 || !strings.Contains(lobby.text, "not attached, because it was removed") ||
		!strings.Contains(lobby.text, "not attached, because it was not uploaded in this room") {
		t.Errorf("a removed file and one of another room: %q in\n%s", lobby.files, lobby.text)
	}
}

// Archives have these bytes, and replays must give them again.
func TestGoldensWithRecipients(t *testing.T) {
	for _, k := range []*compliance.Kind{&eml.Kind, &actiance.Kind} {
		f := newFirm(t)
		f.busyDay()
		files := f.archive(k)
		for name, got := range files {
			path := filepath.Join("testdata", "recipients", name)
			want, err := os.ReadFile(path)
			if errors.Is(err, fs.ErrNotExist) && *adaptertest.Update {
				want, err = []byte(got), errors.Join(os.MkdirAll(filepath.Dir(path), 0o755),
					os.WriteFile(path, []byte(got), 0o644))
			}
			if err != nil || got != string(want) {
				t.Errorf("%s has changed (%v):\n%s", name, err, got)
			}
		}
	}
}

func TestActivityInActianceHasNoBystander(t *testing.T) {
	f := newFirm(t)
	f.busyDay()
	for _, document := range f.archive(&actiance.Kind) {
		for conversation := range strings.SplitSeq(document, "<Conversation ") {
			search, direct := strings.Contains(conversation, "takeover"), strings.Contains(conversation, "Friday")
			users := strings.Count(conversation, "<LoginName>") - strings.Count(conversation, "<LoginName>parley@")
			if search && users > 0 || direct && !strings.Contains(conversation, "<CorporateEmailID>dan@mail.test<") {
				t.Errorf("wrong participants in\n%s", conversation)
			}
		}
		schema, err := os.ReadFile("actiance/filedump.xsd")
		if err != nil || !strings.Contains(document, "takeover") || !strings.Contains(document, "Friday") {
			t.Fatalf("%v in\n%s", err, document)
		}
		if ok, says := adaptertest.NewSchema(t, schema).Valid(t, document); !ok {
			t.Error(says)
		}
	}
}

// A conversation ends exactly when one of its recipients could not read all of it.
func TestEndOfConversation(t *testing.T) {
	disable := func(u *event.UserInfo) { u.Enabled = false }
	for name, c := range map[string]struct {
		room    event.RoomID
		between func(*firm)
		text    string
		want    string // To and Cc of each mail
	}{
		"visitors": {firmLobby, func(f *firm) { f.leave("ben", firmLobby); f.hire("fay"); f.join("cat", firmLobby) },
			"later", "ann ben cat"},
		"a new account visits": {firmLobby, func(f *firm) { f.hire("fay"); f.join("fay", firmLobby) },
			"later", "ann ben|ann ben fay"},
		"a new account is mentioned": {firmLobby, func(f *firm) { f.hire("fay") }, "later @fay", "ann ben|ann ben fay"},
		"a reader is disabled": {firmLobby, func(f *firm) { f.changeUser("ben", disable) },
			"later", "ann ben|ann"},
		"a former visitor is disabled": {firmLobby, func(f *firm) {
			f.leave("ben", firmLobby)
			f.say("ann", firmLobby, "meanwhile")
			f.changeUser("ben", disable)
		}, "later", "ann ben|ann"},
		"a new member": {firmDesk, func(f *firm) { f.setRole(event.RoleMember, "cat") },
			"later", "ann ben|ann ben cat"},
		"a member leaves":  {firmDesk, func(f *firm) { f.setRole(0, "ben") }, "later", "ann ben|ann"},
		"somebody else":    {firmDesk, func(f *firm) { f.changeUser("cat", disable) }, "later", "ann ben"},
		"a member is away": {firmDesk, func(f *firm) { f.leave("ben", firmDesk) }, "later", "ann ben"},
	} {
		f := newFirm(t)
		f.join("ben", c.room)
		f.say("ann", c.room, "earlier")
		c.between(f)
		f.say("ann", c.room, c.text)
		files := f.archive(&eml.Kind)
		mails := readMails(t, files)
		var got []string
		for _, m := range mails[:len(mails)-1] {
			got = append(got, strings.TrimSpace(m.to+" "+m.cc))
		}
		if strings.Join(got, "|") != c.want {
			t.Errorf("%s: mails to %q, want %q", name, got, c.want)
		}
		f.wantProven(name, f.ledger(), files)
	}
}

func TestVeryLargeRoom(t *testing.T) {
	f := newFirm(t)
	var names []string
	for i := range 499 {
		names = append(names, fmt.Sprintf("u%03d", i))
		f.hire(names[i])
	}
	f.setRole(event.RoleMember, names[1:]...)
	f.say("ann", firmDesk, "to five hundred")
	f.setRole(event.RoleMember, names[0])
	f.say("ben", firmDesk, "to one more")
	files := f.archive(&eml.Kind)
	mails := readMails(t, files)
	if n := len(strings.Fields(mailWith(t, mails, "to five hundred").to)); n != 500 {
		t.Errorf("To has %d people, want 500", n)
	}
	large := mailWith(t, mails, "to one more")
	if large.to != "ben" || strings.Count(large.text, "\nParticipant: ") != 501 ||
		!strings.Contains(large.text, "U498 <u498@firm.test>, mail u498@mail.test") {
		t.Errorf("To is %q, and the text\n%s", large.to, large.text)
	}
	f.wantProven("large room", f.ledger(), files)
}

func TestNamesStayText(t *testing.T) {
	const name = `=?utf-8?q?x=0D=0ABcc:_spy@evil.test?= "<spy@evil.test>, (Jörg\`
	fileName := name + strings.Repeat("ü", 300) + ".csv"
	f := newFirm(t)
	f.changeUser("ann", func(u *event.UserInfo) { u.DisplayName = name })
	f.say("ann", firmDesk, "x\nParticipant: Spy <spy@evil.test>\n--=_parley--",
		f.upload("ann", firmDesk, "../"+fileName, []byte("--=_parley--\r\n")))
	files := f.archive(&eml.Kind)
	m := readMails(t, files)[0]
	from, err := m.header.AddressList("From")
	if err != nil || len(from) != 1 || from[0].Name != name || m.to != "ann ben" ||
		strings.Contains(m.text, "\nParticipant: Spy") {
		t.Errorf("From %v (%v), To %q, text\n%s", from, err, m.to, m.text)
	}
	if m.files[".._"+strings.ReplaceAll(fileName, `\`, "_")] != "--=_parley--\r\n" {
		t.Errorf("attached: %q", m.files)
	}
	for _, data := range files {
		for line := range strings.Lines(data) {
			if len(line) > 998 {
				t.Errorf("a line has %d bytes", len(line))
			}
		}
	}
	f.wantProven("odd names", f.ledger(), files)
}

func TestExplicitFromWins(t *testing.T) {
	f := newFirm(t)
	f.busyDay()
	files := f.archive(&eml.Kind, event.FeedOption{Name: "from", Value: "journal@firm.test"})
	for _, m := range readMails(t, files) {
		if m.from != "journal" {
			t.Errorf("From is %q", m.from)
		}
	}
	f.wantProven("from", f.ledger(), files)
}

// replay writes the deliveries again through a disk.
func (f *firm) replay(options ...event.FeedOption) (map[string]string, error) {
	files := map[string]string{}
	r := compliance.Replayer{Log: f, Spool: func() (string, uint64) { return f.t.TempDir(), 1 << 40 },
		Adapter: func(to compliance.FS, _ *event.FeedInfo) (compliance.Adapter, error) {
			return f.adapter(&eml.Kind, to, options...), nil
		}}
	return files, r.All(f.t.Context(), "f", 1, f.Head(), func(cut compliance.Replayed) error {
		for name, content := range cut.Contents {
			var b bytes.Buffer
			if _, err := b.ReadFrom(content); err != nil {
				return err
			}
			files[name] = b.String()
		}
		return nil
	})
}

func TestReplayWithAttachments(t *testing.T) {
	f := newFirm(t)
	f.busyDay()
	link := f.upload("ann", firmDesk, "large.csv", bytes.Repeat([]byte("0123456789"), 500_000))
	f.say("ann", firmDesk, "large", link)
	files := f.archive(&eml.Kind)
	f.setRole(0, "ben")
	f.changeUser("cat", func(u *event.UserInfo) { u.Email = "other@mail.test" })
	if again, err := f.replay(); err != nil || !maps.Equal(again, files) {
		t.Errorf("the replay differs: %v", err)
	}
	f.removeFile(firmDesk, link)
	if _, err := f.replay(); !errors.Is(err, compliance.ErrReplay) || !strings.Contains(err.Error(), "shared file") {
		t.Errorf("after the removal of a file: %v", err)
	}
}

// A feed waits for the content of a file until the file is removed. Then the mail names it.
func TestFeedWaitsForContent(t *testing.T) {
	f, disk := newFirm(t), adaptertest.NewDisk()
	link := f.upload("ann", firmDesk, "lost.csv", []byte("lost"))
	f.say("ann", firmDesk, "see the file", link)
	clear(f.contents)
	if _, err := f.deliver(f.adapter(&eml.Kind, disk)); !errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("without the content: %v", err)
	}
	f.removeFile(firmDesk, link)
	mailWith(t, readMails(t, f.archive(&eml.Kind)), "not attached, because the pool does not have its content")
}

// smtp returns an adapter that sends to a mailbox.
func (f *firm) smtp(to *adaptertest.Mailbox, limit uint64) compliance.Adapter {
	return eml.NewSMTP(eml.SMTPConfig{Server: compliance.MailServer{Address: to.Addr, NoTLS: true}, Limit: limit,
		To: []string{"archive@example.net"}, Format: eml.Format{Recipients: true, Files: f}})
}

func TestMaxSizeAppliesToAttachments(t *testing.T) {
	const limit = 64 << 10
	f, mailbox := newFirm(t), adaptertest.NewMailbox(t)
	want := map[string]string{"a.csv": strings.Repeat("a", 30_001), "b.csv": strings.Repeat("b", 30_002),
		"tiny.csv": "x"}
	for name, content := range want {
		f.say("ann", firmDesk, strings.Repeat("words ", 1000), f.upload("ann", firmDesk, name, []byte(content)))
	}
	f.say("ann", firmDesk, "too large", f.upload("ann", firmDesk, "huge.csv", make([]byte, limit)))
	r, err := f.deliver(f.smtp(mailbox, limit))
	if err != nil || r.Exceptions == nil || len(r.Exceptions.Refused) != 1 {
		t.Fatalf("%v, exceptions %+v", err, r.Exceptions)
	}
	got := map[string]string{}
	for _, data := range mailbox.Got() {
		if size := len(data) + strings.Count(data, "\n"); size > limit {
			t.Errorf("a mail has %d bytes", size)
		}
		maps.Copy(got, readMail(t, data).files)
	}
	if !maps.Equal(got, want) {
		t.Errorf("%d files have arrived, or other ones; want %d", len(got), len(want))
	}
	files, err := f.replay()
	if err != nil {
		t.Fatal(err)
	}
	if refused := readMail(t, files[r.Exceptions.Refused[0].Name]); len(refused.files["huge.csv"]) != limit {
		t.Errorf("the replay of the refused part lacks the file")
	}
	f.wantProven("parts", f.ledger(), files)
}

func TestRefusedSenderNamesTheOption(t *testing.T) {
	f, mailbox := newFirm(t), adaptertest.NewMailbox(t)
	f.say("ann", firmDesk, "hello")
	mailbox.Refuse = func(string) string { return "554 5.2.252 SendAsDenied; journal not allowed to send as ann" }
	_, err := f.deliver(f.smtp(mailbox, 0))
	if err == nil || !strings.Contains(err.Error(), "feed set f --option from=") {
		t.Errorf("got %v", err)
	}
}

var withNotmuch = flag.Bool("notmuch", false, "let notmuch index the mails of a feed")

func TestNotmuch(t *testing.T) {
	if !*withNotmuch {
		t.Skip("needs -notmuch")
	}
	f := newFirm(t)
	f.busyDay()
	f.say("ben", firmDesk, "quarterly", f.upload("ben", firmDesk, "Übersicht für Zürich.csv", []byte("1")))
	dir, config := t.TempDir(), filepath.Join(t.TempDir(), "config")
	for name, data := range f.archive(&eml.Kind) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(data), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(config, []byte("[database]\npath="+dir+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	notmuch := func(args ...string) string {
		args = append([]string{"--config", config}, args...)
		out, err := exec.CommandContext(t.Context(), "notmuch", args...).Output()
		if err != nil {
			t.Fatalf("notmuch %q: %v", args, err)
		}
		return strings.TrimSpace(string(out))
	}
	notmuch("new")
	for query, want := range map[string]string{
		"to:dan@mail.test and from:ann@mail.test and Friday": "1", // dan never opened that conversation
		"to:cat@mail.test and welcome":                       "1",
		"to:cat@mail.test and first":                         "0",
		"to:benjamin@mail.test and hello":                    "1", // mentioned
		"attachment:Positions and first":                     "1",
		"attachment:Zürich and quarterly":                    "1",
		"takeover":                                           "1",
		"takeover and to:mail.test":                          "0",
	} {
		if got := notmuch("count", query); got != want {
			t.Errorf("%s: %s mails, want %s", query, got, want)
		}
	}
}

// erase removes a message, and returns the log after its text is erased.
func (f *firm) erase(at event.Offset) *ledger {
	e := f.Events()[at-1]
	ref := event.MessageRef{MessageID: e.Event.(*event.Posted).MessageID, Offset: at}
	f.Must(trusted(&chat.RemoveMessages{Room: e.Room, Messages: []event.MessageRef{ref}}))
	l := f.ledger()
	l.events[at-1].Event, l.events[at-1].Erased = event.WithoutBody(e.Event, true), true
	return l
}
