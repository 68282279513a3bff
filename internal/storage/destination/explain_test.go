package destination

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestExplainKeepsTheError(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "not", "there")
	for cause, want := range map[syscall.Errno]string{
		syscall.EROFS:  "mount a writable",
		syscall.EACCES: filepath.Dir(filepath.Dir(dir)) + " belongs to",
		syscall.ENOSPC: "no space left on device",
	} {
		failed := fmt.Errorf("write: %w", &fs.PathError{Op: "mkdir", Path: dir, Err: cause})
		err := Explain(dir, Explain(dir, failed))
		if !errors.Is(err, cause) || strings.Count(err.Error(), want) != 1 {
			t.Errorf("%v: %v", cause, err)
		}
	}
	if err := Explain(dir, nil); err != nil {
		t.Error(err)
	}
}

func TestReadOnlyShareIsNotBlamedOnSystemd(t *testing.T) {
	for dir, blamed := range map[string]bool{"/mnt": false, "/mnt/chat": false, "/srv/chat": false, "/mnt2": true} {
		if err := Explain(dir, syscall.EROFS); strings.Contains(err.Error(), "ReadWritePaths") != blamed {
			t.Errorf("%s: %v", dir, err)
		}
	}
}

func TestAdviceNamesTheCause(t *testing.T) {
	root, service := account{0, "root"}, account{989, "parley"}
	for _, c := range []struct {
		obstacle
		writer account
		want   string
	}{
		{obstacle{"/srv", root, 0o755}, service, "`install -d -m 750 -o 989 /srv/chat`"},
		{obstacle{"/srv/chat", account{uid: 990}, 0o750}, service,
			"belongs to UID 990 with mode 0750, and parley runs as parley (UID 989). If other machines write there"},
		{obstacle{"/srv/chat", service, 0o750}, root, "root_squash"},
		{obstacle{"/srv/chat", service, 0o550}, service, "Correct that mode"},
		{obstacle{"/srv/chat", service, 0o750}, account{1000, "alice"}, "`sudo -u parley`"},
		{obstacle{"/home", root, 0}, service, "the systemd service cannot reach /home"},
	} {
		if got := c.advice("/srv/chat", c.writer); !strings.Contains(got, c.want) {
			t.Errorf("%s\nlacks %s", got, c.want)
		}
	}
}

func TestPrivateTmpIsRefused(t *testing.T) {
	top, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.Mkdir(top+"/my tmp", 0o700), os.Symlink("my tmp", top+"/link")); err != nil {
		t.Fatal(err)
	}
	tmp := parseMounts(strings.ReplaceAll(`1 0 8:1 / / ro - ext4 /dev/sda1 rw
2 1 8:1 /var/tmp/systemd-private-1f-parley.service-Ab/tmp TOP/my\040tmp rw - ext4 /dev/sda1 rw
3 2 0:50 / TOP/my\040tmp/share rw - nfs4 files:/chat rw
`, "TOP", top))
	usual := ownTmp
	ownTmp = func() *privateTmp { return tmp }
	defer func() { ownTmp = usual }()
	for dir, lost := range map[string]bool{
		"my tmp": true, "my tmp/new/archive": true, "link/archive": true,
		"my tmp/share/archive": false, "my tmp2": false,
	} {
		dir = filepath.Join(top, dir)
		if !lost { // so that the guard has no further question
			if err := (Place{Dir: dir}).Mark(t.Context(), 0o700); err != nil {
				t.Fatal(err)
			}
		}
		err := new(Guard).Prepare(t.Context(), Use{Place: Place{Dir: dir}})
		if lost != (err != nil) || lost && !strings.Contains(err.Error(), "PrivateTmp") {
			t.Errorf("%s: %v", dir, err)
		}
	}
	staging := Place{Dir: filepath.Join(top, "my tmp", "staging")}
	if err := staging.Mark(t.Context(), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := new(Guard).Prepare(t.Context(), Use{Place: staging, MayBeTemporary: true}); err != nil {
		t.Errorf("a place that may be temporary: %v", err)
	}
}
