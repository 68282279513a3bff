package node

import (
	"context"
	"errors"
	"time"

	"parley/internal/base/wait"
	"parley/internal/past/recipients"
)

const (
	completeHoldsEvery = 5 * time.Second
	// completeHoldsPause is how many times as long as a check of the holds took the node waits after it.
	completeHoldsPause = 10
)

// completeHolds adds to legal holds the direct conversations that only the log knows of, while this node leads.
func (n *Node) completeHolds() {
	completer := &recipients.HoldCompleter{Finder: recipients.Finder{Log: n.log, Index: n.views.Postings.Rows}}
	n.wg.Go(func() {
		for range wait.NowAndTicks(n.run, completeHoldsEvery) {
			if !n.agent.IsLeader() {
				continue
			}
			began := time.Now()
			err := n.addMissingConversations(n.run, completer)
			pause := completeHoldsPause * time.Since(began)
			if err != nil && n.run.Err() == nil {
				n.logger.Warn("a legal hold may lack a direct conversation; the node tries again", keyError, err)
				pause = max(pause, time.Minute)
			}
			if wait.Sleep(n.run, pause) != nil {
				return
			}
		}
	})
}

func (n *Node) addMissingConversations(ctx context.Context, completer *recipients.HoldCompleter) error {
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
