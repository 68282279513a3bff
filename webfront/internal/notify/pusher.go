package notify

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/people"
	"parley/internal/text/spans"
	"parley/internal/views/reviews"
	"parley/internal/views/threads"
	"parley/log/event"
	"parley/projections/chat"
	"parley/search"
)

const (
	// Delay is the time for a user to read a message on another device. Who does gets no push.
	Delay = 3 * time.Second

	maxPosts  = 1 << 16 // that wait for the delay
	maxPushes = 1 << 16 // that wait for one service
	senders   = 32      // requests to one service at a time
)

// Pusher sends Web Push for the messages that were committed while its node led. Set the exported fields before its first use.
type Pusher struct {
	Config
	State  func() *chat.State
	Give   func(context.Context, event.Principal, chat.Command) error // gives the pool a command of a user
	Logger *slog.Logger
	Names  *people.NameWords
	Now    func() event.Time // the pool's clock, by which sign-ins expire

	// Followers returns who follows the thread of a reply, sorted; nil: nobody does.
	Followers threads.FollowersFunc

	// Only Round uses these.
	users map[event.Principal]bool // all who have a subscription, and some who had one; nil: not looked for yet
	lines map[string]chan *push    // by service, so that a slow one holds up no other
	swept time.Time
	feeds pushFeeds

	lateReplies threads.Backlog[post] // only Round uses it
	reminders   reminderSchedule      // only Round uses it

	mu       panics.Mutex
	waiting  []post
	endings  []ending
	newer    []event.Principal // who may have got a subscription since the last round
	changed  []event.Principal // who may have other topic feeds since then
	asked    []event.Offset    // new requests for approval
	officers []event.Principal // who receive new reports
	missed   bool              // events, while another node led
	failed   int
	warned   time.Time

	failures map[string]pushFailure // by service; mu guards it

	tokens  tokenCache
	sending sync.WaitGroup
	leaving sync.Map // the subscriptions that sendLast is removing
}

// post is a new message.
type post struct {
	event.Meta
	*event.Posted
	offset event.Offset
	seen   time.Time
	at     event.Time
	isLate bool // a reply that was pushed to all but the followers of its thread
}

func postOf(e *event.Envelope, posted *event.Posted, seen time.Time) post {
	return post{Meta: e.Meta, Posted: posted, offset: e.Offset, seen: seen, at: e.At}
}

// Applied notes a run of events. It never waits.
func (p *Pusher) Applied(run []event.Envelope, before, after *chat.State) {
	leads, now := p.Leads(), time.Now()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.noteEndings(run, before, after, now)
	if !leads {
		p.missed = true
		return
	}
	for i := range run {
		switch e := run[i].Event.(type) {
		case *event.Posted:
			// A node that catches up sees old messages again.
			if !e.Replaces.Any() && len(p.waiting) < maxPosts && now.Sub(run[i].At.UTC()) < time.Minute {
				p.waiting = append(p.waiting, postOf(&run[i], e, now))
			}
		case *event.ApprovalAsked:
			if now.Sub(run[i].At.UTC()) < time.Minute {
				p.asked = append(p.asked, run[i].Offset)
			}
		case *event.MessageReported:
			if now.Sub(run[i].At.UTC()) < time.Minute {
				p.officers = append(p.officers, reviews.Recipients(after, &e.Report, run[i].At)...)
			}
		case *event.PreferencesSet, *event.SidebarSet:
			p.changed = append(p.changed, run[i].By)
		case *event.ErasureOrdered:
			p.changed = append(p.changed, e.User)
		case *event.PushSubscribed:
			p.newer = append(p.newer, run[i].By)
		case *event.UserRenamed:
			p.newer = append(p.newer, e.To)
		}
	}
}

