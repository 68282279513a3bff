package gate

import (
	"maps"
	"time"

	"parley/internal/base/panics"
	"parley/log/event"
)

// ViewingLasts is how long the record of a download covers the further parts that a viewer fetches.
const ViewingLasts = 10 * time.Minute

// Viewings remembers which devices have just opened which files in a viewer. Set Now before its first use.
type Viewings struct {
	Now func() event.Time

	mu   panics.Mutex
	ends map[viewing]event.Time
}

type viewing struct {
	user   event.Principal
	device event.Endpoint
	file   event.FileID
}

func (v *Viewings) has(which viewing) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.Now() < v.ends[which]
}

// add notes a download that was just recorded.
func (v *Viewings) add(which viewing) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.ends == nil {
		v.ends = map[viewing]event.Time{}
	}
	now := v.Now()
	maps.DeleteFunc(v.ends, func(_ viewing, end event.Time) bool { return end <= now })
	v.ends[which] = now + event.Time(ViewingLasts)
}
