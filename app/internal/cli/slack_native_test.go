package cli

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"parley/internal/export/exportformat"
	"parley/internal/testutil/freeport"
	"parley/internal/text/spans"
	"parley/webfront/browser/view"
)

// slackMove is a sandbox with an empty room general, and an export of Slack for it.
type slackMove struct {
	t         *testing.T
	dir, node string
	export    map[string]string
}

func newSlackMove(t *testing.T) *slackMove {
	m := &slackMove{t: t, dir: filepath.Join(t.TempDir(), "box")}
	b := startBox(t, "--dir", m.dir, "--nodes", "1", "--no-chatter",
		"--base-port", fmt.Sprint(freeport.Program.Ports(t, 10)-10))
	t.Cleanup(b.end)
	m.node = b.nodes[0].HTTPS
	m.run("category", "new", "Everybody", "--allowed-members-add", "*")
	m.run("room", "new", "general", "--category", "Everybody", "--privacy", "open", "--members-add", "*")
	m.export = map[string]string{
		"users.json": `[{"id":"U1","name":"alice","real_name":"Alice","profile":{"email":"alice@contoso.test"}},
			{"id":"U2","name":"bob","real_name":"Bob","profile":{"email":"bob@contoso.test"}},
			{"id":"U3","name":"carol","real_name":"Carol","profile":{"email":"carol@contoso.test"}},
			{"id":"U4","name":"pat","deleted":true,"profile":{"email":"pat@contoso.test"}},
			{"id":"U5","name":"helper","is_bot":true,"profile":{}}]`,
		"channels.json": `[{"id":"C1","name":"general","is_general":true,"members":["U1","U2","U3"]},
			{"id":"C2","name":"desk","members":["U1"]},
			{"id":"C3","name":"launch","is_archived":true,"members":["U1"]}]`,
		"dms.json": `[{"id":"D1","members":["U1","U2"]}, {"id":"D2","members":["U1","U3"]},
			{"id":"D3","members":["U1","U4"]}]`,
		"mpims.json": `[{"id":"G1","name":"mpdm-1","members":["U1","U2","U5"]}]`,
		"desk/2024-03-01.json": `[{"user":"U1","ts":"1709283600.000100","text":"Which?"},
			{"user":"U2","ts":"1709283601.000100","thread_ts":"1709283600.000100","text":"folded"},
			{"user":"U2","ts":"1709283602.000100","thread_ts":"1709283600.000100","subtype":"thread_broadcast",
			 "text":"see <https://contoso.slack.com/archives/C1/p1709283600000100>"}]`,
	}
	for _, folder := range []string{"general", "launch", "D1", "D2", "D3", "mpdm-1"} {
		m.export[folder+"/2024-03-01.json"] = `[{"user":"U1","ts":"1709283600.000100","text":"in ` + folder + `"}]`
	}
	return m
}

func (m *slackMove) run(args ...string) string {
	m.t.Helper()
	return parley(m.t, 0, append([]string{"--dir", m.dir}, args...)...)
}

// move converts the export and imports it.
func (m *slackMove) move(options ...string) (said string) {
	m.t.Helper()
	return m.run(append([]string{"data", "import", m.convert(), "--force", "--json"}, options...)...)
}

func (m *slackMove) convert(options ...string) (converted string) {
	m.t.Helper()
	files := fstest.MapFS{}
	for name, content := range m.export {
		files[name] = &fstest.MapFile{Data: []byte(content)}
	}
	source, file := m.t.TempDir(), filepath.Join(m.t.TempDir(), "slack.jsonl")
	if err := os.CopyFS(source, files); err != nil {
		m.t.Fatal(err)
	}
	command := []string{"data", "convert", source, "--from", "slack", "--domain", "contoso.test", "--out", file}
	parley(m.t, 0, append(command, options...)...)
	return file
}

// importedRoom is a room with the messages that a user sees in it.
type importedRoom struct {
	view.Room
	Messages []view.Message
}

