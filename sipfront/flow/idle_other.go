//go:build !linux

package flow

import "errors"

// idlePoller exists only on Linux. Elsewhere each idle connection has a goroutine.
type idlePoller struct{}

func (*idlePoller) watch(*reader) error { return errors.ErrUnsupported }

func (*idlePoller) remove(*reader) {}
