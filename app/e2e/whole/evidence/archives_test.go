package evidence

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/compliance/adaptertest"
	"parley/internal/admin/adminapi"
	"parley/internal/export/handover"
	"parley/internal/export/verdict"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/webfront/browser"
)

// newArchivist returns a proofSender without barrier, supervision and backups, whose feeds have directories.
func newArchivist(t *testing.T, nodes int, config pooltest.Config, adapters ...string) *proofSender {
	s := &proofSender{t: t, share: t.TempDir(), usedIDs: map[uint64]bool{}}
	s.pool = pooltest.New(t, pooltest.Options{Nodes: nodes, Demo: true, Config: config})
	s.pool.Admin().Must(`PATCH /users/alice {"password":%q}`, pooltest.Password)
	for _, adapter := range adapters {
		const request = `PUT /feeds/%s {"adapter":%[1]q,"every":"0s","options":{"dir":%q}}`
		s.pool.Admin().Must(request, adapter, s.archiveDir())
	}
	return s
}

// shareFile posts a file, and returns the name of its copy in an archive.
func (s *proofSender) shareFile() string {
	alice := s.pool.SignedIn("alice")
	stored := alice.Must("POST %s/files/%s?name=a.txt&size=4 plan", s.lobby(), rand.Text())
	id := pooltest.Decode[browser.Upload](s.t, stored).File.ID
	alice.Must(`POST %s/posts {"key":%q,"text":"see","files":[{"id":%q,"name":"a.txt"}]}`, s.lobby(), rand.Text(), id)
	return fmt.Sprintf("files/%s.txt", id)
}

// download returns what the console learns of a zip file.
func (s *proofSender) download(admin *pooltest.Client, route, query string) (pooltest.Reply, handover.DownloadStatus) {
	id := rand.Text()
	reply := admin.Do("GET %s?download=%s%s", route, id, query)
	return reply, endOfDownload(s.t, admin, id)
}

// wantVerdict proves a feed by command and as the console does, without and with a period. The verdicts must name the
// wrong file, or be proven if there is none.
func (s *proofSender) wantVerdict(feed, wrong string) {
	s.t.Helper()
	for option, query := range map[string]string{"--from=0": "", "--from=2": "&since=2020-01-01T00:00:00Z"} {
		made := s.pool.Run("feed", "prove", "--feed", feed, option, "--out", s.t.TempDir())
		isRejected := made.Code == 1 && strings.Contains(made.Stderr, "Not proven")
		if wrong == "" && !made.OK() || wrong != "" && (!isRejected || !strings.Contains(made.Stderr, wrong)) {
			s.t.Errorf("feed %s %s with the wrong file %q: %v", feed, option, wrong, made)
		}
		_, status := s.download(s.pool.Admin(), "/feeds/"+feed+"/proof/zip", query)
		if got := status.Verdict; got == nil || (got.Result == verdict.NotProven) != (wrong != "") ||
			!strings.Contains(fmt.Sprint(got.Findings), wrong) {
			s.t.Errorf("the console's feed %s%s with the wrong file %q: %+v, %+v", feed, query, wrong, status, got)
		}
	}
}

// fileWith returns the name of the first file in the archive that has an extension and a text.
func (s *proofSender) fileWith(extension, text string) string {
	s.t.Helper()
	names, err := filepath.Glob(filepath.Join(s.archiveDir(), "*"+extension))
	must(s.t, err)
	for _, name := range names {
		content, err := os.ReadFile(name)
		must(s.t, err)
		if bytes.Contains(content, []byte(text)) {
			return filepath.Base(name)
		}
	}
	s.t.Fatalf("no file *%s has %q", extension, text)
	return ""
}

