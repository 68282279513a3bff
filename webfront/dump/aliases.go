// Package dump selects and prints events of the log for auditors. A running node and a parley subcommand that reads the
// data directory of a stopped node use the same code, so they print the same bytes.
//
// The code is in internal/dump. This package keeps the names for programs outside the module.
package dump

import (
	"context"

	"parley/internal/dump"
	"parley/log/event"
)

// ShowsMessages reports whether the answer to a request of an administrator may have messages or files. The text of a
// request cannot rule that out, so it is always true.
//
// Deprecated: use the Scope of the event.AdminRead.
func ShowsMessages(string) bool { return true }

// Monitors reports whether the answer to a request of an administrator surely has neither messages nor the words of
// searches. The text of a request cannot show that, so it is always false.
//
// Deprecated: use the Scope of the event.AdminRead.
func Monitors(string) bool { return false }

// Roles returns the names of the roles in a set.
func Roles(r event.Role) []string { return dump.Roles(r) }

// RawLine is a line of JSON.
type RawLine = dump.RawLine

// Line returns the event as one line of JSON without its line end: offset, at, kind, by, room, node, the fields of its
// kind, chain. It has no secrets.
func Line(e *event.Envelope, domain string) []byte { return dump.Line(e, domain) }

// Text converts a line of JSON into a line for people: offset, time, kind, by, room and the rest as NAME=VALUE. It
// omits chain, command id and empty fields.
func Text(jsonLine []byte) (string, error) { return dump.Text(jsonLine) }

// DraftLine returns an event without offset, for what_if: kind, by, room, node and the fields of its kind.
func DraftLine(d *event.Draft, domain string) RawLine { return dump.DraftLine(d, domain) }

// Source is the part of *log.Log that this package needs.
type Source = dump.Source

// Query selects events. The zero value selects all.
type Query = dump.Query

// ErrQuery is the class of invalid queries.
var ErrQuery = dump.ErrQuery

// Run passes the line of each selected event, without line end, to emit, in the order of the log. It ends at To, at
// head (the committed head at the time of the request), with an error of emit, or, with Follow, with ctx. Damage is of
// class event.ErrCorrupt; lines before it are emitted.
func Run(ctx context.Context, src Source, head event.Offset, q Query, emit func(line []byte) error) error {
	return dump.Run(ctx, src, head, q, emit)
}

// Prepared is a valid query.
type Prepared = dump.Prepared

// Prepare checks a query before anything is returned.
func Prepare(ctx context.Context, src Source, head event.Offset, q Query) (*Prepared, error) {
	return dump.Prepare(ctx, src, head, q)
}

// IsGUID reports whether s is a GUID in lower case.
func IsGUID(s string) bool { return dump.IsGUID(s) }
