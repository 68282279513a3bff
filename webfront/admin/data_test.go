package admin_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

// An export file is imported into another pool. Sent again with its key it is the same import; another file with the
// same key is another import.
func TestDataImport(t *testing.T) {
	from := newFixture(t)
	from.talk()
	export := func(f *fixture, query string) string {
		t.Helper()
		w := f.do("GET", "/data/export"+query, "")
		if w.Code != 200 || w.Header().Get("Content-Type") != "application/x-ndjson" {
			t.Fatalf("%d %s", w.Code, w.Body)
		}
		return w.Body.String()
	}
	users, all := export(from, "?level=User"), export(from, "")

	f := newFixture(t)
	f.pool.Advance(time.Hour)
	dry := want[exportformat.Result](f, 200, "POST", "/data/import?what_if=true", all)
	if !dry.DryRun || dry.Events == 0 || f.head() != 2 {
		t.Errorf("%+v; the log is at %d", dry, f.head())
	}
	one := want[exportformat.Result](f, 200, "POST", "/data/import", users, adminapi.KeyHeader, "k")
	if one.Offset != f.head() || one.Events == 0 {
		t.Errorf("%+v", one)
	}
	// This removes an account, so importing again would restore it.
	want[adminapi.Removed](f, 200, "DELETE", "/users/alice", "")
	head := f.head()
	again := want[exportformat.Result](f, 200, "POST", "/data/import", users, adminapi.KeyHeader, "k")
	if f.head() != head {
		t.Errorf("the same import took effect twice: %+v", again)
	}
	f.refused(409, chat.CodeConflict, "POST", "/data/import", all, adminapi.KeyHeader, "k")
	rest := want[exportformat.Result](f, 200, "POST", "/data/import", all, adminapi.KeyHeader, "l")
	if rest.Events == 0 || f.head() == head {
		t.Errorf("another archive was swallowed: %+v", rest)
	}
	r := want[objects.Room](f, 200, "GET", "/rooms/Lobby", "")
	if r.LastMessage == 0 {
		t.Errorf("%+v", r)
	}
	want[exportformat.Result](f, 200, "POST", "/data/import?what_if=true", all, "Content-Type", "multipart/form-data")
	for _, form := range []string{"multipart/form-data; boundary=b", "multipart/form-data"} {
		p := f.refused(400, chat.CodeInvalid, "POST", "/data/import", "--b\r\n\r\n"+all, "Content-Type", form)
		if !strings.Contains(p.Detail, "takes no form") {
			t.Errorf("%s: %+v", form, p)
		}
	}
	for name, b := range map[string]string{"nothing": "", "something else": `{"rows":[]}`, "cut": all[:len(all)/2], "altered": strings.Replace(all, "Lobby", "Hobby", 1)} {
		if p := f.refused(400, chat.CodeInvalid, "POST", "/data/import", b); !strings.Contains(p.Detail, "damaged") {
			t.Errorf("%s: %+v", name, p)
		}
	}
}

// The answer to a long import has begun before its warnings are known, and PowerShell cannot read trailers.
func TestResultOfImportRepeatsTrailers(t *testing.T) {
	f := newFirm(t, "ann")
	f.group("Research", "ann")
	file := strings.NewReader(f.do("GET", "/data/export?level=User", "").Body.String())
	f.members("/groups/Research", "remove", "ann")
	f.group("Banking", "ann")
	f.must("POST", "/walls", `{"name":"deals","between":"Research","and":"Banking"}`)
	r := httptest.NewRequestWithContext(t.Context(), "POST", adminapi.Prefix+"/data/import?overwrite=true", file)
	r.Header.Set("Authorization", "Bearer "+token)
	w := httptest.NewRecorder()
	w.Header().Set("Content-Type", "application/x-ndjson") // as after a line of progress
	f.api.ServeHTTP(w, r)
	var result exportformat.Result
	if err := json.Unmarshal(w.Body.Bytes(), &result); err != nil {
		t.Fatal(err, w.Body)
	}
	trailers := w.Header().Values(http.TrailerPrefix + adminapi.WarningHeader)
	if len(trailers) == 0 || !slices.Equal(result.Warnings, trailers) {
		t.Errorf("the trailers are %q, and the result is %s", trailers, w.Body)
	}
}

