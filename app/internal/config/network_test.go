package config

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestAdminListenerOnAnotherAddress(t *testing.T) {
	for _, c := range []struct {
		host, https, admin string
		warns              bool
	}{
		{"192.0.2.1", ":1", "192.0.2.2:2", true},
		{"192.0.2.1", "192.0.2.1:1", "[2001:db8::1]:2", true},
		{"192.0.2.1", "192.0.2.1:1", "", false},
		{"192.0.2.1", "192.0.2.1:1", ":2", false},
		{"192.0.2.1", ":1", "[::]:2", false},
		{"192.0.2.1", ":1", "192.0.2.1:2", false},
		{"192.0.2.1", ":1", "127.0.0.1:2", false},
		{"192.0.2.1", "192.0.2.2:1", "192.0.2.2:2", false},
		{"", ":1", "192.0.2.2:2", false},
	} {
		cfg := Config{Host: c.host, Listen: Listen{HTTPS: c.https, Admin: c.admin}}
		warnings := strings.Join(cfg.Warnings(time.Now()), "\n")
		if strings.Contains(warnings, "--server https://"+c.admin) != c.warns {
			t.Errorf("%+v: warnings %q", c, warnings)
		}
	}
}

func TestNetwork(t *testing.T) {
	c := Config{PoolURI: "sip:parley@contoso.test", PublicURL: "https://Chat.contoso.test:443/",
		TrustedProxies: []string{"10.0.0.5", "10.0.1.9/28", "::ffff:10.0.2.0/120", "2001:db8::1"},
		ProxyProtocol:  []string{none}, ForwardedHeader: none,
		OtherPools: []OtherPool{{"Germany", "sip:parley@de.contoso.test", "https://chat.de.contoso.test"},
			{Name: "Peru", PublicURL: "https://192.0.2.1:15012"}}}
	refused := func() (keys []string) {
		k := &checker{}
		c.checkNetwork(k)
		for _, p := range k.problems {
			keys = append(keys, p.(*Problem).Key)
		}
		return keys
	}
	if got := fmt.Sprint(refused(), c.Proxies(), " ", c.PageURL()); got != "[] [10.0.0.5/32 10.0.1.0/28 10.0.2.0/24 2001:db8::1/128] https://chat.contoso.test" {
		t.Error(got)
	}
	c.Listen.Admin, c.PublicURL, c.TrustedProxies = "127.0.0.1:1", "https://contoso.test/chat", []string{"proxy.contoso.test", "0.0.0.0/0"}
	c.OtherPools = []OtherPool{{"A", c.PoolURI, "javascript:alert(1)"}, {"A", "parley@de.contoso.test", ""}, {Name: "B"}}
	if got := fmt.Sprint(refused()); got != "[listen.admin public_url trusted_proxies[0] trusted_proxies[1] "+
		"other_pools[0].pool_uri other_pools[0].public_url other_pools[1].name other_pools[1].pool_uri other_pools[2]]" {
		t.Error(got)
	}
}
