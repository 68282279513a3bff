// Package state has the tables of a pool's rooms, users and configuration. State.Fold applies an event to them, and
// queries read them. Each noun has one file. The package knows no commands.
//
// Package chat makes the types of the rows public as they are, and wraps State. The exported fields of State are for
// the rules, which only read them. What only the rules need of a public type is a function, such as AccessOf, so that
// it does not become public with the type.
package state
