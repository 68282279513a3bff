package realbrowser

import (
	"bytes"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"parley/internal/storage/s3/s3test"
	"parley/internal/testutil/suite"
)

// vault is a pool with a locked bucket, and somebody in its lobby.
type vault struct {
	*nodes
	alice *user
	room  string
	posts int
}

// newVault starts the pool. server has the settings of the buckets parley and unlocked, without their names and the secret.
func newVault(t *testing.T, server, secret string) *vault {
	p, file := start(t), filepath.Join(t.TempDir(), "s3.secret")
	if err := os.WriteFile(file, []byte(secret+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	settings := "\ndemo_admins: true\nlocked_buckets:"
	for _, bucket := range []string{"parley", "unlocked"} {
		settings += fmt.Sprintf("\n  - {%s, bucket: %s, secret_key_file: %q}", server, bucket, file)
	}
	v := &vault{nodes: p.startPool(t, settings)}
	v.alice = client(t, v.front(), "alice")
	var list struct{ Rooms []struct{ ID string } }
	v.alice.ask("GET", "/rooms?find=lobby", "", nil, &list)
	v.room = "/rooms/" + list.Rooms[0].ID
	till(t, "the upload", func() bool { status, _, _ := v.alice.upload(v.room, "the plan"); return status == http.StatusOK })
	return v
}

func (v *vault) post() {
	v.posts++
	v.alice.ask("POST", v.room+"/posts", "application/json", fmt.Appendf(nil, `{"key": "k%d", "text": "record %[1]d."}`, v.posts), nil)
}

// says runs a program, and fails unless it has an exit code and prints some texts.
func (v *vault) says(code int, args []string, texts ...string) {
	v.t.Helper()
	cmd := exec.Command(v.parley, append(args, "--dir", v.dir)...)
	if args[0] == "verify" {
		cmd = exec.Command(v.verifier(), "--key", filepath.Join(v.dir, "pool.vkey"))
		cmd.Args = append(cmd.Args, args[1:]...)
	}
	out, _ := cmd.CombinedOutput()
	for _, text := range append(texts, "") {
		if cmd.ProcessState.ExitCode() != code || !strings.Contains(string(out), text) {
			v.t.Errorf("%q: exit code %d, want %d and %q:\n%s", args, cmd.ProcessState.ExitCode(), code, text, out)
			return
		}
	}
}

// prove proves a feed, and returns the directory.
func (v *vault) prove(feed string, code int, texts ...string) string {
	v.t.Helper()
	dir := filepath.Join(v.t.TempDir(), "proof")
	v.says(code, []string{"feed", "prove", "--feed", feed, "--out", dir}, texts...)
	return dir
}

// delivery is a receipt.
type delivery struct {
	Name, Version string
	LockedUntil   string `json:"locked_until"`
}

// first waits for the first delivery of a feed.
func (v *vault) first(feed string) (d delivery) {
	v.t.Helper()
	till(v.t, "a delivery", func() bool {
		out, _ := exec.Command(v.parley, "feed", "deliveries", feed, "--result-size", "0", "--json", "--dir", v.dir).Output()
		for line := range bytes.Lines(out) {
			_ = json.Unmarshal(line, &d) // the last line counts
		}
		return d.Version != ""
	})
	return d
}

// owner returns the index of the node that owns the feed vault, once that is another one than before.
func (v *vault) owner(before int) (i int) {
	v.t.Helper()
	till(v.t, "an owner", func() bool {
		var s struct{ Owner string }
		out, _ := exec.Command(v.parley, "feed", "status", "vault", "--json", "--dir", v.dir).Output()
		_ = json.Unmarshal(out, &s) // without a leader there is no answer
		i = slices.Index([]string{"n1", "n2", "n3"}, s.Owner)
		return i >= 0 && i != before
	})
	return i
}

// copied returns a copy of the folder of the feed vault, once it has all messages and their proofs. objects returns what it has, by name.
func (v *vault) copied(objects func() map[string][]byte) (dir string) {
	v.t.Helper()
	var all map[string][]byte
	var text string
	till(v.t, "the last delivery and its proof", func() bool {
		all, text = objects(), ""
		for name, content := range all {
			if stem, ok := strings.CutSuffix(name, ".jsonl"); ok && all[stem+".proof.zip"] == nil {
				return false
			} else if ok {
				text += string(content)
			}
		}
		return strings.Contains(text, fmt.Sprintf("record %d.", v.posts))
	})
	for i := range v.posts {
		if n := strings.Count(text, fmt.Sprintf("record %d.", i+1)); n != 1 {
			v.t.Errorf("the bucket has message %d %d times", i+1, n)
		}
	}
	dir = v.t.TempDir()
	for name, content := range all {
		name = filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, content, 0o600)); err != nil {
			v.t.Fatal(err)
		}
	}
	return dir
}

