package mgc

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"parley/app/internal/importer/convert"
	"parley/app/internal/importer/convert/converttest"
	"parley/app/internal/importer/lync"
	"parley/app/internal/importer/mgc/mgctest"
	"parley/internal/export/exportformat"
	"parley/log/event"
)

var small = mgctest.Size{Seed: 1, Users: 20, Rooms: 5, Messages: 120, FileEvery: 9}

// database is a dump that a test changes.
type database struct {
	testing.TB
	dir string
}

func generate(t testing.TB, s mgctest.Size) database {
	t.Helper()
	d := database{t, t.TempDir()}
	d.must(mgctest.Write(d.dir, s))
	return d
}

// unchecked is a dump without the files that notice changes.
func unchecked(t testing.TB) database {
	d := generate(t, small)
	d.remove("counts.csv", "totals.csv")
	return d
}

func (d database) must(err error) {
	if d.Helper(); err != nil {
		d.Fatal(err)
	}
}

func (d database) remove(names ...string) {
	for _, name := range names {
		d.must(os.RemoveAll(filepath.Join(d.dir, name)))
	}
}

func (d database) write(name, text string) {
	d.must(os.MkdirAll(filepath.Dir(filepath.Join(d.dir, name)), 0o700))
	d.must(os.WriteFile(filepath.Join(d.dir, name), []byte(text), 0o600))
}

// edit changes the files whose names match a pattern.
func (d database) edit(pattern string, change func(string) string) {
	names, _ := filepath.Glob(filepath.Join(d.dir, pattern+".csv"))
	for _, name := range names {
		b, err := os.ReadFile(name)
		d.must(err)
		d.write(filepath.Base(name), change(string(b)))
	}
}

func (d database) add(table string, rows ...string) {
	d.edit(table, func(text string) string { return text + strings.Join(rows, "\r\n") + "\r\n" })
}

func (d database) replace(table, old, new string) {
	d.edit(table, func(text string) string { return regexp.MustCompile(old).ReplaceAllString(text, new) })
}

// cells writes tables again as another program does.
func (d database) cells(pattern string, comma rune, change func(row []string)) {
	d.edit(pattern, func(text string) string {
		rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
		d.must(err)
		for _, row := range rows {
			change(row)
		}
		var b bytes.Buffer
		w := csv.NewWriter(&b)
		w.Comma = comma
		d.must(w.WriteAll(rows))
		return b.String()
	})
}

func (d database) times(change func(int64) string) {
	d.cells("tblChat", ',', func(row []string) {
		if ticks, err := strconv.ParseInt(row[2], 10, 64); err == nil {
			row[2] = change(ticks)
		}
	})
}

func (d database) principal(id int, uri, path string, state, kind int) {
	d.add("tblPrincipal", fmt.Sprintf(`%d,%s,%s,,,,,"%s",%d,%d`, id, mgctest.GUID("more", id), uri, path, state, kind))
}

// say adds a message to room 1, which has the nodeID 3.
func (d database) say(id, user int, text string) {
	d.add("tblChat", fmt.Sprintf(`3,%d,635608872001234567,%d,0,"%s",,`, id, user, strings.ReplaceAll(text, `"`, `""`)))
}

func (d database) convert() *converttest.File { d.Helper(); return converttest.Convert(d, Read, d.dir) }

func (d database) bytes() []byte {
	b, err := os.ReadFile(d.convert().File)
	d.must(err)
	return b
}

func roomOf(f *converttest.File, n int) exportformat.Room {
	return f.Rooms[slices.IndexFunc(f.Rooms, func(r exportformat.Room) bool { return string(r.ID) == mgctest.GUID("room", n) })]
}

func messageOf(f *converttest.File, id uint64) exportformat.Message {
	return f.Messages[slices.IndexFunc(f.Messages, func(m exportformat.Message) bool { return m.MessageID == id })]
}

// leftOut returns the reasons for which things of some kinds were left out, with their counts.
func leftOut(f *converttest.File, kinds ...string) map[string]int {
	other := func(c convert.Count) bool { return !slices.Contains(kinds, c.What) }
	return converttest.Counted(slices.DeleteFunc(slices.Clone(f.LeftOut), other))
}

func group(kind string, n int) event.Principal {
	return event.GroupPrincipal(event.GroupID(mgctest.GUID(kind, n)))
}

const (
	user1 = event.Principal("sip:user1@contoso.test")
	corp  = "DC=corp,DC=contoso,DC=local"
)

