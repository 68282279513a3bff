package destination

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
)

func configure(t *testing.T, file, content string) {
	before := etc
	etc = fstest.MapFS{file: {Data: []byte(content)}}
	t.Cleanup(func() { etc = before })
}

func TestShareThatWasNeverMountedIsRefused(t *testing.T) {
	for _, c := range []struct {
		file, content string
		refused       bool
	}{
		{"fstab", `nas:/chat $DIR/our\040share/ nfs nofail 0 0`, true},
		{"fstab", `nas:/chat $DIR/link nfs`, true},
		{"fstab", `/data $DIR/link/chat none ro,bind`, true},
		{"systemd/system/share.mount", "[Mount]\nWhere = $DIR/our share\n", true},
		{"fstab", "#nas:/chat $DIR/link nfs defaults\nnas:/other $DIR/our nfs defaults", false},
		{"fstab", "/dev/sda1 / ext4 defaults\n\n/swap none swap sw", false},
	} {
		dir := resolveLinks(t.TempDir())
		must(t, os.Mkdir(filepath.Join(dir, "our share"), 0o700))
		must(t, os.Symlink("our share", filepath.Join(dir, "link")))
		configure(t, c.file, os.Expand(c.content, func(string) string { return dir }))
		use := Use{Place: Place{Dir: filepath.Join(dir, "link", "chat")}, Perm: 0o700, Lacks: lacking("")}
		err := new(Guard).Prepare(t.Context(), use)
		if _, absent := os.Stat(use.Dir); IsMissing(err) != c.refused || (absent != nil) != c.refused {
			t.Errorf("with %q: %v; the directory: %v", c.content, err, absent)
		}
		must(t, use.Mark(t.Context(), use.Perm))
		must(t, new(Guard).Prepare(t.Context(), use))
	}
}

func TestMountedFileSystemIsNotMissing(t *testing.T) {
	configure(t, "fstab", "udev /dev devtmpfs defaults\n/other /dev none bind")
	if why := (Place{Dir: "/dev/new"}).MissingMount(); why != "" {
		t.Error(why)
	}
}

func TestIsOnPlannedMount(t *testing.T) {
	configure(t, "fstab", "/dev/sda1 / ext4 defaults\nudev /dev devtmpfs defaults\nnas:/chat /dev/away nfs defaults")
	for dir, want := range map[string]bool{"/dev/new": true, "/dev/away/new": false, "/new": false} {
		if got := (Place{Dir: dir}).IsOnPlannedMount(); got != want {
			t.Errorf("%s: %t", dir, got)
		}
	}
}

func TestOutdatedMountStopsNoEarlierUse(t *testing.T) {
	dir := t.TempDir()
	configure(t, "fstab", "nas:/gone "+dir+" nfs noauto")
	use := Use{Place: Place{Dir: dir}, Lacks: lacking(""), MayBeUnmounted: true}
	must(t, new(Guard).Check(t.Context(), use))

	use.MayBeUnmounted = false
	must(t, os.WriteFile(filepath.Join(dir, ".keep"), nil, 0o600))
	if err := new(Guard).Check(t.Context(), use); !IsMissing(err) {
		t.Errorf("an unused directory: %v", err)
	}
	must(t, os.WriteFile(filepath.Join(dir, "000000000001-000000000009.backup"), nil, 0o600))
	must(t, new(Guard).Check(t.Context(), use))
}
