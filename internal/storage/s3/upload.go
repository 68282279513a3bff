package s3

import (
	"bytes"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"
)

// S3 takes 10,000 parts. They double after every 2,000, so an object can have 992 GB.
const (
	firstParts = 16 << 20
	doubleAt   = 2000
	maxParts   = 10_000
)

// Upload writes an object whose size is not known, with two parts of it in memory. The first part is sent last, so it can be changed
// until then. The object appears with Commit.
type Upload struct {
	b           *Bucket
	ctx         context.Context
	name        string
	id          string // of the multipart upload; empty while there is one part
	first, next []byte
	sent        []part // from the second one
}

type part struct {
	PartNumber int
	ETag       string
}

// Upload begins an object. Commit or Abort must follow.
func (b *Bucket) Upload(ctx context.Context, name string) *Upload {
	return &Upload{b: b, ctx: ctx, name: name}
}

// Write implements io.Writer.
func (u *Upload) Write(p []byte) (int, error) {
	n := min(len(p), firstParts-len(u.first))
	u.first = append(u.first, p[:n]...)
	for n < len(p) {
		room := firstParts<<((len(u.sent)+1)/doubleAt) - len(u.next)
		if room == 0 {
			if err := u.flush(); err != nil {
				return n, err
			}
		}
		more := p[n:min(len(p), n+room)]
		u.next, n = append(u.next, more...), n+len(more)
	}
	return n, nil
}

// WriteAt replaces bytes in the first 16 MiB.
func (u *Upload) WriteAt(p []byte, at int64) (int, error) {
	if at < 0 || at+int64(len(p)) > int64(len(u.first)) {
		return 0, errors.New("only the first part of an upload can be changed")
	}
	return copy(u.first[at:], p), nil
}

// ErrAbortRefused says that ProbeWrite could write, but has left an unfinished upload.
var ErrAbortRefused = errors.New("an upload cannot be aborted")

// ProbeWrite returns why an object could not be written. It begins an upload and aborts it, so it leaves no object or
// version that a lock would keep.
func ProbeWrite(ctx context.Context, b *Bucket, name string) error {
	u := b.Upload(ctx, name)
	if err := u.begin(); err != nil {
		return err
	}
	switch err := u.abort(); codeOf(err) {
	case "", "NoSuchUpload", "SlowDown", "InternalError", "ServiceUnavailable": // the next abort may work
		return nil
	default:
		return fmt.Errorf("%w: %w", ErrAbortRefused, err)
	}
}

// begin starts the multipart upload, unless it has begun.
func (u *Upload) begin() error {
	if u.id != "" {
		return nil
	}
	var begun struct {
		XMLName  xml.Name `xml:"InitiateMultipartUploadResult"`
		UploadID string   `xml:"UploadId"`
	}
	err := u.b.ask(u.ctx, request{method: http.MethodPost, name: u.name, query: url.Values{"uploads": {""}}}, &begun)
	u.id = begun.UploadID
	return err
}

func (u *Upload) flush() error {
	if err := u.begin(); err != nil {
		return err
	}
	if len(u.sent)+2 > maxParts {
		return fmt.Errorf("the object %s has more than the %d parts that S3 takes", u.name, maxParts)
	}
	p, err := u.put(len(u.sent)+2, u.next)
	u.sent, u.next = append(u.sent, p), nil // the transport may still read it
	return err
}

// send sends a part, or without a query the whole object. A bucket with a default retention demands its Content-MD5.
func (u *Upload) send(query url.Values, content []byte) (etag string, err error) {
	r := request{method: http.MethodPut, name: u.name, query: query}
	if r, err = r.withDigest(io.NewSectionReader(bytes.NewReader(content), 0, int64(len(content)))); err != nil {
		return "", err
	}
	resp, err := u.b.do(u.ctx, r)
	if err != nil {
		return "", err
	}
	return resp.Header.Get("ETag"), resp.Body.Close()
}

func (u *Upload) put(number int, content []byte) (part, error) {
	etag, err := u.send(url.Values{"uploadId": {u.id}, "partNumber": {strconv.Itoa(number)}}, content)
	return part{number, etag}, err
}

// Commit makes the object.
func (u *Upload) Commit() error {
	if len(u.next) == 0 {
		_, err := u.send(nil, u.first)
		return err
	}
	if err := u.flush(); err != nil {
		return err
	}
	first, err := u.put(1, u.first)
	if err != nil {
		return err
	}
	list, err := xml.Marshal(struct {
		XMLName xml.Name `xml:"http://s3.amazonaws.com/doc/2006-03-01/ CompleteMultipartUpload"`
		Part    []part
	}{Part: append([]part{first}, u.sent...)})
	if err != nil {
		return err
	}
	var done struct { // the status is 200 before the result is known
		XMLName xml.Name
		failure
	}
	if err := u.b.ask(u.ctx, request{method: http.MethodPost, name: u.name, query: url.Values{"uploadId": {u.id}}}.withBytes(list), &done); err != nil {
		return err
	}
	if done.XMLName.Local != "CompleteMultipartUploadResult" {
		return fmt.Errorf("the S3 server %s has not joined the parts of %s: %s %s", u.b.cfg.Endpoint.Host, u.name, done.Code, done.Message)
	}
	return nil
}

// Abort removes the parts that were sent, if the server answers.
func (u *Upload) Abort() {
	_ = u.abort() // the caller reports why the upload has failed
}

func (u *Upload) abort() error {
	if u.id == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(u.ctx), abortWithin)
	defer cancel()
	r := request{method: http.MethodDelete, name: u.name, query: url.Values{"uploadId": {u.id}},
		right: "s3:AbortMultipartUpload"}
	u.id = ""
	return u.b.ask(ctx, r, nil)
}

// abortWithin is short, because a node that stops waits for it.
const abortWithin = 3 * time.Second
