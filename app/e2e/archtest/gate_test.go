package archtest

import (
	"fmt"
	"go/ast"
	"path"
	"slices"
	"strings"
	"testing"
)

// fronts are the packages that serve users, with their subpackages. What administrators get is guarded by the table of routes.
const fronts set = "sipfront/... webfront/browser/..."

// sources are the names by which a front could get stored content, or send it, without internal/front/access/gate.
// Each has the functions that may use it.
var sources = map[string][]string{
	"History":           nil,
	"history.History":   nil,
	"http.ServeContent": nil,
	"http.ServeFile":    nil,
	"Files.Checked":     nil,
	"Files.Open":        {"webfront/browser.download"}, // for Gate.Download
}

func aroundTheGate(p *pkg) (faults []string) {
	if testOnly.has(p.path()) || !fronts.has(p.path()) {
		return nil
	}
	for _, f := range p.files {
		imported := f.imports()
		for _, decl := range f.tree.Decls {
			user := p.path()
			if fn, ok := decl.(*ast.FuncDecl); ok {
				user += "." + fn.Name.Name
			}
			ast.Inspect(decl, func(n ast.Node) bool {
				s, ok := n.(*ast.SelectorExpr)
				if !ok {
					return true
				}
				names := []string{s.Sel.Name}
				switch x := s.X.(type) {
				case *ast.Ident:
					if pkg, ok := imported[x.Name]; ok {
						names = []string{path.Base(pkg) + "." + s.Sel.Name}
					}
				case *ast.SelectorExpr:
					names = append(names, x.Sel.Name+"."+s.Sel.Name)
				}
				for _, name := range names {
					if may, ok := sources[name]; ok && !slices.Contains(may, user) {
						faults = append(faults, fmt.Sprintf(
							"%s uses %s: content comes from internal/front/access/gate, which records the read first",
							user, name))
					}
				}
				return true
			})
		}
	}
	return faults
}

func TestContentPassesTheGate(t *testing.T) {
	for _, p := range load(t) {
		for _, fault := range aroundTheGate(p) {
			t.Error(fault)
		}
	}
	for src, want := range map[string]string{
		"func peek() { d.Pool.History(ctx, room, 1, 2) }":          "peek uses History",
		"var read = pool.History":                                  "uses History",
		"func show() { c.cfg.Files.Open(ctx, f) }":                 "show uses Files.Open",
		"import web \"net/http\"\nfunc f() { web.ServeContent() }": "f uses http.ServeContent",
		"func download() { c.cfg.Files.Open(ctx, f) }":             "",
	} {
		p := &pkg{ImportPath: module + "/webfront/browser", files: []file{example(t, src)}}
		if got := strings.Join(aroundTheGate(p), "\n"); (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("%s: faults %q, want %q", src, got, want)
		}
	}
}
