package doctor

import (
	"strings"
	"testing"

	"parley/internal/admin/objects"
)

func TestGapOfALegalHoldIsAToDo(t *testing.T) {
	var out findings
	legalHolds(Facts{Holds: []objects.Hold{{Hold: "whole"}, {Hold: "H", Notes: []string{"ann has a new owner"}}}}, &out)
	if len(out) != 1 || !out[0].ToDo() || !strings.Contains(out[0].Text, `"H": ann has a new owner`) {
		t.Errorf("%+v", out)
	}
}
