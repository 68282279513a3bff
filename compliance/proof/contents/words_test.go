package contents

import (
	"testing"
)

func TestCountsSayThatTheyAreOfEvents(t *testing.T) {
	const want = "6 events (by kind in the audit log: 2 marked, 4 signed_in)"
	if got := (Kinds{"marked": 2, "signed_in": 4}).Events(); got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
