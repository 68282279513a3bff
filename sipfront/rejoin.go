package sipfront

import (
	"context"
	"slices"
	"strings"

	"parley/internal/front/access/gate"
	"parley/internal/rules/received"
	"parley/log/event"
	"parley/projections/notices"
	"parley/sipfront/commands"
	"parley/sipfront/internal/catchup"
	"parley/sipfront/internal/display"
	"parley/sipfront/internal/references"
	"parley/sipfront/xccos"
)

// This file applies package catchup to a dialog that enters a room. It runs on the shard's goroutine, apart from the
// functions that read the history.

// rejoin is what a dialog has to catch up on in a room.
type rejoin struct {
	catchup.Backlog
	direct bool
	// automatic says that the client has come back by itself, so its window may still show the earlier messages.
	automatic bool
	// stopCounting is set while the missed messages are looked up.
	stopCounting context.CancelFunc
	// retractions are the edits, deletions and removals that a softphone has got during that time.
	retractions []notices.News
}

// noteRetraction tells the softphones that are looking up a gap of an act that may change those messages.
func noteRetraction(a *act, audience []*dialog) {
	if posted := a.posted(); a.End != nil || a.User != "" || posted != nil && !posted.Message.Replaces.Any() {
		return
	}
	for _, d := range audience {
		if r := d.rejoins[a.Room]; r != nil && d.plain && r.stopCounting != nil {
			r.retractions = append(r.retractions, a.News)
		}
	}
}

func (r *rejoin) isRetracted(post xccos.Post) bool {
	retracts := func(news notices.News) bool { return catchup.Retracts(news, post.ChatID) }
	return slices.ContainsFunc(r.retractions, retracts)
}

// reliesOnServer reports whether the client knows neither message ids nor read markers.
func (d *dialog) reliesOnServer() bool { return d.sipe || d.plain }

// returning describes a device to package catchup. Two phones behind one router may have the same endpoint.
func (f *Front) returning(in *signIn, endpoint event.Endpoint) catchup.Device {
	device := catchup.Device{Origin: f.originOf(in, endpoint)}
	if !strings.HasPrefix(string(endpoint), hostPrefix) {
		return device
	}
	local := f.signIns.of(in.user) // the log learns of their ends later
	for other := range f.backend.State().SignIns(in.user) {
		isOther := func(x *signIn) bool { return x != in && x.id == other.SignIn }
		if other.Endpoint == endpoint && (other.Node != f.cfg.Node || slices.ContainsFunc(local, isOther)) {
			device.SharesName = true
		}
	}
	return device
}

// enterRoom makes a dialog hear a room, and notes what it has missed. An XCCOS client is told after the history that it
// asks for.
func (s *shard) enterRoom(d *dialog, id event.RoomID, automatic bool) {
	if !s.subscribe(d, id) || !d.reliesOnServer() && !catchup.HasVisited(s.state, d.user, id) {
		return
	}
	room, _ := s.state.Room(id)
	device := s.front.returning(d.in, d.endpoint)
	var backlog catchup.Backlog
	if d.sipe {
		backlog = catchup.ChatBacklogOf(s.state, device, &room, gate.LastExpired(s.front.backend, room.ID), automatic)
	} else {
		backlog = catchup.BacklogOf(s.state, device, &room, gate.LastExpired(s.front.backend, room.ID))
	}
	if backlog.Empty() && !d.reliesOnServer() {
		return
	}
	r := &rejoin{Backlog: backlog, direct: room.Info.Direct != 0, automatic: automatic}
	if d.rejoins == nil {
		d.rejoins = map[event.RoomID]*rejoin{}
	}
	d.rejoins[id] = r
	if !automatic && !r.View.Visited() && !catchup.HasUnreadMessages(s.state, &room, d.user) {
		s.front.receipts.Add(d.user, d.endpoint, id, new(r.Skip()))
		s.unflushed = append(s.unflushed, d.user)
	}
}

