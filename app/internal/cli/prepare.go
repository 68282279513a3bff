package cli

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"parley/app/internal/backup"
	"parley/app/internal/cli/frombackup"
	"parley/app/internal/cli/shell"
)

// preparation has the options of `backup restore --prepare`.
type preparation struct{ dir, metricsFile string }

// preparationOptions are the options of `backup restore` that go with --prepare. The others are about the new pool.
var preparationOptions = []string{"prepare", "metrics-file", "at", "timeline", "passphrase-file", "identity"}

func (p *preparation) addTo(cmd *cobra.Command) {
	cmd.Flags().StringVar(&p.dir, "prepare", "",
		"make no pool, but restore ahead of time into `DIR` for --prepared; later runs apply only what is new")
	cmd.Flags().StringVar(&p.metricsFile, "metrics-file", "", frombackup.MetricsFileHelp)
}

// check refuses the options that make no sense with --prepare.
func (p *preparation) check(cmd *cobra.Command) (err error) {
	if p.dir == "" {
		return shell.Usagef("backup restore: --prepare needs a directory")
	}
	cmd.Flags().Visit(func(f *pflag.Flag) {
		ofRestore := f.Name == "dir" || cmd.LocalNonPersistentFlags().Lookup(f.Name) != nil
		if ofRestore && !slices.Contains(preparationOptions, f.Name) {
			err = shell.Usagef("backup restore: --prepare makes no pool, so it takes no --%s; "+
				"give that option to the restore itself", f.Name)
		}
	})
	return err
}

// prepareRestore runs `backup restore --prepare`.
func (a *app) prepareRestore(
	cmd *cobra.Command, source string, p preparation, options frombackup.RestoreOptions,
) error {
	return frombackup.WithMetricsFile(p.metricsFile, func() (newestEvent time.Time, err error) {
		if err := p.check(cmd); err != nil {
			return newestEvent, err
		}
		dir, err := filepath.Abs(p.dir)
		if err != nil {
			return newestEvent, err
		}
		o, err := options.Read()
		if err != nil {
			return newestEvent, fmt.Errorf("backup restore: %w", err)
		}
		r, err := frombackup.Prepare(cmd.Context(), &a.Shell, source, dir, o)
		if err != nil {
			return newestEvent, fmt.Errorf("backup restore: %w", err)
		}
		return r.At.UTC(), a.showPrepared(dir, r)
	})
}

func (a *app) showPrepared(dir string, r backup.Advanced) error {
	if a.JSON {
		return a.Emit(map[string]any{
			"dir": dir, "last": r.Event, "at": r.At.String(), "chain": r.Chain, "new_events": r.NewEvents,
			"shared_files": r.Files, "shared_missing": r.Lacking,
			"erasure_waits_for": append([]string{}, r.Waiting...),
		})
	}
	a.Say("Prepared the pool %s up to event %d, at %s; new events: %d", r.State.PoolURI(), r.Event, r.At, r.NewEvents)
	if len(r.Waiting) > 0 {
		a.Say("NOTE: the preparation keeps removed texts until a backup shows that these feeds have delivered the "+
			"removal: %s", strings.Join(r.Waiting, ", "))
	}
	frombackup.SayLacking(&a.Shell, r.Contents)
	a.Say("To restore, add --prepared %s to `parley backup restore` or `parley init --restore`", dir)
	return nil
}
