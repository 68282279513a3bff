package pagestream

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"parley/internal/front/access/gate"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/browser/view"
)

// historyWait is how long a stream waits for a history that is behind. It waits only once until that has caught up.
const historyWait = 2 * time.Second

// checkUnread corrects what is unread in some rooms by the history, because the room state knows no authors, and not
// all corrections and removals. It reads no texts, so there is no read to record.
func (p *Stream) checkUnread(st *chat.State, rooms []view.Room) {
	removals, timeline := p.listener.Removals(), sync.OnceValues(p.currentTimeline)
	for i := range rooms {
		r := &rooms[i]
		if r.LastNew <= r.Read || covers(r.Imports, r.Read+1, r.Last) || !r.MayEnter || !st.ShowsHistory(r.ID) {
			continue
		}
		unread := view.HeaderRange{Room: r.ID, First: r.Read + 1, Last: r.Last, Removals: removals,
			ExpiredUpTo: gate.ExpiredUpTo(p.reader.Pool, r.ID)}
		kept, first, err := p.reader.Headers.Newest(unread, timeline)
		if err != nil {
			p.reader.Logger.Debug("unread messages are counted without the history", slog.String("error", err.Error()))
			return
		}
		p.correctUnread(st, r, kept, first)
	}
}

func (p *Stream) currentTimeline() (history.Timeline, error) {
	ctx, cancel := context.WithTimeout(p.ctx, historyWait)
	defer cancel()
	if p.historyBehind {
		cancel()
	}
	timeline, err := p.reader.Timeline(ctx)
	p.historyBehind = err != nil
	return timeline, err
}

// correctUnread takes the messages that a room has kept from the id first on.
func (p *Stream) correctUnread(st *chat.State, r *view.Room, kept []history.Header, first uint64) {
	mark, next := st.Mark(p.user, r.ID), first
	var own []uint64
	addresses := st.People().Find(p.user)
	for _, m := range kept {
		addRemoved(r, next, m.ID-1)
		next = m.ID + 1
		markedUnread := m.ID == mark.Read+1 && mark.Rewinds > 0 && m.At <= mark.At
		switch {
		case m.Replaces.Withdrawn && m.Replaces.Original() > r.Read:
			r.Aside = append(r.Aside, m.ID, m.Replaces.Original())
		case m.Replaces.Any():
			r.Aside = append(r.Aside, m.ID)
		case addresses.Has(m.By, m.At) && !markedUnread && !covers(r.Imports, m.ID, m.ID):
			own = append(own, m.ID)
		}
	}
	addRemoved(r, next, r.Last)
	r.Aside, r.Seen = sortedSet(r.Aside), sortedSet(slices.Concat(r.Seen, own))
}

// addRemoved notes that a room has no messages in a range of ids, unless the room says so already.
func addRemoved(r *view.Room, first, last uint64) {
	if first <= last && !covers(r.Removed, first, last) && !covers(r.Imports, first, last) {
		r.Removed = append(r.Removed, [2]uint64{first, last})
	}
}

// covers reports whether one of some ranges of ids contains all ids from first to last.
func covers(ranges [][2]uint64, first, last uint64) bool {
	return slices.ContainsFunc(ranges, func(known [2]uint64) bool { return known[0] <= first && last <= known[1] })
}

func sortedSet(ids []uint64) []uint64 {
	slices.Sort(ids)
	return slices.Compact(ids)
}
