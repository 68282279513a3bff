package doctor

import (
	"slices"
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
)

func TestDuplicateAccountsAreAHint(t *testing.T) {
	duplicate := adminapi.DuplicateAccount{User: "sip:jdoe@contoso.test", Other: "sip:jo.doe@contoso.test"}
	found := Examine(Facts{SignIn: SignInFacts{Duplicates: []adminapi.DuplicateAccount{duplicate}}})
	namesBoth := func(f Finding) bool { return f.OK && strings.Contains(f.Text, "jdoe@contoso.test and jo.doe@") }
	if !slices.ContainsFunc(found, namesBoth) {
		t.Errorf("the findings are %+v", found)
	}
}