// catchUpSoftphone sends a softphone that has just entered a room what it has missed, apart from a history that it has
// asked for, which may be nil.
func (s *shard) catchUpSoftphone(d *dialog, room event.RoomID, history *xccos.Data) {
	if r := d.rejoins[room]; r != nil && r.stopCounting == nil {
		s.reportGap(d, r, r.markHistory(history, false))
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

// markHistory marks the possible repeats in the history of pidgin-sipe's automatic join. It returns the ids of the
// messages in any client's history.
func (r *rejoin) markHistory(data *xccos.Data, sipe bool) []uint64 {
	if data == nil || len(data.Chans) == 0 {
		return nil
	}
	posts := data.Chans[0].Posts
	for i := range posts {
		if sipe && r.automatic && r.View.MayBeInWindow(posts[i].ChatID) {
			posts[i].Text = display.PossibleRepeat + posts[i].Text
		}
	}
	return idsOf(posts)
}

// reportGap deals with the missed messages that are not among those shown, and then ends the rejoin.
func (s *shard) reportGap(d *dialog, r *rejoin, shown []uint64) {
	if r.direct { // the device gets the missed messages as instant messages
		d.endRejoin(r.Room)
		return
	}
	if r.CoveredBy(shown) {
		s.caughtUp(d, r, 0)
		return
	}
	ctx, cancel := context.WithCancel(s.front.ctx)
	r.stopCounting = cancel
	s.front.backlogs.Go(func() {
		d.client.conn.Contain(func() { s.lookUpGap(ctx, d, r, shown) })
	})
}

// lookUpGap sends a softphone a small gap, and any client a notice for the rest. It reads the history.
func (s *shard) lookUpGap(ctx context.Context, d *dialog, r *rejoin, shown []uint64) {
	missed, err := s.front.instant.Missed(ctx, s.front.origin(d), &r.Backlog)
	if err != nil {
		return
	}
	gap := r.Gap(missed, shown)
	var posts []xccos.Post
	if d.plain && gap.IsSmall() {
		posts, _ = s.front.readPosts(ctx, d, r.Room, gap.IDs) // what cannot be read is counted
	}
	s.after(0, func(s *shard) {
		if d.rejoins[r.Room] != r {
			return
		}
		if gate.May(s.state, r.Room, d.user) != nil {
			posts = nil
		}
		rest := r.Gap(missed, slices.Concat(shown, idsOf(posts)))
		if notice := rest.Notice(s.front.instant.Site, d.plain); notice != "" {
			s.tell(d, r.Room, notice)
		}
		posts = slices.DeleteFunc(posts, r.isRetracted)
		for i := range posts {
			s.say(d, display.Missed(&posts[i], r.View.MayBeRepeat(posts[i].ChatID)), s.reply)
			d.expectReceipt(r.Room, &receipt{Receipt: received.Shown(posts[i].ChatID)})
		}
		s.caughtUp(d, r, rest.Last)
	})
}

// readPosts returns some messages of a room after their read was recorded.
func (f *Front) readPosts(ctx context.Context, d *dialog, room event.RoomID, ids []uint64) ([]xccos.Post, error) {
	list, err := gate.For(f.backend, f.origin(d)).Some(ctx, room, ids)
	if err != nil {
		return nil, err
	}
	words := display.Context{Site: f.instant.Site, References: display.References{}}
	var posts []xccos.Post
	for i := range list {
		if err := references.Stored(ctx, f.backend, nil, room, &list[i], words.References); err != nil {
			return nil, err
		}
		if !list[i].Erased && list[i].Newest == 0 {
			posts = append(posts, words.Post(f.backend.State(), room, &list[i]))
		}
	}
	return posts, nil
}

// caughtUp moves the position to the end of the room when the client has accepted all that is queued.
func (s *shard) caughtUp(d *dialog, r *rejoin, lastCounted uint64) {
	d.endRejoin(r.Room)
	room, _ := s.state.Room(r.Room)
	if room.LastMessage < max(r.View.Next, 1) && !r.View.MayStartEmpty() {
		return
	}
	done := &receipt{Receipt: event.Receipt{Next: room.LastMessage + 1, Counted: lastCounted}}
	done.displayed = r.Displayed(lastCounted)
	d.expectReceipt(r.Room, done)
}

func (d *dialog) endRejoin(room event.RoomID) {
	if r := d.rejoins[room]; r != nil && r.stopCounting != nil {
		r.stopCounting()
	}
	if delete(d.rejoins, room); len(d.rejoins) == 0 {
		d.rejoins = nil
	}
}
