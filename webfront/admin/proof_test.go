package admin_test

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

// fakeProver returns its arguments.
type fakeProver struct {
	feedName string
	from, to event.Offset
	since    int64
	size     int64
	broken   error
}

func (p *fakeProver) Texts(
	_ context.Context, _ string, r adminapi.ProvenRange, visit func(adminapi.ProofPiece) error,
) error {
	piece := adminapi.ProofPiece{Offset: r.First, Text: []byte{byte(r.Last), byte(r.End), byte(r.Size)}}
	if err := visit(piece); err != nil {
		return err
	}
	return p.broken
}

// feed creates the feed to be proven.
func (p *fakeProver) feed(f *fixture) {
	f.pool.Must(f.t, chat.Origin{By: "node:n1", Node: "n1", Trusted: true}, &chat.ClaimFeed{Feed: "archive"})
}

func (p *fakeProver) Checkpoint(_ context.Context, since int64) (adminapi.LogCheckpoint, error) {
	p.since = since
	return adminapi.LogCheckpoint{Checkpoint: "pool\n7\n"}, p.broken
}

func (p *fakeProver) Prove(
	_ context.Context, feed string, from, to event.Offset, since, size int64,
) (adminapi.FeedProof, error) {
	p.feedName, p.from, p.to, p.since, p.size = feed, from, to, since, size
	return adminapi.FeedProof{Proof: json.RawMessage(`{"format":"x"}`), Checkpoint: "pool",
		Directory: "/archive"}, p.broken
}

func (p *fakeProver) Records(_ context.Context, from, to event.Offset, visit func(event.Time, []byte) error) error {
	for o := from; o <= to; o++ {
		if err := visit(event.Time(o), []byte{byte(o)}); err != nil {
			return err
		}
	}
	return p.broken
}

func (p *fakeProver) Case(
	_ context.Context, q adminapi.CaseQuery, begin func() error, write func(string, []byte) error,
) (lacks adminapi.CaseLacks, err error) {
	if slices.Contains(q.Rooms, "nowhere") {
		return lacks, chat.Refuse(chat.CodeNotFound, "no room %q", q.Rooms)
	}
	if err := begin(); err != nil {
		return lacks, err
	}
	if err := write("question", fmt.Appendf(nil, "%v %v %v %v %s %v", q.Rooms, q.People, q.Since, q.Until, q.Format, q.Options)); err != nil {
		return lacks, err
	}
	return lacks, p.broken
}

func (p *fakeProver) Count(_ context.Context, q adminapi.CaseQuery) (adminapi.CaseCount, error) {
	return adminapi.CaseCount{Rooms: len(q.Rooms)}, p.broken
}

// A case is recorded before anything is sent, and only if it can be answered.
func TestCase(t *testing.T) {
	f := newFixture(t)
	body := func(path string) string {
		t.Helper()
		b := f.do("GET", path, "").Body.String()
		var x adminapi.FeedFile
		if err := json.Unmarshal([]byte(b[:strings.Index(b, "\n")]), &x); err != nil {
			t.Fatal(b, err)
		}
		data, err := base64.StdEncoding.DecodeString(x.Data)
		if err != nil || x.File != "question" {
			t.Fatal(b, err)
		}
		return string(data) + b[strings.Index(b, "\n"):]
	}
	const question = "/case?room=A&room=B&user=alice&since=2026-01-01T00:00:00Z&until=2026-01-31T23:59:59Z&format=CSV&option=guard%3Dtrue"
	const asked = "[A B] [alice] 2026-01-01T00:00:00.000000000Z 2026-01-31T23:59:59.000000000Z csv " +
		"map[files:true guard:true]\n"
	if got := body(question); got != asked+`{"ended":true}`+"\n" {
		t.Error(got)
	}
	last := func() event.Envelope {
		run, err := f.pool.Log.Read(f.pool.Node().Committed, 1)
		if err != nil || len(run) != 1 {
			t.Fatal(run, err)
		}
		return run[0]
	}
	before := last()
	if r, ok := before.Event.(*event.AdminRead); !ok || !strings.Contains(r.Filter, "user=alice") {
		t.Errorf("the export is not recorded: %+v", before.Event)
	}
	f.refused(404, chat.CodeNotFound, "GET", "/case?format=csv&room=nowhere", "")
	f.refused(400, chat.CodeInvalid, "GET", "/case?format=csv&option=x", "")
	if now := last(); now.Offset != before.Offset {
		t.Errorf("a question without an answer is recorded: %+v", now.Event)
	}
	f.refused(404, chat.CodeNotFound, "GET", "/case/zip?room=nowhere", "")
	zipped := f.do("GET", "/case/zip?room=A", "").Body.Bytes()
	z, err := zip.NewReader(bytes.NewReader(zipped), int64(len(zipped)))
	if err != nil {
		t.Fatal(err)
	}
	if got, err := fs.ReadFile(z, "question"); !strings.HasSuffix(string(got), " csv map[files:true]") {
		t.Errorf("by default a zip file has %s: %v", got, err)
	}
	f.prover.broken = errors.New("the disk is gone")
	if w := f.do("GET", "/case/zip", ""); w.Code < 500 || w.Header().Get("Content-Disposition") != "" {
		t.Errorf("a case that fails is saved: %d %v", w.Code, w.Header())
	}
	if got := body("/case?format=csv"); !strings.Contains(got, `{"problem":`) || strings.Contains(got, "ended") {
		t.Error(got)
	}
}

