package cli

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/descriptions"
	"parley/app/internal/cli/examples"
	"parley/app/internal/cli/server"
	"parley/app/internal/cli/shell"
	"parley/app/internal/cli/verbs"
	"parley/compliance"
	"parley/internal/version"
)

// app is one run of the command line.
type app struct {
	shell.Shell
	adapters []compliance.Kind // besides the built-in ones
}

// run executes one command line, and returns its exit code.
func (a *app) run(ctx context.Context, args []string) int { return a.Execute(ctx, args, a.root) }

func (a *app) root() *cobra.Command {
	root := shell.Group("parley", "Persistent chat for browsers and SIP clients, with a tamper-evident audit log")
	root.Long = root.Short + ".\n\nTo try parley, run `parley sandbox`. To set up a server, run `parley init`."
	root.Example = "  parley sandbox\n  parley help room new"
	root.Version = version.Number
	root.SetVersionTemplate("parley {{.Version}}\n")
	f := root.PersistentFlags()
	f.StringVar(&a.ConfigFile, "config", a.Env("PARLEY_CONFIG"), "configuration `FILE` of a node")
	f.StringVar(&a.Server, "server", a.Env("PARLEY_SERVER"), "node to talk to: the `URL` of its admin API, or with --dir just its name, such as n2")
	f.StringVar(&a.Credentials, "credentials", a.Env("PARLEY_CREDENTIALS"),
		"`FILE` with an admin token; if its directory contains a ca.pem, parley trusts that CA")
	f.StringVar(&a.Dir, "dir", a.Env("PARLEY_DIR"), "the pool's `DIR`, from 'parley pool init' or 'parley sandbox'; it contains the addresses of the nodes and an admin token")
	f.BoolVar(&a.JSON, "json", false, "print one JSON object per line")
	f.BoolVar(&a.Quiet, "quiet", false, "print no progress and no hints")
	root.AddCommand(server.Commands(&a.Shell, a.adapters)...)
	root.AddCommand(a.objectCmds()...)
	root.AddCommand(a.dataCmd(), a.backupCmd(), a.logCmd(), a.feedCmd(), a.caseCmd(), a.projectionCmd(), a.drillCmd(), a.doctorCmd(), a.testCmd(), a.manCmd(), a.versionCmd())
	root.AddCommand(a.destinationCmd(), a.manualCmd(), sipTraceCommand(&a.Shell), powerShellCommand(&a.Shell))
	root.SetIn(a.Stdin)
	root.SetOut(a.Stdout) // must be set before the completion command is created, which keeps it
	root.SetErr(a.Stderr)
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	a.askPurpose(root)
	examples.Add(root)
	descriptions.Add(root)
	shell.Standardize(root)
	return root
}

// askPurpose gives --purpose to the commands outside the table of verbs whose reads the log records.
func (a *app) askPurpose(root *cobra.Command) {
	for _, words := range []string{"log dump", "log tail", "log state", "case export", "wall prove", "feed prove",
		"supervision prove", "feed replay", "data export", "backup create"} {
		cmd, _, err := root.Find(strings.Fields(words))
		a.Must(err)
		cmd.Flags().StringVar(&a.Purpose, verbs.Purpose.Name, "", "`TEXT` that says "+verbs.Purpose.Help)
	}
}

// call is shell.Call. Go has no generic methods.
func call[T any](a *app, ctx context.Context, what string, r apiclient.Request, show func(T)) error {
	return shell.Call(ctx, &a.Shell, what, r, show)
}
