package core

import (
	"context"
	"net/http"

	"parley/internal/storage/locked"
	"parley/projections/chat"
)

// shortLocks names the feeds whose lock a change leaves shorter than a retention: those that the change has set, and
// those for which it has made the retention longer.
func shortLocks(before, after *chat.State) (warnings []string) {
	for fd := range after.Feeds() {
		text := locked.ShortLock(after, &fd)
		if text == "" {
			continue
		}
		if old, _ := before.Feed(fd.Name); old.Revision != fd.Revision || locked.ShortLock(before, &old) != text {
			warnings = append(warnings, "feed "+fd.Name+": "+text)
		}
	}
	return warnings
}

// warnOfShortLocks adds the shortLocks of a request that has changed something to its answer.
func warnOfShortLocks(ctx context.Context, w http.ResponseWriter, after *chat.State) {
	if ask, _ := ctx.Value(AskedKey{}).(Asked); ask.start != nil {
		AddLateWarnings(w, shortLocks(ask.start, after))
	}
}
