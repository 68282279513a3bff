package main

import (
	"go/ast"
	"iter"
	"slices"
)

// addUses notes which symbols the declarations of a package use. It goes by names and knows no types, so it may find a
// use too many: a test then runs twice.
func (t *tree) addUses(p *pkg, files []*ast.File) {
	for _, file := range files {
		imports := importsOf(file)
		for name, decl := range declarations(file) {
			user := symbol{p.dir, name}
			for _, used := range usesIn(decl, p.dir, imports) {
				t.usedBy[used] = append(t.usedBy[used], user)
			}
		}
	}
	testMain := symbol{p.dir, "TestMain"}
	for _, test := range p.tests {
		t.usedBy[testMain] = append(t.usedBy[testMain], test.symbol)
	}
}

// declarations yields the functions, methods and variables of a file by name.
func declarations(file *ast.File) iter.Seq2[string, ast.Node] {
	return func(yield func(string, ast.Node) bool) {
		more := true
		ast.Inspect(file, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.FuncDecl:
				name := node.Name.Name
				if node.Recv != nil {
					name = "." + name
				}
				more = more && yield(name, node)
				return false
			case *ast.ValueSpec:
				for _, name := range node.Names {
					more = more && yield(name.Name, node)
				}
				return false
			}
			return more
		})
	}
}

// usesIn returns the symbols that a declaration of a directory may use. A method may be of any imported package.
func usesIn(decl ast.Node, dir string, imports map[string]string) []symbol {
	var used []symbol
	selected := map[*ast.Ident]bool{}
	for node := range ast.Preorder(decl) {
		switch node := node.(type) {
		case *ast.Ident:
			if !selected[node] {
				used = append(used, symbol{dir, node.Name})
			}
		case *ast.SelectorExpr:
			selected[node.Sel] = true
			used = append(used, symbol{dir, "." + node.Sel.Name})
			if from, ok := imports[qualifier(node)]; ok {
				used = append(used, symbol{from, node.Sel.Name})
			} else if node.Sel.IsExported() {
				for _, from := range imports {
					used = append(used, symbol{from, "." + node.Sel.Name})
				}
			}
		}
	}
	return used
}

// usersOf returns some symbols and all that use them, directly or not.
func (t *tree) usersOf(symbols ...symbol) map[symbol]bool {
	found := map[symbol]bool{}
	for queue := slices.Clone(symbols); len(queue) > 0; queue = queue[1:] {
		if !found[queue[0]] {
			found[queue[0]] = true
			queue = append(queue, t.usedBy[queue[0]]...)
		}
	}
	return found
}