func TestADatabaseIsConverted(t *testing.T) {
	f := generate(t, small).convert()
	if len(f.Messages) != small.Messages || len(f.Users) != 19 || len(f.Categories) != 1 ||
		len(f.Units) != 1 || len(f.Files) != 12 {
		t.Fatalf("%v, left out %v", f.Counts, f.LeftOut)
	}
	if u := f.Users[0]; len(f.Former) != 1 || f.Former[0].User != "sip:user20@contoso.test" || f.Former[0].DisplayName != "User 20" ||
		string(f.Former[0].ID) != mgctest.GUID("user", 20) || string(u.ID) != mgctest.GUID("user", 10) || u.Unit != f.Units[0].ID {
		t.Errorf("the first account is %+v, and those who have left are %+v", u, f.Former)
	}
	c := f.Categories[0]
	if !slices.Equal(c.Allowed, []event.Principal{"domain:contoso.test", group("group", 1)}) || !slices.Equal(c.Denied, []event.Principal{group("group", 2)}) ||
		!slices.Equal(c.Creators, []event.Principal{user1}) || c.Invitations || !c.ChatHistory || !c.FileUpload {
		t.Errorf("the category is %+v", c)
	}
	for n, want := range map[int]event.Privacy{1: event.PrivacyOpen, 2: event.PrivacyClosed, 3: event.PrivacySecret} {
		if r := roomOf(f, n); r.Privacy != want || r.Type != event.RoomNormal || r.Category != c.ID {
			t.Errorf("room %d is %+v, want %s", n, r, want)
		}
	}
	if r := roomOf(f, 5); r.Type != event.RoomAuditorium || r.AddIn != string(f.AddIns[0].ID) || !slices.Equal(r.Members, []event.Principal{group("group", 1), user1}) ||
		!slices.Equal(r.Managers, []event.Principal{user1}) || !slices.Equal(r.Presenters, []event.Principal{user1}) {
		t.Errorf("room 5 is %+v", r)
	}
	slices.SortFunc(f.Messages, func(a, b exportformat.Message) int { return strings.Compare(a.PostedAt, b.PostedAt) })
	for i, want := range mgctest.Texts {
		if got := f.Messages[i].Text; got != strings.ReplaceAll(want, "\r\n", "\n") {
			t.Errorf("the text %q has become %q", want, got)
		}
	}
	if m := f.Messages[97]; !m.Story || m.Title != "Report 97" || !strings.HasSuffix(m.Text, " 97") || strings.Contains(m.Text, "STORY") {
		t.Errorf("the story is %+v", m)
	}
	if m := f.Messages[41]; !m.Alert || !slices.Equal(m.Links, []exportformat.Link{{Kind: event.LinkURL, URI: "https://prices.contoso.test/?day=1", Name: "prices"}}) {
		t.Errorf("the message with a link is %+v", m)
	}
	if l := f.Messages[18].Links; len(l) != 1 || l[0].Name != "notes 18.txt" || l[0].Size != uint64(len("content 18")) || !strings.HasPrefix(f.Messages[14].RTF, `{\rtf1`) {
		t.Errorf("the file is %+v, the RTF form %q", l, f.Messages[14].RTF)
	}
}

func TestEveryRowIsAccountedFor(t *testing.T) {
	d := unchecked(t)
	want := map[string][2]int{
		"account": {20, 0}, "add-in": {1, 0}, "allowed member": {1, 0}, "category": {1, 1}, "denied member": {1, 0},
		"domain": {1, 0}, "file": {12, 0}, "file of the dump": {12, 0}, "group": {2, 0}, "message": {120, 0},
		"other principal": {0, 1}, "role": {16, 0}, "room": {5, 0}, "unit": {1, 0},
		"group member": {58, 4}, // user20 has left
	}
	d.convert().WantTotals(t, want)

	d.principal(100, "ma-grp://idle", "CN=Idle,"+corp, stateActive, typeGroup)
	d.principal(101, "", "CN=No Address,"+corp, stateActive, typeUser)
	d.principal(102, "sip:gone@contoso.test", "CN=Gone,"+corp, stateDeleted, typeUser)
	d.add("tblPrincipalAffiliations", "11,100", "11,999", "999,4")
	d.add("tblPrincipalMembers", `4,"CN=Never Here,`+corp+`"`, "4,no path")
	d.add("tblScopePrincipal", "1,11,0") // of the root
	d.add("tblChat", `999,1,635608872001234567,11,0,"lost room",,`)
	d.write("tblPrincipalMember.csv", "prinID,memberADPath\r\n")
	maps.Copy(want, map[string][2]int{
		"account": {20, 2}, "allowed member": {1, 1}, "file of the dump": {12, 1}, "group": {2, 1},
		"group member": {58, 9}, "message": {120, 1},
	})
	d.convert().WantTotals(t, want)
}

