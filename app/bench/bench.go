// Package bench is the program parley-bench. It is apart from package app, so that the server contains no benchmarks.
package bench

import "parley/app/internal/bench"

// Main runs the benchmark that the command line of this process names, and returns its exit code.
func Main() int { return bench.Main() }
