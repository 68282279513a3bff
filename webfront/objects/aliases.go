// Package objects defines the JSON form of a pool's objects (rooms, categories, add-ins, accounts, groups,
// organisational units, policies, configurations, addresses), finds objects by name, and turns changes into commands.
// Package webfront/admin implements the HTTP side.
//
// The code is in internal/admin/objects. This package keeps the names for programs outside the module.
package objects

import (
	"iter"

	"parley/internal/admin/objects"
)

// Changer is implemented by the bodies of changes.
type Changer[C any] = objects.Changer[C]

// Resource is a type of object with the routes /path and /path/{key}: how to find, show, create, change and remove one.
// V is the object in the state, J the object in JSON, C the body of a change. Functions that are nil are not supported.
type Resource[V, J, C any, P Changer[C]] = objects.Resource[V, J, C, P]

// Set sets *to if the change has a value.
func Set[T any](to, from *T) { objects.Set[T](to, from) }

// SetLower is Set for values in lower case.
func SetLower[T ~string](to *T, from *string) { objects.SetLower[T](to, from) }

// ApplyTo returns the changed list, sorted and without duplicates. read converts the entries.
func ApplyTo[T ~string](c *ListChange, old []T, read func(string) (T, error)) ([]T, error) {
	return objects.ApplyTo[T](c, old, read)
}

// Known returns which of some names is meant: the same one, or else the only one that differs in nothing but capital
// letters. It returns the name itself if there is none.
func Known[T ~string](name T, all iter.Seq[T]) T { return objects.Known[T](name, all) }
