package lync

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
	"pgregory.net/rapid"

	"parley/app/internal/importer/convert/converttest"
	"parley/internal/export/exportformat"
	"parley/log/event"
)

const when = `<DateTimeUTC since1970="1425290400123" string="2015-03-02T10:00:00.1234567Z" long="635608872001234567" />`

func message(kind string, id int, content string) string {
	return fmt.Sprintf(`<Message type="%s" content="%s" id="%d"><Sender UserName="Alice" id="10" email="a@contoso.test" internal="true" uri="Alice@contoso.test" />%s</Message>`+"\n",
		kind, content, id, when)
}

// document has the form of Microsoft's sample: the address of the room ends in a number, and is its name too.
func document(messages ...string) string {
	return `<?xml version="1.0" encoding="utf-8" ?>` + "\n" + `<Conversations><Conversation><Channel uri="ma-chan://contoso.test/300" name="ma-chan://contoso.test/300" islogged="" />` +
		strings.ReplaceAll(messages[0], "Message", "FirstMessage") + "<Messages>" + strings.Join(messages, "") + "</Messages></Conversation></Conversations>\n"
}

func saved(t testing.TB, documents ...string) string {
	dir := t.TempDir()
	for i, d := range documents {
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprint(i, ".XML")), []byte(d), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestFilesOfMicrosoftsServer(t *testing.T) {
	first := document(message("CHAT", 7, "Grüße &#x3;4red&#xD;&#xA;&amp;#x1;"), message("JOIN", 0, ""), message("CHAT", 5, "[STORY]Title&#xA;Body"))
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(strings.NewReplacer("utf-8", "utf-16", "\n", "\r\n").Replace(first))
	f := converttest.Convert(t, Read, saved(t, first, utf16, strings.NewReplacer("utf-8", "windows-1252", "üß", "\xfc\xdf").Replace(first)))
	if want := map[string]int{"message: a copy of one that is in the file": 4, "event: joins, leaves, reads and transfers of files are not part of a history": 3}; len(f.Messages) != 2 ||
		!maps.Equal(converttest.Counted(f.LeftOut), want) {
		t.Fatalf("%+v, left out %v", f.Messages, f.LeftOut)
	}
	if a, b := f.Messages[0], f.Messages[1]; a.Title != "Title" || a.Text != "Body" || b.MessageID != 7 || b.Text != "Grüße \x034red\n&#x1;" ||
		b.Author != "sip:alice@contoso.test" || !strings.HasPrefix(b.PostedAt, "2015-03-02T10:00:00.1234567") {
		t.Errorf("%+v\n%+v", a, b)
	}
	if r := f.Rooms[0]; r.Name != "Room 300" || r.Privacy != event.PrivacySecret || len(r.Members) != 0 || len(f.Users) != 1 || f.Users[0].Enabled || f.Users[0].DisplayName != "Alice" {
		t.Errorf("%+v\n%+v", r, f.Users)
	}
}

func TestEveryInputIsAccountedFor(t *testing.T) {
	odd := strings.NewReplacer("<Message ", `<Message mood="good" `, when, when+"<Body>more words</Body>",
		"Alice@contoso", "eve@fabrikam", `internal="true"`, `internal="false"`).Replace(message("CHAT", 2, "odd"))
	quiet := strings.ReplaceAll(document(message("JOIN", 0, ""), message("SHOUT", 3, "hey")), "/300", "/301")
	busy := document(message("CHAT", 1, "text"), odd, message("CHAT", 0, "x"))
	f := converttest.Convert(t, Read, saved(t, busy, quiet))
	f.WantTotals(t, map[string][2]int{
		"account": {1, 1}, "attribute": {0, 1}, "element": {0, 1}, "event": {0, 2}, "file of the directory": {2, 0},
		"message": {2, 1}, "room": {1, 1}, "text of an element": {0, 1},
	})
}

func TestAnEarlierOwnerOfAnAddress(t *testing.T) {
	earlier := strings.NewReplacer(`id="10"`, `id="9"`, `"Alice"`, `"Alice Before"`, when, `<DateTimeUTC string="2010-01-01T00:00:00Z" />`).Replace(message("CHAT", 1, "old"))
	f := converttest.Convert(t, Read, saved(t, document(message("CHAT", 2, "new"), earlier)))
	if len(f.Former) != 1 || f.Former[0].DisplayName != "Alice Before" || f.Former[0].Until != f.Messages[0].PostedAt || f.Users[0].DisplayName != "Alice" {
		t.Errorf("%+v %+v", f.Former, f.Users)
	}
}

func TestAddresses(t *testing.T) {
	table := filepath.Join(saved(t, "Old,New\nALICE,alice.lund@contoso.test\nbob,b"), "0.XML")
	f := converttest.Convert(t, With(table), saved(t, document(message("CHAT", 1, "text"))))
	if u := f.Users[0]; u.User != "sip:alice.lund@contoso.test" || !u.Given || u.Enabled || f.Messages[0].Author != u.User || f.LeftOut[0].Examples[0] != "bob@contoso.test" {
		t.Errorf("%+v, %+v, %+v", u, f.Messages, f.LeftOut)
	}
	if b, err := os.ReadFile(f.File); err != nil || !strings.Contains(string(b), `"no_rights":true`) {
		t.Errorf("%s, %v", b, err)
	}
}

func TestBadFilesAreNamed(t *testing.T) {
	good := document(message("CHAT", 1, "text"))
	for want, bad := range map[string]string{
		"the file is cut off":         good[:len(good)-40],
		"it is empty":                 "",
		"what an XSLT has made":       "<FileDump/>",
		"the forms of a time disagre": strings.ReplaceAll(good, "872001234567", "872001234000"),
		`long="6.35609E+17" is not a`: strings.ReplaceAll(good, "635608872001234567", "6.35609E+17"),
		"has no DateTimeUTC":          strings.ReplaceAll(good, when, ""),
		"has no Channel":              strings.ReplaceAll(good, "<Channel", "<Other"),
		"is inside another one":       strings.ReplaceAll(good, when, "<Message/>"),
		"more than 32 deep":           "<Conversations>" + strings.Repeat("<a>", 40),
		"more than 4194304 bytes":     document(message("CHAT", 1, strings.Repeat("x", maxTokenBytes))),
	} {
		if _, err := converttest.Try(t, Read, saved(t, good, bad)); err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "1.XML") {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

// Any character that .NET writes as a reference is read.
func TestReferences(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text, references := "", ""
		for _, r := range rapid.SliceOf(rapid.Int32Range(0, 300)).Draw(t, "text") {
			text, references = text+string(r), references+fmt.Sprintf(rapid.SampledFrom([]string{"&#x%X;", "&#%d;", "&#x%04x;"}).Draw(t, "form"), r)
		}
		got := "none"
		visit := func(e *entry) error {
			got = e.message["content"]
			return nil
		}
		err := entries(strings.NewReader(document(message("CHAT", 1, references))), visit, nil)
		if err != nil || got != text {
			t.Fatalf("%s is read as %q: %v", references, got, err)
		}
	})
}

func TestCorrectionsOfAPool(t *testing.T) {
	with := func(m, attributes string) string { return strings.Replace(m, "<Message", "<Message "+attributes, 1) }
	f := converttest.Convert(t, Read, saved(t, document(with(message("CHAT", 3, ""), `withdraws="2"`), with(message("CHAT", 4, ""), `erased="true"`)),
		document(message("CHAT", 1, "first"), with(message("CHAT", 2, "?"), `replaces="1" content64="AQ=="`))))
	if len(f.Messages) != 3 || f.Messages[1].Text != "\x01" || f.Sources[0].Messages != 4 ||
		*f.Messages[2].Replaces != (exportformat.Replaced{MessageID: 2, PostedAt: f.Messages[1].PostedAt, First: 1, Withdrawn: true}) {
		t.Errorf("%+v %+v", f.Messages, f.Sources)
	}
}

// FuzzRead: any file is refused, or gives a whole file.
func FuzzRead(f *testing.F) {
	f.Add(document(message("CHAT", 1, "[STORY]a&#xA;&#1;b http://x"), message("PART", 0, "")))
	f.Fuzz(func(t *testing.T, text string) {
		if _, err := converttest.Try(t, Read, saved(t, text)); err == nil {
			converttest.Convert(t, Read, saved(t, text))
		}
	})
}
