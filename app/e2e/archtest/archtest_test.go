package archtest

import (
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const module = "parley"

// pkg is the output of go list for a package, with its files.
type pkg struct {
	ImportPath                         string
	Dir                                string
	GoFiles, TestGoFiles, XTestGoFiles []string
	CgoFiles                           []string
	Imports, TestImports, XTestImports []string
	Error                              *struct{ Err string }
	files                              []file
}

// path returns the path below the module.
func (p *pkg) path() string { return strings.TrimPrefix(p.ImportPath, module+"/") }

type file struct {
	name string
	test bool
	src  []byte
}

func load(t *testing.T) []*pkg {
	t.Helper()
	root, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}").Output()
	if err != nil {
		t.Fatalf("go list -m: %v", err)
	}
	list := exec.Command("go", "list", "-e",
		"-json=ImportPath,Dir,GoFiles,CgoFiles,TestGoFiles,XTestGoFiles,Imports,TestImports,XTestImports,Error", "./...")
	list.Dir = strings.TrimSpace(string(root))
	out, err := list.Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	var all []*pkg
	for dec := json.NewDecoder(strings.NewReader(string(out))); ; {
		p := new(pkg)
		if err := dec.Decode(p); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		if p.Error != nil {
			t.Fatalf("%s: %s", p.ImportPath, p.Error.Err)
		}
		for i, names := range [][]string{p.GoFiles, p.CgoFiles, p.TestGoFiles, p.XTestGoFiles} {
			for _, name := range names {
				src, err := os.ReadFile(filepath.Join(p.Dir, name))
				if err != nil {
					t.Fatal(err)
				}
				p.files = append(p.files, file{name: name, test: i >= 2, src: src})
			}
		}
		all = append(all, p)
	}
	if len(all) < 5 {
		t.Fatalf("go list found only %d packages", len(all))
	}
	return all
}

// TestImports checks every package of the module.
func TestImports(t *testing.T) {
	for _, fault := range check(load(t)) {
		t.Error(fault)
	}
}

// A row or a path that matches no package is left over from a move.
func TestTableIsCurrent(t *testing.T) {
	all := load(t)
	patterns := slices.Concat(everybody, slices.Collect(maps.Keys(testOnly)))
	for _, r := range table {
		patterns = append(append(patterns, r.pkg), r.may...)
	}
	for _, pattern := range patterns {
		if pattern != "all" && !slices.ContainsFunc(all, func(p *pkg) bool { return matches(pattern, p.path()) }) {
			t.Errorf("the table names %s, which matches no package", pattern)
		}
	}
}

func check(all []*pkg) (faults []string) {
	byPath := make(map[string]*pkg)
	for _, p := range all {
		byPath[p.path()] = p
	}
	for _, p := range all {
		fault := func(format string, args ...any) { faults = append(faults, p.path()+": "+fmt.Sprintf(format, args...)) }
		checkDirection(p, fault)
		checkSize(p, fault)
		r := rowOf(p.path())
		if r == nil {
			fault("has no row in the import table: say what it may import, and what it must never reach")
			continue
		}
		checkImports(p, r, fault)
		checkReach(p, r, byPath, fault)
		checkFiles(p, r, fault)
	}
	return faults
}

// rowOf returns the row of a package, or else the row with the longest pattern that matches it.
func rowOf(at string) *row {
	var found *row
	for i := range table {
		if table[i].pkg == at {
			return &table[i]
		}
		if matches(table[i].pkg, at) && (found == nil || len(table[i].pkg) > len(found.pkg)) {
			found = &table[i]
		}
	}
	return found
}

// matches compares a path with that of a row, which may end in "/*" or "/...".
func matches(pattern, at string) bool {
	if root, ok := strings.CutSuffix(pattern, "/..."); ok {
		return within(at, root)
	}
	dir, ok := strings.CutSuffix(pattern, "/*")
	return pattern == at || ok && path.Dir(at) == dir
}

// within reports whether an import path is a package or a subpackage of it.
func within(imp, root string) bool { return imp == root || strings.HasPrefix(imp, root+"/") }

func ours(imp string) (string, bool) { return strings.CutPrefix(imp, module+"/") }

