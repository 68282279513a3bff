package cli

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/internal/admin/adminapi"
	"parley/internal/base/class"
	"parley/internal/base/wait"
	"parley/log/event"
)

// nodeFlag is the option --node of the commands that are about the data of one node.
type nodeFlag struct{ name string }

func (f *nodeFlag) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.name, "node", "",
		"`NODE` to act on, such as n2, if --server is a load balancer; default: the node that answers")
}

func (f *nodeFlag) client(a *app) *apiclient.Client {
	return a.Pool().AcceptUnready().OfNode(event.NodeID(f.name))
}

func (a *app) projectionCmd() *cobra.Command {
	var node nodeFlag
	list := &cobra.Command{Use: "list", Short: "Show how far the projections of one node have read the audit log",
		Args: cobra.NoArgs}
	node.add(list)
	list.RunE = func(cmd *cobra.Command, _ []string) error {
		ctx, pool, r := cmd.Context(), node.client(a), apiclient.Get(nil, "projections")
		return shell.CallWith(ctx, &a.Shell, pool, "projection list", r, func(ps []adminapi.ProjectionStatus) {
			a.Table("NODE PROJECTION VERSION STATE OFFSET LAG ERROR", func(row func(...any)) {
				for _, p := range ps {
					row(p.Node, p.Projection, p.Version, p.State, p.Offset, p.Lag, p.LastError)
				}
			})
			for _, p := range ps {
				if p.Progress.Step != "" {
					a.Hint("%s: %s", p.Projection, p.Progress)
				}
			}
		})
	}
	return shell.Group("projection", "Projections: data that a node derives from the audit log", list,
		a.projectionRebuildCmd(), a.projectionWaitCmd())
}

func (a *app) projectionRebuildCmd() *cobra.Command {
	var all bool
	var node nodeFlag
	cmd := &cobra.Command{Use: "rebuild [PROJECTION]", Args: cobra.MaximumNArgs(1),
		Short:   "Rebuild a projection of one node from the audit log",
		Example: "  parley projection rebuild history --dir pool --server n2"}
	cmd.Flags().BoolVar(&all, "all", false, "rebuild all projections together, which reads the audit log only once")
	node.add(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if all == (len(args) == 1) {
			return shell.Usagef("projection rebuild: give either the name of a projection or --all")
		}
		if all {
			return a.rebuildAllProjections(cmd.Context(), node.client(a))
		}
		ctx, pool, r := cmd.Context(), node.client(a), rebuildRequest(args[0])
		stop := a.showRebuild(ctx, pool, args[0])
		defer stop()
		return shell.CallWith(ctx, &a.Shell, pool, "projection rebuild", r, func(p adminapi.ProjectionStatus) {
			stop()
			a.sayRebuilt(p)
		})
	}
	return cmd
}

func rebuildRequest(name string) apiclient.Request {
	path := []string{"projections", name, "rebuild"}
	return apiclient.Request{Method: http.MethodPost, Path: path, Unlimited: true, KeepAlive: true}
}

func (a *app) sayRebuilt(p adminapi.ProjectionStatus) {
	a.Say("%s of node %s was rebuilt, up to event %d", p.Projection, p.Node, p.Offset)
}

// rebuildAllProjections asks for all rebuilds at the same time, so that the node shares the reading among them.
func (a *app) rebuildAllProjections(ctx context.Context, pool *apiclient.Client) error {
	var all []adminapi.ProjectionStatus
	if err := pool.Do(ctx, apiclient.Get(nil, "projections"), &all); err != nil {
		return shell.Failed("projection rebuild", err)
	}
	if len(all) > 0 {
		pool = pool.StayWith(all[0].Node)
	}
	errs := make([]error, len(all))
	stop := a.showRebuild(ctx, pool, "")
	var requests sync.WaitGroup
	for i, p := range all {
		requests.Go(func() {
			if err := pool.Do(ctx, rebuildRequest(p.Projection), &all[i]); err != nil {
				errs[i] = shell.Failed("projection rebuild "+p.Projection, err)
			}
		})
	}
	requests.Wait()
	stop()
	for i, p := range all {
		if errs[i] == nil && !a.JSON && !a.Quiet {
			a.sayRebuilt(p)
		}
	}
	if err := cmp.Or(errs...); err != nil || !a.JSON {
		return err
	}
	return shell.EmitAll(&a.Shell, all)
}

// showRebuild shows the progress of a projection's rebuild until stop is called. Without a name it shows the slowest.
func (a *app) showRebuild(ctx context.Context, pool *apiclient.Client, name string) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	bar := a.Progress("projection rebuild")
	var shown sync.WaitGroup
	shown.Go(func() {
		defer bar.Done()
		for range wait.Ticks(ctx, time.Second) {
			var all []adminapi.ProjectionStatus
			_ = pool.Do(ctx, apiclient.Get(nil, "projections"), &all) // the rebuild reports its own errors
			all = slices.DeleteFunc(all, func(p adminapi.ProjectionStatus) bool {
				return p.Progress.Step != adminapi.StepRebuilding || name != "" && p.Projection != name
			})
			if len(all) > 0 {
				p := slices.MinFunc(all, func(a, b adminapi.ProjectionStatus) int {
					return cmp.Compare(a.Progress.Done, b.Progress.Done)
				}).Progress
				bar.Count(p.Done, p.Total, p.Unit)
			}
		}
	})
	return func() {
		cancel()
		shown.Wait()
	}
}

func (a *app) projectionWaitCmd() *cobra.Command {
	var offset uint64
	var within time.Duration
	var node nodeFlag
	cmd := &cobra.Command{Use: "wait", Short: "Wait until the projections of one node have read the audit log",
		Args: cobra.NoArgs}
	cmd.Flags().Uint64Var(&offset, "offset", 0,
		"wait until the projections have read the event at this `OFFSET`; 0: "+
			"the last event in the audit log when the command starts")
	cmd.Flags().DurationVar(&within, "timeout", time.Minute, "maximum `TIME` to wait")
	node.add(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		c := node.client(a)
		ctx, cancel := context.WithTimeout(cmd.Context(), within)
		defer cancel()
		var timedOut error // with the last answer
		for goal := event.Offset(offset); ; {
			var all []adminapi.ProjectionStatus
			if err := c.Do(ctx, apiclient.Get(nil, "projections"), &all); err != nil {
				if ctx.Err() != nil && timedOut != nil {
					return timedOut
				}
				return shell.Failed("projection wait", err)
			}
			for _, p := range all {
				if offset == 0 {
					goal = max(goal, p.Offset+p.Lag)
				}
			}
			offset = uint64(goal) // later events do not count
			last := slices.MinFunc(all, func(a, b adminapi.ProjectionStatus) int { return cmp.Compare(a.Offset, b.Offset) })
			if last.Offset >= goal {
				return nil
			}
			c = c.StayWith(last.Node)
			timedOut = class.Errorf(shell.ErrUnavailable, "projection wait: timed out after %v: the projection %q of node %s has read the log only up to event %d, not up to event %d", within, last.Projection, last.Node, last.Offset, goal)
			if wait.Sleep(ctx, 100*time.Millisecond) != nil {
				return timedOut
			}
		}
	}
	return cmd
}
