// Package planted puts bugs into the source from which a test builds a program, to show that another test notices them.
// The files on disk stay as they are, and the product has no switch for the bugs.
package planted

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Variable is the environment variable with the name of the bug that is switched on.
const Variable = "PLANTED"

// A Bug replaces a piece of the source. In Becomes, BUG stands for whether the bug is switched on.
type Bug struct {
	Name        string
	File        string // relative to the module
	Is, Becomes string
}

var packageClause = regexp.MustCompile(`(?m)^package \w+`)

// Sources returns the files that the bugs change or add, by their paths in the module. It ends the test if the source
// has lost the place of a bug.
func Sources(t testing.TB, bugs []Bug) map[string]string {
	t.Helper()
	root, files := moduleRoot(t), map[string]string{}
	for _, bug := range bugs {
		if files[bug.File] == "" {
			source, err := os.ReadFile(filepath.Join(root, bug.File))
			if err != nil {
				t.Fatal(err)
			}
			files[bug.File] = string(source)
		}
		source := files[bug.File]
		if n := strings.Count(source, bug.Is); n != 1 {
			t.Fatalf("%s: %s has %d times what it changes: %q", bug.Name, bug.File, n, bug.Is)
		}
		switched := strings.ReplaceAll(bug.Becomes, "BUG", fmt.Sprintf("(planted == %q)", bug.Name))
		files[bug.File] = strings.Replace(source, bug.Is, switched, 1)
		files[filepath.Join(filepath.Dir(bug.File), "planted.go")] = fmt.Sprintf(
			"%s\n\nimport \"os\"\n\nvar planted = os.Getenv(%q)\n", packageClause.FindString(source), Variable)
	}
	return files
}

// Overlay returns the flag that makes go build take these files, by their paths in the module.
func Overlay(t testing.TB, files map[string]string) (flag string) {
	t.Helper()
	root, dir, replaced := moduleRoot(t), t.TempDir(), map[string]string{}
	write := func(name string, content []byte) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	for file, source := range files {
		replaced[filepath.Join(root, file)] = write(fmt.Sprint(len(replaced), ".go"), []byte(source))
	}
	list, err := json.Marshal(map[string]any{"Replace": replaced})
	if err != nil {
		t.Fatal(err)
	}
	return "-overlay=" + write("overlay.json", list)
}

func moduleRoot(t testing.TB) string {
	t.Helper()
	root, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	return strings.TrimSpace(string(root))
}
