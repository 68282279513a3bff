package pagestream

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

// activityWait is how long a new stream waits for a history that is behind. After that it takes the times there are.
const activityWait = 200 * time.Millisecond

// lastActivity returns when the newest message of each direct conversation was posted, if the user may read it.
// It asks the timeline, which has no texts, so there is no read to record.
func (p *Stream) lastActivity(st *chat.State, rooms []view.Room) map[event.RoomID]time.Time {
	hasTime := func(r view.Room) bool {
		return r.Direct && r.LastNew != 0 && st.ShowsHistory(r.ID) && st.Rights(r.ID, p.user).ReadHistory
	}
	if !slices.ContainsFunc(rooms, hasTime) {
		return nil
	}
	ctx, cancel := context.WithTimeout(p.ctx, activityWait)
	defer cancel()
	timeline, err := p.reader.Timeline(ctx)
	if err != nil && !errors.Is(err, context.DeadlineExceeded) {
		p.reader.Logger.Debug("direct conversations are listed by name", slog.String("error", err.Error()))
		return nil
	}
	times := map[event.RoomID]time.Time{}
	for _, r := range rooms {
		if !hasTime(r) {
			continue
		}
		if place, err := timeline.Find(r.ID, r.LastNew); err == nil && place.At != 0 {
			times[r.ID] = place.At.UTC()
		}
	}
	return times
}
