package archives

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"parley/app/internal/config"
	"parley/compliance/adaptertest"
	"parley/internal/admin/adminapi"
	"parley/internal/storage/destination"
	"parley/log/event"
	"parley/projections/chat"
)

// newLog is a log of which the marks know nothing.
type newLog struct{ destination.Log }

func (newLog) Head() (destination.Position, error) { return destination.Position{}, nil }

// copyOfMarkedDirectory skips the test on a file system that does not tell a file from its copy.
func copyOfMarkedDirectory(t *testing.T, guard *destination.Guard) string {
	t.Helper()
	share, dir := destination.Place{Dir: t.TempDir()}, t.TempDir()
	err := errors.Join(share.Mark(t.Context(), dirMode), share.Vouch(t.Context(), "n1"),
		os.CopyFS(dir, os.DirFS(share.Dir)))
	if err != nil {
		t.Fatal(err)
	}
	mark, err := guard.Provenance(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	if !mark.Copy {
		t.Skip("this file system does not reveal a copy")
	}
	return dir
}

// poolAfterDelivery returns a pool in which n2 has delivered the feed "f" to a directory.
func poolAfterDelivery(dir string) *adaptertest.World {
	w, _ := adaptertest.Scene()
	owner := chat.Origin{By: event.NodePrincipal("n2"), Node: "n2", Trusted: true}
	do := func(c chat.Command) { w.Must(chat.Request{Origin: owner, Command: c}) }
	do(&chat.SetFeed{Feed: "f", Info: *fromFile("jsonl", dir)})
	do(&chat.ClaimFeed{Feed: "f"})
	last := w.Head()
	do(&chat.CutFeed{Feed: "f", Epoch: 1, First: 1, Last: last})
	do(&chat.ReceiptFeed{Receipt: event.FeedReceipt{Feed: "f", Epoch: 1, First: 1, Last: last}})
	return w
}

func TestWhoAcceptsAnOldCopy(t *testing.T) {
	for name, c := range map[string]struct {
		nodes                          int
		isPrivate, isRestored, accepts bool
	}{
		"a cluster":                 {nodes: 3},
		"a single server":           {nodes: 1, accepts: true},
		"a directory for each node": {nodes: 3, isPrivate: true, accepts: true},
		"a restored cluster":        {nodes: 3, isRestored: true, accepts: true},
	} {
		t.Run(name, func(t *testing.T) {
			guard := &destination.Guard{Log: newLog{}}
			dir := copyOfMarkedDirectory(t, guard)
			w := poolAfterDelivery(dir)
			a := &Archives{Pool: w.Node("n1"), Config: &config.Config{}, Destinations: guard,
				Members: func() []adminapi.Member { return make([]adminapi.Member, c.nodes) }}
			if c.isPrivate {
				a.Config.TLS.Key = filepath.Join(filepath.Dir(dir), "node.key")
			}
			if c.isRestored {
				w.RaiseFormat(event.PreviousFormat)
				w.Must(chat.Request{Origin: chat.Origin{By: "admin:test", Trusted: true},
					Command: &chat.RecordRecovery{Recovery: event.PoolRecovered{Timeline: 1}}})
			}
			watch := &directoryWatch{Archives: a, feed: "f"}
			if warning := watch.checkNoStaleCopy(t.Context(), dir); (warning == nil) != c.accepts {
				t.Errorf("the warning of a node that does not own the feed: %v", warning)
			}
			if !c.accepts {
				return // TestOwnerWritesNothingToAStaleCopy has the refusal, which needs the receipts
			}
			if err := a.checkNotStale(t.Context(), dir); err != nil {
				t.Errorf("the delivery is refused: %v", err)
			}
		})
	}
}