// rooms returns the rooms of a user that have imported messages, by the text of the first one.
func (m *slackMove) rooms(user string) map[string]importedRoom {
	m.t.Helper()
	get := chatPage(m.t, m.node, filepath.Join(m.dir, "ca.pem"), user)
	rooms := map[string]importedRoom{}
	for _, room := range roomsToEnter(m.t, get) {
		var page struct{ Messages []view.Message }
		if err := json.Unmarshal(get("/chat/v1/rooms/"+string(room.ID)+"/history"), &page); err != nil {
			m.t.Fatal(err)
		}
		if len(page.Messages) > 0 && page.Messages[0].Importer != nil {
			if _, twice := rooms[page.Messages[0].Text]; twice {
				m.t.Errorf("two rooms begin with %q", page.Messages[0].Text)
			}
			rooms[page.Messages[0].Text] = importedRoom{room, page.Messages}
		}
	}
	return rooms
}

func TestSlackHistoryIsNative(t *testing.T) {
	t.Parallel()
	m := newSlackMove(t)
	said := m.move()
	rooms := m.rooms("alice")

	general := rooms["in general"]
	namesReaders := strings.Contains(said, "everybody with an account")
	if general.Name != "general" || general.Category != "Everybody" || !namesReaders {
		t.Errorf("general is %q in %q, and the import said %s", general.Name, general.Category, said)
	}
	if launch := rooms["in launch"]; !launch.ReadOnly || launch.Auditorium {
		t.Errorf("the archived channel: %+v", launch.Room)
	}
	for first, isDirect := range map[string]bool{"in D1": true, "in D2": true, "in D3": false, "in mpdm-1": false} {
		if room, exists := rooms[first]; !exists || room.Direct != isDirect {
			t.Errorf("%s: %+v", first, room.Room)
		}
	}
	if link := m.linkToGeneral(); link.Address != string(general.ID) || link.Name != "2024-03-01T09:00:00.0001Z" {
		t.Errorf("the link to general: %+v", link)
	}
}

// linkToGeneral returns the link in the room desk, which shows only the first and the last message of its thread.
func (m *slackMove) linkToGeneral() spans.Span {
	m.t.Helper()
	shown := slices.DeleteFunc(m.rooms("alice")["Which?"].Messages, func(m view.Message) bool { return m.InThread })
	if len(shown) != 2 {
		m.t.Fatalf("the room shows %+v", shown)
	}
	return shown[1].Spans[len(shown[1].Spans)-1]
}

func TestSlackLinkNamesNoRoomAcrossABarrier(t *testing.T) {
	t.Parallel()
	m := newSlackMove(t)
	m.export["channels.json"] = `[{"id":"C2","name":"desk","members":["U1"]}]`
	m.export["groups.json"] = `[{"id":"C1","name":"general","members":["U3"]}]`
	m.export["general/2024-03-01.json"] = `[{"user":"U3","ts":"1709283600.000100","text":"deal"}]`
	m.move()
	if link := m.linkToGeneral(); link.Address == "" {
		t.Fatalf("without a barrier: %+v", link)
	}
	m.run("wall", "new", "deals", "--between", "alice", "--and", "carol", "--exempt", "desk", "--force")
	if link := m.linkToGeneral(); link.Address != "" || link.URL == "" {
		t.Errorf("with a barrier: %+v", link)
	}
}

// A guest is created disabled, which decides where general and the guest's conversations go.
func TestSlackPreviewAgreesWithTheImport(t *testing.T) {
	t.Parallel()
	m := newSlackMove(t)
	guest := `{"id":"U6","name":"gina","is_restricted":true,"profile":{"email":"gina@auditors.test"}},`
	m.export["users.json"] = "[" + guest + m.export["users.json"][1:]
	m.export["dms.json"] = `[{"id":"D4","members":["U1","U6"]},` + m.export["dms.json"][1:]
	m.export["D4/2024-03-01.json"] = `[{"user":"U6","ts":"1709283600.000100","text":"in D4"}]`
	summary := func(said string) (lines []string) {
		var result exportformat.Result
		if err := json.Unmarshal([]byte(said), &result); err != nil {
			t.Fatal(err)
		}
		for _, room := range result.Rooms {
			lines = append(lines, room.Name)
		}
		for _, note := range result.Notes {
			lines = append(lines, fmt.Sprint(note.Reason, note.Examples))
		}
		return lines
	}
	unwritable := filepath.Join(t.TempDir(), "missing", "report.html")
	parley(t, 1, "--dir", m.dir, "data", "import", m.convert(), "--force", "--report", unwritable)

	preview, imported := summary(m.move("--what-if")), summary(m.move())
	fillsGeneral := func(line string) bool { return strings.Contains(line, "everybody with an account") }
	if !slices.Equal(preview, imported) || !slices.ContainsFunc(imported, fillsGeneral) {
		t.Errorf("the preview:\n%q\nthe import:\n%q", preview, imported)
	}
}

