package evidence

import (
	"crypto/rand"
	"fmt"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/compliance/proof"
	"parley/internal/admin/adminapi"
	"parley/internal/export/handover"
	"parley/internal/export/verdict"
	"parley/internal/storage/s3/s3test"
	"parley/log/event"
	"parley/webfront/browser"
)

// A proofSender is an officer who hands out each kind of proof. The pool has an archive, WORM storage, an information
// barrier, and a supervision of Bob.
type proofSender struct {
	t           *testing.T
	pool        *pooltest.Pool // a restore replaces it
	share       string         // the directory with the archive and the backups
	bucket      *s3test.Locked
	firstKey    []byte          // it also checks what the bucket got before a restore
	usedIDs     map[uint64]bool // of the messages that the pool has ever accepted from Alice
	feedsPaused bool            // by a restore

	// What is proven, and how.
	feed, wormFeed string
	feedOptions    []string
	export, report url.Values // the parameters of the route, which are the options of the command too

	sideEffects []verdict.GapKind // that the cause of a gap brings with it
}

func newProofSender(t *testing.T, nodes int) *proofSender {
	s := &proofSender{
		t: t, share: t.TempDir(), bucket: s3test.NewLocked(t), usedIDs: map[uint64]bool{},
		feed: "jsonl", wormFeed: "vault", export: url.Values{}, report: url.Values{},
	}
	s.pool = pooltest.New(t, pooltest.Options{Nodes: nodes, Demo: true, Config: pooltest.Config{
		"feeds": nil, "backup.dir": s.backupDir(), "locked_buckets": pooltest.BucketConfig(t, s.bucket),
	}})
	s.run("destination mark", s.backupDir())
	s.firstKey = s.pool.ReadFile(publicKeyFile)
	admin := s.pool.Admin()
	for _, user := range []string{"alice", "bob"} {
		admin.Must(`PATCH /users/%s {"password":%q}`, user, pooltest.Password)
	}
	for _, adapter := range []string{"jsonl", "eml"} {
		admin.Must(`PUT /feeds/%s {"adapter":%[1]q,"every":"0s","options":{"dir":%q}}`, adapter, s.archiveDir())
	}
	s.run("feed set vault --adapter jsonl --every 0s --option lock=30d --option bucket=" + s3test.Bucket)
	s.run("wall new Deals --between domain:a.test --and domain:b.test")
	s.run("supervision set Desk --user bob --sample 100% --every 366d")
	s.deliverAndBackUp()
	return s
}

func (s *proofSender) archiveDir() string { return filepath.Join(s.share, "archive") }
func (s *proofSender) backupDir() string  { return filepath.Join(s.share, "backup") }

// run runs a command, whose further arguments may contain blanks.
func (s *proofSender) run(words string, more ...string) pooltest.Result {
	s.t.Helper()
	return s.pool.MustRun(append(strings.Fields(words), more...)...)
}

// lobby returns the path of the room Lobby in the web client's API.
func (s *proofSender) lobby() string {
	return "/rooms/" + pooltest.Decode[struct{ ID string }](s.t, s.pool.Admin().Do("GET /rooms/Lobby")).ID
}

// post posts a message of Alice in the room Lobby.
func (s *proofSender) post() browser.Committed {
	const request = `POST %s/posts {"key":%q,"text":"message %d"}`
	reply := s.pool.SignedIn("alice").Must(request, s.lobby(), rand.Text(), len(s.usedIDs))
	posted := pooltest.Decode[browser.Committed](s.t, reply)
	if s.usedIDs[posted.ID] {
		s.t.Fatalf("the id %d is used again", posted.ID)
	}
	s.usedIDs[posted.ID] = true
	return posted
}

func (s *proofSender) feeds() []adminapi.FeedStatus {
	return pooltest.Decode[[]adminapi.FeedStatus](s.t, s.pool.Admin().Do("GET /feeds"))
}

func (s *proofSender) feedNamed(name string) adminapi.Feed {
	return pooltest.Decode[adminapi.Feed](s.t, s.pool.Admin().Do("GET /feeds/%s", name))
}

// deliver posts a message, and waits until the feeds have all that has happened, unless they are paused.
func (s *proofSender) deliver() {
	last := s.post().Offset
	isBehind := func(feed adminapi.FeedStatus) bool { return feed.Offset < last }
	pooltest.Until(s.t, "the deliveries", func() bool {
		return s.feedsPaused || !slices.ContainsFunc(s.feeds(), isBehind)
	})
}

