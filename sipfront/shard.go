package sipfront

import (
	"sync"
	"time"

	"parley/internal/front/delivery"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
	"parley/sipfront/flow"
	"parley/sipfront/internal/im"
)

// shard owns the way from the log to some of the flows. Only its goroutine touches audiences and the reply order of
// its dialogs, so neither needs a lock, and what a dialog gets is in the order of the log.
type shard struct {
	front *Front
	inbox *mailbox[task]
	slots chan struct{} // runs that may wait: Applied blocks beyond them, for a moment

	crowds   *delivery.Line[*flow.Conn]
	presence *delivery.Pacer[*dialog]

	// goroutine only
	applied event.Offset // runs are fanned out up to here
	state   *chat.State  // at applied
	rooms   map[event.RoomID][]*dialog
	users   map[event.Principal][]*dialog
	devices im.Router   // that get instant messages
	waiting []task      // for offsets beyond applied, in no order
	dirty   []*client   // flows with something queued since the last flush
	posted  []time.Time // of the chat messages among that
	scratch []byte      // empty, with room for a body; see payload
	moves   moveMerger
	replied uint64 // envelopes at this position that are for one dialog

	unflushed []event.Principal // users whose first position in a room must not wait for the next sweep
}

// task is a run to fan out, or something to do once the shard has fanned out up to an offset.
type task struct {
	run *run
	at  event.Offset
	do  func(s *shard)
}

// maxRuns is how many runs may wait for a shard before Applied waits.
const maxRuns = 1024

func newShard(f *Front, st *chat.State) *shard {
	s := &shard{
		front: f, inbox: newMailbox[task](), slots: make(chan struct{}, maxRuns), applied: st.Offset(), state: st,
		crowds: delivery.Crowds((*flow.Conn).Flush),
		rooms:  map[event.RoomID][]*dialog{}, users: map[event.Principal][]*dialog{},
	}
	s.presence = delivery.NewPacer(f.cfg.PresenceWindow, f.cfg.Admission.Busy, func(d *dialog) {
		s.after(0, func(s *shard) { s.updateRoster(d) })
	})
	return s
}

// after runs do on the shard's goroutine once everything up to an offset is fanned out; at 0 means now.
func (s *shard) after(at event.Offset, do func(s *shard)) { s.inbox.Put(task{at: at, do: do}) }

func (s *shard) run() {
	defer s.front.wg.Done()
	for {
		batch := s.inbox.Take()
		if batch == nil {
			return
		}
		for i := range batch {
			t := &batch[i]
			switch {
			case t.run != nil:
				s.fanOut(t.run)
				<-s.slots
			case t.at > s.applied:
				s.waiting = append(s.waiting, *t)
			default:
				t.do(s)
			}
		}
		s.flush()
	}
}

// flush sends what the batch queued: one write for each flow.
func (s *shard) flush() {
	for _, user := range s.unflushed {
		s.front.receipts.FlushUser(user)
	}
	s.unflushed = nil
	for i, c := range s.dirty {
		c.dirty = false
		c.conn.Flush()
		s.dirty[i] = nil
	}
	s.dirty = s.dirty[:0]
	for _, at := range s.posted {
		s.front.metrics.deliver.Observe(time.Since(at).Seconds())
	}
	s.posted = s.posted[:0]
}

// envAt returns the number of the nth envelope that a place in the log leads to. So the numbers grow for every dialog, although
// many share one rendering of an envelope, and a client that comes back sees no number again.
func envAt(at event.Offset, n uint64) uint64 { return 1<<62 | uint64(at)<<24 | n }

// nextEnv returns the number of an envelope for one dialog: behind those of the run before it.
func (s *shard) nextEnv() uint64 {
	s.replied++
	return envAt(s.applied, 1<<20+s.replied)
}

// payload returns the INFO with a body that was appended to scratch, and keeps its memory for the next one.
func (s *shard) payload(body []byte) *flow.Payload {
	s.scratch = body[:0]
	return flow.NewPayload(contentType, body)
}

