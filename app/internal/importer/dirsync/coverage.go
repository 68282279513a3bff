package dirsync

import "parley/projections/chat"

// coverageWarnings says whose messages a sync leaves less protected. A sync never waits for an approval, because it
// must be able to take access away. User administrators read its report, so holds and feeds have no names.
func coverageWarnings(before, after *chat.State) []string {
	return chat.CoverageWarnings(chat.CertainLosses(chat.CompareCoverage(before, after, after.At(), false)))
}
