package s3_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"parley/internal/storage/s3"
	"parley/internal/storage/s3/s3test"
	"parley/internal/testutil/suite"
)

func TestObjects(t *testing.T) {
	b, ctx := s3test.New(t).Open(t), t.Context()
	names := []string{"a/1", "a/2", "a/3", "a/4", "a/5", "b/1"}
	for _, name := range names {
		if err := b.Put(ctx, name, strings.NewReader(name), int64(len(name)), sha256.Sum256([]byte(name))); err != nil {
			t.Fatal(err)
		}
	}
	if err := b.Put(ctx, "c", strings.NewReader("x"), 1, sha256.Sum256([]byte("y"))); err == nil {
		t.Error("a damaged content was stored")
	}
	var found []string
	if err := b.Each(ctx, "a/", func(name string, at time.Time) error {
		if time.Since(at) > time.Hour {
			t.Errorf("%s is from %v", name, at)
		}
		found = append(found, name)
		return b.Remove(ctx, name) // the list goes on
	}); err != nil || strings.Join(found, " ") != "a/1 a/2 a/3 a/4 a/5" {
		t.Errorf("%v, %v", found, err)
	}
	if err := errors.Join(b.Remove(ctx, "a/1"), b.Has(ctx, "b/1"), b.Check(ctx)); err != nil {
		t.Error(err)
	}
	if r, err := b.Get(ctx, "b/1"); err != nil {
		t.Error(err)
	} else if got, err := io.ReadAll(r); err != nil || string(got) != "b/1" || r.Close() != nil {
		t.Errorf("%q, %v", got, err)
	}
	if _, err := b.Get(ctx, "a/1"); !errors.Is(err, fs.ErrNotExist) || !errors.Is(b.Has(ctx, "a/1"), fs.ErrNotExist) {
		t.Errorf("a removed object: %v", err)
	}
}

