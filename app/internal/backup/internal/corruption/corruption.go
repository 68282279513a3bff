// Package corruption tells damage in a store from damage in a backup, although both are of class event.ErrCorrupt. It
// is separate so that the package backup needs no import of Pebble.
package corruption

import "github.com/cockroachdb/pebble/v2"

// InStore reports whether an error is about a damaged file of the log or the views.
func InStore(err error) bool { return pebble.IsCorruptionError(err) }
