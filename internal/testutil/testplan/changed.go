package main

import (
	"fmt"
	"go/ast"
	"maps"
	"slices"
	"strings"
)

// changedSince returns the tests that are new or changed.
func (t *tree) changedSince(earlier *tree) testSet {
	tests := testSet{}
	for dir, p := range t.packages {
		maps.Copy(tests, t.changedTests(p, changedDeclarations(p, earlier.packages[dir])))
	}
	return tests
}

// changedTests returns the tests among the changed declarations. A changed helper or table that none of them uses adds
// one test that does: all its users may be the whole package.
func (t *tree) changedTests(p *pkg, changed []string) testSet {
	tests := testSet{}
	for _, test := range p.tests {
		if slices.Contains(changed, test.name) {
			tests[test.symbol] = true
		}
	}
	for _, name := range changed {
		users := t.usersOf(symbol{p.dir, name})
		using := slices.DeleteFunc(slices.Clone(p.tests), func(test test) bool { return !users[test.symbol] })
		if len(using) > 0 && !slices.ContainsFunc(using, func(test test) bool { return tests[test.symbol] }) {
			tests[using[0].symbol] = true
		}
	}
	return tests
}

// changedDeclarations returns the names in a package's test files whose code the earlier package, which may be nil,
// does not have.
func changedDeclarations(p, earlier *pkg) []string {
	known := map[string]bool{}
	if earlier != nil {
		for _, file := range earlier.testFiles {
			for _, decl := range declarations(file) {
				known[fingerprint(decl)] = true
			}
		}
	}
	var changed []string
	for _, file := range p.testFiles {
		for name, decl := range declarations(file) {
			if !known[fingerprint(decl)] {
				changed = append(changed, name)
			}
		}
	}
	return changed
}

// fingerprint describes the code of a declaration without its comments and line breaks.
func fingerprint(decl ast.Node) string {
	var text strings.Builder
	ast.Inspect(decl, func(node ast.Node) bool {
		var word any
		switch node := node.(type) {
		case *ast.CommentGroup:
			return false
		case *ast.Ident:
			word = node.Name
		case *ast.BasicLit:
			word = node.Value
		case *ast.BinaryExpr:
			word = node.Op
		case *ast.UnaryExpr:
			word = node.Op
		case *ast.AssignStmt:
			word = node.Tok
		case *ast.IncDecStmt:
			word = node.Tok
		case *ast.BranchStmt:
			word = node.Tok
		}
		fmt.Fprintf(&text, "%T %v\n", node, word)
		return true
	})
	return text.String()
}
