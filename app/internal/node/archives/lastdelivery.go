package archives

import (
	"context"
	"path/filepath"

	"parley/internal/base/panics"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/receipts"
)

// delivery is a file that a feed has delivered to a directory.
type delivery struct {
	name   string
	sha256 []byte
	cutAt  event.Offset // of the event with which the delivery began
}

// deliveryTarget selects deliveries.
type deliveryTarget struct {
	feed string
	dir  string          // "": that of the configuration file, which the log does not name
	by   event.Principal // "": any node
}

// lastDeliveries follows the receipts, and keeps the last delivery of each target.
type lastDeliveries struct {
	mu    panics.Mutex
	read  event.Offset
	dirs  map[string]string       // by feed
	cutAt map[string]event.Offset // by feed; 0: its directory has changed since, so the file may be in either
	last  map[deliveryTarget]*delivery
}

func (l *lastDeliveries) follow(rows *receipts.Receipts) error {
	l.mu.LockLong()
	defer l.mu.Unlock()
	if l.last == nil {
		l.dirs, l.cutAt, l.last = map[string]string{}, map[string]event.Offset{}, map[deliveryTarget]*delivery{}
	}
	return rows.From(l.read+1, func(r *receipts.Row) bool {
		l.read = r.Offset
		switch {
		case r.Kind == event.KindFeedSet && filepath.Clean(r.Name) != l.dirs[r.Feed]:
			l.dirs[r.Feed], l.cutAt[r.Feed] = filepath.Clean(r.Name), 0
		case r.Kind == event.KindFeedCut:
			l.cutAt[r.Feed] = r.Offset
		case r.Kind == event.KindFeedReceipt && r.Name != "" && l.cutAt[r.Feed] != 0:
			file := &delivery{name: r.Name, sha256: r.SHA256, cutAt: l.cutAt[r.Feed]}
			l.last[deliveryTarget{r.Feed, l.dirs[r.Feed], ""}] = file
			l.last[deliveryTarget{r.Feed, l.dirs[r.Feed], r.By}] = file
		}
		return true
	})
}

func (l *lastDeliveries) of(target deliveryTarget) *delivery {
	l.mu.LockLong()
	defer l.mu.Unlock()
	return l.last[target]
}

// wentTo reports whether any feed of the log has delivered to a directory.
func (l *lastDeliveries) wentTo(dir string) bool {
	l.mu.LockLong()
	defer l.mu.Unlock()
	for target := range l.last {
		if target.dir == filepath.Clean(dir) {
			return true
		}
	}
	return false
}

// followReceipts brings Archives.deliveries up to the end of the log.
func (a *Archives) followReceipts(ctx context.Context) error {
	if err := a.Views.Receipts.WaitFor(ctx, a.Log.Head().Offset); err != nil {
		return err
	}
	return a.deliveries.follow(a.Views.Receipts.Rows)
}

// lastDelivery returns the last file that a feed has delivered to a directory, or nil.
func (a *Archives) lastDelivery(ctx context.Context, fd *chat.Feed, dir string) (*delivery, error) {
	if err := a.followReceipts(ctx); err != nil {
		return nil, err
	}
	target := deliveryTarget{feed: fd.Name}
	if fd.Configured() {
		target.dir = filepath.Clean(dir)
	}
	if a.Config.Private(dir) { // no other node can deliver there
		target.by = event.NodePrincipal(a.Pool.Node())
	}
	return a.deliveries.of(target), nil
}
