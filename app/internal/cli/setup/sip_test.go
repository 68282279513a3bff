package setup

import (
	"testing"

	"parley/app/internal/config"
	"parley/app/internal/pooldir"
)

func TestSettingsThatNeedSIPKeepItsListeners(t *testing.T) {
	for _, c := range []struct {
		proxied   []string
		frontEnds []config.FrontEnd
		works     bool
	}{
		{works: true},
		{proxied: []string{"https"}, works: true},
		{proxied: []string{"https", "sip"}},
		{proxied: []string{"sips"}},
		{frontEnds: []config.FrontEnd{{Name: "fe.example.test"}}},
	} {
		var old oldServer
		old.ProxyProtocol, old.SIP.FrontEnds = c.proxied, c.frontEnds
		if err := old.checkWorksWithoutSIP(); (err == nil) != c.works {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestMovedServerKeepsTheReachOfPlainSIP(t *testing.T) {
	pool := pooldir.Options{Nodes: 1, BasePort: 16000, Hosts: []string{"192.0.2.2"}}
	for was, want := range map[string]any{
		"": nil, ":15010": ":16010", "192.0.2.1:15010": ":16010", "127.0.0.1:15010": "127.0.0.1:16010",
	} {
		var old oldServer
		old.Host, old.Listen.SIP = "192.0.2.1", was
		changed := old.changesForAddress(pool.Hosts[0], pool.Listeners(), func(string) bool { return true })
		if got := changed["listen.sip"]; got != want {
			t.Errorf("%q became %v, want %v", was, got, want)
		}
	}
}
