package destination

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"parley/internal/base/symptom"
)

func TestTagNamesTheShareOnlyIfItHasFailedAsAWhole(t *testing.T) {
	root := t.TempDir()
	for _, dir := range []string{"unmounted", "mounted/emptied"} {
		if err := os.MkdirAll(filepath.Join(root, dir), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for dir, share := range map[string]string{
		"unmounted/a/b":   "unmounted",
		"renamed/a":       "renamed",
		"mounted/removed": "mounted/removed",
		"mounted/emptied": "mounted/emptied",
	} {
		place := Place{Dir: filepath.Join(root, dir)}
		want := symptom.About{Destination: place.Dir, Storage: filepath.Join(root, share)}
		if got := symptom.Of(place.Tag(&MissingError{Place: place})); got != want {
			t.Errorf("%s: %+v, want %+v", dir, got, want)
		}
	}
	place := Place{Dir: root}
	if got := symptom.Of(place.Tag(syscall.EACCES)).Storage; got != "" {
		t.Errorf("the permissions of a directory count as a failure of %s", got)
	}
	if got := symptom.Of(place.Tag(errNoAnswer)).Storage; got != ShareOf(root) || got == "" {
		t.Errorf("a directory that hangs is on %q", got)
	}
}