// An officer sets up a locked archive, and learns that somebody has deleted from it. An auditor checks a copy of its folder.
func TestLockedArchive(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	server := s3test.NewLocked(t)
	v := newVault(t, fmt.Sprintf("endpoint: %q, access_key: key", server.URL), "secret")
	b := openConsole(t, v.place, "Olivia")
	b.visit("#/feeds")
	b.click(`//button[.="New WORM archive…"]`)
	field := func(label string) string { return labelled("//dialog", label) }
	b.enter(field("Name"), "vault")
	b.click(field("Format") + `/option[@value="jsonl"]`)
	b.enter(field("Time between deliveries")+`/ancestor::details/summary`, enterKey)
	b.enter(field("Time between deliveries"), "0s")
	b.enter(field("Lock for"), "6"+enterKey)
	b.find(`//div[label="Lock for"]/p[@role="alert"][contains(., "90d or 6y")]`)
	b.enter(field("Lock for"), consoleAll+"6 years"+enterKey)
	b.find(`//dialog[contains(., "nobody can delete")]`)
	if n := len(server.Objects()); n > 0 {
		t.Errorf("%d objects are locked before the officer has agreed", n)
	}
	b.click(`//dialog//button[.="Lock"]`)
	const card = `//section[@aria-label="Feed vault"]`
	b.find(card)

	objects := func() map[string][]byte {
		all := map[string][]byte{}
		for name, versions := range server.Objects() {
			all[name] = versions[0].Content
		}
		return all
	}
	first := v.first("vault")
	v.post()
	v.copied(objects)
	v.post()
	dir := v.copied(objects)
	v.says(0, []string{"verify", "--complete", dir}, "proven: feed vault, events 1 to", "files that users shared: 1 with 8 bytes", "locked: until "+first.LockedUntil[:10])
	v.says(0,
		[]string{"verify", "--complete",
			v.prove("vault", 0, "read back from WORM storage", "1 of 1 are in the archive")})
	v.says(0, []string{"feed", "deliveries", "vault"}, first.Name, first.Version, first.LockedUntil)
	v.says(0, []string{"feed", "status", "vault"}, "s3://parley/vault", first.LockedUntil[:5])
	files, err := filepath.Glob(filepath.Join(dir, "vault", "vault-*")) // a file, its proof, and so on
	if err != nil || len(files) < 6 {
		t.Fatalf("%q, %v", files, err)
	}
	for _, c := range []struct {
		gone []string
		says string
	}{{files[2:3], "is missing"}, {files[3:4], "no sound proof covers it"}, {files[2:4], "a proof is missing"}} {
		for _, name := range c.gone {
			if err := os.Rename(name, filepath.Join(v.dir, filepath.Base(name))); err != nil {
				t.Fatal(err)
			}
		}
		v.says(1, []string{"verify", dir}, c.says)
		for _, name := range c.gone {
			if err := os.Rename(filepath.Join(v.dir, filepath.Base(name)), name); err != nil {
				t.Fatal(err)
			}
		}
	}

	b.click(`//button[.="Refresh"]`)
	b.click(card + `//button[.="Deliveries"]`)
	b.find(fmt.Sprintf(`//dialog//tr[.//small[.=%q]][contains(., %q)]`, first.Version, first.LockedUntil[:4]))
	b.click(`//dialog//button[.="Close"]`)
	check := func(result string) {
		b.click(card + `//button[.="Check the bucket…"]`)
		b.click(`//dialog//button[.="Check"]`)
		b.find(`//dialog[contains(., "` + result + `")]`)
		b.click(`//dialog//button[.="Close"]`)
	}
	check("All is there once")
	downloads := t.TempDir()
	b.call("POST", "/goog/cdp/execute", map[string]any{"cmd": "Browser.setDownloadBehavior", "params": map[string]any{"behavior": "allow", "downloadPath": downloads}}, nil)
	b.click(card + `//button[.="Prove…"]`)
	b.click(`//dialog//button[.="Download"]`)
	b.find(provenDownload)
	b.click(`//dialog//button[.="Close"]`)
	saved := filepath.Join(downloads, "vault-proof.zip")
	b.wait("the proof", func() bool { info, err := os.Stat(saved); return err == nil && info.Size() > 0 })
	v.says(0, []string{"verify", "--complete", saved}, "files that users shared: 1")

	name := "vault/" + first.Name
	server.Set(name)
	check(first.Name + " is missing, although it was locked")
	b.find(card + `//*[.="Archive damaged"]`)
	v.says(1, []string{"verify", v.prove("vault", 1, name+" is missing")}, first.Name+": is missing")
	v.says(1, []string{"feed", "set", "other", "--adapter", "csv", "--option", "bucket=unlocked", "--option", "lock=1d"}, "NoSuchBucket")
}

