package cli

import (
	"fmt"
	"strconv"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/shell"
	"parley/app/internal/ediscovery"
)

func (a *app) wallProveCmd() *cobra.Command {
	var f logFlags
	var out, earlier string
	var allEvents bool
	cmd := &cobra.Command{Use: "prove NAME",
		Short:   "Write a signed report on whether an information barrier held, which anybody can check",
		Args:    cobra.ExactArgs(1),
		Example: `  parley wall prove deals --since 2026-01-01 --until 2026-03-31 --out deals-q1.zip`}
	cmd.Flags().StringVar(&f.since, "since", "",
		"the period begins at this `TIME`: a date (UTC), or a time such as 2026-01-31T08:15:00Z; default: "+
			"when the barrier was set")
	cmd.Flags().StringVar(&f.until, "until", "",
		"the period ends at this `TIME`; a date includes the whole day (UTC); "+
			"default: now, or when the barrier was removed")
	cmd.Flags().StringVar(&earlier, "since-checkpoint", "",
		"`FILE` with an earlier checkpoint, to prove that the audit log still begins with what was signed then")
	cmd.Flags().BoolVar(&allEvents, "all-events", false, "include all events since the pool began, for a "+
		"recipient who does not rely on the pool's index and signature")
	cmd.Flags().StringVar(&out, "out", "", "new zip `FILE`")
	cmd.RunE = func(cmd *cobra.Command, args []string) (failure error) {
		if !ediscovery.IsZip(out) {
			return shell.Usagef("wall prove: give a new file with --out NAME.zip")
		}
		if err := f.times(cmd); err != nil {
			return err
		}
		q := f.query()
		q.Set("short", strconv.FormatBool(!allEvents))
		a.WarnOnce() // several requests can bring the same warning
		w, err := ediscovery.WriteWall(cmd.Context(), a.Pool(), args[0], q, earlier, out)
		if err != nil {
			return shell.Failed("wall prove", err)
		}
		w.Checked = a.checkProof(cmd.Context(), out)
		defer a.printVerdict(w.Checked, &failure)
		if a.JSON {
			err = a.Emit(w)
		} else {
			_, err = fmt.Fprintf(a.Stdout, "%s\nThe proof is in %s, under a checkpoint of %d events. Check it with: parley-verify --key pool.vkey %[2]s\n", w.Report, w.File, w.Size)
		}
		if err == nil && !allEvents && !w.Short && !a.JSON && !a.Quiet {
			a.Complain("note: ", "this proof has all events since the pool began; to avoid that, give a later --since")
		}
		if err == nil && !w.Held {
			return fmt.Errorf("wall prove: information barrier %q did not hold; the report lists the breaches", args[0])
		}
		return err
	}
	return cmd
}
