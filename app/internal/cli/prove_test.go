package cli

import (
	"archive/zip"
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/mod/sumdb/note"

	"parley/app/internal/cli/server"
	"parley/app/internal/ediscovery"
	"parley/compliance/proof"
	"parley/internal/admin/adminapi"
	"parley/internal/testutil/auditlog"
)

// mailServer starts a mail server and adds it as "relay" to the configurations of the nodes, which are not running.
func mailServer(t *testing.T, dir string, nodes []server.NodeLine) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() }) //nolint:errcheck // the test has ended
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go mailbox(c)
		}
	}()
	for _, n := range nodes {
		f, err := os.OpenFile(filepath.Join(dir, n.Node, "parley.yaml"), os.O_APPEND|os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := fmt.Fprintf(f, "\nmail_servers:\n  - name: relay\n    address: %s\n    no_tls: true\n", l.Addr()); err != nil {
			t.Fatal(err)
		}
		if err := f.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// proveMail: no node can read a mail archive, so its proof is of the mails that were sent, and says so.
func proveMail(t *testing.T, dir string) {
	t.Helper()
	parley(t, 0, "--dir", dir, "feed", "set", "post", "--adapter", "smtp", "--option", "server=relay", "--option", "to=archive@contoso.test", "--every", "1s")
	status := func() (f adminapi.Feed) {
		if err := json.Unmarshal([]byte(parley(t, 0, "--dir", dir, "feed", "status", "post", "--json")), &f); err != nil {
			t.Fatal(err)
		}
		return f
	}
	until(t, "mail is sent", func() bool { return status().LastFile != "" })
	until(t, "the feed is paused between two batches", func() bool { // it could still finish an open one
		parley(t, 0, "--dir", dir, "feed", "pause", "post")
		if status().CutFirst == 0 {
			return true
		}
		parley(t, 0, "--dir", dir, "feed", "resume", "post")
		return false
	})
	out := filepath.Join(t.TempDir(), "proof")
	var text, errs strings.Builder
	a := newApp(&text, &errs, "HOME="+t.TempDir())
	code := a.run(t.Context(), []string{"--dir", dir, "feed", "prove", "--feed", "post", "--out", t.TempDir()})
	if said := errs.String(); code != 0 || !strings.Contains(said, "the mail archive was not checked") ||
		strings.Contains(said, "archive is genuine") {
		t.Errorf("exit code %d: %s", code, said)
	}
	again := filepath.Join(t.TempDir(), "again")
	parley(t, 0, "--dir", dir, "feed", "replay", "post", "--out", again)
	parley(t, 1, "--dir", dir, "feed", "prove", "--feed", "post", "--files", t.TempDir(), "--out", out) // leaves nothing behind
	parley(t, 0, "--dir", dir, "feed", "prove", "--feed", "post", "--files", again, "--out", out)
	proveAlteredMail(t, dir, again)
	key, err := os.ReadFile(filepath.Join(dir, "pool.vkey"))
	if err != nil {
		t.Fatal(err)
	}
	v, err := note.NewVerifier(strings.TrimSpace(string(key)))
	if err != nil {
		t.Fatal(err)
	}
	if r, err := proof.Verify(os.DirFS(out), nil, v); err != nil || len(r.Findings) > 0 || r.Files == 0 {
		t.Errorf("%+v %v", r, err)
	}
	parley(t, 0, "--dir", dir, "feed", "rm", "post", "--force")
	proveAfterRetirement(t, dir, v)
}

func TestTheCountOfSharedFilesHasThoseThatWereNotCopied(t *testing.T) {
	written := ediscovery.Written{Shared: 2, Uncopied: 1}
	const want = "files that users shared: 2 of 3 are in the archive; " +
		"for 1, the feed did not have the option files=true"
	if got := describeSharedFiles(&written); got != want {
		t.Error(got)
	}
}

func poolKey(t *testing.T, dir string) note.Verifier {
	t.Helper()
	key, err := os.ReadFile(filepath.Join(dir, "pool.vkey"))
	if err != nil {
		t.Fatal(err)
	}
	v, err := note.NewVerifier(strings.TrimSpace(string(key)))
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// keep returns a new checkpoint, and a file with it.
func keep(t *testing.T, dir string) (kept, file string) {
	t.Helper()
	kept, file = parley(t, 0, "--dir", dir, "--quiet", "log", "checkpoint"), filepath.Join(t.TempDir(), "kept")
	if err := os.WriteFile(file, []byte(kept), 0o600); err != nil {
		t.Fatal(err)
	}
	return kept, file
}

// proveWall: an auditor proves that a wall held, also after its removal, and with an earlier key of the pool.
func proveWall(t *testing.T, dir string) {
	t.Helper()
	run := func(code int, args ...string) string {
		t.Helper()
		return parley(t, code, append([]string{"--dir", dir}, args...)...)
	}
	key := poolKey(t, dir)
	kept, file := keep(t, dir)
	run(0, "pool", "key", "rotate", strings.TrimSpace(run(0, "pool", "key", "new")))
	run(0, "wall", "new", "Deals", "--between", "alice@contoso.test", "--and", "bob@contoso.test")
	run(0, "wall", "choose", "deals", "--side", "alice@contoso.test", "--all")
	run(0, "wall", "rm", "deals")
	out := filepath.Join(t.TempDir(), "wall.zip")
	for _, period := range [][]string{{"--until", "2020-01-01"}, {"--since", "2200-01-01"}} {
		run(1, append([]string{"wall", "prove", "deals", "--out", out}, period...)...)
	}
	run(1, "wall", "prove", "nowhere", "--out", out)
	run(2, "wall", "prove", "deals")
	said := run(0, "wall", "prove", "deals", "--since-checkpoint", file, "--purpose", "for the examiner", "--out", out)
	run(1, "wall", "prove", "deals", "--out", out)
	z, err := zip.OpenReader(out)
	if err != nil {
		t.Fatal(err)
	}
	defer z.Close()
	r, err := proof.Verify(z, []byte(kept), key)
	if err != nil || len(r.Findings) > 0 || !r.Followed || !strings.HasPrefix(said, r.WallReport) ||
		!strings.HasPrefix(said, `HELD: information barrier "Deals"`) || !strings.Contains(said, `room "Lobby", from`) {
		t.Errorf("%+v, %v\n%s", r, err, said)
	}
	if r.First <= 1 || !strings.Contains(r.WallReport, "that were open at the start") {
		t.Errorf("the proof does not begin at the barrier, but at event %d", r.First)
	}
	reads := func() string { return run(0, "log", "dump", "--json", "--kind", "admin_read") }
	auditlog.Lines(t, reads, `"filter":"/walls/`).AwaitExactly(1)
	auditlog.Lines(t, reads, "for the examiner").Await(1)
	run(0, "wall", "new", "Deals", "--between", "alice@contoso.test", "--and", "bob@contoso.test")
	run(0, "wall", "rm", "deals")
	out = filepath.Join(t.TempDir(), "wall.zip")
	var refusal strings.Builder
	a := newApp(&refusal, &refusal, "HOME="+t.TempDir())
	if a.run(t.Context(), []string{"--dir", dir, "wall", "prove", "deals", "--since", "2020-01-01", "--out", out}) != 1 || !strings.Contains(refusal.String(), string(r.Wall.ID)+" was set") {
		t.Errorf("two walls of one name: %s", &refusal)
	}
	if said := run(0, "wall", "prove", string(r.Wall.ID), "--since", "2020-01-01", "--out", out); !strings.Contains(said, "NOT COVERED: from 2020-01-01") {
		t.Errorf("the time before the wall: %s", said)
	}
	since := r.From.UTC().Format(time.RFC3339Nano)
	for option, want := range map[string]string{"--all-events=false": "that were open at the start",
		"--all-events": "since the pool began"} {
		out = filepath.Join(t.TempDir(), "wall.zip")
		run(0, "wall", "prove", string(r.Wall.ID), "--since", since, option, "--since-checkpoint", file, "--out", out)
		z, err := zip.OpenReader(out)
		if err != nil {
			t.Fatal(err)
		}
		r, err := proof.Verify(z, []byte(kept), key)
		err = errors.Join(err, z.Close())
		if err != nil || len(r.Findings) > 0 || !strings.Contains(r.WallReport, want) {
			t.Errorf("%s: %+v, %v", option, r, err)
		}
	}
	askAPIForProofs(t, dir, string(r.Wall.ID))
}

// exportCase: an auditor exports what one user did in one room, and can check it without a server.
func exportCase(t *testing.T, dir string) {
	t.Helper()
	v := poolKey(t, dir)
	kept, file := keep(t, dir)
	for _, format := range []string{"csv", "eml"} {
		out := filepath.Join(t.TempDir(), "case")
		parley(t, 0, "--dir", dir, "case", "export", "--room", "lobby", "--user", "alice", "--format", format,
			"--selected-only=false", "--since-checkpoint", file, "--out", out)
		r, err := proof.Verify(os.DirFS(out), []byte(kept), v)
		if err != nil || len(r.Findings) > 0 || r.Case == nil || len(r.Case.Rooms) != 1 || len(r.Case.People) != 1 || r.Said.Messages == 0 {
			t.Errorf("%s: %+v %v", format, r, err)
		}
	}
	exportGroup(t, dir)
	only := filepath.Join(t.TempDir(), "only")
	parley(t, 2, "--dir", dir, "case", "export", "--since-checkpoint", file, "--out", only)
	parley(t, 0, "--dir", dir, "case", "export", "--room", "lobby", "--user", "alice", "--out", only)
	r, err := proof.Verify(os.DirFS(only), nil, v)
	if err != nil || len(r.Findings) > 0 || !r.IsIndexed() || r.Selection.Vouched > 0 || r.Said.Messages == 0 {
		t.Errorf("--selected-only: %+v %v", r, err)
	}
	parts := strings.SplitN(kept, "\n", 4)
	parts[2] = "AAAA" + parts[2][4:]
	if err := os.WriteFile(file, []byte(strings.Join(parts, "\n")), 0o600); err != nil { // of another history
		t.Fatal(err)
	}
	other := filepath.Join(t.TempDir(), "other")
	parley(t, 1, "--dir", dir, "case", "export", "--selected-only=false", "--since-checkpoint", file, "--out", other)
	parley(t, 1, "--dir", dir, "feed", "prove", "--feed", "lyncxml", "--since", file, "--out", other)
	parley(t, 1, "--dir", dir, "log", "checkpoint", "--since", file)
	if left, err := os.ReadDir(other); err == nil && len(left) > 0 {
		t.Errorf("a proof that cannot be verified is left: %v", left)
	}
	parley(t, 1, "--dir", dir, "case", "export", "--room", "nowhere", "--out", filepath.Join(t.TempDir(), "case"))
	parley(t, 2, "--dir", dir, "case", "export", "--since", "2026-01-31", "--until", "2026-01-30", "--out", filepath.Join(t.TempDir(), "case"))
	parley(t, 2, "--dir", dir, "feed", "replay", "post", "--from", "2", "--to", "1", "--out", t.TempDir())
}

// exportGroup: a case of a group names the group, and the earlier owner of a member's address whom it leaves out.
func exportGroup(t *testing.T, dir string) {
	t.Helper()
	parley(t, 0, "--dir", dir, "user", "new", "remade")
	parley(t, 0, "--dir", dir, "user", "rm", "remade", "--force")
	parley(t, 0, "--dir", dir, "user", "new", "remade")
	parley(t, 0, "--dir", dir, "group", "new", "Custodians")
	out := filepath.Join(t.TempDir(), "case")
	export := []string{"--dir", dir, "case", "export", "--group", "custodians", "--with-conversations", "--out", out}
	parley(t, 1, export...) // an empty group must not mean everybody
	parley(t, 0, "--dir", dir, "group", "set", "Custodians", "--members-add", "alice,remade")
	parley(t, 0, export...)
	r, err := proof.Verify(os.DirFS(out), nil, poolKey(t, dir))
	if err != nil || len(r.Findings) > 0 {
		t.Fatalf("%+v %v", r, err)
	}
	c := r.Case
	if len(c.People) != 2 || !c.WithConversations || len(c.EarlierOwners) != 1 || len(c.Groups) != 1 ||
		c.Groups[0] != (proof.CaseGroup{Name: "Custodians", Members: 2}) {
		t.Errorf("%+v", c)
	}

	// A case of a hold also has the former members of its groups.
	parley(t, 0, "--dir", dir, "hold", "set", "matter", "--user-uri", "group:Custodians")
	parley(t, 0, "--dir", dir, "group", "set", "Custodians", "--members-remove", "alice")
	out = filepath.Join(t.TempDir(), "held")
	parley(t, 0, "--dir", dir, "case", "export", "--user", "hold:matter", "--out", out)
	r, err = proof.Verify(os.DirFS(out), nil, poolKey(t, dir))
	if err != nil || len(r.Findings) > 0 || len(r.Case.People) != 2 {
		t.Errorf("%+v %v", r, err)
	}
	parley(t, 0, "--dir", dir, "hold", "rm", "matter", "--reason", "settled", "--force")
}

// mailbox accepts every message.
func mailbox(c net.Conn) {
	defer c.Close() //nolint:errcheck // the peer detects the end
	r := bufio.NewReader(c)
	say := func(s string) { _, _ = c.Write([]byte(s + "\r\n")) }
	say("220 mailbox")
	for inData := false; ; {
		line, err := r.ReadString('\n')
		if err != nil {
			return
		}
		switch word := strings.ToUpper(strings.TrimSpace(line)); {
		case inData:
			if word == "." {
				inData = false
				say("250 taken")
			}
		case word == "DATA":
			inData = true
			say("354 go on")
		case word == "QUIT":
			say("221 bye")
			return
		default:
			say("250 mailbox")
		}
	}
}

// proveAlteredMail alters one of the feed's files. `feed prove` must name that file, and no other.
func proveAlteredMail(t *testing.T, dir, files string) {
	t.Helper()
	mails, err := filepath.Glob(filepath.Join(files, "*.eml"))
	if err != nil || len(mails) == 0 {
		t.Fatalf("the feed has no mails: %v", err)
	}
	if err := os.WriteFile(mails[0], []byte("altered"), 0o600); err != nil {
		t.Fatal(err)
	}
	said := parley(t, 1, "--dir", dir, "feed", "prove", "--feed", "post",
		"--files", files, "--out", t.TempDir(), "--json")
	if want := `"findings":["` + filepath.Base(mails[0]); !strings.Contains(said, want) {
		t.Errorf("the result lacks %s: %s", want, said)
	}
}
