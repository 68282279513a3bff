package cli

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/app/internal/importer/ldapread/ldaptest"
	"parley/internal/admin/adminapi"
	"parley/internal/testutil/freeport"
)

// The verbs of a directory, with two nodes.
func TestDirectory(t *testing.T) {
	if testing.Short() {
		t.Skip("starts two nodes")
	}
	t.Parallel()
	server, err := ldaptest.Start()
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	server.Change(func(c *ldaptest.Content) {
		c.Group("Desk", ldaptest.Base, c.User("ann", ldaptest.Base), c.User("ben", ldaptest.Base))
	})
	dir, files := t.TempDir(), t.TempDir()
	b := startBox(t, "--dir", dir, "--nodes", "2", "--base-port", fmt.Sprint(freeport.Program.Ports(t, 20)-10), "--no-chatter")
	defer b.end()
	follower := b.nodes[0]
	if follower.Node == b.pool.Leader {
		follower = b.nodes[1]
	}
	file := func(name, text string) string {
		if err := os.WriteFile(filepath.Join(files, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return filepath.Join(files, name)
	}
	run := func(code int, want string, args ...string) string {
		t.Helper()
		var out strings.Builder
		a := newApp(&out, &out)
		if got := a.run(t.Context(), append(args, "--dir", dir, "--server", string(follower.Node))); got != code || !strings.Contains(out.String(), want) {
			t.Fatalf("%q: exit code %d, want %d and %q:\n%s", args, got, code, want, &out)
		}
		return out.String()
	}
	set := []string{"directory", "set", "corp", "--url", server.URL, "--bind-dn", ldaptest.BindDN, "--base", ldaptest.Base, "--password-file"}
	password, ca := file("password", ldaptest.Password+"\r\n"), file("ca", server.CA)
	run(1, "is not trusted", append(set, password)...)
	run(1, "has no certificate", append(set, password, "--ca-file", password)...)
	run(1, "the name or the password is wrong", append(set, file("wrong", "wrong"), "--ca-file", ca)...)
	run(1, "empty", append(set, file("nothing", "\n"), "--ca-file", ca)...)
	run(1, "there is no directory", "directory", "sync", "corp")
	run(0, "waiting", append(set, password, "--ca-file", ca)...)
	run(1, "global catalogue", "directory", "set", "corp", "--url", "ldaps://127.0.0.1:3269")
	run(1, "it is needed again", "directory", "set", "corp", "--url", "ldaps://127.0.0.1:1")
	run(0, "sip:ann@contoso.test is created", "directory", "sync", "corp", "--what-if")
	run(0, "2 accounts, 1 groups and 0 units: 3 created", "directory", "sync", "corp")
	run(0, "no changes", "directory", "sync", "Corp")
	// The name of an entry in another domain does not mean its namesake.
	run(0, "Desk", "group", "get", "CN=Desk,DC=Contoso,DC=test")
	run(1, "there is no group", "group", "get", "CN=Desk,DC=fabrikam,DC=com")
	run(1, "in another domain", "category", "new", "Far", "--allowed-members-add", "CN=Desk,DC=fabrikam,DC=com")
	run(1, "in another domain", "group", "new", "Far", "--members-add", "CN=ann,DC=fabrikam,DC=com")
	server.Change(func(c *ldaptest.Content) { c.Entry("Desk").Join(&ldaptest.Entry{DN: "CN=far,DC=other"}) })
	run(0, "members of groups: 3 read, 2 imported, 1 skipped\n  1 skipped: not below the base, such as CN=far,DC=other",
		"directory", "sync", "corp")
	run(0, "not below the base", "directory", "get", "corp")
	setAddresses := func(ann, ben string) {
		server.Change(func(c *ldaptest.Content) {
			c.Entry("ann").Set("msRTCSIP-PrimaryUserAddress", ann)
			c.Entry("ben").Set("msRTCSIP-PrimaryUserAddress", ben)
		})
	}
	setAddresses("sip:ann@contoso.test;lee@contoso.test", "sip:ben@contoso.test")
	run(0, "the account has only the first part", "directory", "sync", "corp", "--what-if")
	setAddresses("at work", "at home")
	run(1, "2 of 2 people are skipped", "directory", "sync", "corp")
	run(1, "members of groups: 3 read", "directory", "sync", "corp", "--what-if")
	run(1, `"failure":"2 of 2 people`, "directory", "sync", "corp", "--json")
	run(0, `"state":"failing"`, "directory", "get", "corp", "--json")
	setAddresses("sip:ann@contoso.test", "sip:ben@contoso.test")
	run(0, "no changes", "directory", "sync", "corp")
	run(0, `"state":"ok","age_seconds"`, "directory", "get", "--json")
	ready := get(t, "http://"+follower.Ops+"/readyz?verbose")
	if !strings.Contains(ready, "[+]directory ok: the last good sync of directory corp was") {
		t.Error(ready)
	}

	server.Change(func(c *ldaptest.Content) { c.Delete(c.Entry("ann")); c.Delete(c.Entry("ben")) })
	if out := run(1, "--confirm", "directory", "sync", "corp"); strings.Contains(out, "is wrong") {
		t.Errorf("no code was given:\n%s", out)
	}
	run(1, `the code "deadbeef" is wrong`, "directory", "sync", "corp", "--confirm", "deadbeef")
	run(0, `the code "deadbeef" is wrong`, "directory", "sync", "corp", "--confirm", "deadbeef", "--what-if")
	var stopped adminapi.Directory
	if err := json.Unmarshal([]byte(run(0, `"state":"stopped"`, "directory", "get", "corp", "--json")), &stopped); err != nil {
		t.Fatal(err)
	}
	if metrics := get(t, "http://"+follower.Ops+"/metrics"); !strings.Contains(metrics, `parley_directory_failing{directory="corp"} 1`) {
		t.Error("the metrics do not have the stopped run")
	}
	run(0, "2 disabled", "directory", "sync", "corp", "--confirm", stopped.Confirm)
	run(0, `"may_chat":false`, "user", "set", "ann", "--enable-persistent-chat=true", "--json")

	server.Change(func(c *ldaptest.Content) { c.User("cat", ldaptest.Base) })
	run(0, "1s", "directory", "set", "corp", "--every", "1s")
	until(t, "a scheduled run", func() bool { return strings.Contains(run(0, "", "user", "get"), "cat@") })
	run(0, "is removed", "directory", "rm", "corp")
	run(0, `"may_chat":true`, "user", "set", "ann", "--enable-persistent-chat=true", "--json")

	file("dump", run(0, `"confirmed":true`, "log", "dump", "--json"))
	for _, root := range []string{dir, filepath.Join(files, "dump")} {
		_ = filepath.WalkDir(root, func(name string, _ fs.DirEntry, _ error) error { // files come and go
			if text, _ := os.ReadFile(name); strings.Contains(string(text), ldaptest.Password) || strings.Contains(string(text), base64.StdEncoding.EncodeToString([]byte(ldaptest.Password))) {
				t.Errorf("%s has the password", name)
			}
			return nil
		})
	}
}
