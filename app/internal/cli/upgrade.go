package cli

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

func (a *app) poolUpgradeCmd() *cobra.Command {
	return shell.Group("upgrade", "The last step of an upgrade", a.poolUpgradeStatusCmd(), a.poolUpgradeFinishCmd())
}

func (a *app) poolUpgradeStatusCmd() *cobra.Command {
	return &cobra.Command{
		Use:   "status",
		Short: "Show whether the upgrade is finished, and to which release the nodes can go back",
		Long:  shell.RoleNeeded(roles.PoolRead),
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var u adminapi.Upgrade
			c := a.Pool()
			if err := c.Do(cmd.Context(), apiclient.Get(nil, "upgrade"), &u); err != nil {
				return shell.Failed("pool upgrade status", err)
			}
			if obstacles := obstaclesUnknownToNode(cmd.Context(), c, u); len(obstacles) > 0 {
				u.NewestFormat, u.Finished, u.Obstacles = chat.NewestFormat(), false, obstacles
			}
			return a.showUpgrade(u)
		},
	}
}

func (a *app) showUpgrade(u adminapi.Upgrade) error {
	if a.JSON {
		return a.Emit(u)
	}
	for _, finding := range u.Findings() {
		a.Say("%s", finding.Text)
	}
	return nil
}

func (a *app) poolUpgradeFinishCmd() *cobra.Command {
	var f shell.ChangeFlags
	cmd := &cobra.Command{
		Use:     "finish",
		Short:   "Make the pool write the format of this version; no node can go back afterwards",
		Long:    shell.RoleNeeded(roles.PoolChange),
		Example: "  parley pool upgrade finish --dir pool --what-if\n  parley pool upgrade finish --dir pool",
		Args:    cobra.NoArgs,
	}
	f.Add(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return shell.Failed("pool upgrade finish", a.finishUpgrade(cmd.Context(), &f))
	}
	return cmd
}

func (a *app) finishUpgrade(ctx context.Context, f *shell.ChangeFlags) error {
	c := a.Pool()
	var u adminapi.Upgrade
	if err := c.Do(ctx, apiclient.Get(nil, "upgrade"), &u); err != nil {
		return nameOlderNodes(ctx, c, err)
	}
	if obstacles := obstaclesUnknownToNode(ctx, c, u); len(obstacles) > 0 {
		return chat.RefuseUpgrade(obstacles)
	}
	if !u.Finished && len(u.Obstacles) == 0 { // otherwise nothing will change
		question := fmt.Sprintf("Finish the upgrade to %s? No node can go back afterwards.", u.NewestFormat)
		if err := a.Confirm(f, question); err != nil {
			return err
		}
	}
	r := f.Request(http.MethodPost, nil, "upgrade", "finish")
	r.Patience = apiclient.ElectWithin
	r.Unconfirmed = a.Unconfirmed("pool upgrade finish")
	if !f.WhatIf {
		if err := c.Do(ctx, r, &u); err != nil {
			return nameOlderNodes(ctx, c, err)
		}
		return a.showUpgrade(u)
	}
	var foreseen adminapi.WhatIf
	switch err := c.Do(ctx, r, &foreseen); {
	case err != nil:
		return nameOlderNodes(ctx, c, err)
	case a.JSON:
		return a.Emit(foreseen)
	case len(foreseen.Events) == 0:
		a.Say("what if: nothing would change: the pool writes format %s already", u.NewestFormat)
	default:
		a.Say("what if: the pool would write format %s instead of %s, and no node could go back to an earlier release",
			u.NewestFormat, u.Format)
	}
	return nil
}

// obstaclesUnknownToNode returns what prevents the upgrade to this version, if that has begun and u is from a node of
// an earlier release. Such a node takes its own format for the newest, and calls the upgrade finished.
func obstaclesUnknownToNode(ctx context.Context, c *apiclient.Client, u adminapi.Upgrade) []string {
	newest := "v" + chat.NewestFormat()
	if event.Knows(u.NewestFormat, newest) {
		return nil
	}
	nodes, err := c.Status(ctx)
	if err != nil {
		return []string{fmt.Sprintf("the answering node runs version %s, and the others are unknown (%v)",
			u.NewestFormat, err)}
	}
	isUpgraded := func(n adminapi.NodeStatus) bool { return n.Version != "" && event.Knows(n.Version, newest) }
	if !slices.ContainsFunc(nodes, isUpgraded) {
		return nil
	}
	return adminapi.UpgradeObstacles(nodes)
}

// nameOlderNodes replaces the error of a node that is too old to know the request by the refusal that a new node gives.
func nameOlderNodes(ctx context.Context, c *apiclient.Client, err error) error {
	if !errors.Is(err, chat.ErrNotFound) {
		return err
	}
	nodes, statusErr := c.Status(ctx)
	if obstacles := adminapi.UpgradeObstacles(nodes); statusErr == nil && len(obstacles) > 0 {
		return chat.RefuseUpgrade(obstacles)
	}
	return err
}

// announceAutomaticStep warns before a rolling restart that can take a pool from format 0.2 to 0.3, which needs no
// command and cannot be undone. all is the status of the nodes, and order has those that will restart.
func (a *app) announceAutomaticStep(all []adminapi.NodeStatus, order []event.NodeID) {
	last := lastNodeBefore03(all, order)
	if last == "" {
		return
	}
	a.sayStep(last, "is the last node with release 0.2. If it restarts with a newer one, the pool moves to format 0.3 "+
		"by itself, and no node can go back to 0.2. To try the new release first, name only the other nodes")
}

// lastNodeBefore03 returns the node after whose restart no node would run release 0.2, or "" if there is none.
func lastNodeBefore03(all []adminapi.NodeStatus, order []event.NodeID) event.NodeID {
	last := -1
	for _, n := range all {
		if event.Knows(n.Version, event.Format03) {
			continue
		}
		position := slices.Index(order, n.Node)
		if position < 0 {
			return "" // this node keeps the pool in its format
		}
		last = max(last, position)
	}
	if last < 0 {
		return ""
	}
	return order[last]
}

// remindOfUpgrade says after a rolling restart that only the last step of an upgrade is left.
func (a *app) remindOfUpgrade(ctx context.Context, c *apiclient.Client) {
	var u adminapi.Upgrade
	// Nodes of earlier releases do not know the request, and the restart has succeeded whatever the answer is.
	if err := c.Do(ctx, apiclient.Get(nil, "upgrade"), &u); err == nil && !u.Finished && len(u.Obstacles) == 0 {
		a.Hint("%s", u.Summary())
	}
}
