package realclient

import (
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
)

// A user of pidgin-sipe can follow the replies, code, reactions and pins of somebody who comes by HTTPS, live and in the history.
func TestRepliesAndCode(t *testing.T) {
	p := sandbox(t)
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	t.Cleanup(client.CloseIdleConnections)
	var got struct {
		Token string
		ID    uint64
	}
	bob := func(method, path string, body any) uint64 {
		t.Helper()
		b, _ := json.Marshal(body)
		r, _ := http.NewRequestWithContext(t.Context(), method, "https://"+p.nodes[0].HTTPS+"/bots/v1"+path, strings.NewReader(string(b)))
		if r.Header.Set("Content-Type", "application/json"); got.Token == "" {
			r.SetBasicAuth("bob", "parley")
		} else {
			r.Header.Set("Authorization", "Bearer "+got.Token)
		}
		resp, err := client.Do(r)
		if err != nil || resp.StatusCode >= 300 {
			t.Fatal(method, path, resp, err)
		}
		defer resp.Body.Close()
		_ = json.NewDecoder(resp.Body).Decode(&got) // some answers are empty
		return got.ID
	}
	bob("POST", "/rooms/Lobby/token", nil)
	erin := p.signIn(t, "erin", p.nodes[1], "tcp")
	erin.rooms()
	erin.Join("Lobby")

	w := p.word()
	const code = "Run `make test`:\n```sh\nif true; then\n    echo '<b>' && exit\nfi\n```"
	asked := bob("POST", "/messages", map[string]any{"text": w + " why is it red?"})
	bob("POST", "/messages", map[string]any{"text": code, "reply_to": asked})
	bob("PUT", fmt.Sprintf("/messages/%d/reactions/%s", asked, url.PathEscape("👀")), nil)
	bob("PUT", fmt.Sprint("/pins/", asked), nil)
	bob("POST", "/messages", map[string]any{"text": w + " end"})

	reads := func(c *Client, want ...string) {
		t.Helper()
		c.Do("wait-msg ^" + w + " end$")
		all := heard(c.fields(0, "msg"), "Lobby", "")
		for _, text := range want {
			if !slices.ContainsFunc(all, func(m [2]string) bool { return m[1] == text }) {
				t.Errorf("%q is missing in %q", text, tailOf(all, 6))
			}
		}
		c.Quit()
	}
	quoted := `the message of Bob "` + w + ` why is it red?"`
	reads(erin, "Reply to "+quoted+":\n"+code, "Reacted with 👀 to "+quoted, "Pinned "+quoted)
	dave := p.signIn(t, "dave", p.nodes[0], "tcp")
	dave.rooms()
	dave.Join("Lobby")
	reads(dave, w+" why is it red?\n[pinned, 👀 1]", "Reply to "+quoted+":\n"+code)
}
