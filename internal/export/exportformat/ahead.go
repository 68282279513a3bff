package exportformat

import (
	"io"
	"sync"

	"parley/internal/base/panics"
)

// chunkBytes is how much of a file ReadAhead hands over at once. It is at most two chunks ahead.
const chunkBytes = 1 << 20

// chunk has consecutive rows, and the error that follows them.
type chunk struct {
	rows []Row
	err  error
}

// ReadAhead parses a file on another goroutine. next returns what a.Next would. Use neither the reader nor its file
// until stop has returned, and do not call next after that.
func ReadAhead(a *Reader) (next func() (Row, error), stop func()) {
	chunks, stopped := make(chan chunk), make(chan struct{})
	var parsing panics.WaitGroup
	parsing.Go(func() {
		defer close(chunks)
		for c := (chunk{}); c.err == nil; {
			c = readChunk(a)
			select {
			case chunks <- c:
			case <-stopped:
				return
			}
		}
	})
	var current chunk
	next = func() (Row, error) {
		for len(current.rows) == 0 {
			if current.err != nil {
				return Row{}, current.err
			}
			var isOpen bool
			if current, isOpen = <-chunks; !isOpen {
				parsing.Wait() // only a panic ends the chunks without an error, and it goes on here
				current.err = io.ErrUnexpectedEOF
			}
		}
		row := current.rows[0]
		current.rows = current.rows[1:]
		return row, nil
	}
	return next, sync.OnceFunc(func() {
		close(stopped)
		parsing.Wait()
	})
}

func readChunk(a *Reader) (c chunk) {
	const leastRowBytes = 128 // even an empty line takes memory
	for size := 0; size < chunkBytes; size += max(len(a.buf), leastRowBytes) {
		var row Row
		if row, c.err = a.Next(); c.err != nil {
			break
		}
		c.rows = append(c.rows, row)
	}
	return c
}
