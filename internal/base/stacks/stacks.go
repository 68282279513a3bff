// Package stacks keeps the stacks of idle connections small. Go doubles a stack when a call needs more, and copies all
// its frames for that. Only a later garbage collection may halve it, with another copy.
package stacks

import (
	"sync"

	"parley/internal/base/panics"
)

// Reserve gives a new goroutine a stack of 8 KiB at once, while it has hardly any frames to copy.
//
//go:noinline
func Reserve() {
	var frame [4 << 10]byte
	keep(&frame)
}

//go:noinline
func keep(*[4 << 10]byte) {}

// Separate returns a function that runs work on a new goroutine and waits for it, so that the caller's stack does not
// grow. A panic of work goes on in the caller. The function allocates nothing, and its calls must not overlap.
func Separate(work func()) func() {
	var done sync.WaitGroup
	var relay panics.Relay
	run := func() {
		Reserve()
		defer done.Done()
		relay.Run(work)
	}
	return func() {
		done.Add(1)
		go run()
		done.Wait()
		relay.Resume()
	}
}
