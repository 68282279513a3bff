package main

import (
	"fmt"
	"go/ast"
	"go/build/constraint"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

var (
	project     = os.DirFS("../../..")
	loadProject = sync.OnceValues(func() (*tree, error) { return load(project) })
)

// CI chooses each test, and its rotation each one that -short skips or shortens. That leaves two ways for a test to run
// nowhere: a flag that no script sets, and a build constraint that no run meets.
func TestEveryTestRuns(t *testing.T) {
	tree, err := loadProject()
	if err != nil {
		t.Fatal(err)
	}
	names, err := fs.Glob(project, "scripts/*.sh")
	if err != nil || len(names) == 0 {
		t.Fatalf("no scripts: %v", err)
	}
	var scripts strings.Builder
	for _, name := range names {
		text, err := fs.ReadFile(project, name)
		if err != nil {
			t.Fatal(err)
		}
		scripts.Write(text)
	}
	for _, problem := range problems(tree, scripts.String()) {
		t.Error(problem)
	}
}

func TestForgottenTestsAreNamed(t *testing.T) {
	tree := treeOf(t, map[string]string{"a/a_test.go": `
		var proxy = flag.Bool("proxy", false, "")
		func TestProxy() { needProxy() }
		func TestOther() { if *proxy { t.Log() } }
		func needProxy() { if !*proxy { t.Skip() } }`,
		"a/tagged_test.go": "//go:build old\n",
	})
	const (
		tagged = "go_test -tags old ./a\n"
		unset  = "./a: no script runs TestProxy with -proxy"
	)
	for scripts, want := range map[string]string{
		tagged + "run_tests ./a 'Proxy$' \\\n -proxy": "",
		tagged + "run_tests ./a Other -proxy":         unset,
		tagged + "run_tests ./a Proxy -proxy.port=1":  unset,
		tagged + "run_tests ./b Proxy -proxy":         "./b has no test that matches Proxy; " + unset,
		"run_tests ./a Proxy -proxy":                  "./a: no script meets //go:build old",
	} {
		if got := strings.Join(problems(tree, scripts), "; "); got != want {
			t.Errorf("%q: %q, want %q", scripts, got, want)
		}
	}
}

// call is a call of run_tests in a script.
type call struct {
	dir     string
	pattern *regexp.Regexp
	flags   []string
}

var (
	callLine = regexp.MustCompile(`(?m)^\s*run_tests \./(\S+) '?([^'/\s]+)\S*(.*)`)
	flagName = regexp.MustCompile(` -([\w.-]+)`)
)

// problems names the tests that no script runs, and the patterns of scripts that match no test.
func problems(tree *tree, scripts string) []string {
	var found []string
	var calls []call
	for _, match := range callLine.FindAllStringSubmatch(strings.ReplaceAll(scripts, "\\\n", ""), -1) {
		c := call{dir: match[1], pattern: regexp.MustCompile(match[2])}
		for _, flag := range flagName.FindAllStringSubmatch(match[3], -1) {
			c.flags = append(c.flags, flag[1])
		}
		calls = append(calls, c)
		matches := func(test test) bool { return c.pattern.MatchString(test.name) }
		if p := tree.packages[c.dir]; p == nil || !slices.ContainsFunc(p.tests, matches) {
			found = append(found, fmt.Sprintf("./%s has no test that matches %s", c.dir, c.pattern))
		}
	}
	for _, p := range tree.packages {
		for flag, guards := range guardsByFlag(p) {
			skipped := tree.usersOf(guards...)
			for _, test := range p.tests {
				runs := func(c call) bool {
					return c.dir == p.dir && c.pattern.MatchString(test.name) && slices.Contains(c.flags, flag)
				}
				if skipped[test.symbol] && !slices.ContainsFunc(calls, runs) {
					found = append(found, fmt.Sprintf("./%s: no script runs %s with -%s", p.dir, test.name, flag))
				}
			}
		}
		for _, line := range unmetConstraints(p, scripts) {
			found = append(found, fmt.Sprintf("./%s: no script meets %s", p.dir, line))
		}
	}
	return found
}

// guardsByFlag returns the functions of a package that skip a test depending on a flag.
func guardsByFlag(p *pkg) map[string][]symbol {
	flags := map[string]string{} // by variable
	for _, file := range p.testFiles {
		for name, decl := range declarations(file) {
			if flag := flagOf(decl); flag != "" {
				flags[name] = flag
			}
		}
	}
	guards := map[string][]symbol{}
	for _, file := range p.testFiles {
		for name, decl := range declarations(file) {
			for _, used := range skipConditions(decl) {
				if flag, ok := flags[used.name]; ok {
					guards[flag] = append(guards[flag], symbol{p.dir, name})
				}
			}
		}
	}
	return guards
}

// flagOf returns the name of the flag that a declaration defines, or "".
func flagOf(decl ast.Node) string {
	spec, ok := decl.(*ast.ValueSpec)
	if !ok || len(spec.Values) != 1 {
		return ""
	}
	definition, ok := spec.Values[0].(*ast.CallExpr)
	if !ok || len(definition.Args) == 0 {
		return ""
	}
	function, isSelector := definition.Fun.(*ast.SelectorExpr)
	name, isLiteral := definition.Args[0].(*ast.BasicLit)
	if !isSelector || !isLiteral || qualifier(function) != "flag" {
		return ""
	}
	return strings.Trim(name.Value, `"`)
}

// skipConditions returns what is used in the conditions under which a function skips a test.
func skipConditions(decl ast.Node) []symbol {
	isSkip := func(s symbol) bool { return strings.HasPrefix(s.name, ".Skip") }
	var used []symbol
	for node := range ast.Preorder(decl) {
		if branch, ok := node.(*ast.IfStmt); ok && slices.ContainsFunc(usesIn(branch.Body, "", nil), isSkip) {
			used = append(used, usesIn(branch.Cond, "", nil)...)
		}
	}
	return used
}

// unmetConstraints returns the build constraints that keep tests of a package out of every run on Linux.
func unmetConstraints(p *pkg, scripts string) []string {
	isSet := func(tag string) bool {
		isOfCI := slices.Contains([]string{"linux", "unix", "amd64"}, tag)
		return isOfCI || strings.Contains(scripts, "-tags "+tag+" ./"+p.dir+"\n")
	}
	var unmet []string
	for _, file := range p.testFiles {
		for _, group := range file.Comments {
			line := group.List[0].Text
			if expression, err := constraint.Parse(line); err == nil && !expression.Eval(isSet) {
				unmet = append(unmet, line)
			}
		}
	}
	return unmet
}

// `make quick` leaves out only the slow packages, so a package that starts the program must be one of them.
func TestPackagesThatStartTheProgramAreSlow(t *testing.T) {
	tree, err := loadProject()
	if err != nil {
		t.Fatal(err)
	}
	const binaries = "internal/testutil/binaries"
	users := tree.usersOf(symbol{binaries, "Dir"}, symbol{binaries, "Build"})
	starting := 0
	for dir, p := range tree.packages {
		if !slices.ContainsFunc(p.tests, func(test test) bool { return users[test.symbol] }) {
			continue
		}
		starting++
		if !p.slow {
			t.Errorf("./%s starts the program, and needs the directive //suite:slow", dir)
		}
	}
	if starting == 0 {
		t.Error("no package starts the program")
	}
}