// post queues a message for a dialog; it goes out with the next flush.
func (s *shard) post(d *dialog, p *flow.Payload) {
	if d.client.conn.Post(d.dest, p) {
		s.touched(d.client)
	}
}

// inLine returns a post whose message goes out when its flow has its turn in a line, or sends something else.
func inLine(line *delivery.Line[*flow.Conn]) func(*dialog, *flow.Payload) {
	return func(d *dialog, p *flow.Payload) {
		if d.client.conn.Post(d.dest, p) {
			line.Add(d.client.conn)
		}
	}
}

// reply is post for what the client asked for.
func (s *shard) reply(d *dialog, p *flow.Payload) {
	if d.client.conn.Reply(d.dest, p) {
		s.touched(d.client)
	}
}

func (s *shard) touched(c *client) {
	if !c.dirty {
		c.dirty = true
		s.dirty = append(s.dirty, c)
	}
}

// know makes a dialog hear what concerns its user.
func (s *shard) know(d *dialog) {
	if d.ended.Load() {
		return
	}
	s.users[d.user] = append(s.users[d.user], d)
}

// subscribe makes a dialog hear a room from here on. It returns false if nothing has changed.
func (s *shard) subscribe(d *dialog, room event.RoomID) bool {
	if _, ok := d.rooms.Lookup(room); ok || d.ended.Load() {
		return false
	}
	d.rooms.Set(room, len(s.rooms[room]))
	s.rooms[room] = append(s.rooms[room], d)
	return true
}

func (s *shard) unsubscribe(d *dialog, room event.RoomID) {
	i, ok := d.rooms.Lookup(room)
	if !ok {
		return
	}
	d.rooms.Delete(room)
	d.awaitsHistory.forget(room)
	d.endRejoin(room)
	d.dropCollected(room)
	all := s.rooms[room]
	last := all[len(all)-1]
	all[i], all[len(all)-1] = last, nil
	if last != d {
		last.rooms.Set(room, i)
	}
	if all = all[:len(all)-1]; len(all) == 0 {
		delete(s.rooms, room)
		return
	}
	s.rooms[room] = all
}

// drop forgets a dialog that ended.
func (s *shard) drop(d *dialog) {
	for room := range d.rooms.All() {
		s.unsubscribe(d, room)
	}
	removeOfUser(s.users, d.user, d)
	d.replies = nil
}

// fanOut does one run of events. For each dialog the order is that of the log.
func (s *shard) fanOut(r *run) {
	if r.last <= s.applied { // seen in the snapshot that the shard started from
		return
	}
	delivered, posts := 0, 0
	var due []*dialog // for an update of their rosters
	quiet := sync.OnceValue(s.presence.NoteChange)
	for _, next := range r.steps() {
		if next.offset <= s.applied {
			continue
		}
		if next.change != nil {
			due = s.collect(due, next.change, quiet)
			continue
		}
		a := next.act
		if n := s.carryOut(a, r.after); n > 0 {
			if delivered += n; a.posted() != nil {
				s.posted, posts = append(s.posted, a.At.UTC()), posts+n
			}
		}
		if a.whole != nil {
			s.devices.Route(a.whole, r.after)
		}
	}
	s.applied, s.state, s.replied = r.last, r.after, 0
	for _, d := range due {
		s.updateRoster(d)
	}
	s.front.load.spend(posts) // not the notices of joins: no post is refused for them
	s.front.metrics.deliveries.Add(float64(delivered))
	kept := s.waiting[:0]
	for _, t := range s.waiting {
		if t.at > s.applied {
			kept = append(kept, t)
		} else {
			t.do(s)
		}
	}
	clear(s.waiting[len(kept):])
	s.waiting = kept
}

