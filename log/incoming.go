package log

import (
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"

	"parley/log/event"
)

// bytesPerVerifier is the amount of data for which another goroutine pays.
const bytesPerVerifier = 32 << 10

// verifyAll decodes and verifies records that are to be appended. The entry of a record that is no command is nil.
// A node that catches up gets hundreds at once while its leader waits, so several processors share them.
func (l *Log) verifyAll(records []Record) ([]*entry, error) {
	entries, failures := make([]*entry, len(records)), make([]error, len(records))
	unknown := 0 // bytes
	for i := range records {
		if r := &records[i]; r.Type == typeCommand {
			entries[i] = readBack(r.Index, l.expected.take(r.Data))
			if entries[i] == nil {
				unknown += len(r.Data)
			}
		}
	}
	var taken atomic.Int64
	verify := func() {
		var auditor event.Auditor
		for i := taken.Add(1) - 1; i < int64(len(records)); i = taken.Add(1) - 1 {
			if records[i].Type == typeCommand && entries[i] == nil {
				entries[i], failures[i] = verifyRecord(&auditor, &records[i])
			}
		}
	}
	var others sync.WaitGroup
	for range min(runtime.GOMAXPROCS(0), len(records), unknown/bytesPerVerifier) - 1 {
		others.Go(verify)
	}
	verify()
	others.Wait()
	for i, err := range failures {
		if err != nil {
			return nil, fmt.Errorf("cannot append entry %d: %w", records[i].Index, invalid(err))
		}
	}
	return entries, nil
}

func verifyRecord(a *event.Auditor, r *Record) (*entry, error) {
	head, bodies, err := event.Split(r.Data)
	if err != nil {
		return nil, err
	}
	return newEntry(a, r.Index, head, bodies)
}
