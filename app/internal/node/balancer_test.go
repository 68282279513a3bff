package node

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/pki"
	"parley/internal/admin/adminapi"
	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser"
)

// balanced is a browser behind a load balancer that speaks the PROXY protocol. The test chooses the node of each request.
type balanced struct {
	*testing.T
	x      *trio
	client *http.Client
}

// balancerHost differs from the address of the nodes, which call each other without the PROXY protocol.
const balancerHost = "127.0.0.2"

// trustBalancer lets the load balancer name its clients on some listeners.
func trustBalancer(c *config.Config, listeners ...string) {
	c.TrustedProxies, c.ProxyProtocol, c.ForwardedHeader = []string{balancerHost}, listeners, "none"
}

// dialAs connects as a load balancer does for a client.
func dialAs(client, addr string) (net.Conn, error) {
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(balancerHost)}}
	c, err := dialer.Dial("tcp", addr)
	if err == nil {
		_, err = fmt.Fprintf(c, "PROXY TCP4 %s 127.0.0.1 5000 443\r\n", client)
	}
	return c, err
}

func (x *trio) balanced(t *testing.T, from string) *balanced {
	jar, _ := cookiejar.New(nil) // it fails only for options
	roots, err := pki.LoadPool(x.cfg[0].TLS.CA)
	if err != nil {
		t.Fatal(err)
	}
	via := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DialContext: func(_ context.Context, _, addr string) (net.Conn, error) { return dialAs(from, addr) }}
	t.Cleanup(via.CloseIdleConnections)
	return &balanced{t, x, &http.Client{Jar: jar, Transport: via, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}}
}

// send repeats a request while it gets 503, as the page does.
func (b *balanced) send(addr, method, path, body string, header ...string) (resp *http.Response) {
	b.Helper()
	until(b.T, method+" "+path, func() bool {
		r, err := http.NewRequestWithContext(b.Context(), method, "https://"+addr+path, strings.NewReader(body))
		if err != nil {
			b.Fatal(err)
		}
		r.Host = "127.0.0.1" // the cookie is for one name
		r.Header.Set("Content-Type", "application/json")
		for pair := range slices.Chunk(header, 2) {
			r.Header.Set(pair[0], pair[1])
		}
		if resp, err = b.client.Do(r); err != nil {
			b.Fatal(err)
		}
		body := resp.Body
		b.Cleanup(func() { body.Close() })
		return resp.StatusCode != http.StatusServiceUnavailable
	})
	return resp
}

func (b *balanced) ask(node int, method, path, body string, out any) {
	b.Helper()
	resp := b.send(b.x.nodes[node].Addresses().HTTPS, method, browser.Prefix+path, body)
	got, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode/100 != 2 || out != nil && json.Unmarshal(got, out) != nil {
		b.Fatalf("%s %s at node %d: %s %s %v", method, path, node+1, resp.Status, got, err)
	}
}

// listen opens a stream, and returns a function that waits for a message in it.
func (b *balanced) listen(node int) (hears func(text string)) {
	stream := b.send(b.x.nodes[node].Addresses().HTTPS, "GET", browser.Prefix+"/events", "").Body
	lines := bufio.NewScanner(stream)
	return func(text string) {
		b.Helper()
		defer time.AfterFunc(time.Minute, func() { stream.Close() }).Stop()
		for !strings.Contains(lines.Text(), `"text":"`+text+`"`) {
			if !lines.Scan() {
				b.Fatalf("the stream at node %d has not heard %q", node+1, text)
			}
		}
	}
}

// eventsOf selects what a user has done, in the audit log of a node.
func (b *balanced) eventsOf(node int, user event.Principal) auditlog.Query[event.Envelope] {
	return auditlog.All(b.T, b.x.nodes[node].log).Where(func(e event.Envelope) bool { return e.By == user })
}

