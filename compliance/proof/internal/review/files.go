package review

// This file says how much of the uploads of the supervised people the content policies could check.

import (
	"fmt"
	"slices"
	"strings"

	"parley/log/event"
)

// These take the place of an outcome.
const (
	fileRemovedUnread event.FileOutcome = "removed_unread" // before it was read
	fileReadingOff    event.FileOutcome = "reading_off"    // at its upload, so no policy has checked it
)

// countFiles counts the uploads of the supervised people by their outcomes, and finds the pauses of reading.
func (c *Check) countFiles(find Finder) (map[event.FileOutcome]int, []Pause, error) {
	pauses, paused, err := c.findPauses(find)
	if err != nil {
		return nil, nil, err
	}
	outcomes := map[event.Offset]event.FileOutcome{} // by upload
	endWait := func(upload event.Offset, outcome event.FileOutcome) {
		if outcomes[upload] == event.FileWaiting {
			outcomes[upload] = outcome
		}
	}
	kinds := []event.Kind{event.KindFileUploaded, event.KindFileRead, event.KindFilesRemoved}
	err = find(c.events.First, c.marker, kinds, func(e *event.Envelope) {
		switch v := e.Event.(type) {
		case *event.FileUploaded:
			if c.events.has(e.Offset) && c.supervised[e.By].Has(e.Offset) {
				outcomes[e.Offset] = event.FileWaiting
			}
			if slices.ContainsFunc(paused, func(r Range) bool { return r.has(e.Offset) }) {
				endWait(e.Offset, fileReadingOff)
			}
		case *event.FileRead:
			endWait(v.Upload, v.Outcome)
		case *event.FilesRemoved:
			for _, file := range v.Files {
				endWait(file.Offset, fileRemovedUnread)
			}
		}
	})
	counts := map[event.FileOutcome]int{}
	for _, outcome := range outcomes {
		counts[outcome]++
	}
	return counts, pauses, err
}

// findPauses returns the pauses of reading that overlap the report, and the events of each.
func (c *Check) findPauses(find Finder) (pauses []Pause, events []Range, err error) {
	err = find(1, c.marker, []event.Kind{event.KindFileReadingSet}, func(e *event.Envelope) {
		set, ok := e.Event.(*event.FileReadingSet)
		last := len(pauses) - 1
		switch isOff := last >= 0 && pauses[last].Until == 0; {
		case !ok, set.Off == isOff, set.Off && e.Offset > c.events.Last:
		case set.Off:
			pauses, events = append(pauses, Pause{Since: e.At}), append(events, Range{First: e.Offset, Last: c.marker})
		case e.Offset < c.events.First:
			pauses, events = pauses[:last], events[:last]
		default:
			pauses[last].Until, events[last].Last = e.At, e.Offset
		}
	})
	return pauses, events, err
}

// pauseWarnings returns a warning for each pause of reading.
func (r *Report) pauseWarnings() (warnings []string) {
	if !r.checksFiles() {
		return nil
	}
	for _, pause := range r.vouched.ReadingOff {
		during := fmt.Sprintf("has been off since %s", when(pause.Since))
		if pause.Until != 0 {
			during = fmt.Sprintf("was off from %s to %s", when(pause.Since), when(pause.Until))
		}
		warnings = append(warnings,
			"The reading of files "+during+". No content policy has checked the contents of the uploads of that time.")
	}
	return warnings
}

// checksFiles reports whether a content policy has ever checked the contents of files. Only then may the words differ
// from those of release 0.6, whose verifier says that it is too old for such a policy.
func (r *Report) checksFiles() bool {
	return slices.ContainsFunc(r.check.changes, func(e *event.Envelope) bool {
		set, ok := e.Event.(*event.ContentPolicySet)
		return ok && set.Info.Files
	})
}

func (r *Report) fileLines() (lines []string) {
	if !r.checksFiles() {
		return nil
	}
	for _, outcome := range append(slices.Clip(event.FileOutcomes()), fileRemovedUnread, fileReadingOff) {
		lines = append(lines,
			fmt.Sprintf("%s: %d", strings.ReplaceAll(string(outcome), "_", " "), r.vouched.Files[outcome]))
	}
	return lines
}
