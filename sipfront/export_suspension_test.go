package sipfront

import (
	"strconv"
	"time"

	"parley/log/event"
)

// CheckCredentials runs the periodic check of the devices' credentials for a given time.
func (f *Front) CheckCredentials(now time.Time) { f.checkCredentials(now) }

// CheckRequestsLater makes requests meet their sign-ins as if some time had passed.
func (f *Front) CheckRequestsLater(by time.Duration) { f.clockAhead.Store(int64(by)) }

// RememberedWarnings warns some devices of one user, and returns how many of them the node remembers.
func RememberedWarnings(devices int) int {
	var warnings deviceMemory[event.Time]
	for i := range devices {
		warnings.set(warnedDevice{endpoint: event.Endpoint(strconv.Itoa(i))}, 1)
	}
	return len(warnings.told)
}

// MaxSuspensions bounds the tables of suspended and of warned devices.
const MaxSuspensions = maxSuspensions
