package config

import (
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/app/internal/pki"
	"parley/internal/text/mailaddr"
	"parley/log/event"
	"parley/sipfront/kerberos"
)

// Problem is one reason to refuse a configuration.
type Problem struct {
	Key  string `json:"key"`
	Text string `json:"problem"` // what is wrong and what to do
}

// Error returns key and text.
func (p *Problem) Error() string { return p.Key + ": " + p.Text }

var (
	nameRE   = regexp.MustCompile(`^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$`)
	adminRE  = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._@-]{0,62}$`)
	domainRE = regexp.MustCompile(`^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)*[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$`)
)

// Check returns all reasons to refuse the configuration, or nil. It checks the values and the current certificate
// files. A node does not start with a configuration that Check refuses.
func (c *Config) Check(now time.Time) error {
	k := &checker{}
	c.checkNames(k)
	c.checkHost(k)
	if err := CheckSite(c.Site); err != nil {
		k.add("site", "%v", err)
	}
	c.checkListen(k)
	c.checkNetwork(k)
	c.checkPeers(k)
	c.checkTimers(k)
	c.checkSIP(k)
	c.checkFrontEnds(k)
	c.checkAdmin(k)
	c.checkFeeds(k)
	c.checkSigningKey(k)
	if s := c.Scrub; s.Every != 0 && s.Every < time.Minute {
		k.add("scrub.every", "%v is out of range; use 1m or more, or 0 for never", s.Every)
	}
	if s := c.Scrub; s.CompareEvery != 0 && s.CompareEvery < time.Second {
		k.add("scrub.compare_every", "%v is out of range; use 1s or more, or 0 for never", s.CompareEvery)
	}
	if e := c.Retention.Every; e < time.Second {
		k.add("retention.every", "%v is out of range; use 1s or more", e)
	}
	if l := c.Limits; min(l.PostsPerMinute, l.ReadsPerMinute, l.ChangesPerMinute) < 0 {
		k.add("limits", "a number is negative; use 1 or more, or 0 for no limit")
	}
	c.checkPrograms(k)
	c.checkMailServers(k)
	c.checkMail(k)
	c.checkSyslogServers(k)
	c.checkLockedBuckets(k)
	c.checkOIDC(k)
	c.checkPush(k)
	c.checkTracing(k)
	c.Files.S3.check(k, "files.s3")
	c.Backup.check(k, c.Data)
	c.checkTLS(k, now)
	return errors.Join(k.problems...)
}

// Problems returns the problems in an error of Check.
func Problems(err error) []*Problem {
	if err == nil {
		return nil
	}
	var one *Problem
	if many, ok := err.(interface{ Unwrap() []error }); ok {
		var out []*Problem
		for _, e := range many.Unwrap() {
			out = append(out, Problems(e)...)
		}
		return out
	}
	if errors.As(err, &one) {
		return []*Problem{one}
	}
	return []*Problem{{Text: err.Error()}}
}

const hashOfNothing = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"

type checker struct{ problems []error }

func (k *checker) add(key, format string, args ...any) {
	k.problems = append(k.problems, &Problem{Key: key, Text: fmt.Sprintf(format, args...)})
}

func (c *Config) checkNames(k *checker) {
	if !nameRE.MatchString(c.Node) {
		k.add("node", "%q is not a node name; use 1 to 63 lower-case letters, digits and \"-\"", c.Node)
	}
	if c.Data == "" {
		k.add("data", "no data directory; set one that only this node writes into")
	}
	user, host, ok := strings.Cut(strings.TrimPrefix(c.PoolURI, "sip:"), "@")
	if !ValidDomain(c.Domain) {
		k.add("domain", "%q is not a lower-case domain name", c.Domain)
	} else if !strings.HasPrefix(c.PoolURI, "sip:") || !ok || user == "" || host != c.Domain ||
		string(event.UserPrincipal(c.PoolURI)) != c.PoolURI {
		k.add("pool_uri", "%q is not a lower-case address in the pool's domain; use sip:NAME@%s", c.PoolURI, c.Domain)
	}
	if _, err := c.Level(); err != nil {
		k.add("log_level", "%q is not a level; use debug, info, warn or error", c.LogLevel)
	}
}

// ValidDomain reports whether s is a lower-case domain name (RFC 1123 section 2.1).
func ValidDomain(s string) bool { return len(s) <= 253 && domainRE.MatchString(s) }

// Level returns the minimum level for log messages.
func (c *Config) Level() (slog.Level, error) {
	var l slog.Level
	switch c.LogLevel {
	case "debug", "info", "warn", "error":
		return l, l.UnmarshalText([]byte(c.LogLevel))
	}
	return l, fmt.Errorf("%q is not a log level; use debug, info, warn or error", c.LogLevel)
}

func (c *Config) checkHost(k *checker) {
	if c.Host == "" {
		return
	}
	if host, err := ParseHost(c.Host); err != nil {
		k.add("host", "%v", err)
	} else if host != c.Host {
		k.add("host", "write %s instead of %q", host, c.Host)
	}
}

func (c *Config) checkListen(k *checker) {
	if c.Listen.Peer == "" {
		k.add("listen.peer", "no address for the other nodes; set HOST:PORT")
	}
	if !c.HasSIP() && c.Listen.HTTPS == "" {
		k.add("listen.sip", "none of listen.https, listen.sip and listen.sips is set, so no client could sign in")
	}
	for _, l := range c.Listeners() {
		if _, err := checkAddr(l.Addr); err != nil && strings.HasPrefix(l.Key, "listen.") { // checkTLS has the other
			k.add(l.Key, "%v", err)
		}
	}
	collisions, _ := c.collisions()
	for _, p := range collisions {
		k.problems = append(k.problems, p)
	}
	if _, err := checkAddr(c.Listen.Ops); err == nil && !IsLoopback(c.Listen.Ops) {
		k.add("listen.ops", "%s is not a loopback address, and this service has no access control; use 127.0.0.1:PORT, and listen.metrics for other machines", c.Listen.Ops)
	}
	switch {
	case c.Metrics.TokenSHA256 == hashOfNothing:
		k.add("metrics.token_sha256", "this is the SHA-256 of an empty text; hash the token again")
	case c.Metrics.TokenSHA256 != "":
		k.hash("metrics.token_sha256", c.Metrics.TokenSHA256)
	case c.Listen.Metrics != "":
		k.add("listen.metrics", "everybody could read the metrics at %s; set metrics.token_sha256 to the SHA-256 of a token", c.Listen.Metrics)
	}
}

// checkAddr checks HOST:PORT and returns the port.
func checkAddr(addr string) (int, error) {
	_, p, err := net.SplitHostPort(addr)
	if err != nil {
		return 0, fmt.Errorf("%q is not HOST:PORT", addr)
	}
	port, err := strconv.ParseUint(p, 10, 16)
	if err != nil {
		return 0, fmt.Errorf("%q has no port from 0 to 65535", addr)
	}
	return int(port), nil
}

// IsLoopback reports whether HOST:PORT is reachable only from this machine: 127.0.0.0/8, ::1 or localhost. Other
// names do not count, even if they resolve to a loopback address today.
func IsLoopback(addr string) bool {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return false
	}
	if strings.EqualFold(host, "localhost") {
		return true
	}
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.Unmap().IsLoopback()
}

func (c *Config) checkPeers(k *checker) {
	seen, addrs := map[string]bool{}, map[string]string{}
	voters := 0
	for i, p := range c.Peers {
		key := fmt.Sprintf("peers[%d]", i)
		if !nameRE.MatchString(p.ID) {
			k.add(key+".id", "%q is not a node name; use 1 to 63 lower-case letters, digits and \"-\"", p.ID)
		}
		if seen[p.ID] {
			k.add(key+".id", "%q is listed twice", p.ID)
		}
		seen[p.ID] = true
		if port, err := checkAddr(p.Addr); err != nil {
			k.add(key+".addr", "%v", err)
		} else if port == 0 && len(c.Peers) > 1 {
			k.add(key+".addr", "%q has port 0, which other nodes cannot reach", p.Addr)
		} else if other, dup := addrs[p.Addr]; dup {
			k.add(key+".addr", "%s is also the address of %s; each node needs its own", p.Addr, other)
		}
		addrs[p.Addr] = p.ID
		if p.HTTPS != "" {
			if _, err := checkAddr(p.HTTPS); err != nil {
				k.add(key+".https", "%v", err)
			}
		}
		if !p.Standby {
			voters++
		}
	}
	if len(c.Peers) > 0 && voters == 0 {
		k.add("peers", "all nodes are standbys; a pool needs a voter")
	}
	if len(c.Peers) > 0 && !seen[c.Node] && nameRE.MatchString(c.Node) {
		k.add("peers", "this node, %q, is not in the list; list all nodes that form the pool, or none for a node that is added later", c.Node)
	}
}

func (c *Config) checkTimers(k *checker) {
	r, before := c.Raft, len(k.problems)
	for _, t := range []struct {
		key      string
		d        time.Duration
		min, max time.Duration
	}{
		{"raft.heartbeat_timeout", r.HeartbeatTimeout, 50 * time.Millisecond, time.Minute},
		{"raft.election_timeout", r.ElectionTimeout, 50 * time.Millisecond, time.Minute},
		{"raft.leader_lease", r.LeaderLease, 20 * time.Millisecond, time.Minute},
		{"raft.commit_timeout", r.CommitTimeout, time.Millisecond, time.Second},
		{"raft.store_deadline", r.StoreDeadline, time.Second, 5 * time.Minute},
		{"raft.replace_voter_after", r.ReplaceVoterAfter, 0, 24 * time.Hour},
		{"sip.register_expires", c.SIP.RegisterExpires, 10 * time.Second, 24 * time.Hour},
		{"sip.session_expires", c.SIP.SessionExpires, 90 * time.Second, 24 * time.Hour}, // RFC 4028 section 5: at least 90 s
		{"sip.leader_wait", c.SIP.LeaderWait, 0, 30 * time.Second},
		{"sign_in_lifetime", c.SignInLifetime, time.Minute, 400 * 24 * time.Hour}, // browsers keep no cookie longer
		{"oidc.renew_every", c.OIDC.RenewEvery, time.Second, 24 * time.Hour},
		{"oidc.outage_grace", c.OIDC.OutageGrace, time.Second, 7 * 24 * time.Hour},
		{"oidc.lifetime_without_renewal", c.OIDC.LifetimeWithoutRenewal, time.Second, 24 * time.Hour},
	} {
		if t.d < t.min || t.d > t.max {
			k.add(t.key, "%v is out of range; use %v to %v", t.d, t.min, t.max)
		}
	}
	if len(k.problems) > before {
		return // the comparisons would repeat them
	}
	if r.ReplaceVoterAfter > 0 && r.ReplaceVoterAfter < 4*r.ElectionTimeout {
		k.add("raft.replace_voter_after", "%v is less than four times raft.election_timeout, %v: votes would move with every change of leader; use more, or 0 for never", r.ReplaceVoterAfter, r.ElectionTimeout)
	}
}

// schemes are the allowed values of sip.authentication.
var schemes = []string{"kerberos", "ntlm", "digest"}

func (c *Config) checkSIP(k *checker) {
	if _, err := c.SIP.ProxyNetworks(); err != nil {
		k.add("sip.proxies", "%v", err)
	}
	for _, n := range []struct {
		key      string
		n        int
		min, max int
	}{
		{"https.max_connections", c.HTTPS.MaxConnections, 1, 1_000_000},
		{"sip.max_connections", c.SIP.MaxConnections, 1, 1_000_000},
		{"sip.max_connections_per_source", c.SIP.MaxConnectionsPerSource, 1, 1_000_000},
		{"sip.requests_per_second", c.SIP.RequestsPerSecond, 1, 1_000_000},
		{"sip.request_burst", c.SIP.RequestBurst, 1, 1_000_000},
		{"sip.anonymous_requests_per_second", c.SIP.AnonymousRequestsPerSecond, 1, 1_000_000},
		{"sip.anonymous_request_burst", c.SIP.AnonymousRequestBurst, 10, 1_000_000}, // a sign-in takes several
		{"sip.deliveries_per_second", c.SIP.DeliveriesPerSecond, 0, 100_000_000},
	} {
		if n.n < n.min || n.n > n.max {
			k.add(n.key, "%d is out of range; use %d to %d", n.n, n.min, n.max)
		}
	}
	seen := map[string]bool{}
	for i, s := range c.SIP.Authentication {
		if key := fmt.Sprintf("sip.authentication[%d]", i); !slices.Contains(schemes, s) || seen[s] {
			k.add(key, "%q is unknown or listed twice; use %s", s, strings.Join(schemes, ", "))
		}
		seen[s] = true
	}
	if len(c.SIP.Authentication) == 0 {
		k.add("sip.authentication", "nobody could sign in; list at least one of %s", strings.Join(schemes, ", "))
	}
	if c.SIP.KerberosKeytab != "" {
		if _, err := kerberos.Load(c.SIP.KerberosKeytab, c.Node); err != nil {
			k.add("sip.kerberos_keytab", "%v", err)
		}
	}
	if !c.SIP.LoopbackWithoutChallenge {
		return
	}
	for _, l := range []struct{ key, addr string }{{"listen.sip", c.Listen.SIP}, {"listen.sips", c.Listen.SIPS}} {
		if _, err := checkAddr(l.addr); err == nil && !IsLoopback(l.addr) {
			k.add(l.key, "%s is not a loopback address, and sip.loopback_without_challenge lets clients in without a password; listen on 127.0.0.1, or switch that setting off", l.addr)
		}
	}
}

func (c *Config) checkAdmin(k *checker) {
	seen := map[string]bool{}
	for i, cr := range c.Admin.Credentials {
		key := fmt.Sprintf("admin.credentials[%d]", i)
		if !adminRE.MatchString(cr.Name) {
			k.add(key+".name", "%q is not a name; use letters, digits and . _ @ -, and begin with a letter or digit", cr.Name)
		}
		if seen[cr.Name] {
			k.add(key+".name", "%q is listed twice", cr.Name)
		}
		seen[cr.Name] = true
		k.hash(key+".sha256", cr.SHA256)
	}
}

// hash checks the hash of a token.
func (k *checker) hash(key, text string) {
	if b, err := hex.DecodeString(text); err != nil || len(b) != 32 {
		k.add(key, "this is not a SHA-256 in hex, which has 64 digits")
	}
}

// name checks a name in a list. seen has the earlier names of the list.
func (k *checker) name(key, name string, seen map[string]bool) {
	if !nameRE.MatchString(name) {
		k.add(key, "%q is not a name; use 1 to 63 lower-case letters, digits and \"-\"", name)
	}
	if seen[name] {
		k.add(key, "%q is listed twice", name)
	}
	seen[name] = true
}

func (c *Config) checkFeeds(k *checker) {
	seen := map[string]bool{}
	for i, f := range c.Feeds {
		key := fmt.Sprintf("feeds[%d]", i)
		k.name(key+".name", f.Name, seen)
		if f.Adapter != "lyncxml" {
			k.add(key+".adapter", "%q is not possible here: feeds in this file have the adapter lyncxml; make others with `parley feed set`", f.Adapter)
		}
		if f.Dir == "" {
			k.add(key+".dir", "no directory for the files; set one")
		}
		if f.Every < time.Second || f.Every > 30*24*time.Hour {
			k.add(key+".every", "%v is out of range; use 1s to 720h", f.Every)
		}
	}
}

func (c *Config) checkSigningKey(k *checker) {
	if c.SigningKey == "" {
		return
	}
	if _, err := pki.LoadSigningKeys(c.SigningKey); err != nil {
		k.add("signing_key", "%v", err)
	}
}

func (c *Config) checkPrograms(k *checker) {
	seen := map[string]bool{}
	for i, p := range c.Programs {
		key := fmt.Sprintf("programs[%d]", i)
		k.name(key+".name", p.Name, seen)
		if len(p.Command) == 0 || !filepath.IsAbs(p.Command[0]) {
			k.add(key+".command", "give the absolute path of a program, and its arguments")
		} else if info, err := os.Stat(p.Command[0]); err != nil || info.IsDir() || info.Mode()&0o111 == 0 {
			k.add(key+".command", "%s does not exist, or is not a program", p.Command[0])
		}
	}
}

func (c *Config) checkMail(k *checker) {
	if c.Mail.Server == "" {
		if c.Mail.From != "" {
			k.add("mail.server", "it is missing; name one of mail_servers, or remove mail.from")
		}
		return
	}
	if !slices.ContainsFunc(c.MailServers, func(m MailServer) bool { return m.Name == c.Mail.Server }) {
		k.add("mail.server", "mail_servers has no server with the name %q", c.Mail.Server)
	}
	if ascii, valid := mailaddr.ASCII(c.Mail.From); !valid || ascii != c.Mail.From {
		k.add("mail.from", "%q is not an address such as chat@contoso.test", c.Mail.From)
	}
	if after := c.Mail.MissedAfter; after < 0 || after > 12*time.Hour {
		k.add("mail.missed_after", "%s is not between 0 and 12h", after)
	}
}

func (c *Config) checkMailServers(k *checker) {
	seen := map[string]bool{}
	for i, m := range c.MailServers {
		key := fmt.Sprintf("mail_servers[%d]", i)
		k.name(key+".name", m.Name, seen)
		if host, port, err := net.SplitHostPort(m.Address); err != nil || host == "" || port == "" {
			k.add(key+".address", "%q is not HOST:PORT", m.Address)
		}
		if m.Hello != "" && !ValidDomain(strings.ToLower(m.Hello)) {
			k.add(key+".hello", "%q is not the name of a machine, such as node1.contoso.test", m.Hello)
		}
		m.checkSignIn(k, key)
		if _, err := os.Stat(m.CAFile); m.CAFile != "" && err != nil {
			k.add(key+".ca_file", "%v", err)
		}
	}
}

func (c *Config) checkSyslogServers(k *checker) {
	seen := map[string]bool{}
	for i, server := range c.SyslogServers {
		key := fmt.Sprintf("syslog_servers[%d]", i)
		k.name(key+".name", server.Name, seen)
		if host, port, err := net.SplitHostPort(server.Address); err != nil || host == "" || port == "" {
			k.add(key+".address", "%q is not HOST:PORT", server.Address)
		}
		if _, err := os.Stat(server.CAFile); server.CAFile != "" && err != nil {
			k.add(key+".ca_file", "%v", err)
		}
		if _, err := os.Stat(server.CertFile); server.CertFile != "" && err != nil {
			k.add(key+".cert_file", "%v", err)
		}
		if (server.CertFile == "") != (server.KeyFile == "") {
			k.add(key+".key_file", "a client certificate needs both cert_file and key_file")
		}
		k.secret(key+".key_file", server.KeyFile)
	}
}

// secret refuses a file with a secret that others can read. An empty name is none.
func (k *checker) secret(key, file string) {
	if file == "" {
		return
	}
	if st, err := os.Stat(file); err != nil {
		k.add(key, "%v", err)
	} else if pki.Exposed(st.Mode()) {
		k.add(key, "%s can be read by others (mode %04o); chmod 600", file, st.Mode().Perm())
	}
}

func (c *Config) checkOIDC(k *checker) {
	o := c.OIDC
	if o.Issuer == "" {
		if o.Only {
			k.add("oidc.only", "nobody could sign in, because oidc.issuer is not set")
		}
		if o.ClientID != "" {
			k.add("oidc.issuer", "oidc.client_id is set, but not the address of the service, such as https://login.contoso.test")
		}
		return
	}
	if !safeURL(o.Issuer) {
		k.add("oidc.issuer", "%q is not an address such as https://login.contoso.test", o.Issuer)
	}
	if o.ClientID == "" {
		k.add("oidc.client_id", "it is missing; the service has it once the pool is registered there")
	}
	if o.Claim == "" {
		k.add("oidc.claim", "it is missing; name the claim that has the address of a user, such as email")
	}
	if !slices.Contains(o.Scopes, "openid") {
		k.add("oidc.scopes", "%v does not include openid; add it", o.Scopes)
	}
	k.secret("oidc.client_secret_file", o.ClientSecretFile)
	if _, err := os.Stat(o.CAFile); o.CAFile != "" && err != nil {
		k.add("oidc.ca_file", "%v", err)
	}
}

var pushService = regexp.MustCompile(`^https?://(\*\.[^./*?#@]+\.)?[^/*?#@]+/?$`)

func (c *Config) checkPush(k *checker) {
	if len(c.Push.Services) == 0 {
		return
	}
	for _, s := range c.Push.Services {
		if !safeURL(s) || !pushService.MatchString(s) {
			k.add("push.services", "%q is not an address such as https://push.contoso.test or https://*.push.contoso.test", s)
		}
	}
	if to := c.Push.Contact; !strings.Contains(to, "@") && !strings.HasPrefix(to, "https://") {
		k.add("push.contact", "%q is not an address such as chat-admins@contoso.test; push services refuse a sender without one", to)
	}
	if c.SigningKey == "" {
		k.add("push.services", "Web Push needs signing_key, from which its key follows")
	}
}

func (c *Config) checkTracing(k *checker) {
	t := c.Tracing
	if u, err := url.Parse(t.Collector); t.Collector != "" && (err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http") {
		k.add("tracing.collector", "%q is not an address such as http://127.0.0.1:4318", t.Collector)
	}
	if !(t.Part >= 0 && t.Part <= 1) {
		k.add("tracing.part", "%g is not between 0 and 1; 0.01 traces one command of a hundred", t.Part)
	}
}
