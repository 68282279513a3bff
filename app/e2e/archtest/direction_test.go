package archtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// importedOnlyBy lists the upper folders, each with the top-level folders that may import its packages. No row of the
// table can allow more.
var importedOnlyBy = map[string][]string{
	"cmd":      {"cmd"},
	"app":      {"app", "cmd"},
	"sipfront": {"sipfront", "app", "cmd"},
	"webfront": {"webfront", "app", "cmd"},
}

// topFolder returns the first element of a path below the module.
func topFolder(at string) string {
	folder, _, _ := strings.Cut(at, "/")
	return folder
}

// checkDirection reports the imports that run upwards, or from one front to the other. Under internal, the
// imports of tests count too.
func checkDirection(p *pkg, fault func(string, ...any)) {
	imports := p.Imports
	if within(p.path(), "internal") {
		imports = slices.Concat(imports, p.TestImports, p.XTestImports)
	}
	for _, imp := range imports {
		if p.path() == "internal/front/access/gate" && imp == module+"/webfront/admin/admintest" {
			continue // its tests use this pool in memory; the table keeps admintest out of all programs
		}
		at, ok := ours(imp)
		users, restricted := importedOnlyBy[topFolder(at)]
		if ok && restricted && !slices.Contains(users, topFolder(p.path())) {
			fault("imports %s: only %s may import %s", at, strings.Join(users, ", "), topFolder(at))
		}
	}
}

func TestDirectionCanFail(t *testing.T) {
	for _, c := range []struct {
		from, to string
		refused  bool
	}{
		{"cmd/parley", "app", false},
		{"app/internal/node", "webfront/admin", false},
		{"webfront/admin", "internal/past/walls", false},
		{"webfront/admin", "app", true},
		{"internal/version", "app/bench", true},
		{"app", "cmd/packaging", true},
		{"internal/past/walls", "webfront/admin", true},
		{"internal/front/delivery", "sipfront", true},
		{"compliance", "webfront/files", true},
		{"sipfront", "webfront/browser", true},
	} {
		var faults []string
		p := &pkg{ImportPath: module + "/" + c.from, Imports: []string{module + "/" + c.to}}
		checkDirection(p, func(format string, args ...any) { faults = append(faults, fmt.Sprintf(format, args...)) })
		if refused := len(faults) > 0; refused != c.refused {
			t.Errorf("%s imports %s: faults %q, want refused = %t", c.from, c.to, faults, c.refused)
		}
	}
}

func TestDirectionOfTests(t *testing.T) {
	p := &pkg{ImportPath: module + "/internal/version", XTestImports: []string{module + "/webfront/admin"}}
	if faults := strings.Join(check([]*pkg{p}), "\n"); !strings.Contains(faults, "may import webfront") {
		t.Errorf("faults %q, want one about the import of webfront", faults)
	}
}
