package table

import (
	"math/rand/v2"
	"runtime"
	"testing"
)

// The indexes of read markers can have millions of rows in a large pool.
func TestIndexWastesLittleMemory(t *testing.T) {
	type session struct{ user, room uint64 }
	const users, rooms, most = 5000, 16, 30 // an entry has 16 bytes
	rng := rand.New(rand.NewPCG(1, 2))
	var rows []session
	for range users {
		user := rng.Uint64()
		for range rooms {
			rows = append(rows, session{user, rng.Uint64()})
		}
	}
	inUse := func() int {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int(m.HeapAlloc)
	}
	before := inUse()
	x := NewIndex(func(s *session) uint64 { return s.user }, func(a, b *session) bool { return a.room < b.room })
	for i := range rows {
		if i%200 == 0 { // as for each entry of the log
			x = Copy(x)
		}
		x.Set(&rows[i])
	}
	if perRow := (inUse() - before) / x.Len(); perRow > most {
		t.Errorf("the index takes %d bytes for a row, and should take at most %d", perRow, most)
	}
	runtime.KeepAlive(x)
}
