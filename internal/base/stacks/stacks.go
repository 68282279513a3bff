// Package stacks keeps the stacks of idle connections small. Go doubles a stack when a call needs more, and copies all
// its frames for that. Only a later garbage collection may halve it, with another copy.
package stacks

import (
	"errors"
	"fmt"
	"net/http"
	"runtime/debug"
	"sync"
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
// grow. A panic of work goes on in the caller, as a text with the stack; http.ErrAbortHandler goes on as it is. The
// function allocates nothing, and its calls must not overlap.
func Separate(work func()) func() {
	var done sync.WaitGroup
	var failure any
	run := func() {
		Reserve()
		defer done.Done()
		defer func() {
			failure = recover()
			if err, _ := failure.(error); failure != nil && !errors.Is(err, http.ErrAbortHandler) {
				failure = fmt.Sprintf("%v\n%s", failure, debug.Stack())
			}
		}()
		work()
	}
	return func() {
		done.Add(1)
		go run()
		done.Wait()
		if failure != nil {
			panic(failure)
		}
	}
}
