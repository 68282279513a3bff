package dump

import (
	"strings"
	"testing"

	"parley/log/event"
)

func TestPushSubscriptionIsLeftOut(t *testing.T) {
	for category, shown := range map[string]bool{event.PushSetting: false, "roomSetting": true} {
		published := &event.SettingPublished{Setting: event.Setting{Category: category, Content: "canary"}}
		line := string(Line(&event.Envelope{Event: published}, "contoso.test"))
		if strings.Contains(line, "canary") != shown {
			t.Errorf("the content should be shown: %t; got %s", shown, line)
		}
	}
}
