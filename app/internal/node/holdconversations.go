package node

import (
	"context"
	"errors"

	"parley/internal/base/jobs"
	"parley/internal/past/recipients"
)

// completeHolds returns a job's function that adds to legal holds what only the log knows of.
func (n *Node) completeHolds() jobs.Func {
	completer := &recipients.HoldCompleter{Finder: recipients.Finder{Log: n.log, Index: n.views.Postings.Rows}}
	return func(ctx context.Context) error { return n.addWhatHoldsMiss(ctx, completer) }
}

func (n *Node) addWhatHoldsMiss(ctx context.Context, completer *recipients.HoldCompleter) error {
	if n.views.HasCopies() { // what looks complete now is looked up again after the check
		completer = &recipients.HoldCompleter{Finder: completer.Finder}
	}
	commands, err := completer.Missing(ctx, n.views.State())
	for _, command := range commands {
		_, refused := n.agent.Submit(ctx, command)
		err = errors.Join(err, refused)
	}
	return err
}
