//go:build !unix

package shortage

import "errors"

// DescriptorLimit returns errors.ErrUnsupported on this system.
func DescriptorLimit() (int, error) { return 0, errors.ErrUnsupported }

// OpenDescriptors returns errors.ErrUnsupported on this system.
func OpenDescriptors() (int, error) { return 0, errors.ErrUnsupported }