// A file is refused if the node has no room for it and for its content.
func TestImportWithoutRoom(t *testing.T) {
	from := newFixture(t)
	from.talk()
	all := from.do("GET", "/data/export", "").Body.String()
	f := newFixture(t)
	f.api.Spool = func() (string, uint64) { return t.TempDir(), uint64(len(all)) }
	if p := f.refused(413, chat.CodeTooLarge, "POST", "/data/import", all); !strings.Contains(p.Detail, "free on the disk") {
		t.Errorf("%+v", p)
	}
}

// An import goes on with the next leader. If it cannot, the error says how far it came, and a repetition completes it.
func TestImportWithoutLeader(t *testing.T) {
	from := newFixture(t)
	from.talk()
	archive := from.do("GET", "/data/export", "").Body.String()
	rows := strings.Count(archive, "\n") - 2 // without header and end
	people := make([]string, 6000)
	for i := range people {
		people[i] = fmt.Sprintf(`{"line":%d,"kind":"user","address":"u%d"}`, i+2, i)
	}
	for what, c := range map[string]struct {
		path, body string
		last       func(chat.Command) bool
		stopped    string
	}{
		"export file": {"/data/import", archive, func(c chat.Command) bool { _, ok := c.(*chat.ImportMessages); return ok },
			fmt.Sprintf("the import stopped after %d of %d rows; ", rows-strings.Count(archive, `"row":"message"`), rows)},
		"directory": {"/directory/import", `{"rows":[` + strings.Join(people, ",") + `]}`,
			func(c chat.Command) bool { d, ok := c.(*chat.ImportDirectory); return ok && len(d.Rows) == 1000 }, "the import stopped after 5000 of 6000 rows; "},
	} {
		t.Run(what, func(t *testing.T) {
			imported := func(f *fixture) {
				t.Helper() // a slow import tells its progress before the result
				if w := f.do("POST", c.path, c.body); w.Code != 200 || strings.Contains(w.Body.String(), `"detail"`) {
					t.Fatalf("%d %s", w.Code, w.Body)
				}
			}
			f := newFixture(t)
			f.pool.Advance(time.Hour)
			failures := map[event.CommandID]int{}
			f.pool.BeforeSubmit = func(r chat.Request) error {
				if failures[r.ID]++; c.last(r.Command) && failures[r.ID] < 3 {
					return chat.Refuse(chat.CodeUnavailable, "nobody leads")
				}
				return nil
			}
			head := f.head()
			imported(f)
			whole := f.head() - head

			f = newFixture(t)
			f.pool.Advance(time.Hour)
			f.pool.BeforeSubmit = func(r chat.Request) error {
				if c.last(r.Command) {
					return chat.Refuse(chat.CodeTooLarge, "no")
				}
				return nil
			}
			if w := f.do("POST", c.path, c.body); !strings.Contains(w.Body.String(), `"detail":"`+c.stopped) {
				t.Errorf("%s, want %q", w.Body, c.stopped)
			}
			f.pool.BeforeSubmit = nil
			imported(f)
			if n := f.head() - head; n != whole {
				t.Errorf("%d events after the repetition, want %d", n, whole)
			}
		})
	}
}

// The same is true of a long removal of messages.
func TestRemovalWithoutLeader(t *testing.T) {
	f := newFixture(t)
	room := f.talk()
	f.pool.Advance(time.Hour)
	r, _ := f.pool.State().Room(room)
	for id := r.LastMessage + 1; id <= chat.MaxRemoved+1; {
		c := &chat.ImportMessages{Room: room, Source: "old.test"}
		for ; len(c.Messages) < chat.MaxImportMessages && id <= chat.MaxRemoved+1; id++ {
			c.Messages = append(c.Messages, chat.ImportedMessage{ID: id, Author: "sip:zoe@old.test", PostedAt: 1, Text: "x"})
		}
		f.pool.Must(t, chat.Origin{By: "admin:root", Trusted: true}, c)
	}
	failures, refusal := 0, chat.Refuse(chat.CodeTooLarge, "no")
	f.pool.BeforeSubmit = func(r chat.Request) error {
		if c, ok := r.Command.(*chat.RemoveMessages); ok && len(c.Messages) == 1 && failures < 3 {
			failures++
			return refusal
		}
		return nil
	}
	const stopped = "the removal stopped after 10000 of 10001 messages; repeat it"
	if w := f.do("POST", "/rooms/Lobby"+rm, `{"all":true,"remove":true}`); !strings.Contains(w.Body.String(), stopped) {
		t.Errorf("%s", w.Body)
	}
	refusal.Code = chat.CodeUnavailable
	out := want[adminapi.MessagesRemoved](f, 200, "POST", "/rooms/Lobby/messages/remove", `{"all":true,"remove":true}`)
	if out.Messages != 1 || failures != 3 {
		t.Errorf("%+v after %d failures", out, failures)
	}
}

