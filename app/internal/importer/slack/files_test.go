package slack_test

import (
	"strings"
	"testing"

	"parley/app/internal/importer/convert/converttest"
	"parley/app/internal/importer/slack"
)

// attached returns the name and the content of each file that a message has.
func attached(f *converttest.File) (all []string) {
	for _, m := range f.Messages {
		for _, link := range m.Links {
			for _, file := range f.Files {
				if file.Room == m.Room && strings.Contains(link.URI, string(file.ID)) {
					all = append(all, link.Name+" has "+string(file.Content))
				}
			}
		}
	}
	return all
}

func TestWhereExportersPutFiles(t *testing.T) {
	export := general(`{"user":"U1","ts":"1709283600.000001","files":[{"id":"F0123ABCD","name":"a.txt","size":4}]}`)
	for _, place := range []string{"__uploads/F0123ABCD/a.txt", "__uploads/F0123ABCD/2024-03-01.json",
		"attachments/F0123ABCD-a.txt", "general/attachments/F0123ABCD-a.txt", "files/C1/F0123ABCD.txt",
		"files/F0123ABCD/a.txt", "F0123ABCD/a.txt", "F0123ABCD_a.txt", "downloads/a_F0123ABCD.txt",
		"files/F0123ABCD/2024-03-01.json", "F0123ABCD/2024-03-01.json", "files/F0123ABCD/channels.json",
		"downloads/2024-03-01_F0123ABCD.json", "general/files/a.txt", "../beside/F0123ABCD-a.txt"} {
		inFolder := export.with(files{place: "plan"}).mapped(func(name string) string { return "export/" + name },
			strings.Clone)
		f := inFolder.converted(t)
		if same(t, attached(f), "a.txt has plan"); len(f.LeftOut) != 1 { // two deactivated users
			t.Errorf("%s: %v", place, f.LeftOut)
		}
	}
	for _, place := range []string{"merger/a.txt", "a.txt", "__uploads/F0999ZZZZ/F0123ABCD.txt",
		"attachments/F0999ZZZZ-F0123ABCD-a.txt", "general/b.txt"} {
		source := export.with(files{place: "plan"}).unpacked(t) // the independent count may suspect that it is the file
		if got := attached(converttest.Convert(t, slack.Read, source)); got != nil {
			t.Errorf("%s may be another file: %q", place, got)
		}
	}
	notes := export.with(files{"notes on F0123ABCD.txt": "of another size"}).unpacked(t)
	same(t, attached(converttest.Convert(t, slack.Read, notes)))
	f := export.with(files{"attachments/F0123ABCD-a.txt": "<html>", "files/F0123ABCD.txt": "plan"}).converted(t)
	same(t, attached(f), "a.txt has plan")
	counts(t, f, map[string]int{"another file with that id": 1})
}

// slack-advanced-exporter writes a file into the zip again for each message that has it.
func TestUploadTwiceInZip(t *testing.T) {
	export := general(`{"user":"U1","ts":"1709283600.000001","files":[{"id":"F1","name":"a.txt"}]}`).
		with(files{"__uploads/F1/a.txt": "plan", "./__uploads/F1/a.txt": "plan"})
	f := converttest.Convert(t, slack.Read, saved(t, export.zipped(t, nil)))
	same(t, attached(f), "a.txt has plan")
	counts(t, f, map[string]int{"another file with that id": 1})
}

func TestChannelNamedAttachments(t *testing.T) {
	f := files{"users.json": users, "channels.json": "[]", "teams/a/users.json": users,
		"teams/a/channels.json": `[{"id":"C1","name":"attachments"}]`, "teams/a/attachments/2024-03-01.json": hello,
	}.converted(t)
	same(t, said(f), "ann: hello")
}

func TestChannelNamedLikeAFile(t *testing.T) {
	export := files{"users.json": users, "channels.json": `[{"id":"C1","name":"FINANCIALS"}]`,
		"FINANCIALS/2024-03-01.json": hello}
	below := func(folder string) files {
		return export.mapped(func(name string) string { return folder + name }, strings.Clone)
	}
	for name, layout := range map[string]files{
		"at the top":          export,
		"in a folder":         below("export/"),
		"in a Grid workspace": below("teams/desk/").with(files{"channels.json": "[]", "org_users.json": users}),
		"beside a shared day": files{"F0123ABCD/2024-03-02.json": "not JSON"}.with(export),
	} {
		f := layout.converted(t)
		same(t, said(f), "ann: hello")
		if words := f.Contents.Words; words.Source != 1 || words.Present != 1 {
			t.Errorf("%s: the proof counts the words %+v, want one that is present", name, words)
		}
	}
}

