// Package shell has what all commands of parley share: the global options, output and progress, the connection to a
// pool, the parsing of arguments, the form of errors, and the exit codes. It has no command of its own.
package shell

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"parley/app/internal/config"
	"parley/internal/admin/adminapi"
	"parley/internal/text/plain"
)

// Shell is one run of the command line: its environment, which tests can replace, and its global options.
type Shell struct {
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Environ        []string

	ConfigFile, Server, Credentials, Dir string
	Purpose                              string
	JSON, Quiet                          bool

	forced bool // the command has --force

	log *slog.Logger // takes warnings and hints while stderr is a log in JSON

	sandboxWarning sync.Once
	warned         *sync.Map // the warnings so far, if each is to be printed once
	warningCount   atomic.Int64
}

// Execute runs one command line with the root that commands returns. It writes an error to stderr as one line. All
// output passes plain.Writer, so nothing that a user wrote can steer the terminal.
func (a *Shell) Execute(ctx context.Context, args []string, commands func() *cobra.Command) int {
	a.Stdout, a.Stderr = plain.Writer{To: Unguarded(a.Stdout)}, plain.Writer{To: Unguarded(a.Stderr)}
	root := commands()
	typed := joinBooleans(args)
	root.SetArgs(typed)
	root.PersistentPreRunE = func(cmd *cobra.Command, args []string) error {
		a.forced, _ = cmd.Flags().GetBool("force") // false if the command has no such option
		return checkTyped(cmd, typed, args)
	}
	cmd, err := root.ExecuteContextC(ctx)
	if err != nil && !errors.As(err, new(SaidError)) {
		line := strings.TrimPrefix(oneLine(err), "parley ") // which begins the line already
		line = strings.TrimPrefix(line, "parley: ")
		if errors.Is(err, context.Canceled) {
			line = strings.ReplaceAll(line, context.Canceled.Error(), "interrupted")
		}
		if p, ok := errors.AsType[*adminapi.Problem](err); ok {
			line = asOptions(cmd, line, p.Field) + about(p)
			if len(p.Rows) != 1 || !strings.Contains(p.Detail, p.Rows[0].Error) {
				a.printRows(cmd.Name() == "import" || cmd.Flags().Changed("terms-file"), p.Rows)
				line = withoutFirst(line, p.Rows)
			}
			line = citedRule.ReplaceAllString(line, "$0 in 'parley manual reference/rules'")
		}
		line = withNearestChoice(line)
		if errors.As(err, new(UsageError)) {
			line = strings.Replace(line+"; see "+cmd.CommandPath()+" --help", "?; see ", "? See ", 1)
		}
		fmt.Fprintf(a.Stderr, "%sparley: %s\n", a.failurePrefix(), line)
	}
	return ExitCode(err)
}

// Env returns an environment variable, or nothing if it is not set.
func (a *Shell) Env(name string) string {
	for _, entry := range slices.Backward(a.Environ) {
		if v, ok := strings.CutPrefix(entry, name+"="); ok {
			return v
		}
	}
	return ""
}

// LoadConfig reads and checks the configuration of --config. fs has the flags of config.AddFlags.
func (a *Shell) LoadConfig(fs *pflag.FlagSet) (config.Config, error) {
	if a.ConfigFile == "" {
		return config.Config{}, Usagef("no configuration file given; use --config FILE")
	}
	return config.Load(config.Sources{File: a.ConfigFile, Environ: a.Environ, Flags: fs, Warn: func(text string) { a.Warn(text) }})
}

// SandboxDir returns the default directory of a sandbox. It is never in the current directory.
func (a *Shell) SandboxDir() (string, error) {
	state := a.Env("XDG_STATE_HOME")
	if !filepath.IsAbs(state) { // the XDG base directory specification says that relative paths are ignored
		home := a.Env("HOME")
		if home == "" {
			return "", errors.New("find the sandbox: neither XDG_STATE_HOME nor HOME is set; give a directory with --dir")
		}
		state = filepath.Join(home, ".local", "state")
	}
	return filepath.Join(state, "parley", "sandbox"), nil
}
