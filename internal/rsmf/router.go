package rsmf

import (
	"cmp"
	"slices"
	"time"

	"parley/log/event"
)

// dayKey names one day (UTC) of a conversation.
type dayKey struct {
	room event.RoomID
	date string
}

func dayAt(room event.RoomID, t event.Time) dayKey {
	return dayKey{cmp.Or(room, event.ProfilesID), t.UTC().Format(time.DateOnly)}
}

// timeOf returns the time of an event, which for an imported message is that of its posting.
func timeOf(e *event.Envelope) event.Time {
	if message, ok := event.MessageOf(e); ok {
		return message.At
	}
	return e.At
}

func dayOf(e *event.Envelope) dayKey { return dayAt(e.Room, timeOf(e)) }

type messageKey struct {
	room event.RoomID
	id   uint64
}

// router knows which days need an event besides its own. It keeps only the references that cross days.
type router struct {
	firstDays map[messageKey]dayKey   // of corrections: the day of the first version, if that is another one
	replyDays map[messageKey][]dayKey // of messages: other days with replies to them
	present   map[event.RoomID]*dayIDs
}

// dayIDs has the latest messages of a room, as long as they are of one day.
type dayIDs struct {
	day dayKey
	ids []uint64 // ascending
}

func newRouter() *router {
	return &router{firstDays: map[messageKey]dayKey{}, replyDays: map[messageKey][]dayKey{},
		present: map[event.RoomID]*dayIDs{}}
}

// learn follows the first reading of the events.
func (r *router) learn(e *event.Envelope) {
	message, ok := event.MessageOf(e)
	if !ok {
		return
	}
	own := dayOf(e)
	if r.present[e.Room] == nil || r.present[e.Room].day != own {
		r.present[e.Room] = &dayIDs{day: own}
	}
	present := r.present[e.Room]
	present.ids = append(present.ids, message.ID)
	for _, first := range r.amended(e) {
		r.firstDays[messageKey{e.Room, message.ID}] = first
	}
	parent := messageKey{e.Room, message.ReplyTo}
	_, sameDay := slices.BinarySearch(present.ids, parent.id)
	if parent.id != 0 && !sameDay && !slices.Contains(r.replyDays[parent], own) {
		r.replyDays[parent] = append(r.replyDays[parent], own)
	}
}

// amended returns the other days with messages that an event corrects, withdraws, hides or reacts to.
func (r *router) amended(e *event.Envelope) (days []dayKey) {
	add := func(id uint64, posted event.Time) {
		key, corrected := r.firstDays[messageKey{e.Room, id}]
		if !corrected {
			key = dayAt(e.Room, posted)
		}
		if key != dayOf(e) && !slices.Contains(days, key) {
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
	return r.replyDays[messageKey{e.Room, message.ID}]
}
