package realbrowser

import (
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

var gateway = flag.String("s3gateway", "", "versitygw, an S3 server that stores objects as files, for TestS3")

// bucket is an S3 server with an empty bucket.
type bucket struct {
	t       *testing.T
	addr    string
	dir     string // has each object as a file
	options []string
	cmd     *exec.Cmd
}

// newBucket starts a server. options are those of its store.
func newBucket(t *testing.T, options ...string) *bucket {
	t.Helper()
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	store := t.TempDir()
	b := &bucket{t: t, addr: free.Addr().String(), dir: filepath.Join(store, "parley"), options: options}
	if err := free.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(b.dir, 0o700); err != nil {
		t.Fatal(err)
	}
	b.start()
	t.Cleanup(b.stop)
	return b
}

func (b *bucket) start() {
	b.t.Helper()
	b.cmd = exec.Command(*gateway, slices.Concat([]string{"--access", "parley", "--secret", "open sesame", "--port", b.addr, "posix"}, b.options, []string{filepath.Dir(b.dir)})...)
	b.cmd.Stdout, b.cmd.Stderr = new(output), new(output)
	if err := b.cmd.Start(); err != nil {
		b.t.Fatal(err)
	}
	for end := time.Now().Add(patience); ; time.Sleep(50 * time.Millisecond) {
		if c, err := net.Dial("tcp", b.addr); err == nil {
			_ = c.Close()
			return
		} else if time.Now().After(end) {
			b.t.Fatalf("%v\n%s", err, &b.cmd.Stderr.(*output).text)
		}
	}
}

func (b *bucket) stop() {
	_ = b.cmd.Process.Kill()
	_ = b.cmd.Wait() // it was killed
}

// object returns the file of a content.
func (b *bucket) object(content string) string {
	sum := fmt.Sprintf("%x", sha256.Sum256([]byte(content)))
	found, err := filepath.Glob(filepath.Join(b.dir, "*", sum[:2], sum))
	if err != nil || len(found) != 1 {
		return ""
	}
	return found[0]
}

// till waits for a condition.
func till(t *testing.T, what string, met func() bool) {
	t.Helper()
	for end := time.Now().Add(2 * patience); !met(); time.Sleep(200 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("waited in vain: %s", what)
		}
	}
}

// upload returns the status and the text of the answer, and the path of the file.
func (u *user) upload(room, content string) (status int, answer, path string) {
	u.t.Helper()
	sum := fmt.Sprintf("%x", sha256.Sum256([]byte(content)))
	resp, err := u.http.Post(fmt.Sprintf("%s%s/files/%s?name=a.txt&size=%d", u.base, room, sum[:20], len(content)), "application/octet-stream", strings.NewReader(content))
	if err != nil {
		return 0, err.Error(), ""
	}
	defer resp.Body.Close()
	b, _ := io.ReadAll(resp.Body)
	_, id, _ := strings.Cut(string(b), `"id":"`)
	id, _, _ = strings.Cut(id, `"`)
	return resp.StatusCode, string(b), "/files/" + id + "/a.txt"
}

