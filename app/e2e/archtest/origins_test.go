package archtest

import (
	"go/ast"
	"path"
	"testing"
)

// isAddInInfo reports whether a type is event.AddInInfo, which has a field Trusted too.
func isAddInInfo(typ ast.Expr) bool {
	name, ok := typ.(*ast.SelectorExpr)
	return ok && name.Sel.Name == "AddInInfo"
}

// setsTrusted reports whether a file sets the field Trusted of a chat.Origin itself.
func setsTrusted(f file) (found bool) {
	ast.Inspect(f.tree, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.CompositeLit:
			return !isAddInInfo(node.Type)
		case *ast.KeyValueExpr:
			key, _ := node.Key.(*ast.Ident)
			value, _ := node.Value.(*ast.Ident)
			found = found || key != nil && key.Name == "Trusted" && value != nil && value.Name == "true"
		case *ast.AssignStmt:
			for _, target := range node.Lhs {
				field, ok := target.(*ast.SelectorExpr)
				found = found || ok && field.Sel.Name == "Trusted"
			}
		}
		return true
	})
	return found
}

// With Trusted and a forgotten list of roles, an origin would have all rights.
func TestRightsAreGivenExplicitly(t *testing.T) {
	for _, p := range load(t) {
		if testOnly.has(p.path()) || within(p.path(), "app/internal/bench") {
			continue
		}
		for _, f := range p.files {
			isDefinition := p.path() == "projections/chat/internal/rules" && path.Base(f.name) == "origin.go"
			changesAddIns := p.path() == "internal/admin/objects" && path.Base(f.name) == "addins.go"
			if !isDefinition && !changesAddIns && setsTrusted(f) {
				t.Errorf("%s sets Origin.Trusted: use AsPool or AsAdministrator", f.name)
			}
		}
	}
	for _, statement := range []string{"_ = chat.Origin{Trusted: true}", "origin.Trusted = true"} {
		if !setsTrusted(example(t, "func f() { "+statement+" }")) {
			t.Errorf("%q is not found", statement)
		}
	}
}
