package files

import (
	"crypto/sha256"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/storage/s3/s3test"
	"parley/log/blobs"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/files"
	"parley/projections/projectionstest"
)

// form adds the first event of the pool.
func (p *pool) form() {
	projectionstest.Wait(p.t, p.run, p.log.Add(event.Draft{Event: &event.PoolFormed{Domain: "contoso.test"}}))
}

// record adds the event of an uploaded file.
func (p *pool) record(id event.FileID, c Content) *files.File {
	p.t.Helper()
	file := &event.FileUploaded{File: id, Size: c.Size, SHA256: c.Sum[:], Extension: "txt"}
	projectionstest.Wait(p.t, p.run, p.log.Add(event.Draft{Meta: event.Meta{Room: room}, Event: file}))
	f, ok, err := p.nodes["n1"].Get(id)
	if err != nil || !ok {
		p.t.Fatal(ok, err)
	}
	return &f
}

func text(t *testing.T, f *os.File, err error) string {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	b, err := io.ReadAll(f)
	if err := errors.Join(err, f.Close()); err != nil {
		t.Fatal(err)
	}
	return string(b)
}

const plan, photo = event.FileID("00000000-0000-4000-8000-0000000000f1"), event.FileID("00000000-0000-4000-8000-0000000000f2")

// With a bucket, a file is acknowledged when the bucket has it, all nodes get it from there, and its removal deletes it there.
func TestBucket(t *testing.T) {
	server := s3test.New(t)
	p := newPool(t, func(c *Config) { c.Bucket = server.Open(t) })
	p.form()
	n1, n2 := p.nodes["n1"], p.nodes["n2"]
	server.Down(true)
	if _, err := send(t, n1, "a.txt", "hello"); !errors.Is(err, chat.ErrUnavailable) || !strings.Contains(err.Error(), "S3") {
		t.Errorf("stored without the bucket: %v", err)
	}
	if err := n1.CheckBucket(t.Context()); err == nil {
		t.Error("the check passes")
	}
	server.Down(false)
	c, err := n1.Finish(t.Context(), key("a.txt"), "a.txt") // the client tries again
	if err != nil {
		t.Fatal(err)
	}
	if err := n1.CheckBucket(t.Context()); err != nil {
		t.Error(err)
	}
	empty, err := send(t, n1, "empty.txt", "")
	if err != nil {
		t.Fatal(err)
	}
	f, none := p.record(plan, c), p.record(photo, empty)
	for _, sum := range []string{c.Sum.String(), empty.Sum.String()} {
		if !slices.ContainsFunc(server.Names(), func(name string) bool { return strings.HasSuffix(name, "/"+sum[:2]+"/"+sum) }) {
			t.Errorf("%s is not among %v", sum, server.Names())
		}
	}

	// What is read once does not stay on the disk, what users read does. A node that has it needs no bucket.
	p.cut("n1", true)
	p.cut("n3", true)
	content, err := n2.Checked(t.Context(), f)
	if got := text(t, content, err); got != "hello" || n2.cfg.Store.Has(c.Sum) {
		t.Errorf("%q, stays %v", got, n2.cfg.Store.Has(c.Sum))
	}
	content, err = n2.Open(t.Context(), f)
	if got := text(t, content, err); got != "hello" || !n2.cfg.Store.Has(c.Sum) {
		t.Errorf("%q, stays %v", got, n2.cfg.Store.Has(c.Sum))
	}
	server.Down(true)
	content, err = n2.Open(t.Context(), f)
	if got := text(t, content, err); got != "hello" {
		t.Errorf("%q", got)
	}
	// One that may be in the bucket is not taken for a missing one: an archive or a backup would lack it for good.
	removed := event.FileRef{File: photo, Offset: none.Offset}
	gone := p.log.Add(event.Draft{Meta: event.Meta{Room: room}, Event: &event.FilesRemoved{Files: []event.FileRef{removed}}})
	projectionstest.Wait(t, p.run, gone)
	for name, open := range map[string]func() (*os.File, error){
		"user":   func() (*os.File, error) { return n2.Open(t.Context(), none) },
		"backup": func() (*os.File, error) { return n2.Checked(t.Context(), none) },
		"archive": func() (*os.File, error) {
			return n2.Content(t.Context(), &event.FileUploaded{File: photo, SHA256: none.SHA256})
		},
	} {
		if _, err := open(); !errors.Is(err, chat.ErrUnavailable) {
			t.Errorf("%s: %v", name, err)
		}
	}
	server.Down(false)

	later := time.Now().Add(time.Hour)
	for i, delivered := range []event.Offset{gone - 1, gone} { // the feeds must have it first
		if err := n2.CleanBucket(t.Context(), later, delivered); err != nil || len(server.Names()) != 2-i {
			t.Errorf("delivered up to %d: %v, %v", delivered, server.Names(), err)
		}
	}
}

