package ediscovery

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/mod/sumdb/tlog"
)

// An earlier checkpoint of another history is refused, also if the log has more events than it.
func TestContinues(t *testing.T) {
	a, b, other := tlog.RecordHash([]byte("a")), tlog.RecordHash([]byte("b")), tlog.RecordHash([]byte("other"))
	signed := func(size int, root tlog.Hash) string {
		return fmt.Sprintf("pool\n%d\n%s\n\n— pool AAAA\n", size, root)
	}
	now := []byte(signed(2, tlog.NodeHash(a, b)))
	for _, c := range []struct {
		earlier string
		hashes  []tlog.Hash
		want    string
	}{
		{signed(1, a), []tlog.Hash{b}, ""},
		{strings.ReplaceAll(signed(1, a), "\n", "\r\n"), []tlog.Hash{b}, ""},
		{signed(2, tlog.NodeHash(a, b)), nil, ""},
		{signed(1, other), []tlog.Hash{b}, "a checkpoint of 1 events, but the log does not begin with these events"},
		{signed(2, other), nil, "a checkpoint of 2 events, but the log does not begin with these events"},
		{"a letter", nil, "checkpoint does not have the three lines"},
	} {
		file := filepath.Join(t.TempDir(), "kept")
		if err := os.WriteFile(file, []byte(c.earlier), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := Continues(file, c.hashes, now); (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: %v, want %q", c.earlier, err, c.want)
		}
	}
}
