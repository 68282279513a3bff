package config

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Scope says whether the nodes of a pool must agree on a key. It is the first word of the tag scope in Config. These
// words may follow it:
//
//	deletes    the key governs an automatic deletion, which pauses while the nodes differ in it
//	ordered    the order of the list matters
//	norestart  a change needs no restart
type Scope string

// The scopes. All but Local are pool-wide.
const (
	Local    Scope = "local"    // each node has its own value
	PoolWide Scope = "pool"     // all nodes have the same value
	Presence Scope = "presence" // all nodes set the key or none does; the value is a local path or address
	Secret   Scope = "secret"   // like PoolWide, but the value never leaves the node
	// SecretFile is like Secret, for the first line of the file that the key names. The path is local.
	SecretFile Scope = "secretfile"
)

// Words returns the scope as the reference shows it.
func (s Scope) Words() string {
	switch s {
	case PoolWide:
		return "pool-wide"
	case Presence:
		return "pool-wide presence"
	case Secret:
		return "pool-wide secret"
	case SecretFile:
		return "pool-wide secret file"
	}
	return string(s)
}

// declaration is what the definition of a key says about it.
type declaration struct {
	typ                         reflect.Type
	scope                       Scope
	deletes, ordered, noRestart bool
}

func declare(f reflect.StructField) declaration {
	words := strings.Split(f.Tag.Get("scope"), ",")
	return declaration{typ: f.Type, scope: Scope(words[0]), deletes: slices.Contains(words, "deletes"),
		ordered: slices.Contains(words, "ordered"), noRestart: slices.Contains(words, "norestart")}
}

var declarations = sync.OnceValue(func() map[string]declaration {
	all := map[string]declaration{}
	walk(reflect.TypeFor[Config](), "", func(key string, f reflect.StructField) { all[key] = declare(f) })
	return all
})

// itemName finds the name of a list's item in a key of Settings. Lists of sections are not nested.
var itemName = regexp.MustCompile(`(?s)\[.*\]`)

// declarationOf returns the declaration of a key of Settings. It is zero if this version does not know the key.
func declarationOf(key string) declaration {
	return declarations()[itemName.ReplaceAllString(key, "[]")]
}

// ScopeOf returns the scope of a key of Settings.
func ScopeOf(key string) Scope { return declarationOf(key).scope }

// isSectionList reports whether a type is a list of sections, such as that of feeds.
func isSectionList(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Struct
}
