package realclient

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// keytabAlone signs SIP clients in with tickets for accounts that were made by hand. The node asks no controller.
func (d *domain) keytabAlone(t *testing.T) {
	d.hire(t, staff, "alice", "")
	d.hire(t, staff, "bob", "")
	p := d.pool(t)
	p.furnish(t, func(string) string { return "" })
	alice := p.signIn(t, "alice", p.nodes[0], "tcp", "-a", "krb5", "-p", domainPassword)
	bob := p.signIn(t, "bob", p.nodes[0], "tls", "-a", "auto", "-p", domainPassword)
	converse(t, p, alice, bob)
	leave(t, alice, bob)
}

// signIns signs the users of a directory in. The login u1 has the address ann, and the login ann is somebody else.
func (d *domain) signIns(t *testing.T) {
	unit := d.add(t, "OU=Signing,"+staff, "objectClass", "organizationalUnit")
	ann, other, kim := d.hire(t, unit, "u1", "ann"), d.hire(t, unit, "ann", "other"), d.hire(t, unit, "kim", "kim")
	d.set(t, root, "lockoutThreshold", "12")
	p := d.pool(t)
	page := d.tab(t, p.nodes[0].HTTPS)

	write(t, d.dir, "wrong", "wrong")
	write(t, d.dir, "empty", "")
	for want, options := range map[string][]string{
		"the name or the password is wrong": {"--password-file", filepath.Join(d.dir, "wrong")},
		"empty":                             {"--password-file", filepath.Join(d.dir, "empty")},
		"is not trusted":                    {"--ca-file", filepath.Join(p.dir, "ca.pem")},
		`is for "127.0.0.1"`:                {"--url", "ldaps://localhost"},
		"does not begin TLS":                {"--url", "ldaps://127.0.0.1:389"},
		"base does not exist":               {"--base", "OU=None," + root},
	} {
		server := "ldaps://127.0.0.1"
		if options[0] == "--url" {
			server = options[1]
		}
		has(t, p.refuses(t, d.source(t, "ad", server, options...)...), want)
	}
	p.admin(t, d.source(t, "ad", "ldap://127.0.0.1", "--base", unit)...)
	p.admin(t, "directory", "sync", "ad")
	p.admin(t, "user", "new", "local", "--password", "its own password")
	p.admin(t, "category", "new", "Work", "--allowed-members-set", unit)
	p.admin(t, "room", "new", "Hall", "--category", "Work", "--privacy", "open")

	t.Log("names")
	for typed, address := range map[string]string{"Ann@contoso.test": "ann", "ann": "ann", "u1": "ann", `CONTOSO\U1`: "ann", "u1@contoso.test": "ann", `contoso\ann`: "other"} {
		has(t, page.signIn(typed, domainPassword), "200 ", `"address":"`+address+"@")
	}
	for _, c := range [][2]string{{"ann", ""}, {"ann", "\x00"}, {"nobody", domainPassword}, {"u*", domainPassword}, {"parley", "Svc-Parley-1"}, {"local", domainPassword}} {
		has(t, page.signIn(c[0], c[1]), "401 ", "the address or the password is wrong")
	}
	has(t, d.get(t, ann, "badPwdCount"), "0")
	bot := d.tab(t, strings.Replace(page.url, "//", "//"+url.UserPassword("u1", domainPassword).String()+"@", 1))
	has(t, bot.ask("POST", "/bots/v1/rooms/Hall/token", nil), "201 ")

	t.Log("between two runs an entry moves, and another person gets its name")
	moved := d.move(t, ann, "CN=moved,"+unit)
	d.move(t, other, ann)
	has(t, page.signIn("ann", "wrong"), "401 ")
	if mine, theirs := d.get(t, moved, "badPwdCount"), d.get(t, ann, "badPwdCount"); mine != "1" || theirs != "0" {
		t.Errorf("one wrong password counts %s times for its user, and %s times for another", mine, theirs)
	}
	has(t, page.signIn("ann", domainPassword), "200 ")

	t.Log("what the directory has against an account")
	for _, c := range [][4]string{{"userAccountControl", "514", "512", "is disabled"}, {"accountExpires", "1", "0", "has expired"}, {"pwdLastSet", "0", "-1", "must be changed"}} {
		d.set(t, moved, c[0], c[1])
		has(t, page.signIn("ann", domainPassword), "403 ", c[3])
		d.set(t, moved, c[0], c[2])
	}
	p.admin(t, "user", "set", "other", "--enable-persistent-chat=false")
	has(t, page.signIn("other", domainPassword), "403 ", "may not use")

	t.Log("guesses that come together, under all names, do not lock the account")
	var wrong atomic.Int32
	var all sync.WaitGroup
	for i := range 30 {
		all.Go(func() {
			if got := page.signIn([]string{"kim", `CONTOSO\kim`}[i%2], fmt.Sprint("guess", i)); strings.HasPrefix(got, "401 ") {
				wrong.Add(1)
			} else if !strings.HasPrefix(got, "429 ") {
				t.Error(got)
			}
		})
	}
	all.Wait()
	if counted := d.get(t, kim, "badPwdCount"); counted != fmt.Sprint(wrong.Load()) || wrong.Load() >= 12 {
		t.Errorf("%d guesses were checked, and the directory has counted %s", wrong.Load(), counted)
	}

	t.Log("SIP")
	p.signIn(t, "ann", p.nodes[0], "tcp", "-a", "krb5", "-l", "u1@CONTOSO.TEST", "-p", domainPassword).Quit()
	p.launch(t, "ann", p.nodes[0], "tcp", "-a", "krb5", "-p", domainPassword).Do("wait-error not for this address")
	p.launch(t, "other", p.nodes[0], "tcp", "-p", "Parley-1").Do("wait-error The password of the directory does not work")

	d.browser(t, p)

	t.Log("the directory is down")
	d.kill()
	for range 8 {
		has(t, page.signIn("ann", domainPassword), "503 ", "the directory does not answer")
	}
	has(t, page.signIn("local", "its own password"), "200 ")
	d.start(t)
	has(t, page.signIn("ann", domainPassword), "200 ")

	has(t, p.tells(t, "user", "sign-ins", "ann", "--json"), `"door":"page","scheme":"bind"`, `"door":"bot","scheme":"bind"`, `"door":"page","scheme":"kerberos"`)
	has(t, p.tells(t, "user", "get", "ann", "--json"), `"password_set":false`)
	check(t, filepath.WalkDir(p.dir, func(file string, _ fs.DirEntry, _ error) error {
		if b, _ := os.ReadFile(file); bytes.Contains(b, []byte(domainPassword)) || strings.Contains(p.log.String(), domainPassword) {
			return fmt.Errorf("%s or the node's log has the password", file)
		}
		return nil
	}))
}