func TestTamperedArchiveIsNotProven(t *testing.T) {
	t.Parallel()
	s := newArchivist(t, 1, pooltest.Config{"feeds": nil}, "jsonl", "csv")
	copied := s.shareFile()
	s.deliver()
	delivered, listed := s.fileWith(".jsonl", "message 0"), s.fileWith(".csv", "message 0")
	alter := func(path string) error { // with the same size and time, so that only reading finds it
		info, err := os.Stat(path)
		must(t, err)
		must(t, os.WriteFile(path, bytes.Repeat([]byte("x"), int(info.Size())), 0o600))
		return os.Chtimes(path, info.ModTime(), info.ModTime())
	}
	add := func(path string) error { return os.WriteFile(path, []byte("a secret of the server"), 0o600) }
	for _, c := range []struct {
		feed, file string
		tamper     func(path string) error
	}{
		{"jsonl", delivered, alter}, {"jsonl", delivered, os.Remove},
		{"csv", listed, alter}, {"csv", listed, os.Remove},
		{"jsonl", copied, alter}, {"jsonl", copied, os.Remove},
		{"jsonl", delivered + ".bak", add}, {"jsonl", "copy-of-" + delivered, add}, {"csv", "proof.json", add},
		{"jsonl", "files/0aa0a000-0000-4000-8000-00000000000f.txt", add},
		{"jsonl", "jsonl-00000000000000900001-00000000000000900002.jsonl", add},
	} {
		path := filepath.Join(s.archiveDir(), c.file)
		original, missing := os.ReadFile(path)
		must(t, c.tamper(path))
		s.wantVerdict(c.feed, c.file)
		if feed := s.feedNamed(c.feed); feed.State != adminapi.FeedDamaged || feed.WrongFiles == 0 {
			t.Errorf("after the proof of %s: %+v", c.file, feed.FeedStatus)
		}
		if missing != nil {
			must(t, os.Remove(path))
		} else {
			must(t, os.WriteFile(path, original, 0o600))
		}
	}
	hidden, snapshots := filepath.Join(s.archiveDir(), ".more"), filepath.Join(s.archiveDir(), ".snapshot")
	must(t, os.Mkdir(hidden, 0o700))
	must(t, add(filepath.Join(hidden, "notes.txt")))
	s.wantVerdict("jsonl", "notes.txt")
	must(t, os.Rename(hidden, snapshots))
	made := s.pool.MustRun("feed", "prove", "--feed", "jsonl", "--out", t.TempDir())
	_, status := s.download(s.pool.Admin(), "/feeds/jsonl/proof/zip", "")
	if !strings.Contains(made.Stderr, ".snapshot/") || !strings.Contains(status.Warning, ".snapshot/") {
		t.Errorf("the skipped directory is not named: %v, %+v", made, status)
	}
	s.wantVerdict("jsonl", "")
	s.wantVerdict("csv", "")
	pooltest.Until(t, "the end of the damage", func() bool {
		return !slices.ContainsFunc(s.feeds(), func(f adminapi.FeedStatus) bool { return f.WrongFiles > 0 })
	})
}

var saltInFile = regexp.MustCompile(`(?:"salt":"|salt |X-Parley-Salt: )([0-9a-f]{32,})`)

// keepingProgram returns the configuration of the external program "keep", which stores its lines in a directory.
func keepingProgram(t *testing.T, dir string) []map[string]any {
	const script = `read -r cut
field() { printf '%s' "$2" | sed "s/.*\"$1\":\"\{0,1\}\([^\",}]*\).*/\1/"; }
name=$(field name "$cut")
cat >"$1/input"
sed '$d' "$1/input" >"$1/$name"
end=$(tail -n 1 "$1/input")
printf '{"receipt":{"first":%s,"last":%s,"events":%s,"name":"%s","bytes":%s,"sha256":"%s"}}\n' \
	"$(field first "$cut")" "$(field last "$cut")" "$(field events "$end")" \
	"$name" "$(field bytes "$end")" "$(field sha256 "$end")"
`
	file := filepath.Join(t.TempDir(), "keep.sh")
	must(t, os.WriteFile(file, []byte(script), 0o600))
	return []map[string]any{{"name": "keep", "command": []string{"/bin/sh", file, dir}}}
}