func TestProof(t *testing.T) {
	f := newFixture(t)
	f.prover.feed(f)
	if c := want[adminapi.LogCheckpoint](f, 200, "GET", "/checkpoint", ""); c.Checkpoint != "pool\n7\n" {
		t.Errorf("%+v", c)
	}
	got := want[adminapi.FeedProof](f, 200, "GET", "/feeds/archive/proof?from=2&to=9&since=4&size=8", "")
	if p := f.prover; p.feedName != "archive" || p.from != 2 || p.to != 9 || p.since != 4 || p.size != 8 || got.Directory != "/archive" || string(got.Proof) != `{"format":"x"}` {
		t.Errorf("%+v, asked for %+v", got, *f.prover)
	}
	if b := f.do("GET", "/log/records?from=2&to=3", "").Body.String(); b != `{"at":2,"event":"Ag=="}`+"\n"+`{"at":3,"event":"Aw=="}`+"\n" {
		t.Errorf("%s", b)
	}
	if b := f.do("GET", "/feeds/archive/texts?from=1&to=2&end=3&size=4", "").Body.String(); b != `{"offset":1,"text":"AgME"}`+"\n" {
		t.Errorf("%s", b)
	}
	f.refused(404, chat.CodeNotFound, "GET", "/feeds/nothing/proof", "")
	f.refused(404, chat.CodeNotFound, "GET", "/feeds/nothing/texts?from=1&to=2&end=3&size=4", "")
	for _, q := range []string{"", "?from=1&to=2&end=2&size=4", "?from=1&to=2&end=3&size=2", "?from=1&to=2&end=3&size=1000000"} {
		f.refused(400, chat.CodeInvalid, "GET", "/feeds/archive/texts"+q, "")
	}
	for _, q := range []string{"/feeds/archive/proof?from=x", "/feeds/archive/proof?from=3&to=2", "/feeds/archive/proof?since=0", "/feeds/archive/proof?size=x", "/checkpoint?since=-1", "/log/records?to=1000000"} {
		f.refused(400, chat.CodeInvalid, "GET", q, "")
	}
	f.prover.broken = errors.New("the disk is gone")
	if b := f.do("GET", "/log/records?to=1", "").Body.String(); !strings.Contains(b, `{"problem":`) { // an incomplete answer must not look complete
		t.Errorf("%s", b)
	}
}

// A node without a key says what to do.
func TestNoKey(t *testing.T) {
	f := newFixture(t, func(o *core.Options) { o.Prover = nil })
	f.prover.feed(f)
	for _, p := range []string{"/checkpoint", "/feeds/archive/proof", "/log/records"} {
		if p := f.refused(404, chat.CodeNotFound, "GET", p, ""); !strings.Contains(p.Detail, "signing_key") {
			t.Errorf("%+v", p)
		}
	}
}
