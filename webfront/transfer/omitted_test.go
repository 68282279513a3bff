package transfer_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/transfer/exporter"
)

// A file without policies says that it lacks one that disables chat.
func TestSingleLevelWarnsOfChatBan(t *testing.T) {
	from := admintest.New(t, "")
	town(t, from, 0)
	from.Must(t, boss, &chat.SetPolicy{Scope: "user:nochat", Info: event.PolicyInfo{Enabled: false}, Create: true})
	to := later(t)
	for _, level := range []exportformat.Level{exportformat.Users, exportformat.Categories, exportformat.All} {
		lines := export(t, from, exporter.Selection{Level: level})
		res, err := load(t, to, file(lines), false)
		if err != nil {
			t.Fatal(err)
		}
		want := level != exportformat.All
		isCounted := strings.Contains(lines[0], `"chat_bans":1`)
		if notes := fmt.Sprint(res.Notes); isCounted != want || strings.Contains(notes, "disables chat") != want {
			t.Errorf("%s: %s has the notes %s", level, lines[0], notes)
		}
	}
}
