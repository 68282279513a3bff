package cli

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/shell"
	"parley/app/internal/doctor"
	"parley/internal/admin/adminapi"
	"parley/internal/base/class"
)

func (a *app) poolStatusCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show all nodes: the leader, how far each has read the audit log, and its sessions",
		Args:  cobra.NoArgs,
	}
	allReady := cmd.Flags().Bool("all-ready", false, "end with exit code 3 unless every node is ready")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		c := a.Pool()
		nodes, err := c.Status(cmd.Context())
		if err != nil {
			return shell.Failed("pool status", err)
		}
		seen := slices.Clone(nodes)
		c.Complete(cmd.Context(), nodes)
		verdict := cmp.Or(led(nodes), readiness(nodes, *allReady), reachability(seen, *allReady))
		if a.JSON {
			if err := shell.EmitAll(&a.Shell, nodes); err != nil {
				return err
			}
			return verdict
		}
		a.Table("NODE STATE APPLIED COMMITTED LAG VERSION SESSIONS CLIENTS READY VOTE SITE", func(row func(...any)) {
			for _, n := range nodes {
				ready := "no"
				if n.Ready {
					ready = "yes"
				}
				figures := []any{n.Applied, n.Committed, n.Lag, n.Version, n.Sessions, n.Clients, ready}
				runsUnheard := n.Version == "" && n.State != adminapi.StateDown && len(n.Failing) == 0
				if runsUnheard { // as when its HTTPS port is closed
					figures = slices.Repeat([]any{"-"}, len(figures))
				}
				place := []any{cmp.Or(n.Vote, "-"), cmp.Or(n.Site, "-")}
				row(slices.Concat([]any{n.Node, shownState(n)}, figures, place)...)
			}
		})
		for _, n := range nodes {
			if len(n.Failing) > 0 {
				a.Say("%s is not ready; failed checks: %s", n.Node, strings.Join(n.Failing, ", "))
			}
		}
		if doctor.IsTrial(nodes) {
			a.Say("%s", doctor.TrialNotice)
		}
		for _, loss := range doctor.Losses(nodes) {
			a.Say("%s", loss.Text)
		}
		a.Warn(warnings(nodes, c.Outsiders(cmd.Context(), seen)...)...)
		return verdict
	}
	return cmd
}

// shownState returns the state of a node for a table, with the reasons why it accepts no clients.
func shownState(n adminapi.NodeStatus) string {
	if n.Idle {
		n.State += ",idle"
	}
	if n.Drained {
		n.State += ",drained"
	}
	return n.State
}

// warnings returns the problems of all nodes: each cause once, with its consequences after it.
func warnings(nodes []adminapi.NodeStatus, outsiders ...adminapi.NodeStatus) (out []string) {
	for _, x := range doctor.Problems(nodes, outsiders...) {
		text := x.Text
		if x.Nodes != "" {
			text = x.Nodes + ": " + text
		}
		if x.CausedBy != 0 {
			text = "as a result, " + text
		}
		out = append(out, text)
	}
	return out
}

// readiness returns an error if no node is ready, or, with all, if any node is not.
func readiness(nodes []adminapi.NodeStatus, all bool) error {
	unready := slices.DeleteFunc(slices.Clone(nodes), func(n adminapi.NodeStatus) bool { return n.Ready })
	if len(unready) == 0 || len(unready) < len(nodes) && !all {
		return nil
	}
	first := unready[0]
	why := cmp.Or(first.WhyNotReady(), "it gives no reason")
	if len(unready) == len(nodes) {
		return class.Errorf(shell.ErrUnavailable, "pool status: no node is ready; %s: %s", first.Node, why)
	}
	return class.Errorf(shell.ErrUnavailable, "pool status: %s is not ready: %s", first.Node, why)
}

// reachability returns an error, with all, if the asked node has reported a node as down. Scripts wait for --all-ready
// before they stop the next node, so it is not enough that this machine reaches a node.
func reachability(seen []adminapi.NodeStatus, all bool) error {
	for _, n := range seen {
		if all && n.State == adminapi.StateDown {
			return class.Errorf(shell.ErrUnavailable, "pool status: %s runs, but not all nodes reach it", n.Node)
		}
	}
	return nil
}

// led returns an error if the pool accepts no commands.
func led(nodes []adminapi.NodeStatus) error {
	switch {
	case slices.ContainsFunc(nodes, adminapi.NodeStatus.Disputes):
		return class.Errorf(shell.ErrUnavailable, "pool status: the pool accepts no commands, because its nodes have committed different events")
	case slices.ContainsFunc(nodes, func(n adminapi.NodeStatus) bool { return n.State == adminapi.StateLeader }):
		return nil
	case doctor.MayBeCutOff(nodes):
		return class.Errorf(shell.ErrUnavailable,
			"pool status: the nodes that answer reach no leader, and accept no commands until they reach a majority")
	case slices.ContainsFunc(nodes, func(n adminapi.NodeStatus) bool { return n.Committed > 0 }):
		return class.Errorf(shell.ErrUnavailable, "pool status: the pool has no leader, and accepts no commands until a majority of its voters runs")
	}
	return class.Errorf(shell.ErrUnavailable, "pool status: the pool has not formed yet; the warnings of its nodes say what is missing")
}
