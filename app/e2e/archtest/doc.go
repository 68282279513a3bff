// Package archtest tests the import rules of the project: which package may import which others, and what a package
// must never depend on and why. Pure packages must give the same result on every node, so they also must not use
// clocks, files, networks, random sources or goroutines. direction_test.go says which top-level folders may import
// which, and table_test.go has the rules for single packages. The test fails for a package that no row matches.
// size_test.go limits the size of a package.
package archtest
