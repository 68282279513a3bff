package sipfront

import "parley/internal/base/panics"

// mailbox is an ordered queue from many senders to one goroutine, which takes all messages at once. A channel would
// wake the receiver for every message.
type mailbox[T any] struct {
	mu     panics.Mutex
	items  []T
	spare  []T
	wake   chan struct{}
	closed bool
}

// newMailbox returns an empty mailbox.
func newMailbox[T any]() *mailbox[T] { return &mailbox[T]{wake: make(chan struct{}, 1)} }

// Put never blocks. It returns false if the mailbox is closed.
func (m *mailbox[T]) Put(v T) bool {
	m.mu.Lock()
	if m.closed {
		m.mu.Unlock()
		return false
	}
	m.items = append(m.items, v)
	if len(m.items) == 1 {
		select {
		case m.wake <- struct{}{}:
		default:
		}
	}
	m.mu.Unlock()
	return true
}

// Take waits for messages and returns them, or nil if the mailbox is closed and empty. The slice is valid until the
// next call.
func (m *mailbox[T]) Take() []T {
	for {
		m.mu.Lock()
		if len(m.items) > 0 {
			batch := m.items
			clear(m.spare)
			m.items, m.spare = m.spare[:0], batch
			m.mu.Unlock()
			return batch
		}
		closed := m.closed
		m.mu.Unlock()
		if closed {
			return nil
		}
		<-m.wake
	}
}

// Close refuses further messages. Take still returns those that wait.
func (m *mailbox[T]) Close() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.closed {
		m.closed = true
		close(m.wake)
	}
}
