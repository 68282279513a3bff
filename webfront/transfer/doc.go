// Package transfer exports the accounts, groups, rooms and messages of a pool to a file, and imports such a file into a
// pool (docs/spec/export-format.md).
//
// The code is in three packages, whose names this one exports: parley/internal/export/exportformat has the file
// format, and internal/exporter and internal/importer below this package write and import a file.
package transfer