// carryOut tells the dialogs that an act is for, and returns how many there were.
func (s *shard) carryOut(a *act, after *chat.State) (delivered int) {
	audience := s.rooms[a.Room]
	noteRetraction(a, audience)
	post := s.post
	if a.End == nil && a.User == "" && len(audience) > delivery.Few {
		post = inLine(s.crowds)
	}
	tell := func(d *dialog) {
		if _, aboutUser := a.News.(*notices.RightsChanged); aboutUser { // the client must know that user
			s.updateRoster(d)
		}
		if _, isChange := a.News.(*notices.RoomChanged); isChange && d.plain {
			d.moveTo(d.window.titled(a.after, a.Room))
		}
		if !d.plain {
			a.send(d, post)
		} else if text := a.text(d); text != "" {
			s.say(d, text, post)
		} else {
			return
		}
		delivered++
	}
	switch {
	case a.End != nil:
		for j := len(audience) - 1; j >= 0; j-- {
			d := audience[j]
			if d.user != a.End.User || d.endpoint != a.End.Endpoint {
				continue
			}
			s.unsubscribe(d, a.Room)
			if a.News != nil {
				d.noteLostRoom(a.before, a.Room)
				tell(d)
			}
		}
	case a.User != "":
		for _, d := range s.users[a.User] {
			tell(d)
		}
	case a.posted() == nil:
		for _, d := range audience {
			if d.user != a.Except {
				tell(d)
			}
		}
	case len(audience) > 0:
		room, _ := after.Room(a.Room)
		receipts := newLiveReceipts(a.posted().Message.MessageID, room.Info.Direct != 0)
		for _, d := range audience {
			if !s.confirmOwnPost(d, a) {
				tell(d)
			} else if !d.plain {
				delivered++
			}
			d.expectLive(a.Room, receipts)
		}
	}
	return delivered
}

// confirmOwnPost reports whether a dialog has sent the message of an act. If so, an XCCOS client gets its copy. A
// softphone shows by itself what it has sent.
func (s *shard) confirmOwnPost(d *dialog, a *act) bool {
	news := a.posted()
	if d.user != news.Event.By {
		return false
	}
	ref := d.sent.take(a.after.CommandOf(news.Event))
	if ref == nil {
		return false
	}
	if !d.plain {
		s.post(d, a.post(a.message(false, d.sipe), ref))
	}
	if d.reliesOnServer() {
		s.front.receipts.Answered(d.user, a.Room, news.Message.MessageID, &d.in.displayed)
	}
	return true
}

// endpointKey is a user on one device.
type endpointKey struct {
	user     event.Principal
	endpoint event.Endpoint
}

// reply is the place of a reply in the order of its dialog's commands.
type reply struct {
	ready bool
	first bool           // those behind it wait for it
	emit  func(s *shard) // nil: nobody is there to get it
}

// expect keeps the place of a reply. It is called in the order of the commands. What goes into and out of rooms is answered
// before what follows; a question keeps nobody waiting, because clients give a command up after ten seconds. pidgin-sipe
// does not, and reads freed memory when the history of a room comes after it has left it: it gets all replies in order.
func (d *dialog) expect(first bool) *reply {
	r := &reply{first: first}
	d.client.shard.after(0, func(*shard) {
		if !d.ended.Load() {
			d.replies = append(d.replies, r)
		}
	})
	return r
}

// complete lets a reply out once everything up to an offset is fanned out and the replies that it has to wait for are out.
// settle runs in any case, emit only if the dialog is still there.
func (d *dialog) complete(r *reply, at event.Offset, settle, emit func(s *shard)) {
	d.client.shard.after(at, func(s *shard) {
		if settle != nil {
			settle(s)
		}
		d.client.release()
		r.ready, r.emit = true, emit
		if d.ended.Load() {
			return
		}
		kept, held := d.replies[:0], false
		for _, next := range d.replies {
			if held || !next.ready {
				kept, held = append(kept, next), held || next.first
			} else if next.emit != nil {
				next.emit(s)
			}
		}
		clear(d.replies[len(kept):])
		d.replies = kept
		if len(kept) == 0 {
			d.replies = nil
		}
	})
}
