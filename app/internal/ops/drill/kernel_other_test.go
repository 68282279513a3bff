//go:build !linux

package drill

import "os"

func withMountsOf(int, func() error) error { return errNoMachines }
func divert(_, _ []int) (*os.File, error)  { return nil, errNoMachines }
