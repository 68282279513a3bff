package cli

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/frombackup"
	"parley/app/internal/cli/shell"
	"parley/app/internal/ops/canary"
	"parley/internal/admin/adminapi"
	"parley/internal/version"
	"parley/log/event"
	"parley/webfront/past"
)

// errDiffers ends a canary that has found differences, which are printed before.
var errDiffers = errors.New("from the same log, this version gets another state than the running pool: do not start the nodes with this version")

func (a *app) poolCanaryCmd() *cobra.Command {
	var k frombackup.KeyOptions
	t := canary.Trial{Progress: func(step string) (func(done, total event.Offset), func()) {
		p := a.Progress(step)
		return p.Set, p.Done
	}}
	cmd := &cobra.Command{
		Use:     "canary BACKUP",
		Short:   "Try this version on a backup of the pool before the nodes run it",
		Example: "  parley backup create --dir pool /backup/parley\n  ./parley-new pool canary --dir pool /backup/parley",
		Args:    cobra.ExactArgs(1),
	}
	k.AddTo(cmd)
	cmd.Flags().IntVar(&t.Rooms, "rooms", 10,
		"compare messages in this many `ROOMS`, starting with the room that has the most messages; "+
			"for each room the pool reads its whole audit log")
	cmd.Flags().IntVar(&t.Messages, "messages", 1000, "how many of the newest `MESSAGES` to compare in each room that --rooms selects, 0 to 10000")
	cmd.Flags().StringVar(&t.Temp, "temp", "",
		"`DIR` for a temporary copy of the audit log; default: the system's temporary directory")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if t.Rooms < 0 || t.Messages < 0 || t.Messages > past.MaxScreen {
			return shell.Usagef("pool canary: --rooms must be 0 or more, and --messages 0 to %d", past.MaxScreen)
		}
		key, err := k.Key()
		if err != nil {
			return fmt.Errorf("pool canary: %w", err)
		}
		t.Backup, t.Key = args[0], key
		c, n := a.Pool(), adminapi.NodeStatus{}
		if err := refuseOutdatedPool(cmd.Context(), c); err != nil {
			return shell.Failed("pool canary", err)
		}
		if err := c.Do(cmd.Context(), apiclient.Get(nil, "node"), &n); err != nil {
			return shell.Failed("pool canary", err)
		}
		if n.Version == version.Number {
			fmt.Fprintf(a.Stderr, "parley: warning: the pool runs %s already, as this program does: run the program of the new version\n", n.Version)
		}
		r := canaryLine{Version: version.Number, Pool: n.Version}
		if r.Result, err = t.Run(cmd.Context(), c); err != nil {
			return shell.Failed("pool canary", err)
		}
		for _, account := range r.Widened {
			a.Complain("warning: ", account.Advice())
		}
		if a.JSON {
			if err := a.Emit(r); err != nil {
				return err
			}
		} else {
			for _, d := range r.Differences {
				a.Say("%s", d)
			}
			if r.More > 0 {
				a.Say("and %d more differences", r.More)
			}
			a.Say("compared after event %d: %d rooms, %d messages", r.Events, r.Rooms, r.Messages)
		}
		if len(r.Differences) > 0 {
			return errDiffers
		}
		a.Say("this version, %s, shows everything as the pool does, which runs %s", r.Version, r.Pool)
		return nil
	}
	return cmd
}

// canaryLine is the result of `pool canary --json`.
type canaryLine struct {
	canary.Result
	Version string `json:"version"`
	Pool    string `json:"pool_version"`
}
