package filesearch

import (
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"parley/log/event"
)

// Unavailable stands for the outcome of a file that is not in this pool, or that the searcher may not have.
const Unavailable event.FileOutcome = "unavailable"

// Counts has the numbers of files by the outcome of their reading.
type Counts map[event.FileOutcome]int

// Outcome returns what came of reading a file, as far as the searcher may know.
func (s *Search) Outcome(id event.FileID) event.FileOutcome {
	if f, ok := s.File(id); ok {
		return f.Outcome
	}
	return Unavailable
}

// Unsearched returns how many files a search has not wholly looked into.
func (c Counts) Unsearched() (count int) {
	for outcome, n := range c {
		if outcome != event.FileComplete {
			count += n
		}
	}
	return count
}

var reasons = []struct {
	outcome event.FileOutcome
	words   string
}{
	{event.FilePartial, "partly read"}, {event.FileScan, "picture or scan"}, {event.FilePassword, "password"},
	{event.FileOtherType, "other type"}, {event.FileFailed, "failed"}, {event.FileWaiting, "waiting"},
	{Unavailable, "not in this pool"},
}

// WhyUnsearched says for people why a search has not wholly looked into a file, or returns "" if it has.
func WhyUnsearched(outcome event.FileOutcome) string {
	if outcome == event.FileComplete {
		return ""
	}
	for _, reason := range reasons {
		if reason.outcome == outcome {
			return reason.words
		}
	}
	return string(outcome) // of a later version
}

// Reasons says why files are unsearched, as in "picture or scan: 2; waiting: 1".
func (c Counts) Reasons() string {
	var parts []string
	for _, reason := range reasons {
		if n := c[reason.outcome]; n > 0 {
			parts = append(parts, fmt.Sprintf("%s: %d", reason.words, n))
		}
	}
	return strings.Join(parts, "; ")
}

// Encode returns the counts for a header, as in "read=5&scan=2".
func (c Counts) Encode() string {
	values := url.Values{}
	for outcome, n := range c {
		values.Set(string(outcome), strconv.Itoa(n))
	}
	return values.Encode()
}
