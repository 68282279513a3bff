package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/shell"
	"parley/app/internal/config"
	"parley/app/internal/pooldir"
	"parley/internal/text/plain"
	"parley/internal/version"
)

func (a *app) configCheckCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "check --config FILE | --dir DIR",
		Short: "Check the configuration file of one node (--config), or those of all nodes (--dir)",
		Args:  cobra.NoArgs,
	}
	config.AddFlags(cmd.Flags())
	shell.AllowEmpty(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if a.ConfigFile == "" && a.Dir != "" {
			return a.checkDir(cmd.Context())
		}
		c, err := a.LoadConfig(cmd.Flags())
		if err != nil {
			return fmt.Errorf("config check: %w", err)
		}
		problems := config.Problems(c.Check(time.Now()))
		if len(problems) == 0 {
			problems = a.serviceProblems(cmd.Context(), a.ConfigFile, &c, poolToAsk(a.ConfigFile, &c))
		}
		a.Warn(c.Warnings(time.Now())...)
		if len(problems) == 0 && c.OIDC.Only {
			a.warnOfLockouts(cmd.Context(), &c, cmp.Or(a.Dir, poolWithFile(a.ConfigFile)))
		}
		if a.JSON {
			if err := shell.EmitAll(&a.Shell, problems); err != nil {
				return err
			}
			if err := a.Emit(map[string]any{"ok": len(problems) == 0, "config": a.ConfigFile, "node": c.Node}); err != nil {
				return err
			}
		}
		if len(problems) == 0 {
			a.sayCheckPassed(a.ConfigFile, c.Node, a.WarningCount())
			return nil
		}
		for _, p := range problems[1:] {
			fmt.Fprintf(a.Stderr, "parley: config check: %s: %v\n", a.ConfigFile, p)
		}
		return fmt.Errorf("config check: %s: %w", a.ConfigFile, problems[0])
	}
	return cmd
}

// sayCheckPassed prints the result for a configuration file with which its node can start.
func (a *app) sayCheckPassed(file, node string, warnings int) {
	if warnings == 0 {
		a.Say("%s: node %s, no problem found", file, node)
		return
	}
	a.Say("%s: node %s, no problem found that prevents a start, but %s", file, node, plain.Count(warnings, "warning"))
}

// checkDir checks all nodes of a pool directory together.
func (a *app) checkDir(ctx context.Context) error {
	p, err := a.openPool("config check")
	if err != nil {
		return err
	}
	found, err := p.Check(time.Now())
	if err != nil {
		return fmt.Errorf("config check: %w", err)
	}
	namedLockouts := false
	warnings := map[string]int{} // by configuration file
	for _, n := range p.Nodes {
		if slices.ContainsFunc(found, func(f pooldir.Finding) bool { return f.Node == n && f.Problem != nil }) {
			continue
		}
		c, err := n.Load(nil)
		if err != nil {
			return fmt.Errorf("config check: %w", err)
		}
		earlierWarnings := a.WarningCount()
		if c.OIDC.Only && !namedLockouts {
			a.warnOfLockouts(ctx, &c, p.Dir)
			namedLockouts = true
		}
		for _, problem := range a.serviceProblems(ctx, n.Config, &c, p.Dir) {
			found = append(found, pooldir.Finding{Node: n, Problem: problem})
		}
		warnings[n.Config] = a.WarningCount() - earlierWarnings
	}
	bad := 0
	for _, n := range p.Nodes {
		ok := true
		for _, f := range found {
			switch {
			case f.Node != n:
			case f.Problem == nil:
				warnings[n.Config]++
				fmt.Fprintf(a.Stderr, "parley: warning: %s\n", f.Warning)
			default:
				ok = false
				bad++
				if a.JSON {
					a.Must(a.Emit(f.Problem))
				}
				fmt.Fprintf(a.Stderr, "parley: config check: %s: %v\n", n.Config, f.Problem)
			}
		}
		if a.JSON {
			a.Must(a.Emit(map[string]any{"ok": ok, "config": n.Config, "node": n.ID}))
		} else if ok {
			a.sayCheckPassed(n.Config, string(n.ID), warnings[n.Config])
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
			if !a.JSON {
				return config.WriteReference(a.Stdout)
			}
			return shell.EmitAll(&a.Shell, config.Reference())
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
			if a.JSON {
				return a.Emit(b)
			}
			commit := cmp.Or(b.Commit, "unknown")
			_, err := fmt.Fprintf(a.Stdout, "parley %s (commit %s, %s)\n", b.Version, commit, b.Go)
			return err
		},
	}
}
