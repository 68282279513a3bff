package sipfront

import "time"

// CheckCredentials runs the periodic check of the devices' credentials for a given time.
func (f *Front) CheckCredentials(now time.Time) { f.checkCredentials(now) }
