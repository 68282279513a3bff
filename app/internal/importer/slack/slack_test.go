package slack_test

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/app/internal/importer/convert/converttest"
	"parley/app/internal/importer/slack"
	"parley/internal/export/exportformat"
	"parley/log/event"
)

// files are the files of an export, by name.
type files map[string]string

const users = `[
 {"id":"U1","team_id":"T1","name":"ann","profile":{"real_name":"Ann Lee","first_name":"Ann","last_name":"Lee","email":"Ann@Contoso.test"}},
 {"id":"U2","team_id":"T1","name":"bob","profile":{"real_name":"Bob","email":"bob@partner.test"}},
 {"id":"U3","team_id":"T1","name":"carol","real_name":"Carol","profile":{}},
 {"id":"U4","team_id":"T1","name":"dave","deleted":true,"updated":1600000000,"profile":{"real_name":"Dave","email":"dave@contoso.test"}},
 {"id":"U5","team_id":"T1","name":"gus","is_restricted":true,"profile":{"email":"gus@guest.test"}},
 {"id":"U6","team_id":"T1","name":"deploy","is_bot":true,"profile":{"real_name":"Deploy"}},
 {"id":"U7","team_id":"T1","name":"old ann","deleted":true,"profile":{"real_name":"Ann Other","email":"ann@contoso.test"}}]`

// general returns an export whose public channel has these entries.
func general(entries ...string) files {
	return files{"users.json": users, "channels.json": `[{"id":"C1","name":"general","created":"1500000000","members":["U1"]}]`,
		"groups.json": `[{"id":"G1","name":"merger","members":["U1"]}]`, "general/2024-03-01.json": "[" + strings.Join(entries, ",\n") + "]"}
}

func (f files) with(more files) files {
	out := maps.Clone(f)
	maps.Copy(out, more)
	return out
}

