package config_test

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"parley/app/internal/config"
	"parley/app/internal/pooldir"
)

// pool creates the directory of a pool and returns the configuration file of its first node.
func pool(t *testing.T) string {
	t.Helper()
	p, err := pooldir.Init(filepath.Join(t.TempDir(), "pool"), pooldir.Options{Nodes: 3, Domain: "contoso.test", BasePort: 15000, Demo: true}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	return p.Nodes[0].Config
}

func write(t *testing.T, text string) string {
	t.Helper()
	f := filepath.Join(t.TempDir(), "parley.yaml")
	if err := os.WriteFile(f, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return f
}

// The comments are the reference, so every field needs one.
func TestEveryKeyIsDocumented(t *testing.T) {
	for _, e := range config.Reference() {
		if len(e.Doc) < 15 || !strings.HasSuffix(e.Doc, ".") {
			t.Errorf("%s: %q is not a description", e.Key, e.Doc)
		}
	}
	var b strings.Builder
	if err := config.WriteReference(&b); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"listen.sip  (string)", "PARLEY_LISTEN_SIP, --listen-sip", "raft.commit_timeout  (duration, default 50ms)", "feeds[].every", "peers  (list)"} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("the reference lacks %q", want)
		}
	}
}

// Two keys must not share a variable or a flag.
func TestNamesAreUnique(t *testing.T) {
	seen := map[string]string{}
	for _, e := range config.Reference() {
		for _, n := range []string{e.Env, e.Flag} {
			if n != "" && seen[n] != "" {
				t.Errorf("%s and %s are both %s", seen[n], e.Key, n)
			}
			seen[n] = e.Key
		}
	}
}