func checkImports(p *pkg, r *row, fault func(string, ...any)) {
	for _, imp := range p.Imports {
		if at, ok := ours(imp); ok {
			if !mayImport(r, at) {
				fault("imports %s, which its row does not allow", at)
			}
			if users, ok := testOnly[at]; ok && p.path() != at && testOnly[p.path()] == nil &&
				!slices.ContainsFunc(users, func(u string) bool { return matches(u, p.path()) }) {
				fault("imports %s, which is for tests", at)
			}
			continue
		}
		std := !strings.Contains(strings.Split(imp, "/")[0], ".")
		if std {
			if why, ok := impure[imp]; ok && r.pure && (imp != "sync" || !r.poolsBuffers) {
				fault("is pure and imports %s: %s", imp, why)
			}
			continue
		}
		allowed := slices.ContainsFunc(r.libs, func(lib string) bool { return within(imp, lib) })
		if r.pure && !allowed {
			fault("is pure and imports %s, which its row does not allow", imp)
		}
		for lib, why := range guarded {
			if within(imp, lib) && !allowed {
				fault("imports %s: %s", imp, why)
			}
		}
		for _, b := range r.never {
			if strings.Contains(b.what, ".") && within(imp, b.what) {
				fault("imports %s: %s", imp, b.why)
			}
		}
	}
	for _, imp := range slices.Concat(p.Imports, p.TestImports, p.XTestImports) {
		if imp == "log" {
			fault("imports log of the standard library: we use slog, and our own log needs no alias")
		}
	}
}

// checkReach follows the imports through our packages. It reports the whole path, so that the developer sees which
// import to remove.
func checkReach(p *pkg, r *row, byPath map[string]*pkg, fault func(string, ...any)) {
	seen := map[string]bool{p.path(): true}
	type step struct{ at, way string }
	for queue := []step{{p.path(), p.path()}}; len(queue) > 0; queue = queue[1:] {
		from := byPath[queue[0].at]
		if from == nil {
			continue
		}
		for _, imp := range from.Imports {
			at, ok := ours(imp)
			if !ok || seen[at] {
				continue
			}
			seen[at] = true
			way := queue[0].way + " → " + at
			queue = append(queue, step{at, way})
			for _, b := range r.never {
				if (b.what == "" || within(at, b.what)) && !reachAllowed(r, at) {
					fault("reaches %s: %s", way, b.why)
				}
			}
			if target := rowOf(at); r.pure && (target == nil || !target.pure) {
				fault("is pure and reaches %s, which is not", way)
			}
		}
	}
}

// mayImport reports whether the row allows a direct import of one of our packages.
func mayImport(r *row, at string) bool {
	if at == "internal/rules/chatcmd" && mayImport(r, "projections/chat") { // it has the newer commands of that package
		return true
	}
	allows := func(pattern string) bool { return pattern == "all" || matches(pattern, at) }
	return slices.ContainsFunc(r.may, allows) || slices.Contains(everybody, at)
}

// reachAllowed reports whether the row explicitly allows a package, also one of a banned directory.
func reachAllowed(r *row, at string) bool {
	return slices.Contains(r.may, at) || slices.Contains(everybody, at)
}

func checkFiles(p *pkg, r *row, fault func(string, ...any)) {
	if len(p.CgoFiles) > 0 {
		fault("uses cgo: the programs are built without it")
	}
	for _, f := range p.files {
		checkSyntax(p, r, f, fault)
	}
}

// parse does not fail, because go list has already read the file. An error would show as an empty file, and in the compiler.
func parse(name string, src []byte) *ast.File {
	f, _ := parser.ParseFile(token.NewFileSet(), name, src, parser.ParseComments|parser.SkipObjectResolution)
	return f
}

func checkSyntax(p *pkg, r *row, f file, fault func(string, ...any)) {
	if f.test {
		return
	}
	tree := parse(f.name, f.src)
	names := make(map[string]string) // local name of an import to its path
	for _, imp := range tree.Imports {
		at, _ := strconv.Unquote(imp.Path.Value)
		name := path.Base(at)
		if imp.Name != nil {
			name = imp.Name.Name
		}
		names[name] = at
	}
	ast.Inspect(tree, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			x, ok := n.X.(*ast.Ident)
			if !ok {
				break
			}
			what := names[x.Name] + "." + n.Sel.Name
			if why, ok := impureCalls[what]; ok && r.pure {
				fault("%s is pure and uses %s: %s", f.name, what, why)
			}
			if r.poolsBuffers && names[x.Name] == "sync" && what != "sync.Pool" {
				fault("%s is pure and uses %s: %s", f.name, what, impure["sync"])
			}
			if strings.HasPrefix(what, "fmt.Print") && !within(p.path(), "cmd") {
				fault("%s uses %s: return the text, log it, or write it to a writer of the caller", f.name, what)
			}
		case *ast.CallExpr:
			if x, ok := n.Fun.(*ast.Ident); ok && (x.Name == "println" || x.Name == "print") {
				fault("%s uses %s", f.name, x.Name)
			}
		case *ast.GoStmt:
			if r.pure {
				fault("%s is pure and starts a goroutine", f.name)
			}
		}
		return true
	})
}

