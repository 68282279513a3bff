package config

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

// Ineffective returns a warning for each key or entry that has no effect.
func (c *Config) Ineffective(now time.Time) []string {
	warnings := append(c.blockedWarnings(), c.ineffectiveKeyWarnings(now)...)
	isChosen := !slices.Equal(c.SIP.Authentication, Default().SIP.Authentication)
	if isChosen && slices.Contains(c.SIP.Authentication, "kerberos") && c.SIP.KerberosKeytab == "" {
		warnings = append(warnings, "sip.authentication: kerberos has no effect without sip.kerberos_keytab")
	}
	return warnings
}

// ineffectiveKeyWarnings names the keys that differ from their defaults, although their feature is off. Check accepts
// most such keys. If Check refuses a key of a feature, that feature gets no warning.
func (c *Config) ineffectiveKeyWarnings(now time.Time) (out []string) {
	// A key belongs to the first feature that has its prefix.
	features := []struct {
		prefix, needs string
		isOn          bool
	}{
		{"backup.passphrase_file", "", true}, // the keys also encrypt what `backup create` gets
		{"backup.recipients", "", true},
		{"backup.s3.", "backup.s3.endpoint", c.Backup.S3.Endpoint != ""},
		{"backup.", "backup.dir or backup.s3.endpoint", c.Backup.Scheduled()},
		{"files.accept_unscanned", "files.clamd", c.Files.Clamd != ""},
		{"files.s3.", "files.s3.endpoint", c.Files.S3.Endpoint != ""},
		{"mail.", "mail.server", c.Mail.Server != ""},
		{"metrics.", "listen.metrics", c.Listen.Metrics != ""},
		{"oidc.", "oidc.issuer", c.OIDC.Issuer != ""},
		{"push.", "push.services", len(c.Push.Services) > 0},
		{"tls.acme.", "tls.acme.directory", c.TLS.ACME.Directory != ""},
		{"tracing.", "tracing.collector", c.Tracing.Collector != ""},
	}
	problems := sync.OnceValue(func() []*Problem { return Problems(c.Check(now)) })
	isRefused := func(prefix string) bool {
		return slices.ContainsFunc(problems(), func(p *Problem) bool { return strings.HasPrefix(p.Key, prefix) })
	}
	defaults := Default()
	for _, key := range differingKeys([]Settings{c.Values(), defaults.Values()}) {
		for _, feature := range features {
			if !strings.HasPrefix(key, feature.prefix) {
				continue
			}
			if !feature.isOn && !isRefused(feature.prefix) {
				out = append(out, fmt.Sprintf("%s: it has no effect without %s", key, feature.needs))
			}
			break
		}
	}
	return out
}
