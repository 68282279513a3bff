package prepared

import (
	"flag"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/app/internal/datadir/aside"
	"parley/internal/admin/adminapi"
	"parley/internal/testutil/binaries"
	"parley/internal/testutil/diskscan"
	"parley/internal/testutil/suite"
)

//suite:slow it starts pools of processes
//suite:norace the nodes are processes of their own
//suite:cost long=110

var kills = flag.Int("prepared.kills", 20, "before how many of its changes a long test kills each command")

func TestMain(m *testing.M) { os.Exit(binaries.Run(m)) }

// A disaster is a pool of three nodes that has ended, and its backups.
type disaster struct {
	pool    *pooltest.Pool
	room    string
	backup  string
	earlier string // a directory that was prepared before the erasures and the last backup

	kept, erased []sharedMessage
	backupFiles  map[string]string
	ordinary     pooltest.History
}

// A sharedMessage has a word in its text, and another in its file.
type sharedMessage struct {
	id                    uint64
	text, fileID, content string
}

func newDisaster(t *testing.T) *disaster {
	quickElections := pooltest.Config{
		"feeds": nil, "raft.heartbeat_timeout": "300ms", "raft.election_timeout": "300ms", "raft.leader_lease": "300ms",
	}
	dir := t.TempDir()
	d := &disaster{
		pool:   pooltest.New(t, pooltest.Options{Nodes: 3, Config: quickElections}),
		backup: filepath.Join(dir, "backup"), earlier: filepath.Join(dir, "earlier"),
	}
	admin := d.pool.Admin()
	admin.Must(`POST /users {"user":"ann","password":%q}`, pooltest.Password)
	admin.Must(`POST /categories {"name":"Office","allowed_members":{"set":["*"]},"file_upload":true}`)
	d.room = pooltest.Decode[struct{ ID string }](t,
		admin.Must(`POST /rooms {"name":"Desk","category":"Office","members":{"add":["ann"]}}`)).ID
	ann := d.pool.SignedIn("ann")

	d.kept = append(d.kept, d.share(t, ann, 1))
	d.erased = append(d.erased, d.share(t, ann, 2))
	d.pool.MustRun("backup", "create", d.backup)
	d.prepare(t, d.earlier)
	d.kept = append(d.kept, d.share(t, ann, 3))
	d.erased = append(d.erased, d.share(t, ann, 4))
	d.pool.MustRun("backup", "create", d.backup)
	for _, m := range d.erased {
		admin.Must(`POST /rooms/%s/messages/remove?reason=asked {"id":%d,"remove":true}`, d.room, m.id)
	}
	d.pool.AwaitErasure()
	d.pool.MustRun("backup", "create", d.backup)
	d.pool.Kill()

	d.backupFiles = pooltest.Fingerprints(t, d.backup)
	d.ordinary = d.pool.Restore(d.backup, d.restoreOptions()...).RestoredHistory()
	if d.ordinary.State == "" || d.ordinary.SharedMissing > 0 {
		t.Fatalf("the ordinary restore has %+v", d.ordinary)
	}
	if found := d.findErased(t, d.earlier); len(found) != 2 {
		t.Fatalf("before its erasure, the text and the file of a message must be found, but there is %v", found)
	}
	return d
}

func (d *disaster) share(t *testing.T, author *pooltest.Client, number int) sharedMessage {
	m := sharedMessage{text: fmt.Sprintf("zq%dtext", number), content: fmt.Sprintf("zq%dfile", number)}
	upload := author.Must("POST /rooms/%s/files/%d?name=a.txt&size=%d %s", d.room, number, len(m.content), m.content)
	m.fileID = pooltest.Decode[struct{ File struct{ ID string } }](t, upload).File.ID
	posted := author.Must(`POST /rooms/%s/posts {"key":%q,"text":"news %s","files":[{"id":%q,"name":"a.txt"}]}`,
		d.room, m.fileID, m.text, m.fileID)
	m.id = pooltest.Decode[struct{ ID uint64 }](t, posted).ID
	return m
}