func TestForwardedMessages(t *testing.T) {
	const link = `"from_url":"https://x.test/p1","author_name":"Bob"`
	f := general(
		`{"user":"U1","ts":"1709283600.000001","text":"look","attachments":[{`+link+`,"is_share":true,"text":"terms",
		  "files":[{"id":"F1","name":"a.txt"},{"id":"F2","name":"b.pdf"}]}]}`,
		`{"user":"U1","ts":"1709283600.000002","text":"public","attachments":[{`+link+`,"is_msg_unfurl":true,
		  "channel_id":"C1","text":"kept"}]}`,
		`{"user":"U1","ts":"1709283600.000003","text":"private","attachments":[{`+link+`,"is_msg_unfurl":true,
		  "channel_id":"G1","text":"secret","files":[{"id":"F3","name":"c.txt"}]}]}`,
	).with(files{"__uploads/F1/a.txt": "plan", "__uploads/F3/c.txt": "secret"}).converted(t)
	same(t, said(f), "ann: look\n> Bob\n> terms\n[File: b.pdf]", "ann: public\n> Bob\n> kept", "ann: private")
	same(t, attached(f), "a.txt has plan")
	counts(t, f, map[string]int{"no right to read": 1, "file: it is in a preview": 1, "no converted message has": 1})
}

func TestMails(t *testing.T) {
	f := general(`{"user":"U1","ts":"1709283600.000001","text":"","files":[{"id":"F1","mode":"email","name":"Offer",
		"title":"Offer","subject":"Offer","from":[{"name":"Pia","address":"pia@x.test"}],"to":[{"address":"d@x.test"}],
		"cc":[],"headers":{"date":"1 Mar 2024"},"plain_text":"We can do 81 &amp; more\r\nuntil noon :tada:",
		"attachments":[{"filename":"terms.txt","size":5},{"filename":"lost.pdf"}]}]}`,
	).with(files{"__uploads/F1/terms.txt": "terms"}).converted(t)
	same(t, said(f), "ann: [File: Offer]\nFrom: Pia <pia@x.test>\nTo: d@x.test\nDate: 1 Mar 2024\nSubject: Offer\n"+
		"We can do 81 &amp; more\nuntil noon :tada:\n[File: lost.pdf]")
	same(t, attached(f), "terms.txt has terms")
	counts(t, f, map[string]int{"it is a mail whose original": 1, "does not have its content": 1})
}

func TestWordsOfFiles(t *testing.T) {
	f := general(
		`{"user":"U1","ts":"1709283600.000001","files":[{"id":"F1","name":"q_1.txt","title":"Q 1"},
		  {"id":"F2","name":"b.txt","title":"Our limit"}]}`,
		`{"user":"U1","ts":"1709283600.000002","files":[{"id":"F3","name":"c.sql","mode":"snippet",
		  "preview":"a <*b*> &amp;\n  c"}]}`,
	).with(files{"__uploads/F1/a": "a", "__uploads/F2/b": "b"}).converted(t)
	same(t, said(f), "ann: Our limit", "ann: [File: c.sql]\n```\na <*b*> &amp;\n  c\n```")
}

// The independent count must raise no alarm about any of these.
func TestClipsCallsAndHuddles(t *testing.T) {
	for entry, want := range map[string]string{
		`"files":[{"id":"F1","name":"a.m4a","mimetype":"audio/mp4; codecs=mp4a",
		  "transcription":{"status":"complete","preview":{"content":"we buy"}}}]`: "[File: a.m4a]\nTranscript: we buy",
		`"subtype":"huddle_thread","text":"began","room":{"id":"R1","name":"Weekly sync"}`: "began\nWeekly sync",
		`"subtype":"assistant_app_thread","text":"new","assistant_app_thread":{"title":"Our limits",
		  "title_blocks":[{"type":"plain_text","text":"Our limits"}]}`: "new\nOur limits",
		`"blocks":[{"type":"rich_text","elements":[{"type":"rich_text_section","elements":[
		  {"type":"date","timestamp":1709283600,"format":"{date_short} at {time}","fallback":"1 May"}]}]}]`: "1 May",
		`"blocks":[{"type":"call","call":{"v1":{"name":"Zoom meeting","display_id":"123 456",
		  "join_url":"https://z.test/1","all_participants":[{"display_name":"Pia Partner"}]}}}]`: "[Zoom meeting]" +
			"(https://z.test/1)",
	} {
		same(t, said(general(`{"user":"U1","ts":"1709283600.000001",`+entry+`}`).converted(t)), "ann: "+want)
	}
}

func TestWhatIsNotUnderstoodIsNamed(t *testing.T) {
	f := general(
		`{"user":"U1","ts":"1709283600.000001","subtype":"channel_vote","text":"yes"}`,
		`{"user":"U1","ts":"1709283600.000002","blocks":[{"type":"hologram","text":"buy"},{"type":"divider"}]}`,
		`{"user":"U1","ts":"1709283600.000003","is_ephemeral":true,"text":"only for you","files":[{"id":"F1"}]}`,
		`{"user":"U1","ts":"1709283600.000004","subtype":"group_join","reactions":[{"name":"wave","count":2}]}`,
		`{"user":"U1","ts":"1709283600.000005","files":[{"id":"F2","mode":"hidden_by_limit"}]}`,
	).with(files{"general/March.json": hello, "canvases.json": "[]", "__avatars/U1/a.png": ""}).converted(t)
	same(t, said(f), "ann: yes", "ann: buy", "ann: [File: F2]")
	counts(t, f, map[string]int{`subtype "channel_vote"`: 1, `type "hologram"`: 1, "like a divider": 1,
		"one user only": 1, "file: its message is left out": 1, "reaction: its message is left out": 2,
		"workspace's plan": 1, "not understood": 1, "lists canvases": 1, "picture of a user": 1})
}
