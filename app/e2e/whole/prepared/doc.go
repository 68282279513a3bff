// Package prepared kills a restore ahead of time at each of its changes to the disk, and checks the next run.
package prepared
