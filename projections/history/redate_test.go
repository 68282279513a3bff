package history_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/log/event"
	"parley/projections/history"
	"parley/projections/projectionstest"
)

func TestPeriodHasMisdatedMessagesByTheirOwnTimes(t *testing.T) {
	const day = event.Time(24 * time.Hour)
	l := projectionstest.NewLog(t)
	begin := l.Now()
	for id := range uint64(3) {
		l.Add(post("r", id+1, "x", false))
		l.Pass(time.Duration(100 * day))
	}
	after := post("r", 4, "x", false)
	after.Ahead = 299 * day
	_, h, run := open(t, vfs.NewMem(), l)
	projectionstest.Wait(t, run, l.Add(event.Draft{Meta: after.Meta, Event: &event.ClockCorrected{}}, after))

	read := func(_ context.Context, room event.RoomID, first, last uint64) ([]history.Message, error) {
		return h.Messages(room, first, last)
	}
	for days, want := range map[[2]event.Time]string{
		{0, 50}: "[1 4]", {50, 150}: "[2]", {150, 250}: "[3]", {0, 250}: "[1 2 3 4]", {250, 300}: "[]",
	} {
		var ids []uint64
		for m, err := range h.Timeline().Read(t.Context(), read, "r", begin+days[0]*day, begin+days[1]*day) {
			if err != nil {
				t.Fatal(err)
			}
			ids = append(ids, m.ID)
		}
		if fmt.Sprint(ids) != want {
			t.Errorf("days %v: %v, want %s", days, ids, want)
		}
	}
}
