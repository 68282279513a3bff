package hub

import "parley/log/event"

// followers returns who follows the thread of a new reply. If that is not known yet, it keeps the reply for later.
func (h *Hub) followers(e *event.Envelope, p *event.Posted) []event.Principal {
	if p.ReplyTo == 0 || p.Replaces.Any() || h.Followers == nil {
		return nil
	}
	users, isIndexed := h.Followers(e.Room, p.MessageID, e.Offset)
	if !isIndexed {
		h.lateReplies.Add(*e)
	}
	return users
}

// tellOfLateReplies tells the followers of the kept replies that the index of threads has reached. It takes the lock.
func (h *Hub) tellOfLateReplies() {
	h.lateReplies.Drain(func(e event.Envelope) bool {
		reply := &Replied{Event: &e, Message: e.Event.(*event.Posted)}
		followers, isIndexed := h.Followers(e.Room, reply.Message.MessageID, e.Offset)
		h.mu.Lock()
		defer h.mu.Unlock()
		h.tellListenersOf(followers, &Notice{Offset: h.state.Offset(), Room: e.Room, News: reply})
		return isIndexed
	})
}

// tellFollowers tells of a reply, and of what a user has done with a thread. The caller holds the lock.
func (h *Hub) tellFollowers(e *event.Envelope, followers []event.Principal) {
	var n *Notice
	if marked, ok := e.Event.(*event.ThreadMarked); ok && marked.Reply == 0 { // otherwise the reply tells them
		n = &Notice{Offset: e.Offset, Room: marked.ForRoom, News: &ThreadMarked{Root: marked.Root}}
		followers = append([]event.Principal{e.By}, marked.Mentioned...)
	} else if moved, ok := e.Event.(*event.ReadMarkersMoved); ok && len(moved.Threads) > 0 {
		n, followers = &Notice{Offset: e.Offset, News: &ThreadsMoved{}}, []event.Principal{e.By}
	} else if len(followers) > 0 {
		n = &Notice{Offset: e.Offset, Room: e.Room, News: &Replied{Event: e, Message: e.Event.(*event.Posted)}}
	}
	h.tellListenersOf(followers, n)
}

func (h *Hub) tellListenersOf(users []event.Principal, n *Notice) {
	for _, user := range users {
		for l := range h.users.of(user) {
			l.put(n)
		}
	}
}
