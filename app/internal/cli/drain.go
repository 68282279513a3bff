package cli

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/app/internal/doctor"
	"parley/internal/admin/adminapi"
	"parley/internal/base/wait"
	"parley/log/event"
)

const (
	feedsMoveWithin = 10 * time.Second
	feedPollEvery   = 250 * time.Millisecond
)

func (a *app) poolDrainCmd() *cobra.Command {
	var f shell.ChangeFlags
	var undo bool
	cmd := &cobra.Command{
		Use:   "drain NODE",
		Short: "Make a node hand its clients and the leadership over to the others",
		Args:  cobra.ExactArgs(1),
	}
	cmd.Flags().BoolVar(&undo, "undo", false, "let a drained node accept clients again")
	f.Add(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		method := http.MethodPost
		if undo {
			method = http.MethodDelete
		}
		r := f.Request(method, nil, "members", args[0], "drain")
		r.Slow = true
		if err := a.changeMember(cmd, "pool drain", r); err != nil || undo {
			return err
		}
		node := event.NodeID(args[0])
		a.Warn(strandedSIPWarnings(cmd.Context(), node, a.Pool().Status)...)
		if f.WhatIf {
			return nil
		}
		listFeeds := func(ctx context.Context) (feeds []adminapi.FeedStatus, err error) {
			err = a.Pool().Do(ctx, apiclient.Get(nil, "feeds"), &feeds)
			return feeds, err
		}
		stop := a.Waits("pool drain: waiting until the feeds of %s have moved", args[0])
		warnings := awaitFeedsMoved(cmd.Context(), node, listFeeds)
		stop()
		a.Warn(warnings...)
		return nil
	}
	return cmd
}

// strandedSIPWarnings warns if the SIP clients of a drained node have no node to go to. The pool allows such a drain,
// because the only node with SIP must be restarted too.
func strandedSIPWarnings(
	ctx context.Context, drained event.NodeID, status func(context.Context) ([]adminapi.NodeStatus, error),
) []string {
	nodes, err := status(ctx)
	if err != nil {
		return []string{fmt.Sprintf("cannot tell whether all clients of %s have another node: %v", drained, err)}
	}
	needsNoWarning := func(n adminapi.NodeStatus) bool {
		if n.Node == drained {
			return n.NoSIP
		}
		return doctor.AcceptsSIP(n) && !n.Drained
	}
	if slices.ContainsFunc(nodes, needsNoWarning) {
		return nil
	}
	const text = "no SIP client can sign in while %s is drained, because no other node accepts SIP"
	return []string{fmt.Sprintf(text, drained)}
}

// awaitFeedsMoved waits briefly until a drained node delivers no feed. It returns a warning for each feed that stays.
func awaitFeedsMoved(
	ctx context.Context, node event.NodeID, listFeeds func(context.Context) ([]adminapi.FeedStatus, error),
) (warnings []string) {
	ctx, cancel := context.WithTimeout(ctx, feedsMoveWithin)
	defer cancel()
	needsNoMove := func(f adminapi.FeedStatus) bool { return f.Owner != node || f.State == "paused" }
	kept, err := listFeeds(ctx)
	if err != nil {
		return []string{fmt.Sprintf("cannot tell whether %s keeps a feed: %v", node, err)}
	}
	kept = slices.DeleteFunc(kept, needsNoMove)
	for len(kept) > 0 && wait.Sleep(ctx, feedPollEvery) == nil {
		if feeds, err := listFeeds(ctx); err == nil { // otherwise the last answer holds
			kept = slices.DeleteFunc(feeds, needsNoMove)
		}
	}
	for _, feed := range kept {
		why := "no other node has shown that it reaches the same destination"
		if feed.State == "delivering" || feed.State == "catching_up" || feed.State == "failing" {
			why = "its batch is not delivered yet, or " + why
		}
		warnings = append(warnings, fmt.Sprintf("%s keeps feed %s, because %s; archiving can stop while %[1]s is "+
			"down. `parley feed list` shows when the feed has moved", node, feed.Feed, why))
	}
	return warnings
}