func (u *user) get(path string) (int, string) {
	u.t.Helper()
	resp, err := u.http.Get(u.base + path)
	if err != nil {
		return 0, err.Error()
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err != nil {
		return 0, err.Error()
	}
	return resp.StatusCode, string(b)
}

// A pool gets a bucket on a real S3 server. Old and new files are there for all nodes, and in a backup. While the server is away, users are
// told, and chat goes on.
func TestS3(t *testing.T) {
	if *gateway == "" {
		t.Skip("no S3 server: make peers has one")
	}
	p := start(t)
	n := p.startPool(t)
	front := n.front()
	u := client(t, front, "alice")
	var list struct{ Rooms []struct{ ID string } }
	u.ask("GET", "/rooms?find=lobby", "", nil, &list)
	room := "/rooms/" + list.Rooms[0].ID
	upload := func(content string) (path string) {
		t.Helper()
		till(t, "the upload of "+content[:3], func() (ok bool) {
			status, answer, at := u.upload(room, content)
			if path = at; status != http.StatusOK {
				t.Log(status, answer)
			}
			return status == http.StatusOK
		})
		return path
	}
	before := upload("old: from the time before the bucket")

	b := newBucket(t)
	if err := os.WriteFile(filepath.Join(p.dir, "s3.secret"), []byte("open sesame\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for i := range n.cmd {
		f, err := os.OpenFile(n.config(i), os.O_APPEND|os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := fmt.Fprintf(f, "\nfiles:\n  s3: {endpoint: \"http://%s\", bucket: parley, access_key: parley, secret_key_file: ../s3.secret}\n", b.addr); err != nil {
			t.Fatal(err)
		}
		if err := f.Close(); err != nil {
			t.Fatal(err)
		}
		n.kill(i)
		n.start(i)
	}
	markCommand := regexp.MustCompile("`parley destination mark (s3://[^`]+)`")
	till(t, "the bucket is marked, as doctor advises", func() bool {
		advice, _ := exec.Command(p.parley, "doctor", "--dir", p.dir).CombinedOutput() // it fails while it has advice
		found := markCommand.FindSubmatch(advice)
		if found == nil {
			return false
		}
		return exec.Command(p.parley, "destination", "mark", string(found[1]), "--config", n.config(0)).Run() == nil
	})
	till(t, "the old file is in the bucket", func() bool { return b.object("old: from the time before the bucket") != "" })
	large := "big: " + strings.Repeat("0123456789abcdef", 1<<20)
	files := map[string]string{before: "old: from the time before the bucket", upload("new: in the bucket"): "new: in the bucket", upload(large): large}
	if got, err := os.ReadFile(b.object(large)); err != nil || string(got) != large {
		t.Errorf("the bucket has %d bytes, %v", len(got), err)
	}
	for i := range n.cmd {
		one := client(t, "https://"+n.https(i)+"/", "alice")
		for path, content := range files {
			till(t, fmt.Sprintf("node %d gives %s", i+1, content[:3]), func() bool {
				status, got := one.get(path)
				return status == http.StatusOK && got == content
			})
		}
	}
	backup := func() (string, error) {
		out, err := exec.Command(p.parley, "backup", "create", "--full", "--dir", p.dir, filepath.Join(t.TempDir(), "backup")).CombinedOutput()
		return string(out), err
	}
	evict := func() { // as after some hours: the nodes have no copies
		t.Helper()
		copies, err := filepath.Glob(filepath.Join(p.dir, "n?", "data", "files", "??"))
		if err != nil || len(copies) == 0 {
			t.Fatalf("copies %v, %v", copies, err)
		}
		for _, dir := range copies {
			if err := os.RemoveAll(dir); err != nil {
				t.Fatal(err)
			}
		}
	}

	// The leader reads a file that only the bucket has.
	fileReading := func(command ...string) string {
		t.Helper()
		args := slices.Concat([]string{"pool", "file-reading"}, command, []string{"--dir", p.dir, "--json"})
		out, err := exec.CommandContext(t.Context(), p.parley, args...).CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %v\n%s", command, err, out)
		}
		return string(out)
	}
	fileReading("off", "--reason", "until the nodes have no copies")
	const late = "late: read from the bucket"
	files[upload(late)] = late
	evict()
	fileReading("on")
	till(t, "the three small files are read", func() bool {
		return strings.Contains(fileReading("status"), `"read":3,`)
	})
	till(t, "a node has a copy again", func() bool {
		_, got := u.get(before)
		return got == files[before]
	})

	// Archives, cases and backups have the contents too.
	evict()
	archive, exported := t.TempDir(), filepath.Join(t.TempDir(), "case")
	for _, args := range [][]string{
		{"feed", "set", "archive", "--force", "--adapter", "jsonl", "--option", "dir=" + archive, "--option", "files=true", "--every", "0s", "--from", "first"},
		{"case", "export", "--room", "Lobby", "--format", "jsonl", "--option", "files=true", "--out", exported},
	} {
		if out, err := exec.Command(p.parley, append(args, "--dir", p.dir)...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", args, err, out)
		}
	}
	for _, dir := range []string{archive, exported} {
		for path, content := range files {
			id, _, _ := strings.Cut(strings.TrimPrefix(path, "/files/"), "/")
			till(t, content[:3]+" is in "+dir, func() bool {
				got, err := os.ReadFile(filepath.Join(dir, "files", id+".txt"))
				return err == nil && string(got) == content
			})
		}
	}
	if out, err := backup(); err != nil || !strings.Contains(out, fmt.Sprintf("%d files that users share", len(files))) || strings.Contains(out, "are missing") {
		t.Errorf("%v\n%s", err, out)
	}
	unread := upload("cold: nobody has read it")

	id, _, _ := strings.Cut(strings.TrimPrefix(unread, "/files/"), "/")
	u.ask("POST", room+"/posts", "application/json", []byte(`{"key": "s3-0", "text": "look", "files": [{"id": "`+id+`", "name": "a.txt", "size": 24}]}`), nil)
	page := openLate(t, p, front)
	page.quiet = true // the browser reports refusals as errors
	page.click(`//button[.="Alice"]`)
	page.click(lobby)
	page.find(article("look"))

	b.stop()
	evict()
	if status, answer, _ := u.upload(room, "lost"); status != http.StatusServiceUnavailable || !strings.Contains(answer, "S3") {
		t.Errorf("an upload without the server: %d %s", status, answer)
	}
	if status, answer := u.get(unread); status != http.StatusServiceUnavailable || !strings.Contains(answer, "S3") {
		t.Errorf("a download without the server: %d %s", status, answer)
	}
	if out, err := backup(); err == nil || !strings.Contains(out, "S3") {
		t.Errorf("a backup without the server: %v\n%s", err, out)
	}
	resp, err := http.Get(fmt.Sprintf("http://127.0.0.1:%d/readyz?verbose", p.base+14))
	if err != nil {
		t.Fatal(err)
	}
	health, _ := io.ReadAll(resp.Body)
	_ = resp.Body.Close()
	if resp.StatusCode != http.StatusOK || !strings.Contains(string(health), "S3") {
		t.Errorf("/readyz: %d\n%s", resp.StatusCode, health)
	}
	u.ask("POST", room+"/posts", "application/json", []byte(`{"key": "s3-1", "text": "chat goes on"}`), nil)

	plan := filepath.Join(t.TempDir(), "plan.txt")
	if err := os.WriteFile(plan, []byte("1. swim"), 0o600); err != nil {
		t.Fatal(err)
	}
	page.enter(`//input[@type="file"]`, plan)
	page.find(`//*[@aria-label="Files"]/li[contains(., "plan.txt") and contains(., "S3")]`)
	page.enter(box, "the plan"+enterKey)
	page.find(messages + `//article[@aria-busy="true"][contains(., "S3")]`)
	page.click(article("look") + `//a[@download="a.txt"]`)
	page.find(`//*[@role="alert"][contains(., "S3")]`)

	b.start()
	page.find(article("the plan") + `//a[.="plan.txt"]`)
	upload("lost")
	till(t, "the download", func() bool { status, _ := u.get(unread); return status == http.StatusOK })

	// When its message is gone, the file is deleted. Nodes look for such files when they start.
	if out, err := exec.Command(p.parley, "room", "clear", "--force", "--end-date", time.Now().UTC().Format(time.RFC3339Nano), "--dir", p.dir, "Lobby").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	restart := func() {
		for i := range n.cmd {
			n.kill(i)
		}
		for i := range n.cmd {
			n.start(i)
		}
	}
	restart()
	till(t, "the removal of the file", func() bool { status, _ := u.get(unread); return status == http.StatusNotFound })
	object, ago := b.object("cold: nobody has read it"), time.Now().Add(-time.Hour)
	if err := os.Chtimes(object, ago, ago); err != nil { // new contents are spared
		t.Fatal(err)
	}
	next := time.Now()
	till(t, "the removal of the object", func() bool {
		if time.Now().After(next) { // the compliance feed must have delivered the removal before
			restart()
			next = time.Now().Add(10 * time.Second)
		}
		_, err := os.Stat(object)
		return errors.Is(err, fs.ErrNotExist)
	})
	if b.object("lost") == "" {
		t.Error("a file that was not removed is gone")
	}
}

// The leader backs the pool up to a real S3 server, with a file of several parts, and removes old backups. A pool is restored from there.
func TestS3Backups(t *testing.T) {
	if *gateway == "" {
		t.Skip("no S3 server: make peers has one")
	}
	b, dir := newBucket(t), t.TempDir()
	t.Setenv("AWS_ENDPOINT_URL_S3", "http://"+b.addr)
	t.Setenv("AWS_ACCESS_KEY_ID", "parley")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "open sesame")
	t.Setenv("AWS_REGION", "us-east-1")
	t.Setenv("AWS_SESSION_TOKEN", "")
	passphrase := filepath.Join(dir, "passphrase")
	if err := os.WriteFile(passphrase, []byte("secret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	p := start(t)
	n := p.startPool(t)
	parley := func(args ...string) string {
		out, err := exec.Command(p.parley, args...).CombinedOutput()
		return fmt.Sprint(string(out), err)
	}
	u := client(t, n.front(), "alice")
	var list struct{ Rooms []struct{ ID string } }
	u.ask("GET", "/rooms?find=lobby", "", nil, &list)
	for range 2 {
		content := make([]byte, 17<<20)
		_, _ = rand.Read(content)
		till(t, "the upload", func() bool {
			status, _, _ := u.upload("/rooms/"+list.Rooms[0].ID, "big: "+string(content))
			return status == http.StatusOK
		})
	}
	const address = "s3://parley/our pool+1"
	if out := parley("backup", "create", "--dir", p.dir, "--passphrase-file", passphrase, address); !strings.Contains(out, "2 files that users share") {
		t.Fatal(out)
	}
	old, err := filepath.Glob(filepath.Join(b.dir, "our pool+1", "0*"))
	if err != nil || len(old) != 2 {
		t.Fatal(old, err)
	}
	for i := range n.cmd {
		text, err := os.ReadFile(n.config(i))
		if err := errors.Join(err, os.WriteFile(n.config(i), fmt.Appendf(text, "\nbackup: {dir: our pool+1, every: 1s, full_every: 1s, keep: 1, passphrase_file: %q,\n"+
			"  s3: {endpoint: \"http://%s\", bucket: parley}}\n", passphrase, b.addr), 0o600)); err != nil {
			t.Fatal(err)
		}
		n.kill(i)
	}
	for i := range n.cmd {
		n.start(i)
	}
	till(t, "the old backup is removed", func() bool { _, err := os.Stat(old[0]); return errors.Is(err, fs.ErrNotExist) })
	till(t, "doctor tells the age", func() bool {
		return strings.Contains(parley("doctor", "--dir", p.dir), "the newest backup in "+address+" is")
	})
	for i := range n.cmd {
		n.kill(i)
	}
	if out := parley("backup", "restore", "--passphrase-file", passphrase, address, "--dir", filepath.Join(dir, "new"), "--json"); !strings.Contains(out, `"shared_files":2,"shared_missing":0`) {
		t.Error(out)
	}
}
