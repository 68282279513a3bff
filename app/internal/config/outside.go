package config

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"strings"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"parley/internal/base/panics"
	"parley/internal/base/retry"
	"parley/internal/storage/s3"
	"parley/internal/text/userinput"
)

// Outside services: what their settings must be, and the clients that follow from them. Credentials come from settings, files and
// the environment, and are never looked for on the network.

// Trusting returns a transport that trusts the certificates in a file, or those of the system if there is none.
func Trusting(caFile string) (*http.Transport, error) {
	t := http.DefaultTransport.(*http.Transport).Clone()
	if caFile == "" {
		return t, nil
	}
	b, err := userinput.PEM(caFile)
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(b) {
		return nil, fmt.Errorf("%s has no certificate in PEM form", caFile)
	}
	t.TLSClientConfig = &tls.Config{RootCAs: pool}
	return t, nil
}

// safeURL reports whether secrets may be sent to an address.
func safeURL(address string) bool {
	u, err := url.Parse(address)
	return err == nil && u.Host != "" && (u.Scheme == "https" || u.Scheme == "http" && net.ParseIP(u.Hostname()).IsLoopback())
}

func (s *S3) paths() []*string {
	return []*string{&s.AccessKeyFile, &s.SecretKeyFile, &s.SessionTokenFile, &s.CAFile}
}

var bucketRE = regexp.MustCompile(`^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$`)

// Check is Config.Check for a bucket that is named elsewhere, such as on the command line.
func (s *S3) Check() error {
	k := &checker{}
	s.check(k, "s3")
	return errors.Join(k.problems...)
}

// check checks the settings of a bucket in a section.
func (s *S3) check(k *checker, key string) {
	if s.Endpoint == "" {
		if s.Bucket != "" {
			k.add(key+".endpoint", "%s.bucket is set, but not the address of the server, such as https://s3.contoso.test", key)
		}
		return
	}
	if u, err := url.Parse(s.Endpoint); err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http" || u.RawQuery != "" || u.User != nil {
		k.add(key+".endpoint", "%q is not an address such as https://s3.contoso.test", s.Endpoint)
	} else if a := s3.Addressing(s.Addressing); a != "" && a != s3.InPath && (a != s3.InHost || net.ParseIP(u.Hostname()) != nil) {
		k.add(key+".addressing", "%q is not possible; use path, or host if the endpoint has a name", s.Addressing)
	}
	if !bucketRE.MatchString(s.Bucket) {
		k.add(key+".bucket", "%q is not the name of a bucket; use 3 to 63 lower-case letters, digits, \".\" and \"-\"", s.Bucket)
	}
	if s.Region == "" {
		k.add(key+".region", "it is missing; most servers accept us-east-1")
	}
	if !s.keysInEnvironment() {
		if (s.AccessKey == "") == (s.AccessKeyFile == "") {
			k.add(key+".access_key", "set either this or access_key_file; or no keys at all, and the variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
		}
		if s.SecretKeyFile == "" {
			k.add(key+".secret_key_file", "it is missing; name the file that has the secret of the access key")
		}
	}
	k.secret(key+".secret_key_file", s.SecretKeyFile)
	k.secret(key+".session_token_file", s.SessionTokenFile)
	for _, f := range [][2]string{{".access_key_file", s.AccessKeyFile}, {".ca_file", s.CAFile}} {
		if _, err := os.Stat(f[1]); f[1] != "" && err != nil {
			k.add(key+f[0], "%v", err)
		}
	}
}

func (c *Config) checkLockedBuckets(k *checker) {
	seen := map[string]bool{}
	for i := range c.LockedBuckets {
		b, key := &c.LockedBuckets[i], fmt.Sprintf("locked_buckets[%d]", i)
		switch b.check(k, key); {
		case b.Endpoint == "" && b.Bucket == "":
			k.add(key+".endpoint", "it is missing; name the S3 server, such as https://s3.contoso.test, and the bucket")
		case seen[b.Bucket]:
			k.add(key+".bucket", "%q is there twice; feeds know a bucket by its name", b.Bucket)
		case b.Endpoint == c.Files.S3.Endpoint && b.Bucket == c.Files.S3.Bucket:
			k.add(key+".bucket", "%q is also files.s3.bucket, which must not keep versions; use another bucket", b.Bucket)
		}
		seen[b.Bucket] = true
	}
}

// local reports whether the server is on this machine.
func (s *S3) local() bool {
	u, err := url.Parse(s.Endpoint)
	return err == nil && IsLoopback(net.JoinHostPort(u.Hostname(), "0"))
}

