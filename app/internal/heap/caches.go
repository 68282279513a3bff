package heap

import "sync"

// caches has the functions of AddCache, as *func().
var caches sync.Map

// AddCache names a function that empties a cache. It is called before a quiet node gives memory back, because a replay
// or an export fills caches with what nobody needs again. After remove, one more call may be in progress.
func AddCache(drop func()) (remove func()) {
	caches.Store(&drop, nil)
	return func() { caches.Delete(&drop) }
}

func dropCaches() {
	for drop := range caches.Range {
		(*drop.(*func()))()
	}
}
