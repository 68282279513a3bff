package drill

import "os"

// Only Linux has these functions. Elsewhere they stay nil, and RefusesMachines skips the tests that need them.
var (
	// withMountsOf calls do in the mount namespace of a process. Processes that do starts stay there.
	withMountsOf func(pid int, do func() error) error
	// divert hands the packets between two groups of machines to a file. What is written to the file travels on.
	divert func(these, those []int) (*os.File, error)
)
