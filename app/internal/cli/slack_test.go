package cli

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"parley/internal/testutil/freeport"
	"parley/webfront/browser"
	"parley/webfront/browser/view"
)

// An export of Slack comes into a pool, and users find on the chat page what they saw in Slack, and nothing else.
func TestFromSlack(t *testing.T) {
	t.Parallel()
	export := fstest.MapFS{}
	for name, content := range map[string]string{
		"users.json": `[{"id":"U1","name":"alice","real_name":"Alice","profile":{"email":"alice@contoso.test"}}, {"id":"U2","name":"bob","real_name":"Bob","profile":{}},
			{"id":"U3","name":"pat","deleted":true,"profile":{"real_name":"Patricia","email":"pat@contoso.test"}},
			{"id":"U4","name":"carol","is_restricted":true,"profile":{"email":"carol@contoso.test"}}]`,
		"channels.json": `[{"id":"C1","name":"news","creator":"U1","members":["U1","U3"]}]`,
		"groups.json":   `[{"id":"G1","name":"lobby","members":["U1"]}]`, // the pool has an open room of that name
		"dms.json":      `[{"id":"D1","members":["U2","U4"]}]`,
		"news/2024-03-01.json": `[
			{"user":"U3","ts":"1709283600.000100","text":"<@U2> see <https://example.com|the plan>","files":[{"id":"F1","name":"plan.txt"},{"id":"F2","name":"empty.txt"}]},
			{"user":"U1","ts":"1709283601.000100","text":"on Friday"},
			{"subtype":"bot_message","bot_id":"B1","username":"CI","ts":"1709283603.000100","attachments":[{"text":"passed :tada:"}]}]`,
		"news/2024-03-02.json": `[
			{"subtype":"message_changed","user":"U1","ts":"1709370000.000000","original_ts":"1709283601.000100","text":"on Friday","previous":{"text":"on Monday"}},
			{"subtype":"message_deleted","user":"U1","ts":"1709370000.000000","original_ts":"1709283602.000100","text":"","previous":{"text":"oops"}}]`,
		"lobby/2024-03-01.json":  `[{"user":"U1","ts":"1709283600.000100","text":"private"}]`,
		"D1/2024-03-01.json":     `[{"user":"U2","ts":"1709283600.000100","text":"direct"}]`,
		"__uploads/F1/plan.txt":  "the plan",
		"__uploads/F2/empty.txt": "",
	} {
		export[name] = &fstest.MapFile{Data: []byte(content)}
	}
	source, dir, file := t.TempDir(), filepath.Join(t.TempDir(), "box"), filepath.Join(t.TempDir(), "slack.jsonl")
	if err := os.CopyFS(source, export); err != nil {
		t.Fatal(err)
	}
	parley(t, 0, "data", "convert", source, "--from", "slack", "--domain", "contoso.test", "--out", file, "--addresses", write(t, "bob,bob@contoso.test\n"))
	b := startBox(t, "--dir", dir, "--nodes", "1", "--base-port", fmt.Sprint(freeport.Program.Ports(t, 10)-10), "--no-chatter")
	defer b.end()
	at := func(args ...string) string { return parley(t, 0, append([]string{"--dir", dir, "--json"}, args...)...) }
	at("content-policy", "set", "Plans", "--action", "block", "--terms-file", write(t, "plan\n"), "--files")
	for range 2 {
		parley(t, 0, "--dir", dir, "data", "import", file, "--force")
	}
	until(t, "the reading of the imported files", func() bool {
		return strings.Contains(at("message", "find", "--filter", "plan", "--file-contents"), `"text":"the plan"`)
	})
	if matches := at("log", "dump", "--kind", "content_matched"); matches != "" {
		t.Errorf("a content policy has checked an imported file: %s", matches)
	}
	if lobby := parley(t, 0, "--dir", dir, "--json", "room", "get", "Lobby"); !strings.Contains(lobby, `"privacy":"open"`) {
		t.Errorf("the pool's own room has changed: %s", lobby)
	}

	news := []string{"09:00:00 Patricia: @bob see [the plan](https://example.com) (mention bob@contoso.test) " +
		"(open https://example.com) (close ) (link https://example.com) (plan.txt: the plan) (empty.txt: )",
		"09:00:01 Alice: on Friday (edited)", "09:00:02 Alice:  (deleted)", "09:00:03 CI: passed 🎉"}
	for user, want := range map[string][]string{
		"alice": append([]string{"09:00:00 Alice: private"}, news...),
		"bob":   append([]string{"09:00:00 Bob: direct"}, news...),
		"carol": {"09:00:00 Bob: direct"}, // a guest
		"dave":  nil,                      // was not in the workspace
	} {
		get := chatPage(t, b.nodes[0].HTTPS, filepath.Join(dir, "ca.pem"), user)
		var got []string
		until(t, user+" has the history", func() bool {
			got = shownTo(t, get)
			return len(got) >= len(want)
		})
		slices.Sort(got)
		if slices.Sort(want); !slices.Equal(got, want) {
			t.Errorf("%s sees\n%s\nwant\n%s", user, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	}
}

// chatPage signs a user of the sandbox in, and returns a function that gets what is at a path of the node.
func chatPage(t *testing.T, node, ca, user string) func(path string) []byte {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(text(t, ca)))
	jar, _ := cookiejar.New(nil) // it never fails
	client := &http.Client{Jar: jar, Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true}}
	body := func(r *http.Response, err error) []byte {
		if err != nil {
			t.Fatal(err)
		}
		defer r.Body.Close()
		if r.Header.Get("Content-Type") == "text/event-stream" {
			return firstEvent(t, r.Body)
		}
		b, err := io.ReadAll(r.Body)
		if err != nil || r.StatusCode != http.StatusOK {
			t.Fatalf("%s as %s: %s %s %v", r.Request.URL, user, r.Status, b, err)
		}
		return b
	}
	body(client.Post("https://"+node+"/chat/v1/session", "application/json", strings.NewReader(`{"address":"`+user+`","password":"parley"}`)))
	return func(path string) []byte { return body(client.Get("https://" + node + path)) }
}

