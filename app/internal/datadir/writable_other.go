//go:build !unix

package datadir

import "os"

// writable only checks that the file exists. If it cannot be written, opening it fails later.
func writable(name string) error {
	_, err := os.Stat(name)
	return err
}
