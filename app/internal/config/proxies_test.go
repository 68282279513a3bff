package config

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestProxySettings(t *testing.T) {
	const trusted = "trusted_proxies: [10.0.0.5]\n"
	const header = "forwarded_header: X-Forwarded-For\n"
	for _, c := range []struct{ text, problems, warnings string }{
		{"", "", ""},
		{trusted, "proxy_protocol forwarded_header", ""},
		{trusted + header, "proxy_protocol", ""},
		{trusted + "proxy_protocol: [sips]", "forwarded_header", ""},
		{trusted + header + "proxy_protocol: [sips]", "", ""},
		{trusted + header + "proxy_protocol: []", "", ""},
		{trusted + "forwarded_header: none\nproxy_protocol: none", "", ""},
		{trusted + header + "proxy_protocol: [sips, none]", "proxy_protocol[1]", ""},
		{trusted + header + "proxy_protocol: [peer]", "proxy_protocol[0]", ""},
		{trusted + header + "proxy_protocol: [admin]", "proxy_protocol[0]", ""},
		{trusted + "forwarded_header: X-Real-IP\nproxy_protocol: none", "forwarded_header", ""},
		{header + "proxy_protocol: [sips]", "proxy_protocol[0] forwarded_header", ""},
		{trusted + header + "proxy_protocol: [https]\npeers: [{id: n2, addr: '10.0.0.5:1'}]", "", "proxy_protocol"},
	} {
		file := filepath.Join(t.TempDir(), "parley.yaml")
		if err := os.WriteFile(file, []byte("listen: {sips: ':1', https: ':2'}\n"+c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		cfg, err := Load(Sources{File: file})
		if err != nil {
			t.Fatal(err)
		}
		var k checker
		cfg.checkProxies(&k)
		if keysOf(k.problems) != c.problems || keysOf(cfg.proxyWarnings()) != c.warnings {
			t.Errorf("%q: problems %v, warnings %q", c.text, k.problems, cfg.proxyWarnings())
		}
	}
}

// keysOf returns the keys with which messages begin.
func keysOf[T any](messages []T) string {
	var keys []string
	for _, m := range messages {
		key, _, _ := strings.Cut(fmt.Sprint(m), ":")
		keys = append(keys, key)
	}
	return strings.Join(keys, " ")
}
