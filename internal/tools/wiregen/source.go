package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path"
	"strings"
)

const modulePrefix = "parley/"

// module is the parsed source of the packages that were needed so far.
type module struct {
	tree     fs.FS
	packages map[string]map[string]*declaration // by directory and name of the type
}

// place is where a type expression is written, which decides what its names mean.
type place struct {
	dir  string
	file *ast.File
}

// declaration is a named type.
type declaration struct {
	place
	spec        *ast.TypeSpec
	directives  map[string]string // the lines "//wiregen:KEY VALUE" of its comment
	handwritten map[string]bool   // its methods with a pointer receiver
}

// declarations returns the types of the package in a directory, without tests and generated methods.
func (m *module) declarations(dir string) (map[string]*declaration, error) {
	if known, ok := m.packages[dir]; ok {
		return known, nil
	}
	names, err := fs.Glob(m.tree, path.Join(dir, "*.go"))
	if err != nil {
		return nil, err
	}
	declared := map[string]*declaration{}
	var functions []*ast.FuncDecl
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") || path.Base(name) == generatedFile {
			continue
		}
		content, err := fs.ReadFile(m.tree, name)
		if err != nil {
			return nil, err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, content, parser.ParseComments)
		if err != nil {
			return nil, err
		}
		for _, decl := range file.Decls {
			switch decl := decl.(type) {
			case *ast.FuncDecl:
				functions = append(functions, decl)
			case *ast.GenDecl:
				addTypes(declared, decl, place{dir, file})
			}
		}
	}
	for _, function := range functions {
		if function.Recv == nil {
			continue
		}
		receiver, isPointer := strings.CutPrefix(types.ExprString(function.Recv.List[0].Type), "*")
		if d := declared[receiver]; d != nil && isPointer {
			d.handwritten[function.Name.Name] = true
		}
	}
	m.packages[dir] = declared
	return declared, nil
}

func addTypes(declared map[string]*declaration, decl *ast.GenDecl, at place) {
	for _, spec := range decl.Specs {
		spec, ok := spec.(*ast.TypeSpec)
		if !ok {
			continue
		}
		d := &declaration{place: at, spec: spec, directives: map[string]string{}, handwritten: map[string]bool{}}
		declared[spec.Name.Name] = d
		doc := spec.Doc
		if !decl.Lparen.IsValid() {
			doc = decl.Doc
		}
		if doc == nil {
			continue
		}
		for _, line := range doc.List {
			if directive, ok := strings.CutPrefix(line.Text, "//wiregen:"); ok {
				key, value, _ := strings.Cut(directive, " ")
				d.directives[key] = value
			}
		}
	}
}

// importPath returns the path of the package that has a name in the file.
func (p place) importPath(name string) string {
	for _, spec := range p.file.Imports {
		imported := strings.Trim(spec.Path.Value, `"`)
		if spec.Name != nil && spec.Name.Name == name || spec.Name == nil && path.Base(imported) == name {
			return imported
		}
	}
	return ""
}

// resolved is what a type expression means.
type resolved struct {
	place               // of underlying
	underlying ast.Expr // a predeclared type, one of another module, or a type literal
	named      *declaration
}

// resolve follows the names of our own types, also through aliases, to the underlying type.
func (m *module) resolve(expr ast.Expr, at place) (resolved, error) {
	dir, name := at.dir, types.ExprString(expr)
	if selector, ok := expr.(*ast.SelectorExpr); ok {
		if ours, ok := strings.CutPrefix(at.importPath(types.ExprString(selector.X)), modulePrefix); ok {
			dir, name = ours, selector.Sel.Name
		}
	}
	declared, err := m.declarations(dir)
	if err != nil {
		return resolved{}, fmt.Errorf("%s: %w", dir, err)
	}
	d := declared[name]
	if d == nil {
		return resolved{place: at, underlying: expr}, nil
	}
	result, err := m.resolve(d.spec.Type, d.place)
	if !d.spec.Assign.IsValid() {
		result.named = d
	}
	return result, err
}
