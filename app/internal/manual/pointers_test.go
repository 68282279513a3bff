package manual

import (
	"io/fs"
	"os"
	"os/exec"
	"path"
	"regexp"
	"strings"
	"testing"

	"parley"
)

var (
	pointer    = regexp.MustCompile("(?:['`]parley manual |[\"( ]/help/)([a-z][a-z0-9/-]*)(?:#([a-z0-9_-]+))?")
	sourceFile = regexp.MustCompile(`docs/[\w/-]+\.md|CHANGELOG\.md`)
	comment    = regexp.MustCompile(`(^|\s)(//|/\*|\* ).*`)
)

// productFiles calls visit for the files whose texts reach users.
func productFiles(t *testing.T, visit func(name, text string)) {
	t.Helper()
	root := os.DirFS("../../..")
	isProduct := regexp.MustCompile(`\.(go|js|yaml|md)$`)
	isSkipped := regexp.MustCompile(`^(\..+|bin|dist|tmp|testdata|testutil|node_modules)$`)
	err := fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && isSkipped.MatchString(entry.Name()) {
			return fs.SkipDir
		}
		if err != nil || !isProduct.MatchString(name) || strings.HasSuffix(name, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(root, name)
		visit(name, string(text))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// Messages, help texts and the links of the console lead to a page and a section. They name no file of the source,
// which an installed program does not have.
func TestPointers(t *testing.T) {
	found := 0
	productFiles(t, func(name, text string) {
		isCode := (path.Ext(name) == ".go" || path.Ext(name) == ".js") && path.Dir(name) != "app/internal/manual"
		for line := range strings.Lines(text) {
			if isCode && strings.Contains(line, ".md") {
				file := sourceFile.FindString(comment.ReplaceAllString(line, ""))
				if file != "" && name != "manual.go" {
					t.Errorf("%s names %s; write 'parley manual %s#SECTION'", name, file, nameOf(file))
				}
			}
			if !strings.Contains(line, "parley manual ") && !strings.Contains(line, "/help/") {
				continue
			}
			for _, match := range pointer.FindAllStringSubmatch(line, -1) {
				found++
				if page := pageNamed(match[1]); page == nil {
					t.Errorf("%s: the manual has no page %s", name, match[1])
				} else if _, ok := page.Markdown(match[2]); !ok {
					t.Errorf("%s: the page %s has no section %s", name, match[1], match[2])
				}
			}
		}
	})
	if found < 25 {
		t.Errorf("found only %d pointers", found)
	}
}

// The packages install the files that the program embeds.
func TestInstalledFiles(t *testing.T) {
	dir := t.TempDir()
	install := exec.CommandContext(t.Context(), "cmd/packaging/manual.sh", dir)
	install.Dir = "../../.."
	if out, err := install.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	err := fs.WalkDir(parley.Manual, ".", func(name string, _ fs.DirEntry, err error) error {
		if err == nil {
			_, err = fs.Stat(os.DirFS(dir), name)
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}
