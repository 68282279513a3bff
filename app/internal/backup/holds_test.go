package backup

import (
	"testing"
	"time"

	"parley/app/internal/pooldir"
	"parley/internal/testutil/oldlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
)

func TestRestoreOfAnEarlierFormatWidensHolds(t *testing.T) {
	for _, format := range []string{oldlog.Format02, event.Format07, event.Format08} {
		p := admintest.NewIn(t, "", format)
		info := event.HoldInfo{Reason: "a letter", Authors: []event.Principal{"sip:alice@contoso.test"}}
		p.Must(t, chat.Origin{By: "admin:boss", Node: "n1"}.AsPool(), &chat.SetHold{Hold: "H", Info: info})
		dir := t.TempDir()
		add(t, dir, p.Log, false)
		o := Restoring{Dir: t.TempDir(), Pool: pooldir.Options{Nodes: 1, BasePort: 15000}, NoKeys: true}
		r, err := reopen(t, dir).Restore(t.Context(), o, p.State().At().UTC().Add(time.Hour), nil)
		if err != nil {
			t.Fatal(err)
		}
		hold, _ := restoredState(t, r.Pool).Holds().Hold("H")
		if hold.Info.WithRooms != (format != event.Format08) || hold.Info.Reason != info.Reason {
			t.Errorf("restored from format %q: %+v", format, hold)
		}
	}
}