// syslogReceiver starts a receiver that discards all records, and returns its address.
func syslogReceiver(t *testing.T) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { must(t, listener.Close()) })
	go func() {
		for {
			c, err := listener.Accept()
			if err != nil {
				return
			}
			_, _ = io.Copy(io.Discard, c) // the feed repeats a batch after an error
			_ = c.Close()
		}
	}()
	return listener.Addr().String()
}

// Each format keeps a salt, which the pool loses with the text. The archive is still proven, and a replay skips only
// that delivery.
func TestArchivesAfterAnErasure(t *testing.T) {
	t.Parallel()
	adapters := []string{"jsonl", "csv", "lyncxml", "actiance", "eml"}
	kept := t.TempDir()
	s := newArchivist(t, 1, pooltest.Config{"feeds": nil, "programs": keepingProgram(t, kept)}, adapters...)
	template := filepath.Join(s.share, "template")
	const onlyTexts = "{{range .Conversation}}{{range .Messages}}{{.Content}}{{end}}{{end}}"
	must(t, os.WriteFile(template, []byte(onlyTexts), 0o600))
	s.run("feed set pages --adapter lyncxml --every 0s --template", template, "--option", "dir="+s.archiveDir())
	s.run("feed set program --adapter external --every 0s --option program=keep")
	s.run("feed set siem --adapter syslog --every 0s --option framing=octet-counting --option address=" +
		syslogReceiver(t))
	adapters = append(adapters, "pages")
	erased := s.post()
	s.deliver()
	s.deliver()
	for _, feed := range adapters {
		s.run("feed replay "+feed+" --out", t.TempDir()) // it compares the bytes with the receipts
	}
	s.pool.Admin().Must(`POST %s/messages/remove {"id":%d,"remove":true}`, s.lobby(), erased.ID)
	s.deliver()
	s.pool.AwaitErasure()

	receipts := 0 // for the erased message
	for _, e := range s.pool.StoredEvents(s.pool.Nodes[0]) {
		if uint64(e.Offset) == uint64(erased.Offset) && (!e.Erased || e.BodySalt != event.BodySalt{}) {
			t.Errorf("the erased message keeps its salt: %+v", e)
		}
		r, ok := e.Event.(*event.FeedReceipt)
		if ok && r.Feed == "siem" && (r.Bytes != 0 || len(r.SHA256) != 0 || r.ListedBytes != 0) {
			t.Errorf("the receipt %+v confirms a guess of a client's address", r)
		}
		if !ok || uint64(r.First) > uint64(erased.Offset) || uint64(r.Last) < uint64(erased.Offset) {
			continue
		}
		receipts++
		dir := s.archiveDir()
		switch r.Feed {
		case "siem":
			continue
		case "program":
			dir = kept
		}
		named, err := os.ReadFile(filepath.Join(dir, r.Name))
		must(t, err)
		salted := named
		switch r.Feed {
		case "eml":
			salted, err = os.ReadFile(filepath.Join(dir, strings.Fields(string(named))[1]))
			must(t, err)
		case "jsonl", "program": // the salt of another line would outlive the text
			salted = regexp.MustCompile(`.*"message 0".*`).Find(named)
		}
		if sum := sha256.Sum256(named); !r.Salted || !bytes.Equal(sum[:], r.SHA256) || !saltInFile.Match(salted) {
			t.Errorf("the receipt %+v is not for a file with a salt:\n%s", r, salted)
		}
	}
	if feeds := len(s.feeds()); receipts != feeds {
		t.Errorf("%d of %d feeds have a receipt for the erased message", receipts, feeds)
	}
	for _, feed := range adapters {
		s.wantVerdict(feed, "")
		out := t.TempDir()
		replayed := s.pool.Run("feed", "replay", feed, "--out", out)
		if replayed.Code != 1 || !strings.Contains(replayed.Stderr, "was erased since") {
			t.Errorf("replay of %s: %v", feed, replayed)
		}
		if later, _ := filepath.Glob(filepath.Join(out, feed+"-*")); len(later) == 0 {
			t.Errorf("the replay of %s lacks the other deliveries", feed)
		}
	}
	reply, status := s.download(s.pool.Admin(), "/feeds/jsonl/replay/zip", "")
	if _, err := fs.Stat(pooltest.Unzip(t, reply.Text), "NOT-REPLAYED.txt"); err != nil || status.Warning == "" {
		t.Errorf("the console's replay: %v, %+v", err, status)
	}

	replays := func() int { return strings.Count(s.run("log dump --json --kind admin_read").Stdout, "/replay") }
	before, only := replays(), fmt.Sprint(erased.Offset)
	failed := s.pool.Run("feed", "replay", "jsonl", "--from", only, "--to", only, "--out", t.TempDir())
	if failed.OK() {
		t.Error(failed)
	}
	if replays() != before {
		t.Error("a replay that has written nothing is recorded")
	}
}

