package server

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"parley/app/internal/config"
)

// runBriefly implements setup.RunNode. The node logs nothing: its errors are returned.
func (a *runner) runBriefly(ctx context.Context, c config.Config, work func() error) error {
	n, err := a.open(c, slog.New(slog.DiscardHandler), a.adapters...)
	if err != nil {
		return fmt.Errorf("start the node: %w", err)
	}
	select {
	case <-n.Ready():
		err = work()
	case <-n.Done():
		err = fmt.Errorf("start the node: %w", n.Err())
	case <-ctx.Done():
		err = fmt.Errorf("start the node, which waits (%s): %w", n.Waits(), ctx.Err())
	}
	return errors.Join(err, stopAll([]runningNode{n}, []config.Config{c}))
}
