//go:build !linux && !darwin && !freebsd

package disk

import "errors"

// Of returns errors.ErrUnsupported on this system.
func Of(string) (Room, error) { return Room{}, errors.ErrUnsupported }
