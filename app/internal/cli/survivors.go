package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"parley/app/internal/cli/shell"
	"parley/app/internal/datadir/orders"
	"parley/app/internal/datadir/stopped"
	"parley/log/event"
)

// recoverSurvivor is `pool recover --survivors`: it gives the order to the node of this machine.
func (a *app) recoverSurvivor(ctx context.Context, f recoverFlags) error {
	o := orders.Order{Action: orders.Recover, Reason: f.reason, Domain: f.pool}
	for _, name := range f.survivors {
		id := event.NodeID(strings.ToLower(strings.TrimSpace(name)))
		if id == "" || slices.Contains(o.Survivors, id) {
			return shell.Usagef("--survivors needs each node once, such as n5,n6,n7")
		}
		o.Survivors = append(o.Survivors, id)
	}
	slices.Sort(o.Survivors)
	if len(f.dirs) > 1 || f.insist {
		return shell.Usagef("--survivors is for the node of this machine: " +
			"give at most one --data, and no --others-answer")
	}
	n, err := a.findLocalNode(strings.Join(f.dirs, ""))
	if err != nil {
		return err
	}
	var preview, r orders.Report
	err = againIfNodeExits(func() (err error) {
		preview, err = a.previewRecovery(ctx, n, o, f.whatIf)
		return err
	})
	if err != nil {
		return err
	}
	if f.whatIf || !a.JSON {
		if err := a.showOrderReport(preview); err != nil {
			return err
		}
		a.sayRisks(preview.After, preview.EndsWayBack)
		a.Say(backupMayLoseLess)
	}
	if f.whatIf {
		return nil
	}
	if o.Domain, err = a.confirmDomain(f.pool, preview.Domain); err != nil {
		return err
	}
	err = againIfNodeExits(func() (err error) {
		r, err = a.giveOrder(ctx, n, o)
		return err
	})
	if err != nil {
		return err
	}
	r.Domain, r.After, r.EndsWayBack = o.Domain, preview.After, preview.EndsWayBack
	if err := a.showOrderReport(r, nextAfterRecovery(o.Survivors)...); err != nil || r.State != orders.Done {
		return err
	}
	a.sayLostChanges(r.After)
	return nil
}

// previewRecovery checks an order against what the node knows. The report has no domain if the node has no data.
func (a *app) previewRecovery(ctx context.Context, n localNode, o orders.Order, whatIf bool) (orders.Report, error) {
	r := orders.Report{Node: n.id, State: orders.Done, Text: stopped.Forecast(o.Survivors, nil)}
	isStopped, err := n.whileStopped(func() error {
		if stopped.IsEmpty(n.data) {
			return stopped.CheckSurvivors(o.Survivors, n.id, nil)
		}
		s, err := stopped.Look([]string{n.data})
		if err != nil {
			return err
		}
		if err := stopped.CheckSurvivors(o.Survivors, n.id, s.Members()); err != nil {
			return err
		}
		r.Text = stopped.Forecast(o.Survivors, s.Members())
		r.Domain, r.After, r.EndsWayBack = s.Domain, s.Recovery.After.String(), s.EndsWayBack
		for _, p := range s.Answering(ctx) {
			switch {
			case slices.Contains(o.Survivors, p.Node):
			case whatIf:
				r.Text += fmt.Sprintf("\n%s, but --survivors does not name it.", p)
			default:
				return fmt.Errorf("nothing was changed: %s, but --survivors does not name it. "+
					"If the pool is alive, just start this node", p)
			}
		}
		return nil
	})
	if isStopped {
		return r, err
	}
	return a.previewOrder(ctx, n, o)
}

func nextAfterRecovery(survivors []event.NodeID) []string {
	voters := "Add nodes, and then choose three voters:            parley pool add, parley pool voters"
	if len(survivors) >= 3 {
		voters = "Choose the voters:                                  parley pool voters " + names(survivors[:3], " ")
	}
	return []string{
		"  " + voters,
		"  If the active servers are lost:                     parley pool servers set --swap",
		"  On the machine of a lost node that returns:         parley pool rejoin",
	}
}
