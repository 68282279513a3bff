package archtest

import (
	"go/ast"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// readers are the packages and files that read what any release has stored, or write it again byte for byte.
const readers set = `log/... projections/chat/internal/state/... projections/chat/internal/approvalnotes/pool.go
	projections/mentions/mentions.go projections/snapshots/snapshots.go
	internal/past/recipients/importgaps.go webfront/internal/desk/acknowledged.go app/internal/node/people.go
	app/internal/backup/file.go app/internal/backup/shared.go
	compliance/proof/... compliance/compliance.go compliance/eml/addressed.go
	projections/chat/feeds/feeds.go projections/chat/internal/rules/pool/feeds.go`

// olderFormat matches the name or number of a format before the newest. Code that needs the one before the newest says
// event.PreviousFormat.
var olderFormat = regexp.MustCompile(`(Format|Knows|Version|Before)0[1-7]$|^"v0\.[1-7]"$`)

// olderFormatIn returns a name or number of an older format that a file has, or "".
func olderFormatIn(f file) (found string) {
	for node := range ast.Preorder(f.tree) {
		switch node := node.(type) {
		case *ast.Ident:
			found = node.Name
		case *ast.BasicLit:
			found = node.Value
		}
		if olderFormat.MatchString(found) {
			return found
		}
	}
	return ""
}

// A release decides in its own format and the one before, so the code that serves a pool needs no other.
func TestOnlyReadersNameOlderFormats(t *testing.T) {
	var naming []string
	for _, p := range load(t) {
		for _, f := range p.files {
			name, found := path.Join(p.path(), f.name), olderFormatIn(f)
			if found == "" || testOnly.has(p.path()) {
				continue
			}
			naming = append(naming, name)
			if !readers.has(name) {
				t.Errorf("%s names %s: only the readers of stored data may", name, found)
			}
		}
	}
	for pattern := range strings.FieldsSeq(string(readers)) {
		if !slices.ContainsFunc(naming, set(pattern).has) {
			t.Errorf("%s names no older format: take it out of readers", pattern)
		}
	}
}

func TestOlderFormatIn(t *testing.T) {
	for body, want := range map[string]string{
		`return s.Uses(event.Format07)`:       "Format07",
		`return event.Knows(version, "v0.4")`: `"v0.4"`,
		`return s.Uses(event.Format08)`:       "",
		`return s.Uses(event.PreviousFormat)`: "",
	} {
		if got := olderFormatIn(example(t, "func f() bool { "+body+" }")); got != want {
			t.Errorf("%s: found %q, want %q", body, got, want)
		}
	}
}
