// Package server has the commands that run nodes in this process: serve, sandbox, and init of package setup.
package server

import (
	"context"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/setup"
	"parley/app/internal/cli/shell"
	"parley/app/internal/node"
	"parley/compliance"
)

// runner runs the nodes of one command line.
type runner struct {
	*shell.Shell
	open     openFunc
	adapters []compliance.Kind                        // besides the built-in ones
	next     func(context.Context) (node.Next, error) // set by serve
	changed  func() ([]string, error)                 // likewise
}

// Commands returns the commands. Their nodes get the given archive adapters besides the built-in ones.
func Commands(sh *shell.Shell, adapters []compliance.Kind) []*cobra.Command {
	r := &runner{Shell: sh, open: openNode, adapters: adapters}
	return []*cobra.Command{r.sandboxCmd(), r.serveCmd(), setup.Command(sh, r.runBriefly)}
}
