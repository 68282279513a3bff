// Package parley holds the files of the manual. It is at the top of the module because go:embed reaches no file above
// its package. To build a program on parley, import parley/app.
package parley

import "embed"

// Manual contains the Markdown pages and pictures, by their paths in the source. cmd/packaging/manual.sh installs the
// same files.
//
//go:embed README.md CHANGELOG.md CONTRIBUTING.md SECURITY.md log/FORMAT.md docs
var Manual embed.FS
