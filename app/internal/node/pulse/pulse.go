// Package pulse remembers the last hour of a pool, minute by minute, for the plots of the console. Every node applies every post, so
// each knows the figures of the whole pool since its own start.
package pulse

import (
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/panics"
	"parley/log/event"
	"parley/projections/chat"
)

const minutes = 60

// Hour has the last minutes. The zero value is ready, and counts after Begin.
type Hour struct {
	mu    panics.Mutex
	since time.Time // posts from before it are those that a node catches up with
	ring  [minutes]adminapi.Minute
	state func() *chat.State
}

// minute returns the entry for a time. The caller has locked mu.
func (h *Hour) minute(t time.Time) *adminapi.Minute {
	t = t.Truncate(time.Minute).UTC()
	m := &h.ring[t.Unix()/60%minutes]
	if !m.At.Equal(t) {
		*m = adminapi.Minute{At: t}
	}
	return m
}

// Applied counts the posts among events that the node has just applied.
func (h *Hour) Applied(run []event.Envelope) { h.applied(run, time.Now()) }

func (h *Hour) applied(run []event.Envelope, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	m := h.minute(now)
	for i := range run {
		if at := time.Unix(0, int64(run[i].At)); run[i].Kind() == event.KindPosted && !h.since.IsZero() && !at.Before(h.since) {
			m.Posts++
			m.WaitMS = max(m.WaitMS, float64(now.Sub(at).Microseconds())/1000)
		}
	}
}

// Begin starts to count.
func (h *Hour) Begin(state func() *chat.State) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.since, h.state = time.Now(), state
}

// CountPeople notes how many people are in rooms now.
func (h *Hour) CountPeople() { h.count(time.Now()) }

func (h *Hour) count(now time.Time) {
	h.mu.Lock()
	state := h.state
	h.mu.Unlock()
	if state == nil {
		return
	}
	people := state().PeoplePresent()
	h.mu.Lock()
	defer h.mu.Unlock()
	h.minute(now).People = people
}

// Minutes returns the minutes of the last hour that are known, oldest first. The last one has not ended.
func (h *Hour) Minutes() []adminapi.Minute { return h.upTo(time.Now()) }

func (h *Hour) upTo(now time.Time) []adminapi.Minute {
	h.count(now)
	h.mu.Lock()
	defer h.mu.Unlock()
	out := []adminapi.Minute{}
	for back := minutes - 1; back >= 0; back-- {
		if t := now.Add(-time.Duration(back) * time.Minute); !h.since.IsZero() && !t.Before(h.since.Truncate(time.Minute)) {
			out = append(out, *h.minute(t))
		}
	}
	return out
}
