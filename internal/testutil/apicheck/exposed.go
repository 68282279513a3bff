package main

import (
	"cmp"
	"go/types"
	"maps"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
)

// renamedInternal has the present paths of the internal packages that a release exposes under another path.
var renamedInternal = map[string]string{
	"parley/internal/doors/admission": "parley/internal/front/admission",
	"parley/internal/doors/logins":    "parley/internal/front/access/logins",
	"parley/internal/doors/signins":   "parley/internal/front/access/signins",
	"parley/internal/postings":        "parley/internal/views/auditindex",
	"parley/internal/written/spans":   "parley/internal/text/spans",

	"parley/projections/chat/internal/deliveries": "parley/projections/chat/internal/state",

	"parley/internal/access/apart":   "parley/internal/front/access/apart",
	"parley/internal/access/lockout": "parley/internal/front/access/lockout",
	"parley/internal/access/logins":  "parley/internal/front/access/logins",
	"parley/internal/access/signins": "parley/internal/front/access/signins",
	"parley/internal/adminapi":       "parley/internal/admin/adminapi",
	"parley/internal/admission":      "parley/internal/front/admission",
	"parley/internal/answer":         "parley/internal/front/answer",
	"parley/internal/auditindex":     "parley/internal/views/auditindex",
	"parley/internal/chatcmd":        "parley/internal/rules/chatcmd",
	"parley/internal/destination":    "parley/internal/storage/destination",
	"parley/internal/dump":           "parley/internal/admin/dump",
	"parley/internal/effect":         "parley/internal/rules/effect",
	"parley/internal/erasure/traces": "parley/internal/views/erasure/traces",
	"parley/internal/exportformat":   "parley/internal/export/exportformat",
	"parley/internal/locked":         "parley/internal/storage/locked",
	"parley/internal/objects":        "parley/internal/admin/objects",
	"parley/internal/recipients":     "parley/internal/past/recipients",
	"parley/internal/reviews":        "parley/internal/views/reviews",
	"parley/internal/s3":             "parley/internal/storage/s3",
	"parley/internal/s3/s3test":      "parley/internal/storage/s3/s3test",
	"parley/internal/siptrace":       "parley/internal/front/siptrace",
	"parley/internal/threads":        "parley/internal/views/threads",
	"parley/internal/upgrade":        "parley/internal/admin/upgrade",
	"parley/internal/usermail":       "parley/internal/front/usermail",
	"parley/internal/wordcheck":      "parley/internal/export/wordcheck",
}

// exposedChanges compares the types of internal packages that the exported names of a released package lead to. A
// program cannot name such a type, so its package may be renamed. But it can use the fields and methods.
//
// The released types keep the present path of their package afterwards, so that signatures with them compare equal.
func exposedChanges(released *types.Package, current *apidiff.Module) []string {
	reached := reachedTypes{}
	for _, name := range released.Scope().Names() {
		reached.addObject(released.Scope().Lookup(name))
	}
	exposed := map[string]*types.Package{} // by present path, with only the exposed types
	for t := range reached {
		if !isInternal(t.Pkg()) {
			continue
		}
		path := cmp.Or(renamedInternal[t.Pkg().Path()], t.Pkg().Path())
		if exposed[path] == nil {
			exposed[path] = types.NewPackage(path, t.Pkg().Name())
		}
		redeclare(t, exposed[path], t.Name(), t.Type())
		exposed[path].Scope().Insert(t)
	}
	old := &apidiff.Module{Path: current.Path, Packages: slices.Collect(maps.Values(exposed))}
	return incompatibleMessages(apidiff.ModuleChanges(old, current))
}

// reachedTypes is a set of our module's types whose values a program can get or pass.
type reachedTypes map[*types.TypeName]bool

func (r reachedTypes) addObject(object types.Object) {
	field, isVariable := object.(*types.Var)
	if object.Exported() || isVariable && field.Embedded() {
		r.add(object.Type())
	}
}

func (r reachedTypes) add(t types.Type) {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		for argument := range t.TypeArgs().Types() {
			r.add(argument)
		}
		if r[t.Obj()] || !isOurs(t.Obj().Pkg()) {
			return
		}
		r[t.Obj()] = true
		r.add(t.Origin().Underlying())
		for method := range t.Origin().Methods() {
			r.addObject(method)
		}
	case *types.Struct:
		for field := range t.Fields() {
			r.addObject(field)
		}
	case *types.Interface:
		for method := range t.Methods() {
			r.addObject(method)
		}
	case *types.Signature:
		r.add(t.Params())
		r.add(t.Results())
	case *types.Tuple:
		for variable := range t.Variables() {
			r.add(variable.Type())
		}
	case *types.Map:
		r.add(t.Key())
		r.add(t.Elem())
	case interface{ Elem() types.Type }: // pointer, slice, array, channel
		r.add(t.Elem())
	}
}

func isOurs(p *types.Package) bool { return p != nil && strings.HasPrefix(p.Path(), modulePath+"/") }

func isInternal(p *types.Package) bool {
	return slices.Contains(strings.Split(p.Path(), "/"), "internal")
}
