package im

import (
	"parley/log/event"
	"parley/projections/notices"
	"parley/sipfront/internal/display"
)

// A softphone that has lost its connection writes on a new one, and registers only later. Until then it gets the
// conversations in which it has written, and no others, because it may be a program that only sends.

// expectAnswers notes that the device is about to write in a conversation.
func (d *Device) expectAnswers(room event.RoomID) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.registered || d.ignoresMessages || d.writtenIn[room] {
		return
	}
	if d.writtenIn == nil {
		d.writtenIn = map[event.RoomID]bool{}
	}
	d.writtenIn[room] = false
}

// takes reports whether the device gets a notice of a direct conversation. Before the first message for a device that
// has not registered, it queues what the user has missed there.
func (d *Device) takes(n *notices.Notice) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	hears, hasWritten := d.writtenIn[n.Room]
	if d.registered || hears {
		return true
	}
	post, isPost := n.News.(*notices.Posted)
	if !hasWritten || !isPost {
		return false
	}
	d.writtenIn[n.Room] = true
	d.addLocked(n.Room, d.backlogItem(n.Room, post.Message.MessageID-1))
	return true
}

func (d *Device) heardBeforeRegistering(room event.RoomID) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.writtenIn[room]
}

// AdviseToSignIn sends one line to a device without a Binding, and awaits no answer.
func (d *Device) AdviseToSignIn(target string) {
	advice := message(display.Notice("This device is not signed in here, so it gets no answers. Sign in again."))
	advice.branch = token()
	from := sender{address: event.Principal(d.cfg.ServiceURI(d.cfg.Pool.State()))}
	d.write(new(d.newLeg(from, token(), &Binding{Contact: target})), advice)
}
