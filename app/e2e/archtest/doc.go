// Package archtest tests the import rules of the project: which package may import which others, and what a package
// must never depend on and why. Pure packages must give the same result on every node, so they also must not use
// clocks, files, networks, random sources or goroutines. The rules are a table with a row for each package
// (table_test.go). The test fails for a package without a row, so add every new package there.
package archtest