func (d *disaster) restoreOptions(more ...string) []string {
	return append(more, "--json", "--closed=false", "--signing-key", filepath.Join(d.pool.Dir, "pool.key"))
}

func (d *disaster) prepareCommand(dir string) []string {
	return []string{"backup", "restore", d.backup, "--prepare", dir}
}

func (d *disaster) prepare(t *testing.T, dir string) {
	t.Helper()
	if result := d.pool.For(t).Exec(d.pool.Program, d.prepareCommand(dir)...); !result.OK() {
		t.Fatalf("the preparation fails: %v", result)
	}
}

func (d *disaster) findErased(t *testing.T, dir string) map[string][]string {
	words := map[string]string{}
	for _, m := range d.erased {
		words[m.text], words[m.content] = m.text, m.content
	}
	return diskscan.Find(t, dir, words)
}

// copyOf returns the path of a new copy of a prepared directory. If that does not exist, neither does the copy.
func copyOf(t *testing.T, dir string) string {
	copied := filepath.Join(t.TempDir(), "prepared")
	if _, err := os.Stat(dir); err == nil {
		if err := os.CopyFS(copied, os.DirFS(dir)); err != nil {
			t.Fatal(err)
		}
	}
	return copied
}

// checkNextRuns prepares again, and restores. The disaster comes either before or after that preparation.
func (d *disaster) checkNextRuns(t *testing.T, dir string, afterPreparation bool) {
	repeated := copyOf(t, dir)
	d.prepare(t, repeated)
	if found := d.findErased(t, repeated); len(found) > 0 {
		t.Errorf("erased texts are in the prepared directory: %v", found)
	}
	if afterPreparation || !aside.IsPrepared(dir) {
		dir = repeated
	}
	d.checkRestore(t, dir)
}

// checkRestore restores from a prepared directory, and asks each of the three nodes.
func (d *disaster) checkRestore(t *testing.T, dir string) {
	pool := d.pool.For(t).Restore(d.backup, d.restoreOptions("--prepared", dir)...)
	if got := pool.RestoredHistory(); got != d.ordinary {
		t.Fatalf("restored %+v, but the ordinary restore has %+v", got, d.ordinary)
	}
	pool.Start()
	ann := pool.SignedIn("ann")
	pool.Settle()
	for _, node := range pool.Nodes {
		admin := pool.Admin().On(node)
		d.checkAuditLog(t, admin)
		checkLoadedState(t, pool, admin)
		d.checkMessages(t, ann.On(node))
	}
}

type hashes struct{ Chain, State string }

// replay returns what `log state` computes from a node's audit log.
func replay(t *testing.T, admin *pooltest.Client, offset uint64) hashes {
	lines := pooltest.DecodeLines[hashes](t, admin.Must("GET /log/state?at=%d", offset).Text)
	return lines[slices.IndexFunc(lines, func(h hashes) bool { return h.State != "" })]
}

func (d *disaster) checkAuditLog(t *testing.T, admin *pooltest.Client) {
	verdict := admin.Must("GET /log/verify").Text
	if lines := pooltest.DecodeLines[adminapi.VerifyResult](t, verdict); !lines[len(lines)-1].OK {
		t.Errorf("the audit log of %s does not verify: %s", admin.Node.ID, verdict)
	}
	if got := replay(t, admin, d.ordinary.Last); got != (hashes{d.ordinary.Chain, d.ordinary.State}) {
		t.Errorf("%s has %+v, but the ordinary restore has %+v", admin.Node.ID, got, d.ordinary)
	}
}

