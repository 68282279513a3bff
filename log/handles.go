package log

import "github.com/cockroachdb/pebble/v2"

// Go compiles about 650 generic functions of Pebble again in each package that uses a type which leads to Pebble's
// database, batch, iterator or cache. Unexported fields and the signatures of unexported methods count too. So Log and
// Cursor keep these values as any, and code that takes or returns them is a function instead of a method.
// TestGenericCodeDoesNotSpread in app/e2e/archtest checks the result.

// dbOf returns the database of a log, or nil if it is closed.
func dbOf(l *Log) *pebble.DB {
	db, _ := l.db.(*pebble.DB)
	return db
}

func blockCacheOf(l *Log) *pebble.Cache { return l.blocks.(*pebble.Cache) }

func assumedRowsOf(l *Log) *pebble.Batch { return l.assumed.(*pebble.Batch) }
