package doctor

import (
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
	"parley/log/event"
)

func TestSecondFactorIsAdvice(t *testing.T) {
	one := []event.Principal{"sip:olivia@contoso.test"}
	for _, c := range []struct {
		rule *adminapi.FactorRule
		mark string
	}{
		{nil, ""},
		{&adminapi.FactorRule{}, ""},
		{&adminapi.FactorRule{Enrolled: one}, "hint"},
		{&adminapi.FactorRule{Required: true, NotEnrolled: one}, "hint"},
		{&adminapi.FactorRule{Required: true, Enrolled: one}, "ok"},
	} {
		var found findings
		secondFactor(Facts{FactorRule: c.rule}, &found)
		mark := ""
		for _, x := range found {
			mark += strings.Fields(x.String())[0]
			if x.ToDo() {
				t.Errorf("%q changes the exit code", x)
			}
		}
		if mark != c.mark {
			t.Errorf("%+v is marked %q, want %q", c.rule, mark, c.mark)
		}
	}
}