func TestBehindBalancer(t *testing.T) {
	t.Parallel()
	x := newTrio(t, func(c *config.Config) {
		trustBalancer(c, "sip", "sips", "https", "admin")
		c.PublicURL, c.Listen.Admin = "https://chat.contoso.test/", "127.0.0.1:0"
	})
	until(t, "every node has the demo's rooms, and knows the others", func() bool {
		return !slices.ContainsFunc(x.nodes, func(n *Node) bool {
			st := n.views.State()
			_, ok := st.RoomByName("Announcements")
			return !ok || len(n.members.Accepting()) < 2
		})
	})
	x.write(0, "marker") // every node has the starts of all
	lobby, _ := x.nodes[0].views.State().RoomByName("Lobby")
	operations, _ := x.nodes[0].views.State().RoomByName("Operations")
	room := "/rooms/" + string(lobby.ID)

	t.Run("rooms", func(t *testing.T) {
		alice := x.balanced(t, "192.0.2.1")
		alice.ask(2, "POST", "/session", `{"address":"alice","password":"parley"}`, nil)
		first := alice.listen(0)
		alice.ask(1, "POST", room+"/enter", "", nil)
		alice.ask(1, "POST", room+"/posts", `{"key":"1","text":"one"}`, nil)
		first("one")
		auditlog.Of[*event.Posted](t, x.nodes[1].log).
			Where(func(p *event.Posted) bool { return p.Text == "one" }).Await(1)
		var sessions []string
		for _, e := range alice.eventsOf(1, "sip:alice@contoso.test").Now() {
			switch v := e.Event.(type) {
			case *event.Joined, *event.Parted, *event.Posted:
				sessions = append(sessions, fmt.Sprintf("%T %s", v, e.Node))
			}
		}
		if want := []string{"*event.Joined n1", "*event.Posted n1"}; !slices.Equal(sessions, want) {
			t.Errorf("the log has %q, want %q", sessions, want)
		}
		second := alice.listen(1) // another tab
		alice.ask(2, "POST", room+"/posts", `{"key":"2","text":"two"}`, nil)
		first("two")
		second("two")
		other := "/rooms/" + string(operations.ID)
		alice.ask(0, "POST", other+"/enter", "", nil)
		alice.ask(2, "POST", other+"/posts", `{"key":"3","text":"three"}`, nil)
		first("three")
		second("three")
		alice.ask(2, "POST", other+"/leave", "", nil)
		for s := range x.nodes[2].views.State().SessionsIn(operations.ID) {
			if s.Node != "n3" { // that one ends by itself
				t.Errorf("after leaving: %+v", s)
			}
		}
	})

	t.Run("upload", func(t *testing.T) {
		bob := x.balanced(t, "192.0.2.2")
		bob.ask(0, "POST", "/session", `{"address":"bob","password":"parley"}`, nil)
		var up browser.Upload
		for i, p := range []struct {
			node, offset int
			piece        string
			received     uint64
		}{{0, 0, "", 0}, {1, 0, "abc", 3}, {2, 0, "", 3}, {0, 0, "abc", 3}, {2, 3, "def", 6}, {0, 6, "ghi", 9}} {
			if bob.ask(p.node, "POST", fmt.Sprintf("%s/files/k?name=a.txt&size=9&offset=%d", room, p.offset), p.piece, &up); up.Received != p.received {
				t.Fatalf("piece %d: %+v", i, up)
			}
		}
		got, err := io.ReadAll(bob.send(x.nodes[2].Addresses().HTTPS, "GET", browser.Prefix+"/files/"+string(up.File.ID)+"/a.txt", "").Body)
		if string(got) != "abcdefghi" {
			t.Errorf("the file is %q, %v", got, err)
		}
	})

	t.Run("sign-in", func(t *testing.T) {
		at := x.nodes[0].Addresses().HTTPS
		try := func(from, user, password string, header ...string) int {
			return x.balanced(t, from).send(at, "POST", browser.Prefix+"/session", fmt.Sprintf(`{"address":%q,"password":%q}`, user, password), header...).StatusCode
		}
		i := 0
		until(t, "a source that must wait, whatever it claims", func() bool {
			i++
			return try("192.0.2.66", "carol", "wrong", "X-Forwarded-For", fmt.Sprintf("198.51.100.%d", i%250)) == http.StatusTooManyRequests
		})
		if got := try("192.0.2.3", "carol", "parley", "Origin", "https://chat.contoso.test"); got != http.StatusOK {
			t.Errorf("from another address, on the page at public_url: %d", got)
		}
		if got := try("192.0.2.3", "carol", "parley", "Origin", "https://other.test"); got != http.StatusForbidden {
			t.Errorf("from another site: %d", got)
		}
		x.balanced(t, "").eventsOf(0, "sip:carol@contoso.test").Where(func(e event.Envelope) bool {
			in, ok := e.Event.(*event.SignedIn)
			return ok && in.Address == "192.0.2.3"
		}).Await(1)
	})

	t.Run("console", x.console)

	t.Run("SIP", func(t *testing.T) {
		at := x.nodes[0].Addresses()
		for network, addr := range map[string]string{"TCP": at.SIP, "TLS": at.SIPS} {
			c, err := dialAs("192.0.2.4", addr)
			if err != nil {
				t.Fatal(err)
			}
			if network == "TLS" {
				c = tls.Client(c, x.nodes[0].identity.PeerClient("n1"))
			}
			// On loopback the demo asks for no password.
			fmt.Fprintf(c, "REGISTER sip:contoso.test SIP/2.0\r\nVia: SIP/2.0/%s 10.0.0.4:5000;branch=z9hG4bK1\r\nFrom: <sip:dave@contoso.test>;tag=1\r\n"+
				"To: <sip:dave@contoso.test>\r\nCall-ID: 1\r\nCSeq: 1 REGISTER\r\nContact: <sip:dave@10.0.0.4:5000>\r\nContent-Length: 0\r\n\r\n", network)
			if got, err := bufio.NewReader(c).ReadString('\n'); !strings.HasPrefix(got, "SIP/2.0 401") {
				t.Errorf("%s: %q, %v", network, got, err)
			}
			c.Close()
		}
	})

	t.Run("administrators", func(t *testing.T) {
		token, err := os.ReadFile(filepath.Join(filepath.Dir(x.cfg[0].TLS.CA), "..", "admin.token"))
		if err != nil {
			t.Fatal(err)
		}
		b, at := x.balanced(t, "192.0.2.5"), x.nodes[0].Addresses()
		call := func(addr, method, path string) *http.Response {
			return b.send(addr, method, adminapi.Prefix+path, "", "Authorization", "Bearer "+strings.TrimSpace(string(token)))
		}
		if public, own := call(at.HTTPS, "GET", "/node").StatusCode, call(at.Admin, "GET", "/node").StatusCode; public != 404 || own != 200 {
			t.Errorf("the admin API answers %d beside the page, and %d on its own port", public, own)
		}
		if got := b.send(at.Admin, "GET", "/", "").StatusCode; got != 404 {
			t.Errorf("the page answers %d on the port of administrators", got)
		}
		if _, err := x.nodes[1].nodes.Status(t.Context(), adminapi.Member{ID: "n1", HTTPS: at.HTTPS}, 0); err != nil {
			t.Errorf("another node: %v", err)
		}
		until(t, "n2 may be drained", func() bool { return x.nodes[1].mayDrain() == nil })
		// No node redirects: the client may know only the name of a load balancer.
		for _, n := range x.nodes {
			for _, c := range []struct {
				method, path, body string
				status             int
			}{
				{"DELETE", "/members/n2/drain", "", 200},
				{"POST", "/members/n2/drain?what_if=true", "", 200},
				{"POST", "/members/n2/shed", `{"clients":0}`, 400},
				{"POST", "/members/n2/restart?what_if=true", "", 409},
				{"POST", "/members/n2/promote", "", 200},
				{"POST", "/directories/-/sync?in_path=a%2Fb", "{}", 404},
			} {
				resp := b.send(n.Addresses().Admin, c.method, adminapi.Prefix+c.path, c.body,
					"Authorization", "Bearer "+strings.TrimSpace(string(token)))
				if got, err := io.ReadAll(resp.Body); err != nil || resp.StatusCode != c.status {
					t.Errorf("%s, %+v: %s %s, %v", n.id, c, resp.Status, got, err)
				}
			}
		}
	})

	t.Run("readyz", func(t *testing.T) {
		b, n := x.balanced(t, "192.0.2.6"), x.nodes[2]
		says := func(query, want string) func() bool {
			return func() bool {
				n.health.Look(t.Context())
				resp, err := b.client.Get("https://" + n.Addresses().HTTPS + "/readyz" + query)
				if err != nil {
					t.Fatal(err)
				}
				defer resp.Body.Close()
				text, _ := io.ReadAll(resp.Body)
				return fmt.Sprint(resp.StatusCode, " ", string(text)) == want
			}
		}
		until(t, "ready", says("", "200 ok"))
		until(t, "ready for SIP", says("?sip", "200 ok"))
		until(t, "drained", func() bool { return n.admin().Drain(t.Context()) == nil })
		until(t, "not ready", says("", "503 failed"))

		n = x.nodes[0]
		until(t, "the drained node is the active server", func() bool {
			_, err := n.Do(t.Context(), chat.Request{Origin: chat.Origin{By: "admin:test", Trusted: true}, Command: &chat.SetActiveServers{Nodes: []event.NodeID{"n3"}}})
			return err == nil && n.members.NoActiveServer() != nil
		})
		until(t, "idle", says("?sip", "503 idle\n"))
		until(t, "ready for browsers", says("", "200 ok"))
	})
}
