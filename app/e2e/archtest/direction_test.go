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

// checkDirection reports the imports that run upwards, or from one front to the other.
func checkDirection(p *pkg, fault func(string, ...any)) {
	for _, imp := range p.Imports {
		at, ok := ours(imp)
		users, restricted := importedOnlyBy[topFolder(at)]
		if r := rowOf(p.path()); r != nil && slices.Contains(r.may, at) {
			continue
		}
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
		{"webfront/admin", "internal/walls", false},
		{"webfront/admin", "app", true},
		{"internal/version", "app/bench", true},
		{"app", "cmd/packaging", true},
		{"internal/walls", "webfront/admin", true},
		{"internal/delivery", "sipfront", true},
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
