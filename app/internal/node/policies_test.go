package node

import (
	"errors"
	"fmt"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

func TestSequencerCompilesNoPolicy(t *testing.T) {
	t.Parallel()
	n := newTrio(t).nodes[0]
	info := event.ContentPolicyInfo{Action: event.ActionBlock}
	until(t, "a new list of terms is postponed", func() bool { // one can be ready at once, so each attempt has its own
		decider, head, err := n.agent.Scratch(t.Context(), n.log.Head())
		if err != nil { // an event has arrived meanwhile
			return false
		}
		info.Terms = append(info.Terms, fmt.Sprint("term", len(info.Terms)))
		_, _, err = decider.Decide(chat.Request{
			Origin:  chat.Origin{By: "admin:boss"}.AsPool(),
			Command: &chatcmd.SetContentPolicy{Name: "Watch", Info: info},
		}, head.At+1)
		return errors.As(err, new(interface{ Ready() <-chan struct{} }))
	})
}
