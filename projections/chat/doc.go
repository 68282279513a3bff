// Package chat defines the rules of a pool: who may do what, and what happens then. The type State holds the pool's
// rooms, users and configuration. The function Decide turns a command into events or refuses it, and the method
// State.Fold applies an event. The package uses no clock, random source, disk, network or log, so that every node gets
// the same result.
//
// This package has the table of all commands (commands.go), Decide with the checks that all commands pass, and
// four-eyes approvals, which decide other commands. Its other names are aliases and forwarding functions for the
// packages below it, mostly generated from aliases.txt. Each of those packages imports only the ones that follow it
// here:
//
//	internal/rules/accounts  commands about users, groups, sign-ins and administrators
//	internal/rules/walls     commands about information barriers, and their check of all other commands
//	internal/rules/rooms     commands about categories, rooms, messages and their retention
//	internal/rules/pool      commands about nodes, policies, add-ins and archive feeds
//	internal/rules           what all commands share: origin, decision, checks of texts
//	internal/coverage        whether a change takes messages out of a legal hold, an archive or another safeguard
//	internal/state           the tables, how events change them, and the queries
//	internal/refusal         refusals and their codes
//
// A noun has a file of the same name in each package, such as internal/state/pins.go and internal/rules/rooms/pins.go.
// The public subpackages contain helpers and further tables of the state. docs/develop/extend.md shows how to add a
// command or an event.
//
// A refusal names the rule that is broken. Each rule is stated once, in the comment of the function that enforces
// it, and docs/reference/rules.md is generated from these statements.
package chat
