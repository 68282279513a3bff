package event

import (
	"fmt"
	"regexp"
	"strconv"
	"time"
)

// A timeline is one history of a pool. The first has the number 0, and each restore, recovery or rollback begins
// another (PoolRecovered). A pool cannot know which numbers were used by histories that it has lost. So a number is the
// second in which the timeline began, followed by five random digits. JavaScript keeps these 15 digits exactly.
const timelinesPerSecond = 100_000

// NextTimeline returns the number of a timeline that begins at a time. It is above the number after.
func NextTimeline(after uint64, at Time, random uint64) uint64 {
	second := max(uint64(max(at, 0))/uint64(time.Second), after/timelinesPerSecond+1)
	return second*timelinesPerSecond + random%timelinesPerSecond
}

// BeginsTimeline reports whether an event is the first one of a timeline, or repeats its number (ExtendsLoss).
func BeginsTimeline(e Event) bool {
	recovered, ok := e.(*PoolRecovered)
	return ok && recovered.Timeline != 0
}

// TimelineStart returns the second in which a timeline began.
func TimelineStart(timeline uint64) Time {
	return Time(timeline/timelinesPerSecond) * Time(time.Second)
}

// TimelineTag returns what the names of files have on a timeline, such as ".t179855004512345". It is empty on the
// first timeline.
func TimelineTag(timeline uint64) string {
	if timeline == 0 {
		return ""
	}
	return fmt.Sprintf(".t%015d", timeline)
}

var timelineTag = regexp.MustCompile(`^\.t(\d{15})(?:[-.]|$)`)

// TimelineOfTag returns the timeline whose tag begins a text, or 0 if no tag does.
func TimelineOfTag(text string) uint64 {
	m := timelineTag.FindStringSubmatch(text)
	if m == nil {
		return 0
	}
	timeline, _ := strconv.ParseUint(m[1], 10, 64) // 15 digits fit
	return timeline
}
