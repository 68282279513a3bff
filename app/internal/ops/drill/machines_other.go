//go:build !linux

package drill

import (
	"context"
	"errors"
	"os/exec"

	"parley/log/event"
)

var errNoMachines = errors.New("it needs Linux")

// Enclose returns an error on this system.
func Enclose(context.Context, *exec.Cmd) error { return errNoMachines }

// RefusesMachines returns an error on this system.
func RefusesMachines() error { return errNoMachines }

type machines struct{}

func newMachines(int) (*machines, error)              { return nil, errNoMachines }
func address(int) string                              { return "" }
func (*machines) within(_ int, do func() error) error { return do() }
func (*machines) cut(...event.NodeID) error           { return errNoMachines }
func (*machines) mend(...event.NodeID) error          { return errNoMachines }
func (*machines) close() error                        { return nil }
func mount(string, int) error                         { return errNoMachines }
func unmount(string) error                            { return errNoMachines }
