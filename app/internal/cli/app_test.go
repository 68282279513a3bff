package cli

import (
	"io"
	"strings"

	"parley/app/internal/cli/shell"
)

// newApp returns an app with an empty standard input.
func newApp(stdout, stderr io.Writer, environ ...string) *app {
	return &app{Shell: shell.Shell{Stdin: strings.NewReader(""), Stdout: stdout, Stderr: stderr, Environ: environ}}
}
