// Package presence derives from the pool's state whether a person is connected or does not want to be disturbed.
package presence
