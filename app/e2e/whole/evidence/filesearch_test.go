package evidence

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/log/event"
	"parley/sipfront/siptest"
	"parley/webfront/browser"
)

// uploadText stores a file of Alice, and returns its id and the file as a post has it.
func (r *textRoom) uploadText(name, content string) (id, inPost string) {
	stored := r.asAlice("POST %s/files/%s?name=%s&size=%d %s", r.path, rand.Text(), name, len(content), content)
	id = string(pooltest.Decode[browser.Upload](r.t, stored).File.ID)
	return id, fmt.Sprintf(`{"id":%q,"name":%q}`, id, name)
}

// fileWords returns which of the words of TestSearchesFindTheContentsOfFiles a text has.
func fileWords(text string) string {
	all := []string{"posted", "replaced", "hidden", "removed", "unposted"}
	return strings.Join(slices.DeleteFunc(all, func(w string) bool { return !strings.Contains(text, "zq"+w) }), " ")
}

func TestSearchesFindTheContentsOfFiles(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	ids, messages := map[string]string{}, map[string]uint64{}
	for _, fate := range []string{"posted", "replaced", "hidden", "removed", "unposted"} {
		var inPost string
		ids[fate], inPost = r.uploadText("note.txt", "A kick-back for\n<b>falcon</b> zq"+fate)
		if fate != "unposted" {
			messages[fate] = r.post(r.alice, "see the note", inPost)
		}
	}
	_, unreadable := r.uploadText("old.doc", "\x00\x01\x02\x03 falcon \x00\x00")
	r.post(r.alice, "an old one", unreadable)
	const search = "GET /messages/page?file_contents=true&filter=%s"
	pooltest.Until(t, "the reading of the files", func() bool {
		return r.officer.Must(search, "nowhere").Header.Get("Parley-File-Outcomes") == "other_type=1&read=5"
	})
	r.asAlice(`PUT %s/posts/%d {"key":"edit","text":"no file","files":[]}`, r.path, messages["replaced"])
	r.officer.Must(`POST %s/messages/remove {"id":%d,"hide":true}`, r.path, messages["hidden"])
	r.officer.Must(`POST %s/messages/remove {"id":%d,"remove":true}`, r.path, messages["removed"])
	r.pool.AwaitProjections()

	t.Run("officers", func(t *testing.T) {
		const kept, all = "posted replaced hidden", "posted replaced hidden unposted"
		for query, want := range map[string]string{
			"filter=falcon": all, "filter=kickback&all_texts=false": kept, "filter=/kick.b[a]ck/": all,
			"filter=kickback+NEAR/5+falcon+NOT+zqhidden":  "posted replaced unposted",
			"filter=falcon&user_uri=bob&with_rooms=false": "",
			"filter=falcon&user_uri=bob":                  all,
			"filter=falcon&room=Lobby":                    "",
		} {
			for _, route := range []string{"/messages", "/messages/page"} {
				if got := r.officer.Must("GET %s?%s", route, query); fileWords(got.Text) != want {
					t.Errorf("%s with %s finds %q, want %q: %s", route, query, fileWords(got.Text), want, got.Text)
				}
				got := r.officer.Must("GET %s?file_contents=false&%s", route, query).Text
				if strings.Contains(got, "note") {
					t.Errorf("%s with %s looks into files although told not to: %s", route, query, got)
				}
			}
		}
		if got := warningsOf(r.officer.Must(search, "falcon")); !strings.Contains(got, "1 file (other type: 1)") {
			t.Errorf("the warnings are %q", got)
		}
		exact := r.pool.MustRun("message", "search", "falcon", "--case-sensitive")
		if !strings.Contains(exact.String(), "which are searched only for words") {
			t.Errorf("a search that cannot look into files does not say so: %v", exact)
		}
		for _, command := range []string{"search falcon", "find --filter falcon", "find --filter falcon --csv"} {
			got := r.pool.Run(strings.Fields("message " + command)...)
			if !strings.Contains(got.Stdout, "A kick-back for <b>falcon</b> zqposted") {
				t.Errorf("%q shows no excerpt: %v", command, got)
			}
		}
	})

	t.Run("users", func(t *testing.T) {
		if got := r.as(r.bob, "GET /messages?file_contents=false&text=falcon").Text; fileWords(got) != "" {
			t.Errorf("a search looks into files against its request: %s", got)
		}
		for _, typed := range []string{"falcon", "alcon"} {
			got := r.as(r.bob, "GET /messages?text=%s", typed)
			found := pooltest.Decode[browser.Found](t, got)
			counted := fmt.Sprint(found.Files, found.UnsearchedFiles) == "map[other_type:1 read:1] 1"
			if fileWords(got.Text) != "posted" || len(found.Hits) != 1 || !counted {
				t.Errorf("%s finds %s", typed, got.Text)
			}
		}
	})

	t.Run("who saw this", func(t *testing.T) {
		r.officer.Must("GET /messages?file_contents=true&filter=zqposted&purpose=stream")
		r.officer.Must(search+"&purpose=page", "zqunposted")
		type reader struct {
			By, Way, Purpose string
			Perhaps          bool
		}
		bob, boss := pooltest.UserAddress("bob"), "admin:boss"
		for _, c := range []struct {
			fate string
			row  reader
			want bool
		}{
			{"posted", reader{bob, "excerpt", "", false}, true}, {"hidden", reader{bob, "excerpt", "", false}, false},
			{"unposted", reader{boss, "excerpt", "page", false}, true},
			{"posted", reader{boss, "excerpt", "page", false}, false},
			{"posted", reader{boss, "excerpt", "stream", false}, true},
			{"hidden", reader{boss, "excerpt", "stream", false}, false},
		} {
			readers := pooltest.Decode[[]reader](t, r.officer.Must("GET %s/readers?file=%s", r.path, ids[c.fate]))
			if slices.Contains(readers, c.row) != c.want {
				t.Errorf("the %s file has the readers %+v; want %+v: %t", c.fate, readers, c.row, c.want)
			}
		}
	})

	t.Run("exports and removals", func(t *testing.T) {
		exported := r.officer.Must("GET /case/zip?filter=zqposted&around=0&format=csv")
		if got := fileWords(pooltest.Decoded(t, exported.Text)); got != "posted" {
			t.Errorf("an export by the word of a file has the files %q", got)
		}
		if got := pooltest.Decoded(t, exported.Text); !strings.Contains(got, "not wholly read, such as scans: 1.") {
			t.Error("the export does not count the unreadable file")
		}
		r.officer.Must("GET /case/zip?filter=zqposted&format=csv&purpose=export")
		type reader struct{ Way, Purpose string }
		readers := pooltest.Decode[[]reader](t, r.officer.Must("GET %s/readers?file=%s", r.path, ids["posted"]))
		if slices.Contains(readers, reader{"excerpt", "export"}) {
			t.Errorf("an export has no excerpts, but the readers are %+v", readers)
		}
		refused := r.officer.Do("GET /case/zip?filter=nowhere&format=csv")
		if refused.OK() || !strings.Contains(refused.Text, "other type: 1") {
			t.Errorf("an export without hits does not name the unreadable file: %v", refused)
		}
		r.officer.Do(`POST %s/messages/remove {"filter":"falcon","remove":true}`, r.path)
		if got := fileWords(r.officer.Must(search, "falcon").Text); !strings.HasPrefix(got, "posted") {
			t.Errorf("a removal by filter has looked into files, and left %q", got)
		}
	})

	// A message in another room links to the file. It finds the file only for those who may download it.
	created := r.officer.Must(`POST /rooms {"name":"Other","category":"Texts","members":{"set":["alice","bob"]}}`)
	other := pooltest.Decode[struct{ ID string }](t, created).ID
	phone := r.pool.Device(r.pool.Nodes[0], siptest.Options{User: "alice"})
	defer phone.Received.Close()
	phone.OpenChat()
	phone.Join(pooltest.RoomURI(other))
	phone.Post(pooltest.RoomURI(other), `<a href="ma-filelink:`+ids["posted"]+`.txt">note.txt</a>`)
	if got := r.as(r.bob, "GET /messages?file_contents=true&text=falcon&room=%s", other); fileWords(got.Text) == "" {
		t.Errorf("the link from another room finds nothing: %s", got.Text)
	}
	for _, route := range []string{"/messages", "/messages/page"} {
		r.officer.Must("GET %s?file_contents=true&filter=falcon&room=Other&purpose=link%s", route, route)
		type reader struct{ Way, Purpose string }
		readers := pooltest.Decode[[]reader](t, r.officer.Must("GET %s/readers", r.path))
		if !slices.Contains(readers, reader{"excerpt", "link" + route}) {
			t.Errorf("%s has shown an excerpt through a link, but the room's readers are %+v", route, readers)
		}
	}
	for _, e := range r.pool.StoredEvents(r.pool.Nodes[0]) {
		if read, ok := e.Event.(*event.AdminRead); ok && read.Scope().Files && read.What == "message.read" {
			t.Errorf("a search is recorded as a read of all files in its scope: %+v", read.Disclosed)
		}
	}
	r.officer.Must(`PATCH %s {"members":{"remove":["bob"]}}`, r.path)
	got := r.as(r.bob, "GET /messages?file_contents=true&text=falcon")
	found := pooltest.Decode[browser.Found](t, got)
	if len(found.Hits) > 0 || fmt.Sprint(found.Files) != "map[unavailable:1]" {
		t.Errorf("somebody who has left the room learns of its files: %s", got.Text)
	}
}

// The record of `message search` lists no hits, so the pool searches again to learn which holds cover it.
func TestHoldKeepsTheWordsOfASearchThatFoundOnlyAFile(t *testing.T) {
	t.Parallel()
	r := newTextRoom(t, 1)
	r.post(r.alice, "see this", r.uploadAndAwaitReading("the falcon invoice"))
	r.officer.Must(`PUT /holds/Matter {"rooms":["Desk"]}`)
	for _, inFiles := range []bool{false, true} {
		r.officer.Must("GET /messages?filter=falcon&file_contents=%t", inFiles)
		var search event.Offset
		pooltest.Until(t, "the record of the search", func() bool {
			for _, e := range r.pool.StoredEvents(r.pool.Nodes[0]) {
				read, ok := e.Event.(*event.AdminRead)
				if ok && read.Scope().Words == "falcon" && read.Scope().InFiles == inFiles {
					search = e.Offset
				}
			}
			return search != 0
		})
		got := r.officer.Do(`POST /searches/erase?reason=private {"offset":%d}`, search)
		if got.OK() == inFiles || strings.Contains(got.Text, "a legal hold covers") != inFiles {
			t.Errorf("with file_contents=%t, the erasure of the search answers %v", inFiles, got)
		}
	}
}
