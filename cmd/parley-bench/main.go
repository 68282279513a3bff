// Command parley-bench measures the performance of the server. Without arguments it lists its benchmarks.
package main

import (
	"os"

	"parley/app/bench"
)

func main() {
	os.Exit(bench.Main())
}
