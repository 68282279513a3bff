package rsmf

import (
	"cmp"
	"slices"
	"time"

	"parley/log/event"
)

// roomKey names a conversation. A restored room is another one than the removed room, whose message ids it reuses.
type roomKey struct {
	room         event.RoomID
	restorations int
}

// dayKey names one day (UTC) of a conversation.
type dayKey struct {
	roomKey
	date string
}

func (r *router) roomOf(e *event.Envelope) roomKey {
	restorations, _ := slices.BinarySearch(r.restored[e.Room], e.Offset+1)
	return roomKey{cmp.Or(e.Room, event.ProfilesID), restorations}
}

func dayAt(room roomKey, t event.Time) dayKey { return dayKey{room, t.UTC().Format(time.DateOnly)} }

// timeOf returns the time of an event, which for an imported message is that of its posting.
func timeOf(e *event.Envelope) event.Time {
	if message, ok := event.MessageOf(e); ok {
		return message.At
	}
	return e.At
}

func (r *router) dayOf(e *event.Envelope) dayKey { return dayAt(r.roomOf(e), timeOf(e)) }

type messageKey struct {
	room roomKey
	id   uint64
}

// router knows which days need an event besides its own. It keeps only the references that cross days.
type router struct {
	firstDays map[messageKey]dayKey   // of corrections: the day of the first version, if that is another one
	replyDays map[messageKey][]dayKey // of messages: other days with replies to them
	present   map[roomKey]*dayIDs

	restored    map[event.RoomID][]event.Offset // see Adapter
	waiting     map[sourceKey][]earlyReply      // by the message that they answer
	lateParents map[messageKey]uint64           // of early replies
}

// dayIDs has the latest messages of a room, as long as they are of one day.
type dayIDs struct {
	day dayKey
	ids []uint64 // ascending
}

// sourceKey names an imported message as its file does.
type sourceKey struct {
	room roomKey
	name event.Answered
}

// earlyReply is a reply that was imported before the message that it answers.
type earlyReply struct {
	id  uint64
	day dayKey
}

func newRouter(restored map[event.RoomID][]event.Offset) *router {
	return &router{restored: restored, firstDays: map[messageKey]dayKey{}, replyDays: map[messageKey][]dayKey{},
		present: map[roomKey]*dayIDs{}, waiting: map[sourceKey][]earlyReply{}, lateParents: map[messageKey]uint64{}}
}

// learn follows the first reading of the events.
func (r *router) learn(e *event.Envelope) {
	message, ok := event.MessageOf(e)
	if !ok {
		return
	}
	room, own := r.roomOf(e), r.dayOf(e)
	if r.present[room] == nil || r.present[room].day != own {
		r.present[room] = &dayIDs{day: own}
	}
	present := r.present[room]
	present.ids = append(present.ids, message.ID)
	for _, first := range r.amended(e) {
		r.firstDays[messageKey{room, message.ID}] = first
	}
	_, sameDay := slices.BinarySearch(present.ids, message.ReplyTo)
	if message.ReplyTo != 0 && !sameDay {
		r.addReplyDay(message.ReplyTo, own)
	}
	if imported, ok := e.Event.(*event.MessageImported); ok {
		r.linkEarlyReplies(imported, own)
	}
}

func (r *router) addReplyDay(id uint64, day dayKey) {
	if parent := (messageKey{day.roomKey, id}); !slices.Contains(r.replyDays[parent], day) {
		r.replyDays[parent] = append(r.replyDays[parent], day)
	}
}

// linkEarlyReplies makes a message the parent of the replies that have waited for it, and lets it wait for its own.
func (r *router) linkEarlyReplies(m *event.MessageImported, day dayKey) {
	name := sourceKey{day.roomKey, event.Answered{MessageID: cmp.Or(m.SourceID, m.MessageID), At: m.PostedAt}}
	for _, reply := range r.waiting[name] {
		r.lateParents[messageKey{day.roomKey, reply.id}] = m.MessageID
		r.addReplyDay(m.MessageID, reply.day)
	}
	delete(r.waiting, name)
	if m.Answers.MessageID != 0 {
		parent := sourceKey{day.roomKey, m.Answers}
		r.waiting[parent] = append(r.waiting[parent], earlyReply{m.MessageID, day})
	}
}

// parentOf returns the id of the message that an event answers, or 0.
func (r *router) parentOf(e *event.Envelope) uint64 {
	message, _ := event.MessageOf(e)
	return cmp.Or(message.ReplyTo, r.lateParents[messageKey{r.roomOf(e), message.ID}])
}

// amended returns the other days with messages that an event corrects, withdraws, hides or reacts to.
func (r *router) amended(e *event.Envelope) (days []dayKey) {
	add := func(id uint64, posted event.Time) {
		key, corrected := r.firstDays[messageKey{r.roomOf(e), id}]
		if !corrected {
			key = dayAt(r.roomOf(e), posted)
		}
		if key != r.dayOf(e) && !slices.Contains(days, key) {
			days = append(days, key)
		}
	}
	switch v := e.Event.(type) {
	case *event.Reacted:
		add(v.MessageID, v.PostedAt)
	case *event.MessagesHidden:
		for _, hidden := range v.Messages {
			add(hidden.MessageID, hidden.At)
		}
	}
	if message, _ := event.MessageOf(e); message.Replaces.Any() {
		add(message.Replaces.MessageID, message.Replaces.At)
	}
	return days
}

// replying returns the days that may have replies to a message without having the message.
func (r *router) replying(e *event.Envelope) []dayKey {
	message, _ := event.MessageOf(e)
	return r.replyDays[messageKey{r.roomOf(e), message.ID}]
}
