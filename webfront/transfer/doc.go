// Package transfer has the tests that take data through both of its packages: exporter writes the accounts, groups,
// rooms and messages of a pool to a file, and importer reads such a file into a pool (docs/spec/export-format.md).
package transfer
