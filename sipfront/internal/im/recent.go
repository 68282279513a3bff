package im

import "sync"

// maxRecent is how many of its newest keys a Recent keeps at least. It never has more than twice as many.
const maxRecent = 20_000

// Recent is a set that forgets its oldest keys. The zero value is empty, and its methods are safe for concurrent use.
type Recent[K comparable] struct {
	mu           sync.Mutex
	newer, older map[K]bool
}

// Add adds a key.
func (r *Recent[K]) Add(key K) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.newer == nil || len(r.newer) >= maxRecent {
		r.newer, r.older = map[K]bool{}, r.newer
	}
	r.newer[key] = true
}

// Has reports whether the set has a key.
func (r *Recent[K]) Has(key K) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.newer[key] || r.older[key]
}

// Take removes a key, and reports whether the set had it.
func (r *Recent[K]) Take(key K) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	had := r.newer[key] || r.older[key]
	delete(r.newer, key)
	delete(r.older, key)
	return had
}
