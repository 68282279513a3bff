package pooldir

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/app/internal/config"
)

const ownSettings = `
organisation: Acme
limits: {posts_per_minute: 7}
https: {max_connections: 9}
files: {clamd: /run/clamd.ctl, blocked: [zip]}
backup: {dir: /mnt/backup, keep: 0, passphrase_file: secrets/backup}
oidc: {issuer: "https://login.a.test", client_id: chat, client_secret_file: secrets/backup}
mail_servers: [{name: relay, address: "mail.a.test:25", hello: n1.a.test}]
trusted_proxies: [10.0.0.5]
forwarded_header: Forwarded
proxy_protocol: none
feeds: [{name: f, adapter: lyncxml, dir: ../archive, every: 1m}]
`

// poolWithSettings returns a pool with one node that has ownSettings.
func poolWithSettings(t *testing.T, hosts ...string) *Pool {
	t.Helper()
	p, err := Init(t.TempDir(), Options{Nodes: 1, Domain: "a.test", BasePort: 20000, Hosts: hosts}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(p.Nodes[0].Config)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range []file{{"n1/secrets/backup", 0o600, []byte("secret\n")},
		{"n1/" + ConfigFile, 0o644, append(text, ownSettings...)}} {
		if err := f.write(p.Dir); err != nil {
			t.Fatal(err)
		}
	}
	return p
}

func checked(t *testing.T, n Node) *config.Config {
	t.Helper()
	c, err := n.Load(nil)
	if err == nil {
		err = c.Check(time.Now())
	}
	if err != nil {
		t.Fatal(err)
	}
	return &c
}

func TestAddedNodeGetsPoolWideSettings(t *testing.T) {
	p := poolWithSettings(t, "192.0.2.1")
	n, _, err := p.AddNode("n2", "192.0.2.2", "", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	first, added := checked(t, p.Nodes[0]), checked(t, n)
	if keys := config.KeysToCarry(first.PoolWide(comparisonKey), added.PoolWide(comparisonKey)); keys != nil {
		t.Errorf("the nodes differ in %q", keys)
	}
	if added.Backup.PassphraseFile != filepath.Join(p.Dir, "n2/secrets/backup") ||
		added.Feeds[0].Dir != first.Feeds[0].Dir {
		t.Errorf("%+v, %+v", added.Backup, added.Feeds)
	}
	if want := []string{"backup.dir: the machine of n2 needs /mnt/backup, which was not copied",
		"files.clamd: the machine of n2 needs /run/clamd.ctl, which was not copied"}; !slices.Equal(p.ToDo, want) {
		t.Errorf("%q", p.ToDo)
	}
	const local = "n1 has: https.max_connections, mail_servers[relay].hello;"
	if got := p.Lacking(n); len(got) != 1 || !strings.Contains(got[0], local) {
		t.Error(got)
	}
}

func TestPlainSIPOnlyOnLoopbackOrOnRequest(t *testing.T) {
	for _, c := range []struct {
		first, added string
		requested    bool
		want         string
	}{
		{"127.0.0.1", "127.0.0.2", false, "127.0.0.1:20010 127.0.0.2:20020"},
		{"192.0.2.1", "192.0.2.2", false, " "},
		{"192.0.2.1", "192.0.2.2", true, ":20010 :20020"},
	} {
		o := Options{Nodes: 1, Domain: "a.test", BasePort: 20000, Hosts: []string{c.first}, PlainSIP: c.requested}
		p, err := Init(t.TempDir(), o, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		added, _, err := p.AddNode("n2", c.added, "", time.Now())
		if err != nil {
			t.Fatal(err)
		}
		if got := checked(t, p.Nodes[0]).Listen.SIP + " " + checked(t, added).Listen.SIP; got != c.want {
			t.Errorf("%+v: listen.sip is %q", c, got)
		}
	}
}

func TestRestoredServerKeepsAChosenBackupInterval(t *testing.T) {
	for was, want := range map[time.Duration]time.Duration{24 * time.Hour: time.Hour, time.Minute: time.Minute} {
		server := Server{BackupDir: t.TempDir(), Passphrase: []byte("a long passphrase\n"), HourlyBackups: true}
		p, err := Init(t.TempDir(), Options{Nodes: 1, Domain: "a.test", BasePort: 20000, Server: server}, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		old := checked(t, p.Nodes[0])
		old.Backup.Every = was
		_, err = p.TakeSettings(old.PoolWide([]byte("key")), time.Now())
		if got := checked(t, p.Nodes[0]).Backup.Every; err != nil || got != want {
			t.Errorf("%v became %v, want %v: %v", was, got, want, err)
		}
	}
}

// The workstation need not have the files that the nodes' machines have.
func TestNodeIsAddedWithoutTheFilesOfItsSettings(t *testing.T) {
	p := poolWithSettings(t)
	if err := os.Remove(filepath.Join(p.Dir, "n1/secrets/backup")); err != nil {
		t.Fatal(err)
	}
	_, _, err := p.AddNode("n2", "", "", time.Now())
	if err != nil || !strings.Contains(strings.Join(p.ToDo, "\n"), "oidc.client_secret_file") {
		t.Error(p.ToDo, err)
	}
}

func TestRestoredPoolGetsSettingsWithWhichItStarts(t *testing.T) {
	old := checked(t, poolWithSettings(t).Nodes[0])
	old.TLS.ACME = config.ACME{Directory: "https://acme.test", Names: []string{"chat.a.test"}}
	old.Admin.Credentials = append(old.Admin.Credentials, config.Credential{Name: "ci", SHA256: "aa"})
	old.Mail.Server, old.Mail.From = "relay", "chat@a.test"
	old.PublicURL = "https://old.a.test"
	o := Options{Nodes: 3, Domain: "a.test", BasePort: 20000, Server: Server{PublicURL: "https://new.a.test"}}
	p, err := Init(t.TempDir(), o, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	carried, err := p.TakeSettings(old.PoolWide([]byte("key")), time.Now())
	const taken = "backup.keep files.blocked limits.posts_per_minute mail_servers organisation proxy_protocol mail"
	const left = "admin.credentials backup.dir backup.passphrase_file feeds files.clamd forwarded_header oidc " +
		"tls.acme trusted_proxies"
	if err != nil || strings.Join(carried.Taken, " ") != taken || strings.Join(carried.Left, " ") != left {
		t.Fatalf("%+v, %v", carried, err)
	}
	for _, n := range p.Nodes {
		c := checked(t, n)
		if c.Mail != old.Mail {
			t.Errorf("mail: %+v", c.Mail)
		}
		if c.Node != n.ID || c.Backup.Keep != 0 || c.Organisation != "Acme" || c.PublicURL != o.Server.PublicURL {
			t.Errorf("%+v", c)
		}
		if text, err := os.ReadFile(n.Config); !strings.Contains(string(text), "#   issuer: https://login.a.test") {
			t.Errorf("%s, %v", text, err)
		}
	}
}

func TestRestoredPoolAdmitsOnlySingleSignOn(t *testing.T) {
	old := checked(t, poolWithSettings(t).Nodes[0])
	old.OIDC.Only, old.OIDC.CAFile = true, "provider.pem"
	p, err := Init(t.TempDir(), Options{Nodes: 3, Domain: "a.test", BasePort: 20000}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.TakeSettings(old.PoolWide([]byte("key")), time.Now()); err != nil {
		t.Fatal(err)
	}
	for _, n := range p.Nodes {
		if c := checked(t, n); !c.OIDC.Only || c.OIDC.ClientSecretFile != "" {
			t.Errorf("%s has %+v", n.ID, c.OIDC)
		}
	}
}
