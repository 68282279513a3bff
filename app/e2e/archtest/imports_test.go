package archtest

import (
	"fmt"
	"go/ast"
	"path"
	"slices"
	"strings"
	"testing"
)

func (s set) has(at string) (found bool) {
	for pattern := range strings.FieldsSeq(string(s)) {
		pattern, excludes := strings.CutPrefix(pattern, "-")
		if matches(pattern, at) {
			found = !excludes
		}
	}
	return found
}

// without returns the patterns that take s out of the set that they are appended to. s must exclude nothing itself.
func without(s set) set {
	return set(" -" + strings.Join(strings.Fields(string(s)), " -"))
}

func matches(pattern, at string) bool {
	root, withSubpackages := strings.CutSuffix(pattern, "/...")
	if !strings.Contains(root, "*") {
		return root == "..." || root == at || withSubpackages && within(at, root)
	}
	matched, err := path.Match(root, at)
	if err != nil {
		panic(err)
	}
	return matched || withSubpackages && strings.Contains(at, "/") && matches(pattern, path.Dir(at))
}

func TestImports(t *testing.T) {
	for _, fault := range check(load(t)) {
		t.Error(fault)
	}
}

// After a move, a rule with the old path would no longer check anything.
func TestTableIsCurrent(t *testing.T) {
	sets := []set{pure, poolsBuffers, actsAsUser}
	for _, table := range []map[set]set{groups, exceptions} {
		for who, what := range table {
			sets = append(sets, who, what)
		}
	}
	for _, r := range bans {
		sets = append(sets, r.who, r.what)
	}
	for _, r := range guarded {
		sets = append(sets, r.who)
	}
	for _, s := range sets {
		for pattern := range strings.FieldsSeq(string(s)) {
			pattern = strings.TrimPrefix(pattern, "-")
			if !slices.ContainsFunc(load(t), func(p *pkg) bool { return matches(pattern, p.path()) }) {
				t.Errorf("table_test.go names %s, which matches no package", pattern)
			}
		}
	}
}

type faultFunc func(format string, args ...any)

func check(all []*pkg) (faults []string) {
	imports := map[string][]string{}
	for _, p := range all {
		imports[p.path()] = p.Imports
	}
	for _, p := range all {
		fault := func(format string, args ...any) {
			faults = append(faults, p.path()+": "+fmt.Sprintf(format, args...))
		}
		checkGroup(p, fault)
		checkGuarded(p, fault)
		checkTestImports(p, fault)
		checkBans(p, imports, fault)
		checkSource(p, fault)
		if pure.has(p.path()) {
			checkPureImports(p, fault)
			checkPureSource(p, fault)
		}
	}
	return faults
}

func checkGroup(p *pkg, fault faultFunc) {
	var allowed set
	for group, may := range groups {
		if group.has(p.path()) {
			allowed = may + " " + group
		}
	}
	if allowed == "" {
		fault("is in no group: move it into one, or add its group to table_test.go")
		return
	}
	for who, may := range exceptions {
		if who.has(p.path()) {
			allowed += " " + may
		}
	}
	for _, imp := range p.Imports {
		if at, ok := ours(imp); ok && !allowed.has(at) {
			fault("imports %s, which its group must not import", at)
		}
	}
}

func checkGuarded(p *pkg, fault faultFunc) {
	for _, r := range guarded {
		if r.who.has(p.path()) {
			continue
		}
		for _, imp := range p.Imports {
			if at, _ := ours(imp); r.what.has(at) {
				fault("imports %s: %s", at, r.why)
			}
		}
	}
}

// checkTestImports has the rules that apply to tests too.
func checkTestImports(p *pkg, fault faultFunc) {
	const aboveInternal set = "cmd/... app/... sipfront/... webfront/... -webfront/admin/admintest"
	for _, imp := range slices.Concat(p.Imports, p.TestImports, p.XTestImports) {
		if imp == "log" {
			fault("imports log of the standard library: we use slog, and our own log needs no alias")
		}
		if at, ok := ours(imp); ok && within(p.path(), "internal") && aboveInternal.has(at) {
			fault("imports %s: not even tests of internal may know the fronts or the application", at)
		}
	}
}