func environmentKeys() s3.Keys {
	return s3.Keys{AccessKey: os.Getenv("AWS_ACCESS_KEY_ID"), Secret: os.Getenv("AWS_SECRET_ACCESS_KEY"), SessionToken: os.Getenv("AWS_SESSION_TOKEN")}
}

// keysInEnvironment reports whether the environment has keys, and the settings have no part of any.
func (s *S3) keysInEnvironment() bool {
	env := environmentKeys()
	return s.AccessKey+s.AccessKeyFile+s.SecretKeyFile+s.SessionTokenFile == "" && env.AccessKey != "" && env.Secret != ""
}

func (s *S3) keys() (k s3.Keys, err error) {
	if s.keysInEnvironment() {
		return environmentKeys(), nil
	}
	k.AccessKey = s.AccessKey
	for to, file := range map[*string]string{&k.AccessKey: s.AccessKeyFile, &k.Secret: s.SecretKeyFile, &k.SessionToken: s.SessionTokenFile} {
		if file != "" && err == nil {
			*to, err = userinput.FirstLine(file)
		}
	}
	return k, err
}

// Open returns the bucket, nil if there is none.
func (s *S3) Open() (*s3.Bucket, error) {
	if s.Endpoint == "" {
		return nil, nil
	}
	u, err := url.Parse(s.Endpoint)
	if err != nil {
		return nil, err
	}
	t, err := Trusting(s.CAFile)
	if err != nil {
		return nil, err
	}
	return s3.New(s3.Config{Endpoint: u, Addressing: s3.Addressing(s.Addressing), Bucket: s.Bucket, Region: s.Region, Keys: s.keys, Transport: t}), nil
}

func (m *MailServer) checkSignIn(k *checker, key string) {
	ways := 0
	for _, setting := range []string{m.PasswordFile, m.TokenFile, m.OAuth.TokenURL} {
		if setting != "" {
			ways++
		}
	}
	if m.User == "" && ways > 0 || m.User != "" && (ways != 1 || m.NoTLS) {
		k.add(key+".user", "set user together with one of password_file, token_file and oauth, and only with TLS")
	}
	if m.NoTLS && m.ImplicitTLS {
		k.add(key+".implicit_tls", "no_tls is set too; remove one")
	}
	if o := m.OAuth; o != (OAuth{}) && (!safeURL(o.TokenURL) || o.ClientID == "" || o.ClientSecretFile == "") {
		k.add(key+".oauth", "set token_url (with https), client_id and client_secret_file")
	}
	k.secret(key+".password_file", m.PasswordFile)
	k.secret(key+".token_file", m.TokenFile)
	k.secret(key+".oauth.client_secret_file", m.OAuth.ClientSecretFile)
}

// tokenWithin limits a request for an access token, with its repetitions.
const tokenWithin = 30 * time.Second

// Tokens returns what gives the present access token for the mail server, nil if it takes a password. A token of the service is used until
// it ends.
func (m *MailServer) Tokens() func(context.Context) (string, error) {
	if m.TokenFile != "" {
		return func(context.Context) (string, error) { return userinput.FirstLine(m.TokenFile) }
	}
	if m.OAuth.TokenURL == "" {
		return nil
	}
	var mu panics.Mutex
	var token *oauth2.Token
	return func(ctx context.Context) (_ string, err error) {
		mu.LockLong()
		defer mu.Unlock()
		if !token.Valid() || token.Expiry.IsZero() {
			if token, err = m.newToken(ctx); err != nil {
				return "", fmt.Errorf("get a token from %s: %.300s", m.OAuth.TokenURL, strings.Join(strings.Fields(err.Error()), " "))
			}
		}
		return token.AccessToken, nil
	}
}

func (m *MailServer) newToken(ctx context.Context) (*oauth2.Token, error) {
	secret, err := userinput.FirstLine(m.OAuth.ClientSecretFile)
	if err != nil {
		return nil, err
	}
	t, err := Trusting(m.CAFile)
	if err != nil {
		return nil, err
	}
	defer t.CloseIdleConnections()
	c := clientcredentials.Config{TokenURL: m.OAuth.TokenURL, ClientID: m.OAuth.ClientID, ClientSecret: secret, Scopes: strings.Fields(m.OAuth.Scope)}
	return c.Token(context.WithValue(ctx, oauth2.HTTPClient, &http.Client{Transport: retry.Transport(t), Timeout: tokenWithin}))
}
