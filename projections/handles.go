package projections

import "github.com/cockroachdb/pebble/v2"

// No field or method that importers can reach mentions Pebble's database, batch, iterator or cache. log/handles.go has
// the reason.

func dbOf(s *Store) *pebble.DB { return s.db.(*pebble.DB) }

func blockCacheOf(s *Store) *pebble.Cache { return s.cache.(*pebble.Cache) }

func batchOf(w *writer) *pebble.Batch { return w.batch.(*pebble.Batch) }