// checkBans follows the imports through our packages. It reports the whole chain, which shows the import to remove.
func checkBans(p *pkg, imports map[string][]string, fault faultFunc) {
	applying := slices.DeleteFunc(slices.Clone(bans), func(r rule) bool { return !r.who.has(p.path()) })
	chains := map[string]string{p.path(): p.path()}
	for queue := []string{p.path()}; len(queue) > 0; queue = queue[1:] {
		for _, imp := range imports[queue[0]] {
			at, ok := ours(imp)
			if !ok || chains[at] != "" {
				continue
			}
			chains[at] = chains[queue[0]] + " → " + at
			queue = append(queue, at)
			for _, r := range applying {
				if r.what.has(at) {
					fault("reaches %s: %s", chains[at], r.why)
				}
			}
		}
	}
}

func checkPureImports(p *pkg, fault faultFunc) {
	for _, imp := range p.Imports {
		at, isOurs := ours(imp)
		switch {
		case isOurs || strings.Contains(imp, "."):
			if !pure.has(at) && !pureLibraries.has(at) {
				fault("is pure and imports %s, which is not", at)
			}
		case imp == "sync" && poolsBuffers.has(p.path()):
		case whyImpure(imp) != "":
			fault("is pure and imports %s: %s", imp, whyImpure(imp))
		}
	}
}

// whyImpure returns why a pure package must not use a package or function of the standard library, or "".
func whyImpure(name string) string {
	for names, why := range impure {
		if names.has(name) {
			return why
		}
	}
	return ""
}

// inspect visits the nodes of a file. For a name of another package, imported is set, as in "time.Now".
func (f file) inspect(visit func(n ast.Node, imported string)) {
	paths := f.imports()
	for n := range ast.Preorder(f.tree) {
		imported := ""
		if s, ok := n.(*ast.SelectorExpr); ok && paths[nameOf(s.X)] != "" {
			imported = paths[nameOf(s.X)] + "." + s.Sel.Name
		}
		visit(n, imported)
	}
}

func checkPureSource(p *pkg, fault faultFunc) {
	for _, f := range p.files {
		f.inspect(func(n ast.Node, imported string) {
			if _, ok := n.(*ast.GoStmt); ok {
				fault("%s is pure and starts a goroutine", f.name)
			}
			if imported != "" && whyImpure(imported) != "" {
				fault("%s is pure and uses %s: %s", f.name, imported, whyImpure(imported))
			}
		})
	}
}

func checkSource(p *pkg, fault faultFunc) {
	if len(p.CgoFiles) > 0 {
		fault("uses cgo: the programs are built without it")
	}
	for _, f := range p.files {
		f.inspect(func(n ast.Node, imported string) {
			if strings.HasPrefix(imported, "fmt.Print") && !within(p.path(), "cmd") {
				fault("%s uses %s: return the text, log it, or write it to a writer of the caller", f.name, imported)
			}
			if call, ok := n.(*ast.CallExpr); ok && (nameOf(call.Fun) == "println" || nameOf(call.Fun) == "print") {
				fault("%s uses %s", f.name, nameOf(call.Fun))
			}
		})
	}
}

// wantFault expects a fault that contains want, or none if want is empty.
func wantFault(t *testing.T, want string, packages ...*pkg) {
	t.Helper()
	got := strings.Join(check(packages), "\n")
	if want == "" && got != "" || !strings.Contains(got, want) {
		t.Errorf("%s, importing %s: faults %q, want %q", packages[0].path(), packages[0].Imports, got, want)
	}
}

