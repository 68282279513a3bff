package pooltest

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/jcmturner/gokrb5/v8/iana/etypeID"
	"github.com/jcmturner/gokrb5/v8/keytab"

	"parley/internal/storage/s3/s3test"
	"parley/internal/testutil/kdcmock"
	"parley/sipfront/siptest"
)

const kerberosRealm = "CONTOSO.TEST"

// HTTPService is the name under which browsers ask for a ticket.
const HTTPService = "HTTP/chat." + Domain

// A Keytab lets SIP clients and browsers sign in with Kerberos.
type Keytab struct {
	File string // for the configuration keys sip.kerberos_keytab and negotiate_keytab

	keys *keytab.Keytab
}

// NewKeytab writes a keytab with new keys for the pool's services.
func NewKeytab(t testing.TB) *Keytab {
	t.Helper()
	const keyVersion = 2
	keys := keytab.New()
	for _, service := range []string{"sip/chat." + Domain, HTTPService} {
		err := keys.AddEntry(service, kerberosRealm, rand.Text(), time.Unix(1, 0), keyVersion,
			etypeID.AES256_CTS_HMAC_SHA1_96)
		if err != nil {
			t.Fatal(err)
		}
	}
	content, err := keys.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	return &Keytab{File: writeSecret(t, content), keys: keys}
}

// Tickets returns the value of siptest.Options.Kerberos for a user.
func (k *Keytab) Tickets(t testing.TB, user string) func(service string) ([]byte, siptest.Keys) {
	return func(service string) ([]byte, siptest.Keys) {
		return kdcmock.Token(t, k.keys, user, kerberosRealm, service)
	}
}

// LockedBuckets starts an S3 server with Object Lock, and returns the value of the configuration key locked_buckets.
// The bucket has the name s3test.Bucket.
func LockedBuckets(t *testing.T) []map[string]string {
	t.Helper()
	return BucketConfig(t, s3test.NewLocked(t))
}

// BucketConfig is LockedBuckets for a server that the test has started, in order to look into it.
func BucketConfig(t *testing.T, server *s3test.Locked) []map[string]string {
	t.Helper()
	return []map[string]string{{
		"endpoint": server.URL, "bucket": s3test.Bucket,
		"access_key": "key", "secret_key_file": writeSecret(t, []byte("secret")),
	}}
}

func writeSecret(t testing.TB, content []byte) (file string) {
	t.Helper()
	file = filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(file, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// MailConfig returns the configuration for mails to users through the SMTP server at an address.
func MailConfig(address string) Config {
	return Config{
		"mail_servers": []map[string]any{{"name": "relay", "address": address, "no_tls": true}},
		"mail.server":  "relay", "mail.from": "chat@" + Domain,
	}
}
