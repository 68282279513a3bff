package realbrowser

import (
	"bytes"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/cookiejar"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"parley/internal/testutil/suite"
)

var uploads = flag.Int("killed.uploads", 60, "how many files TestUploads uploads at least, while nodes are killed")

// user is a client of the chat page without a browser.
type user struct {
	t    *testing.T
	http http.Client
	base string
}

func client(t *testing.T, page, name string) *user {
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	u := &user{t: t, base: page + "chat/v1", http: http.Client{Jar: jar, Timeout: 20 * time.Second, Transport: &http.Transport{
		DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}} // #nosec G402 -- nobody has installed the pool's ca.pem
	u.ask("POST", "/session", "application/json", []byte(`{"address": "`+name+`"}`), nil)
	return u
}

// ask repeats a request until it succeeds, as the page does.
func (u *user) ask(method, path, kind string, body []byte, out any) {
	u.t.Helper()
	var last error
	for end := time.Now().Add(2 * patience); time.Now().Before(end); time.Sleep(200 * time.Millisecond) {
		r, err := http.NewRequestWithContext(u.t.Context(), method, u.base+path, bytes.NewReader(body))
		if err != nil {
			u.t.Fatal(err)
		}
		r.Header.Set("Content-Type", kind)
		resp, err := u.http.Do(r)
		if last = err; err != nil {
			continue
		}
		got, err := io.ReadAll(resp.Body)
		_ = resp.Body.Close()
		if last = err; err != nil {
			continue
		}
		if resp.StatusCode == http.StatusOK {
			if out != nil {
				if err := json.Unmarshal(got, out); err != nil {
					u.t.Fatal(err)
				}
			}
			return
		}
		if last = fmt.Errorf("%s %s", resp.Status, got); resp.StatusCode < 500 {
			break
		}
	}
	u.t.Fatalf("%s %s: %v", method, path, last)
}

// Files are uploaded while nodes are killed. In the end every node has each of them, byte for byte, and so has a backup.
func TestUploads(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	n := p.startPool(t)
	u := client(t, n.front(), "alice")
	var list struct{ Rooms []struct{ ID string } }
	u.ask("GET", "/rooms?find=lobby", "", nil, &list)
	room := "/rooms/" + list.Rooms[0].ID

	stop, ended := make(chan struct{}), make(chan struct{})
	var kills atomic.Int64
	go func() {
		defer close(ended)
		for rng := rand.New(rand.NewPCG(*seed, 1)); ; kills.Add(1) {
			select {
			case <-stop:
				return
			case <-time.After(time.Duration(1+rng.IntN(3)) * time.Second):
			}
			i := rng.IntN(len(n.cmd))
			n.kill(i)
			time.Sleep(time.Duration(500+rng.IntN(1500)) * time.Millisecond)
			n.start(i)
		}
	}()
	rng := rand.New(rand.NewPCG(*seed, 2))
	sums := map[string]int{}
	for i := 0; i < *uploads || kills.Load() < 2; i++ {
		content := make([]byte, 1+rng.IntN(200_000))
		for k := range content {
			content[k] = byte(rng.Uint32())
		}
		var done struct{ File *struct{ ID string } }
		for done.File == nil { // a part may be lost with its node: the answer says where to go on, here at the beginning
			u.ask("POST", fmt.Sprintf("%s/files/f%d?name=f%d.bin&size=%d", room, i, i, len(content)), "application/octet-stream", content, &done)
		}
		sum := sha256.Sum256(content)
		sums[hex.EncodeToString(sum[:])] = len(content)
	}
	close(stop)
	<-ended
	t.Logf("seed %d: %d kills, %d files", *seed, kills.Load(), len(sums))
	for i := range n.cmd {
		dir := filepath.Join(p.dir, fmt.Sprintf("n%d", i+1), "data", "files")
		for sum, size := range sums {
			var content []byte
			for end := time.Now().Add(2 * patience); ; time.Sleep(100 * time.Millisecond) {
				var err error
				if content, err = os.ReadFile(filepath.Join(dir, sum[:2], sum)); err == nil {
					break
				} else if time.Now().After(end) {
					t.Fatalf("node %d lacks an acknowledged file of %d bytes: %v", i+1, size, err)
				}
			}
			if got := sha256.Sum256(content); hex.EncodeToString(got[:]) != sum {
				t.Errorf("node %d has a damaged file", i+1)
			}
		}
	}

	// The room gets a limit for its files. A repeated request whose answer was lost still gets its file.
	var one, again struct{ File struct{ ID string } }
	const last = "/files/last?name=last.txt&size=5"
	u.ask("POST", room+last, "application/octet-stream", []byte("hello"), &one)
	if out, err := exec.Command(p.parley, "room", "set", "--dir", p.dir, "Lobby", "--file-quota", "1 kB").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for end := time.Now().Add(patience); ; time.Sleep(100 * time.Millisecond) {
		resp, err := u.http.Post(u.base+room+"/files/more?name=more.txt&size=5", "application/octet-stream", strings.NewReader("hello"))
		if err != nil {
			t.Fatal(err)
		}
		got, _ := io.ReadAll(resp.Body)
		_ = resp.Body.Close()
		if strings.Contains(string(got), "only 0 bytes are left of the 1.00 kB for all files of room ") {
			break
		} else if time.Now().After(end) {
			t.Fatalf("the limit is not kept: %s %s", resp.Status, got)
		}
	}
	if u.ask("POST", room+last, "application/octet-stream", []byte("hello"), &again); again != one {
		t.Errorf("the repeated request got %v, not %v", again, one)
	}

	backup := filepath.Join(t.TempDir(), "backup")
	if out, err := exec.Command(p.parley, "backup", "create", "--dir", p.dir, backup).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	out, err := exec.Command(p.parley, "backup", "verify", "--json", backup).Output()
	var has struct {
		Files   int `json:"shared_files"`
		Missing int `json:"shared_missing"`
	}
	if err == nil {
		err = json.Unmarshal(out, &has)
	}
	if err != nil || has.Files < len(sums) || has.Missing > 0 {
		t.Errorf("the backup of %d files: %v %+v", len(sums), err, has)
	}
}

// When a message is removed, nobody gets its file any more, although the nodes delete the content later.
func TestRemovedFile(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	u := client(t, p.page(1), "alice")
	var list struct{ Rooms []struct{ ID string } }
	u.ask("GET", "/rooms?find=lobby", "", nil, &list)
	room := "/rooms/" + list.Rooms[0].ID
	u.ask("POST", room+"/enter", "", nil, nil)
	status, answer, path := u.upload(room, "a secret")
	if status != http.StatusOK {
		t.Fatal(status, answer)
	}
	id, _, _ := strings.Cut(strings.TrimPrefix(path, "/files/"), "/")
	u.ask("POST", room+"/posts", "application/json", []byte(`{"key": "removed-0", "text": "look", "files": [{"id": "`+id+`", "name": "a.txt", "size": 8}]}`), nil)
	tool := func(args ...string) {
		t.Helper()
		if out, err := exec.Command(p.parley, append(args, "--dir", p.dir)...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", args, err, out)
		}
	}
	exported := func() (has bool) {
		t.Helper()
		dir := filepath.Join(t.TempDir(), "case")
		tool("case", "export", "--room", "Lobby", "--format", "jsonl", "--option", "files=true", "--out", dir)
		_, err := os.Stat(filepath.Join(dir, "files", id+".txt"))
		return err == nil
	}
	if !exported() {
		t.Error("the case lacks the file")
	}
	tool("room", "clear", "--force", "--end-date", time.Now().UTC().Format(time.RFC3339Nano), "Lobby")
	till(t, "nobody can open the file", func() bool { status, _ := u.get(path); return status == http.StatusNotFound })
	if exported() {
		t.Error("a case has the file of a removed message")
	}
}

// A feed or backup that directly follows a removal lacks the removed file. A feed from before gets it, and the backup says that it
// has the text as long as that feed holds back the erasure.
func TestCopiesAfterRemoval(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	tool := func(args ...string) string {
		t.Helper()
		out, err := exec.Command(p.parley, append(args, "--dir", p.dir)...).CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %v\n%s", args, err, out)
		}
		return string(out)
	}
	archives := t.TempDir()
	setFeed := func(name string) {
		tool("feed", "set", name, "--force", "--adapter", "jsonl", "--option", "dir="+filepath.Join(archives, name), "--option", "files=true", "--every", "0s", "--from", "first")
	}
	archived := func(feed, id string) bool {
		_, err := os.Stat(filepath.Join(archives, feed, "files", id+".txt"))
		return err == nil
	}
	u := client(t, p.page(1), "alice")
	var list struct{ Rooms []struct{ ID string } }
	u.ask("GET", "/rooms?find=lobby", "", nil, &list)
	room := "/rooms/" + list.Rooms[0].ID
	u.ask("POST", room+"/enter", "", nil, nil)
	share := func(word string) (id string) {
		status, answer, path := u.upload(room, word)
		if status != http.StatusOK {
			t.Fatal(status, answer)
		}
		id, _, _ = strings.Cut(strings.TrimPrefix(path, "/files/"), "/")
		u.ask("POST", room+"/posts", "application/json", []byte(`{"key": "copies-`+word+`", "text": "`+word+`", "files": [{"id": "`+id+`", "name": "a.txt", "size": 8}]}`), nil)
		return id
	}
	setFeed("early")
	tool("feed", "pause", "early", "--reason", "repairs")
	removed := []string{share("passport"), share("contract")}
	kept := share("schedule") // a feed copies it after the others

	tool("message", "rm", "Lobby", "--force", "--remove", "--filter", "passport")
	setFeed("late")
	till(t, "the new feed delivers", func() bool { return archived("late", kept) })
	if archived("late", removed[0]) || !archived("late", removed[1]) {
		t.Error("a new feed must have all files but the removed one")
	}

	tool("message", "rm", "Lobby", "--force", "--remove", "--filter", "contract")
	said := tool("backup", "create", "--full", filepath.Join(t.TempDir(), "backup"))
	if !strings.Contains(said, ": 1 files that users share") ||
		!strings.Contains(said, "have delivered the removal: early") {
		t.Errorf("the backup must have one file, and name the paused feed:\n%s", said)
	}

	tool("feed", "resume", "early")
	till(t, "the earlier feed has the removed files", func() bool { return archived("early", removed[0]) && archived("early", removed[1]) })
}
