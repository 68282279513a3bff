package disk

import (
	"errors"
	"fmt"
	"os"
	"syscall"
	"testing"
)

func TestFull(t *testing.T) {
	wrapped := fmt.Errorf("write entry 7: %w", &os.PathError{Op: "write", Path: "/data/000002.log", Err: syscall.ENOSPC})
	for _, c := range []struct {
		err  error
		full bool
	}{
		{nil, false},
		{errors.New("the disk hangs"), false},
		{wrapped, true},
		{errors.New(wrapped.Error()), true}, // only the text is left
		{fmt.Errorf("sync: %w", syscall.EDQUOT), true},
	} {
		if got := Full(c.err); got != c.full {
			t.Errorf("%v: full %v, want %v", c.err, got, c.full)
		}
	}
}

func TestOf(t *testing.T) {
	r, err := Of(t.TempDir())
	if errors.Is(err, errors.ErrUnsupported) {
		t.Skip(err)
	}
	if err != nil || r.Total == 0 || r.Free > r.Total {
		t.Errorf("%+v, %v", r, err)
	}
	if _, err := Of("/does/not/exist"); err == nil {
		t.Error("a directory that does not exist has room")
	}
}