// What is wrong with the configuration is no missing object. Another server is not asked.
func TestFaults(t *testing.T) {
	server := s3test.New(t)
	if err := server.Open(t).Put(t.Context(), "a", strings.NewReader("a"), 1, sha256.Sum256([]byte("a"))); err != nil {
		t.Fatal(err)
	}
	elsewhere := httptest.NewServer(http.RedirectHandler(server.URL+"/"+s3test.Bucket+"/a", http.StatusTemporaryRedirect))
	defer elsewhere.Close()
	for name, c := range map[string]struct {
		change func(*s3.Config)
		want   string
	}{
		"another key":    {func(c *s3.Config) { c.AccessKey = "other" }, "InvalidAccessKeyId"},
		"no such bucket": {func(c *s3.Config) { c.Bucket = "other" }, "NoSuchBucket"},
		"no secret":      {func(c *s3.Config) { c.Secret = func() (string, error) { return "", fs.ErrPermission } }, "permission"},
		"redirect":       {func(c *s3.Config) { c.Endpoint, _ = url.Parse(elsewhere.URL) }, "307"},
	} {
		u, err := url.Parse(server.URL)
		if err != nil {
			t.Fatal(err)
		}
		conf := s3.Config{Endpoint: u, Bucket: s3test.Bucket, Region: "us-east-1", AccessKey: "key", Secret: func() (string, error) { return "secret", nil }, Transport: new(http.Transport)}
		c.change(&conf)
		if _, err := s3.New(conf).Get(t.Context(), "a"); err == nil || errors.Is(err, fs.ErrNotExist) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// direct hands requests to a handler, whatever their host is. It may change the answer.
type direct struct {
	http.Handler
	change func(*http.Request, *http.Response)
}

func (d direct) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	if r = r.Clone(r.Context()); r.Body == nil {
		r.Body = http.NoBody
	}
	d.ServeHTTP(w, r)
	resp := w.Result()
	if d.change != nil {
		d.change(r, resp)
	}
	return resp, nil
}

func open(endpoint string, a s3.Addressing, through direct) *s3.Bucket {
	return s3.New(s3.Config{Endpoint: &url.URL{Scheme: "https", Host: endpoint}, Addressing: a, Bucket: s3test.Bucket, Region: "us-east-1", Transport: through,
		Keys: func() (s3.Keys, error) {
			return s3.Keys{AccessKey: "key", Secret: "secret", SessionToken: "session"}, nil
		}})
}

func put(t *testing.T, b *s3.Bucket, name string) {
	t.Helper()
	if err := b.Put(t.Context(), name, strings.NewReader(name), int64(len(name)), sha256.Sum256([]byte(name))); err != nil {
		t.Fatal(err)
	}
}

func TestAddresses(t *testing.T) {
	for _, c := range []struct {
		endpoint   string
		addressing s3.Addressing
		want       string
	}{
		{"s3.test", "", "s3.test/parley/a%20b%2B%3D/c"},
		{"s3.test", s3.InHost, "parley.s3.test/a%20b%2B%3D/c"},
		{"parley.s3.test", s3.InHost, "parley.s3.test/a%20b%2B%3D/c"},
		{"parley.s3.test", "", "parley.s3.test/a%20b%2B%3D/c"},
		{"parley.contoso.test", "", "parley.contoso.test/parley/a%20b%2B%3D/c"}, // a server that is called like the bucket
	} {
		var last *http.Request
		b := open(c.endpoint, c.addressing, direct{s3test.New(t), func(r *http.Request, _ *http.Response) { last = r }})
		put(t, b, "a b+=/c")
		if got := last.URL.Host + last.URL.EscapedPath(); got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
		if last.Header.Get("X-Amz-Security-Token") != "session" || !strings.Contains(last.Header.Get("Authorization"), "x-amz-security-token") {
			t.Errorf("the session token is not signed: %v", last.Header)
		}
		listed := ""
		if err := b.Each(t.Context(), "a", func(name string, _ time.Time) error { listed += name; return nil }); err != nil || listed != "a b+=/c" {
			t.Errorf("%+v: listed %q, %v", c, listed, err)
		}
	}
	server := direct{Handler: s3test.New(t)}
	put(t, open("parley.s3.test", s3.InPath, server), "old")
	if err := open("parley.s3.test", "", server).Verify(t.Context(), "old", 3, sha256.Sum256([]byte("old"))); err != nil {
		t.Errorf("what version 0.2 has stored: %v", err)
	}
}

// An object of three parts arrives although the server asks to slow down, and is read although each answer breaks.
func TestLargeObject(t *testing.T) {
	suite.Long(t)
	content := make([]byte, 33<<20)
	_, _ = rand.NewChaCha8([32]byte{}).Read(content)
	server, slowed := s3test.New(t), false
	var passes int64 = 10 << 20
	b := open("s3.test", "", direct{http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPut && !slowed {
			_, _ = io.CopyN(io.Discard, r.Body, 5)
			w.WriteHeader(http.StatusServiceUnavailable)
			slowed = true
			return
		}
		server.ServeHTTP(w, r)
	}), func(_ *http.Request, resp *http.Response) {
		if resp.ContentLength > passes {
			resp.Body = io.NopCloser(io.MultiReader(io.LimitReader(resp.Body, passes), iotest.ErrReader(io.ErrUnexpectedEOF)))
		}
	}})
	server.Retention = true
	u := b.Upload(t.Context(), "large")
	_, written := io.Copy(u, io.LimitReader(bytes.NewReader(content), 1<<30))
	_, changed := u.WriteAt([]byte("head"), 0)
	copy(content, "head")
	verify := func() error { return b.Verify(t.Context(), "large", int64(len(content)), sha256.Sum256(content)) }
	if err := errors.Join(written, changed, u.Commit(), verify()); err != nil {
		t.Fatal(err)
	}
	if passes = 0; verify() == nil {
		t.Error("read without any progress")
	}
}

// A new secret for the same access key signs the next request.
func TestNewSecret(t *testing.T) {
	secret := ""
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		at, _ := time.Parse("20060102T150405Z", r.Header.Get("X-Amz-Date"))
		sum := r.Header.Get("X-Amz-Content-Sha256")
		want, _ := http.NewRequest(r.Method, "http://"+r.Host+r.RequestURI, nil)
		want.Header.Set("X-Amz-Content-Sha256", sum)
		err := v4.NewSigner().SignHTTP(r.Context(), aws.Credentials{AccessKeyID: "key", SecretAccessKey: strings.TrimPrefix(r.URL.Path, "/bucket/")}, want, sum, "s3", "r", at)
		if err != nil || want.Header.Get("Authorization") != r.Header.Get("Authorization") {
			w.WriteHeader(http.StatusForbidden)
		}
	}))
	defer server.Close()
	u, _ := url.Parse(server.URL)
	b := s3.New(s3.Config{Endpoint: u, Bucket: "bucket", Region: "r", Transport: server.Client().Transport,
		Keys: func() (s3.Keys, error) { return s3.Keys{AccessKey: "key", Secret: secret}, nil }})
	for _, secret = range []string{"old", "new"} {
		if err := b.Has(t.Context(), secret); err != nil {
			t.Errorf("%s: %v", secret, err)
		}
	}
}
