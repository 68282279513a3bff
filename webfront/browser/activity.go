package browser

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"parley/log/event"
	"parley/projections/history"
)

// activityWait is how long a new stream waits for a history that is behind. The list is usable without the times.
const activityWait = 200 * time.Millisecond

// lastActivity returns when the newest message of each direct conversation was posted. It reveals no text.
func (c *call) lastActivity(rooms []Room) map[event.RoomID]time.Time {
	hasTime := func(r Room) bool { return r.Direct && r.MayEnter && r.History && r.LastNew != 0 }
	source, ok := c.front.cfg.Pool.(history.Timelines)
	if !ok || !slices.ContainsFunc(rooms, hasTime) {
		return nil
	}
	ctx, cancel := context.WithTimeout(c.r.Context(), activityWait)
	defer cancel()
	timeline, err := source.Timeline(ctx)
	if err != nil {
		c.front.cfg.Logger.Debug("direct conversations are listed by name", slog.String("error", err.Error()))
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
