package cli

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/app/internal/doctor"
	"parley/app/internal/pooldir"
	"parley/log/event"
)

func (a *app) doctorCmd() *cobra.Command {
	var dir, bundleFile, serverLog string
	cmd := &cobra.Command{
		Use:     "doctor",
		Short:   "Check a pool for problems, and say what to do about each",
		Example: "  parley doctor --dir pool --backup /backup/parley",
		Args:    cobra.NoArgs,
	}
	cmd.Flags().StringVar(&dir, "backup", "", "`DIR` with the backup of the pool: check how old the backup is, that its sequence of files has no gaps, and that it belongs to this pool")
	cmd.Flags().StringVar(&bundleFile, "bundle", "",
		"write a new zip `FILE` (- for standard output) for a bug report, without secrets or message texts; "+
			"it also works while nodes are down")
	cmd.Flags().StringVar(&serverLog, "server-log", "",
		"with --bundle: `FILE` with the server log, or - for standard input "+
			"(default: the journal of the systemd service)")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if bundleFile != "" {
			return shell.Failed("doctor", a.writeBundle(cmd.Context(), bundleFile, serverLog, dir))
		}
		if serverLog != "" {
			return shell.Usagef("doctor: --server-log needs --bundle FILE")
		}
		c, err := a.Client()
		if err != nil {
			return fmt.Errorf("doctor: %w", err)
		}
		found, err := a.examine(cmd.Context(), c, dir)
		if err != nil {
			return fmt.Errorf("doctor: %w", err)
		}
		bad := 0
		for _, x := range found {
			if x.ToDo() {
				bad++
			}
			if a.JSON {
				if err := a.Emit(x); err != nil {
					return err
				}
			} else if x.ToDo() || x.CausedBy != 0 || !a.Quiet {
				fmt.Fprintln(a.Stdout, x)
			}
		}
		if bad > 0 {
			return fmt.Errorf("doctor: problems found: %d; each line with TO DO says what to do", bad)
		}
		return nil
	}
	return cmd
}

// examine returns the findings of `parley doctor`. backupDir may be empty.
func (a *app) examine(ctx context.Context, c *apiclient.Client, backupDir string) ([]doctor.Finding, error) {
	steps := a.Steps("doctor")
	defer steps.Done()
	f, err := doctor.AskInSteps(ctx, c, steps.Begin)
	if err != nil {
		return doctor.Unreached(err), nil
	}
	if a.Dir != "" {
		p, err := pooldir.OpenForClient(a.Dir)
		if err != nil {
			return nil, err
		}
		for _, n := range p.Nodes {
			f.Written = append(f.Written, event.NodeID(n.ID))
		}
	}
	if backupDir != "" {
		steps.Begin("checking the backup")
		if f.Backup, err = doctor.NewestBackup(ctx, c, backupDir, f.Nodes); err != nil {
			return nil, err
		}
	}
	f.LocateBackup(ctx, a.localConfigs())
	return doctor.Examine(f), nil
}
