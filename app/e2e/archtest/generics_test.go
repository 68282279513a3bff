package archtest

import (
	"bytes"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Go compiles generic code again in each package whose imported types lead to it. log/handles.go and the comment of
// projections/internal/table say how we avoid that. Each symbol must be in the package that needs it, which shows that
// the test looks for the right name, and not in a typical importer.
func TestGenericCodeDoesNotSpread(t *testing.T) {
	const (
		state       = "projections/chat/internal/state"
		pebbleCache = "github.com/cockroachdb/pebble/v2/internal/genericcache.(*Cache["
	)
	for _, c := range []struct{ symbol, owner, importer string }{
		{pebbleCache, "log", "raftnode"},
		{pebbleCache, "projections", "app/internal/node/views"},
		{"github.com/tidwall/btree.(*BTreeG[", state, "projections/notices"},
		{"table.Keyed[go.shape.", state, "projections/notices"},
		{"table.Tupled[go.shape.", state, "projections/notices"},
	} {
		if !bytes.Contains(compiledPackage(t, c.owner), []byte(c.symbol)) {
			t.Errorf("%s lacks %s: the test needs another symbol", c.owner, c.symbol)
		}
		if bytes.Contains(compiledPackage(t, c.importer), []byte(c.symbol)) {
			t.Errorf("%s compiles %s again, and so do the other importers of %s", c.importer, c.symbol, c.owner)
		}
	}
}

// compiledPackage returns the archive of a package from Go's build cache.
func compiledPackage(t *testing.T, dir string) []byte {
	t.Helper()
	name, err := exec.Command("go", "list", "-export", "-f", "{{.Export}}", module+"/"+dir).Output()
	if err != nil {
		t.Fatalf("go list %s: %v", dir, err)
	}
	archive, err := os.ReadFile(strings.TrimSpace(string(name)))
	if err != nil {
		t.Fatal(err)
	}
	return archive
}
