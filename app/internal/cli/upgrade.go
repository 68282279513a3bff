package cli

import (
	"cmp"
	"context"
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
			if err := refuseOutdatedPool(cmd.Context(), c); err != nil {
				return shell.Failed("pool upgrade status", err)
			}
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
		return err
	}
	if obstacles := obstaclesUnknownToNode(ctx, c, u); len(obstacles) > 0 {
		return chat.RefuseUpgrade(obstacles)
	}
	if !u.Finished && len(u.Obstacles) == 0 { // otherwise nothing will change
		question := fmt.Sprintf("Finish the upgrade to %s? No node can go back afterwards.", u.NewestFormat)
		if len(u.HoldsToWiden) > 0 {
			question += " This also " + u.Widening() + "."
		}
		for _, lost := range u.LostWaysIn {
			const names = 5
			question += " It " + lost.Describe(names) + "."
		}
		if err := a.Confirm(f, question); err != nil {
			return err
		}
	}
	r := f.Request(http.MethodPost, nil, "upgrade", "finish")
	r.Patience = apiclient.ElectWithin
	r.Unconfirmed = a.Unconfirmed("pool upgrade finish")
	if !f.WhatIf {
		var finished adminapi.Upgrade
		if err := c.Do(ctx, r, &finished); err != nil {
			return err
		}
		return a.showUpgrade(finished)
	}
	var foreseen struct {
		adminapi.WhatIf
		LostWaysIn []adminapi.LostWayIn `json:"lost_ways_in,omitempty"`
	}
	foreseen.LostWaysIn = u.LostWaysIn
	switch err := c.Do(ctx, r, &foreseen); {
	case err != nil:
		return err
	case a.JSON:
		return a.Emit(foreseen)
	case len(foreseen.Events) == 0:
		a.Say("what if: nothing would change: the pool writes format %s already", u.NewestFormat)
	default:
		a.Say("what if: the pool would write format %s instead of %s, and no node could go back to an earlier release",
			u.NewestFormat, u.Format)
		if len(u.HoldsToWiden) > 0 {
			a.Say("what if: it also %s", u.Widening())
		}
		for _, lost := range u.LostWaysIn {
			a.Say("what if: it %s", lost.Describe(len(lost.Accounts)))
		}
	}
	return nil
}

// obstaclesUnknownToNode returns what prevents the upgrade to this version, if that has begun and u is from a node of
// the previous release. Such a node takes its own format for the newest, and calls the upgrade finished.
func obstaclesUnknownToNode(ctx context.Context, c *apiclient.Client, u adminapi.Upgrade) []string {
	finishesPrevious := !event.Knows(u.Format, event.PreviousFormat) // the nodes of this version wait for that
	if event.Knows(u.NewestFormat, event.NewestFormat) || finishesPrevious {
		return nil
	}
	nodes, err := c.Status(ctx)
	if err != nil {
		return []string{fmt.Sprintf("the answering node runs version %s, and the others are unknown (%v)",
			u.NewestFormat, err)}
	}
	isUpgraded := func(n adminapi.NodeStatus) bool {
		return n.Version != "" && event.Knows(n.Version, event.NewestFormat)
	}
	if !slices.ContainsFunc(nodes, isUpgraded) {
		return nil
	}
	return adminapi.UpgradeObstacles(nodes)
}

// refuseOutdatedPool refuses a pool whose format is too old for a rolling upgrade to this version.
func refuseOutdatedPool(ctx context.Context, c *apiclient.Client) error {
	var pool adminapi.PoolInfo
	if err := c.Do(ctx, apiclient.Get(nil, "pool"), &pool); err != nil {
		return err
	}
	format := cmp.Or(pool.Format, "0.2") // the first two releases name no format
	if !pool.Formed || event.Knows(format, event.PreviousFormat) {
		return nil
	}
	nodes, err := c.Status(ctx)
	if err != nil {
		return err
	}
	isOlder := func(n adminapi.NodeStatus) bool { return !event.Knows(n.Version, event.PreviousFormat) }
	cure := "First run `parley pool upgrade finish --server NODE` with a node of release " + event.PreviousFormat[1:]
	if slices.ContainsFunc(nodes, isOlder) {
		cure = "Make a backup with the old program, stop all nodes, and start them with the new version: " +
			"see 'parley manual operate/upgrade-from-older-releases'"
	}
	return chat.Refuse(chat.CodeConflict,
		"the pool has data of format %s, and a rolling upgrade to %s needs format %s. %s",
		format, chat.NewestFormat(), event.PreviousFormat[1:], cmp.Or(adminapi.AwaitsUpgrade(nodes), cure))
}

// remindOfUpgrade says after a rolling restart that only the last step of an upgrade is left.
func (a *app) remindOfUpgrade(ctx context.Context, c *apiclient.Client) {
	var u adminapi.Upgrade
	// The restart has succeeded whatever the answer is.
	if err := c.Do(ctx, apiclient.Get(nil, "upgrade"), &u); err == nil && !u.Finished && len(u.Obstacles) == 0 {
		a.Hint("%s", u.Summary())
	}
}
