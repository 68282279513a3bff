package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"parley/app/internal/backup"
	"parley/app/internal/cli/shell"
	"parley/app/internal/config"
	"parley/app/internal/pooldir"
	"parley/internal/storage/destination"
)

func (a *app) destinationCmd() *cobra.Command {
	return shell.Group("destination", "Directories and buckets that receive backups, feeds or files",
		a.destinationMarkCmd())
}

func (a *app) destinationMarkCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "mark PLACE",
		Short:   "Say that a directory or bucket is the right one, so that parley writes there",
		Example: "  parley destination mark /mnt/backup/chat",
		Args:    cobra.ExactArgs(1),
	}
	var takeOver bool
	cmd.Flags().BoolVar(&takeOver, "take-over", false,
		"make the mark forget its pool, so that another pool can write there; nothing else is removed")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if args[0] == "" {
			return shell.Usagef("destination mark: PLACE is empty")
		}
		var buckets []config.S3
		for _, c := range a.localConfigs() {
			buckets = append(buckets, c.Backup.S3, c.Files.S3)
		}
		m, err := backup.MarkAt(cmd.Context(), args[0], buckets...)
		if err == nil && takeOver && m.Already {
			err = m.TakeOver(cmd.Context())
		}
		switch {
		case err != nil:
			return fmt.Errorf("destination mark: %w", err)
		case a.JSON:
			return a.Emit(map[string]any{"place": m.Place.String(), "already_marked": m.Already, "created": m.Created})
		case m.Already && takeOver:
			a.Say("%s now belongs to the next pool that writes there", m.Place)
		case m.Unchanged:
			a.Say("%s has its mark already, and you cannot change that file. If a feed waits for this directory, run "+
				"the command as the user who writes there. On WORM storage, give the feed a new directory", m.Place)
		case m.Already && m.Place.Bucket == nil:
			a.Say("%s has its mark already. It now counts as new, even if it lacks deliveries", m.Place)
		case m.Already:
			a.Say("%s has its mark already", m.Place)
		case m.Created:
			a.Say("%s did not exist: it was created, and is marked", m.Place)
		default:
			a.Say("%s is marked", m.Place)
		}
		if !m.Unchanged && m.Place.Bucket == nil {
			a.Say("If this is a feed's directory, the feed may now deliver here. %s", destination.SplitsArchive)
		}
		return nil
	}
	return cmd
}

// localConfigs returns the configurations of --config and of the nodes in --dir, as far as they can be read.
func (a *app) localConfigs() (configs []config.Config) {
	var nodes []pooldir.Node
	if a.ConfigFile != "" {
		nodes = append(nodes, pooldir.Node{Config: a.ConfigFile})
	}
	if a.Dir != "" {
		if p, err := pooldir.OpenForClient(a.Dir); err == nil {
			nodes = append(nodes, p.Nodes...)
		}
	}
	for _, n := range nodes {
		if c, err := n.Load(a.Environ); err == nil {
			configs = append(configs, c)
		}
	}
	return configs
}
