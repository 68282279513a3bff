package setup

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// The old pool may still make backups while a restore into the same directory fails.
func TestFailedRestoreRemovesNoBackup(t *testing.T) {
	backups, dir := t.TempDir(), filepath.Join(t.TempDir(), "chat")
	p := &plan{dir: dir, dataDir: filepath.Join(dir, dataName), backupDir: backups, source: backups}
	if err := os.WriteFile(filepath.Join(backups, "1-5.backup"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	var claimed directories
	defer claimed.unlock()
	newest := filepath.Join(backups, "6-9.backup")
	err := errors.Join(p.claimDirectories(&claimed, leftovers{}), os.WriteFile(newest, nil, 0o600), claimed.undo())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(newest); err != nil {
		t.Errorf("the old pool's newest backup: %v", err)
	}
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the server's directory is left: %v", err)
	}
}
