package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/shell"
	"parley/app/internal/datadir/orders"
	"parley/app/internal/datadir/stopped"
	"parley/app/internal/node/compare"
)

func (a *app) poolRejoinCmd() *cobra.Command {
	var data string
	var f shell.ChangeFlags
	o := orders.Order{Action: orders.Rejoin}
	cmd := &cobra.Command{
		Use:   "rejoin",
		Short: "Prepare this machine's node to return to a pool that was recovered without it",
		Args:  cobra.NoArgs,
	}
	cmd.Flags().StringVar(&data, "data", "", "data `DIR` of the node, instead of the one in its configuration")
	cmd.Flags().BoolVar(&o.SetAside, "set-aside", false,
		"set the data aside without comparing it with the pool's, for a damaged or wrong disk")
	cmd.Flags().BoolVar(&f.WhatIf, "what-if", false, "show what would happen to the data, and change nothing")
	cmd.Flags().BoolVar(&f.Force, "force", false, "skip the question that --set-aside asks on a terminal")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		n, err := a.findLocalNode(data)
		if err == nil && o.SetAside {
			err = a.Confirm(&f, stopped.ForecastRejoin(n.data, stopped.SetAside)+" Continue?")
		}
		if err == nil {
			err = againIfNodeExits(func() error { return a.rejoin(cmd.Context(), n, o, f.WhatIf) })
		}
		if err != nil {
			return fmt.Errorf("pool rejoin: %w", err)
		}
		return nil
	}
	return cmd
}

func (a *app) rejoin(ctx context.Context, n localNode, o orders.Order, whatIf bool) error {
	var r orders.Report
	wasStopped, err := n.whileStopped(func() (err error) {
		r, err = n.rejoinStopped(o, whatIf)
		return err
	})
	var next []string
	switch {
	case err != nil:
	case r.State == "" && whatIf:
		r, err = a.previewOrder(ctx, n, o)
	case r.State == "":
		r, err = a.giveOrder(ctx, n, o)
	case wasStopped && !whatIf && !a.startLocalNode(ctx, n):
		next = append(next, "Start the node.")
	}
	if err != nil {
		return err
	}
	if whatIf {
		return a.showOrderReport(r)
	}
	next = append(next, "If `parley pool status` does not list the node, add it: parley pool add "+
		cmp.Or(string(n.id), "NODE"))
	return a.showOrderReport(r, next...)
}

const setAsideAdvice = "add --set-aside to start the node without its data"

// rejoinStopped returns no report if the node has to start and compare its history first.
func (n localNode) rejoinStopped(o orders.Order, whatIf bool) (r orders.Report, err error) {
	empty := stopped.IsEmpty(n.data)
	waitsAnyway := n.config != nil && n.config.PoolExists
	way, err := stopped.WayToRejoin(n.data, o, empty)
	switch {
	case err != nil:
		return r, err
	case (o.SetAside || empty && !waitsAnyway) && !n.hasPeers():
		return r, errors.New("nothing was changed: " + stopped.OnlyCopy + ". If the pool has other nodes, " +
			"list them under peers in the node's configuration, and give that file with --config")
	case way != stopped.SetAside && compare.Quarantined(n.data) != nil:
		return r, errors.New("nothing was changed: the node is in quarantine; " + setAsideAdvice)
	case way != stopped.SetAside && !empty && stopped.IsDamaged(n.data):
		return r, errors.New("nothing was changed: the node's data is damaged; " + setAsideAdvice)
	case whatIf:
		return orders.Report{Node: n.id, State: orders.Done, Text: stopped.ForecastRejoin(n.data, way)}, nil
	case way == stopped.Undecided:
		return r, nil
	}
	if err := orders.Commands(n.data).Clear(); err != nil { // an earlier order must not follow this one
		return r, err
	}
	if way == stopped.SetAside {
		if err := stopped.SetDataAside(n.data, time.Now()); err != nil {
			return r, err
		}
	}
	return stopped.ReportRejoin(n.data, n.id, empty || way == stopped.SetAside)
}

// hasPeers reports whether anything says that a stopped node is not a single server. pool_exists does not, because
// `parley init` sets it for a single server too.
func (n localNode) hasPeers() bool {
	if c := n.config; c != nil && len(c.Peers) != 1 {
		return true
	}
	rejoined, _ := orders.ReadRejoined(n.data) // an unreadable file says nothing
	return rejoined != nil && len(rejoined.Peers) > 0 || len(stopped.Peers(n.data)) > 0
}