func TestPeriodsMeet(t *testing.T) {
	early, late := small, small
	early.Until, late.Since = mgctest.End.AddDate(-1, 0, 0), mgctest.End.AddDate(-1, 0, 0)
	all := func(sizes ...mgctest.Size) (rows []string) {
		for _, s := range sizes {
			for _, m := range generate(t, s).convert().Messages {
				rows = append(rows, fmt.Sprintf("%+v", m))
			}
		}
		return slices.Sorted(slices.Values(rows))
	}
	if !slices.Equal(all(late, early), all(small)) {
		t.Error("the messages of two periods are not those of the whole")
	}
}

func TestFilesAsTheyAreSaved(t *testing.T) {
	want := generate(t, small).bytes()
	for name, save := range map[string]func(database){
		"UTF-16": func(d database) {
			d.edit("*", func(text string) string {
				text, _ = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text)
				return text
			})
		},
		"byte order mark": func(d database) { d.edit("*", func(text string) string { return "\ufeff" + text }) },
		"LF":              func(d database) { d.replace("*", "\r\n", "\n") },
		"CR LF":           func(d database) { d.replace("*", "\r?\n", "\r\n") },
		"PowerShell": func(d database) {
			d.edit("*", func(text string) string { return "#TYPE System.Data.DataRow\r\n" + text })
		},
		"sqlcmd":      func(d database) { d.add("tblRoleType", "-------,----", "", "(4 rows affected)") },
		"other order": func(d database) { d.cells("*", '\t', slices.Reverse) },
		"NULL for empty": func(d database) {
			d.cells("*", ';', func(row []string) {
				for i := range row {
					if row[i] == "" {
						row[i] = "NULL"
					}
				}
			})
		},
	} {
		d := generate(t, small)
		if save(d); !bytes.Equal(d.bytes(), want) {
			t.Errorf("%s: another result", name)
		}
	}
}

func TestTheWordNullWithoutContent64(t *testing.T) {
	d := unchecked(t)
	d.write("tblChat.csv", "channelId,chatId,chatDate,userId,isAlert,content,rtf\n3,1,635608872001230000,11,False,NULL,NULL\n")
	if m := d.convert().Messages[0]; m.Text != "NULL" || m.RTF != "" || !strings.HasPrefix(m.PostedAt, "2015-03-02T10:00:00.123") {
		t.Errorf("%+v", m)
	}
}

