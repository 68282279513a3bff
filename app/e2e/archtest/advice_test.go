package archtest

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
)

var (
	// destroys finds advice to wipe a data directory. No node can know that another one has everything that it has.
	destroys = regexp.MustCompile(`(?i)(^|[,.:*] |and |then )(empty|wipe|clear|delete|remove|replace) ` +
		`(the|its|their|this) (data director|disk|data of|directory instead)` +
		`|rm -r\S* /var/lib/parley(/\*|/log|/raft|\s)`)
	// startsEmpty finds advice to start a node without its data, and keeps finds what must go with that.
	startsEmpty = regexp.MustCompile(`(?i)\bstart [^.]*with (an |a new, )?empty (one|director|data director)`)
	keeps       = regexp.MustCompile(`(?i)\bkeep|\bmove\b`)
	// joint is where a string literal continues on the next line.
	joint = regexp.MustCompile(`" ?\+\n\s*"`)
)

// No message and no page tells an operator to destroy a disk that may have the only copy of accepted messages.
func TestAdviceKeepsDisks(t *testing.T) {
	root := os.DirFS("../../..")
	hasAdvice := regexp.MustCompile(`^(docs/.*\.md|README\.md|cmd/packaging/[^/]*|.*\.go)$`)
	found := 0
	err := fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !hasAdvice.MatchString(name) || strings.HasSuffix(name, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(root, name)
		for line := range strings.Lines(joint.ReplaceAllString(string(text), "")) {
			if strings.HasPrefix(strings.TrimSpace(line), "//") || !mentionsDisk(line) {
				continue
			}
			fresh := startsEmpty.MatchString(line)
			if fresh {
				found++
			}
			if destroys.MatchString(line) || fresh && !keeps.MatchString(line) {
				t.Errorf("%s: say that the old data directory is moved away and kept: %s", name, line)
			}
		}
		return err
	})
	if err != nil || found == 0 {
		t.Fatalf("%d pieces of advice found: %v", found, err)
	}
}

// mentionsDisk spares most lines the slow patterns.
func mentionsDisk(line string) bool {
	for _, word := range []string{"mpty", "director", "disk", "data of", "/var/lib"} {
		if strings.Contains(line, word) {
			return true
		}
	}
	return false
}
