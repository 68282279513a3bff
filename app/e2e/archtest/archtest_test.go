package archtest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

//suite:core any change of the source or the manual can break it

const module = "parley"

const parseMode = parser.ParseComments | parser.SkipObjectResolution

// pkg is the output of go list for a package, with its parsed files.
type pkg struct {
	ImportPath, Dir                    string
	GoFiles, CgoFiles                  []string
	Imports, TestImports, XTestImports []string
	files                              []file // without tests
}

// path returns the path below the module.
func (p *pkg) path() string { return strings.TrimPrefix(p.ImportPath, module+"/") }

type file struct {
	name string
	tree *ast.File
}

// imports maps the local name of each import of the file to its path.
func (f file) imports() map[string]string {
	paths := map[string]string{}
	for _, imp := range f.tree.Imports {
		at := strings.Trim(imp.Path.Value, `"`)
		name := path.Base(at)
		if imp.Name != nil {
			name = imp.Name.Name
		}
		paths[name] = at
	}
	return paths
}

// load returns the packages of the module. All tests share them, so none may change them.
func load(t *testing.T) []*pkg {
	t.Helper()
	all, err := loadOnce()
	if err != nil || len(all) == 0 {
		t.Fatalf("%d packages found: %v", len(all), err)
	}
	return all
}

var loadOnce = sync.OnceValues(func() (all []*pkg, err error) {
	list := exec.Command("go", "list", "-json=ImportPath,Dir,GoFiles,CgoFiles,Imports,TestImports,XTestImports",
		"./...")
	list.Dir = "../../.."
	list.Env = append(list.Environ(), "CGO_ENABLED=1") // or go list ignores the files that use cgo
	var stderr bytes.Buffer
	list.Stderr = &stderr
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w: %s", err, &stderr)
	}
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		p := new(pkg)
		if err := decoder.Decode(p); err != nil {
			return nil, err
		}
		for _, name := range p.GoFiles {
			source := filepath.Join(p.Dir, name)
			tree, err := parser.ParseFile(token.NewFileSet(), source, nil, parseMode)
			if err != nil {
				return nil, err
			}
			p.files = append(p.files, file{name, tree})
		}
		all = append(all, p)
	}
	return all, nil
})

// example returns a file with the given declarations.
func example(t *testing.T, declarations string) file {
	t.Helper()
	tree, err := parser.ParseFile(token.NewFileSet(), "x.go", "package x\n"+declarations, parseMode)
	if err != nil {
		t.Fatal(err)
	}
	return file{"x.go", tree}
}

// within reports whether an import path is a package or a subpackage of it.
func within(imp, root string) bool { return imp == root || strings.HasPrefix(imp, root+"/") }

// ours returns the path below the module, and whether the import is of one of our packages.
func ours(imp string) (string, bool) { return strings.TrimPrefix(imp, module+"/"), within(imp, module) }
