package topicfeeds

import (
	"iter"
	"maps"

	"parley/search"
)

// Subscribers finds those whose topic feeds a message may match, at a cost that does not grow with the others. The
// zero value is ready. It is not safe for concurrent use.
type Subscribers[S comparable] struct {
	byKey map[string]map[S]struct{}
	keys  map[S][]string
}

// Set replaces the topic feeds of a subscriber. Without any, the subscriber is removed.
func (x *Subscribers[S]) Set(subscriber S, feeds []*Feed) {
	if x.keys == nil {
		x.byKey, x.keys = map[string]map[S]struct{}{}, map[S][]string{}
	}
	for _, key := range x.keys[subscriber] {
		delete(x.byKey[key], subscriber)
		if len(x.byKey[key]) == 0 {
			delete(x.byKey, key)
		}
	}
	delete(x.keys, subscriber)
	for _, feed := range feeds {
		x.keys[subscriber] = append(x.keys[subscriber], feed.Keys()...)
	}
	for _, key := range x.keys[subscriber] {
		if x.byKey[key] == nil {
			x.byKey[key] = map[S]struct{}{}
		}
		x.byKey[key][subscriber] = struct{}{}
	}
}

// Len returns the number of subscribers.
func (x *Subscribers[S]) Len() int { return len(x.keys) }

// All yields all subscribers.
func (x *Subscribers[S]) All() iter.Seq[S] { return maps.Keys(x.keys) }

// Candidates returns all subscribers with a topic feed that a message matches, and a few others. It checks no rights.
func (x *Subscribers[S]) Candidates(message *search.Prepared) map[S]struct{} {
	if message == nil {
		return nil
	}
	found, visited := map[S]struct{}{}, map[string]bool{}
	message.Keys(func(key string) {
		if some := x.byKey[key]; some != nil && !visited[key] {
			visited[key] = true
			maps.Copy(found, some)
		}
	})
	return found
}
