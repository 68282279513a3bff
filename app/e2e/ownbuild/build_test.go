package ownbuild

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"parley/internal/testutil/binaries"
)

const checkout = "../../.."

var (
	requireBlock = regexp.MustCompile(`(?ms)^require \(.*?^\)\n`)
	goSettings   = regexp.MustCompile(`(?m)^(go|godebug) .*$`)
)

func readFile(t *testing.T, elements ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(elements...))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// fileOfManual returns the block of code that follows the name of a file in docs/develop/extend.md.
func fileOfManual(t *testing.T, name string) string {
	t.Helper()
	block := regexp.MustCompile("(?s)\n`" + regexp.QuoteMeta(name) + "`:\n\n```\\w*\n(.*?)```")
	found := block.FindStringSubmatch(readFile(t, checkout, "docs/develop/extend.md"))
	if found == nil {
		t.Fatalf("docs/develop/extend.md does not show the file %s", name)
	}
	return found[1]
}

// The settings of Go in our go.mod have no effect in a firm's module, so the example must repeat them.
func TestExampleHasOurGoSettings(t *testing.T) {
	example := fileOfManual(t, "go.mod")
	for _, setting := range goSettings.FindAllString(readFile(t, checkout, "go.mod"), -1) {
		if !strings.Contains(example, setting+"\n") {
			t.Errorf("the go.mod in docs/develop/extend.md lacks %q", setting)
		}
	}
}

// A build of cmd/parley from another module or a workspace ignores the settings of our go.mod.
func TestProgramHasOurGoSettings(t *testing.T) {
	program := readFile(t, checkout, "cmd/parley/main.go")
	for line := range strings.Lines(readFile(t, checkout, "go.mod")) {
		if setting, ok := strings.CutPrefix(line, "godebug "); ok && !strings.Contains(program, "//go:debug "+setting) {
			t.Errorf("cmd/parley/main.go lacks //go:debug %s", setting)
		}
	}
}

// buildExample builds the example of the manual without a network. It returns a directory with the firm's program
// "chat", and with our programs "parley" and "parley-verify".
func buildExample(t *testing.T) string {
	t.Helper()
	source, err := filepath.Abs(checkout)
	if err != nil {
		t.Fatal(err)
	}
	module, programs := t.TempDir(), t.TempDir()
	// `go mod tidy` would need the network. It would add requirements and sums that the checkout has too.
	requirements := strings.Join(requireBlock.FindAllString(readFile(t, source, "go.mod"), -1), "")
	goMod := strings.Replace(fileOfManual(t, "go.mod"), "../parley", `"`+source+`"`, 1)
	for name, text := range map[string]string{
		"go.mod":  goMod + requirements,
		"go.sum":  readFile(t, source, "go.sum"),
		"main.go": fileOfManual(t, "main.go"),
		// TestAdapterOfTheManual compares this file with docs/develop/extend.md.
		"lines/lines.go": readFile(t, source, "app/e2e/ownbuild/testdata/lines/lines.go"),
	} {
		file := filepath.Join(module, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o750); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	build := exec.CommandContext(t.Context(), "go", "build", binaries.LinkFlags, "-o", programs,
		".", "parley/cmd/parley", "parley/cmd/parley-verify")
	build.Dir = module
	build.Env = append(os.Environ(), "GOPROXY=off", "GOWORK=off")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the example: %v\n%s", err, out)
	}
	return programs
}
