package config

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestKeysOfAFeatureThatIsOffGetAWarning(t *testing.T) {
	for want, set := range map[string]func(*Config){
		"backup.keep: it has no effect without backup.dir or backup.s3.endpoint": func(c *Config) {
			c.Backup.Keep, c.Backup.PassphraseFile = 9, "backup.secret"
		},
		"backup.s3.region: it has no effect without backup.s3.endpoint": func(c *Config) {
			c.Backup.Dir, c.Backup.Keep, c.Backup.S3.Region = "/backups", 9, "eu-west-1"
		},
		"files.accept_unscanned: it has no effect without files.clamd": func(c *Config) {
			c.Files.AcceptUnscanned = true
		},
		"files.s3.region: it has no effect without files.s3.endpoint": func(c *Config) { c.Files.S3.Region = "eu" },
		"mail.missed_after: it has no effect without mail.server":     func(c *Config) { c.Mail.MissedAfter = 0 },
		"metrics.token_sha256: it has no effect without listen.metrics": func(c *Config) {
			c.Metrics.TokenSHA256 = strings.Repeat("01", 32)
		},
		"sip.authentication: kerberos has no effect without sip.kerberos_keytab": func(c *Config) {
			c.SIP.Authentication = []string{"kerberos"}
		},
		"oidc.groups_claim: it has no effect without oidc.issuer":     func(c *Config) { c.OIDC.GroupsClaim = "g" },
		"push.contact: it has no effect without push.services":        func(c *Config) { c.Push.Contact = "a@b.test" },
		"tls.acme.email: it has no effect without tls.acme.directory": func(c *Config) { c.TLS.ACME.Email = "a@b" },
		"tracing.part: it has no effect without tracing.collector":    func(c *Config) { c.Tracing.Part = 0.5 },
	} {
		c := Default()
		set(&c)
		if got := c.Warnings(time.Now()); !slices.Equal(got, []string{want}) {
			t.Errorf("the warnings are %q, want %q", got, want)
		}
	}
}

// Whoever removed oidc.only on the advice of a warning would let the passwords of leavers work again.
func TestRefusedKeysAreNotCalledIneffective(t *testing.T) {
	c := Default()
	c.OIDC.Only, c.Mail.From = true, "chat@contoso.test"
	if got := c.Warnings(time.Now()); len(got) > 0 {
		t.Errorf("the warnings are %q", got)
	}
}
