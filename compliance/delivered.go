package compliance

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"parley/log/event"
	"parley/projections/receipts"
)

// Lacking returns the last receipt for a directory if none of the files that were delivered there is in it, and
// otherwise nil. static names the feeds of the configuration file that have this directory: the log does not say where
// those deliver. If only is not empty, the deliveries of other nodes do not count.
func Lacking(list *receipts.Receipts, dir string, static []string, only event.NodeID) (*receipts.Row, error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	there := map[string]bool{}
	for _, e := range entries {
		there[e.Name()] = true
	}
	// A delivery that was under way while its feed got the directory may have gone to the former one.
	usesDir, cutForDir := map[string]bool{}, map[string]bool{}
	for _, feed := range static {
		usesDir[feed] = true
	}
	var lacking *receipts.Row
	err = list.From(1, func(r *receipts.Row) bool {
		switch {
		case r.Kind == event.KindFeedSet:
			usesDir[r.Feed] = directory(r.Name) == directory(dir)
		case r.Kind == event.KindFeedCut:
			cutForDir[r.Feed] = usesDir[r.Feed]
		case r.Kind != event.KindFeedReceipt || r.Name == "":
		case there[r.Name]:
			lacking = nil
			return false
		case usesDir[r.Feed] && cutForDir[r.Feed] && (only == "" || r.By == event.NodePrincipal(only)):
			lacking = r
		}
		return true
	})
	if err != nil {
		return nil, fmt.Errorf("cannot read the receipts of the feeds: %w", err)
	}
	return lacking, nil
}