func (f files) unpacked(t testing.TB) string {
	t.Helper()
	dir := t.TempDir()
	for name, content := range f {
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func (f files) converted(t testing.TB) *converttest.File {
	t.Helper()
	result := converttest.Convert(t, slack.Read, f.unpacked(t))
	if len(result.Missing) > 0 {
		t.Errorf("the independent count misses %+v", result.Missing)
	}
	return result
}

func same(t *testing.T, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("got\n  %s\nwant\n  %s", strings.Join(got, "\n  "), strings.Join(want, "\n  "))
	}
}

func short(all ...event.Principal) string {
	return strings.NewReplacer("sip:", "", "@contoso.test", "", "[", "", "]", "").Replace(fmt.Sprint(all))
}

func said(f *converttest.File) (all []string) {
	for _, m := range f.Messages {
		all = append(all, short(m.Author)+": "+m.Text)
	}
	return all
}

// counted returns the sum of what is left out or changed with a part of "what: why".
func counted(f *converttest.File, part string) (n int) {
	for what, count := range converttest.Counted(append(f.LeftOut, f.Changed...)) {
		if strings.Contains(what, part) {
			n += count
		}
	}
	return n
}

func counts(t *testing.T, f *converttest.File, want map[string]int) {
	t.Helper()
	for part, n := range want {
		if got := counted(f, part); got != n {
			t.Errorf("%q is counted %d times, want %d: %v %v", part, got, n, f.LeftOut, f.Changed)
		}
	}
}

// rooms returns who may see each room, and how many messages it has.
func rooms(f *converttest.File) (all []string) {
	for _, r := range f.Rooms {
		n := 0
		for _, m := range f.Messages {
			if m.Room == r.ID {
				n++
			}
		}
		c := f.Categories[slices.IndexFunc(f.Categories, func(c exportformat.Category) bool { return c.ID == r.Category })]
		if r.ReadOnly {
			r.Type = "archived"
		}
		all = append(all, fmt.Sprintf("%s: %s %s in %s, members %s, managers %s, %d", r.Name, r.Privacy, r.Type, c.Name, short(r.Members...), short(r.Managers...), n))
	}
	for _, c := range f.Categories {
		all = append(all, c.Name+" admits "+short(c.Allowed...))
	}
	slices.Sort(all)
	return all
}

const hello = `[{"user":"U1","ts":"1709283600.000100","text":"hello"}]`

func TestPeople(t *testing.T) {
	f := general(
		`{"user":"U1","ts":"1709283600.000001","text":"<@U2> <@U3> <@U4> <@U1> <@U9>"}`,
		`{"user":"U2","ts":"1709283600.000002","text":"<@U1>"}`,
		`{"user":"U4","ts":"1709283600.000003","text":"has left"}`,
		`{"user":"U7","ts":"1709283600.000004","text":"had the address before",
		  "reactions":[{"name":"eyes","users":["U9"]}]}`,
		`{"user":"U9","user_profile":{"real_name":"Ida"},"ts":"1709283600.000005","text":"of another firm"}`,
		`{"subtype":"bot_message","bot_id":"B1","username":"Ann Lee","ts":"1709283600.000006","text":"a hook"}`,
		`{"subtype":"bot_message","bot_id":"B1","ts":"1709283600.000007","text":"the same hook"}`,
		`{"user":"USLACKBOT","ts":"1709283600.000008","text":"a reminder"}`,
		`{"subtype":"file_comment","comment":{"user":"U3"},"ts":"1709283600.000009","text":"a comment"}`,
		`{"ts":"1709283600.000010","text":"of nobody"}`).converted(t)
	same(t, said(f), "ann: @bob@partner.test @carol.u3 @dave.u4 @ann @U9", "bob@partner.test: @ann@contoso.test", "dave: has left",
		"ann."+string(f.Former[0].ID)+".parked.invalid: had the address before", "slack.u9: of another firm", "ann.lee.b1: a hook", "bot.b1: the same hook", "slack.uslackbot: a reminder",
		"carol.u3: a comment", "slack.unknown: of nobody")
	var accounts []string
	for _, u := range f.Users {
		accounts = append(accounts, fmt.Sprint(short(u.User), " ", u.DisplayName, " ", u.Enabled))
	}
	same(t, accounts, "ann.lee.b1 Ann Lee false", "ann Ann Lee true", "bob@partner.test Bob true", "bot.b1 Bot B1 false", "carol.u3 Carol true",
		"deploy.u6 Deploy false", "gus@guest.test gus true", "slack.u9 Ida false", "slack.unknown Unknown false",
		"slack.uslackbot Slackbot false")
	want := exportformat.FormerAddress{Row: exportformat.RowFormerAddress, User: "sip:dave@contoso.test", Until: f.Messages[2].PostedAt, DisplayName: "Dave", ID: event.MakeUserID("slack\nU4")}
	if len(f.Former) != 2 || f.Former[1] != want || f.Users[1].ID != event.MakeUserID("slack\nU1") || f.Users[1].FirstPosted != f.Messages[0].PostedAt {
		t.Errorf("former addresses: %+v", f.Former)
	}
	counts(t, f, map[string]int{"no e-mail address": 1, "gets a placeholder": 1, "users.json lacks": 2})
}

func TestAddresses(t *testing.T) {
	export := general(`{"user":"U3","ts":"1709283600.000001","text":"<@U2>"}`).unpacked(t)
	table := func(text string) string { return filepath.Join(files{"a.csv": text}.unpacked(t), "a.csv") }
	for _, text := range []string{"U3,c@contoso.test\nbob@partner.test,b", "\ufeffSlack;Pool\r\n\"Carol\";\"sip:C@contoso.test\"\r\n\r\nu2\tb\r\n"} {
		same(t, said(converttest.Convert(t, slack.With(table(text)), export)), "c: @b")
	}
	const id = "d0000000-0000-4000-8000-000000000001"
	f := converttest.Convert(t, slack.With(table("U3,"+id+"\nU4,dave")), export)
	given := slices.DeleteFunc(f.Users, func(u exportformat.User) bool { return !u.Given })
	if len(given) != 2 || given[0].ID != id || given[1].User != "sip:dave@contoso.test" || given[1].ID != "" || given[1].Enabled || len(f.Former) != 0 {
		t.Errorf("%+v, %+v", given, f.Former)
	}
	for text, want := range map[string]string{"U3,c\nU8,x": "line 2: 0 users", "ann@contoso.test,a": "line 1: 2 users", "U3": "line 1: write",
		"slack,pool\n": "has no addresses", "U3,c\ncarol,d": "an earlier line"} {
		if _, err := converttest.Try(t, slack.With(table(text)), export); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestWhoSeesWhat(t *testing.T) {
	f := files{"users.json": users,
		"channels.json": `[{"id":"C1","name":"general","creator":"U1","members":["U1","U4","U6","U9"],"topic":{"value":"R&amp;D <#G1|merger>"},"purpose":{"value":"All"}},
			{"id":"C2","name":"old","is_archived":true,"creator":"U2","members":["U1"]}, {"id":"C3","name":"client","members":["U1","U5"]},
			{"id":"C4","name":"hr","is_private":true,"members":["U2"]}, {"id":"C5","name":"twin","members":["U1"]}]`,
		"groups.json": `[{"id":"G1","name":"merger","creator":"U2","members":["U1","U2"]}, {"id":"G2","name":"twin","members":["U2"]}]`,
		"mpims.json":  `[{"id":"G3","name":"mpdm-ann--bob--carol-1","creator":"U1","members":["U3","U1","U2"]}]`,
		"dms.json":    `[{"id":"D1","created":1,"members":["U1","U4"]}, {"id":"D2","members":["U1","U2"]}]`,

		"general/2024-03-01.json": hello, "merger/2024-03-01.json": hello, "twin/2024-03-01.json": hello, "D1/2024-03-01.json": hello,
		"mpdm-ann--bob--carol-1/2024-03-01.json": hello, "stray/2024-03-01.json": hello, "canvases.json": "[]",
	}.converted(t)
	got := rooms(f)
	for i := range got {
		if strings.HasPrefix(got[i], "twin (") {
			got[i] = "twin (id" + got[i][strings.Index(got[i], ")"):]
		}
	}
	same(t, got,
		"Direct: ann, bob, carol: secret normal in Slack, members ann bob@partner.test carol.u3, managers , 1",
		"Direct: ann, dave: secret normal in Slack, members ann, managers , 1",
		"Slack admits ann bob@partner.test carol.u3",
		"Slack with guests admits ann bob@partner.test carol.u3 gus@guest.test",
		"client: secret normal in Slack with guests, members ann gus@guest.test, managers , 0",
		"general: open normal in Slack, members ann, managers ann, 1",
		"hr: secret normal in Slack, members bob@partner.test, managers , 0",
		"merger: secret normal in Slack, members ann bob@partner.test, managers bob@partner.test, 1",
		"old: open archived in Slack, members ann, managers , 0",
		"stray: secret normal in Slack, members , managers , 1",
		"twin (id): secret normal in Slack, members bob@partner.test, managers , 1",
		"twin: open normal in Slack, members ann, managers , 0")
	r := f.Rooms[slices.IndexFunc(f.Rooms, func(r exportformat.Room) bool { return r.Name == "general" })]
	same(t, []string{*r.Topic, r.Description}, "R&D #G1", "All")
	counts(t, f, map[string]int{"it is direct": 1, "no list has": 1, "has guests": 1, "is a bot": 1})
	f.WantTotals(t, map[string][2]int{"account": {6, 1}, "room": {10, 1}, "role": {13, 6}, "message": {6, 0},
		"file of the export": {11, 1}})

	other := general().with(files{"users.json": strings.ReplaceAll(users, "T1", "T2")}).converted(t)
	if other.Categories[0].ID == r.Category {
		t.Error("two workspaces have one category, so the people of one would see the channels of the other")
	}
}

func TestEnterpriseGrid(t *testing.T) {
	same(t, rooms(files{"org_users.json": users, "channels.json": `[{"id":"C1","name":"both","members":["U1","U2"]}]`, "both/2024-03-01.json": hello,
		"teams/law/users.json": `[{"id":"U1","team_id":"T2"}]`, "teams/law/channels.json": `[{"id":"C2","name":"cases","members":["U1"]}]`,
		"teams/law/cases/2024-03-01.json": hello}.converted(t)),
		"Slack admits ann bob@partner.test carol.u3",
		"Slack law admits ann",
		"both: secret normal in Slack, members ann bob@partner.test, managers , 1",
		"cases: open normal in Slack law, members ann, managers , 1")
}

func TestContent(t *testing.T) {
	f := general(
		`{"user":"U1","ts":"1709283600.000100","thread_ts":"1709283600.000100","text":"<#C1> <#G1|merger> <https://example.com|plan> :tada:",
		  "reactions":[{"name":"eyes","users":["U2"],"count":3},{"name":"+1","users":["U2"]}],
		  "blocks":[{"type":"rich_text","elements":[{"type":"rich_text_section","elements":[
		  {"type":"text","text":"plan"}]}]}],
		  "attachments":[{"from_url":"https://example.com","title":"a preview"}]}`,
		`{"user":"U1","ts":1709283600.0002,"thread_ts":"1709283600.000100","subtype":"thread_broadcast","text":"a reply","edited":{"ts":"1709283700.000000"}}`,
		`{"user":"U1","ts":"1709283601.000000","subtype":"channel_join","text":"<@U1> has joined the channel"}`,
		`{"user":"USLACKBOT","ts":"1709283602.000000","subtype":"tombstone","text":"This message was deleted."}`,
		`{"user":"U1","ts":"1709283603.000000","subtype":"of_next_year","text":"kept"}`,
		`{"user":"U1","ts":"1709283604.000000","text":null}`,
		`{"user":"U6","ts":"1709283605.000000","text":"","attachments":[{"pretext":"Build","title":"A &amp; B","title_link":"https://ci.test/1","fallback":"no",
		  "fields":[{"title":"Took","value":12}],"image_url":"https://files.test/a.png?t=xoxe-1-2"},{"fallback":"only this"}]}`,
		`{"user":"U6","ts":"1709283606.000000","text":"Alert","blocks":[{"type":"header","text":{"type":"plain_text","text":"Alert"}},{"type":"divider"},
		  {"type":"section","text":{"type":"mrkdwn","text":"for <@U1>"},"fields":[{"type":"mrkdwn","text":"a"},{"type":"mrkdwn","text":"b"}],
		   "accessory":{"type":"button","text":{"type":"plain_text","text":"Open"},"url":"https://ci.test/2"}},
		  {"type":"table","rows":[[{"type":"raw_text","text":"x"},{"type":"raw_text","text":"<y>"}]]}]}`,
		`{"user":"U1","ts":"1709283607.000000","blocks":[{"type":"rich_text","elements":[{"type":"rich_text_section","elements":[
		  {"type":"text","text":"<@U2> is not "},{"type":"user","user_id":"U2"},{"type":"emoji","name":"tada"}]}]}]}`,
		`{"user":"U1","ts":"1709283608.000000","text":"look","attachments":[{"is_share":true,"from_url":"https://x.test","author_name":"Bob","text":"one\ntwo"}]}`,
	).converted(t)
	same(t, said(f), "ann: #general #G1 [plan](https://example.com) 🎉", "ann: a reply", "ann: kept",
		"deploy.u6: Build\n**[A & B](https://ci.test/1)**\nTook: 12\nhttps://files.test/a.png\nonly this",
		"deploy.u6: **Alert**\nfor @ann\na\nb\n[Open](https://ci.test/2)\nx | <y>",
		"ann: <@U2> is not @bob@partner.test🎉", "ann: look\n> Bob\n> one\n> two")
	m := f.Messages[0]
	want := []exportformat.Link{{Kind: event.LinkRoom, URI: "ma-chan://contoso.test/" + string(m.Room), Name: "#general"},
		{Kind: event.LinkURL, URI: "https://example.com", Name: "https://example.com"}}
	if m.MessageID != 1709283600000100 || !strings.HasPrefix(m.PostedAt, "2024-03-01T09:00:00.0001") || !slices.Equal(m.Links, want) {
		t.Errorf("%+v", m)
	}
	counts(t, f, map[string]int{"does not say who": 2, "preview": 1, "only its last text": 1, "notice": 1, "of a thread was deleted": 1, "no text": 1})
}

func TestCodeInPieces(t *testing.T) {
	code := func(text string) string { return fmt.Sprintf(`{"type":"text","text":%q,"style":{"code":true}}`, text) }
	f := general(`{"user":"U1","ts":"1709283600.000001","blocks":[{"type":"rich_text","elements":[
		{"type":"rich_text_section","elements":[` + code("with f(\n") + "," + code("  a\n)") + "," + code(" as ") +
		`,{"type":"link","url":"http://g.info","text":"g.info","style":{"code":true}},
		{"type":"text","text":"\nor "},` + code("x") + `]}]}]}`).converted(t)
	same(t, said(f), "ann: ```\nwith f(\n  a\n) as g.info\n```\nor `x`")
}

func TestThreadsReactionsAndPins(t *testing.T) {
	f := general(
		`{"user":"U1","ts":"1709283600.000100","thread_ts":"1709283600.000100","text":"edited","pinned_to":["C1"],"reactions":[
		  {"name":"+1::skin-tone-4","users":["U1","U2"],"count":2},{"name":"partyparrot","users":["U2"],"count":1},{"name":"flag-de","users":["U2"],"count":1}]}`,
		`{"subtype":"message_changed","user":"U1","ts":"1709283700.000000","original_ts":"1709283600.000100","text":"edited","previous":{"text":"asked"}}`,
		`{"user":"U2","ts":"1709283601.000000","thread_ts":"1709283600.000100","text":"answered","pinned_to":["C9"]}`,
		`{"user":"U2","ts":"1709283602.000000","thread_ts":"1609459200.000001","text":"to one before the export"}`,
	).with(files{"channels.json": `[{"id":"C1","name":"general","pins":[{"id":"1709283602.000000","type":"C"},{"id":"F1","type":"F"}]}]`}).converted(t)
	var got []string
	for _, m := range f.Messages {
		line := fmt.Sprint(m.Text, " ", m.Pinned)
		if m.ReplyTo != 0 {
			line += fmt.Sprint(" answers ", m.ReplyTo, " of ", m.ReplyPostedAt[:10])
		}
		for _, r := range m.Reactions {
			line += " " + r.Emoji + " " + short(r.By...)
		}
		got = append(got, line)
	}
	same(t, got, "asked true 👍🏽 ann bob@partner.test 🇩🇪 bob@partner.test", "answered false answers 1709283600000100 of 2024-03-01",
		"to one before the export true answers 1609459200000001 of 2021-01-01", "edited false")
	counts(t, f, map[string]int{"picture of the workspace": 1})
}

func TestFiles(t *testing.T) {
	f := general(
		`{"user":"U1","ts":"1709283600.000001","text":"","files":[{"id":"F1","name":"Plan: 2.txt","size":4},{"id":"F2","name":"b.txt","size":999}]}`,
		`{"user":"U1","ts":"1709283600.000002","text":"see","files":[{"id":"F3","name":"c.pdf","permalink":"https://x.test/F3","url_private":"https://x.test/c?t=xoxe-1"},
		  {"id":"F4","mode":"tombstone"},{"id":"F5","title":"Sheet","is_external":true,"url_private":"https://docs.test/5"},{"id":"../users.json"}]}`,
		`{"user":"U1","ts":"1709283600.000003","subtype":"file_share","text":"uploaded <https://x.test/F6/d?t=xoxe-1|d>","file":{"id":"F6","name":"d"}}`,
	).with(files{"__uploads/F1/Plan_ 2.txt": "plan", "general/attachments/F2-b.txt": "<html>", "__uploads/F8/channels.json": "nobody's",
		"merger/2024-03-01.json": `[{"user":"U1","ts":"1709283600.000004","text":"again","files":[{"id":"F1","name":"p.txt"}]}]`}).converted(t)
	var got []string
	for _, m := range f.Messages {
		line := m.Text
		for _, file := range f.Files {
			if i := slices.IndexFunc(m.Links, func(l exportformat.Link) bool { return strings.Contains(l.URI, string(file.ID)) }); i >= 0 && file.Room == m.Room {
				got = append(got, m.Links[i].Name+" has "+string(file.Content))
			}
		}
		got = append(got, line)
	}
	slices.Sort(got)
	same(t, got, "", "Plan_ 2.txt has plan", "again", "b.txt has <html>", "p.txt has plan",
		"see\n[File: [c.pdf](https://x.test/F3)]\n[File: F4]\n[File: [Sheet](https://docs.test/5)]\n"+
			"[File: ../users.json]", "uploaded [d](https://x.test/F6/d)")
	counts(t, f, map[string]int{"does not have its content": 3, "deleted in Slack": 1, "outside of Slack": 1,
		"another size": 1, "file of the export": 1})
	if !slices.ContainsFunc(f.Messages, func(m exportformat.Message) bool {
		return len(m.Links) == 2 && m.Links[0].URI == "https://x.test/F3"
	}) {
		t.Errorf("the files that are only named have no links: %+v", f.Messages)
	}
}

// histories returns the texts of each message, oldest first, and checks that each version replaces the one before it.
func histories(t *testing.T, f *converttest.File) (all []string) {
	t.Helper()
	place, newest := map[uint64]int{}, map[uint64]exportformat.Message{}
	for _, m := range f.Messages {
		x := m.Replaces
		if x == nil {
			place[m.MessageID], newest[m.MessageID], all = len(all), m, append(all, m.Text)
			continue
		}
		first := x.First
		if first == 0 {
			first = x.MessageID
		}
		if was := newest[first]; was.MessageID != x.MessageID || was.PostedAt != x.PostedAt || was.Author != m.Author || was.PostedAt > m.PostedAt || x.Withdrawn != (m.Text == "") {
			t.Fatalf("%+v %+v follows %+v", m, x, was)
		}
		newest[first] = m
		all[place[first]] += " > " + m.Text
	}
	return all
}

func TestEdits(t *testing.T) {
	f := general(
		`{"user":"U1","ts":"1709283600.000001","text":"a3","edited":{"ts":"1709370000.000000"},"files":[{"id":"F1","name":"f"}]}`,
		`{"subtype":"message_changed","user":"U1","editor_id":"U1","ts":"1709283600.000000","original_ts":"1709283600.000001","text":"a2","previous":{"text":"a1"}}`,
		`{"subtype":"message_deleted","user":"U1","deleted_by":"U2","ts":"1709283700.000000","text":"","original":{"user":"U1","ts":"1709283600.000002","text":"b1"}}`,
		`{"subtype":"message_changed","ts":"1709283700.000000","message":{"user":"U1","ts":"1709283600.000003","text":"c2"},"previous_message":{"user":"U1","text":"c1"}}`,
		`{"user":"U1","ts":"1709283600.000004","text":"d1"}`,
		`{"subtype":"message_changed","user":"U1","ts":"1709283700.000000","original_ts":"1709283600.000004","text":"d1","previous":{"text":"d1"}}`,
		`{"user":"U1","ts":"1709283600.000005","text":"e3","edited":{"ts":"1719283700.000000"}}`,
		`{"subtype":"message_changed","user":"U1","ts":"1709283700.000000","original_ts":"1709283600.000005","text":"e2","previous":{"text":"e1"}}`,
		`{"user":"U1","ts":"1709283600.000006","text":"f1"}`,
		`{"subtype":"message_deleted","user":"U1","ts":"1709283700.000000","deleted_ts":"1709283600.000006"}`,
	).with(files{"general/2024-03-02.json": `[
		{"subtype":"message_changed","user":"U1","ts":"1709370000.000000","original_ts":"1709283600.000001","text":"a3","previous":{"text":"a2"}}]`}).converted(t)
	same(t, histories(t, f), "a1 > a2 > a3\n[File: f]", "b1 > ", "c1 > c2", "d1", "e1 > e2 > e3", "f1 > ")
	counts(t, f, map[string]int{"somebody else": 1, "at most a preview": 1, "have it too": 0})
}

func TestEditsOfCards(t *testing.T) {
	version := func(n int, text, attachment string) string {
		return fmt.Sprintf(`{"user":"U1","ts":"1709283600.00000%d","text":%q,"attachments":[%s]}`, n, text, attachment)
	}
	edit := func(second int, before, after string) string {
		return fmt.Sprintf(`{"subtype":"message_changed","ts":"170928370%d.000000","previous_message":%s,"message":%s}`,
			second, before, after)
	}
	const buy, sell, preview = `{"text":"buy"}`, `{"text":"sell"}`, `{"from_url":"https://x.test","text":"page"}`
	f := general(
		version(1, "a", sell), edit(1, version(1, "a", buy), version(1, "a", sell)),
		version(2, "b2", ""), edit(1, version(2, "b1", ""), version(2, "b2", "")),
		version(3, "c", preview), edit(2, version(3, "c", ""), version(3, "c", preview)),
		version(4, "d", buy), edit(3, version(4, "d", ""), version(4, "d", buy)),
		edit(4, version(5, "e", buy), version(5, "e", sell)),
		`{"subtype":"message_deleted","ts":"1709283705.000000","previous_message":`+version(5, "e", sell)+`}`,
	).converted(t)
	same(t, histories(t, f), "a\nbuy > a\nsell", "b1 > b2", "c", "d > d\nbuy", "e\nsell > ")
	counts(t, f, map[string]int{"at most a preview": 1, "message: it is from an edit of only blocks": 1})
	b2 := slices.IndexFunc(f.Messages, func(m exportformat.Message) bool { return m.Text == "b2" })
	if id := f.Messages[b2].MessageID; id != 1<<52+1709283701_000000 {
		t.Errorf("the correction has the id %d, and not that of version 0.3", id)
	}
}

// An edit of a card that is left out excuses its own words, and not those of the current message.
func TestEditOfCardExcusesOnlyItself(t *testing.T) {
	version := func(text, card string) string {
		return fmt.Sprintf(`{"user":"U1","ts":"1709283600.000001","text":%q,"attachments":[{"text":%q}]}`, text, card)
	}
	edit := func(second int, before, after string) string {
		return fmt.Sprintf(`{"subtype":"message_changed","ts":"170928370%d.000000","previous_message":%s,"message":%s}`,
			second, before, after)
	}
	current := version("b", "sell")
	edits := edit(1, version("a", "buy"), version("b", "buy")) + "," +
		edit(2, version("b", "buy"), version("b", "hold")) + "," + edit(3, version("b", "hold"), current)
	same(t, histories(t, general(current, edits).converted(t)), "a\nbuy > b\nsell")

	deletion := `{"subtype":"message_deleted","ts":"1709283705.000000","previous_message":` + current + `}`
	same(t, histories(t, general(current, edits, deletion).converted(t)), "a\nbuy > b\nbuy > ")

	withUnknownField := `{"postscript":"at noon",` + current[1:]
	result := converttest.Convert(t, slack.Read, general(withUnknownField, edits).unpacked(t))
	if len(result.Missing) != 1 || result.Missing[0].N != 2 {
		t.Errorf("missing: %+v, want the two words of the postscript", result.Missing)
	}
}

// A deletion that has neither the text nor the author takes both from the message's own entry.
func TestBareDeletion(t *testing.T) {
	const entry = `{"user":"U1","ts":"1709283600.000001","text":"buy"}`
	const deletion = `{"subtype":"message_deleted","ts":"1709283700.000000","deleted_ts":"1709283600.000001"}`
	same(t, said(general(entry, deletion).converted(t)), "ann: buy", "ann: ")
	same(t, said(general(deletion, entry).converted(t)), "ann: buy", "ann: ")
	same(t, said(general(deletion).converted(t)), "slack.unknown: [no text]", "slack.unknown: ")
}

// In whatever order the files have entries and records, each text comes in once, and the last one is what users see.
func TestEditsInAnyOrder(t *testing.T) {
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 0))
		var entries, want []string
		for i := range 30 {
			ts, at, texts := fmt.Sprintf("1709283600.%06d", i), 1709283600, []string{fmt.Sprint(i)}
			record := func(subtype, text string) {
				at += 1 + random.IntN(2)
				entries = append(entries, fmt.Sprintf(`{"subtype":%q,"user":"U1","ts":"%d.000000","original_ts":%q,"text":%q,"previous":{"text":%q}}`,
					subtype, at, ts, text, texts[len(texts)-1]))
				texts = append(texts, text)
			}
			for range random.IntN(4) {
				record("message_changed", texts[len(texts)-1]+"+")
			}
			if fate := random.IntN(4); fate == 0 {
				record("message_deleted", "")
			} else if fate > 1 || len(texts) == 1 {
				entries = append(entries, fmt.Sprintf(`{"user":"U1","ts":%q,"text":%q}`, ts, texts[len(texts)-1]))
			}
			want = append(want, strings.Join(texts, " > "))
		}
		random.Shuffle(len(entries), func(i, j int) { entries[i], entries[j] = entries[j], entries[i] })
		if same(t, histories(t, general(entries...).converted(t)), want...); t.Failed() {
			t.Fatalf("seed %d", seed)
		}
	}
}

