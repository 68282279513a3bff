package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const (
	modulePrefix = "parley/"
	suiteDir     = "internal/testutil/suite"
)

var testName = regexp.MustCompile(`^(Test|Fuzz|Example)($|[^a-z])`)

// tree is the Go source of the module.
type tree struct {
	packages map[string]*pkg     // by directory
	usedBy   map[symbol][]symbol // covers the tests and the packages that help them
	jobs     []job               // of the rotation, once they are known
}

// pkg is a directory of Go files.
type pkg struct {
	dir           string
	testFiles     []*ast.File
	tests         []test // with fuzz targets and examples
	hasBenchmarks bool
	concurrent    bool // outside its tests

	// Package suite describes the directives that set these.
	slow, noRace, core bool
	raceCost, longCost float64
	unknownDirective   error
}

// test is a function that go test runs.
type test struct {
	symbol
	file   string // without its directory
	core   bool   // its comment has the directive
	noRace bool   // its file has the build constraint !race
}

// symbol is a function or variable. dir is a directory of the module or an import path. A method is named ".Method",
// whatever its type.
type symbol struct{ dir, name string }

// load is parse for the present source, in which an unknown directive is a mistake.
func load(root fs.FS) (*tree, error) {
	t, err := parse(root)
	if err != nil {
		return nil, err
	}
	for _, p := range t.packages {
		err = errors.Join(err, p.unknownDirective)
	}
	return t, err
}

// parse parses all Go files, whatever their build constraints.
func parse(root fs.FS) (*tree, error) {
	t := &tree{packages: map[string]*pkg{}, usedBy: map[symbol][]symbol{}}
	sources := map[string][]*ast.File{}
	err := fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && name != "." && isOutside(root, name):
			return fs.SkipDir
		case entry.IsDir() || !strings.HasSuffix(name, ".go"):
			return nil
		}
		text, err := fs.ReadFile(root, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		dir := path.Dir(name)
		if t.packages[dir] == nil {
			t.packages[dir] = &pkg{dir: dir}
		}
		if strings.HasSuffix(name, "_test.go") {
			t.packages[dir].addTestFile(path.Base(name), file)
			return nil
		}
		sources[dir] = append(sources[dir], file)
		return nil
	})
	if err != nil {
		return nil, err
	}
	for dir, p := range t.packages {
		p.concurrent = slices.ContainsFunc(sources[dir], isConcurrent)
		files := p.testFiles
		if dir != suiteDir && slices.ContainsFunc(sources[dir], importsTesting) {
			files = slices.Concat(files, sources[dir])
		}
		t.addUses(p, files)
	}
	return t, nil
}

// isOutside reports whether a directory has no packages of the module.
func isOutside(root fs.FS, dir string) bool {
	base := path.Base(dir)
	if base[0] == '.' || base[0] == '_' || base == "testdata" || base == "node_modules" {
		return true
	}
	_, err := fs.Stat(root, path.Join(dir, "go.mod"))
	return err == nil
}

func (p *pkg) addTestFile(fileName string, file *ast.File) {
	p.testFiles = append(p.testFiles, file)
	var comments []*ast.Comment
	for _, group := range file.Comments {
		comments = append(comments, group.List...)
	}
	noRace := slices.ContainsFunc(comments, func(c *ast.Comment) bool { return c.Text == "//go:build !race" })
	for _, decl := range file.Decls {
		function, ok := decl.(*ast.FuncDecl)
		if !ok || function.Recv != nil {
			continue
		}
		name := function.Name.Name
		p.hasBenchmarks = p.hasBenchmarks || strings.HasPrefix(name, "Benchmark")
		if testName.MatchString(name) && name != "TestMain" {
			mark := coreDirectiveOf(function)
			comments = slices.DeleteFunc(comments, func(c *ast.Comment) bool { return c == mark })
			p.tests = append(p.tests, test{symbol{p.dir, name}, fileName, mark != nil, noRace})
		}
	}
	for _, comment := range comments {
		directive, isDirective := strings.CutPrefix(comment.Text, "//suite:")
		if isDirective && !p.apply(directive) {
			p.unknownDirective = fmt.Errorf("%s/%s: package suite describes no directive %s",
				p.dir, fileName, comment.Text)
		}
	}
}

// coreDirectiveOf returns the directive //suite:core in the comment of a function, or nil.
func coreDirectiveOf(function *ast.FuncDecl) *ast.Comment {
	if function.Doc == nil {
		return nil
	}
	for _, comment := range function.Doc.List {
		if strings.HasPrefix(comment.Text, "//suite:core ") {
			return comment
		}
	}
	return nil
}

// apply notes a directive for the whole package, and reports whether it is valid.
func (p *pkg) apply(directive string) bool {
	name, arguments, _ := strings.Cut(directive, " ")
	switch name {
	case "slow":
		p.slow = true
	case "norace":
		p.noRace = true
	case "core":
		p.core = true
	case "cost":
		return p.applyCosts(strings.Fields(arguments))
	default:
		return false
	}
	return arguments != ""
}

// applyCosts notes arguments such as race=400 and long=900, and reports whether they are valid.
func (p *pkg) applyCosts(arguments []string) bool {
	for _, argument := range arguments {
		step, number, _ := strings.Cut(argument, "=")
		seconds, err := strconv.Atoi(number)
		switch {
		case err != nil || seconds <= 0:
			return false
		case step == raceStep:
			p.raceCost = float64(seconds)
		case step == longStep:
			p.longCost = float64(seconds)
		default:
			return false
		}
	}
	return len(arguments) > 0
}

// importsOf returns the imports of a file by their local names. Those of the module are directories.
func importsOf(file *ast.File) map[string]string {
	imports := map[string]string{}
	for _, spec := range file.Imports {
		importPath := strings.Trim(spec.Path.Value, `"`)
		name := path.Base(importPath)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		imports[name] = strings.TrimPrefix(importPath, modulePrefix)
	}
	return imports
}

func importsTesting(file *ast.File) bool { return importsOf(file)["testing"] == "testing" }

// isConcurrent reports whether a file has goroutines, locks or atomics. sync.Once and sync.Pool are neither.
func isConcurrent(file *ast.File) bool {
	imports := importsOf(file)
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.GoStmt:
			return true
		case *ast.SelectorExpr:
			from, name := imports[qualifier(node)], node.Sel.Name
			isLock := from == "sync" && name != "Pool" && !strings.HasPrefix(name, "Once")
			if isLock || from == "sync/atomic" || name == "Go" || name == "AfterFunc" {
				return true
			}
		}
	}
	return false
}

// qualifier returns the x of x.Name, or "" if that is no identifier.
func qualifier(selector *ast.SelectorExpr) string {
	if x, ok := selector.X.(*ast.Ident); ok {
		return x.Name
	}
	return ""
}
