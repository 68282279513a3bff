package sipfront

import (
	"context"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/commands"
	"parley/sipfront/internal/catchup"
	"parley/sipfront/internal/display"
	"parley/sipfront/xccos"
)

// This file applies package catchup to a dialog that enters a room. All of it runs on the shard's goroutine.

// rejoin is what a dialog has to catch up on in a room.
type rejoin struct {
	catchup.Backlog
	direct bool
	// automatic says that the client has come back by itself, so its window may still show the earlier messages.
	automatic bool
	// stopCounting is set while the missed messages are looked up.
	stopCounting context.CancelFunc
}

// reliesOnServer reports whether the client knows neither message ids nor read markers.
func (d *dialog) reliesOnServer() bool { return d.sipe || d.plain }

// enterRoom makes a dialog hear a room. A softphone is told at once what it has missed. An XCCOS client is told after
// the history that it asks for.
func (s *shard) enterRoom(d *dialog, id event.RoomID, automatic bool) {
	if !s.subscribe(d, id) || !d.reliesOnServer() && !s.state.Mark(d.user, id).Position.Known() {
		return
	}
	room, _ := s.state.Room(id)
	backlog := catchup.BacklogOf(s.state, s.front.origin(d), &room)
	if backlog.Empty() && !d.reliesOnServer() {
		return
	}
	r := &rejoin{Backlog: backlog, direct: room.Info.Direct != 0, automatic: automatic}
	if d.rejoins == nil {
		d.rejoins = map[event.RoomID]*rejoin{}
	}
	d.rejoins[id] = r
	switch {
	case r.direct || r.Position.Known():
	case d.plain && automatic && r.MayHaveMissed(r.Last):
		s.tell(d, id, "This device was out of this room for a while. Write last 20 for what you have missed.")
		d.expectReceipt(id, new(r.Baseline()))
	case d.sipe && automatic && r.MayHaveMissed(r.Last): // its position begins after the history and the notice
	default:
		s.front.receipts.Add(d.user, id, r.Baseline())
		s.unflushed = append(s.unflushed, d.user)
	}
	if d.plain {
		s.reportGap(d, r, nil)
	}
}

// rejoinOf returns the rejoin that waits for the reply to a command, or nil.
func (s *shard) rejoinOf(k *call) *rejoin {
	if len(k.d.rejoins) == 0 || k.it.ID != xccos.CmdBCContext || k.it.Err != nil {
		return nil
	}
	room, _ := commands.RoomOf(s.state, k.it.Data.Chans[0].URI)
	if r := k.d.rejoins[room]; r != nil && r.stopCounting == nil {
		return r
	}
	return nil
}

// fitHistory returns the ids of the messages that a client gets in the history of its join. pidgin-sipe shows all of
// them, so after an automatic join it gets none that the user has received, and a mark on possible repeats.
func (r *rejoin) fitHistory(st *chat.State, data *xccos.Data, sipe bool) []uint64 {
	if data == nil || len(data.Chans) == 0 {
		return nil
	}
	posts := data.Chans[0].Posts
	if sipe && r.automatic && st.Uses(event.Format06) {
		posts = slices.DeleteFunc(posts, func(p xccos.Post) bool {
			return p.ChatID < r.Position.Next || r.direct && p.ChatID >= r.First // see reportGap
		})
		for i := range posts {
			if r.Position.MayRepeat(posts[i].ChatID) {
				posts[i].Text = display.PossibleRepeat + posts[i].Text
			}
		}
		data.Chans[0].Posts, data.Count.N = posts, uint64(len(posts))
	}
	return idsOf(posts)
}

// reportGap counts the missed messages that are not among those shown, and then ends the rejoin.
func (s *shard) reportGap(d *dialog, r *rejoin, shown []uint64) {
	if r.direct { // the device gets the missed messages as instant messages
		d.endRejoin(r.Room)
		return
	}
	if older := r.newestBefore(shown); d.sipe && r.automatic && r.MayHaveMissed(older) {
		link := display.WebClient(s.front.instant.Site, r.Room, 0)
		s.tell(d, r.Room, display.Notice("Older messages are not shown. Open "+link))
		s.caughtUp(d, r, older)
		return
	}
	if r.CoveredBy(shown) {
		s.caughtUp(d, r, 0)
		return
	}
	ctx, cancel := context.WithCancel(s.front.ctx)
	r.stopCounting = cancel
	s.front.backlogs.Go(func() {
		d.client.conn.Contain(func() { s.countGap(ctx, d, r, shown) })
	})
}

// countGap reads the missed messages, so it must not run on the goroutine of the shard.
func (s *shard) countGap(ctx context.Context, d *dialog, r *rejoin, shown []uint64) {
	missed, err := s.front.instant.Missed(ctx, s.front.origin(d), &r.Backlog)
	s.after(0, func(s *shard) {
		if err != nil || d.rejoins[r.Room] != r {
			return
		}
		gap := r.Gap(missed, shown)
		if notice := gap.Notice(s.front.instant.Site, d.plain); notice != "" {
			s.tell(d, r.Room, notice)
		}
		s.caughtUp(d, r, gap.Last)
	})
}

// newestBefore returns the id before the first of some messages, or that of the newest message if there are none.
func (r *rejoin) newestBefore(shown []uint64) uint64 {
	if len(shown) == 0 {
		return r.Last
	}
	return slices.Min(shown) - 1
}

// caughtUp moves the position to the end of the room when the client has accepted all that is queued.
func (s *shard) caughtUp(d *dialog, r *rejoin, lastCounted uint64) {
	d.endRejoin(r.Room)
	if room, _ := s.state.Room(r.Room); room.LastMessage >= r.Position.Next {
		d.expectReceipt(r.Room, &event.Receipt{Next: room.LastMessage + 1, Counted: lastCounted})
	}
}

func (d *dialog) endRejoin(room event.RoomID) {
	if r := d.rejoins[room]; r != nil && r.stopCounting != nil {
		r.stopCounting()
	}
	if delete(d.rejoins, room); len(d.rejoins) == 0 {
		d.rejoins = nil
	}
}
