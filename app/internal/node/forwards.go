package node

import (
	"context"
	"time"

	"parley/internal/base/wait"
	"parley/internal/past/originals"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/forwards"
)

const (
	originalsWithin = time.Second     // how long a post waits for the history
	forwardsWithin  = 5 * time.Second // how long an administrator's command waits for the job forwards
)

func (n *Node) originals() originals.Finder {
	return originals.Finder{History: n.views.History, Unlogged: n.views.Finder.Unlogged,
		Log: n.log, Index: n.views.Postings.Rows}
}

// withOriginals returns a command that posts a text with the messages that the text links to. It returns other
// commands as they are.
func (n *Node) withOriginals(author event.Principal, command chat.Command) chat.Command {
	var post *chat.Post
	switch c := command.(type) {
	case *chat.Post:
		post = c
	case *chat.Correct:
		post = &c.New
	default:
		return command
	}
	targets := forwards.FirstTargets(
		&event.ChatMessage{Text: post.Text, Title: post.Title, RTF: post.RTF, Links: post.Links})
	if len(targets) == 0 || !n.views.State().Uses(event.Format08) {
		return command
	}
	ctx, cancel := context.WithTimeout(n.run, originalsWithin)
	defer cancel()
	completed := *post // the caller may submit its command again
	completed.Originals = n.originals().ForPost(ctx, n.views.State(), author, targets)
	if c, isCorrection := command.(*chat.Correct); isCorrection {
		correction := *c
		correction.New = completed
		return &correction
	}
	return &completed
}

func (n *Node) completeForwards(ctx context.Context) error {
	return n.originals().Complete(ctx, n.agent)
}

// awaitForwards gives the leader a moment to record the missing forwards. Until it has, legal holds keep more than they
// must, and searches miss those forwards.
func (n *Node) awaitForwards(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, forwardsWithin)
	defer cancel()
	for n.views.State().LacksForwards() {
		if wait.Sleep(ctx, 20*time.Millisecond) != nil {
			return
		}
	}
}
