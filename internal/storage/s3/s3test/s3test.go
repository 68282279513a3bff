// Package s3test is a small S3 server for tests, with one bucket in memory.
package s3test

import (
	"bytes"
	"cmp"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/xml"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/internal/storage/s3"
)

// Bucket is the name of the bucket.
const Bucket = "parley"

// most is how many objects a part of a list has at most.
const most = 2

type object struct {
	content []byte
	at      time.Time
}

// Server is an S3 server on a loopback address.
type Server struct {
	URL string
	// Ago is how old new objects are.
	Ago time.Duration
	// Versions makes the bucket say that it keeps versions.
	Versions bool
	// NoSettings refuses questions about versioning and lifecycle rules, as for a key without these rights.
	NoSettings bool
	// Lifecycle has the XML of the bucket's lifecycle rules.
	Lifecycle string
	// Retention makes the bucket demand a Content-MD5 for each upload, as Amazon S3 does with a default retention.
	Retention bool
	// ReadOnly refuses all changes.
	ReadOnly bool
	// NoAbort refuses to abort uploads.
	NoAbort bool

	mu      sync.Mutex
	objects map[string]object
	down    bool
	parts   map[string][]byte // of uploads, by the name and their number
	asked   int
	cold    map[string]bool // objects in an archive storage class
}

// New starts a server, until the test ends.
func New(t *testing.T) *Server {
	s := &Server{objects: map[string]object{}, parts: map[string][]byte{}, cold: map[string]bool{}}
	h := httptest.NewServer(s)
	t.Cleanup(h.Close)
	s.URL = h.URL
	return s
}

// Open returns the bucket.
func (s *Server) Open(t *testing.T) *s3.Bucket {
	u, err := url.Parse(s.URL)
	if err != nil {
		t.Fatal(err)
	}
	return s3.New(s3.Config{Endpoint: u, Bucket: Bucket, Region: "us-east-1", AccessKey: "key", Secret: func() (string, error) { return "secret", nil }, Transport: new(http.Transport)})
}

// Down makes the server answer nothing but errors.
func (s *Server) Down(down bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.down = down
}

// Archive moves objects to an archive storage class, from which they cannot be read, or back.
func (s *Server) Archive(archived bool, names ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, name := range names {
		s.cold[name] = archived
	}
}

// Names returns the names of all objects, in order.
func (s *Server) Names() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Sorted(maps.Keys(s.objects))
}

// Requests returns how many requests the server has got.
func (s *Server) Requests() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.asked
}

// ServeHTTP implements http.Handler. The host name of the bucket is parley.s3.test.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	refuse := func(status int, code string) {
		w.WriteHeader(status)
		_, _ = io.WriteString(w, "<Error><Code>"+code+"</Code><Message>no</Message></Error>")
	}
	name, ok := strings.CutPrefix(r.URL.Path, "/"+Bucket)
	if r.Host == Bucket+".s3.test" {
		name, ok = r.URL.Path, true
	}
	name = strings.TrimPrefix(name, "/")
	q := r.URL.Query()
	s.asked++
	o, found := s.objects[name]
	switch {
	case s.down:
		w.Header().Set("Retry-After", "60") // so that tests do not wait for repetitions
		refuse(http.StatusServiceUnavailable, "SlowDown")
	case !strings.HasPrefix(r.Header.Get("Authorization"), "AWS4-HMAC-SHA256 Credential=key/"):
		refuse(http.StatusForbidden, "InvalidAccessKeyId")
	case !ok:
		refuse(http.StatusNotFound, "NoSuchBucket")
	case s.ReadOnly && r.Method != http.MethodGet && r.Method != http.MethodHead,
		s.NoAbort && r.Method == http.MethodDelete && q.Has("uploadId"),
		s.NoSettings && (q.Has("versioning") || q.Has("lifecycle")):
		refuse(http.StatusForbidden, "AccessDenied")
	case q.Has("lifecycle") && s.Lifecycle == "":
		refuse(http.StatusNotFound, "NoSuchLifecycleConfiguration")
	case q.Has("lifecycle"):
		_, _ = io.WriteString(w, "<LifecycleConfiguration>"+s.Lifecycle+"</LifecycleConfiguration>")
	case q.Has("versioning") && s.Versions:
		_, _ = io.WriteString(w, "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")
	case r.Method == http.MethodGet && name == "":
		s.list(w, q)
	case q.Has("uploads"):
		_, _ = io.WriteString(w, "<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>")
	case r.Method == http.MethodPost:
		var list struct{ Part []struct{ PartNumber string } }
		_ = xml.NewDecoder(r.Body).Decode(&list)
		o = object{at: time.Now().Add(-s.Ago)}
		for _, p := range list.Part {
			o.content = append(o.content, s.parts[name+" "+p.PartNumber]...)
		}
		s.objects[name] = o
		_, _ = io.WriteString(w, "<CompleteMultipartUploadResult/>")
	case r.Method == http.MethodPut:
		b, err := io.ReadAll(r.Body)
		if sum := sha256.Sum256(b); err != nil || hex.EncodeToString(sum[:]) != r.Header.Get("X-Amz-Content-Sha256") {
			refuse(http.StatusBadRequest, "XAmzContentSHA256Mismatch")
			return
		}
		if sum := md5.Sum(b); s.Retention && r.Header.Get("Content-Md5") != base64.StdEncoding.EncodeToString(sum[:]) {
			refuse(http.StatusBadRequest, "InvalidRequest")
			return
		}
		if q.Has("partNumber") {
			s.parts[name+" "+q.Get("partNumber")] = b
			return
		}
		s.objects[name] = object{b, time.Now().Add(-s.Ago)}
	case r.Method == http.MethodDelete:
		delete(s.objects, name)
		if s.Versions {
			w.Header().Set("X-Amz-Delete-Marker", "true")
			w.Header().Set("X-Amz-Version-Id", "1")
		}
		w.WriteHeader(http.StatusNoContent)
	case !found:
		refuse(http.StatusNotFound, "NoSuchKey")
	case s.cold[name] && r.Method == http.MethodGet:
		refuse(http.StatusForbidden, "InvalidObjectState")
	default:
		http.ServeContent(w, r, "", o.at, bytes.NewReader(o.content))
	}
}

func (s *Server) list(w http.ResponseWriter, q url.Values) {
	type entry struct {
		Key          string
		LastModified time.Time
	}
	var out struct {
		XMLName               xml.Name `xml:"ListBucketResult"`
		Contents              []entry
		IsTruncated           bool
		NextContinuationToken string
	}
	for _, name := range slices.Sorted(maps.Keys(s.objects)) {
		if !strings.HasPrefix(name, q.Get("prefix")) || cmp.Compare(name, q.Get("continuation-token")) <= 0 {
			continue
		}
		if out.IsTruncated = len(out.Contents) == most; out.IsTruncated {
			out.NextContinuationToken = out.Contents[most-1].Key
			break
		}
		out.Contents = append(out.Contents, entry{name, s.objects[name].at})
	}
	_ = xml.NewEncoder(w).Encode(out)
}
