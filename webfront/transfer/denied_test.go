package transfer_test

import (
	"strings"
	"testing"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/webfront/admin/admintest"
)

func TestADeniedUnitMustHaveItsPeople(t *testing.T) {
	p := admintest.New(t, "")
	town(t, p, 0)
	outer, inner := event.UnitID(groupID(1)), event.UnitID(groupID(2))
	for _, user := range []event.Principal{"sip:bob@contoso.test", "sip:new@contoso.test"} {
		_, err := load(t, p, converted(t, &exportformat.Unit{ID: outer, Name: "Traders"},
			&exportformat.Unit{ID: inner, Name: "Gas", Parent: outer},
			&exportformat.User{User: user, Enabled: true, Unit: inner},
			&exportformat.Category{ID: oldCategory, Name: "Research", Allowed: []event.Principal{"*"},
				Denied: []event.Principal{event.UnitPrincipal(outer)}}), false)
		if known := user == "sip:bob@contoso.test"; known != (err != nil) || known && !strings.Contains(err.Error(), "account sip:bob@contoso.test elsewhere") {
			t.Errorf("%s: %v", user, err)
		}
	}
}