func TestRepeatedSlackImportKeepsWhatWasDoneSince(t *testing.T) {
	t.Parallel()
	m := newSlackMove(t)
	if said := m.move(); !strings.Contains(said, "--allowed-members-add") {
		t.Errorf("the import does not say how to admit colleagues: %s", said)
	}
	before := m.rooms("alice")
	m.run("category", "set", "Slack", "--allowed-members-add", "dave")
	m.run("room", "set", "general", "--name", "town hall", "--force")
	m.run("room", "rm", "launch", "--force")
	m.run("room", "rm", string(before["in D2"].ID), "--force")
	m.export["general/2024-03-02.json"] = `[{"user":"U1","ts":"1709370000.000100","text":"later"}]`
	delete(m.export, "general/2024-03-01.json")
	m.move("--overwrite")

	after := m.rooms("alice")
	want := []string{"Which?", "in D1", "in D3", "in general", "in mpdm-1"}
	if got := slices.Sorted(maps.Keys(after)); !slices.Equal(got, want) {
		t.Errorf("the rooms begin with %q, want %q", got, want)
	}
	if general := after["in general"]; general.Name != "town hall" || len(general.Messages) != 2 {
		t.Errorf("general is %q, with %d messages", general.Name, len(general.Messages))
	}
	if link := m.linkToGeneral(); link.Address != string(before["in general"].ID) {
		t.Errorf("the link to the renamed general: %+v", link)
	}
	if _, reads := m.rooms("dave")["Which?"]; !reads {
		t.Error("the later colleague has lost the public channel")
	}

	m.run("room", "rm", "town hall", "--force")
	m.move()
	if _, isBack := m.rooms("alice")["later"]; isBack {
		t.Error("the removed general is back")
	}

	for range 2 {
		m.move("--recreate-removed")
		general := m.rooms("alice")["later"]
		if link := m.linkToGeneral(); len(general.Messages) != 1 || link.Address != string(general.ID) {
			t.Errorf("general was imported again as %+v, and the link is %+v", general, link)
		}
	}
}

func TestHoldsOnPeopleWithoutAccountAreListed(t *testing.T) {
	t.Parallel()
	m := newSlackMove(t)
	m.export["D3/2024-03-02.json"] = `[{"user":"U4","ts":"1709370000.000100","text":"bye"}]`
	m.move()
	m.run("user", "new", "gone")
	m.run("user", "rm", "gone", "--force")
	run := func(args ...string) (stdout, warnings string) {
		t.Helper()
		var out, errs strings.Builder
		a := newApp(&out, &errs, "HOME="+t.TempDir())
		if code := a.run(t.Context(), append([]string{"--dir", m.dir}, args...)); code != 0 {
			t.Fatalf("%q: exit code %d\n%s", args, code, errs.String())
		}
		return out.String(), errs.String()
	}
	for hold, users := range map[string]string{"leaver": "pat", "both": "alice,pat", "removed": "gone", "typo": "pta"} {
		_, warnings := run("hold", "set", hold, "--reason", "x", "--user", users, "--with-rooms=false", "--what-if")
		run("hold", "set", hold, "--reason", "x", "--user", users, "--with-rooms=false", "--force")
		if strings.Contains(warnings, "check the spelling") != (hold == "typo") {
			t.Errorf("a hold on %s warns: %s", users, warnings)
		}
	}
	for user, want := range map[string]string{
		"pat": "both leaver", "alice": "both", "gone": "removed", "pta": "typo", "bob": "",
	} {
		list, warnings := run("hold", "list", "--user", user, "--json")
		var names []string
		for line := range strings.Lines(list) {
			var listed struct{ Hold string }
			if err := json.Unmarshal([]byte(line), &listed); err != nil {
				t.Fatal(err, line)
			}
			names = append(names, listed.Hold)
		}
		if strings.Join(names, " ") != want || user == "pat" && strings.Contains(warnings, "holds on others") {
			t.Errorf("the holds of %s are %q, want %q; warnings: %s", user, names, want, warnings)
		}
	}
}