func TestPrecedence(t *testing.T) {
	file := write(t, "node: file\nlog_level: warn\nsip: {leader_wait: 20s}\n")
	load := func(environ []string, args ...string) config.Config {
		t.Helper()
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		config.AddFlags(fs)
		if err := fs.Parse(args); err != nil {
			t.Fatal(err)
		}
		c, err := config.Load(config.Sources{File: file, Environ: environ, Flags: fs})
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	c := load(nil)
	if c.Node != "file" || c.SIP.LeaderWait != 20*time.Second || c.SIP.MaxConnections != config.Default().SIP.MaxConnections || !c.SIP.DigestMD5 ||
		c.PoolURI != "sip:parley@contoso.test" {
		t.Errorf("file over default: %+v", c)
	}
	env := []string{"HOME=/x", "PARLEY_NODE=env", "PARLEY_SIP_DIGEST_MD5=false", "PARLEY_SIP_MAX_CONNECTIONS=99", "PARLEY_SIP_LEADER_WAIT=1m", "PARLEY_SERVER=client's"}
	c = load(env)
	if c.Node != "env" || c.SIP.DigestMD5 || c.SIP.MaxConnections != 99 || c.SIP.LeaderWait != time.Minute || c.LogLevel != "warn" {
		t.Errorf("environment over file: %+v", c)
	}
	c = load(env, "--node", "flag", "--sip-digest-md5=true")
	if c.Node != "flag" || !c.SIP.DigestMD5 || c.SIP.MaxConnections != 99 {
		t.Errorf("flag over environment: %+v", c)
	}
}

func TestPaths(t *testing.T) {
	file := write(t, "node: n1\ndata: data\ntls: {ca: /etc/ca.pem, cert: ../cert.pem}\nfeeds: [{name: f, dir: out}]\n"+
		"mail_servers: [{name: m, ca_file: ca, password_file: /run/p}]\nfiles: {s3: {secret_key_file: s3}}\n"+
		"admin: {credentials: [{name: a, sha256_file: hash}]}\nmetrics: {token_sha256_file: hash}\n")
	dir := filepath.Dir(file)
	if _, err := config.Load(config.Sources{File: file}); err == nil || !strings.Contains(err.Error(), "sha256_file") {
		t.Errorf("a secret's file is missing: %v", err)
	}
	if err := os.WriteFile(filepath.Join(dir, "hash"), []byte("\ufeff"+strings.Repeat("0A", 32)+"  admin.token\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := config.Load(config.Sources{File: file})
	if err != nil {
		t.Fatal(err)
	}
	if c.Data != filepath.Join(dir, "data") || c.TLS.CA != "/etc/ca.pem" || c.TLS.Cert != filepath.Join(filepath.Dir(dir), "cert.pem") ||
		c.Feeds[0].Dir != filepath.Join(dir, "out") || c.MailServers[0].CAFile != filepath.Join(dir, "ca") || c.MailServers[0].PasswordFile != "/run/p" || c.Admin.Credentials[0].SHA256 != strings.Repeat("0a", 32) ||
		c.Metrics.TokenSHA256 != strings.Repeat("0a", 32) || c.Files.S3.SecretKeyFile != filepath.Join(dir, "s3") {
		t.Errorf("%+v", c)
	}
}

// The meaning of a value depends on its key, not on how the file was saved or on the type that YAML finds.
func TestForms(t *testing.T) {
	load := func(text string, environ ...string) config.Config {
		t.Helper()
		c, err := config.Load(config.Sources{File: write(t, text), Environ: environ})
		if err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		return c
	}
	const text = "node: 010\ndata: no\ndemo: yes\nlog_level:\nsip: {digest_md5: off, max_connections: 30 000, leader_wait: 5 sec}\n"
	wide := "\xff\xfe"
	for _, c := range text {
		wide += string([]byte{byte(c), 0})
	}
	for _, text := range []string{text, "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"), wide, strings.ReplaceAll(text, "yes", "$TRUE"), strings.ReplaceAll(text, ": ", ":\u00a0")} {
		c := load(text)
		if c.Node != "010" || filepath.Base(c.Data) != "no" || !c.Demo || c.LogLevel != "info" || c.SIP.DigestMD5 || c.SIP.MaxConnections != 30000 || c.SIP.LeaderWait != 5*time.Second {
			t.Errorf("%q: %+v", text, c)
		}
	}
	c := load("node: a\nfeeds:\n- &f {name: f, every: 1m}\n- {<<: *f, name: g}\nadmin: {credentials: []}\n", "PARLEY_NODE=", "PARLEY_DEMO= on\r")
	if c.Node != "a" || !c.Demo || len(c.Feeds) != 2 || c.Feeds[1].Name != "g" || c.Feeds[1].Every != time.Minute {
		t.Errorf("aliases and empty variables: %+v", c)
	}
}

// Unknown variables are reported, but do not prevent the start of a node.
func TestVariablesOfOthers(t *testing.T) {
	var told []string
	src := config.Sources{File: write(t, "node: n1\n"), Warn: func(text string) { told = append(told, text) },
		Environ: []string{"PARLEY_SERVICE_HOST=10.96.0.7", "PARLEY_PORT=tcp://10.96.0.7:5061", "PARLEY_NODE=n2", "PARLEY_DIR=/x"}}
	if c, err := config.Load(src); err != nil || c.Node != "n2" {
		t.Fatalf("%+v, %v", c, err)
	}
	if len(told) != 1 || !strings.Contains(told[0], "PARLEY_PORT, PARLEY_SERVICE_HOST;") || !strings.Contains(told[0], "enableServiceLinks") {
		t.Errorf("%q", told)
	}
	src.Environ = []string{"PARLEY_LISTEN_SIPP=x"}
	if _, err := config.Load(src); err != nil || len(told) != 2 || !strings.Contains(told[1], "PARLEY_LISTEN_SIPP; `parley config reference`") {
		t.Errorf("%q, %v", told, err)
	}
}

func TestLoadRefuses(t *testing.T) {
	for name, c := range map[string]struct {
		text    string
		environ []string
		want    string
	}{
		"unknown key":           {text: "nod: n1\n", want: "nod"},
		"unknown nested key":    {text: "listen: {sipp: x}\n", want: "sipp"},
		"unknown key in a list": {text: "feeds: [{nam: x}]\n", want: "nam"},
		"dotted key":            {text: "backup.every: 1h\n", want: "the nested keys `backup: {every: VALUE}`?"},
		"no section":            {text: "every: 1h\n", want: "backup.every"},
		"unknown second key":    {text: "backup:\n  keep: 1\n  evry: 1h\n", want: "line 3, column 3: backup: "},
		"key twice":             {text: "node: a\nnode: b\n", want: `the key "node" is also in line 1`},
		"a star without quotes": {text: "files: {blocked: [*.bat]}\n", want: "needs quotes"},
		"not YAML":              {text: "node: [\n", want: "not YAML"},
		"a list for a word":     {text: "node: [a, b]\n", want: "node"},
		"a word for a section":  {text: "listen: here\n", want: "listen"},
		"not a duration":        {text: "sip: {leader_wait: soon}\n", want: "leader_wait"},
		"not a number":          {text: "sip: {max_connections: many}\n", want: "max_connections"},
		"not a truth value":     {text: "demo: perhaps\n", want: "demo"},
		"a tab":                 {text: "sip:\n\tleader_wait: 3s\n", want: "line 2 begins with a tab; indent with spaces"},
		"no-break space":        {text: "sip:\n\u00a0 leader_wait: 3s\n  digest_md5: yes\n", want: "line 2 has a no-break space"},
		"no unit":               {text: "sip:\n  leader_wait: 3\n", want: `line 2, column 16: sip.leader_wait: "3" has no unit`},
		"no unit, variable":     {text: "node: n1\n", environ: []string{"PARLEY_SIP_LEADER_WAIT=3"}, want: `PARLEY_SIP_LEADER_WAIT: sip.leader_wait: "3" has no unit`},
		"thousands or a point":  {text: "sip: {max_connections: 30.000}\n", want: "30000 or the decimal 30.000"},
		"octal or not":          {text: "sip: {max_connections: 010}\n", want: "10, or 8"},
		"a code page":           {text: "node: n1 # f\xfcr Anna\n", want: "line 1, column 13: byte 0xfc is not UTF-8"},
		"no hash":               {text: "admin: {credentials: [{name: a, sha256_file: parley.yaml}]}\n", want: "parley.yaml: the file has 0 SHA-256 hashes"},
		"metrics token twice":   {text: "metrics: {token_sha256: x, token_sha256_file: y}\n", want: "metrics: both token_sha256 and token_sha256_file"},
		"secret twice":          {text: "admin: {credentials: [{name: a, sha256: x, sha256_file: y}]}\n", want: "both"},
	} {
		_, err := config.Load(config.Sources{File: write(t, c.text), Environ: c.environ})
		if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := config.Load(config.Sources{File: "/nowhere/parley.yaml"}); err == nil {
		t.Error("a missing file was read")
	}
}

func TestCheck(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "")
	file := pool(t)
	good := func() config.Config {
		c, err := config.Load(config.Sources{File: file})
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	c := good()
	if err := c.Check(time.Now()); err != nil {
		t.Fatalf("a configuration of pool init is refused: %v", err)
	}
	other := filepath.Join(filepath.Dir(file), "..", "n2")
	for name, tc := range map[string]struct {
		change func(*config.Config)
		keys   string
	}{
		"no node":               {func(c *config.Config) { c.Node = "" }, "node"},
		"node in capitals":      {func(c *config.Config) { c.Node = "N1" }, "node"},
		"no data":               {func(c *config.Config) { c.Data = "" }, "data"},
		"domain":                {func(c *config.Config) { c.Domain = "Contoso_" }, "domain"},
		"pool URI elsewhere":    {func(c *config.Config) { c.PoolURI = "sip:parley@elsewhere.test" }, "pool_uri"},
		"pool URI with a param": {func(c *config.Config) { c.PoolURI = "sip:parley@contoso.test;x=y" }, "pool_uri"},
		"level":                 {func(c *config.Config) { c.LogLevel = "loud" }, "log_level"},
		"no client listener":    {func(c *config.Config) { c.Listen = config.Listen{Peer: ":1"} }, "listen.sip"},
		"no peer":               {func(c *config.Config) { c.Listen.Peer = "" }, "listen.peer"},
		"no port":               {func(c *config.Config) { c.Listen.HTTPS = "127.0.0.1" }, "listen.https"},
		"big port":              {func(c *config.Config) { c.Listen.HTTPS = "127.0.0.1:65536" }, "listen.https"},
		"same port":             {func(c *config.Config) { c.Listen.SIPS = c.Listen.SIP }, "listen.sips"},
		"open ops":              {func(c *config.Config) { c.Listen.Ops = "0.0.0.0:1" }, "listen.ops"},
		"metrics for everybody": {func(c *config.Config) { c.Listen.Metrics = "127.0.0.1:1" }, "listen.metrics"},
		"metrics, no hash":      {func(c *config.Config) { c.Listen.Metrics, c.Metrics.TokenSHA256 = ":1", "secret" }, "metrics.token_sha256"},
		"metrics, empty token":  {func(c *config.Config) { c.Metrics.TokenSHA256 = fmt.Sprintf("%x", sha256.Sum256(nil)) }, "metrics.token_sha256"},
		"metrics on ops": {func(c *config.Config) {
			c.Listen.Metrics, c.Metrics.TokenSHA256 = c.Listen.Ops, strings.Repeat("0a", 32)
		}, "listen.metrics"},
		"ops on a name":          {func(c *config.Config) { c.Listen.Ops = "myhost:1" }, "listen.ops"},
		"unchallenged, all":      {func(c *config.Config) { c.Listen.SIP = "0.0.0.0:5060" }, "listen.sip"},
		"unchallenged, no host":  {func(c *config.Config) { c.Listen.SIP = ":5060" }, "listen.sip"},
		"unchallenged, all IPv6": {func(c *config.Config) { c.Listen.SIPS = "[::]:5061" }, "listen.sips"},
		"unchallenged, LAN":      {func(c *config.Config) { c.Listen.SIPS = "192.0.2.1:5061" }, "listen.sips"},
		"unchallenged, mapped":   {func(c *config.Config) { c.Listen.SIP = "[::ffff:192.0.2.1]:5060" }, "listen.sip"},
		"unchallenged, both":     {func(c *config.Config) { c.Listen.SIP, c.Listen.SIPS = ":1", ":2" }, "listen.sip listen.sips"},
		"peer twice":             {func(c *config.Config) { c.Peers[1] = c.Peers[0] }, "peers[1].id peers[1].addr"},
		"peer with port 0":       {func(c *config.Config) { c.Peers[1].Addr = "127.0.0.1:0" }, "peers[1].addr"},
		"peer without address":   {func(c *config.Config) { c.Peers[1].Addr = "" }, "peers[1].addr"},
		"not among the peers":    {func(c *config.Config) { c.Peers = c.Peers[1:] }, "peers"},
		"only standbys":          {func(c *config.Config) { c.Peers = c.Peers[:1]; c.Peers[0].Standby = true }, "peers"},
		"no heartbeat":           {func(c *config.Config) { c.Raft.HeartbeatTimeout = 0 }, "raft.heartbeat_timeout"},
		"session too short":      {func(c *config.Config) { c.SIP.SessionExpires = 89 * time.Second }, "sip.session_expires"},
		"no connections":         {func(c *config.Config) { c.SIP.MaxConnections = 0 }, "sip.max_connections"},
		"credential hash":        {func(c *config.Config) { c.Admin.Credentials[0].SHA256 = "abc" }, "admin.credentials[0].sha256"},
		"credential name":        {func(c *config.Config) { c.Admin.Credentials[0].Name = "a b" }, "admin.credentials[0].name"},
		"feed name":              {func(c *config.Config) { c.Feeds[0].Name = "../x" }, "feeds[0].name"},
		"feed adapter":           {func(c *config.Config) { c.Feeds[0].Adapter = "fax" }, "feeds[0].adapter"},
		"feed too often":         {func(c *config.Config) { c.Feeds[0].Every = time.Millisecond }, "feeds[0].every"},
		"feed nowhere":           {func(c *config.Config) { c.Feeds[0].Dir = "" }, "feeds[0].dir"},
		"feed twice":             {func(c *config.Config) { c.Feeds = append(c.Feeds, c.Feeds[0]) }, "feeds[1].name"},
		"mail server": {func(c *config.Config) {
			c.MailServers = []config.MailServer{{Name: "relay", Address: "mx.test:25", NoTLS: true}, {Name: "relay", Address: "mx.test", Hello: "my pc"}}
		}, "mail_servers[1].name mail_servers[1].address mail_servers[1].hello"},
		"syslog server": {func(c *config.Config) {
			c.SyslogServers = []config.SyslogServer{
				{Name: "siem", Address: "siem.test:6514", CAFile: c.TLS.CA, CertFile: c.TLS.Cert, KeyFile: c.TLS.Key},
				{Name: "other", Address: "siem.test", CAFile: "/nowhere", CertFile: c.TLS.Cert},
			}
		}, "syslog_servers[1].address syslog_servers[1].ca_file syslog_servers[1].key_file"},
		"front ends": {func(c *config.Config) {
			c.SIP.FrontEnds = []config.FrontEnd{{Name: "front.test", CAFile: c.TLS.CA, Address: "front.test:5061", Asserts: []string{"contoso.test"}},
				{Name: "front.test", CAFile: c.TLS.Key, Address: "front.test", Asserts: []string{"*"}},
				{Name: "192.0.2.1", TrustFrom: true, Servers: []string{"192.0.2.0/24", "fe1.test"}}}
		}, "sip.front_ends[1].name sip.front_ends[1].ca_file sip.front_ends[1].address" +
			" sip.front_ends[1].asserts[0] sip.front_ends[2].name sip.front_ends[2].ca_file" +
			" sip.front_ends[2].trust_from sip.front_ends[2].servers[1]"},
		"mail password, no TLS": {func(c *config.Config) {
			c.MailServers = []config.MailServer{{Name: "relay", Address: "mx.test:25", NoTLS: true, User: "u", PasswordFile: c.TLS.Key}}
		}, "mail_servers[0].user"},
		"mail password for all": {func(c *config.Config) {
			c.MailServers = []config.MailServer{{Name: "relay", Address: "mx.test:25", User: "u", PasswordFile: c.TLS.Cert}}
		}, "mail_servers[0].password_file"},
		"no mail certificate": {func(c *config.Config) {
			c.MailServers = []config.MailServer{{Name: "relay", Address: "mx.test:25", CAFile: "/nowhere"}}
		}, "mail_servers[0].ca_file"},
		"service without a client": {func(c *config.Config) {
			c.OIDC.Issuer, c.OIDC.ClientSecretFile, c.OIDC.CAFile = "https://login.test", c.TLS.Cert, "/nowhere"
			c.OIDC.Claim, c.OIDC.Scopes = "", nil
		}, "oidc.client_id oidc.claim oidc.scopes oidc.client_secret_file oidc.ca_file"},
		"no SIP rate": {func(c *config.Config) {
			c.SIP.RequestsPerSecond = 0
		}, "sip.requests_per_second"},
		"no SIP burst": {func(c *config.Config) {
			c.SIP.RequestBurst = -1
		}, "sip.request_burst"},
		"no sign-in fits": {func(c *config.Config) {
			c.SIP.AnonymousRequestBurst = 2
		}, "sip.anonymous_request_burst"},
		"service without TLS": {func(c *config.Config) { c.OIDC.Issuer, c.OIDC.ClientID = "http://login.test", "parley" }, "oidc.issuer"},
		"push to anywhere": {func(c *config.Config) {
			c.Push = config.Push{Services: []string{"https://*.test", "https://*.push.contoso.test"}}
			c.SigningKey = ""
		}, "push.services push.contact push.services"},
		"collector without http": {func(c *config.Config) { c.Tracing.Collector = "127.0.0.1:4318" }, "tracing.collector"},
		"more than all commands": {func(c *config.Config) { c.Tracing.Part = 50 }, "tracing.part"},
		"client without service": {func(c *config.Config) { c.OIDC.ClientID = "parley" }, "oidc.issuer"},
		"service is no address":  {func(c *config.Config) { c.OIDC.Issuer, c.OIDC.ClientID = "login.test\x00", "parley" }, "oidc.issuer"},
		"wrong backups": {func(c *config.Config) {
			c.Backup = config.Backup{Dir: "s3://b/d", At: "2am", Keep: -1, Recipients: []string{"AGE-SECRET-KEY-1"}}
		}, "backup.dir backup.every backup.at backup.keep backup.recipients"},
		"backups in the data":     {func(c *config.Config) { c.Backup.Dir = filepath.Join(c.Data, "backup") }, "backup.dir"},
		"bucket without a server": {func(c *config.Config) { c.Files.S3.Bucket = "parley" }, "files.s3.endpoint"},
		"bucket without keys": {func(c *config.Config) {
			c.Files.S3 = config.S3{Endpoint: "s3.test", Bucket: "Parley", SecretKeyFile: c.TLS.Cert, CAFile: "/nowhere"}
		}, "files.s3.endpoint files.s3.bucket files.s3.region files.s3.access_key files.s3.secret_key_file files.s3.ca_file"},
		"no certificate":         {func(c *config.Config) { c.TLS.Cert = "" }, "tls.cert"},
		"certificate is missing": {func(c *config.Config) { c.TLS.Cert = "/nowhere" }, "tls.cert"},
		"CA is no certificate":   {func(c *config.Config) { c.TLS.CA = file }, "tls.ca"},
		"certificate of another": {func(c *config.Config) { c.TLS.Cert, c.TLS.Key = other+"/cert.pem", other+"/key.pem" }, "tls.cert"},
		"key of another":         {func(c *config.Config) { c.TLS.Key = other + "/key.pem" }, "tls.cert"},
		"another pool's CA":      {func(c *config.Config) { c.TLS.CA = filepath.Join(filepath.Dir(pool(t)), "ca.pem") }, "tls.cert"},
	} {
		c := good()
		tc.change(&c)
		var keys []string
		for _, p := range config.Problems(c.Check(time.Now())) {
			keys = append(keys, p.Key)
			if strings.Contains(p.Text, "\n") {
				t.Errorf("%s: more than one line: %q", name, p.Text)
			}
		}
		if strings.Join(keys, " ") != tc.keys {
			t.Errorf("%s: refused for %q, want %q", name, keys, tc.keys)
		}
	}
	for name, at := range map[string]time.Time{"too early": time.Now().Add(-48 * time.Hour), "ended": time.Now().AddDate(21, 0, 0)} {
		if ps := config.Problems(c.Check(at)); len(ps) != 1 || ps[0].Key != "tls.cert" {
			t.Errorf("%s: %v", name, ps)
		}
	}
	if err := os.Chmod(c.TLS.Key, 0o644); err != nil {
		t.Fatal(err)
	}
	if ps := config.Problems(c.Check(time.Now())); len(ps) != 1 || ps[0].Key != "tls.key" {
		t.Errorf("a key that others can read: %v", ps)
	}
}

// A configuration that is refused for unchallenged loopback is accepted with a challenge. All loopback addresses count.
func TestLoopback(t *testing.T) {
	c, err := config.Load(config.Sources{File: pool(t)})
	if err != nil {
		t.Fatal(err)
	}
	for _, addr := range []string{"127.0.0.1:1", "127.9.8.7:1", "[::1]:1", "localhost:1", "[::ffff:127.0.0.1]:1"} {
		c.Listen.SIP = addr
		if err := c.Check(time.Now()); err != nil {
			t.Errorf("%s: %v", addr, err)
		}
	}
	c.Listen.SIP, c.SIP.LoopbackWithoutChallenge = "0.0.0.0:1", false
	if err := c.Check(time.Now()); err != nil {
		t.Errorf("challenged listener off loopback: %v", err)
	}
}

func TestKeys(t *testing.T) {
	if k := config.Keys(); !slices.Contains(k, "peers[].standby") || !slices.IsSorted(k) {
		t.Errorf("%v", k)
	}
}

// The configuration of a new pool has nothing unusual, and what is dangerous in use is named.
func TestUnusual(t *testing.T) {
	c := config.Default()
	c.SigningKey = "pool.key"
	if got := c.Unusual(); got != nil {
		t.Errorf("by default: %q", got)
	}
	c.Demo, c.LogLevel, c.Scrub.Every, c.Raft.HeartbeatTimeout = true, "debug", 0, time.Second
	c.Files.S3.Endpoint = "http://s3.contoso.test"
	var keys []string
	for _, text := range c.Unusual() {
		key, _, _ := strings.Cut(text, ":")
		keys = append(keys, key)
	}
	if got := strings.Join(keys, " "); got != "demo log_level scrub.every files.s3.endpoint raft.heartbeat_timeout" {
		t.Error(got)
	}
}