// A pool that gets a bucket moves there what its nodes have. The files stay available all the time.
func TestMove(t *testing.T) {
	p := newPool(t, nil)
	p.form()
	c, err := send(t, p.nodes["n1"], "a.txt", "hello")
	if err != nil {
		t.Fatal(err)
	}
	f := p.record(plan, c)
	until(t, "all nodes have the file", func() bool { return p.has("hello") == 3 })
	server := s3test.New(t)
	for _, s := range p.nodes {
		s.cfg.Bucket = server.Open(t)
	}
	n1, n3 := p.nodes["n1"], p.nodes["n3"]
	if err := n3.cfg.Store.Remove(c.Sum); err != nil { // a new node
		t.Fatal(err)
	}
	content, err := n3.Open(t.Context(), f)
	if got := text(t, content, err); got != "hello" {
		t.Errorf("before the move: %q", got)
	}
	server.Down(true)
	if err := n1.Move(t.Context(), time.Now(), 100); err == nil || n1.Missing() != 1 || !n1.cfg.Store.Has(c.Sum) {
		t.Errorf("without the bucket: %v, %d files wait", err, n1.Missing())
	}
	server.Down(false)
	for i, now := range []time.Time{time.Now(), time.Now().Add(2 * moveAfter)} {
		if err := n1.Move(t.Context(), now, 100); err != nil || len(server.Names()) != 1 || n1.Missing() != 0 || n1.cfg.Store.Has(c.Sum) != (i == 0) {
			t.Errorf("%v: %v, %v, %d files wait, on the disk %v", now, err, server.Names(), n1.Missing(), n1.cfg.Store.Has(c.Sum))
		}
	}
	content, err = n1.Open(t.Context(), f)
	if got := text(t, content, err); got != "hello" {
		t.Errorf("after the move: %q", got)
	}
}

// Two pools in one bucket do not see each other's files, also if one was restored from a backup of the other.
func TestTwoPools(t *testing.T) {
	server := s3test.New(t)
	server.Ago = 48 * time.Hour
	p := newPool(t, func(c *Config) { c.Bucket = server.Open(t) })
	p.form()
	if _, err := send(t, p.nodes["n1"], "a.txt", "hello"); err != nil {
		t.Fatal(err)
	}
	projectionstest.Wait(t, p.run, p.log.Add(event.Draft{Event: &event.PoolRecovered{Reason: event.RestoredUpTo + "1"}}))
	if err := p.nodes["n1"].CleanBucket(t.Context(), time.Now(), 100); err != nil || len(server.Names()) != 1 {
		t.Errorf("the new pool has deleted a file of the old one: %v, %v", server.Names(), err)
	}
}

// A content that was removed and is uploaded again stays until its event is recorded.
func TestUploadedAgain(t *testing.T) {
	p := newPool(t, nil)
	s := p.nodes["n1"]
	c, err := send(t, s, "a.txt", "hello")
	if err != nil {
		t.Fatal(err)
	}
	f := p.record(plan, c)
	gone := p.log.Add(event.Draft{Meta: event.Meta{Room: room}, Event: &event.FilesRemoved{Files: []event.FileRef{{File: plan, Offset: f.Offset}}}})
	projectionstest.Wait(t, p.run, gone)
	if _, err := send(t, s, "again.txt", "hello"); err != nil {
		t.Fatal(err)
	}
	if n, err := s.Clean(t.Context(), time.Now(), gone); n != 0 || err != nil || !s.cfg.Store.Has(blobs.Sum(sha256.Sum256([]byte("hello")))) {
		t.Errorf("%d deleted, %v", n, err)
	}
}

