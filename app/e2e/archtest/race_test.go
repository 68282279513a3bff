package archtest

import (
	"go/ast"
	"os"
	"slices"
	"strings"
	"testing"
)

// TestRaceDetector checks that `make test` uses the race detector for all packages that start goroutines. Of the programs and what
// only they use, this is only app/internal/node: it runs whole nodes, and so do the tests of the programs.
func TestRaceDetector(t *testing.T) {
	makefile, err := os.ReadFile("../../../Makefile")
	if err != nil {
		t.Fatal(err)
	}
	_, raced, _ := strings.Cut(strings.ReplaceAll(string(makefile), "\\\n", ""), "RACED := ")
	raced, _, _ = strings.Cut(raced, "\n")
	listed := strings.Fields(raced)
	for _, p := range load(t) {
		_, helper := testOnly[p.path()]
		if helper || slices.Contains(rowOf(p.path()).may, "all") && p.path() != "app/internal/node" || len(p.TestGoFiles)+len(p.XTestGoFiles) == 0 {
			continue
		}
		if starts(p) && !slices.Contains(listed, "./"+p.path()) {
			t.Errorf("%s starts goroutines: add it to RACED in the Makefile", p.path())
		}
	}
}

// starts reports whether a package starts goroutines, outside of its tests.
func starts(p *pkg) (found bool) {
	for _, f := range p.files {
		if f.test {
			continue
		}
		ast.Inspect(parse(f.name, f.src), func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.GoStmt:
				found = true
			case *ast.SelectorExpr: // of a sync.WaitGroup
				found = found || n.Sel.Name == "Go"
			}
			return !found
		})
	}
	return found
}
