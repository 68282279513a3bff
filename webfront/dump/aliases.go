// Package dump selects and prints events of the log for auditors. A running node and a parley subcommand that reads the
// data directory of a stopped node use the same code, so they print the same bytes.
//
// The code is in internal/admin/dump. This package keeps the names for programs outside the module.
package dump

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
