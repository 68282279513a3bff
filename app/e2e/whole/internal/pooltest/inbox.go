package pooltest

import (
	"strings"
	"sync"
)

// An Inbox collects what a node sends to a client that listens.
type Inbox struct {
	close func() // ends the connection; nil: there is none

	mu    sync.Mutex
	text  strings.Builder
	ended bool
}

// Write adds bytes that have arrived.
func (b *Inbox) Write(arrived []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(arrived)
}

// Text returns what has arrived since the last Take.
func (b *Inbox) Text() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}

// Take is Text, and empties the inbox.
func (b *Inbox) Take() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	text := b.text.String()
	b.text.Reset()
	return text
}

// Await waits until a text has arrived. It reports false if the connection or Patience ends first.
func (b *Inbox) Await(text string) bool {
	Within(Patience, func() bool { return b.Ended() || strings.Contains(b.Text(), text) })
	return strings.Contains(b.Text(), text)
}

// Ended reports whether the connection has ended.
func (b *Inbox) Ended() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.ended
}

func (b *Inbox) end() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.ended = true
}

// Close ends the connection. What has arrived stays.
func (b *Inbox) Close() {
	if b.close != nil {
		b.close()
	}
	b.end()
}
