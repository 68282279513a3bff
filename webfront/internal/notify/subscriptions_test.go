package notify

import "testing"

func TestServices(t *testing.T) {
	c := Config{Services: []string{"https://Push.contoso.test/", "https://*.notify.contoso.test"}}
	for address, want := range map[string]bool{
		"https://push.contoso.test/a": true, "https://eu.notify.contoso.test/w/?token=a": true,
		"http://push.contoso.test/a": false, "https://push.contoso.test:444/a": false, "https://push.contoso.test.other.test/": false,
		"https://eu.push.contoso.test/": false, "https://notify.contoso.test/": false, "https://eunotify.contoso.test/": false,
		"https://other.test/.notify.contoso.test": false, "https://other.test#.notify.contoso.test": false,
		"https://push.contoso.test@other.test/": false, "push.contoso.test": false, "": false,
	} {
		if got := c.serviceOf(address) != ""; got != want {
			t.Errorf("%q is allowed: %t", address, got)
		}
	}
}
