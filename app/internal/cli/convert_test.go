package cli

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/app/internal/importer/convert"
	"parley/app/internal/importer/convert/converttest"
	"parley/app/internal/importer/lync"
	"parley/app/internal/importer/mgc/mgctest"
	"parley/internal/testutil/freeport"
	"parley/webfront/browser/view"
)

// pageUser signs in to the chat page, and returns a function that gets a route.
func pageUser(t *testing.T, node, ca, user, password string) func(route string) (int, []byte) {
	t.Helper()
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(text(t, ca)))
	jar, _ := cookiejar.New(nil)
	c := http.Client{Jar: jar, Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true}}
	read := func(answer *http.Response, err error) (int, []byte) {
		if err != nil {
			t.Fatal(err)
		}
		defer answer.Body.Close()
		b, _ := io.ReadAll(answer.Body)
		return answer.StatusCode, b
	}
	at := "https://" + node + "/chat/v1/"
	if code, b := read(c.Post(at+"session", "application/json", strings.NewReader(fmt.Sprintf(`{"address":%q,"password":%q}`, user, password)))); code >= 300 {
		t.Fatalf("%s signs in: %d %s", user, code, b)
	}
	return func(route string) (int, []byte) { return read(c.Get(at + route)) }
}

// The last year comes in first, and then the nine before it. Users read them with the rights that they had, and the pool's own
// compliance files give the same messages again.
func TestMovingInFromPersistentChat(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a node")
	}
	t.Parallel()
	work := t.TempDir()
	dir := filepath.Join(work, "box")
	b := startBox(t, "--dir", dir, "--nodes", "1", "--base-port", fmt.Sprint(freeport.Program.Ports(t, 10)-10), "--no-chatter")
	defer b.end()
	late := mgctest.Size{Seed: 2, Users: 20, Rooms: 3, Messages: 100, FileEvery: 13, Since: mgctest.End.AddDate(-1, 0, 0)}
	early := late
	early.Since, early.Until = mgctest.Begin, late.Since
	for i, size := range []mgctest.Size{late, early} {
		dump, file := filepath.Join(work, fmt.Sprint("dump", i)), filepath.Join(work, "history.jsonl")
		if err := mgctest.Write(dump, size); err != nil {
			t.Fatal(err)
		}
		var res convert.Result
		out := parley(t, 0, "data", "convert", dump, "--from", "persistent-chat", "--domain", "contoso.test", "--out", file, "--json")
		if err := json.Unmarshal([]byte(out), &res); err != nil || res.Counts["message"] != []int{10, 90}[i] {
			t.Fatalf("%s: %v", out, err)
		}
		parley(t, 0, "--dir", dir, "data", "import", file, "--force")
	}
	password := filepath.Join(work, "password")
	if err := os.WriteFile(password, []byte("a long way from home"), 0o600); err != nil {
		t.Fatal(err)
	}
	as := map[string]func(string) (int, []byte){}
	for _, user := range []string{"user1", "user2", "user10"} {
		parley(t, 0, "--dir", dir, "user", "set", user+"@contoso.test", "--password-file", password)
		as[user] = pageUser(t, b.nodes[0].HTTPS, filepath.Join(dir, "ca.pem"), user, text(t, password))
	}
	history := func(room int) string { return "rooms/" + mgctest.GUID("room", room) + "/history?limit=100" }

	var all []view.Message
	for room := 1; room <= 3; room++ {
		var page struct{ Messages []view.Message }
		if code, body := as["user1"](history(room)); code != http.StatusOK || json.Unmarshal(body, &page) != nil {
			t.Fatalf("room %d: %d %s", room, code, body)
		}
		if !slices.IsSortedFunc(page.Messages, func(a, b view.Message) int { return a.At.Compare(b.At) }) {
			t.Errorf("room %d is not in the order of posting", room)
		}
		all = append(all, page.Messages...)
	}
	slices.SortFunc(all, func(a, b view.Message) int { return a.At.Compare(b.At) })
	if len(all) != 100 || all[97].Title != "Report 97" || len(all[13].Files) != 1 {
		t.Fatalf("user1 reads %d messages: %+v", len(all), all)
	}
	for i, want := range mgctest.Texts {
		if all[i].Text != strings.ReplaceAll(want, "\r\n", "\n") {
			t.Errorf("the text %q is read as %q", want, all[i].Text)
		}
	}
	if code, body := as["user1"]("files/" + string(all[13].Files[0].ID) + "/notes.txt"); string(body) != "content 13" {
		t.Errorf("the file: %d %s", code, body)
	}
	for _, c := range []struct {
		user       string
		room, want int
	}{{"user2", 2, http.StatusOK}, {"user2", 3, http.StatusNotFound}, {"user10", 1, http.StatusNotFound}} { // by a group; private; denied
		if code, body := as[c.user](history(c.room)); code != c.want {
			t.Errorf("%s reads room %d: %d %.200s, want %d", c.user, c.room, code, body, c.want)
		}
	}

	var archived *converttest.File
	until(t, "the compliance files have all messages", func() bool {
		if _, err := converttest.Try(t, lync.Read, filepath.Join(dir, "compliance")); err != nil { // the first file is not there yet
			return false
		}
		archived = converttest.Convert(t, lync.Read, filepath.Join(dir, "compliance"))
		return len(archived.Messages) == len(all)
	})
	for _, m := range archived.Messages {
		if !slices.ContainsFunc(all, func(o view.Message) bool {
			return convert.Time(o.At) == m.PostedAt && o.Text == m.Text && o.Title == m.Title && o.By.Address == m.Author.Address()
		}) {
			t.Errorf("the archive has another message: %+v", m)
		}
	}
}
