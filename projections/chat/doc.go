// Package chat defines the rules of a pool: who may do what, and what happens then. The type State holds the pool's
// rooms, users and configuration. The function Decide turns a command into events or refuses it, and the method
// State.Fold applies an event. The package uses no clock, random source, disk, network or log, so that every node gets
// the same result.
//
// There is one file for each noun, such as rooms.go, sessions.go or feeds.go. Each file contains that noun's commands
// and their codecs, the methods of the type decider that decide the commands, the methods of State that fold the
// events, and the queries of State that other packages use. The table in command.go has one row for each command. The
// subpackages contain helpers and the tables that make up the state. docs/extend.md shows how to add a command or an
// event.
//
// A refusal names the rule that is broken. docs/rules.md lists the rules.
package chat
