package whole

// This file has the operation and the oracle that compare the number of a thread's unread replies with a list of them.

import (
	"slices"

	"parley/app/e2e/whole/internal/pooltest"
)

const (
	unreadReplyOracle = "unread replies"

	threadsMiscount = "the list of threads counts other unread replies than the history has"
	tabMiscounts    = "an open tab counts other unread replies than the list of threads"
	markMiscounts   = "a thread counts other unread replies than its reader has left"
)

// A followedThread is what a thread is to one person.
type followedThread struct {
	Room   string
	Root   uint64
	From   uint64 // the replies from this id on can be unread; 0: none is
	Unread int
}

// unreadReplies lists what the web client draws as unread in a thread: from an id on, the replies of others that the
// room does not show. It reports false if the messages cannot tell, because a first version has expired, or
// the thread's first message was removed: then the room shows all replies, and those that it did not show stay unread.
func (w *world) unreadReplies(p *person, thread followedThread, messages []shownMessage) (ids []uint64, known bool) {
	isRoot := func(shown shownMessage) bool { return shown.firstID() == thread.Root }
	if len(messages) > 0 && !slices.ContainsFunc(messages, isRoot) {
		w.result.counts["skipped: threads whose first message was removed"]++
		return nil, false
	}
	for _, shown := range messages {
		if thread.From == 0 || shown.Thread != thread.Root || shown.firstID() < thread.From || !shown.isShown() {
			continue
		}
		if shown.Replaces != 0 {
			w.result.counts["skipped: threads with a reply whose first version has expired"]++
			return nil, false
		}
		isOwn := func(m *message) bool { return m.room.id == thread.Room && m.id == shown.ID && m.author == p }
		if shown.InThread && !slices.ContainsFunc(w.messages, isOwn) {
			ids = append(ids, shown.ID)
		}
	}
	w.result.counts["unread replies compared with a count"] += len(ids)
	return ids, true
}

// readThread marks all replies of a thread as unread, and then some of them as read. So the test knows where the unread
// ones begin, and does not have to believe the pool.
func readThread(w *world, m *message) {
	p, before := w.somebodyIn(m.room), w.pool.Settle()
	send := w.web(p)
	opened := send("GET /rooms/%s/posts/%d/thread", m.room.id, m.id)
	if !opened.OK() {
		return
	}
	messages := oncePerMessage(pooltest.Decode[struct{ Messages []shownMessage }](w.t, opened).Messages)
	first := slices.IndexFunc(messages, func(shown shownMessage) bool { return shown.InThread })
	if first < 0 {
		w.heldUpf("the room shows all replies")
		return
	}
	p.unread = nil // following a thread puts its room into the person's list
	mark := func(field string, id, unreadFrom uint64) {
		reply := send(`PUT /rooms/%s/posts/%d/thread {%q:%d}`, m.room.id, messages[first].ID, field, id)
		if !reply.OK() {
			return
		}
		thread := pooltest.Decode[followedThread](w.t, reply)
		thread.From = unreadFrom
		unread, known := w.unreadReplies(p, thread, messages)
		if known && len(unread) != thread.Unread && !w.wasOvertaken(before) {
			w.report(unreadReplyOracle, markMiscounts, "%s has left %v, and gets %v", p, unread, reply)
		}
	}
	mark("unread_from", messages[first].ID, messages[first].ID)
	if m.id >= messages[first].ID && w.dice.oneIn(2) {
		mark("read", m.id, m.id+1)
	}
}

func compareUnreadRepliesWithLists(w *world, complain complaint) {
	for _, p := range w.online() {
		v := w.viewOf(p)
		for _, listed := range v.threads {
			unread, known := w.unreadReplies(p, listed.Followed, v.history[w.roomWithID(listed.Room)])
			if known && listed.Followed.Unread != len(unread) {
				complain(threadsMiscount, "%s has %+v, and the history %v", p, listed.Followed, unread)
			}
			if told := toldUnreadReplies(p.tab, listed.Room, listed.Root); told != listed.Followed.Unread {
				complain(tabMiscounts, "%s is told %d for %+v", p, told, listed.Followed)
			}
		}
	}
}

// toldUnreadReplies returns the last number of unread replies that a tab has got for a thread.
func toldUnreadReplies(tab *pooltest.Inbox, room string, root uint64) (unread int) {
	type told struct {
		Type     string
		Followed []followedThread
	}
	for event := range eventsOf[told](tab, "state", "followed") {
		if event.Type == "state" { // it has all threads with unread replies
			unread = 0
		}
		for _, thread := range event.Followed {
			if thread.Room == room && thread.Root == root {
				unread = thread.Unread
			}
		}
	}
	return unread
}