// The answer to a long import also names the nodes that have not applied it.
func TestImportsAreConfirmed(t *testing.T) {
	f := newFixture(t, func(o *core.Options) {
		o.Remote = func(ctx context.Context, m adminapi.Member, at event.Offset) (adminapi.NodeStatus, error) {
			return adminapi.NodeStatus{Applied: at - 1}, nil
		}
	})
	f.pool.Nodes = append(f.pool.Nodes, adminapi.Member{ID: "n2", State: adminapi.StateVoter, HTTPS: "x:2"})
	f.town()
	d := want[adminapi.DirectoryImported](f, 200, "POST", "/directory/import",
		`{"rows":[{"line":2,"kind":"user","address":"dave"}]}`)
	if !strings.Contains(d.Unconfirmed, "n2 (still at event") {
		t.Errorf("%+v", d)
	}
	lines := f.do("GET", "/data/export?level=user", "").Body.String()
	if r := want[exportformat.Result](f, 200, "POST", "/data/import", lines); r.Unconfirmed != "" || r.Events != 0 {
		t.Errorf("nothing was changed, and nothing is to be seen elsewhere: %+v", r)
	}
	want[adminapi.Removed](f, 200, "DELETE", "/users/dave", "")
	r := want[exportformat.Result](f, 200, "POST", "/data/import", lines)
	if !strings.Contains(r.Unconfirmed, "n2 (still at event") {
		t.Errorf("%+v", r)
	}
}

// Rows that this package refuses and rows that the rules refuse are reported together.
func TestAllBadRows(t *testing.T) {
	f := newFixture(t)
	f.town()
	p := f.refused(400, chat.CodeInvalid, "POST", "/directory/import", `{"rows":[{"line":2,"kind":"user","address":"dave"},{"line":3,"kind":"user","address":"alice","unit":"OU=Nowhere"},
		{"line":4,"kind":"user","address":"a b"},{"line":9,"kind":"group","name":"g","members":["nobody"],"lenient":false}]}`)
	var lines []uint32
	for _, r := range p.Rows {
		lines = append(lines, r.Line)
	}
	if fmt.Sprint(lines) != "[3 4 9]" || !strings.Contains(p.Detail, "3 of 4 rows are bad, nothing was changed; line 3") {
		t.Errorf("%+v", p)
	}
	d := want[adminapi.DirectoryImported](f, 200, "POST", "/directory/import",
		`{"rows":[{"line":9,"kind":"group","name":"g",`+
			`"members":["nobody@contoso.test","bob@contoso.test"],"lenient":true}]}`)
	if g := want[objects.Group](f, 200, "GET", "/groups/g", ""); d.Changed == 0 || len(g.Members) != 1 {
		t.Errorf("%+v %+v", d, g)
	}
}

// Stories keep their title in the API and in export files.
func TestStoriesKeepTheirTitle(t *testing.T) {
	f := newFixture(t)
	room := f.talk()
	o := chat.Origin{By: "sip:alice@contoso.test", Endpoint: "e1", Node: "n1", Incarnation: 1}
	f.pool.Must(t, o, &chat.Post{Room: room, Text: "long", Story: true, Title: "Tale"})
	var m adminapi.Message
	if err := json.Unmarshal(f.do("GET", "/rooms/Lobby/messages?filter=long", "").Body.Bytes(), &m); err != nil || m.Title != "Tale" {
		t.Errorf("%v %+v", err, m)
	}
	if b := f.do("GET", "/data/export?level=content", "").Body.String(); !strings.Contains(b, `"story":true,"title":"Tale","text":"long"`) {
		t.Errorf("%s", b)
	}
}