// No node can read a mail archive, or write a mail again without its text.
func TestMailFeedAfterAnErasure(t *testing.T) {
	t.Parallel()
	relay := map[string]any{"name": "relay", "address": adaptertest.NewMailbox(t).Addr, "no_tls": true}
	s := newArchivist(t, 1, pooltest.Config{"feeds": nil, "mail_servers": []any{relay}})
	s.feed = "mail"
	s.run("feed set mail --adapter smtp --every 0s --option server=relay --option to=archive@contoso.test")
	s.deliver()
	erased := s.post()
	s.shareFile()
	s.deliver()
	s.deliver()
	s.pool.Admin().Must(`POST %s/messages/remove {"id":%d,"remove":true}`, s.lobby(), erased.ID)
	s.deliver()
	s.pool.AwaitErasure()

	const gap = "mails left out because of erasures"
	files, said := s.byCommand(verdict.Archive)
	if said = strings.Join(strings.Fields(said), " "); !strings.Contains(said, "Proven in part") ||
		!strings.Contains(said, gap) {
		t.Errorf("by command: %s", said)
	}
	if mails, err := fs.Glob(files, "*.eml"); err != nil || len(mails) < 2 {
		t.Errorf("the mails of the other deliveries: %q, %v", mails, err)
	}
	_, status := s.byConsole(verdict.Archive)
	if v := status.Verdict; v == nil || v.Result != verdict.ProvenInPart || !strings.Contains(v.Summary, gap) {
		t.Errorf("in the console: %+v, %+v", status, v)
	}
}

// Only the owner has the files, and every node proves them.
func TestArchiveOnTheDiskOfAnotherNode(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	feeds := []map[string]string{{"name": "own", "adapter": "lyncxml", "dir": "own", "every": "1s"}}
	s := newArchivist(t, 3, pooltest.Config{"feeds": feeds})
	for _, node := range s.pool.Nodes {
		s.pool.MustRun("destination", "mark", filepath.Join(s.pool.Dir, string(node.ID), "own"))
	}
	s.deliver()
	files, err := filepath.Glob(filepath.Join(s.pool.Dir, "*", "own", "own-*"))
	if err != nil || len(files) == 0 {
		t.Fatalf("%q, %v", files, err)
	}
	wantEverywhere := func(result verdict.Result, named string) {
		for _, node := range s.pool.Nodes {
			admin := s.pool.Admin().On(node)
			_, status := s.download(admin, "/feeds/own/proof/zip", "")
			if v := status.Verdict; v == nil || v.Result != result || !strings.Contains(fmt.Sprint(v.Findings), named) {
				t.Errorf("node %s: %+v, %+v", node.ID, status, v)
			}
			state := pooltest.Decode[adminapi.Feed](t, admin.Do("GET /feeds/own")).State
			if (state == adminapi.FeedDamaged) != (named != "") {
				t.Errorf("node %s shows the state %s", node.ID, state)
			}
		}
	}
	wantEverywhere(verdict.Proven, "")
	must(t, os.WriteFile(filepath.Join(filepath.Dir(files[0]), "notes.txt"), nil, 0o600))
	wantEverywhere(verdict.NotProven, "notes.txt")
}
