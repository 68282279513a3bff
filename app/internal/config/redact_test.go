package config

import (
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// The cause tells a missing file from wrong permissions and from a lack of file descriptors.
func TestRedactKeepsTheCauseFromTheSystem(t *testing.T) {
	file := filepath.Join(t.TempDir(), "parley.yaml")
	_, err := Load(Sources{File: file})
	want := "it cannot be read: " + syscall.ENOENT.Error()
	if got := Redact(file, err).Error(); !strings.Contains(got, want) {
		t.Errorf("got %q, want %q in it", got, want)
	}
}
