package files

import (
	"bytes"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/iotest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/base/jobs"
	"parley/log/blobs"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/files"
	"parley/projections/projectionstest"
)

const room = event.RoomID("00000000-0000-4000-8000-00000000000a")

// pool has the file services of some nodes, and one log.
type pool struct {
	t     *testing.T
	log   *projectionstest.Log
	run   *projections.Runner
	nodes map[event.NodeID]*Service
	down  map[event.NodeID]bool

	wires sync.RWMutex // locked by each request
	over  bool
}

func newPool(t *testing.T, change func(*Config)) *pool {
	p := &pool{t: t, log: projectionstest.NewLog(t), nodes: map[event.NodeID]*Service{}, down: map[event.NodeID]bool{}}
	views, err := projections.OpenStore("views", projections.Options{FS: vfs.NewMem(), CacheBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = views.Close() })
	index := files.New()
	if p.run, err = views.Run(context.Background(), p.log, index); err != nil {
		t.Fatal(err)
	}
	ids := []event.NodeID{"n1", "n2", "n3"}
	for _, id := range ids {
		store, err := blobs.Open(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		c := Config{Store: store, Index: index, Settled: func(ctx context.Context) error { return p.run.WaitFor(ctx, p.log.Head().Offset) }, Logger: slog.New(slog.DiscardHandler), Blocked: []string{"exe", ".Bat"},
			Members: func() (self Member, others []Member) {
				for _, m := range ids {
					if one := (Member{ID: m, HTTPS: string(m), Voter: true}); m == id {
						self = one
					} else {
						others = append(others, one)
					}
				}
				return self, others
			},
			Client: func(to event.NodeID) *http.Client { return &http.Client{Transport: wire{p, to}} }}
		if change != nil {
			change(&c)
		}
		p.nodes[id] = New(c)
	}
	t.Cleanup(func() { // copies that are still made in the background would write into directories that are being deleted
		p.wires.Lock()
		defer p.wires.Unlock()
		p.over = true
	})
	return p
}

// wire brings requests to another node, which sees a certificate of the pool.
type wire struct {
	p  *pool
	to event.NodeID
}

func (w wire) RoundTrip(r *http.Request) (*http.Response, error) {
	w.p.wires.RLock()
	defer w.p.wires.RUnlock()
	if w.p.over || w.p.down[w.to] {
		return nil, errors.New("connection refused")
	}
	if r.Body == nil {
		r.Body = http.NoBody
	}
	r.TLS = &tls.ConnectionState{VerifiedChains: [][]*x509.Certificate{{{}}}}
	rec := httptest.NewRecorder()
	w.p.nodes[w.to].ServeHTTP(rec, r)
	return rec.Result(), nil
}

// cut takes a node away from the others, or gives it back.
func (p *pool) cut(id event.NodeID, down bool) {
	p.wires.Lock()
	defer p.wires.Unlock()
	p.down[id] = down
}

func (p *pool) has(content string) (n int) {
	for _, s := range p.nodes {
		if s.cfg.Store.Has(sha256.Sum256([]byte(content))) {
			n++
		}
	}
	return n
}

// until waits for a condition that background work brings about.
func until(t *testing.T, what string, met func() bool) {
	t.Helper()
	for range 1000 {
		if met() {
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	t.Fatalf("waited in vain: %s", what)
}

func key(name string) Key { return Key{User: "sip:alice@contoso.test", Room: room, Name: name} }

func send(t *testing.T, s *Service, name, content string) (Content, error) {
	t.Helper()
	have, err := s.Append(key(name), uint64(len(content)), 0, strings.NewReader(content))
	if err != nil || have != uint64(len(content)) {
		t.Fatalf("%d bytes are here, %v", have, err)
	}
	return s.Finish(t.Context(), key(name), name)
}

// An upload goes on where the server says, whatever the client believes.
func TestPieces(t *testing.T) {
	p := newPool(t, nil)
	s := p.nodes["n1"]
	const text = "hello world"
	for _, step := range []struct {
		offset uint64
		body   string
		want   uint64
	}{{5, "lost", 0}, {0, "hello", 5}, {0, "hello", 5}, {5, " world and more", 11}, {11, "", 11}} {
		have, err := s.Append(key("a.txt"), uint64(len(text)), step.offset, strings.NewReader(step.body))
		if err != nil || have != step.want {
			t.Errorf("%q at %d: %d, %v, want %d", step.body, step.offset, have, err, step.want)
		}
	}
	for range 2 { // the answer may be lost
		c, err := s.Finish(t.Context(), key("a.txt"), "a.txt")
		if err != nil || c.Sum != sha256.Sum256([]byte(text)) || c.Size != 11 || c.Kind.Type != "text/plain" {
			t.Errorf("%+v, %v", c, err)
		}
	}
	until(t, "all nodes have the file", func() bool { return p.has(text) == 3 })
	if _, err := s.Append(key("a.txt"), 12, 0, strings.NewReader("")); !errors.Is(err, chat.ErrConflict) {
		t.Errorf("another size: %v", err)
	}
	s.Forget(key("a.txt"))
	if _, err := s.Finish(t.Context(), key("a.txt"), "a.txt"); !errors.Is(err, chat.ErrUnavailable) {
		t.Errorf("after Forget: %v", err)
	}
}

// Otherwise the content policies could read one content, and the log name another.
func TestOnlyTheInspectedContentIsReadAndStored(t *testing.T) {
	p := newPool(t, nil)
	s, k := p.nodes["n1"], key("a.txt")
	inspect := func(text string) *Content {
		t.Helper()
		_, appendErr := s.Append(k, uint64(len(text)), 0, strings.NewReader(text))
		c, err := s.Inspect(t.Context(), k, "a.txt")
		if err := errors.Join(appendErr, err); err != nil {
			t.Fatal(err)
		}
		return &c
	}
	first := inspect("oak")
	s.Forget(k)
	second := inspect("elm")
	if _, err := s.OpenUpload(k, first); !errors.Is(err, errEnded) {
		t.Errorf("opening the replaced content: %v", err)
	}
	if err := s.FinishInspected(t.Context(), k, first); !errors.Is(err, errEnded) || p.has("elm") > 0 {
		t.Errorf("storing the replaced content: %v; %d nodes have the other one", err, p.has("elm"))
	}
	if err := s.FinishInspected(t.Context(), k, second); err != nil || p.has("elm") < 2 {
		t.Errorf("storing the present content: %v; %d nodes have it", err, p.has("elm"))
	}
}

// A file is acknowledged only if a majority of the nodes has it.
func TestMajority(t *testing.T) {
	p := newPool(t, nil)
	p.cut("n2", true)
	if _, err := send(t, p.nodes["n1"], "one.txt", "one"); err != nil {
		t.Errorf("one node is down: %v", err)
	}
	p.cut("n3", true)
	if _, err := send(t, p.nodes["n1"], "two.txt", "two"); !errors.Is(err, chat.ErrUnavailable) {
		t.Errorf("two nodes are down: %v", err)
	}
	p.cut("n3", false)
	if _, err := p.nodes["n1"].Finish(t.Context(), key("two.txt"), "two.txt"); err != nil || p.has("two") < 2 {
		t.Errorf("the client tries again: %v, %d nodes", err, p.has("two"))
	}
}

// A node that was away fetches what the log names. Contents that no file needs are deleted after the feeds have them.
func TestFetchAndClean(t *testing.T) {
	p := newPool(t, nil)
	p.cut("n3", true)
	c, err := send(t, p.nodes["n1"], "a.txt", "hello")
	if err != nil {
		t.Fatal(err)
	}
	file := &event.FileUploaded{File: "00000000-0000-4000-8000-0000000000f1", Size: 5, SHA256: c.Sum[:], Extension: "txt"}
	projectionstest.Wait(t, p.run, p.log.Add(event.Draft{Meta: event.Meta{Room: room}, Event: file}))
	p.cut("n3", false)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go new(jobs.Runner).Run(ctx, p.nodes["n3"].fetchJob())
	until(t, "n3 has the file", func() bool { return p.has("hello") == 3 && p.nodes["n3"].Missing() == 0 })

	n2 := p.nodes["n2"]
	if err := n2.cfg.Store.Remove(c.Sum); err != nil {
		t.Fatal(err)
	}
	f, ok, err := n2.Get(file.File)
	if err != nil || !ok {
		t.Fatal(ok, err)
	}
	r, err := n2.Open(t.Context(), &f)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if got, err := io.ReadAll(r); err != nil || string(got) != "hello" {
		t.Errorf("fetched %q, %v", got, err)
	}

	now := time.Now().Add(48 * time.Hour)
	due, err := n2.Due(t.Context(), now)
	if err != nil || len(due) != 1 || due[0].(*chat.RemoveFiles).Files[0].File != file.File {
		t.Fatalf("due: %v, %v", due, err)
	}
	gone := p.log.Add(event.Draft{Meta: event.Meta{Room: room}, Event: &event.FilesRemoved{Files: due[0].(*chat.RemoveFiles).Files}})
	projectionstest.Wait(t, p.run, gone)
	// A feed that is behind still gets the content of a removed file.
	if r, err := n2.Content(t.Context(), file); err != nil {
		t.Error(err)
	} else if err := r.Close(); err != nil {
		t.Error(err)
	}
	for i, delivered := range []event.Offset{gone - 1, gone} { // the feeds must have it first
		if n, err := n2.Clean(t.Context(), now, delivered); n != i || err != nil {
			t.Errorf("delivered up to %d: %d deleted, %v", delivered, n, err)
		}
	}
}

// A node whose list of files is behind its log deletes nothing: it does not know what is needed.
func TestUnsettled(t *testing.T) {
	behind := errors.New("the list is being built again")
	p := newPool(t, func(c *Config) { c.Settled = func(context.Context) error { return behind } })
	s := p.nodes["n1"]
	c, err := send(t, s, "a.txt", "hello")
	if err != nil {
		t.Fatal(err)
	}
	later := time.Now().Add(48 * time.Hour)
	if _, err := s.Clean(t.Context(), later, 100); !errors.Is(err, behind) || !s.cfg.Store.Has(c.Sum) {
		t.Errorf("clean: %v; the file is there: %v", err, s.cfg.Store.Has(c.Sum))
	}
	if due, err := s.Due(t.Context(), later); !errors.Is(err, behind) || due != nil {
		t.Errorf("due: %v, %v", due, err)
	}
}

func TestBlocked(t *testing.T) {
	p := newPool(t, nil)
	program := "MZ\x90\x00\x03\x00\x00\x00\x04\x00\x00\x00\xff\xff"
	for name, content := range map[string]string{"x.exe": "text", "letter.txt": program, "Run.BAT": "dir"} {
		if _, err := send(t, p.nodes["n1"], name, content); !errors.Is(err, chat.ErrForbidden) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := send(t, p.nodes["n1"], "exe", "text"); err != nil {
		t.Errorf("a name without extension: %v", err)
	}
}

func TestTextThatBeginsLikeAProgram(t *testing.T) {
	p := newPool(t, nil)
	for name, content := range map[string]string{
		"rates.csv": "MZN,63.9\nNAD,18.2\n",
		"short.txt": "MZ",
		"latin.txt": strings.Repeat("MZ-4711 f\xfcr M\xfcller\r\n", 500),
	} {
		if _, err := send(t, p.nodes["n1"], name, content); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	// The header of this program is text wherever it can be.
	program := "MZ" + strings.Repeat("a", 0x3a) + "\x40\x00\x00\x00PE\x00\x00"
	if _, err := send(t, p.nodes["n1"], "letter.txt", program); !errors.Is(err, chat.ErrForbidden) {
		t.Errorf("a program: %v", err)
	}
}

// Only nodes of the pool exchange contents, and a content must have its hash.
func TestOnlyNodes(t *testing.T) {
	s := newPool(t, nil).nodes["n1"]
	sum := blobs.Sum(sha256.Sum256([]byte("a")))
	for _, c := range []struct {
		method, path, body string
		node               bool
		want               int
	}{
		{"GET", sum.String(), "", false, http.StatusForbidden},
		{"PUT", sum.String(), "a", false, http.StatusForbidden},
		{"PUT", sum.String(), "b", true, http.StatusInternalServerError},
		{"GET", sum.String(), "", true, http.StatusNotFound},
		{"PUT", sum.String(), "a", true, http.StatusNoContent},
		{"GET", sum.String(), "", true, http.StatusOK},
		{"GET", "../../etc/passwd", "", true, http.StatusBadRequest},
		{"DELETE", sum.String(), "", true, http.StatusMethodNotAllowed},
	} {
		r := httptest.NewRequest(c.method, Prefix+c.path, strings.NewReader(c.body))
		if c.node {
			r.TLS = &tls.ConnectionState{VerifiedChains: [][]*x509.Certificate{{{}}}}
		}
		w := httptest.NewRecorder()
		s.ServeHTTP(w, r)
		if w.Code != c.want {
			t.Errorf("%s %s: %d %s, want %d", c.method, c.path, w.Code, w.Body, c.want)
		}
	}
}

// clamd answers as ClamAV does: it finds a virus in contents with the word virus.
func clamd(t *testing.T) string {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = ln.Close() })
	go func() {
		for {
			conn, err := ln.Accept()
			if err != nil {
				return
			}
			var content []byte
			head := make([]byte, len("zINSTREAM\x00"))
			if _, err := io.ReadFull(conn, head); err != nil || string(head) != "zINSTREAM\x00" {
				t.Errorf("command %q, %v", head, err)
			}
			for size := make([]byte, 4); ; {
				if _, err := io.ReadFull(conn, size); err != nil {
					t.Error(err)
					break
				}
				part := make([]byte, int(size[0])<<24|int(size[1])<<16|int(size[2])<<8|int(size[3]))
				if len(part) == 0 {
					break
				}
				if _, err := io.ReadFull(conn, part); err != nil {
					t.Error(err)
				}
				content = append(content, part...)
			}
			answer := "stream: OK\x00"
			if bytes.Contains(content, []byte("virus")) {
				answer = "stream: Test-Signature FOUND\x00"
			}
			_, _ = io.WriteString(conn, answer)
			_ = conn.Close()
		}
	}()
	return ln.Addr().String()
}

func TestScan(t *testing.T) {
	address := clamd(t)
	s := newPool(t, func(c *Config) { c.Scan = Clamd(address) }).nodes["n1"]
	large := strings.Repeat("x", 3*scanChunk)
	for name, content := range map[string]string{"small": "hello", "empty": "", "exact": large, "odd": large + "y"} {
		if c, err := send(t, s, name, content); err != nil || c.Scanner != scannerName {
			t.Errorf("%s: %+v, %v", name, c, err)
		}
	}
	if _, err := send(t, s, "bad", large+" virus"); !errors.Is(err, chat.ErrForbidden) || !strings.Contains(err.Error(), "Test-Signature") {
		t.Errorf("a virus: %v", err)
	}

	// Only a scanner that reports what it skips is recorded.
	for toProbe, want := range map[string]string{"OK": "", "Heuristics.Limits.Exceeded FOUND": scannerName} {
		probed := func(context.Context, io.Reader) (string, error) { return verdict("stream: " + toProbe) }
		s = newPool(t, func(c *Config) {
			c.Scan, c.ScannerCheck = Clamd(address), &ScannerCheck{Scan: probed}
		}).nodes["n1"]
		if c, err := send(t, s, "a", "hello"); err != nil || c.Scanner != want {
			t.Errorf("the probe gets %q: %+v, %v", toProbe, c, err)
		}
	}

	// Without an answer a file waits, unless the configuration accepts it.
	silent := func(context.Context, io.Reader) (string, error) { return "", errors.New("connection refused") }
	s = newPool(t, func(c *Config) { c.Scan = silent }).nodes["n1"]
	if _, err := send(t, s, "a", "hello"); !errors.Is(err, chat.ErrUnavailable) {
		t.Errorf("the scanner is silent: %v", err)
	}
	s = newPool(t, func(c *Config) { c.Scan, c.Unscanned = silent, true }).nodes["n1"]
	if c, err := send(t, s, "a", "hello"); err != nil || c.Scanner != "" {
		t.Errorf("accepted without a scan: %+v, %v", c, err)
	}
}

// A node wants a content as long as any file has it.
func TestLacksSharedContent(t *testing.T) {
	p := newPool(t, nil)
	c := Content{Sum: sha256.Sum256([]byte("nowhere")), Size: 7}
	p.record(plan, c)
	later := p.record(photo, c)
	lacks := map[blobs.Sum]bool{c.Sum: true}
	for i, f := range []event.FileRef{{File: photo, Offset: later.Offset}, {File: plan, Offset: later.Offset - 1}} {
		projectionstest.Wait(t, p.run, p.log.Add(event.Draft{Meta: event.Meta{Room: room}, Event: &event.FilesRemoved{Files: []event.FileRef{f}}}))
		if p.nodes["n1"].get(t.Context(), lacks); len(lacks) != 1-i {
			t.Errorf("%d of 2 files are removed, and the node lacks %d contents", i+1, len(lacks))
		}
	}
}

// A damaged copy on another node does not count for the majority.
func TestDamagedCopyIsReplaced(t *testing.T) {
	p := newPool(t, nil)
	p.cut("n3", true)
	c, err := send(t, p.nodes["n1"], "a.txt", "hello")
	if err != nil {
		t.Fatal(err)
	}
	f, err := p.nodes["n2"].cfg.Store.Open(c.Sum)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(f.Close(), os.WriteFile(f.Name(), []byte("jello"), 0o600)); err != nil {
		t.Fatal(err)
	}
	if _, err := send(t, p.nodes["n1"], "b.txt", "hello"); err != nil {
		t.Fatal(err)
	}
	f, err = p.nodes["n2"].cfg.Store.Checked(c.Sum)
	text(t, f, err)
}

// Forget waits for a request that is writing, and a repetition with another name is judged again.
func TestRepeatedRequests(t *testing.T) {
	s := newPool(t, nil).nodes["n1"]
	body, client := io.Pipe()
	var requests sync.WaitGroup
	requests.Go(func() {
		if have, err := s.Append(key("a"), 2, 0, body); have != 2 || err != nil {
			t.Errorf("%d bytes are here, %v", have, err)
		}
	})
	_, _ = io.WriteString(client, "a")
	requests.Go(func() { s.Forget(key("a")) })
	runtime.Gosched()
	requests.Go(func() { _, _ = io.WriteString(client, "b") })
	requests.Wait()
	if _, err := s.Finish(t.Context(), key("a"), "a.txt"); !errors.Is(err, chat.ErrUnavailable) {
		t.Errorf("finished after its end: %v", err)
	}
	if _, err := send(t, s, "run.txt", "echo"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Finish(t.Context(), key("run.txt"), "run.bat"); !errors.Is(err, chat.ErrForbidden) {
		t.Errorf("with another name: %v", err)
	}
}

// The type that was judged at the upload is the one that is saved, whatever a link calls the file.
func TestNames(t *testing.T) {
	p := newPool(t, func(c *Config) { c.Blocked = append(c.Blocked, "appref-ms") })
	s := p.nodes["n1"]
	for _, name := range []string{"run.bat ", "run.bat.", "run.bat::$DATA", "run．BAT", "a.appref-ms"} {
		if _, err := send(t, s, name, "echo"); !errors.Is(err, chat.ErrForbidden) {
			t.Errorf("%q: %v", name, err)
		}
	}
	for _, c := range []struct{ name, extension, want string }{
		{"a.TXT.", "txt", "a.TXT"}, {"run.bat", "txt", "run.bat.txt"}, {"a\u202egpj.txt", "txt", "agpj.txt"}, {"a.c++", "", "a.c++"},
		{"run.bat", "", "run.bat_"}, {"run.bat. ", "", "run.bat_"}, {"a.appref-ms", "", "a.appref-ms_"}, {"run．bat：x", "", "run．bat_x_"},
	} {
		if got := s.Name(c.name, c.extension); got != c.want || s.Name(got, c.extension) != got || s.CheckName(got) != nil {
			t.Errorf("%q with the extension %q is saved as %q, want %q", c.name, c.extension, got, c.want)
		}
	}
	s.cfg.Settled = func(context.Context) error { p.record(plan, Content{}); return nil } // the index is behind
	other := event.Link{Kind: event.LinkURL, URI: "https://example.com/" + string(plan), Name: "run.bat"}
	got := s.Links(t.Context(), "d", []event.Link{{Kind: event.LinkFile, URI: "ma-filelink:" + plan.Name("jpg"), Name: "photo.jpg"}, other})
	if got[0].Name != "photo.jpg.txt" || got[0].URI != chat.FileURI("d", room, plan, "txt") || got[1] != other {
		t.Errorf("%+v", got)
	}
}

// A piece that comes again with other bytes belongs to another file.
func TestOtherBytesUnderOneKey(t *testing.T) {
	s := newPool(t, nil).nodes["n1"]
	for _, c := range []struct {
		offset uint64
		piece  string
		want   error
	}{{0, "hel", nil}, {0, "hello", nil}, {1, "al", chat.ErrConflict}, {3, "lo", nil}, {0, "hellO", chat.ErrConflict}} {
		if _, err := s.Append(key("a"), 5, c.offset, strings.NewReader(c.piece)); !errors.Is(err, c.want) {
			t.Errorf("%q at %d: %v", c.piece, c.offset, err)
		}
	}
	if _, err := s.Finish(t.Context(), key("a"), "a.txt"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Append(key("a"), 5, 0, strings.NewReader("jello")); !errors.Is(err, chat.ErrConflict) {
		t.Errorf("after the end: %v", err)
	}
}

// isUnreachable reports whether an error of Content lets an archive wait for the file.
func isUnreachable(err error) bool {
	return errors.Is(err, chat.ErrUnavailable) && !errors.Is(err, fs.ErrNotExist)
}

// An archive goes without a file only after every node has said that it does not have it.
func TestContentOnSilentNode(t *testing.T) {
	p := newPool(t, nil)
	sum := sha256.Sum256([]byte("hello"))
	file := &event.FileUploaded{File: "00000000-0000-4000-8000-0000000000f1", Size: 5, SHA256: sum[:]}
	removal := &event.FilesRemoved{Files: []event.FileRef{{File: file.File, Offset: 1}}}
	for _, e := range []event.Event{file, removal} {
		projectionstest.Wait(t, p.run, p.log.Add(event.Draft{Meta: event.Meta{Room: room}, Event: e}))
		for _, silent := range []event.NodeID{"n2", "n3"} {
			p.cut(silent, true)
			if _, err := p.nodes["n1"].Content(t.Context(), file); !isUnreachable(err) {
				t.Errorf("after %s, without %s: %v", e.Kind(), silent, err)
			}
			p.cut(silent, false)
		}
		if _, err := p.nodes["n1"].Content(t.Context(), file); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("after %s, with all nodes: %v", e.Kind(), err)
		}
	}
}

// A backup does not wait for such a node. An archive waits for the repair, because it cannot add the file later.
func TestNodeWithADamagedCopyHasAnswered(t *testing.T) {
	p := newPool(t, nil)
	sum := sha256.Sum256([]byte("hello"))
	f, err := p.nodes["n2"].receive(sum, strings.NewReader("hello"), true)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(f.Close(), os.WriteFile(f.Name(), []byte("jello"), 0o600)); err != nil {
		t.Fatal(err)
	}
	for _, silent := range []bool{false, true} {
		p.cut("n3", silent)
		if _, err := p.nodes["n1"].checked(t.Context(), sum); err == nil || errors.Is(err, ErrNoAnswer) != silent {
			t.Errorf("n3 is silent: %t; a backup gets %v", silent, err)
		}
		if _, err := p.nodes["n1"].Content(t.Context(), &event.FileUploaded{SHA256: sum[:]}); !isUnreachable(err) {
			t.Errorf("n3 is silent: %t; an archive gets %v", silent, err)
		}
	}
}

func TestSpooledFileCountsUntilItIsClosed(t *testing.T) {
	s := newPool(t, nil).nodes["n1"]
	const user = "sip:bot@example.test"
	if _, _, err := s.Spool(user, iotest.ErrReader(io.ErrClosedPipe), 9); !errors.Is(err, io.ErrClosedPipe) {
		t.Fatalf("a broken body: %v", err)
	}
	var open []io.ReadCloser
	for range maxUploads {
		content, size, err := s.Spool(user, strings.NewReader("passed"), 9)
		if err != nil || size != 6 {
			t.Fatalf("after %d files: %d bytes, %v", len(open), size, err)
		}
		open = append(open, content)
	}
	s.forgetOld(time.Now().Add(2 * patience))
	if _, _, err := s.Spool(user, strings.NewReader("x"), 9); !errors.Is(err, chat.ErrUnavailable) {
		t.Errorf("one file more than the maximum: %v", err)
	}
	stored := Key{User: user, Room: "room", Name: "a.txt"}
	upload, err := s.upload(stored, 6)
	if err != nil {
		t.Fatalf("a spooled file cannot become an upload: %v", err)
	}
	s.forget(stored, upload)
	for _, content := range open {
		got, err := io.ReadAll(content)
		if err := errors.Join(err, content.Close()); err != nil || string(got) != "passed" {
			t.Errorf("the file contains %q, %v", got, err)
		}
	}
	if len(s.uploads) != 0 {
		t.Errorf("%d closed files still count", len(s.uploads))
	}
}
