package backup

import (
	"context"
	"fmt"
	"io"
	"net/url"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
	"parley/internal/storage/destination"
	"parley/log"
	"parley/log/event"
)

// SignedWith returns the key that signs checkpoints according to the log of a stopped node, "" if the pool has its first one.
func SignedWith(ctx context.Context, l *log.Log, last event.Offset) (key string, err error) {
	for next := event.Offset(1); next <= last; {
		run, err := l.Read(next, 512)
		if err == nil {
			err = ctx.Err()
		}
		if err != nil || len(run) == 0 {
			return key, err
		}
		for _, e := range run {
			if v, ok := e.Event.(*event.SigningKeyRotated); ok && e.Offset <= last {
				key = v.New
			}
		}
		next = run[len(run)-1].Offset + 1
	}
	return key, nil
}

// CopyPool gets the log and the contents of shared files from a running node.
func CopyPool(ctx context.Context, c *apiclient.Client, after Mark, shared event.Offset, w io.Writer) error {
	return copyPool(ctx, c, after, shared, nil, w)
}

// copyPool is CopyPool that lets the log record the destination, unless that is nil.
func copyPool(ctx context.Context, c *apiclient.Client, after Mark, shared event.Offset, to *destination.Place,
	w io.Writer) error {
	q := url.Values{"files": {fmt.Sprint(shared)}}
	if after.Entry > 0 {
		q.Set("after", after.String())
	}
	if to != nil {
		q.Set("to", to.String())
		if anchor := to.Anchor(); anchor != "" {
			q.Set("anchor", anchor)
		}
	}
	return c.Stream(ctx, apiclient.Get(q, "backup"), func(line []byte) error {
		b, err := adminapi.PieceOf(line)
		if err != nil {
			return fmt.Errorf("read the answer: %w", err)
		}
		_, err = w.Write(b)
		return err
	})
}