// No day's file makes a conversion write a message that a pool refuses, or lose count.
func FuzzDay(f *testing.F) {
	f.Add(hello)
	f.Add(`[{"subtype":"message_deleted","ts":"2.0","original":{"ts":"1.0","text":"<@U1>"}},{"ts":"1.0","username":"x","blocks":[{"rows":[[1]]}],"attachments":[{"text":1}]}]`)
	f.Fuzz(func(t *testing.T, day string) {
		dir := general().with(files{"general/2024-03-01.json": day}).unpacked(t)
		if _, err := converttest.Try(t, slack.Read, dir); err != nil {
			if !strings.HasPrefix(err.Error(), "general/2024-03-01.json") {
				t.Fatal(err)
			}
			return
		}
		var last uint64
		for _, m := range converttest.Convert(t, slack.Read, dir).Messages {
			x := cmp.Or(m.Replaces, &exportformat.Replaced{})
			if m.MessageID <= last || x.MessageID >= m.MessageID || x.Withdrawn != (m.Text == "") {
				t.Fatalf("%+v, which replaces %+v", m, x)
			}
			last = m.MessageID
		}
	})
}

func TestNumbersStayAsWritten(t *testing.T) {
	f := general(`{"user":"U1","ts":"1709283600.000100","blocks":[{"type":"raw_number","value":100.00}],
		"attachments":[{"fields":[{"title":"trade","value":9007199254740993},{"title":"px","value":1.10}]}]}`,
	).converted(t)
	same(t, said(f), "ann: 100.00\ntrade: 9007199254740993\npx: 1.10")
}
