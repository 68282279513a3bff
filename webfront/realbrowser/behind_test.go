package realbrowser

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// outside connects from another address than a proxy on this machine does.
var outside = &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(outsideIP)}}

const outsideIP = "127.0.0.9"

// behind lets two browsers and a bot chat and share 20 MB through a proxy, while the nodes are killed and started again in turn. In the end
// all have what the log has, in its order.
func behind(t *testing.T, proxy recipe) *nodes {
	p := start(t)
	page := "https://" + p.local(proxyHTTPS)
	n := p.startPool(t, "public_url: "+page, "trusted_proxies: [127.0.0.1]",
		"forwarded_header: X-Forwarded-For", "proxy_protocol: "+proxy.proxyProtocol,
		"other_pools: [{name: <b>Germany, public_url: 'https://chat.de.contoso.test'}]")
	client := n.client()
	ready := func(addr string) {
		n.until(addr+" to be ready", func() bool {
			resp, err := client.Get("https://" + addr + "/readyz")
			return err == nil && resp.Body.Close() == nil && resp.StatusCode == http.StatusOK
		})
	}
	users := []*browser{open(t, p.driver, "about:blank", "en"), open(t, p.driver, "about:blank", "en")}
	proxy.start(n)
	ready(p.local(proxyHTTPS))
	carol := newBot(n, client, page)
	const germany = `//*[@aria-label="Other pools"]/a[@href="https://chat.de.contoso.test"][.="<b>Germany"]`
	for i, name := range []string{"alice", "bob"} {
		b := users[i]
		b.quiet = true // the browser reports each lost connection
		b.call("POST", "/url", map[string]string{"url": page}, nil)
		b.find(germany)
		b.enter(address, name)
		b.enter(password, "parley"+enterKey)
		b.click(lobby)
		b.find(`//h1[.="Lobby"]`)
		b.find(`//nav` + germany)
	}
	sent := 0
	chat := func() {
		for _, b := range users {
			b.enter(box, fmt.Sprintf("k %d", sent)+enterKey)
			sent++
		}
		carol.post(fmt.Sprintf("k %d", sent))
		sent++
	}
	// same waits until all have what the log has.
	same := func() {
		want := p.posted(t, "k ").Await(sent)
		if len(want) != sent {
			t.Errorf("%d messages were written, the log has %q", sent, want)
		}
		for _, b := range users {
			b.wait(fmt.Sprintf("%q", want), func() bool { return slices.Equal(shown(b, "k "), want) })
		}
		n.until(fmt.Sprintf("the bot to have heard %q", want), func() bool { return slices.Equal(carol.heard(), want) })
	}
	chat()
	same() // no new connection has helped so far

	content := make([]byte, 20_000_000)
	_, _ = rand.NewChaCha8([32]byte{1}).Read(content) // it never fails
	users[0].enter(`//input[@type="file"]`, n.write("survey.dat", string(content)))
	users[0].enter(box, "k survey"+enterKey)
	sent++
	for i := range n.cmd {
		n.kill(i)
		chat()
		n.start(i)
		ready(n.https(i))
	}
	same()
	link := map[string]string{elementKey: users[1].find(article("k survey") + `//a[.="survey.dat"]`)}
	want := sha256.Sum256(content)
	users[1].wait("the content of the file", func() bool {
		var got string
		users[1].run(&got, `return fetch(arguments[0].href).then((r) => r.arrayBuffer()).then((b) => crypto.subtle.digest("SHA-256", b))
			.then((sum) => btoa(String.fromCharCode(...new Uint8Array(sum))), String)`, link)
		return got == base64.StdEncoding.EncodeToString(want[:])
	})
	n.signedInFromOutside("carol")
	return n
}

func (n *nodes) signedInFromOutside(user string) {
	n.t.Helper()
	n.until("a sign-in of "+user+" from "+outsideIP, func() bool {
		out, _ := exec.Command(n.parley, "user", "sign-ins", user, "--dir", n.dir, "--json").Output()
		return strings.Contains(string(out), `"`+outsideIP+`"`)
	})
}

func (n *nodes) until(what string, met func() bool) {
	n.t.Helper()
	for end := time.Now().Add(2 * patience); !met(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(end) {
			n.t.Fatalf("waited in vain for %s", what)
		}
	}
}

// bot is a program in the Lobby that does what docs/administer/bots.md says.
type bot struct {
	*nodes
	client      *http.Client
	page, token string

	mu    sync.Mutex
	texts []string
}

func newBot(n *nodes, client *http.Client, page string) *bot {
	b := &bot{nodes: n, client: client, page: page}
	n.until("a token", func() bool {
		var out struct{ Token string }
		ok := b.call(n.t.Context(), "POST", "/rooms/Lobby/token", "", func(r io.Reader) error { return json.NewDecoder(r).Decode(&out) })
		b.token = out.Token
		return ok
	})
	go func(ctx context.Context) {
		for last := 0; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
			b.call(ctx, "GET", fmt.Sprint("/messages?after=", last), "", func(r io.Reader) error {
				for lines := json.NewDecoder(r); ; {
					var m struct {
						ID   int
						Text string
					}
					if err := lines.Decode(&m); err != nil {
						return err
					}
					b.mu.Lock()
					last, b.texts = m.ID, append(b.texts, m.Text)
					b.mu.Unlock()
				}
			})
		}
	}(n.t.Context())
	return b
}

// call reports whether a request has succeeded. The text is its own key.
func (b *bot) call(ctx context.Context, method, path, text string, read func(io.Reader) error) bool {
	r, err := http.NewRequestWithContext(ctx, method, b.page+"/bots/v1"+path, strings.NewReader(text))
	if err != nil {
		return false
	}
	r.Header.Set("Idempotency-Key", text)
	r.Header.Set("X-Forwarded-For", "192.0.2.66") // not true, and must not count
	if r.SetBasicAuth("carol", "parley"); b.token != "" {
		r.Header.Set("Authorization", "Bearer "+b.token)
	}
	resp, err := b.client.Do(r)
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	return resp.StatusCode/100 == 2 && read(resp.Body) == nil
}

func (b *bot) post(text string) {
	b.until("the bot's post", func() bool {
		return b.call(b.t.Context(), "POST", "/messages", text, func(io.Reader) error { return nil })
	})
}

func (b *bot) heard() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(b.texts), func(s string) bool { return !strings.HasPrefix(s, "k ") })
}
