package containment

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/testutil/binaries"
	"parley/internal/testutil/planted"
)

// secret is what a user writes. Each planted panic has it in its value.
const secret = "the merger is on Friday"

// A bug is a call of planted at the start of a line that follows an anchor.
type bug struct {
	name, file, anchor string
	about              string // an expression for the data that the code handles there; optional
}

var bugs = []bug{
	{name: "request", file: "webfront/browser/history.go", anchor: "func (c *call) readHistory() error {"},
	{name: "goroutine", file: "webfront/browser/topicfeeds.go", anchor: "reads.Go(func() error {"},
	{name: "job", file: "app/internal/node/duties/clock.go", anchor: "func (a *Agent) RecordClockLeaps("},
	{name: "feed", file: "compliance/jsonl/jsonl.go", anchor: `a.archive.Stream(ctx, cut, "jsonl"`, about: "e.Event"},
	{name: "sip", file: "sipfront/request.go", anchor: "func (c *client) options("},
	{name: "sip-read", file: "sipfront/commands/history.go", anchor: "messages := make([][]history.Message,"},
	{name: "sip-reply", file: "sipfront/blocks/blocks.go", anchor: "func Associations("},
	{name: "fold", file: "projections/chat/internal/state/fold.go", anchor: "func (s *State) Fold("},
	{name: "hub", file: "webfront/internal/hub/hub.go", anchor: "(*Listener, *chat.State) {\n\th.mu.Lock()\n\tdefer"},
	{name: "left-locked", file: "sipfront/client.go", anchor: "d := c.dialogs.Get(string(tag))"},
}

// plantedSource has the function planted. It panics while the node's directory has a file for the bug, if the stack or
// the data contain the file's text.
const plantedSource = `package %s

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
)

func planted(name string, about any) {
	condition, err := os.ReadFile(filepath.Join(filepath.Dir(os.Args[len(os.Args)-1]), "bug-"+name))
	if err == nil && strings.Contains(fmt.Sprintf("%%s %%+v", debug.Stack(), about), string(condition)) {
		panic(fmt.Errorf("cannot handle %%q", %q))
	}
}
`

// buildWithBugs returns the path of a program that has all bugs.
func buildWithBugs(t *testing.T) string {
	t.Helper()
	files := map[string]string{}
	for _, b := range bugs {
		source, err := os.ReadFile(filepath.Join("../../../..", b.file))
		before, after, _ := strings.Cut(string(source), b.anchor)
		if err != nil || strings.Count(string(source), b.anchor) != 1 {
			t.Fatalf("%s must have %q once: %v", b.file, b.anchor, err)
		}
		restOfLine, after, _ := strings.Cut(after, "\n")
		call := fmt.Sprintf("planted(%q, %s)", b.name, cmp.Or(b.about, "nil"))
		files[b.file] = before + b.anchor + restOfLine + "\n" + call + "\n" + after
		pkg := filepath.Dir(b.file)
		files[filepath.Join(pkg, "planted.go")] = fmt.Sprintf(plantedSource, filepath.Base(pkg), secret)
	}
	dir := t.TempDir()
	if err := binaries.Build(dir, planted.Overlay(t, files)); err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, "parley")
}

// arm makes a bug panic on some nodes, until disarm is called or the test ends.
func arm(t *testing.T, name, condition string, nodes ...*pooltest.Node) (disarm func()) {
	t.Helper()
	for _, node := range nodes {
		file := filepath.Join(node.Dir, "bug-"+name)
		write(t, file+".new", condition)
		if err := os.Rename(file+".new", file); err != nil { // an empty file would be no condition
			t.Fatal(err)
		}
	}
	disarm = func() {
		for _, node := range nodes {
			_ = os.Remove(filepath.Join(node.Dir, "bug-"+name)) // it may be gone
		}
	}
	t.Cleanup(disarm)
	return disarm
}

func write(t *testing.T, file, content string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}
