package admission

import (
	"math/rand/v2"

	"parley/projections/chat"
)

// Full returns the refusal of a node that has no room for another client.
func Full(why string) *chat.Refusal {
	return &chat.Refusal{Code: chat.CodeUnavailable, Text: why + ": try again later", RetryAfter: retryPause()}
}

// retryPause returns the seconds for Retry-After. Clients rely on 1 to 5 in every 503.
func retryPause() uint32 { return 1 + rand.Uint32N(5) }

// WatchMemory names the function that reports whether the node's memory is full. Call it before the queue is used.
func (q *Queue) WatchMemory(full func() bool) { q.memoryFull = full }

// MemoryFull reports whether the node must refuse new clients, with RefuseNewcomer.
func (q *Queue) MemoryFull() bool { return q != nil && q.memoryFull != nil && q.memoryFull() }

// RefuseNewcomer counts and returns the refusal of a client for which the node has no room.
func (q *Queue) RefuseNewcomer() *chat.Refusal {
	if q != nil {
		q.metrics.refused[SignIn].Inc()
	}
	return Full("this server is full")
}
