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
		if err := a.changeMember(cmd, "pool drain", r); err != nil || undo || f.WhatIf {
			return err
		}
		listFeeds := func(ctx context.Context) (feeds []adminapi.FeedStatus, err error) {
			err = a.Pool().Do(ctx, apiclient.Get(nil, "feeds"), &feeds)
			return feeds, err
		}
		stop := a.Waits("pool drain: waiting until the feeds of %s have moved", args[0])
		warnings := awaitFeedsMoved(cmd.Context(), event.NodeID(args[0]), listFeeds)
		stop()
		a.Warn(warnings...)
		return nil
	}
	return cmd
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
		if slices.Contains([]string{"delivering", "catching_up", "failing", adminapi.FeedDamaged}, feed.State) {
			why = "its batch is not delivered yet, or " + why
		}
		warnings = append(warnings, fmt.Sprintf("%s keeps feed %s, because %s; archiving can stop while %[1]s is "+
			"down. `parley feed list` shows when the feed has moved", node, feed.Feed, why))
	}
	return warnings
}
