package cli

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/config"
	"parley/internal/version"
)

func (a *app) configCheckCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "check --config FILE | --dir DIR",
		Short: "Check the configuration file of one node (--config), or those of all nodes (--dir)",
		Args:  cobra.NoArgs,
	}
	config.AddFlags(cmd.Flags())
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if a.configFile == "" && a.dir != "" {
			return a.checkDir()
		}
		c, err := a.loadConfig(cmd.Flags())
		if err != nil {
			return fmt.Errorf("config check: %w", err)
		}
		problems := config.Problems(c.Check(time.Now()))
		a.warn(c.Warnings(time.Now())...)
		if a.json {
			if err := emitAll(a, problems); err != nil {
				return err
			}
			if err := a.emit(map[string]any{"ok": len(problems) == 0, "config": a.configFile, "node": c.Node}); err != nil {
				return err
			}
		}
		if len(problems) == 0 {
			a.say("%s: node %s, no problem found", a.configFile, c.Node)
			return nil
		}
		for _, p := range problems[1:] {
			fmt.Fprintf(a.stderr, "parley: config check: %s: %v\n", a.configFile, p)
		}
		return fmt.Errorf("config check: %s: %w", a.configFile, problems[0])
	}
	return cmd
}

// warn prints problems that should be corrected, but prevent nothing.
func (a *app) warn(texts ...string) {
	for _, w := range texts {
		a.complain("warning: ", w)
	}
}

// checkDir checks all nodes of a pool directory together.
func (a *app) checkDir() error {
	p, err := a.openPool("config check")
	if err != nil {
		return err
	}
	found, err := p.Check(time.Now())
	if err != nil {
		return fmt.Errorf("config check: %w", err)
	}
	bad := 0
	for _, n := range p.Nodes {
		ok := true
		for _, f := range found {
			switch {
			case f.Node != n:
			case f.Problem == nil:
				fmt.Fprintf(a.stderr, "parley: warning: %s\n", f.Warning)
			default:
				ok = false
				bad++
				if a.json {
					a.must(a.emit(f.Problem))
				}
				fmt.Fprintf(a.stderr, "parley: config check: %s: %v\n", n.Config, f.Problem)
			}
		}
		if a.json {
			a.must(a.emit(map[string]any{"ok": ok, "config": n.Config, "node": n.ID}))
		} else if ok {
			a.say("%s: node %s, no problem found", n.Config, n.ID)
		}
	}
	if bad > 0 {
		return fmt.Errorf("config check: problems found in %s: %d", p.Dir, bad)
	}
	return nil
}

func (a *app) configReferenceCmd() *cobra.Command {
	return &cobra.Command{
		Use:   "reference",
		Short: "Print every key of the configuration file: its meaning, default, environment variable and flag",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			if !a.json {
				return config.WriteReference(a.stdout)
			}
			return emitAll(a, config.Reference())
		},
	}
}

func (a *app) versionCmd() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print version, commit and toolchain",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			b := version.Get()
			if a.json {
				return a.emit(b)
			}
			_, err := fmt.Fprintf(a.stdout, "parley %s (commit %s, %s)\n", b.Version, b.Commit, b.Go)
			return err
		},
	}
}
