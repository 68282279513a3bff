package compliance

import (
	"path/filepath"
	"slices"

	"parley/log/event"
	"parley/projections/receipts"
)

// directory returns the cleaned path, or "" for a feed without a directory.
func directory(name string) string {
	if name == "" {
		return ""
	}
	return filepath.Clean(name)
}

// DeliveredDirs returns, by feed, the directories to which a node has delivered files, including former directories of
// a feed and those of removed feeds. Those of the nodes' configuration files are not among them, because the log does
// not have them.
func DeliveredDirs(list *receipts.Receipts, node event.NodeID) (map[string][]string, error) {
	present, dirs := map[string]string{}, map[string][]string{}
	err := list.From(1, func(r *receipts.Row) bool {
		dir := present[r.Feed]
		switch {
		case r.Kind == event.KindFeedSet:
			present[r.Feed] = directory(r.Name)
		case r.Kind != event.KindFeedReceipt || r.Name == "" || r.By != event.NodePrincipal(node):
		case dir != "" && !slices.Contains(dirs[r.Feed], dir):
			dirs[r.Feed] = append(dirs[r.Feed], dir)
		}
		return true
	})
	return dirs, err
}
