// Package app is the program parley: the server, and the command line for administrators.
package app

import "parley/app/internal/cli"

// Main runs the command line of this process and returns its exit code.
func Main() int { return cli.Main() }
