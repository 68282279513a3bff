package s3test

import (
	"bytes"
	"crypto/md5"
	"encoding/base64"
	"encoding/xml"
	"fmt"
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

// Stored is a version of an object, or a delete marker.
type Stored struct {
	ID      string
	Content []byte
	Lock    s3.Lock
	At      time.Time
	Marker  bool

	LegalHold string // ON or OFF; empty: it never had one
}

// Locked is an S3 server on a loopback address, whose bucket has versions and Object Lock.
type Locked struct {
	URL string

	mu      sync.Mutex
	objects map[string][]Stored // the oldest first
	made    int
	before  func(w http.ResponseWriter, r *http.Request, serve http.HandlerFunc)
}

// NewLocked starts a server, until the test ends.
func NewLocked(t *testing.T) *Locked {
	s := &Locked{objects: map[string][]Stored{}}
	h := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		before := s.before
		s.mu.Unlock()
		if before == nil {
			s.serve(w, r)
		} else {
			before(w, r, s.serve)
		}
	}))
	t.Cleanup(h.Close)
	s.URL = h.URL
	return s
}

// Open returns the bucket.
func (s *Locked) Open(t *testing.T) *s3.Bucket { return (&Server{URL: s.URL}).Open(t) }

// Intercept puts a function in front of the server, such as a bad network; nil removes it.
func (s *Locked) Intercept(before func(w http.ResponseWriter, r *http.Request, serve http.HandlerFunc)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.before = before
}

// Objects returns all versions by name, the oldest first.
func (s *Locked) Objects() map[string][]Stored {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.objects)
}

// Set replaces the versions of a name, whatever their locks.
func (s *Locked) Set(name string, versions ...Stored) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.objects[name] = versions; len(versions) == 0 {
		delete(s.objects, name)
	}
}

// Refuse answers as S3 does if it does not do something.
func Refuse(w http.ResponseWriter, status int, code string) {
	w.WriteHeader(status)
	_, _ = io.WriteString(w, "<Error><Code>"+code+"</Code><Message>no</Message></Error>")
}

func (s *Locked) serve(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	s.mu.Lock()
	defer s.mu.Unlock()
	name, ok := strings.CutPrefix(r.URL.Path, "/"+Bucket)
	name = strings.TrimPrefix(name, "/")
	q, all, sum := r.URL.Query(), slices.Clone(s.objects[name]), md5.Sum(body)
	i := slices.IndexFunc(all, func(v Stored) bool { return v.ID == q.Get("versionId") })
	switch put := r.Method == http.MethodPut; {
	case !strings.HasPrefix(r.Header.Get("Authorization"), "AWS4-HMAC-SHA256 Credential=key/"):
		Refuse(w, http.StatusForbidden, "InvalidAccessKeyId")
	case !ok:
		Refuse(w, http.StatusNotFound, "NoSuchBucket")
	case q.Has("object-lock"):
		_, _ = io.WriteString(w, "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>")
	case q.Has("versions"):
		s.list(w, q)
	case put && (err != nil || r.Header.Get("Content-MD5") != base64.StdEncoding.EncodeToString(sum[:])):
		Refuse(w, http.StatusBadRequest, "InvalidRequest")
	case put && !q.Has("retention") && !q.Has("legal-hold"):
		s.put(w, r, name, body)
	case i < 0:
		Refuse(w, http.StatusNotFound, "NoSuchVersion")
	case q.Has("legal-hold"):
		serveLegalHold(w, put, body, &all[i])
		s.objects[name] = all
	case put:
		var l s3.Lock
		if xml.Unmarshal(body, &l) != nil || l.Until.Before(all[i].Lock.Until) {
			Refuse(w, http.StatusForbidden, "AccessDenied")
			return
		}
		all[i].Lock, s.objects[name] = l, all
	case q.Has("retention") && all[i].Lock.Mode == "":
		Refuse(w, http.StatusNotFound, "NoSuchObjectLockConfiguration")
	case q.Has("retention"):
		_ = xml.NewEncoder(w).EncodeElement(all[i].Lock, xml.StartElement{Name: xml.Name{Local: "Retention"}})
	default:
		http.ServeContent(w, r, "", all[i].At, bytes.NewReader(all[i].Content))
	}
}

func serveLegalHold(w http.ResponseWriter, put bool, body []byte, v *Stored) {
	var hold struct {
		XMLName xml.Name `xml:"LegalHold"`
		Status  string
	}
	switch {
	case !put && v.LegalHold == "":
		Refuse(w, http.StatusNotFound, "NoSuchObjectLockConfiguration")
	case !put:
		_, _ = io.WriteString(w, "<LegalHold><Status>"+v.LegalHold+"</Status></LegalHold>")
	case xml.Unmarshal(body, &hold) != nil || hold.Status != "ON" && hold.Status != "OFF":
		Refuse(w, http.StatusBadRequest, "MalformedXML")
	default:
		v.LegalHold = hold.Status
	}
}

func (s *Locked) put(w http.ResponseWriter, r *http.Request, name string, content []byte) {
	all := s.objects[name]
	if r.Header.Get("If-None-Match") == "*" && len(all) > 0 && !all[len(all)-1].Marker {
		Refuse(w, http.StatusPreconditionFailed, "PreconditionFailed")
		return
	}
	s.made++
	v := Stored{ID: fmt.Sprint("v", s.made), Content: content, At: time.Now(), Lock: s3.Lock{Mode: r.Header.Get("X-Amz-Object-Lock-Mode")}}
	v.Lock.Until, _ = time.Parse(time.RFC3339, r.Header.Get("X-Amz-Object-Lock-Retain-Until-Date")) // zero without a lock
	s.objects[name] = append(slices.Clip(all), v)
	w.Header().Set("X-Amz-Version-Id", v.ID)
}

func (s *Locked) list(w http.ResponseWriter, q url.Values) {
	type entry struct {
		XMLName      xml.Name
		Key          string
		ID           string `xml:"VersionId"`
		LastModified time.Time
		IsLatest     bool
	}
	out := struct {
		XMLName       xml.Name `xml:"ListVersionsResult"`
		EncodingType  string
		Entries       []entry
		IsTruncated   bool
		NextKeyMarker string
		NextID        string `xml:"NextVersionIdMarker"`
	}{EncodingType: "url"}
	for _, name := range slices.Sorted(maps.Keys(s.objects)) {
		past := name > q.Get("key-marker")
		for i, v := range slices.Backward(s.objects[name]) {
			if past && strings.HasPrefix(name, q.Get("prefix")) {
				if out.IsTruncated = len(out.Entries) == most; out.IsTruncated {
					out.NextKeyMarker, out.NextID = out.Entries[most-1].Key, out.Entries[most-1].ID
					break
				}
				e := entry{xml.Name{Local: "Version"}, url.QueryEscape(name), v.ID, v.At, i == len(s.objects[name])-1}
				if v.Marker {
					e.XMLName.Local = "DeleteMarker"
				}
				out.Entries = append(out.Entries, e)
			}
			past = past || name == q.Get("key-marker") && v.ID == q.Get("version-id-marker")
		}
	}
	_ = xml.NewEncoder(w).Encode(out)
}
