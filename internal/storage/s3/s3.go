// Package s3 reads and writes the objects of one bucket of an S3 server. It uses only the server and the credentials in
// its configuration: it does not look for others in the environment of the process, or on the network.
package s3

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"strconv"
	"sync/atomic"
	"time"

	"parley/internal/base/retry"
)

// Config of a bucket.
type Config struct {
	Endpoint   *url.URL // of the server, or of the bucket
	Addressing Addressing
	Bucket     string
	Region     string
	AccessKey  string
	Secret     func() (string, error) // returns the present secret of the key
	Keys       func() (Keys, error)   // returns the present keys; nil: AccessKey and Secret have them
	Transport  http.RoundTripper
}

// Addressing says where an address names the bucket. Empty: in the path, unless the endpoint is the bucket's own host name.
type Addressing string

// Forms of addresses.
const (
	InPath Addressing = "path" // https://HOST/BUCKET/OBJECT
	InHost Addressing = "host" // https://BUCKET.HOST/OBJECT
)

// Keys sign requests. Only temporary ones have a session token.
type Keys struct{ AccessKey, Secret, SessionToken string }

// Bucket is a bucket. Requests that fail for a passing reason are repeated, as package retry says.
type Bucket struct {
	cfg     Config
	client  http.Client
	found   atomic.Pointer[Addressing] // nil: not known yet
	failing atomic.Bool

	leftVersion atomic.Bool // the last deletion has only laid a marker over a version
}

// New returns a bucket. It is asked for nothing yet.
func New(c Config) *Bucket {
	b := &Bucket{cfg: c,
		client: http.Client{Transport: retry.Transport(c.Transport), CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}}
	if c.Addressing != "" || !b.ownHost() {
		b.found.Store(new(cmp.Or(c.Addressing, InPath)))
	}
	return b
}

// Name returns the name of the bucket.
func (b *Bucket) Name() string { return b.cfg.Bucket }

// Failing reports whether the last request has failed.
func (b *Bucket) Failing() bool { return b.failing.Load() }

// Put stores an object of size bytes with a SHA-256. If body is an io.ReaderAt, it is read from its first byte. Only
// then the request is repeated, and has the Content-MD5 that a bucket with a default retention demands.
func (b *Bucket) Put(ctx context.Context, name string, body io.Reader, size int64, sum [sha256.Size]byte) error {
	r := request{method: http.MethodPut, name: name, body: body, size: size}
	if whole, ok := body.(io.ReaderAt); ok {
		var err error
		if r, err = r.withDigest(io.NewSectionReader(whole, 0, size)); err != nil {
			return err
		}
	}
	r.sum = sum // the caller's, so that the server refuses a content that has changed
	return b.ask(ctx, r, nil)
}

// Get reads an object. If the connection breaks after a part of it, the rest is asked for.
func (b *Bucket) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	r := request{method: http.MethodGet, name: name}
	resp, err := b.do(ctx, r)
	if errors.Is(err, fs.ErrNotExist) && b.cfg.Addressing == "" && *b.found.Load() == InHost {
		r.addressing = InPath // version 0.2 named the bucket in the path there too
		resp, err = b.do(ctx, r)
	}
	if err != nil {
		return nil, err
	}
	return &download{b: b, ctx: ctx, r: r, resp: resp}, nil
}

// download is the content of an object.
type download struct {
	b    *Bucket
	ctx  context.Context
	r    request // for resp
	resp *http.Response
	read int64
}

func (d *download) Read(p []byte) (int, error) {
	n, err := d.resp.Body.Read(p)
	d.read += int64(n)
	if err == nil || err == io.EOF {
		return n, err
	}
	if d.read > d.r.from {
		d.r.from = d.read
		if rest, err := d.b.do(d.ctx, d.r); err == nil {
			if rest.StatusCode == http.StatusPartialContent && rest.Header.Get("ETag") == d.resp.Header.Get("ETag") {
				d.resp, rest = rest, d.resp
				_ = rest.Body.Close() // it is broken
				return n, nil
			}
			_ = rest.Body.Close() // it is not the rest
		}
	}
	// Not io.ErrUnexpectedEOF, which readers take for an object that is too short.
	return n, fmt.Errorf("the S3 server %s: read the object %s: %v", d.b.cfg.Endpoint.Host, d.r.name, err)
}

func (d *download) Close() error { return d.resp.Body.Close() }

// Verify reads an object, and returns nil only if it has size bytes with a SHA-256.
func (b *Bucket) Verify(ctx context.Context, name string, size int64, sum [sha256.Size]byte) error {
	body, err := b.Get(ctx, name)
	if err != nil {
		return err
	}
	defer body.Close() //nolint:errcheck // read only
	h := sha256.New()
	if _, err := io.Copy(h, io.LimitReader(body, size+1)); err != nil {
		return err
	}
	if [sha256.Size]byte(h.Sum(nil)) != sum {
		return fmt.Errorf("the S3 server %s returns another content for the object %s than it was given", b.cfg.Endpoint.Host, name)
	}
	return nil
}

// Has returns fs.ErrNotExist if there is no such object. nil is only the server's word; see Verify.
func (b *Bucket) Has(ctx context.Context, name string) error {
	return b.ask(ctx, request{method: http.MethodHead, name: name}, nil)
}

// Remove deletes an object, if it is there.
func (b *Bucket) Remove(ctx context.Context, name string) error {
	resp, err := b.do(ctx, request{method: http.MethodDelete, name: name})
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	// While versioning is suspended, the marker has the version "null" and replaces the object.
	marker := resp.Header.Get("X-Amz-Delete-Marker") == "true"
	b.leftVersion.Store(marker && resp.Header.Get("X-Amz-Version-Id") != "null")
	return resp.Body.Close()
}

// page is a part of a list.
type page struct {
	XMLName  xml.Name `xml:"ListBucketResult"`
	Contents []struct {
		Key          string
		LastModified time.Time
	}
	IsTruncated           bool
	NextContinuationToken string
}

func listing(prefix, token string, limit int) request {
	q := url.Values{"list-type": {"2"}, "prefix": {prefix}, "max-keys": {strconv.Itoa(limit)}}
	if token != "" {
		q.Set("continuation-token", token)
	}
	return request{method: http.MethodGet, query: q}
}

// Each visits the objects whose names begin with prefix, with the time of their storage, until visit returns an error.
func (b *Bucket) Each(ctx context.Context, prefix string, visit func(name string, at time.Time) error) error {
	for token := ""; ; {
		var p page
		if err := b.ask(ctx, listing(prefix, token, 1000), &p); err != nil {
			return err
		}
		for _, o := range p.Contents {
			if err := visit(o.Key, o.LastModified); err != nil {
				return err
			}
		}
		if !p.IsTruncated || p.NextContinuationToken == "" {
			return nil
		}
		token = p.NextContinuationToken
	}
}

// Check returns why the bucket cannot be read, if it cannot.
func (b *Bucket) Check(ctx context.Context) error {
	return b.ask(ctx, listing("", "", 1), new(page))
}