// s3Request asks the S3 server as its owner would, and returns the status and the answer.
func s3Request(t *testing.T, method, address string, body string, header ...string) (int, []byte) {
	t.Helper()
	r, err := http.NewRequest(method, address, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	sum, digest := fmt.Sprintf("%x", sha256.Sum256([]byte(body))), md5.Sum([]byte(body))
	header = append(header, "X-Amz-Content-Sha256", sum, "Content-MD5", base64.StdEncoding.EncodeToString(digest[:]))
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	if err := v4.NewSigner().SignHTTP(t.Context(), aws.Credentials{AccessKeyID: "parley", SecretAccessKey: "open sesame"}, r, sum, "s3", "us-east-1", time.Now()); err != nil {
		t.Fatal(err)
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, answer
}

// A feed delivers to a real S3 server with Object Lock, through a proxy with a private CA. Its owner is killed when the server has stored a
// file, and when a proof is on its way. Each message is there once, and what is done to the bucket is found.
func TestS3Lock(t *testing.T) {
	if *gateway == "" {
		t.Skip("no S3 server: make peers has one")
	}
	server := "http://" + newBucket(t, "--versioning-dir", t.TempDir()).addr
	must := func(method, path, body string, header ...string) []byte {
		t.Helper()
		status, answer := s3Request(t, method, server+path, body, header...)
		if status >= 300 {
			t.Fatalf("%s %s: %d %s", method, path, status, answer)
		}
		return answer
	}
	s3Request(t, "DELETE", server+"/parley", "")
	must("PUT", "/parley", "", "X-Amz-Bucket-Object-Lock-Enabled", "true")
	must("PUT", "/unlocked", "")

	target, err := url.Parse(server)
	if err != nil {
		t.Fatal(err)
	}
	var stopAt atomic.Pointer[string] // the end of a name
	stopped, pass := make(chan struct{}), httputil.NewSingleHostReverseProxy(target)
	proxy := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		end := stopAt.Load()
		if r.Method != http.MethodPut || end == nil || !strings.HasSuffix(r.URL.Path, *end) || !stopAt.CompareAndSwap(end, nil) {
			pass.ServeHTTP(w, r)
			return
		}
		if *end == ".proof.zip" {
			_, _ = io.Copy(io.Discard, r.Body)
		} else {
			pass.ServeHTTP(httptest.NewRecorder(), r)
		}
		stopped <- struct{}{}
		<-r.Context().Done()
	}))
	t.Cleanup(proxy.Close)
	ca := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: proxy.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	v := newVault(t, fmt.Sprintf("endpoint: %q, ca_file: %q, access_key: parley", proxy.URL, ca), "open sesame")
	set := func(code int, feed, adapter, says string, options ...string) {
		t.Helper()
		args := []string{"feed", "set", feed, "--adapter", adapter, "--every", "0s", "--option", "lock=1d", "--option", "files=true"}
		for _, o := range options {
			args = append(args, "--option", o)
		}
		v.says(code, args, says)
	}
	set(1, "vault", "jsonl", "the bucket unlocked has no Object Lock", "bucket=unlocked")
	set(0, "vault", "jsonl", "", "bucket=parley")
	set(0, "mail", "eml", "", "bucket=parley", "lock_mode=governance")
	v.post()
	first := v.first("vault")

	for _, end := range []string{".jsonl", ".proof.zip", ".jsonl"} {
		owner := v.owner(-1)
		stopAt.Store(&end)
		for range 5 {
			v.post()
		}
		<-stopped
		v.kill(owner)
		v.owner(owner)
		v.post()
		v.start(owner)
		till(t, "the node is back", func() bool { return exec.Command(v.parley, "pool", "status", "--dir", v.dir).Run() == nil })
	}
	dir := v.copied(func() map[string][]byte {
		var list struct {
			Version     []struct{ Key, VersionId string }
			IsTruncated bool
		}
		if err := xml.Unmarshal(must("GET", "/parley?versions=&prefix=vault/", ""), &list); err != nil || list.IsTruncated {
			t.Fatal(err, list.IsTruncated)
		}
		all := map[string][]byte{}
		for _, x := range list.Version {
			if all[x.Key] != nil {
				t.Fatalf("%s is there twice", x.Key)
			}
			all[x.Key] = must("GET", "/parley/"+x.Key, "")
		}
		return all
	})
	v.says(0, []string{"verify", "--complete", dir}, "proven: feed vault, events 1 to", "files that users shared: 1")
	for _, feed := range []string{"vault", "mail"} {
		v.says(0, []string{"verify", "--complete", v.prove(feed, 0, "each as its receipt says")})
	}

	// The lock holds in compliance mode, so a deletion and a forgery only lie on top.
	object := "/parley/vault/" + first.Name
	if status, _ := s3Request(t, "DELETE", server+object+"?versionId="+first.Version, "", "X-Amz-Bypass-Governance-Retention", "true"); status < 400 {
		t.Errorf("the deletion of a locked version: %d", status)
	}
	must("DELETE", object, "")
	v.says(0, []string{"verify", "--complete", v.prove("vault", 1, first.Name+" was deleted")})
	must("PUT", object, "forged")
	must("PUT", "/parley/vault/notes.txt", "foreign")
	v.says(0, []string{"verify", "--complete", v.prove("vault", 1, first.Name+" has 2 versions", "notes.txt is foreign")})
	till(t, "doctor tells it", func() bool {
		out, _ := exec.Command(v.parley, "doctor", "--dir", v.dir).CombinedOutput()
		return bytes.Contains(out, []byte(first.Name+" was deleted"))
	})

	// In governance mode the owner of the bucket can shorten a lock, and delete.
	must("PUT", "/parley?policy=", `{"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": {"AWS": ["*"]}, "Action": "s3:BypassGovernanceRetention", "Resource": "arn:aws:s3:::parley/*"}]}`)
	mail := v.first("mail")
	version := "/parley/mail/" + mail.Name + "?versionId=" + mail.Version
	must("PUT", version+"&retention=", "<Retention><Mode>GOVERNANCE</Mode><RetainUntilDate>"+time.Now().Add(time.Hour).UTC().Format(time.RFC3339)+"</RetainUntilDate></Retention>",
		"X-Amz-Bypass-Governance-Retention", "true")
	v.prove("mail", 1, "but its receipt says that it is locked until "+mail.LockedUntil)
	must("DELETE", version, "", "X-Amz-Bypass-Governance-Retention", "true")
	v.says(1, []string{"verify", v.prove("mail", 1, mail.Name+" is missing")}, mail.Name+": is missing")
}
