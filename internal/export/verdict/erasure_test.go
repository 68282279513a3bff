package verdict

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"parley/log/event"
)

func TestManyErasuresStayShortAndNameEverybody(t *testing.T) {
	const day = event.Time(24 * time.Hour)
	var all Erasures
	all.Add(Erasure{At: 1, By: event.NodePrincipal("n1")}, "desk", "", 0)
	for n := range event.Time(30) {
		for room := range 5 {
			name := []string{"", "", "Desk", "", "Board"}[room]
			all.Add(Erasure{At: (n + 1) * day, By: "sip:eve@d.test"}, event.RoomID(fmt.Sprint("r", room)), name, 0)
		}
		all.Add(Erasure{At: (n + 1) * day, RetentionDays: 90}, "desk", "Desk", n*day)
	}
	v := Verdict{Gaps: all.Gaps()}
	texts := v.GapTexts()
	if len(texts) != 22 {
		t.Fatal(strings.Join(texts, "\n"))
	}
	for i, want := range map[int]string{
		0: `Not routine: "eve@d.test" erased 5 messages on 31 Jan 1970, 00:00:00 UTC, ` +
			`in the rooms "Board", "Desk", r0 (not named in this export) and 2 more, posted on 1 Jan 1970.`,
		20: `Not routine: 51 more messages were erased between 1 Jan 1970 and 11 Jan 1970, ` +
			`by "eve@d.test", the server (on an administrator's earlier order).`,
		21: `Routine expiry: a retention period of 90 days erased 30 messages between 2 Jan 1970, 00:00:00 UTC and ` +
			`31 Jan 1970, 00:00:00 UTC, in the room "Desk", posted between 1 Jan 1970 and 30 Jan 1970.`,
	} {
		if texts[i] != want {
			t.Errorf("got  %s\nwant %s", texts[i], want)
		}
	}
}

func TestAnUnsureErasureAmongManyBlamesNobody(t *testing.T) {
	var all Erasures
	for n := range event.Time(22) {
		all.Add(Erasure{At: (n + 1) * event.Time(24*time.Hour), By: "sip:eve@d.test", Unsure: n == 0}, "desk", "", 0)
	}
	if got := all.Gaps()[20].Text; !strings.HasPrefix(got, "Possibly not routine: 2 more messages may have been") {
		t.Error(got)
	}
}

func TestAPossibleWipeIsNotCalledRoutine(t *testing.T) {
	var all Erasures
	all.Add(Erasure{At: 1, RetentionDays: 90}, "desk", "Desk", 0)
	all.AddPossible(Erasure{At: 2, By: "sip:eve@d.test"})
	if got := all.Summary(); got != "" {
		t.Error(got)
	}
}
