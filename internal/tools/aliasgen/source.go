package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path"
	"strings"
)

// target is a declaration in an internal package.
type target struct {
	importPath string
	file       *ast.File
	keyword    token.Token // type, const, var or func
	receiver   string      // the type of a method
	name       string
	doc        *ast.CommentGroup
	signature  *ast.FuncType
}

// readList returns the declarations that a list names, in its order.
func readList(tree fs.FS, name string) (targets []target, err error) {
	list, err := fs.ReadFile(tree, name)
	if err != nil {
		return nil, err
	}
	var declared map[string]target
	for i, line := range strings.Split(string(list), "\n") {
		line = strings.TrimSpace(line)
		found, isDeclared := declared[line]
		switch {
		case line == "" || line[0] == '#':
		case line[0] == '[':
			declared, err = declarationsIn(tree, strings.Trim(line, "[]"))
		case isDeclared:
			targets = append(targets, found)
		default:
			err = fmt.Errorf("the package above does not declare %s", line)
		}
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", name, i+1, err)
		}
	}
	return targets, nil
}

// declarationsIn returns the declarations of a package by the names that a list uses.
func declarationsIn(tree fs.FS, dir string) (map[string]target, error) {
	entries, err := fs.ReadDir(tree, dir)
	if err != nil {
		return nil, err
	}
	declared := map[string]target{}
	for _, entry := range entries {
		name := path.Join(dir, entry.Name())
		if path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			continue
		}
		source, err := fs.ReadFile(tree, name)
		if err != nil {
			return nil, err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.ParseComments)
		if err != nil {
			return nil, err
		}
		for _, declaration := range file.Decls {
			for _, t := range targetsOf(declaration) {
				t.importPath, t.file = modulePrefix+dir, file
				declared[strings.TrimPrefix(t.receiver+"."+t.name, ".")] = t
			}
		}
	}
	return declared, nil
}

func targetsOf(declaration ast.Decl) (targets []target) {
	switch d := declaration.(type) {
	case *ast.FuncDecl:
		function := target{keyword: token.FUNC, name: d.Name.Name, doc: d.Doc, signature: d.Type}
		if d.Recv != nil {
			function.receiver = strings.TrimPrefix(types.ExprString(d.Recv.List[0].Type), "*")
		}
		targets = append(targets, function)
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			switch s := spec.(type) {
			case *ast.TypeSpec:
				targets = append(targets, target{keyword: d.Tok, name: s.Name.Name, doc: cmp.Or(s.Doc, d.Doc)})
			case *ast.ValueSpec:
				doc := cmp.Or(s.Doc, s.Comment, d.Doc)
				for _, name := range s.Names {
					targets = append(targets, target{keyword: d.Tok, name: name.Name, doc: doc})
				}
			}
		}
	}
	return targets
}

// importNamed returns the path of the package that the target's file knows by a name.
func (t target) importNamed(name string) string {
	for _, spec := range t.file.Imports {
		importPath := strings.Trim(spec.Path.Value, `"`)
		if spec.Name == nil && path.Base(importPath) == name || spec.Name != nil && spec.Name.Name == name {
			return importPath
		}
	}
	return name
}
