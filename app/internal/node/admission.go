package node

import (
	"context"

	"parley/log/event"
	"parley/search"
	"parley/sipfront/commands"
)

// submitted is a request on its way to the leader.
type submitted struct {
	answered chan struct{}
	at       event.Offset // of its outcome; set before answered is closed
}

// catchUp goes the way of a post, behind all that was submitted and committed so far, until ctx ends.
func (n *Node) catchUp(ctx context.Context) {
	var at event.Offset
	if s := n.newest.Load(); s != nil {
		select {
		case <-s.answered:
			at = s.at
		case <-ctx.Done():
			return
		}
	}
	if n.run.Err() != nil { // nothing is applied any more
		return
	}
	_ = n.admin().Await(ctx, max(at, n.log.Head().Offset)) // it fails when ctx ends
	if f := n.browser.Load(); f != nil {
		f.Settle(ctx)
	}
}

// FindMessages searches when few other searches run.
func (b backend) FindMessages(ctx context.Context, q commands.MessageQuery) (ids []uint64, total uint64, err error) {
	done, err := b.admission.Searching(ctx)
	if err != nil {
		return nil, 0, err
	}
	defer done()
	return b.Views.FindMessages(ctx, q)
}

// FindMessages searches when few other searches run.
func (b webBackend) FindMessages(ctx context.Context, q search.MessageQuery, visible func(event.RoomID) bool) ([]search.Hit, error) {
	done, err := b.admission.Searching(ctx)
	if err != nil {
		return nil, err
	}
	defer done()
	q.ExpiredUpTo = b.ExpiredUpTo
	return b.Hits(ctx, q, visible)
}
