package views

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// A projection that is not in the table would never run.
func TestEveryProjectionIsInTheTable(t *testing.T) {
	var entered []string
	for _, r := range newTable(nil).rows {
		of := reflect.TypeOf(r.projection).Elem()
		entered = append(entered, of.PkgPath()+"."+of.Name())
	}
	written := projectionsInSource(t, "../../../..")
	for _, name := range written {
		if !slices.Contains(entered, name) {
			t.Errorf("%s is a projection: give it a line in newTable", name)
		}
	}
	if len(written) < len(entered) {
		t.Errorf("the search of the source found only %v, and the table has %v", written, entered)
	}
}

// projectionsInSource returns the types outside of tests that have the method Apply of projections.Projection.
func projectionsInSource(t *testing.T, root string) (out []string) {
	err := filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
		if err == nil && name != root && d.IsDir() && (d.Name() == "testdata" || d.Name() == "node_modules" || d.Name()[0] == '.') {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return err
		}
		f, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for _, decl := range f.Decls {
			m, ok := decl.(*ast.FuncDecl)
			if !ok || m.Recv == nil || m.Name.Name != "Apply" || len(m.Type.Params.List) != 2 {
				continue
			}
			if in := m.Type.Params.List; strings.HasSuffix(types.ExprString(in[0].Type), "Writer") && strings.HasSuffix(types.ExprString(in[1].Type), "Envelope") {
				dir := strings.TrimPrefix(filepath.ToSlash(filepath.Dir(name)), root)
				out = append(out, path.Join("parley", dir)+"."+strings.TrimPrefix(types.ExprString(m.Recv.List[0].Type), "*"))
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}
