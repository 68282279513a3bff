package heap

import (
	"math"
	"runtime"
	"runtime/debug"
	"sync"
)

// settings is locked while GOGC or GOMEMLIMIT is changed.
var settings sync.Mutex

// goroutinesPerGrant is how many goroutines one grant of credit is for. The credit also pays for allocations, so much
// more of it would let the heap pass its goal.
const goroutinesPerGrant = 512

// allocation keeps the compiler from leaving out an allocation. It is written while settings is locked.
var allocation *[64]byte

// grantAssistCredit spares some goroutines their share of the running collection, if there is one. live is the size of
// the heap after the last collection, and left is the headroom that remains.
//
// During a collection, each goroutine must help to mark 64 KiB before its first allocation, unless the collector's own
// workers have done that much in advance. A post to a large room wakes thousands of goroutines, most of them in
// net/http and crypto/tls, so it would wait for half of the collection. Go has no setting for this.
//
// But a goroutine that has helped may allocate more, the more headroom there is. When it ends, Go converts what it has
// not used back into marking, by the headroom of that moment, and lets all others draw on it. So one goroutine helps
// while the headroom is many times as large, and ends when it is as before. See gcAssistAlloc and gdestroy in package
// runtime. If a later Go works differently, this has no effect, and BenchmarkWakeUpDuringCollection shows that.
//
// If a collection ends while the headroom is enlarged, Go returns more free memory to the system until the next
// collection.
func grantAssistCredit(live, left int64) {
	settings.Lock()
	defer settings.Unlock()
	percent := debug.SetGCPercent(int(100 * goroutinesPerGrant * left / live))
	limit := debug.SetMemoryLimit(math.MaxInt64)
	restored := make(chan struct{})
	go func() {
		defer close(restored)
		allocation = new([64]byte)
		runtime.KeepAlive(allocation)
		debug.SetMemoryLimit(limit)
		debug.SetGCPercent(percent)
	}()
	<-restored
}