func TestImportChecksCanFail(t *testing.T) {
	const wrongGroup = "which its group must not import"
	for _, c := range []struct{ chain, want string }{ // each package of a chain imports the next
		{"./internal/views/new ./projections ./log github.com/cockroachdb/pebble/v2/vfs", ""},
		{"./cmd/parley ./app ./app/internal/node ./webfront/admin ./internal/past/new", ""},
		{"./new fmt", "new: is in no group"},
		{"./internal/new fmt", "internal/new: is in no group"},
		{"./internal/views/new ./internal/past/new", wrongGroup},
		{"./search ./raftnode", wrongGroup},
		{"./raftnode ./projections/chat", wrongGroup},
		{"./raftnode/submit ./projections/chat", ""},
		{"./sipfront ./webfront/browser", wrongGroup},
		{"./internal/front/new ./sipfront", wrongGroup},
		{"./webfront/admin ./app", wrongGroup},
		{"./app ./cmd/packaging", wrongGroup},

		{"./compliance/new ./compliance/render ./compliance", ""},
		{"./compliance/new ./compliance/eml", "what archive formats share"},
		{"./cmd/parley-verify ./compliance/proof ./log", "reaches cmd/parley-verify → compliance/proof → log"},
		{"./compliance/proof/new ./compliance/render", independent},
		{"./app/internal/importer/slackcount ./app/internal/importer/slack", independent},
		{"./app/internal/new ./app/internal/node", "only the programs assemble nodes"},

		{"./compliance/eml github.com/cockroachdb/pebble/v2", "the row layouts"},
		{"./raftnode/sequencer github.com/hashicorp/raft", "only raftnode orders events"},
		{"./search github.com/hashicorp/raft-boltdb/v2", "only raftnode orders events"},
		{"./internal/storage/s3 " + awsSDK + "/config", "nobody has configured"},
		{"./compliance/proof/internal/page html/template", "the same bytes"},
		{"./app/internal/cli ./webfront/admin", "clients of the admin API"},
		{"./app ./raftnode/sim", "it is for tests"},
		{"./log ./log/newtest", "it is for tests"},
		{"./sipfront ./sipfront/siptest", "it is for tests"},
		{"./app/internal/bench ./sipfront/siptest", ""},
		{"./search log", "we use slog"},

		{"./projections/chat/new github.com/google/uuid", "is pure and imports github.com/google/uuid"},
		{"./projections/chat os", "is pure and imports os"},
		{"./projections/chat sync", "is pure and imports sync"},
		{"./projections/chat ./log", "is pure and imports log"},
	} {
		paths := strings.Fields(strings.ReplaceAll(c.chain, "./", module+"/"))
		var packages []*pkg
		for i, imported := range paths[1:] {
			packages = append(packages, &pkg{ImportPath: paths[i], Imports: []string{imported}})
		}
		wantFault(t, c.want, packages...)
	}
	wantFault(t, "not even tests", &pkg{ImportPath: "internal/version", XTestImports: []string{module + "/sipfront"}})
}

func TestSourceChecksCanFail(t *testing.T) {
	for _, c := range []struct{ at, source, want string }{
		{"projections/chat", `import "time"; var t = time.Now()`, "uses time.Now: time enters once"},
		{"log/event", `import clock "time"; var t = clock.Now()`, "uses time.Now"},
		{"log/event", `import "time"; var t = time.Unix(0, 0)`, ""},
		{"log/wire", `import "sync"; var m sync.Mutex`, "uses sync.Mutex"},
		{"log/event", `func f() { go f() }`, "starts a goroutine"},
		{"search", `import "fmt"; func f() { fmt.Println() }`, "uses fmt.Println"},
		{"cmd/parley", `import "fmt"; func f() { fmt.Println() }`, ""},
		{"search", `import "fmt"; var s = fmt.Sprint()`, ""},
		{"search", `func f() { println() }`, "uses println"},
	} {
		wantFault(t, c.want, &pkg{ImportPath: c.at, files: []file{example(t, c.source)}})
	}
	wantFault(t, "uses cgo", &pkg{ImportPath: "search", CgoFiles: []string{"x.go"}})
}
