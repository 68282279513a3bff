package hub

import (
	"iter"
	"slices"

	"parley/internal/front/delivery"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
)

// route hands the notices of a run to their listeners. It takes the lock for one event at a time. A listener that comes in between
// begins after the run.
func (h *Hub) route(batch []event.Envelope, before, after *chat.State) {
	if !h.advance(before, after) {
		return
	}
	noticesOf := notices.WithoutPresence
	if h.wantingMoves.Load() > 0 {
		noticesOf = notices.Of
	}
	all := noticesOf(h.node, batch, before, after)
	for i := range batch {
		e := &batch[i]
		var named, followers []event.Principal
		if p, ok := e.Event.(*event.Posted); ok {
			named, followers = h.named(after, e, p), h.followers(e, p)
		}
		h.mu.Lock()
		h.follow(e) // first: users who are put out of a room do not hear what follows from that
		for ; len(all) > 0 && all[0].Offset <= e.Offset; all = all[1:] {
			h.tell(&all[0])
		}
		h.tellUsers(e, named, before)
		h.tellFollowers(e, followers)
		h.tellDeciders(e)
		h.tellOfPicture(e)
		h.note(e, before)
		h.noteTopicFeeds(e, before)
		h.notePins(e, before)
		h.noteLeaver(e, before)
		h.noteProfile(e)
		h.mu.Unlock()
	}
	h.tellOfPoolSettings(before, after)
	h.noteFrozen(batch, before)
	h.noteRosters(batch)
	h.notePresence(batch, before, after)
}

// advance moves the hub to the state after a run, and reports whether the run is to be routed.
func (h *Hub) advance(before, after *chat.State) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if after.Offset() <= h.state.Offset() {
		return false // New has seen it
	}
	if before.Offset() > h.state.Offset() {
		for l := range newTo(before.Offset(), h.users.all) {
			l.end(Behind)
		}
		for room := range h.showing.sets { // their turns were dropped too
			h.rosters.Add(room)
		}
	}
	if before.Offset() > h.state.Offset() || len(h.users.sets) == 0 {
		h.removals.Add(1) // an event that is not routed may be one
	}
	h.state = after
	return len(h.users.sets) > 0
}

// newTo yields those of the listeners that began before an event.
func newTo(at event.Offset, all iter.Seq[*Listener]) iter.Seq[*Listener] {
	return func(yield func(*Listener) bool) {
		all(func(l *Listener) bool { return l.since >= at || yield(l) })
	}
}

// tell passes on a notice that SIP clients get too. The caller holds the lock, here and below.
func (h *Hub) tell(of *notices.Notice) {
	if news, ok := of.News.(*notices.Reacted); ok {
		h.react(of, news)
		return
	}
	n := &Notice{Offset: of.Offset, At: of.At, Room: of.Room, News: of.News}
	audience, wake := h.hearing.of(of.Room), (*Listener).poke
	switch {
	case of.End != nil:
		return // follow has told it
	case of.User != "":
		audience = h.users.of(of.User)
	case of.Presence():
		wake = h.presence.Add
	case h.hearing.count(of.Room) > delivery.Few:
		wake = h.crowds.Add
	}
	for l := range audience {
		if l.in.User != of.Except && (l.wantsMoves() || !of.Presence()) {
			l.putIn(n, wake)
		}
	}
}

// kindsOfMe are the kinds of events by which users change their preferences and their profile.
var kindsOfMe = []event.Kind{event.KindPreferencesSet, event.KindProfileSet, event.KindPictureSet, event.KindSidebarSet}

func changesOwnName(e *event.Envelope, before *chat.State) bool {
	changed, ok := e.Event.(*event.UserChanged)
	if !ok || changed.User != e.By {
		return false
	}
	old, _ := before.User(e.By)
	return old.Info.DisplayName != changed.Info.DisplayName
}

// tellUsers sends the notices of an event that only this package has. named are the users whom it mentions.
func (h *Hub) tellUsers(e *event.Envelope, named []event.Principal, before *chat.State) {
	if len(named) > 0 {
		mention := &Mentioned{Event: e, Message: e.Event.(*event.Posted)}
		mention.Spans = h.state.Spans(mention.Message.Text, e.By, e.Offset)
		n := &Notice{Offset: e.Offset, Room: e.Room, News: mention}
		for _, user := range named {
			for l := range h.users.of(user) {
				l.put(n)
				l.join(&h.watching, e.Room) // the mention may be taken back
			}
		}
	}
	if order, ok := e.Event.(*event.ErasureOrdered); ok {
		h.tellOfOwnProfile(e.Offset, order.User)
	}
	var own notices.News
	if rooms := chat.MarkedBy(e, before, h.state); len(rooms) > 0 {
		own = h.marked(e.By, rooms, before)
	} else if slices.Contains(kindsOfMe, e.Kind()) || changesOwnName(e, before) {
		own = &Preferred{}
	}
	if own != nil {
		n := &Notice{Offset: e.Offset, News: own}
		for l := range h.users.of(e.By) {
			l.put(n)
		}
	}
}

