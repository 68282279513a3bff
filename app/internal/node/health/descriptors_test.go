package health

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"parley/internal/base/shortage"
)

func TestDescriptorProblem(t *testing.T) {
	for open, want := range map[int]string{899: "<nil>", 900: "nearly run out", 1000: shortage.NoDescriptors} {
		if got := fmt.Sprint(descriptorProblem(open, 1000, nil)); !strings.Contains(got, want) {
			t.Errorf("%d of 1000: got %q, want %q", open, got, want)
		}
	}
}

func TestDescriptorsAreCounted(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux tells the number")
	}
	const files = 50
	for range files {
		file, err := os.Open(os.DevNull)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = file.Close() })
	}
	if open, limit, err := countDescriptors(); err != nil || open < files || open >= limit {
		t.Errorf("%d of %d are open: %v", open, limit, err)
	}
}

func TestNameShortage(t *testing.T) {
	finding := fmt.Errorf("files are missing: %w", syscall.EMFILE)
	got := NameShortage(finding)
	if !strings.HasPrefix(got.Error(), shortage.NoDescriptors) || !errors.Is(got, finding) {
		t.Errorf("got %v", got)
	}
	if got := NameShortage(os.ErrNotExist); got.Error() != os.ErrNotExist.Error() {
		t.Errorf("another finding becomes %v", got)
	}
}
