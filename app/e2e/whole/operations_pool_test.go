package whole

// This file has what happens to a pool as a whole, and what its operators do.

import (
	"crypto/sha256"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"parley/app/e2e/whole/internal/pooltest"
)

// pause lets the work happen that nodes do after a second, such as recording what SIP devices have acknowledged.
func pause(w *world) {
	time.Sleep(1300 * time.Millisecond)
	w.donef("a second passes")
}

func passDays(w *world) {
	days := pick(w.dice, 1, 1, 2, 3)
	w.donef("%d days pass", days)
	w.pool.PassDays(days)
}

// leapAndResume lets more than a day pass at once, which pauses automatic deletion until an operator resumes it.
// A removal in between only hides its message.
func leapAndResume(w *world) {
	w.pool.MoveClock(40 * pooltest.Day)
	w.pool.AwaitClock()
	const remove = `POST /rooms/%s/messages/remove?reason=asked {"id":%d,"remove":true}`
	if m := w.someMessage(); m != nil && w.admin().Do(remove, m.room.id, m.id).Status == http.StatusOK {
		w.tracef("message %d of %s is removed during the pause", m.id, m.room)
		for _, text := range m.versions {
			text.owed, text.hidden = true, true
		}
	}
	w.run("pool", "resume", "--force")
}

// operate gives the commands of operators that change nothing for users.
func operate(w *world) {
	var nodes []string
	for _, node := range w.pool.Nodes {
		nodes = append(nodes, node.ID)
	}
	w.sendWithPreview(`PATCH /active-servers {"active_servers":{"set":%s}}`, toJSON(nodes))
	w.run(append([]string{"pool", "voters"}, nodes...)...)
	w.send(w.admin(), `POST /sip/trace {"user":%q,"seconds":1}`, w.somebody().address())
	if made := w.run("pool", "key", "new", "--json"); made.OK() {
		key := pooltest.DecodeLines[struct{ Key string }](w.t, made.Stdout)[0].Key
		w.run("pool", "key", "rotate", strings.Split(key, "+")[1], "--reason", "yearly", "--force")
	}
}

func (w *world) someNode() *pooltest.Node {
	return w.pool.Nodes[pick(w.dice, 0, 1, 2)%len(w.pool.Nodes)]
}

// disconnected notes that the clients of a node have lost their connections.
func (w *world) disconnected(node *pooltest.Node) {
	for _, p := range w.online() {
		if p.browser.Node == node {
			w.signedOut(p)
		}
	}
}

func killNode(w *world) {
	node := w.someNode()
	w.donef("%s is killed", node.ID)
	node.Kill()
	w.disconnected(node)
	w.pool.Start()
}

// chatDuringOutage lets people write while a node is down, which then has to catch up.
func chatDuringOutage(w *world) {
	if len(w.pool.Nodes) == 1 {
		return
	}
	node := w.someNode()
	w.donef("%s is killed, and stays down during two posts", node.ID)
	node.Kill()
	w.disconnected(node)
	w.reconnect()
	post(w)
	shareFile(w)
	w.pool.Start()
}

func restartPool(w *world) {
	for _, node := range w.pool.Nodes {
		w.donef("%s restarts", node.ID)
		node.Stop()
		w.disconnected(node)
		w.pool.Start()
	}
}

func drainNode(w *world) {
	node := w.someNode()
	if w.run("pool", "drain", node.ID, "--force").OK() {
		w.disconnected(node)
		awaitFeedsElsewhere(w, node)
		w.run("pool", "drain", node.ID, "--undo")
		node.AwaitReady()
	}
}

// awaitFeedsElsewhere waits until the archive feeds have left a drained node. All nodes have their directories.
func awaitFeedsElsewhere(w *world, drained *pooltest.Node) {
	type feed struct{ Feed, Owner string }
	var kept []feed
	pooltest.Within(pooltest.Patience, func() bool {
		kept = slices.DeleteFunc(pooltest.Decode[[]feed](w.t, w.admin().Do("GET /feeds")), func(f feed) bool {
			return f.Owner != drained.ID || !slices.Contains(w.feeds, f.Feed)
		})
		return len(kept) == 0
	})
	if len(kept) > 0 {
		w.report("answers", "an archive feed stays on a drained node", "%v", kept)
	}
}

func rebuildProjections(w *world) {
	node := w.someNode()
	if rebuilt := w.run("projection", "rebuild", "--all", "--server", node.ID); !rebuilt.OK() {
		w.report("answers", "projections cannot be rebuilt", "%v", rebuilt)
	}
	node.AwaitReady()
}

// restoreBackup goes on in a pool that is restored from a backup. Its archive begins in a new directory.
func restoreBackup(w *world) {
	lost, backup := w.pool, filepath.Join(w.t.TempDir(), "backup")
	w.donef("the pool is restored from a backup")
	lost.MustRun("backup", "create", backup)
	w.losePool()
	w.pool = lost.Restore(backup, "--signing-key", filepath.Join(lost.Dir, "pool.key"))
	w.pool.Start()
	if w.pool.OldestProgram() == w.pool.NewestProgram() {
		w.checkRestoreAdmitsNobody()
	}
	w.issueOfficerTokenAgain(w.pool)
	w.finishRestore()
}

// checkRestoreAdmitsNobody tries a token from before the restore, and asks whether the pool is closed.
func (w *world) checkRestoreAdmitsNobody() {
	if reply := w.pool.WithToken(pooltest.AdminAPI, w.officerToken).Do("GET /self"); reply.OK() {
		w.report("answers", "a person's token outlives a restore", "%v", reply)
	}
	if status := pooltest.Decode[struct{ Closed bool }](w.t, w.pool.Admin().Do("GET /deletion")); !status.Closed {
		w.report("answers", "a restored pool is open", "before `pool resume`")
	}
}

// issueOfficerTokenAgain is refused after a restore by the previous release, which keeps the token.
func (w *world) issueOfficerTokenAgain(restored *pooltest.Pool) {
	hash := sha256.Sum256([]byte(w.officerToken))
	restored.Admin().Do(`POST /admin-tokens {"admin":%q,"sha256":"%x"}`, officerAddress, hash)
}

func (w *world) losePool() {
	w.pool.Kill()
	w.keepServerLogs()
	for _, node := range w.pool.Nodes {
		w.disconnected(node)
	}
}

func (w *world) finishRestore() {
	w.removeFeeds(0)
	w.addFeed("jsonl")
	w.pool.MustRun("pool", "resume", "--force")
}

// importOwnExport imports the pool's export into the pool itself, which has all of it already.
func importOwnExport(w *world) {
	if imported := w.run("data", "import", exportData(w.t, w.pool), "--force"); !imported.OK() {
		w.report("export and import", "a pool refuses its own export", "%v", imported)
	}
}
