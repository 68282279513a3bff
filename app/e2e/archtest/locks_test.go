package archtest

import (
	"go/ast"
	"path"
	"testing"
)

// mayUseSyncMutex has the packages and files whose locks no contained panic can leave behind: they are not part of a
// node, or each panic that passes through them ends it (see package panics).
const mayUseSyncMutex set = testOnly + ` internal/base/panics log log/compaction log/guard raftnode/... projections
	search/index.go app/e2e/... app/internal/bench/... app/internal/cli/... app/internal/ops/... app/internal/heap
	app/internal/importer/...`

func TestLocksNoticePanics(t *testing.T) {
	for _, p := range load(t) {
		for _, f := range p.files {
			name := path.Join(p.path(), f.name)
			if mayUseSyncMutex.has(p.path()) || mayUseSyncMutex.has(name) {
				continue
			}
			for _, fault := range blindLocks(f) {
				t.Errorf("%s: %s", name, fault)
			}
		}
	}
	blind := example(t, "var a sync.RWMutex\nfunc f() { defer a.Unlock(); defer func() { a.Unlock() }() }")
	if faults := blindLocks(blind); len(faults) != 2 {
		t.Errorf("the example has the faults %q", faults)
	}
}

// blindLocks finds locks that would be released, or kept, although a panic has left their data half changed.
func blindLocks(f file) (faults []string) {
	for node := range ast.Preorder(f.tree) {
		switch node := node.(type) {
		case *ast.SelectorExpr:
			if from, _ := node.X.(*ast.Ident); from != nil && from.Name == "sync" &&
				(node.Sel.Name == "Mutex" || node.Sel.Name == "RWMutex") {
				faults = append(faults, "use panics."+node.Sel.Name+" instead of sync."+node.Sel.Name)
			}
		case *ast.DeferStmt:
			if literal, ok := node.Call.Fun.(*ast.FuncLit); ok && unlocksDirectly(literal.Body) {
				faults = append(faults, "write `defer mu.Unlock()`: inside a deferred function it cannot see a panic")
			}
		}
	}
	return faults
}

func unlocksDirectly(body *ast.BlockStmt) bool {
	for node := range ast.Preorder(body) {
		if statement, ok := node.(*ast.ExprStmt); ok {
			if call, ok := statement.X.(*ast.CallExpr); ok {
				if method, ok := call.Fun.(*ast.SelectorExpr); ok && method.Sel.Name == "Unlock" {
					return true
				}
			}
		}
	}
	return false
}
