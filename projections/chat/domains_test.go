package chat

import (
	"strings"
	"testing"

	"parley/log/event"
)

func TestSyncedUnitIsFoundOnlyInItsDomains(t *testing.T) {
	p, _ := demoPool(t, "ann")
	addDirectory := func(name string) {
		info := event.DirectoryInfo{URL: "ldaps://dc.test", BindDN: "cn=parley", Base: "DC=" + name + ",DC=example"}
		p.must(admin, &SetDirectory{Directory: name, Info: info, Secret: event.Secret{Sealed: []byte{1}}})
	}
	addDirectory("corp")
	origin := event.Origin{Directory: "corp", DN: "OU=Sales,DC=corp,DC=example"}
	unit := p.must(admin, &CreateUnit{Info: event.UnitInfo{Name: "Sales", Origin: origin}}).Result.Unit
	origin.DN = "CN=Desk,DC=corp,DC=example"
	p.must(admin, &CreateGroup{Info: event.GroupInfo{Name: "Desk", Origin: origin}})
	expect := func(domain string, isFound bool) {
		t.Helper()
		got, err := p.s.ResolveUnit("OU=Sales,DC=" + strings.ReplaceAll(domain, ".", ",DC="))
		isRefused := err != nil && strings.Contains(err.Error(), "another domain")
		if (got == unit) != isFound || isRefused == isFound {
			t.Errorf("in %s: %q, %v", domain, got, err)
		}
	}
	expect("Corp.example", true)
	expect(testDomain, true)
	expect("second.example", false)
	addDirectory("second")
	expect("second.example", true)
	expect("third.example", false)
	if got, err := p.s.ResolvePrincipal("CN=Desk,DC=second,DC=example"); err == nil {
		t.Errorf("only units are shared between directories, but the name finds %s", got)
	}
}
