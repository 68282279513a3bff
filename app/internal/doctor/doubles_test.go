package doctor

import (
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
)

func TestDoubleAccountsAreAHint(t *testing.T) {
	double := adminapi.DoubleAccount{User: "sip:jdoe@contoso.test", Other: "sip:jo.doe@contoso.test"}
	found := Examine(Facts{SignIn: SignInFacts{Doubles: []adminapi.DoubleAccount{double}}})
	namesBoth := func(f Finding) bool { return f.OK && strings.Contains(f.Text, "jdoe@contoso.test and jo.doe@") }
	if !slices.ContainsFunc(found, namesBoth) {
		t.Errorf("the findings are %+v", found)
	}
}
