package setup

import (
	"testing"

	"parley/app/internal/config"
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
