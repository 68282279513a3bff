package backup

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"parley/internal/storage/s3/s3test"
	"parley/log/blobs"
	"parley/log/event"
)

// Whatever was continued from where, and wherever the removal is interrupted, the last complete backups and all later files stay restorable.
func TestNeedless(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := new(Set)
		for i := range rapid.IntRange(1, 15).Draw(t, "runs") {
			h := Header{To: Mark{Entry: event.Index(i + 1), Event: event.Offset(i + 1)}}
			if from := rapid.SampledFrom([]int{0, i, i, max(0, i-2)}).Draw(t, "from"); from > 0 { // two runs at once make a fork
				h.From = s.Parts[from-1].To
			}
			s.Parts = append(s.Parts, Part{Name: fmt.Sprint(i), Header: h})
			h.Shared = new(Shared)
			s.Shared = append(s.Shared, Part{Name: fmt.Sprint(i, "f"), Header: h})
		}
		keep, full := rapid.IntRange(1, 3).Draw(t, "keep"), s.complete()
		want := map[string]bool{}
		for _, end := range s.Parts[full[max(0, len(full)-keep)].To.Entry-1:] {
			for p := end; ; p = s.Parts[p.From.Entry-1] {
				if want[p.Name], want[p.Name+"f"] = true, true; p.From.Entry == 0 {
					break
				}
			}
		}
		for _, old := range s.needless(keep) {
			is := func(p Part) bool { return p.Name == old.Name }
			s.Parts, s.Shared = slices.DeleteFunc(s.Parts, is), slices.DeleteFunc(s.Shared, is)
			if want[old.Name] || slices.ContainsFunc(s.Parts, func(p Part) bool { return s.back(p)[0].From.Entry > 0 }) {
				t.Fatalf("%s is needed", old.Name)
			}
		}
		if n := len(s.Parts) + len(s.Shared); n != len(want) {
			t.Fatalf("%d files are left, want %v", n, want)
		}
	})
}

// A backup in a bucket is continued, thinned out and restored. What the nodes have lost stays, and another pool removes nothing.
func TestInBucket(t *testing.T) {
	s, server := newSharing(t), s3test.New(t)
	place := &Place{Dir: "/my pool/", Bucket: server.Open(t)}
	run := func(from *sharing, o Creating) error {
		o.Copy = func(after Mark, shared event.Offset, w io.Writer) error {
			return CopyStopped(t.Context(), from.pool.Log, []string{from.data}, after, shared, w, nil)
		}
		set, err := place.Open(t.Context())
		if err == nil {
			_, err = set.Create(o)
		}
		return err
	}
	restored := func() (Contents, error) {
		set, err := OpenAt(t.Context(), "s3://parley/my pool")
		if err != nil {
			return Contents{}, err
		}
		r, err := set.Apply(t.Context(), Moment{}, nil, nil, nil)
		if err != nil {
			return Contents{}, err
		}
		return set.Contents(t.Context(), r, nil, nil)
	}
	for name, value := range map[string]string{"ENDPOINT_URL_S3": server.URL, "ACCESS_KEY_ID": "key", "SECRET_ACCESS_KEY": "secret", "CA_BUNDLE": ""} {
		t.Setenv("AWS_"+name, value)
	}
	const never = 200 * 365 * 24 * time.Hour
	for i, c := range []struct {
		o       Creating
		lose    bool // the contents so far
		objects int
	}{
		{Creating{FullEvery: never, Keep: 2}, false, 2},
		{Creating{FullEvery: never, Keep: 2}, false, 4},
		{Creating{Full: true, Keep: 2}, false, 6},
		{Creating{Keep: 2}, false, 8},
		{Creating{Full: true, Keep: 2}, false, 6},
		{Creating{Keep: 1}, false, 4},
		{Creating{Full: true, Keep: 1}, true, 4},
	} {
		if c.lose {
			_ = s.store.Each(func(sum blobs.Sum, _ time.Time) error { return s.store.Remove(sum) })
		}
		s.upload(fmt.Sprint("file ", i))
		if err := run(s, c.o); err != nil || len(server.Names()) != c.objects {
			t.Fatalf("run %d: %v, %q", i, err, server.Names())
		}
		if got, err := restored(); err != nil || got != (Contents{Files: i + 1}) {
			t.Fatalf("run %d: %+v, %v", i, got, err)
		}
	}
	other, before := newSharing(t), server.Names()
	for i := range 20 {
		other.upload(fmt.Sprint("other ", i))
	}
	if err := run(other, Creating{Full: true, Keep: 1}); !errors.Is(err, ErrHistory) || !slices.Equal(server.Names(), before) || !strings.HasPrefix(before[0], "my pool/0") {
		t.Errorf("another pool: %v, %q", err, server.Names())
	}

	// A network that breaks is no damage.
	broken := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		whole := httptest.NewRecorder()
		server.ServeHTTP(whole, r)
		if !strings.HasSuffix(r.URL.Path, extension) {
			_, _ = whole.Body.WriteTo(w)
			return
		}
		w.Header().Set("Content-Length", fmt.Sprint(whole.Body.Len()))
		_, _ = w.Write(whole.Body.Next(headerBytes + 10))
	}))
	defer broken.Close()
	t.Setenv("AWS_ENDPOINT_URL_S3", broken.URL)
	if _, err := restored(); err == nil || errors.Is(err, event.ErrCorrupt) {
		t.Errorf("a broken download: %v", err)
	}
}

func TestFullIsDue(t *testing.T) {
	const day = 24 * time.Hour
	began := time.Date(2026, 1, 1, 2, 5, 0, 0, time.UTC)
	s := Set{Parts: []Part{{Header: Header{To: Mark{Entry: 1, At: event.Time(began.UnixNano())}}}}}
	weekly := &Creating{FullEvery: 7 * day}
	if s.fullIsDue(weekly, began.Add(6*day)) || !s.fullIsDue(weekly, began.Add(7*day-5*time.Minute)) {
		t.Error("not on the seventh day")
	}
	sixthDay := Mark{Entry: 2, At: event.Time(began.Add(6 * day).UnixNano())}
	s.Parts = append(s.Parts, Part{Header: Header{To: sixthDay, Requested: true}})
	if !s.fullIsDue(weekly, began.Add(7*day)) {
		t.Error("a requested backup postpones the regular one")
	}
	if s.fullIsDue(&Creating{FullEvery: 7 * day, Requested: true}, began.Add(7*day)) {
		t.Error("the next request copies everything again")
	}
	s.Parts = append(s.Parts, Part{Header: Header{From: Mark{Entry: 3}, To: Mark{Entry: 4}}})
	if !s.fullIsDue(weekly, began.Add(6*day)) {
		t.Error("a file is missing")
	}
}

// Requested backups make no older ones expire, and expire with the regular backup before them.
func TestRequestedBackupsDoNotCount(t *testing.T) {
	s := newSharing(t)
	for i, c := range []struct {
		requested bool
		left      int
	}{{false, 1}, {true, 2}, {true, 3}, {true, 4}, {false, 5}, {true, 6}, {false, 3}} {
		s.upload(fmt.Sprint("file ", i))
		s.backup(Creating{Full: true, Keep: 2, Requested: c.requested})
		if err := reopen(t, s.dir).mayRequestFull(); (err != nil) != (i == maxRequestedFull) {
			t.Errorf("another request after run %d: %v", i, err)
		}
		if set := reopen(t, s.dir); len(set.Parts) != c.left || len(set.Shared) != c.left {
			t.Fatalf("run %d leaves %d backups and %d files of contents, want %d",
				i, len(set.Parts), len(set.Shared), c.left)
		}
	}
}