// Round begins to send the pushes for the messages whose delay is over. A Choice picks them for each device and room.
// Call it from one goroutine, always with the same context.
func (p *Pusher) Round(ctx context.Context, now time.Time) {
	p.sendLastPushes(ctx, now)
	p.mu.Lock()
	asked, officers := p.asked, p.officers
	p.asked, p.officers = nil, nil
	p.mu.Unlock()
	st, rooms := p.due(now)
	reminders := p.dueReminders(st)
	if len(rooms)+len(asked)+len(officers)+len(reminders) == 0 {
		return
	}
	keys, err := p.sealer()
	if err != nil {
		p.noteFailure(noService, err)
		return
	}
	tell := func(user event.Principal, what place) {
		if st.CheckOpen(user) != nil {
			return
		}
		for s := range st.PushSubscriptions(user) {
			device, _ := keys.open(s.Content) // send drops one that cannot be read
			p.enqueue(ctx, &push{to: s, device: device, place: what})
		}
	}
	for _, request := range asked {
		for _, approver := range st.ToBeTold(request) {
			if !silenced(st, approver) {
				tell(approver, place{Approval: request})
			}
		}
	}
	for _, r := range reminders {
		tell(r.user, place{Reminder: r.At.UTC().UnixMilli()})
	}
	slices.Sort(officers)
	for _, officer := range slices.Compact(officers) {
		if !silenced(st, officer) {
			tell(officer, place{Reports: true})
		}
	}
	for id, posts := range rooms {
		r, ok := st.Room(id)
		if !ok || !st.ShowsHistory(id) { // a device could not read the message
			continue
		}
		news := p.read(st, &r, posts)
		for user := range p.audience(st, &r, news) {
			for _, message := range p.wanted(st, &r, user, news) {
				tell(user, message)
			}
		}
	}
}

// due takes the messages whose delay is over, by room, and brings p.users up to the state that it returns.
func (p *Pusher) due(now time.Time) (*chat.State, map[event.RoomID][]post) {
	rooms := map[event.RoomID][]post{}
	p.lateReplies.Drain(func(reply post) bool {
		_, isIndexed := p.Followers(reply.Room, reply.MessageID, reply.offset)
		if isIndexed {
			rooms[reply.Room] = append(rooms[reply.Room], reply)
		}
		return isIndexed
	})
	p.mu.Lock()
	n := 0
	for ; n < len(p.waiting) && now.Sub(p.waiting[n].seen) >= Delay; n++ {
		rooms[p.waiting[n].Room] = append(rooms[p.waiting[n].Room], p.waiting[n])
	}
	newer, changed, missed := p.newer, p.changed, p.missed
	p.changed = nil
	p.waiting, p.newer, p.missed = slices.Delete(p.waiting, 0, n), nil, false
	p.mu.Unlock()
	st := p.State()
	if missed {
		p.users, p.feeds = nil, pushFeeds{}
		p.reminders.next = nil
	}
	p.reminders.update(st, slices.Concat(newer, changed)...)
	if p.users == nil && len(rooms) > 0 {
		p.users = map[event.Principal]bool{}
		for u := range st.Users() {
			for range st.PushSubscriptions(u.URI) {
				p.users[u.URI] = true
			}
		}
	}
	for _, user := range newer {
		if p.users != nil {
			p.users[user] = true
		}
	}
	p.updateFeeds(st, slices.Concat(newer, changed), now)
	return st, rooms
}

// message is what the rule needs of a post.
type message struct {
	id       uint64
	by       event.Principal
	mentions []spans.Span
	prepared func() *search.Prepared
	posted   *event.Posted

	followers []event.Principal // of its thread
	isLate    bool              // as in post
}

// isFollowedBy reports whether the message is a reply in a thread that the user follows in one of their rooms.
func (m *message) isFollowedBy(st *chat.State, r *chat.Room, user event.Principal) bool {
	_, follows := slices.BinarySearch(m.followers, user)
	return follows && st.Listed(r, user)
}

// read leaves out the messages that were deleted or removed meanwhile.
func (p *Pusher) read(st *chat.State, r *chat.Room, posts []post) (all []message) {
	aside := r.Aside(posts[0].MessageID - 1)
	for _, m := range posts {
		id := m.MessageID
		if !slices.Contains(aside, id) {
			mentions := slices.DeleteFunc(st.Spans(m.Text, m.By, m.offset), func(s spans.Span) bool { return s.Address == "" })
			one := message{id: id, by: m.By, mentions: mentions, posted: m.Posted}
			one.prepared = sync.OnceValue(func() *search.Prepared {
				return search.Prepare(&event.Envelope{Offset: m.offset, At: m.at, Meta: m.Meta, Event: m.Posted})
			})
			one.followers, one.isLate = p.followersOf(m), m.isLate
			all = append(all, one)
		}
	}
	return all
}