func TestBadDumpsAreNamed(t *testing.T) {
	digits15 := func(ticks int64) string { return strconv.FormatInt(ticks/1000*1000, 10) }
	for _, c := range []struct {
		want    string
		checked bool
		damage  func(database)
	}{
		{`line 2: chatDate is "6,35`, true, func(d database) {
			d.times(func(n int64) string { return strings.Replace(fmt.Sprintf("%.5E", float64(n)), ".", ",", 1) })
		}},
		{"not as the database has it: a spreadsheet has rounded", true, func(d database) { d.times(digits15) }},
		{"are round: a spreadsheet has rounded", false, func(d database) { d.times(digits15) }},
		{"are round", false, func(d database) { d.times(func(n int64) string { return fmt.Sprintf("%.0f", float64(n)) }) }},
		{"are round", false, func(d database) {
			d.times(func(n int64) string { return strconv.FormatFloat(float64(n), 'f', -1, 64) })
		}},
		{"another unit than was inferred", true, func(d database) { d.times(func(int64) string { return "1425290400123" }) }},
		{"the times of all messages would be wrong", true, func(d database) { d.replace("times", "T10", "T11") }},
		{"but the database counted", true, func(d database) { d.remove("counts.csv"); d.say(900, 11, "more") }},
		{"tblScopePrincipal.csv: it has 1 rows, but counts.csv says that the script wrote 2", true, func(d database) { d.replace("tblScopePrincipal", "2,5,1,\r\n", "") }},
		{"there is no file tblScopePrincipal.csv", false, func(d database) { d.remove("tblScopePrincipal.csv") }},
		{"the file is cut off", false, func(d database) {
			d.edit("tblChat", func(text string) string { return text + `3,900,635608872001234567,11,0,"half` })
		}},
		{"the file is cut off", false, func(d database) {
			d.edit("tblChat", func(text string) string { return text + `3,900,635608872001234567,11,0,half` })
		}},
		{"texts need quotation marks", false, func(d database) { d.add("tblChat", "3,900,635608872001234567,11,0,a,b,c,d") }},
		{"a code page lacks letters", true, func(d database) { d.replace("tblNode", "Desks", "B\xfcro") }},
		{"tblChat.csv: the header ends in \"unicode_??\"", true, func(d database) { d.replace("tblChat", `[^\x00-\x7f]`, "?") }},
		{"there is no column visibility", true, func(d database) { d.replace("tblNode", "visibility", "v") }},
		{`Microsoft documents "private"`, true, func(d database) { d.replace("tblEnumValue", "private", "public") }},
		{"Group Chat 2010", false, func(d database) { d.add("tblScopePrincipal", "3,4,0") }},
		{"Group Chat 2010", false, func(d database) { d.add("tblNode", "90,"+mgctest.GUID("more", 1)+",2,1,Inner,,,,,0,4,3,,1,0") }},
		{"none of 12 links to files", true, func(d database) { d.remove("files"); d.write("files/1.txt", "x") }},

		{`category "Desks" denies prinID 99: not in tblPrincipal`, false, func(d database) { d.add("tblScopePrincipal", "2,99,1") }},
		{`category "Desks" denies prinID 99`, false, func(d database) { d.add("tblScopePrincipal", "1,99,1") }},
		{"this denial cannot be resolved", false, func(d database) { d.add("tblScopePrincipal", "77,11,1") }},
		{"denies user20@contoso.test (prinID 30): deleted", false, func(d database) { d.add("tblScopePrincipal", "2,30,1") }},
		{"not a distinguished name", false, func(d database) {
			d.principal(90, "ma-grp://x", "corp/Traders", 0, 10)
			d.add("tblScopePrincipal", "2,90,1")
		}},
		{"affiliated users whose prinADPath is not in it", false, func(d database) {
			d.principal(90, "ma-grp://x", "OU=Traders,"+corp, 0, 10)
			d.add("tblPrincipalAffiliations", "12,90")
			d.add("tblScopePrincipal", "2,90,1")
		}},
		{"shares SIP addresses", false, func(d database) {
			d.principal(90, "ma-grp://x", "DC=bank,DC=local", 0, 8)
			d.principal(91, "sip:banker@contoso.test", "CN=B,DC=bank,DC=local", 0, 5)
			d.add("tblScopePrincipal", "2,90,1")
		}},
	} {
		d := generate(t, small)
		if !c.checked {
			d.remove("counts.csv", "totals.csv")
		}
		c.damage(d)
		if _, err := converttest.Try(t, Read, d.dir); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v\nwant %s", err, c.want)
		}
	}
}

// A dump by another program has no canary.
func TestLostLettersAreSuspected(t *testing.T) {
	for lost, want := range map[string]bool{`[^\x00-\x7f]`: true, "\uffff": false} {
		d := generate(t, small)
		d.replace("tblChat", ","+canary, "")
		d.replace("tblChat", lost, "?")
		if notes := d.convert().Notes; strings.Contains(strings.Join(notes, ""), "has only ASCII") != want {
			t.Errorf("%s: %q", lost, notes)
		}
	}
}

func TestRightsInDoubtAreNotGiven(t *testing.T) {
	d := unchecked(t)
	d.replace("tblNode", `("Desk 1","",,,,0,4),6`, "$1,7")
	d.principal(90, "sip:banker@contoso.test", "CN=B,DC=bank,DC=local", 0, 5)
	d.principal(91, "ma-grp://mixed", "CN=Mixed,"+corp, 0, 9)
	d.add("tblPrincipalMembers", `91,"cn=b, dc=BANK,dc=local"`)
	d.add("tblPrincipalRole", "3,30,7", "3,99,7", "3,12,12", "3,12,44", "3,91,7")
	f := d.convert()
	if r := roomOf(f, 1); r.Privacy != event.PrivacySecret || len(r.Presenters) != 0 || len(r.Members) != 3 {
		t.Errorf("room 1 is %+v", r)
	}
	if want := map[string]int{"role: deleted in the directory": 1, "role: not in tblPrincipal": 1, "role: a presenter in a room that is no auditorium": 1,
		"role: its type is none of Member, Manager, Voiced and Creator": 1}; !maps.Equal(leftOut(f, "role"), want) {
		t.Errorf("left out: %v", f.LeftOut)
	}
	// The banker is of another domain: neither the SIP domain nor the group Mixed may let them in.
	allowed := f.Categories[0].Allowed
	if want := slices.Sorted(slices.Values([]event.Principal{group("domain", 1), group("group", 1)})); !slices.Equal(allowed, want) {
		t.Errorf("the category allows %v, want %v", allowed, want)
	}
	for _, g := range f.Groups {
		if slices.Contains(g.Members, "sip:banker@contoso.test") != (g.Name == "Mixed") {
			t.Errorf("group %s has %v", g.Name, g.Members)
		}
	}
}