// firstEvent returns the data of the first event of a stream.
func firstEvent(t *testing.T, stream io.Reader) []byte {
	for lines := bufio.NewReader(stream); ; {
		line, err := lines.ReadBytes('\n')
		if err != nil {
			t.Fatal(err)
		}
		if data, isData := bytes.CutPrefix(line, []byte("data: ")); isData {
			return data
		}
	}
}

// roomsToEnter returns the rooms that a user finds and may enter, and the direct conversations in the user's list.
func roomsToEnter(t *testing.T, get func(path string) []byte) []view.Room {
	var found, listed browser.Rooms
	err := errors.Join(json.Unmarshal(get("/chat/v1/rooms?find="), &found),
		json.Unmarshal(get("/chat/v1/events"), &listed))
	if err != nil {
		t.Fatal(err)
	}
	return slices.Concat(slices.DeleteFunc(found.Rooms, func(r view.Room) bool { return !r.MayEnter }),
		slices.DeleteFunc(listed.Rooms, func(r view.Room) bool { return !r.Direct }))
}

// shownTo returns the messages of all rooms that a user may read.
func shownTo(t *testing.T, get func(path string) []byte) (all []string) {
	read := func(path string, v any) {
		if err := json.Unmarshal(get("/chat/v1"+path), v); err != nil {
			t.Fatal(err)
		}
	}
	for _, r := range roomsToEnter(t, get) {
		var h struct{ Messages []view.Message }
		read("/rooms/"+string(r.ID)+"/history", &h)
		for _, m := range h.Messages {
			if m.Replaces != 0 || m.Hidden {
				continue
			}
			line := fmt.Sprintf("%s %s: %s", m.At.Format("15:04:05"), strings.Fields(m.By.Name)[0], m.Text)
			for _, s := range m.Spans {
				if s.Type != "text" && s.Type != "markup" {
					line += " (" + s.Type + " " + s.Address + s.URL + ")"
				}
			}
			for _, f := range m.Files {
				line += fmt.Sprintf(" (%s: %s)", f.Name, get("/chat/v1/files/"+string(f.ID)+"/"+f.Name))
			}
			if m.Withdrawn {
				line += " (deleted)"
			} else if m.Edited != nil {
				line += " (edited)"
			}
			all = append(all, line)
		}
	}
	return all
}
