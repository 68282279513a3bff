package s3

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"parley/internal/base/symptom"
	"parley/internal/storage/takeover"
)

// request is about an object, or about the bucket if it has no name.
type request struct {
	method, name string
	query        url.Values
	from         int64     // first byte that is wanted
	body         io.Reader // it is sent again only if it is an io.ReaderAt
	size         int64
	sum          [sha256.Size]byte // of the body; the server compares it
	addressing   Addressing        // empty: that of the bucket; only such requests count for Failing
	header       http.Header
	right        string // that the key needs for it; empty: it is not told
}

// withBytes returns the request with a body.
func (r request) withBytes(b []byte) request {
	r.body, r.size, r.sum = bytes.NewReader(b), int64(len(b)), sha256.Sum256(b)
	return r
}

// silence is how long a request may stand still.
const silence = 15 * time.Second

var errSilent = fmt.Errorf("no data arrived for %v", silence)

// sending reads the body of a request, and puts its end off.
type sending struct {
	io.Reader
	timer   *time.Timer
	request context.Context
}

func (s sending) Read(b []byte) (int, error) {
	s.timer.Reset(silence)
	takeover.Advance(s.request)
	return s.Reader.Read(b)
}

// receiving reads the body of an answer. The time between two reads is not the server's.
type receiving struct {
	io.ReadCloser
	timer *time.Timer
	ended func()
}

func (r receiving) Read(b []byte) (int, error) {
	r.timer.Reset(silence)
	defer r.timer.Stop()
	return r.ReadCloser.Read(b)
}

func (r receiving) Close() error {
	defer r.ended()
	return r.ReadCloser.Close()
}

// failure is how S3 says why it did not do something.
type failure struct{ Code, Message string }

// refusal is an error with the code of a failure.
type refusal struct {
	error
	code   string
	status int
}

func codeOf(err error) string {
	var r refusal
	errors.As(err, &r)
	return r.code
}

// hint says what to do about a failure, if its code tells.
func (r request) hint(code string) string {
	switch {
	case code == "AccessDenied" && r.right != "":
		return "; the key needs " + r.right
	case code == "InvalidAccessKeyId" || code == "SignatureDoesNotMatch":
		return "; check the access key and its secret"
	case code == "NoSuchBucket":
		return "; check the endpoint and the name of the bucket, or bring the bucket back"
	case code == "RequestTimeTooSkewed":
		return "; set the clock of this machine, or that of the server"
	}
	return ""
}

// do sends a request and returns the answer, if it is a success. The error is fs.ErrNotExist if there is no such object.
func (b *Bucket) do(caller context.Context, r request) (resp *http.Response, err error) {
	if r.addressing == "" {
		if r.addressing, err = b.addressing(caller); err != nil {
			return nil, err
		}
		defer func() {
			if caller.Err() == nil {
				b.failing.Store(err != nil && !errors.Is(err, fs.ErrNotExist))
			}
		}()
	}
	ctx, cancel := context.WithCancelCause(caller)
	timer := time.AfterFunc(silence, func() { cancel(errSilent) })
	ended := func() { timer.Stop(); cancel(nil) }
	if resp, err = b.send(ctx, r, timer); err != nil {
		var sent *url.Error
		if errors.As(err, &sent) {
			err = sent.Err
		}
		if context.Cause(ctx) == errSilent {
			err = errSilent
		}
		ended()
		err = fmt.Errorf("the S3 server %s: %w", b.cfg.Endpoint.Host, err)
		return nil, symptom.Tag(err, symptom.About{Storage: b.cfg.Endpoint.Host})
	}
	takeover.Advance(ctx)
	resp.Body = receiving{resp.Body, timer, ended}
	if resp.StatusCode < 300 {
		return resp, nil
	}
	defer resp.Body.Close() //nolint:errcheck // read only
	var why failure
	text, _ := io.ReadAll(io.LimitReader(resp.Body, 64<<10))
	_ = xml.Unmarshal(text, &why) // HEAD has no body, and a proxy may have another one
	// Any web server answers 404. Whoever reads takes "not there" for final, so S3 itself must have said it.
	if resp.StatusCode == http.StatusNotFound && (why.Code == "NoSuchKey" || why.Code == "" && r.method != http.MethodGet) {
		return nil, fmt.Errorf("the S3 server %s has no object %s: %w", b.cfg.Endpoint.Host, r.name, fs.ErrNotExist)
	}
	if hint := r.hint(why.Code); hint != "" {
		why.Message = strings.TrimSuffix(why.Message, ".") + hint
	}
	err = fmt.Errorf("the S3 server %s answers %s: %s %s", b.cfg.Endpoint.Host, resp.Status, why.Code, why.Message)
	return nil, symptom.Tag(refusal{err, why.Code, resp.StatusCode}, b.outage(why.Code, resp.StatusCode))
}

// outage names the server or the bucket if an answer means that it has failed as a whole.
func (b *Bucket) outage(code string, status int) (about symptom.About) {
	switch {
	case code == "NoSuchBucket":
		about.Storage = b.cfg.Endpoint.Host + "/" + b.cfg.Bucket
	case status >= http.StatusInternalServerError:
		about.Storage = b.cfg.Endpoint.Host
	}
	return about
}

