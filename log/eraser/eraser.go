// Package eraser erases the texts of removed messages from the files of a node. It follows the log and waits until a
// removal is committed and all compliance feeds have delivered the messages. Then it erases their texts from the log
// and from the projections. The log stores the position of the eraser (log.Log.Erased), so after a restart the eraser
// continues from that position.
package eraser

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"parley/internal/base/shortage"
	"parley/log"
	"parley/log/event"
)

// Attribute keys.
const (
	keyBodies = "bodies"
	keyOffset = "offset"
)

// DefaultGather is how long removals wait for others, because they can share a read of the log and a compaction.
const DefaultGather = 10 * time.Second

// Log is the part of *log.Log that the eraser needs.
type Log interface {
	Head() log.Head
	WaitFor(ctx context.Context, o event.Offset) error
	Erased() event.Offset
	Erase(ctx context.Context, to event.Offset, also ...func(context.Context) error) (int, error)
}

var _ Log = (*log.Log)(nil)

// Config of Run.
type Config struct {
	Log Log
	// Limit returns the offset up to which nobody needs removed bodies any more; removals above it wait. A feed must
	// get a message before its text is erased. nil: no limit.
	Limit func() event.Offset
	// Copies erase their copies of the bodies that removals up to an offset name. An error ends Run, and after the next
	// start the rest is repeated. After a lack of file descriptors or disk space, Run repeats it.
	Copies []func(ctx context.Context, to event.Offset) error
	Gather time.Duration // 0: DefaultGather
	Logger *slog.Logger  // nil: no log
}

// Run erases until ctx ends or the log is closed, and then returns nil. Any other end is an error after which nothing
// is erased: damage (event.ErrCorrupt), a failed disk (log.ErrFailed), or a removal that names an event that is not a
// message (log.ErrRemoval).
func Run(ctx context.Context, c Config) error {
	if c.Gather <= 0 {
		c.Gather = DefaultGather
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	err := run(ctx, c)
	if ctx.Err() != nil || errors.Is(err, log.ErrClosed) {
		return nil
	}
	return fmt.Errorf("cannot erase the texts of removed messages: %w", err)
}

func run(ctx context.Context, c Config) error {
	t := time.NewTimer(c.Gather)
	defer t.Stop()
	for {
		done := c.Log.Erased()
		if err := c.Log.WaitFor(ctx, done+1); err != nil {
			return err
		}
		t.Reset(c.Gather)
		select {
		case <-t.C:
		case <-ctx.Done():
			return ctx.Err()
		}
		to := c.Log.Head().Offset
		if c.Limit != nil {
			to = min(to, c.Limit())
		}
		if to <= done {
			continue
		}
		n, err := c.Log.Erase(ctx, to, func(ctx context.Context) error {
			for _, purge := range c.Copies {
				if err := purge(ctx, to); err != nil {
					return err
				}
			}
			return nil
		})
		if n > 0 {
			c.Logger.Info("the texts of removed messages were erased", keyBodies, n, keyOffset, uint64(to))
		}
		if shortage.Is(err) && !errors.Is(err, log.ErrFailed) {
			c.Logger.Warn("the erasure of removed messages is not complete, and is repeated", "error", err)
		} else if err != nil {
			return err
		}
	}
}
