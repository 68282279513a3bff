package prepared

import (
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
	"parley/internal/admin/adminapi"
	"parley/internal/testutil/binaries"
	"parley/internal/testutil/diskscan"
	"parley/internal/testutil/suite"
)

//suite:slow it starts pools of processes
//suite:norace the nodes are processes of their own
//suite:longbyhand it restores and starts three nodes for each of several hundred kills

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
	return append(more, "--json", "--signing-key", filepath.Join(d.pool.Dir, "pool.key"))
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

// checkPreparation runs the next preparation.
func (d *disaster) checkPreparation(t *testing.T, dir string) {
	d.prepare(t, dir)
	if found := d.findErased(t, dir); len(found) > 0 {
		t.Errorf("erased texts are in the prepared directory: %v", found)
	}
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
		d.checkHistory(t, pool, node)
		d.checkMessages(t, ann.On(node))
	}
	checkStatesAgree(t, pool)
}

func (d *disaster) checkHistory(t *testing.T, pool *pooltest.Pool, node *pooltest.Node) {
	pool.MustRun("log", "verify", "--server", node.ID)
	past := pool.MustRun("log", "state", "--at", fmt.Sprint(d.ordinary.Last), "--json", "--server", node.ID)
	got := pooltest.DecodeLines[struct{ Chain, State string }](t, past.Stdout)[0]
	if got.Chain != d.ordinary.Chain || got.State != d.ordinary.State {
		t.Errorf("%s has %+v, but the ordinary restore has %+v", node.ID, got, d.ordinary)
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

// checkStatesAgree compares the state that the nodes have loaded with the state that a replay of the audit log gives.
func checkStatesAgree(t *testing.T, pool *pooltest.Pool) {
	for _, node := range pool.Nodes {
		var loaded adminapi.Digest
		pooltest.Until(t, "the hash of the state of "+node.ID, func() bool {
			loaded = pooltest.Decode[adminapi.Digest](t, pool.Admin().On(node).Do("GET /node/digest?at=%d", pool.Head()))
			return loaded.State != ""
		})
		past := pool.MustRun("log", "state", "--at", fmt.Sprint(loaded.Offset), "--json")
		if want := pooltest.DecodeLines[struct{ State string }](t, past.Stdout)[0].State; loaded.State != want {
			t.Errorf("%s has the state %s at event %d, but its audit log gives %s",
				node.ID, loaded.State, loaded.Offset, want)
		}
	}
}

// killAtEachChange kills a command before each of its changes, or in a short test before a random one. Each time the
// command gets a new copy of a prepared directory, and afterwards check gets that copy.
func (d *disaster) killAtEachChange(t *testing.T, from string, command func(t *testing.T, dir string) []string,
	check func(t *testing.T, dir string, number int),
) {
	all, err := killAtChange(math.MaxInt, d.pool.Program, command(t, copyOf(t, from))...)
	if err != nil || len(all) < 10 {
		t.Fatalf("the command makes the changes %q: %v", all, err)
	}
	t.Logf("%d changes", len(all))
	for _, index := range rand.Perm(len(all))[:suite.Size(1, len(all))] {
		number := index + 1
		t.Run(fmt.Sprint("change ", number), func(t *testing.T) {
			t.Parallel()
			dir := copyOf(t, from)
			changes, err := killAtChange(number, d.pool.Program, command(t, dir)...)
			if err != nil {
				t.Fatal(err)
			}
			t.Logf("killed at the last of these changes:\n%s", strings.Join(changes[max(0, len(changes)-5):], "\n"))
			check(t, dir, number)
			if !maps.Equal(d.backupFiles, pooltest.Fingerprints(t, d.backup)) {
				t.Error("the backups have changed")
			}
		})
	}
}

func TestKillAtEachChange(t *testing.T) {
	d := newDisaster(t)
	prepare := func(_ *testing.T, dir string) []string { return d.prepareCommand(dir) }
	restore := func(t *testing.T, dir string) []string {
		return d.restoreOptions("backup", "restore", d.backup, "--prepared", dir, "--dir", t.TempDir(), "--nodes", "3")
	}
	// The disaster comes in turn before and after the next preparation.
	prepareAndRestore := func(t *testing.T, dir string, number int) {
		repeated := copyOf(t, dir)
		d.checkPreparation(t, repeated)
		if number%2 == 0 {
			dir = repeated
		}
		d.checkRestore(t, dir)
	}
	t.Run("first preparation", func(t *testing.T) {
		d.killAtEachChange(t, filepath.Join(t.TempDir(), "none"), prepare, func(t *testing.T, dir string, _ int) {
			d.checkPreparation(t, dir)
			d.checkRestore(t, dir)
		})
	})
	t.Run("later preparation", func(t *testing.T) { d.killAtEachChange(t, d.earlier, prepare, prepareAndRestore) })
	t.Run("restore", func(t *testing.T) { d.killAtEachChange(t, d.earlier, restore, prepareAndRestore) })
}