// tellOfPicture tells open tabs of a changed profile picture. Pictures from a directory come in thousands, so only
// their owners are told, and other tabs learn of such a picture with the person's next message.
func (h *Hub) tellOfPicture(e *event.Envelope) {
	switch v := e.Event.(type) {
	case *event.PictureSet:
		h.tellAllOfPicture(e.Offset, e.By)
	case *event.PictureSynced:
		h.tellOfOwnProfile(e.Offset, v.User)
	case *event.ProfileCleared:
		h.tellOfOwnProfile(e.Offset, v.User)
		h.tellAllOfPicture(e.Offset, v.User)
	}
}

func (h *Hub) tellOfOwnProfile(at event.Offset, user event.Principal) {
	for l := range h.users.of(user) {
		l.put(&Notice{Offset: at, News: &Preferred{}})
	}
}

func (h *Hub) tellAllOfPicture(at event.Offset, user event.Principal) {
	n := &Notice{Offset: at, News: &PictureChanged{User: user}}
	for l := range h.users.all {
		if l.in.InBrowser() {
			l.putIn(n, h.presence.Add)
		}
	}
}

// tellOfPoolSettings tells open tabs that "Create room" leads to another page, or that a finished upgrade has brought
// new features. It takes the lock.
func (h *Hub) tellOfPoolSettings(before, after *chat.State) {
	if before.Limits().RoomManagementURL == after.Limits().RoomManagementURL && before.Format() == after.Format() {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	n := &Notice{Offset: after.Offset(), News: &Preferred{}}
	for l := range h.users.all {
		if l.in.InBrowser() {
			l.putIn(n, h.presence.Add)
		}
	}
}

// tellDeciders tells of a new request for approval, or of a new report.
func (h *Hub) tellDeciders(e *event.Envelope) {
	switch v := e.Event.(type) {
	case *event.ApprovalAsked:
		h.tellEach(h.state.ToBeTold(e.Offset), &Notice{Offset: e.Offset, News: &Asked{}})
	case *event.MessageReported:
		h.tellEach(reviews.Recipients(h.state, &v.Report, e.At), &Notice{Offset: e.Offset, News: &Reported{}})
	}
}

func (h *Hub) tellEach(users []event.Principal, n *Notice) {
	for _, user := range users {
		for l := range h.users.of(user) {
			if l.in.ForRoom == "" { // a bot's token is for one room
				l.put(n)
			}
		}
	}
}

// follow keeps up with the sessions and sign-ins of the listeners, and ends those that can hear no more.
func (h *Hub) follow(e *event.Envelope) {
	if user, anybody := chat.MayEnd(e); user != "" || anybody {
		which := h.users.of(user)
		if anybody {
			which = h.users.all
		}
		for l := range newTo(e.Offset, which) {
			if !l.signedIn(h.state) {
				l.end(SignedOut)
			}
		}
	}
	if e.Kind() == event.KindMonitoringNoticeSet {
		for l := range newTo(e.Offset, h.users.all) {
			if h.state.AwaitsNotice(l.in) {
				l.end(NewNotice)
			}
		}
	}
	if e.Node != h.node {
		return
	}
	switch ev := e.Event.(type) {
	case *event.Joined:
		for l := range newTo(e.Offset, h.users.of(e.By)) {
			if l.in.Endpoint == ev.Endpoint {
				if h.grown[e.Room] != nil && h.watching.has(e.Room, l) { // it has not heard those messages, and no digest will count them
					h.digest(l).Stale[e.Room] = true
				}
				l.join(&h.hearing, e.Room)
			}
		}
	case *event.Parted:
		for l := range newTo(e.Offset, h.users.of(e.By)) {
			if l.in.Endpoint == ev.Endpoint {
				h.part(l, e, ev.Reason)
			}
		}
	case *event.NodeLost, *event.NodeStarted:
		for l := range newTo(e.Offset, h.users.all) {
			l.end(NodeLost)
		}
	}
}

// part takes a listener out of a room. It goes on only if it is a page, which has other rooms, and knows that it has left this one.
func (h *Hub) part(l *Listener, e *event.Envelope, why event.PartReason) {
	l.join(&h.watching, e.Room)
	h.hearing.remove(e.Room, l)
	h.digest(l).Stale[e.Room] = true // digests count its messages from here
	switch page := l.in.ForRoom == ""; {
	case !l.signedIn(h.state): // a disabled account is put out of its rooms first
		l.end(SignedOut)
	case page && (why == event.PartKicked || why == event.PartDisabled):
		l.put(&Notice{Offset: e.Offset, Room: e.Room, News: &notices.Expelled{Reason: why}})
	case !page || why != event.PartAsked:
		l.end(Reason(why))
	}
}