// deliverAndBackUp makes a backup that has a receipt of each feed.
func (s *proofSender) deliverAndBackUp() {
	s.deliver()
	s.run("backup now")
}

// request returns how the command and the compliance console ask for a kind of proof.
func (s *proofSender) request(kind verdict.ProofKind) (command, route string, query url.Values) {
	query = maps.Clone(s.report)
	switch kind {
	case verdict.Archive:
		return "feed prove --feed " + s.feed, "/feeds/" + s.feed + "/proof/zip", url.Values{}
	case verdict.Barrier:
		return "wall prove Deals" + asOptions(query), "/walls/Deals/proof", query
	case verdict.Supervision:
		return "supervision prove Desk" + asOptions(query), "/supervisions/Desk/proof", query
	default:
		query = maps.Clone(s.export)
		query.Set("user", "alice,bob")
		query.Set("selected_only", fmt.Sprint(kind == verdict.SelectedExport))
		return "case export" + asOptions(query), "/case/zip", query
	}
}

func asOptions(query url.Values) (options string) {
	for name := range query {
		options += " --" + strings.ReplaceAll(name, "_", "-") + "=" + query.Get(name)
	}
	return options
}

// byCommand returns a proof from the command line, and the command's standard error.
func (s *proofSender) byCommand(kind verdict.ProofKind) (files fs.FS, said string) {
	command, _, _ := s.request(kind)
	if kind != verdict.Archive {
		return s.zipByCommand(command)
	}
	out := s.t.TempDir()
	return os.DirFS(out), s.run(command, append(s.feedOptions, "--out", out)...).Stderr
}

func (s *proofSender) zipByCommand(command string) (files fs.FS, said string) {
	out := filepath.Join(s.t.TempDir(), "proof.zip")
	said = s.run(command, "--out", out).Stderr
	zipped, err := os.ReadFile(out)
	must(s.t, err)
	return pooltest.Unzip(s.t, string(zipped)), said
}

// byConsole downloads a proof as the compliance console does. There are no files if the download has failed.
func (s *proofSender) byConsole(kind verdict.ProofKind) (fs.FS, handover.DownloadStatus) {
	_, route, query := s.request(kind)
	id := rand.Text()
	query.Set("download", id)
	reply := s.pool.Admin().Do("GET %s?%s", route, query.Encode())
	status := endOfDownload(s.t, s.pool.Admin(), id)
	if !reply.OK() || status.State == handover.Failed {
		s.t.Logf("the download of %s has the status %d: %s", kind, reply.Status, status.Reason)
		return nil, status
	}
	return pooltest.Unzip(s.t, reply.Text), status
}

func endOfDownload(t *testing.T, admin *pooltest.Client, id string) (status handover.DownloadStatus) {
	t.Helper()
	pooltest.Until(t, "the end of the download", func() bool {
		status = pooltest.Decode[handover.DownloadStatus](t, admin.Do("GET /downloads/%s", id))
		return status.State == handover.Done || status.Reason != ""
	})
	return status
}

// lastFileInBucket returns the name of the last file that the feed for WORM storage has delivered.
func (s *proofSender) lastFileInBucket() (name string) {
	for _, e := range s.pool.StoredEvents(s.pool.Nodes[0]) {
		if receipt, ok := e.Event.(*event.FeedReceipt); ok && receipt.Feed == s.wormFeed && receipt.Name != "" {
			name = receipt.Name
		}
	}
	return name
}

// copyOfBucket returns the folder of the feed's last delivery, once each delivery there has its proof.
func (s *proofSender) copyOfBucket() (files fstest.MapFS) {
	pooltest.Until(s.t, "the proofs in the bucket", func() bool {
		lastFile := s.lastFileInBucket()
		objects, folder := s.bucket.Objects(), ""
		for name := range objects {
			if path.Base(name) == lastFile {
				folder = path.Dir(name) + "/"
			}
		}
		files = fstest.MapFS{}
		unproven := 0
		for name, versions := range objects {
			name, found := strings.CutPrefix(name, folder)
			if !found || len(versions) == 0 {
				continue
			}
			files[name] = &fstest.MapFile{Data: versions[0].Content}
			stem := strings.TrimSuffix(name, path.Ext(name))
			isDelivery := strings.HasPrefix(name, s.wormFeed+"-") && path.Ext(name) == path.Ext(lastFile)
			if isDelivery && objects[folder+stem+proof.ProofSuffix] == nil {
				unproven++
			}
		}
		return folder != "" && unproven == 0
	})
	return files
}
