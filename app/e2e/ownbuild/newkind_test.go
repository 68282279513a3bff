package ownbuild

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"parley/internal/testutil/auditlog"
	"parley/internal/testutil/freeport"
	"parley/internal/testutil/suite"
)

var goBlock = regexp.MustCompile("(?s)```go\n(.*?)```")

// codeOfManual returns the block of Go code in docs/develop/extend.md that contains a text.
func codeOfManual(t *testing.T, text string) string {
	t.Helper()
	for _, block := range goBlock.FindAllStringSubmatch(readFile(t, checkout, "docs/develop/extend.md"), -1) {
		if strings.Contains(block[1], text) {
			return block[1]
		}
	}
	t.Fatalf("docs/develop/extend.md shows no code with %q", text)
	return ""
}

// copyOfSource copies what the programs are built from to a temporary directory.
func copyOfSource(t *testing.T) string {
	t.Helper()
	module := t.TempDir()
	err := fs.WalkDir(os.DirFS(checkout), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (name == ".git" || name == "bin" || name == "dist" || entry.Name() == "node_modules"):
			return fs.SkipDir
		case entry.IsDir():
			return os.MkdirAll(filepath.Join(module, name), 0o750)
		case !entry.Type().IsRegular() || strings.HasSuffix(name, "_test.go") || strings.Contains(name, "/testdata/"):
			return nil
		}
		return os.WriteFile(filepath.Join(module, name), []byte(readFile(t, checkout, name)), 0o600)
	})
	if err != nil {
		t.Fatal(err)
	}
	return module
}

// handlerFile is what the manual's handler needs around it. An apostrophe stands for a backquote.
const handlerFile = `package admin

import (
	"net/http"

	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
)

type Knock struct {
	Reason string 'json:"reason"'
}

type Knocked struct {
	Room   string       'json:"room"'
	Offset event.Offset 'json:"offset"'
}
`

// ruleFile is what the manual's method needs before it.
const ruleFile = `package rooms

import (
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)
`

// buildWithKnocks follows the manual's steps for a kind of event, its command and its CLI command, in eight files of
// a copy of the source. It returns a directory with the programs.
func buildWithKnocks(t *testing.T) string {
	t.Helper()
	module, programs := copyOfSource(t), t.TempDir()
	for _, edit := range []struct{ file, anchor, inserted, appended string }{
		{file: "log/event/rooms.go", appended: codeOfManual(t, "//wiregen:kind")},
		{file: "internal/text/textkinds/table.go", appended: "var " + codeOfManual(t, "declare(Kind{")},
		{file: "internal/rules/chatcmd/rooms.go", appended: codeOfManual(t, "type Knock struct")},
		{file: "projections/chat/commands.go", anchor: "\tcommand(1, ", inserted: codeOfManual(t, "Decider.Knock")},
		{file: "webfront/admin/messages.go", anchor: `{Method: "POST", Path: "/rooms/{room}/clear"`,
			inserted: codeOfManual(t, "/rooms/{room}/knock")},
		{file: "app/internal/cli/verbs/table.go", anchor: `return append(out, Verb{Words: "room clear"`,
			inserted: "out = append(out, " + strings.TrimSpace(codeOfManual(t, "room knock")) + ")\n"},
	} {
		before, after, found := strings.Cut(readFile(t, module, edit.file), edit.anchor)
		if !found {
			t.Fatalf("%s has no %q before which the example could go", edit.file, edit.anchor)
		}
		text := before + edit.inserted + edit.anchor + after + edit.appended
		if err := os.WriteFile(filepath.Join(module, edit.file), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	rule := []byte(ruleFile + codeOfManual(t, "func (d Decider) Knock"))
	rulePath := filepath.Join(module, "projections/chat/internal/rules/rooms/knock.go")
	if err := os.WriteFile(rulePath, rule, 0o600); err != nil {
		t.Fatal(err)
	}
	handler := []byte(strings.ReplaceAll(handlerFile, "'", "`") + codeOfManual(t, "func (a *API) knock"))
	if err := os.WriteFile(filepath.Join(module, "webfront/admin/knock.go"), handler, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{
		{"generate", "./internal/tools/wiregen"},
		// Without -trimpath, Go would compile the copy again for each new temporary directory.
		{"build", "-trimpath", "-buildvcs=false", "-o", programs, "./cmd/parley", "./cmd/parley-verify"},
	} {
		step := exec.CommandContext(t.Context(), "go", args...)
		step.Dir = module
		step.Env = append(os.Environ(), "CGO_ENABLED=0", "GOPROXY=off", "GOWORK=off")
		if out, err := step.CombinedOutput(); err != nil {
			t.Fatalf("go %s: %v\n%s", args[0], err, out)
		}
	}
	return programs
}

// filesEndingIn returns the files below a directory that have an extension, one after the other.
func filesEndingIn(t *testing.T, dir, extension string) (text string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(name string, _ fs.DirEntry, err error) error {
		if err == nil && filepath.Ext(name) == extension {
			text += readFile(t, name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// The manual's example of a kind with text is searched, archived, proven and erased without further code.
func TestNewKindWithText(t *testing.T) {
	suite.Long(t) // it compiles nearly all our packages again, because log/event changes
	programs := buildWithKnocks(t)
	pool := &sandbox{t: t, program: filepath.Join(programs, "parley"), dir: filepath.Join(t.TempDir(), "pool"),
		basePort: freeport.OwnBuild.Ports(t, 10) - 10}
	pool.start()

	// prove runs a command that writes a proof, lets the verifier check it, and returns its directory.
	prove := func(verdict string, args ...string) string {
		dir := filepath.Join(t.TempDir(), "proof")
		pool.run(append(args, "--out", dir)...)
		key := filepath.Join(pool.dir, "pool.vkey")
		verify := exec.CommandContext(t.Context(), filepath.Join(programs, "parley-verify"), "--key", key, dir)
		out, err := verify.CombinedOutput()
		if err != nil {
			t.Errorf("%v: %v\n%s", args, err, out)
		}
		contains(t, string(out), verdict)
		return dir
	}
	exportsHave := func(text string) {
		export := func(format string) string {
			return prove("proven", "case", "export", "--room", "Board", "--purpose", "test", "--format", format)
		}
		contains(t, filesEndingIn(t, export("csv"), ".csv"), ",knocked: "+text+",")
		contains(t, filesEndingIn(t, export("lyncxml"), ".xml"), `type="BACKCHAT" content="knocked: `+text+`"`)
		contains(t, filesEndingIn(t, export("actiance"), ".xml"), "[history: knocked: "+text+"]")
		contains(t, filesEndingIn(t, export("jsonl"), ".jsonl"), `"kind":"knocked"`)
		export("eml") // its text is in base64, and the verifier compares it
	}

	pool.run("room", "knock", "Board", "--reason", "zebra quokka")
	eventually(t, pool.output("message", "search", "--filter", "quokka", "--all-texts", "--purpose", "test"),
		"[knocked] zebra quokka")
	contains(t, pool.run("admin", "activity", "--room", "Board"), "Asked for admission")
	exportsHave("zebra quokka")

	// The erasure waits for the feed, whose files then have more than the log.
	pool.run("room", "rm", "Board", "--force")
	auditlog.Lines(t, pool.output("log", "dump", "--kind", "knocked"), "erased=true").Await(1)
	contains(t, filesEndingIn(t, filepath.Join(pool.dir, "compliance"), ".xml"), "knocked: zebra quokka")
	prove("proven in part", "feed", "prove", "--feed", "lyncxml")
	exportsHave("(erased)")
	pool.run("log", "verify")
}
