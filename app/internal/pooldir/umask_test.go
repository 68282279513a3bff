package pooldir

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// The service's user must be able to read what root writes with a strict umask. The umask belongs to the process, so
// this test is not parallel.
func TestFileModeIgnoresTheUmask(t *testing.T) {
	dir := t.TempDir()
	defer syscall.Umask(syscall.Umask(0o077))
	if err := (file{name: "ca.pem", mode: 0o644}).write(dir); err != nil {
		t.Fatal(err)
	}
	info, err := os.Stat(filepath.Join(dir, "ca.pem"))
	if err != nil {
		t.Fatal(err)
	}
	if mode := info.Mode().Perm(); mode != 0o644 {
		t.Errorf("the file has the mode %v", mode)
	}
}
