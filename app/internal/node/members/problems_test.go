package members

import (
	"strings"
	"testing"

	"parley/log/event"
)

func TestDisputeAdviceGivesUpNoDisk(t *testing.T) {
	advice := disputeAdvice([]event.NodeID{"n3"})
	if strings.Contains(advice, "empty") || !strings.Contains(advice, "n3 is in the minority, but may have") {
		t.Error(advice)
	}
}
