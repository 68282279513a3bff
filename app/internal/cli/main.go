// Package cli is the command line of parley, which also starts the server. It only connects the packages that do the
// work. Package shell has what all commands share, and package server has those that run nodes. Most commands
// about rooms, users and other objects are rows of a table in package verbs, and have no code here.
package cli

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"parley/app/internal/cli/shell"
	"parley/app/internal/node/archives"
	"parley/compliance"
)

// Main runs the command line of this process and returns its exit code. adapters are the archive adapters that the
// program has besides the built-in ones.
func Main(adapters ...compliance.Kind) int {
	if err := archives.CheckAdded(adapters); err != nil {
		fmt.Fprintf(os.Stderr, "parley: this program was built with a wrong adapter: %v\n", err)
		return shell.ExitFailed
	}
	// The first signal starts an orderly stop. The channel stays registered until the process ends, so a second
	// signal has no effect.
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	a := &app{Shell: shell.Shell{Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr, Environ: os.Environ()},
		adapters: adapters}
	return a.run(ctx, os.Args[1:])
}
