package chat

import (
	"strings"
	"testing"

	"parley/log/event"
)

func TestDistinguishedNameFindsOnlyInItsDomain(t *testing.T) {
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
	p.must(admin, &CreateGroup{Info: event.GroupInfo{Name: "Staff"}})
	p.must(admin, &CreateGroup{Info: event.GroupInfo{Name: "Team", Unit: unit}})
	addDirectory("second")
	for name, home := range map[string]string{
		"OU=Sales": "corp.example", "CN=Desk": "corp.example", "CN=Team,OU=Sales": "corp.example",
		"CN=Staff": testDomain,
	} {
		want, err := p.s.ResolvePrincipal(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, domain := range []string{"corp.example", "second.example", "third.example", testDomain} {
			whole := name + ",DC=" + strings.ReplaceAll(domain, ".", ",DC=")
			got, err := p.s.ResolvePrincipal(strings.ToUpper(whole))
			isRefused := err != nil && strings.Contains(err.Error(), "another domain")
			isPrinted := p.s.DistinguishedName(want) == whole
			if isHome := domain == home; (got == want) != isHome || isRefused == isHome || isPrinted != isHome {
				t.Errorf("%s: %q, %v; its name is %s", whole, got, err, p.s.DistinguishedName(want))
			}
		}
	}
	if got, err := p.s.ResolvePrincipal("DC=third,DC=example"); got != event.DomainPrincipal("third.example") {
		t.Errorf("a domain: %q, %v", got, err)
	}
}