func TestADeniedGroupHasItsNestedMembers(t *testing.T) {
	d := unchecked(t)
	d.principal(90, "ma-grp://temps", "CN=Temps,"+corp, 0, 9)
	d.add("tblPrincipalAffiliations", "12,90", "90,5", "5,90") // a cycle
	d.add("tblPrincipalRole", "3,90,7")
	for _, g := range d.convert().Groups {
		if want := []event.Principal{"sip:user10@contoso.test", "sip:user2@contoso.test"}; g.Name != "Staff" && !slices.Equal(g.Members, want) {
			t.Errorf("group %s has %v", g.Name, g.Members)
		}
	}
}

func TestOddMessages(t *testing.T) {
	d := unchecked(t)
	d.principal(90, "sip:User1@contoso.test", "", 2, 5)
	d.add("tblNode", "80,"+mgctest.GUID("more", 1)+",1,1,Off,,0,0,0,0,4,3,,1,0", "81,"+mgctest.GUID("more", 2)+",80,0,Quiet,,,,,0,4,3,,1,0")
	d.add("tblChat", "81,1,635608872001234567,11,0,unlogged,,", "70,1,635608872001234567,11,0,no room,,", "3,950,660000000001234567,30,0,in 2092,,")
	secret := fmt.Sprintf("files/%s/%s.txt", mgctest.GUID("room", 3), mgctest.GUID("more", 3))
	d.write(secret, "of the secret room")
	d.write("files/"+mgctest.GUID("more", 4)+".PDF", "in no room's folder")
	d.write("files/thumbnails/"+mgctest.GUID("more", 4)+".jpg", "small")
	for i, text := range []string{"[STORY]no line end", "<a name=x>y</a>", "", "This message was replaced by the Persistent Chat administrator.",
		"ma-filelink://contoso.test/" + mgctest.GUID("more", 3) + ".txt", "ma-filelink://contoso.test/" + mgctest.GUID("more", 9) + ".txt",
		`<a href="ma-filelink://contoso.test/` + mgctest.GUID("more", 4) + `.pdf">plan.pdf</a>`} {
		d.say(901+i, 11, text)
	}
	d.say(910, 90, "by the earlier owner of an address")
	d.say(911, 1, "by the system")
	f := d.convert()
	if want := map[string]int{"message: its category turns the history off": 1, "message: its room is not in tblNode": 1, "message: no text and no file": 1,
		"message: its time is in the future":                           1,
		"file: it belongs to another room; the link stays in the text": 1, "file: the share does not have it; the link stays in the text": 1,
		"file: it is in the share, but no converted message links to it": 2,
	}; !maps.Equal(leftOut(f, "message", "file"), want) {
		t.Errorf("left out: %v", f.LeftOut)
	}
	changed := converttest.Counted(f.Changed)
	if m := messageOf(f, 901); m.Text != "[STORY]no line end" || m.Story || changed["message: "+lync.UnknownStory] != 1 || changed["message: "+lync.UnknownLink] != 1 {
		t.Errorf("%+v, changed: %v", m, changed)
	}
	if links := messageOf(f, 907).Links; !messageOf(f, 904).ByAdmin || len(messageOf(f, 905).Links) != 0 || len(links) != 1 || links[0].Name != "plan.pdf" {
		t.Errorf("%+v\n%+v\n%+v", messageOf(f, 904), messageOf(f, 905), links)
	}
	if former, system := messageOf(f, 910).Author, messageOf(f, 911).Author; former != user1.Park(event.UserID(mgctest.GUID("more", 90))) || system != lync.Nameless("1") {
		t.Errorf("the authors are %s and %s", former, system)
	}
}

// FuzzMessages: any tblChat is refused, or gives a whole file.
func FuzzMessages(f *testing.F) {
	f.Add("3,1,635608872001234567,11,0,\"[STORY]a\nb <a href=\"\"ma-filelink://x/y\"\">z</a>\",NULL,\n4,2,6.3E+17,1,1,,,TlVMTA==\n")
	f.Add("3,1,635608872001234567,11,0,text,,\n")
	f.Fuzz(func(t *testing.T, rows string) {
		d := unchecked(t)
		d.write("tblChat.csv", "channelId,chatId,chatDate,userId,isAlert,content,rtf,content64\n"+rows)
		if _, err := converttest.Try(t, Read, d.dir); err == nil {
			d.convert()
		}
	})
}
