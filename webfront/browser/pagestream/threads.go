package pagestream

import (
	"log/slog"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
	"parley/webfront/internal/hub"
	"parley/webfront/internal/notify"
)

// loadUnreadThreads returns the user's threads with unread replies.
func (p *Stream) loadUnreadThreads(st *chat.State) []view.FollowedThread {
	threads, err := p.reader.UnreadThreads(p.ctx, st, p.user)
	p.warnOfThreads(err)
	p.unreadThreads = slices.Clone(threads)
	return threads
}

func (p *Stream) warnOfThreads(err error) {
	if err != nil {
		p.reader.Logger.Warn("the threads of a user cannot be read", slog.String("error", err.Error()))
	}
}

// threadChanged returns the event that says what a thread is to the user now.
func (p *Stream) threadChanged(st *chat.State, room event.RoomID, root uint64) []Told {
	if !st.Rights(room, p.user).ReadHistory {
		return nil
	}
	thread, err := p.reader.FollowedThread(p.ctx, p.user, room, root)
	if err != nil {
		p.warnOfThreads(err)
		return nil
	}
	p.unreadThreads = slices.DeleteFunc(p.unreadThreads, func(known view.FollowedThread) bool {
		return known.Room == room && known.Root == root
	})
	if thread.Unread > 0 {
		p.unreadThreads = append(p.unreadThreads, thread)
	}
	return []Told{{Type: "followed", Room: room, Followed: []view.FollowedThread{thread}}}
}

// threadsMoved returns the event with the threads that had unread replies, or have some now.
func (p *Stream) threadsMoved(st *chat.State) []Told {
	before := p.unreadThreads
	told := Told{Type: "followed", Followed: p.loadUnreadThreads(st)}
	for _, old := range before {
		isSame := func(thread view.FollowedThread) bool { return thread.Room == old.Room && thread.Root == old.Root }
		if slices.ContainsFunc(told.Followed, isSame) {
			continue
		}
		for _, changed := range p.threadChanged(st, old.Room, old.Root) {
			told.Followed = append(told.Followed, changed.Followed...)
		}
	}
	return []Told{told}
}

// replied returns the events for a reply in a thread that the user follows.
func (p *Stream) replied(st *chat.State, n *hub.Notice, reply *hub.Replied) []Told {
	e, id := reply.Event, reply.Message.MessageID
	r, _ := st.Room(e.Room)
	roots, _, err := p.reader.ThreadsOf(p.ctx, e.Room, []uint64{id})
	p.warnOfThreads(err)
	if roots[id] == 0 || !st.Listed(&r, p.user) || !st.Rights(r.ID, p.user).ReadHistory {
		return nil
	}
	out := p.threadChanged(st, e.Room, roots[id])
	isTold := e.By == p.user || slices.Contains(p.mentions[e.Room], id) || id <= p.notified[e.Room].any
	mark := st.Mark(p.user, e.Room) // after a lag of the index, the user may have read the reply already
	wish := notify.WishOf(st, &r, p.user, false)
	if isTold || mark.HasSeen(id) || !wish.Mentions {
		return out
	}
	if why, _ := wish.Of(p.notifyingFeeds(st), n.Prepared); !why.IsUrgent() { // otherwise wanted tells of it
		p.noteNotified(e.Room, id, notify.Reply)
		out = append(out, notification(st, e, id, notify.Reply))
	}
	return out
}

// recounted returns the events for the unread threads in rooms where messages were deleted or removed.
func (p *Stream) recounted(st *chat.State, d *hub.Digest) (out []Told) {
	for _, growth := range d.Grown {
		if growth.Revised == 0 {
			continue
		}
		for _, thread := range slices.Clone(p.unreadThreads) {
			if thread.Room == growth.Room {
				out = append(out, p.threadChanged(st, thread.Room, thread.Root)...)
			}
		}
	}
	return out
}