// A server that answers, but does not keep what it is given, gets no last copy, and acknowledges no upload.
func TestWrongServer(t *testing.T) {
	const list = "<ListBucketResult></ListBucketResult>"
	for name, c := range map[string]struct {
		list, object string
		status       int
	}{
		"a start page":        {"<html></html>", "<html></html>", 200},
		"an empty answer":     {"", "", 200},
		"a page for 404":      {"<html></html>", "<html></html>", 404},
		"a changed content":   {list, "jello", 200},
		"a longer content":    {list, "hello!", 200},
		"no list, but a copy": {"<html></html>", "hello", 200},
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				w.WriteHeader(c.status)
				_, _ = io.WriteString(w, map[bool]string{true: c.list, false: c.object}[r.URL.Query().Has("list-type")])
			}))
			defer server.Close()
			p := newPool(t, func(c *Config) { c.Members = func() (Member, []Member) { return Member{Voter: true}, nil } })
			p.form()
			s := p.nodes["n1"]
			content, err := send(t, s, "a.txt", "hello")
			if err != nil {
				t.Fatal(err)
			}
			p.record(plan, content)
			s.cfg.Bucket = (&s3test.Server{URL: server.URL}).Open(t)
			if err := s.Move(t.Context(), time.Now().Add(2*moveAfter), 100); err == nil || !s.cfg.Store.Has(content.Sum) || s.CheckBucket(t.Context()) == nil {
				t.Errorf("move: %v, on the disk %v, check: %v", err, s.cfg.Store.Has(content.Sum), s.CheckBucket(t.Context()))
			}
			if _, err := send(t, s, "b.txt", "other"); !errors.Is(err, chat.ErrUnavailable) {
				t.Errorf("upload: %v", err)
			}
			upload := &event.FileUploaded{File: photo, SHA256: make([]byte, sha256.Size)}
			if _, err := s.Content(t.Context(), upload); !isUnreachable(err) {
				t.Errorf("an archive would go without a file: %v", err)
			}
		})
	}
}

// An object that has changed since it was moved is written again before the copy goes.
func TestObjectChanged(t *testing.T) {
	server := s3test.New(t)
	p := newPool(t, func(c *Config) { c.Bucket = server.Open(t) })
	p.form()
	s := p.nodes["n1"]
	c, err := send(t, s, "a.txt", "hello")
	if err != nil {
		t.Fatal(err)
	}
	f := p.record(plan, c)
	if err := errors.Join(s.Move(t.Context(), time.Now(), 100),
		s.cfg.Bucket.Put(t.Context(), server.Names()[0], strings.NewReader("jello"), 5, sha256.Sum256([]byte("jello"))),
		s.Move(t.Context(), time.Now().Add(2*moveAfter), 100)); err != nil || s.cfg.Store.Has(c.Sum) {
		t.Fatalf("%v, on the disk %v", err, s.cfg.Store.Has(c.Sum))
	}
	content, err := s.Open(t.Context(), f)
	if got := text(t, content, err); got != "hello" {
		t.Errorf("%q", got)
	}
}

// A bucket that nobody uses is asked seldom, yet a removed file goes soon, and a fault is noticed with the first request.
func TestBilledRequests(t *testing.T) {
	server := s3test.New(t)
	p := newPool(t, func(c *Config) { c.Bucket = server.Open(t) })
	p.form()
	s, now := p.nodes["n1"], time.Now()
	c, err := send(t, s, "a.txt", "hello")
	if err != nil {
		t.Fatal(err)
	}
	f := p.record(plan, c)
	pass := func(d time.Duration, delivered event.Offset) (requests int, health error) {
		before := server.Requests()
		for since := time.Duration(0); since < d; since += 2 * time.Second {
			if health = s.lookAtBucket(t.Context(), now.Add(since)); since%cleanEvery == 0 {
				_ = s.CleanBucket(t.Context(), now.Add(since), delivered)
			}
		}
		now = now.Add(d)
		return server.Requests() - before, health
	}
	if n, err := pass(24*time.Hour, f.Offset); n > 50 || err != nil {
		t.Errorf("%d requests on an idle day, %v", n, err)
	}

	now, s.swept.listed = time.Now(), time.Now()
	gone := p.log.Add(event.Draft{Meta: event.Meta{Room: room}, Event: &event.FilesRemoved{Files: []event.FileRef{{File: plan, Offset: f.Offset}}}})
	projectionstest.Wait(t, p.run, gone)
	for _, left := range []int{1, 1, 0} { // at first it is fresh
		if _, _ = pass(cleanEvery, gone); len(server.Names()) != left {
			t.Errorf("%v after the removal: %v", time.Until(now), server.Names())
		}
	}

	server.Down(true)
	_, _ = send(t, s, "b.txt", "lost")
	if n, err := pass(time.Hour, gone); n > 50 || err == nil {
		t.Errorf("%d requests in an hour of failure, %v", n, err)
	}
	server.Versions = true
	server.Down(false)
	if _, err := pass(probeFailing, gone); err == nil || !strings.Contains(err.Error(), "old versions") {
		t.Errorf("a bucket with versions: %v", err)
	}
}
