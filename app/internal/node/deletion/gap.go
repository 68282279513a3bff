package deletion

import (
	"regexp"
	"time"
)

// The audit log has one cause for all pauses by the clock. Only their stored detail shows the direction of the step.
var stepAhead = regexp.MustCompile(`the time went from (\S+) to (\S+),`)

// Gap returns the time without events that has caused a pause, given its detail or its description. The usual reason
// for a gap is a stop. Gap reports false for other pauses, such as that for a clock which went back.
func Gap(pause string) (length time.Duration, isGap bool) {
	times := stepAhead.FindStringSubmatch(pause)
	if times == nil {
		return 0, false
	}
	from, fromErr := time.Parse(time.RFC3339, times[1])
	to, toErr := time.Parse(time.RFC3339, times[2])
	return to.Sub(from), fromErr == nil && toErr == nil
}
