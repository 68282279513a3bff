package compliance

import "parley/log/event"

// Tidy deletes the temporary files of a feed that earlier processes of these nodes left. Adapters use it to implement
// Tidier. If a lost node still runs and writes, it gets an error and tries again.
func (a *Archive) Tidy(feed string, nodes []event.NodeID) error {
	return a.tidy(feed, tempCut, nodes)
}
