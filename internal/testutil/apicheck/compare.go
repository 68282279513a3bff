package main

import (
	"fmt"
	"go/types"
	"slices"

	"golang.org/x/exp/apidiff"
)

// incompatibleChanges returns what a program for the released module would miss in the current one. It changes the
// types of released.
func incompatibleChanges(released, current *apidiff.Module) []string {
	released = withoutInternal(released)

	renameRawMessage(released)
	var changes []string
	formerNames := map[*types.TypeName]*types.TypeName{}
	for _, t := range keptTypes(released, current) {
		if other := formerNames[t.declared]; other != nil { // a type switch with both would not compile
			changes = append(changes, fmt.Sprintf("%s and %s have become one type", other.Type(), t.released.Type()))
			continue
		}
		formerNames[t.declared] = t.released
		if t.declared.Pkg() != t.home {
			defer redeclare(t.declared, t.home, t.released.Name(), t.declared.Type())()
		}
		if name := t.home.Scope().Lookup(t.released.Name()).(*types.TypeName); passesParameters(name, t.declared) {
			defer redeclare(name, t.home, name.Name(), t.declared.Type())()
		}
	}
	for _, p := range released.Packages {
		changes = append(changes, exposedChanges(p, current)...)
	}
	changes = append(changes, incompatibleMessages(apidiff.ModuleChanges(released, current))...)
	slices.Sort(changes)
	return slices.Compact(changes)
}

// renameRawMessage gives json.RawMessage its name of Go 1.27, in which it is an alias of jsontext.Value.
func renameRawMessage(released *apidiff.Module) {
	jsontext := types.NewPackage("encoding/json/jsontext", "jsontext")
	for _, p := range released.Packages {
		for _, imported := range p.Imports() {
			name, isType := imported.Scope().Lookup("RawMessage").(*types.TypeName)
			if isType && imported.Path() == "encoding/json" && !name.IsAlias() {
				redeclare(name, jsontext, "Value", name.Type())
			}
		}
	}
}

func incompatibleMessages(report apidiff.Report) []string {
	var messages []string
	for _, change := range report.Changes {
		if !change.Compatible {
			messages = append(messages, change.Message)
		}
	}
	return messages
}

// keptType is a type that a release declared, and whose name is still that of a type.
type keptType struct {
	released *types.TypeName
	home     *types.Package  // the current package with that name
	declared *types.TypeName // the current declaration, in another package if the name is an alias
}

func keptTypes(released, current *apidiff.Module) []keptType {
	homes := map[string]*types.Package{}
	for _, p := range current.Packages {
		homes[p.Path()] = p
	}
	var kept []keptType
	for _, p := range released.Packages {
		home := homes[p.Path()]
		if home == nil {
			continue
		}
		for _, name := range p.Scope().Names() {
			old, isType := p.Scope().Lookup(name).(*types.TypeName)
			if !isType || !old.Exported() || old.IsAlias() {
				continue
			}
			if declared := declarationOf(home.Scope().Lookup(name)); declared != nil {
				kept = append(kept, keptType{released: old, home: home, declared: declared})
			}
		}
	}
	return kept
}

// declarationOf follows aliases to the declaration of a type. It returns nil unless our module declares the type:
// programs can name any other type themselves, so it must stay distinct from ours.
func declarationOf(object types.Object) *types.TypeName {
	name, isType := object.(*types.TypeName)
	if !isType {
		return nil
	}
	named, isNamed := types.Unalias(name.Type()).(*types.Named)
	if !isNamed || !isOurs(named.Obj().Pkg()) {
		return nil
	}
	return named.Obj()
}

// passesParameters reports whether name is a generic alias that takes all type arguments of the declared type, and
// passes them on in their order. apidiff takes it for an instance of that type.
func passesParameters(name, declared *types.TypeName) bool {
	alias, isAlias := name.Type().(*types.Alias)
	parameters := declared.Type().(*types.Named).TypeParams()
	if !isAlias || parameters.Len() == 0 || alias.TypeParams().Len() != parameters.Len() {
		return false
	}
	var arguments []types.Type
	for p := range parameters.TypeParams() {
		arguments = append(arguments, p)
	}
	byAlias, aliasErr := types.Instantiate(nil, alias, arguments, true)
	direct, directErr := types.Instantiate(nil, declared.Type(), arguments, true)
	return aliasErr == nil && directErr == nil && types.Identical(byAlias, direct)
}

// redeclare makes a declaration look as if the package home declared the type t under a name, until undo is called.
func redeclare(declared *types.TypeName, home *types.Package, name string, t types.Type) (undo func()) {
	original := *declared
	*declared = *types.NewTypeName(declared.Pos(), home, name, t)
	return func() { *declared = original }
}

func withoutInternal(module *apidiff.Module) *apidiff.Module {
	public := slices.DeleteFunc(slices.Clone(module.Packages), isInternal)
	return &apidiff.Module{Path: module.Path, Packages: public}
}
