package setup

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestPreparationStaysReadableForItsOwner(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can give files away")
	}
	const root, service, other = 0, 61001, 61002
	ownerOf := func(info os.FileInfo) int { return int(info.Sys().(*syscall.Stat_t).Uid) }
	for _, owner := range []int{root, service, other} {
		data := t.TempDir()
		prepared, restored := filepath.Join(t.TempDir(), "1.sst"), filepath.Join(data, "1.sst")
		err := errors.Join(os.WriteFile(prepared, []byte("table"), 0o600), os.Chown(prepared, owner, owner),
			os.Link(prepared, restored), (&account{uid: service, gid: service}).takeOwnership(data))
		source, sourceErr := os.Stat(prepared)
		target, targetErr := os.Stat(restored)
		if err := errors.Join(err, sourceErr, targetErr); err != nil {
			t.Fatal(err)
		}
		if owner != root && ownerOf(source) != owner || ownerOf(target) != service {
			t.Errorf("the file of user %d belongs to %d, and the node's to %d", owner, ownerOf(source), ownerOf(target))
		}
		if linked := os.SameFile(source, target); linked != (owner != other) || target.Size() != source.Size() {
			t.Errorf("the file of user %d is linked: %t, and has %d bytes", owner, linked, target.Size())
		}
	}
}