// checkLoadedState compares the state that a node has loaded from its projections with that of its audit log.
func checkLoadedState(t *testing.T, pool *pooltest.Pool, admin *pooltest.Client) {
	var loaded adminapi.Digest
	pooltest.Until(t, "the hash of the state of "+admin.Node.ID, func() bool {
		loaded = pooltest.Decode[adminapi.Digest](t, admin.Do("GET /node/digest?at=%d", pool.Head()))
		return loaded.State != ""
	})
	if want := replay(t, admin, uint64(loaded.Offset)).State; loaded.State != want {
		t.Errorf("%s has the state %s at event %d, but its audit log gives %s",
			admin.Node.ID, loaded.State, loaded.Offset, want)
	}
}

// checkMessages reads what the projections, the search index and the store of files have.
func (d *disaster) checkMessages(t *testing.T, browser *pooltest.Client) {
	for _, path := range []string{"/rooms/" + d.room + "/history", "/messages?text=news"} {
		answer := browser.Must("GET %s", path).Text
		for _, m := range slices.Concat(d.kept, d.erased) {
			if strings.Contains(answer, m.text) != slices.Contains(d.kept, m) {
				t.Errorf("%s of %s is wrong about %s: %s", path, browser.Node.ID, m.text, answer)
			}
		}
	}
	for _, m := range d.kept {
		if got := browser.Must("GET /files/%s/a.txt", m.fileID).Text; got != m.content {
			t.Errorf("the file of %s on %s is %q", m.text, browser.Node.ID, got)
		}
	}
}

// A victim is a command that works on a prepared directory.
type victim struct {
	from      string // each run gets a new copy of this directory
	arguments func(t *testing.T, dir string) []string
	onlyReads bool
}

// killAtEachChange kills a command before random ones of its changes, and in `make soak` before each. Threads make the
// order of the changes differ a little between runs.
func (d *disaster) killAtEachChange(t *testing.T, v victim) {
	all, err := killAtChange(math.MaxInt, d.pool.Program, v.arguments(t, copyOf(t, v.from))...)
	if err != nil || len(all) < 10 {
		t.Fatalf("the command makes the changes %q: %v", all, err)
	}
	t.Logf("%d changes", len(all))
	for turn, index := range rand.Perm(len(all))[:suite.Size(1, min(*kills, len(all)))] {
		number := index + 1
		t.Run(fmt.Sprint("change ", number), func(t *testing.T) {
			t.Parallel()
			dir := d.kill(t, v, number)
			if !v.onlyReads || turn%50 == 0 { // after a reader, every next run finds the same files
				d.checkNextRuns(t, dir, number%2 == 0)
			}
			if !maps.Equal(d.backupFiles, pooltest.Fingerprints(t, d.backup)) {
				t.Error("the backups have changed")
			}
		})
	}
}

// kill returns the prepared directory that a killed command leaves.
func (d *disaster) kill(t *testing.T, v victim, number int) (dir string) {
	dir = copyOf(t, v.from)
	var before map[string]string
	if v.onlyReads {
		before = pooltest.Fingerprints(t, dir)
	}
	changes, err := killAtChange(number, d.pool.Program, v.arguments(t, dir)...)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("killed at the last of these changes:\n%s", strings.Join(changes[max(0, len(changes)-5):], "\n"))
	if v.onlyReads && !maps.Equal(before, pooltest.Fingerprints(t, dir)) {
		t.Error("the prepared directory has changed")
	}
	return dir
}

func TestKillAtEachChange(t *testing.T) {
	d := newDisaster(t)
	prepare := func(_ *testing.T, dir string) []string { return d.prepareCommand(dir) }
	restore := func(t *testing.T, dir string) []string {
		return d.restoreOptions("backup", "restore", d.backup, "--prepared", dir, "--dir", t.TempDir(), "--nodes", "3")
	}
	for name, v := range map[string]victim{
		"first preparation": {from: filepath.Join(t.TempDir(), "none"), arguments: prepare},
		"later preparation": {from: d.earlier, arguments: prepare},
		"restore":           {from: d.earlier, arguments: restore, onlyReads: true},
	} {
		t.Run(name, func(t *testing.T) { d.killAtEachChange(t, v) })
	}
}
