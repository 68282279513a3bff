package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/internal/testutil/released"
	"parley/log"
	"parley/log/event"
)

//suite:core it opens stored data directories

var owner = Owner{Node: released.Node, PoolURI: "sip:parley@contoso.test", Authorities: []string{"aa"}}

// used creates a directory that its node has claimed.
func used(t *testing.T) string {
	t.Helper()
	dir := released.Unpack(t, t.TempDir())
	if _, err := Claim(dir, owner); err != nil {
		t.Fatal(err)
	}
	return dir
}

// contents returns the files of a directory with their content.
func contents(t *testing.T, dir string) string {
	t.Helper()
	var out strings.Builder
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			fmt.Fprintln(&out, path)
			return err
		}
		b, err := os.ReadFile(path)
		fmt.Fprintf(&out, "%s %q\n", path, b)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestClaim(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new", "data")
	fresh, err := Claim(dir, owner)
	if err != nil || fresh.Node != owner.Node || fresh.Pool != "" {
		t.Fatalf("a new directory: %+v, %v", fresh, err)
	}
	if again, err := Claim(dir, owner); err != nil || !again.equal(fresh) {
		t.Errorf("the next start: %+v, %v", again, err)
	}
	old := released.Unpack(t, t.TempDir())
	id, err := Claim(old, owner)
	if err != nil || id.Pool == "" {
		t.Fatalf("a directory of an older version: %+v, %v", id, err)
	}
	before := contents(t, old)
	if again, err := Claim(old, owner); err != nil || !again.equal(id) || contents(t, old) != before {
		t.Errorf("the next start: %+v, %v", again, err)
	}
	both := owner
	both.Authorities = []string{"aa", "bb"}
	if id, err = Claim(old, both); err != nil {
		t.Errorf("with a second authority: %v", err)
	}
	if err := id.Renew(old, []string{"cc"}); err != nil {
		t.Fatal(err)
	}
	both.Authorities = []string{"cc"}
	if _, err := Claim(old, both); err != nil {
		t.Errorf("after the authority was replaced while the node ran: %v", err)
	}
}

// A link that leads nowhere, as after the loss of a disk, is no directory that can be made.
func TestNoDirectory(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	if err := os.Symlink("nowhere", dir); err != nil {
		t.Fatal(err)
	}
	if _, err := Claim(dir, owner); err == nil || !strings.Contains(err.Error(), "systemd-tmpfiles --create parley.conf") {
		t.Error(err)
	}
}

// A directory that a node must not use is not changed, and the error says why and what to do.
func TestRefused(t *testing.T) {
	remove := func(names ...string) func(*testing.T, string) {
		return func(t *testing.T, dir string) {
			for _, n := range names {
				if err := os.RemoveAll(filepath.Join(dir, n)); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	write := func(name, text string) func(*testing.T, string) {
		return func(t *testing.T, dir string) {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	other := owner
	other.Node = "n2"
	foreign := owner
	foreign.Authorities = []string{"bb"}
	elsewhere := owner
	elsewhere.PoolURI = "sip:parley@fabrikam.test"
	for name, c := range map[string]struct {
		alter func(*testing.T, string)
		o     Owner
		class error
		says  string
	}{
		"another node":              {nil, other, ErrForeign, "it belongs to node n1, and this is node n2"},
		"another pool":              {nil, foreign, ErrForeign, "another pool"},
		"another pool, older":       {remove(identityFile), elsewhere, ErrForeign, "it has the log of the pool sip:parley@contoso.test"},
		"another log":               {write(identityFile, `{"format":1,"node":"n1","authorities":["aa"],"pool":"00"}`), owner, ErrForeign, "log of another pool"},
		"without the log":           {remove(Log), owner, event.ErrCorrupt, `"log" is missing or empty`},
		"with an empty log":         {func(t *testing.T, dir string) { remove(Log)(t, dir); _ = os.Mkdir(filepath.Join(dir, Log), 0o700) }, owner, event.ErrCorrupt, `"log" is missing or empty`},
		"without votes":             {remove(Raft), owner, event.ErrCorrupt, `"raft" is missing or empty`},
		"without the manifest":      {remove(Log + "/MANIFEST-000005"), owner, event.ErrCorrupt, "MANIFEST"},
		"without the newest file":   {remove(Log + "/000006.log"), owner, event.ErrCorrupt, `"log" is missing or empty`},
		"a newer identity":          {write(identityFile, `{"format":2,"node":"n1"}`), owner, log.ErrVersion, "start that version"},
		"a newer store":             {write(Log+"/marker.format-version.000099.999", ""), owner, log.ErrVersion, "start that version"},
		"a damaged identity":        {write(identityFile, ""), owner, event.ErrCorrupt, "is damaged"},
		"a file, not a directory":   {func(t *testing.T, dir string) { remove("")(t, dir); write("", "x")(t, dir) }, owner, nil, "it is a file"},
		"a damaged record of votes": {write(Raft+"/raft.db", strings.Repeat("x", 1<<14)), owner, event.ErrCorrupt, "raft.db"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := used(t)
			if c.alter != nil {
				c.alter(t, dir)
			}
			before := contents(t, dir)
			_, err := Claim(dir, c.o)
			if err == nil || c.class != nil && !errors.Is(err, c.class) || !strings.Contains(err.Error(), c.says) || !strings.Contains(err.Error(), dir) {
				t.Errorf("%v; want class %v and %q", err, c.class, c.says)
			}
			if contents(t, dir) != before {
				t.Error("something was written")
			}
		})
	}
}
