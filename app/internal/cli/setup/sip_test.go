package setup

import (
	"testing"

	"parley/app/internal/config"
	"parley/log/event"
	"parley/projections/chat"
)

func TestRestoreMentionsSIPOnlyIfTheOldServerMayHaveLackedIt(t *testing.T) {
	for format, want := range map[string]int{event.Format06: 0, event.Format07: 1} {
		restored := chat.NewState()
		formed := event.Envelope{Offset: 1, Event: &event.PoolFormed{Domain: "example.test", Format: format}}
		if err := restored.Fold(formed, nil); err != nil {
			t.Fatal(err)
		}
		if steps := new(plan).stepsForSIP(restored); len(steps) != want {
			t.Errorf("format %s: %q", format, steps)
		}
	}
}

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
