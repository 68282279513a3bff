package datadir

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
)

// A directory that belongs to another user, for example after a restore by root, is refused. The error names the file
// that cannot be written.
func TestNotWritable(t *testing.T) {
	dir := used(t)
	name := filepath.Join(dir, Raft, "raft.db")
	// Everyone may write to the directories, but no one to the file.
	up := filepath.Dir(dir)
	for _, d := range []string{filepath.Dir(filepath.Dir(up)), up, dir, filepath.Join(dir, Log), filepath.Join(dir, Raft), filepath.Join(dir, Views), filepath.Join(dir, Search)} {
		if err := os.Chmod(d, 0o777); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Chmod(name, 0o444); err != nil {
		t.Fatal(err)
	}
	before := contents(t, dir)
	done := make(chan error)
	go func() {
		// Root can write everything, so this thread changes its user. It ends with the goroutine.
		runtime.LockOSThread()
		if os.Getuid() == 0 {
			const nobody = 65534
			if _, _, e := syscall.RawSyscall(syscall.SYS_SETRESUID, nobody, nobody, nobody); e != 0 {
				done <- e
				return
			}
		}
		_, err := Claim(dir, owner)
		done <- err
	}()
	if err := <-done; err == nil || !strings.Contains(err.Error(), name+" cannot be written") {
		t.Errorf("%v", err)
	}
	if contents(t, dir) != before {
		t.Error("something was written")
	}
}