// browser opens the page in Chromium, behind a proxy that takes a new connection for each request.
func (d *domain) browser(t *testing.T, p *pool) {
	node, err := url.Parse(p.nodes[0].HTTPS)
	check(t, err)
	forward := httputil.NewSingleHostReverseProxy(node)
	forward.Transport = d.tab(t, "").client.Transport
	forward.Transport.(*http.Transport).DisableKeepAlives = true
	var asked atomic.Int32
	proxy := &httptest.Server{Listener: d.listen(t), Config: &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/kerberos") {
			asked.Add(1)
		}
		forward.ServeHTTP(w, r)
	})}}
	proxy.StartTLS()
	defer proxy.Config.Close()
	page := map[string]string{"url": strings.Replace(proxy.URL, "127.0.0.1", "parley.contoso.test", 1)}

	defer d.daemon(t, d.command("chromedriver", "--port=9515"), 9515)()
	driver := d.tab(t, "http://127.0.0.1:9515/session")
	var session struct{ Value struct{ SessionID string } }
	// On Linux Chromium loads Kerberos only after it has once been challenged. The host's canonical name would be 127.0.0.1.
	state := map[string]bool{"net.received_http_auth_negotiate_headers": true, "auth.disable_negotiate_cname_lookup": true}
	made := driver.ask("POST", "", map[string]any{"capabilities": map[string]any{"alwaysMatch": map[string]any{"goog:chromeOptions": map[string]any{"localState": state, "args": []string{
		"--headless=new", "--no-sandbox", "--disable-dev-shm-usage", "--disable-background-networking", "--ignore-certificate-errors", "--lang=en",
		"--host-resolver-rules=MAP parley.contoso.test 127.0.0.1", "--auth-server-allowlist=parley.contoso.test"}}}}})
	has(t, made, "200 ")
	check(t, json.Unmarshal([]byte(made[4:]), &session))
	driver.url += "/" + session.Value.SessionID
	defer driver.ask("DELETE", "", nil)
	run := func(script string) string {
		return driver.ask("POST", "/execute/sync", map[string]any{"script": script, "args": []any{}})
	}
	shows := func(text string) {
		t.Helper()
		for deadline := time.Now().Add(waitTime); !strings.Contains(run("return document.body.innerText"), text); time.Sleep(50 * time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatalf("the page has no %q: %s", text, run("return document.body.innerText"))
			}
		}
	}
	click := func(text string) {
		t.Helper()
		shows(text)
		has(t, run(`[...document.querySelectorAll("button")].find((b) => b.textContent === "`+text+`").click()`), "200 ")
	}
	const computer = "Sign in as the user of this computer"

	t.Log("a browser without a ticket")
	driver.ask("POST", "/url", page)
	click(computer)
	shows("Use your password")
	if n := asked.Load(); n > 4 { // Chromium repeats a request once when it finds no ticket
		t.Errorf("two attempts have made %d requests", n)
	}

	t.Log("with the ticket of somebody who has no account, and with a good one")
	d.kinit(t, "alice")
	click(computer)
	shows("has no account here")
	d.kinit(t, "u1")
	driver.ask("POST", "/url", page)
	shows("ann@contoso.test")
	has(t, run(`document.querySelector("button[aria-label=Account]").click()`), "200 ")
	click("Sign out")
	click(computer)
	shows("ann@contoso.test")
}