// Every check can fail, and then names the package and the reason.
func TestChecks(t *testing.T) {
	at := func(name, src string, imports ...string) *pkg {
		return &pkg{ImportPath: module + "/" + name, Imports: imports, files: []file{{name: "x.go", src: []byte("package x\n" + src)}}}
	}
	mod := func(p string) string { return module + "/" + p }
	for name, c := range map[string]struct {
		pkgs []*pkg
		want string // empty: no fault
	}{
		"fine":            {[]*pkg{at("log", "", mod("log/event"), pebble+"/vfs"), at("log/event", "", protobuf+"/encoding/protowire")}, ""},
		"no row":          {[]*pkg{at("extras", "")}, "extras: has no row"},
		"not allowed":     {[]*pkg{at("search", "", mod("projections/history"))}, "search: imports projections/history"},
		"adapters":        {[]*pkg{at("compliance/eml", "", mod("compliance/lyncxml"))}, "compliance/eml: imports compliance/lyncxml"},
		"an adapter":      {[]*pkg{at("compliance/eml", "", mod("compliance"))}, ""},
		"adapter, pebble": {[]*pkg{at("compliance/eml", "", pebble)}, "its output is a pure function"},
		"guarded":         {[]*pkg{at("webfront/admin", "", sipgo+"/sip")}, "SIP stays in the front"},
		"raft-wal":        {[]*pkg{at("search", "", "github.com/hashicorp/raft-wal")}, ""},
		"far away": {[]*pkg{at("raftnode", "", mod("log")), at("log", "", mod("log/event")), at("log/event", "", mod("projections/chat")),
			at("projections/chat", "")}, "raftnode: reaches raftnode → log → log/event → projections/chat: it must not know"},
		"backwards":        {[]*pkg{at("log/event", "", mod("log"))}, "the vocabulary is below everything"},
		"sim in a program": {[]*pkg{at("cmd/parley", "", mod("raftnode/sim"))}, "raftnode/sim, which is for tests"},
		"siptest":          {[]*pkg{at("app/internal/bench", "", mod("sipfront/siptest"))}, ""},
		"pure library":     {[]*pkg{at("projections/chat", "", "github.com/google/uuid")}, "is pure and imports github.com/google/uuid"},
		"pure os":          {[]*pkg{at("projections/chat", "", "os")}, "is pure and imports os"},
		"pure reach":       {[]*pkg{at("sipfront/xccos", "", mod("projections/chat")), at("projections/chat", "", mod("log"))}, "is pure and reaches"},
		"clock":            {[]*pkg{at("projections/chat", "import \"time\"\nvar t = time.Now()")}, "uses time.Now: time enters once"},
		"clock by alias":   {[]*pkg{at("log/event", "import clock \"time\"\nvar t = clock.Now()")}, "uses time.Now"},
		"pure lock":        {[]*pkg{at("log/wire", "import \"sync\"\nvar m sync.Mutex", "sync")}, "uses sync.Mutex"},
		"not the clock":    {[]*pkg{at("log/event", "import \"time\"\nvar t = time.Unix(0, 0)")}, ""},
		"goroutine":        {[]*pkg{at("log/event", "func f() { go f() }")}, "starts a goroutine"},
		"std log":          {[]*pkg{at("search", "", "log")}, "we use slog"},
		"print":            {[]*pkg{at("search", "import \"fmt\"\nfunc f() { fmt.Println() }")}, "uses fmt.Println"},
		"print in cmd":     {[]*pkg{at("cmd/parley", "import \"fmt\"\nfunc f() { fmt.Println() }")}, ""},
		"sprint":           {[]*pkg{at("search", "import \"fmt\"\nvar s = fmt.Sprint()")}, ""},
		"println":          {[]*pkg{at("search", "func f() { println() }")}, "uses println"},
	} {
		t.Run(name, func(t *testing.T) {
			got := strings.Join(check(c.pkgs), "\n")
			if c.want == "" && got != "" || !strings.Contains(got, c.want) {
				t.Errorf("faults %q, want %q", got, c.want)
			}
		})
	}
}