// ask sends a request, and reads the XML of the answer into a value, unless that is nil.
func (b *Bucket) ask(ctx context.Context, r request, into any) error {
	resp, err := b.do(ctx, r)
	if err != nil {
		return err
	}
	if into != nil {
		if err = xml.NewDecoder(io.LimitReader(resp.Body, maxAnswer)).Decode(into); err != nil {
			err = fmt.Errorf("the server %s does not answer as S3 does: %w", b.cfg.Endpoint.Host, err)
		}
	}
	return errors.Join(err, resp.Body.Close())
}

// maxAnswer is the maximum size of an answer in XML in bytes: a part of a list has 1000 names of at most 1 KiB.
const maxAnswer = 16 << 20

func (b *Bucket) send(ctx context.Context, r request, timer *time.Timer) (*http.Response, error) {
	u := b.url(r.addressing, r.name)
	u.RawQuery = r.query.Encode()
	out, err := http.NewRequestWithContext(ctx, r.method, u.String(), nil)
	if err != nil {
		return nil, err
	}
	if r.size == 0 && r.sum == [sha256.Size]byte{} {
		r.sum = sha256.Sum256(nil)
	}
	if r.size > 0 {
		if all, ok := r.body.(io.ReaderAt); ok {
			r.body = io.NewSectionReader(all, 0, r.size)
			out.GetBody = func() (io.ReadCloser, error) {
				return io.NopCloser(sending{io.NewSectionReader(all, 0, r.size), timer, ctx}), nil
			}
		}
		out.Body, out.ContentLength = io.NopCloser(sending{r.body, timer, ctx}), r.size
	}
	maps.Copy(out.Header, r.header)
	if r.from > 0 {
		out.Header.Set("Range", fmt.Sprintf("bytes=%d-", r.from))
	}
	keys, err := b.keys()
	if err != nil {
		return nil, err
	}
	sum := hex.EncodeToString(r.sum[:])
	out.Header.Set("X-Amz-Content-Sha256", sum)
	// A signer that is kept would use an old secret all day: its cache goes by the access key alone.
	signer := v4.NewSigner(func(o *v4.SignerOptions) { o.DisableURIPathEscaping = true }) // as S3 wants it
	if err := signer.SignHTTP(ctx, aws.Credentials{AccessKeyID: keys.AccessKey, SecretAccessKey: keys.Secret, SessionToken: keys.SessionToken},
		out, sum, "s3", b.cfg.Region, time.Now()); err != nil {
		return nil, err
	}
	return b.client.Do(out)
}

func (b *Bucket) keys() (Keys, error) {
	if b.cfg.Keys != nil {
		return b.cfg.Keys()
	}
	secret, err := b.cfg.Secret()
	return Keys{AccessKey: b.cfg.AccessKey, Secret: secret}, err
}

// url returns the address of an object, or of the bucket.
func (b *Bucket) url(a Addressing, name string) *url.URL {
	u := *b.cfg.Endpoint
	dir := strings.TrimSuffix(u.Path, "/") + "/"
	switch {
	case a == InHost && !b.ownHost():
		u.Host = b.cfg.Bucket + "." + u.Host
	case a == InPath && name == "":
		name = b.cfg.Bucket
	case a == InPath:
		dir += b.cfg.Bucket + "/"
	}
	// The signature is of the path with all but the unreserved characters escaped.
	u.Path = dir + name
	u.RawPath = strings.NewReplacer("+", "%20", "%2F", "/").Replace(url.QueryEscape(u.Path))
	return &u
}

// ownHost reports whether the endpoint may be the host name of the bucket.
func (b *Bucket) ownHost() bool { return strings.HasPrefix(b.cfg.Endpoint.Host, b.cfg.Bucket+".") }

// addressing returns the form of addresses. A server may just be called like its bucket, so it is asked once: at the bucket's own host, the
// path that would list the bucket is that of a missing object.
func (b *Bucket) addressing(ctx context.Context) (Addressing, error) {
	if known := b.found.Load(); known != nil {
		return *known, nil
	}
	a := InPath
	list := listing("", "", 1)
	list.addressing = InPath
	switch err := b.ask(ctx, list, new(page)); {
	case err == nil:
	case errors.Is(err, fs.ErrNotExist):
		a = InHost
	case codeOf(err) != "AccessDenied":
		return "", err
	case b.tellsOfLock(ctx, InHost): // the key of a locked bucket need not have s3:ListBucket
		a = InHost
	case !b.tellsOfLock(ctx, InPath):
		return "", fmt.Errorf("%w; the key needs s3:ListBucket, or s3:GetBucketObjectLockConfiguration for a locked "+
			"bucket. Or set addressing, which says whether the endpoint is the bucket's own host", err)
	}
	b.found.Store(&a)
	return a, nil
}

// tellsOfLock reports whether the server says if the bucket has Object Lock when it is asked in a form of addresses.
func (b *Bucket) tellsOfLock(ctx context.Context, a Addressing) bool {
	var answer struct{ ObjectLockEnabled string }
	err := b.ask(ctx, request{method: http.MethodGet, query: url.Values{"object-lock": {""}}, addressing: a}, &answer)
	return err == nil && answer.ObjectLockEnabled != "" || codeOf(err) == "ObjectLockConfigurationNotFoundError"
}
