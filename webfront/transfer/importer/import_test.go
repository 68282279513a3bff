package importer

import (
	"testing"

	"parley/projections/chat"
)

// An import that release 0.3 has begun can be repeated only if its commands get the same ids.
func TestStepIsThatOfRelease03(t *testing.T) {
	if got, want := step(7, &chat.CreateRoom{}), "*chat.CreateRoom line 7"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
