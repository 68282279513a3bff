package realbrowser

import (
	"fmt"
	"io"
	"net/url"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// apacheSite is Apache with its defaults, which refuse an escaped slash. It needs a folder, its own address and a
// node's.
const apacheSite = `
LoadModule mpm_event_module /usr/lib/apache2/modules/mod_mpm_event.so
LoadModule authz_core_module /usr/lib/apache2/modules/mod_authz_core.so
LoadModule ssl_module /usr/lib/apache2/modules/mod_ssl.so
LoadModule proxy_module /usr/lib/apache2/modules/mod_proxy.so
LoadModule proxy_http_module /usr/lib/apache2/modules/mod_proxy_http.so
ServerName 127.0.0.1
ServerRoot %[1]s
DefaultRuntimeDir %[1]s
PidFile apache.pid
ErrorLog apache.log
Listen %[2]s
SSLEngine on
SSLCertificateFile n1/cert.pem
SSLCertificateKeyFile n1/key.pem
SSLProxyEngine on
SSLProxyCheckPeerName off
ProxyPass / https://%[3]s/ flushpackets=on
`

// rewriting are proxies that refuse or rewrite names in a path.
var rewriting = []recipe{
	{"apache", "none", func(n *nodes) {
		site := n.write("apache.conf", fmt.Sprintf(apacheSite, n.dir, n.local(proxyHTTPS), n.https(0)))
		run(n.t, exec.CommandContext(noCancel(n.t), "apache2", "-X", "-f", site))
	}},
	{"nginx with a slash", "none", func(n *nodes) {
		nginx(n, fmt.Sprintf("server { listen %s ssl; ssl_certificate %s; ssl_certificate_key %s; "+
			"location / { proxy_pass https://%s/; } }", n.local(proxyHTTPS),
			filepath.Join(n.dir, "n1", "cert.pem"), filepath.Join(n.dir, "n1", "key.pem"), n.https(0)))
	}},
}

func TestRealProxiesWithAwkwardNames(t *testing.T) {
	needProxies(t)
	for _, r := range rewriting {
		t.Run(r.name, func(t *testing.T) {
			n := r.startPool(t)
			n.throughProxy("admin", "set", "sip:alice@contoso.test", "--roles-set", "auditor")
			alice := n.inLobby("alice")
			names := []string{"2026/14", "a//b", ".", "..", "100%", "a%2Fb", `EMEA\Sales`}
			for _, name := range names {
				n.throughProxy("hold", "set", name, "--reason", "a letter", "--rooms", "Lobby")
				n.throughProxy("room", "new", name, "--category", "General", "--privacy", "open")
				n.throughProxy("room", "get", name)
				carol := &bot{nodes: n, client: n.client(), page: n.proxyURL()}
				path := "/rooms/-/token?in_path=" + url.QueryEscape(name)
				if !carol.call(t.Context(), "POST", path, "", func(io.Reader) error { return nil }) {
					t.Errorf("no token for the room %q", name)
				}
			}

			alice.enter(`//input[@type="file"]`, n.write("100% of a%2Fb.txt", "content"))
			alice.enter(box, "k file"+enterKey)
			link := map[string]string{elementKey: alice.find(article("k file") + `//a[contains(., "100%")]`)}
			var got string
			alice.run(&got, `return fetch(arguments[0].href).then((r) => r.text())`, link)
			if got != "content" {
				t.Errorf("the file has %q", got)
			}

			for _, name := range names {
				alice.call("POST", "/url", map[string]string{"url": n.proxyURL() + "/admin#/holds"}, nil)
				alice.click(`//main//td//a[.="` + name + `"]|//main//th//a[.="` + name + `"]`)
				alice.find(`//main[.//h1[contains(., "` + name + `")]][contains(., "What it keeps")]`)
			}
		})
	}
}

// throughProxy runs an admin command at the address of the proxy.
func (n *nodes) throughProxy(args ...string) {
	n.t.Helper()
	args = append([]string{"--dir", n.dir, "--server", n.proxyURL()}, args...)
	if out, err := exec.CommandContext(n.t.Context(), n.parley, args...).CombinedOutput(); err != nil {
		n.t.Fatalf("parley %s: %v\n%s", strings.Join(args, " "), err, out)
	}
}

// TestRealProxiesWithAdminCommands runs commands that only the leader or one node can serve.
func TestRealProxiesWithAdminCommands(t *testing.T) {
	forEachRecipe(t, func(t *testing.T, r recipe) {
		n := r.startPool(t)
		for _, node := range []string{"n1", "n2", "n3"} {
			n.throughProxy("pool", "drain", node)
			n.throughProxy("pool", "drain", node, "--undo")
			n.throughProxy("pool", "transfer")
			n.allReady()
		}
		n.throughProxy("pool", "restart")
	})
}
