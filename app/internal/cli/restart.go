package cli

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/shell"
	"parley/app/internal/ops/rolling"
	"parley/log/event"
)

func (a *app) poolRestartCmd() *cobra.Command {
	var within time.Duration
	var whatIf bool
	cmd := &cobra.Command{
		Use:   "restart [NODE…]",
		Short: "Restart all nodes, one after the other, while people chat",
		Args:  cobra.ArbitraryArgs,
	}
	cmd.Flags().DurationVar(&within, "timeout", 10*time.Minute, "maximum `TIME` that a node may take to come back")
	cmd.Flags().BoolVar(&whatIf, "what-if", false, "check the configurations, show the order in which the nodes would restart, and restart nothing")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		c := a.Pool()
		r := rolling.Restart{Client: c, Within: within, Say: a.sayStep}
		if err := refuseOutdatedPool(cmd.Context(), c); err != nil {
			return fmt.Errorf("pool restart: nothing was restarted: %w", shell.Explain(err))
		}
		all, err := c.Status(cmd.Context())
		if err != nil {
			return shell.Failed("pool restart", err)
		}
		order, err := rolling.Order(all, args)
		if err != nil {
			return fmt.Errorf("pool restart: nothing was restarted: %w", err)
		}
		if err := r.Check(cmd.Context(), order); err != nil {
			return fmt.Errorf("pool restart: nothing was restarted: %w", shell.Explain(err))
		}
		if whatIf {
			for _, id := range order {
				r.Say(id, "would restart")
			}
			return nil
		}
		for i, id := range order {
			if err := r.Node(cmd.Context(), id); err != nil {
				next := ""
				if left := order[i+1:]; len(left) > 0 {
					next = "; once it is back, go on with `parley pool restart " + names(left, " ") + "`"
				}
				return fmt.Errorf("pool restart: %s: %w%s", id, shell.Explain(err), next)
			}
		}
		a.remindOfUpgrade(cmd.Context(), c)
		if err := rolling.Balance(cmd.Context(), c, r.Say); err != nil {
			return fmt.Errorf("pool restart: all nodes have restarted, but the clients are not spread evenly: %w; `parley pool balance` does it", shell.Explain(err))
		}
		return nil
	}
	return cmd
}

func (a *app) poolVotersCmd() *cobra.Command {
	var within time.Duration
	var whatIf bool
	cmd := &cobra.Command{
		Use:     "voters NODE…",
		Short:   "Give the votes and the leadership to these nodes, for example those of another site",
		Example: "  parley pool voters n5 n6 n7",
		Args:    cobra.MinimumNArgs(1),
	}
	cmd.Flags().BoolVar(&whatIf, "what-if", false, "show what would change, and change nothing")
	cmd.Flags().DurationVar(&within, "timeout", time.Hour, "maximum `TIME` to wait for nodes that are catching up")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		c := a.Pool()
		if whatIf {
			within = 0
		}
		all, err := rolling.AwaitCaughtUp(cmd.Context(), c, args, within, func(id event.NodeID, why string) {
			a.Hint("pool voters: waiting for %s: %s", id, why)
		})
		if err != nil {
			return shell.Failed("pool voters", err)
		}
		votes, err := rolling.Named(all, args)
		if err != nil {
			return fmt.Errorf("pool voters: nothing was changed: %w", err)
		}
		if whatIf {
			for _, id := range votes.Promote {
				a.sayStep(id, "would get a vote")
			}
			for _, id := range votes.Demote {
				a.sayStep(id, "would become a standby")
			}
			return nil
		}
		if err := votes.Do(cmd.Context(), c, a.sayStep); err != nil {
			return fmt.Errorf("pool voters: %w; the pool goes on, and the command can be repeated", shell.Explain(err))
		}
		return nil
	}
	return cmd
}

func (a *app) poolBalanceCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "balance",
		Short: "Spread the SIP clients evenly over the nodes",
		Args:  cobra.NoArgs,
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return shell.Failed("pool balance", rolling.Balance(cmd.Context(), a.Pool(), a.sayStep))
	}
	return cmd
}

// sayStep prints what happens to a node.
func (a *app) sayStep(node event.NodeID, step string) {
	if a.JSON {
		a.Must(a.Emit(map[string]string{"node": string(node), "step": step}))
		return
	}
	a.Say("%s %s", node, step)
}
