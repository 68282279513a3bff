package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/shell"
	"parley/app/internal/ediscovery"
)

func (a *app) supervisionProveCmd() *cobra.Command {
	var times logFlags
	var out, earlier string
	cmd := &cobra.Command{
		Use: "prove NAME", Args: cobra.ExactArgs(1),
		Short:   "Write a signed report of a supervision, which an examiner can check",
		Example: `  parley supervision prove Desk --since 2026-10-01 --until 2026-12-31 --out q4.zip`,
	}
	flags := cmd.Flags()
	flags.StringVar(&times.since, "since", "",
		"begin at this `TIME`: a date (UTC), or a time such as 2026-01-31T08:15:00Z; default: the first period")
	flags.StringVar(&times.until, "until", "", "end at this `TIME`; a date includes the whole day (UTC); default: now")
	flags.StringVar(&earlier, "since-checkpoint", "",
		"`FILE` with an earlier checkpoint, to prove that the audit log still begins with what was signed then")
	flags.StringVar(&out, "out", "", "new zip `FILE`")
	cmd.RunE = func(cmd *cobra.Command, args []string) (failure error) {
		if !ediscovery.IsZip(out) {
			return shell.Usagef("supervision prove: give a new file with --out NAME.zip")
		}
		if err := times.times(cmd); err != nil {
			return err
		}
		a.WarnOnce() // several requests can bring the same warning
		written, err := ediscovery.WriteSupervision(cmd.Context(), a.Pool(), args[0], times.query(), earlier, out)
		if err != nil {
			return shell.Failed("supervision prove", err)
		}
		written.Checked = a.checkProof(cmd.Context(), out)
		defer a.printVerdict(written.Checked, &failure)
		if a.JSON {
			err = a.Emit(written)
		} else {
			_, err = fmt.Fprintf(a.Stdout, "%s\nThe report is in %s.\n", written.Report, written.File)
		}
		if err == nil && !written.Complete {
			return fmt.Errorf("supervision prove: the review of %q is not complete; the report says why", args[0])
		}
		return err
	}
	return cmd
}
