package node

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"testing"
)

// The table in the manual has a row for each health check, and no other. The names are read from the source, because
// a running node has only the checks that its configuration needs.
func TestManualListsAllChecks(t *testing.T) {
	names := func(file, section, pattern string) []string {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		found := map[string]bool{}
		for _, match := range regexp.MustCompile(pattern).FindAllSubmatch(regexp.MustCompile(section).Find(text), -1) {
			found[string(match[1])] = true
		}
		return slices.Sorted(maps.Keys(found))
	}
	code := names("checks.go", `(?s)func \(n \*Node\) checks\(.*?\n}\n`, `\bName: +"([a-z-]+)"`)
	manual := names("../../../docs/operate/monitoring.md", `(?s)\| Check \| Warns .*?\n\n`,
		"(?m)^\\| `([a-z-]+)(?:NAME)?` ")
	if len(code) == 0 || !slices.Equal(code, manual) {
		t.Errorf("checks.go has\n%v\nand docs/operate/monitoring.md has\n%v", code, manual)
	}
}
