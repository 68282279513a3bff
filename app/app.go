// Package app is the program parley: the server, and the command line for administrators. A firm can build its own
// program from it, with further archive adapters:
//
//	func main() {
//		os.Exit(app.Main(app.WithAdapter(lines.Kind)))
//	}
package app

import (
	"parley/app/internal/cli"
	"parley/compliance"
)

// Option adds something to the program.
type Option func(*options)

type options struct {
	adapters []compliance.Kind
}

// WithAdapter adds an archive adapter, which feeds can then use by its name. The name has lower-case letters, digits
// and hyphens. If it is not valid or another adapter has it, Main fails without running a command.
func WithAdapter(kind compliance.Kind) Option {
	return func(o *options) { o.adapters = append(o.adapters, kind) }
}

// Main runs the command line of this process and returns its exit code.
func Main(with ...Option) int {
	var o options
	for _, option := range with {
		option(&o)
	}
	return cli.Main(o.adapters...)
}