// followersOf returns who follows the thread of a reply. If that is not known yet, it keeps the reply for later.
func (p *Pusher) followersOf(m post) []event.Principal {
	if m.ReplyTo == 0 || p.Followers == nil {
		return nil
	}
	users, isIndexed := p.Followers(m.Room, m.MessageID, m.offset)
	if !isIndexed {
		m.isLate = true
		p.lateReplies.Add(m)
	}
	return users
}

// audience returns the users with a subscription whom messages may concern. It goes through the people of the room, or through all
// those users if they are fewer.
func (p *Pusher) audience(st *chat.State, r *chat.Room, news []message) map[event.Principal]bool {
	some, left := map[event.Principal]bool{}, len(p.users)
	add := func(user event.Principal) bool {
		if p.users[user] {
			some[user] = true
		}
		left--
		return left >= 0
	}
	for _, m := range news {
		for user := range p.feeds.subscribers.Candidates(m.prepared()) {
			add(user)
		}
		for _, user := range slices.Concat(spans.Mentioned(m.mentions), m.followers) {
			add(user)
		}
	}
	st.Markers(r.ID)(add)
	for a := range st.Access(r.ID) {
		if left < 0 {
			break
		}
		for u := range st.Directory().UsersIn(a.Principal) {
			if !add(u.URI) {
				break
			}
		}
	}
	if left < 0 {
		return p.users
	}
	return some
}

// wanted returns the unseen messages that a user is told of, the oldest first.
func (p *Pusher) wanted(st *chat.State, r *chat.Room, user event.Principal, news []message) (places []place) {
	wish := WishOf(st, r, user, false)
	var chosen Choice
	for _, m := range slices.Backward(news) {
		why := p.reason(st, r, &wish, user, &m)
		if why == "" || m.by == user {
			continue
		}
		mark := st.Mark(user, r.ID)
		if st.Rights(r.ID, user).ReadHistory && !mark.HasSeen(m.id) && chosen.Takes(why) {
			places = append(places, place{Room: r.ID, Message: m.id, Urgent: why.IsUrgent()})
		}
	}
	slices.Reverse(places)
	return places
}

// reason returns why a user wants a push for a message, or "".
func (p *Pusher) reason(st *chat.State, r *chat.Room, wish *Wish, user event.Principal, m *message) Reason {
	why, _ := wish.Of(p.feeds.byUser[user], m.prepared)
	if wish.Mentions && st.Mentions(m.mentions, r.ID, user) {
		why = Mention
	}
	switch isWanted := why.Covers(m.posted); {
	case isWanted && !m.isLate: // otherwise the user has had its push
		return why
	case !isWanted && wish.Mentions && m.isFollowedBy(st, r, user):
		return Reply
	}
	return ""
}

// enqueue puts a push into the line of its service, and opens that if it is the first.
func (p *Pusher) enqueue(ctx context.Context, m *push) {
	service := p.serviceOf(m.device.Endpoint)
	line := p.lines[service]
	if line == nil {
		if line = make(chan *push, maxPushes); p.lines == nil {
			p.lines = map[string]chan *push{}
		}
		p.lines[service] = line
		for range senders {
			go p.work(ctx, line)
		}
	}
	p.sending.Add(1)
	select {
	case line <- m:
	default:
		p.sending.Done()
		p.noteFailure(service, errors.New("too many pushes are waiting"))
	}
}

func (p *Pusher) work(ctx context.Context, line <-chan *push) {
	for {
		select {
		case <-ctx.Done():
			return
		case m := <-line:
			place := panics.Place{Kind: panics.Job, Name: pushJob}
			err := panics.From(ctx).Contain(place, func() error { return p.send(ctx, m) })
			// After a report, the service in a failure could show which officer was told.
			if err != nil && ctx.Err() == nil && !m.Reports {
				p.noteFailure(p.serviceOf(m.device.Endpoint), err)
			}
			p.sending.Done()
		}
	}
}

// Wait returns when the pushes of the rounds so far are sent or have failed. Their context must not end before.
func (p *Pusher) Wait() { p.sending.Wait() }
