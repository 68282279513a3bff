package desk

// This file finds what was done with the text of a review item. No event of an action names an item, because that would
// locate a report. So it makes no difference where the action was taken.

import (
	"cmp"
	"context"
	"slices"
	"sort"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/views/auditindex"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/chat/roles"
)

// fates remembers what one request has read of removals and holds.
type fates struct {
	rooms    map[event.RoomID]*roomFate
	erasures map[event.Offset]*event.Envelope // the TextsErased of each text; nil: not read yet
}

// roomFate has what hides, removes or keeps the messages of a room.
type roomFate struct {
	hidden, removed map[event.Offset]*event.Envelope // the first event that lists a message
	sweeps          []sweep
	ends            []*event.Envelope // of the room; an import can make it again
	keeps           []event.Keep
}

// sweep is an event that removes messages up to a time.
type sweep struct {
	removal
	reach event.Time // the latest such time of this sweep and all before it
}

func (r *Review) fateOf(ctx context.Context, room event.RoomID) (*roomFate, error) {
	if known := r.fates.rooms[room]; known != nil {
		return known, nil
	}
	fate := &roomFate{hidden: map[event.Offset]*event.Envelope{}, removed: map[event.Offset]*event.Envelope{}}
	if r.Roles.May(roles.HoldRead) {
		fate.keeps = r.State.KeepsOfUploads(room) // unlike Keeps, also for a text outside rooms
	}
	if r.fates.rooms == nil {
		r.fates.rooms = map[event.RoomID]*roomFate{}
	}
	r.fates.rooms[room] = fate
	if room == "" {
		return fate, nil
	}
	kinds := []event.Kind{
		event.KindMessagesHidden, event.KindMessagesRemoved, event.KindMessagesPurged, event.KindRoomRemoved,
	}
	return fate, r.each(ctx, 1, r.State.Offset(), func(e *event.Envelope) error {
		if e.Room == room && slices.Contains(kinds, e.Kind()) {
			fate.add(new(*e))
		}
		return nil
	}, auditindex.All{auditindex.Rooms(room), auditindex.Kinds(kinds...)})
}

func (f *roomFate) add(e *event.Envelope) {
	var until event.Time
	switch v := e.Event.(type) {
	case *event.MessagesHidden:
		for _, message := range v.Messages {
			f.hidden[message.Offset] = cmp.Or(f.hidden[message.Offset], e)
		}
	case *event.MessagesRemoved:
		until = v.Until
		for _, message := range v.Messages {
			f.removed[message.Offset] = cmp.Or(f.removed[message.Offset], e)
		}
	case *event.MessagesPurged:
		until = v.Until
	case *event.RoomRemoved:
		f.ends = append(f.ends, e)
	}
	if until == 0 {
		return
	}
	if len(f.sweeps) > 0 {
		until = max(until, f.sweeps[len(f.sweeps)-1].reach)
	}
	f.sweeps = append(f.sweeps, sweep{removal{e, event.RemovalOf(e)}, until})
}

// removalOf returns the first event that has removed the message of an item, or nil.
func (f *roomFate) removalOf(item *reviews.Item) *event.Envelope {
	first := f.removed[item.Text]
	isEarlier := func(e *event.Envelope) bool {
		return e.Offset > item.Text && (first == nil || e.Offset < first.Offset)
	}
	message := event.MessageRef{MessageID: item.MessageID, Offset: item.Text}
	start := sort.Search(len(f.sweeps), func(i int) bool { return f.sweeps[i].reach >= item.WrittenAt })
	for _, s := range f.sweeps[start:] {
		if isEarlier(s.Envelope) && s.names(message, item.Author, item.WrittenAt) {
			first = s.Envelope
			break
		}
	}
	if i := slices.IndexFunc(f.ends, isEarlier); i >= 0 {
		return f.ends[i]
	}
	return first
}

// erasureOf returns the event that has erased the text of an item that is no message, or nil.
func (r *Review) erasureOf(ctx context.Context, item *reviews.Item) (_ *event.Envelope, err error) {
	if r.fates.erasures == nil {
		erasures := map[event.Offset]*event.Envelope{}
		err = r.each(ctx, 1, r.State.Offset(), func(e *event.Envelope) error {
			if erased, ok := e.Event.(*event.TextsErased); ok {
				kept := new(*e)
				for _, text := range erased.Events {
					erasures[text] = cmp.Or(erasures[text], kept)
				}
			}
			return nil
		}, auditindex.All{auditindex.Kinds(event.KindTextsErased)})
		r.fates.erasures = erasures
	}
	return r.fates.erasures[item.Match], err
}

// actionsOn returns what was done with the text of an item. Only those who may read legal holds get them.
func (r *Review) actionsOn(ctx context.Context, item *reviews.Item) ([]adminapi.ReviewAction, error) {
	fate, err := r.fateOf(ctx, item.Room)
	if err != nil {
		return nil, err
	}
	var removed *event.Envelope
	if item.MessageID != 0 {
		removed = fate.removalOf(item)
	} else if removed, err = r.erasureOf(ctx, item); err != nil {
		return nil, err
	}
	actions := []adminapi.ReviewAction{}
	add := func(kind, hold string, by event.Principal, at event.Time) {
		who := r.actor(by, at)
		action := adminapi.ReviewAction{Action: kind, By: who.By, Name: who.Name, At: at.String(), Hold: hold}
		if !slices.Contains(actions, action) {
			actions = append(actions, action)
		}
	}
	for _, e := range []*event.Envelope{fate.hidden[item.Text], removed} {
		if e != nil {
			add(howRemoved(e), "", e.By, e.At)
		}
	}
	for i := range fate.keeps {
		if keep := &fate.keeps[i]; removed == nil && keep.Covers(item.Text, item.Author, item.WrittenAt) {
			hold, _ := r.State.Holds().Hold(keep.Hold)
			add("held", hold.Name, hold.By, hold.At)
		}
	}
	slices.SortStableFunc(actions, func(a, b adminapi.ReviewAction) int { return cmp.Compare(a.At, b.At) })
	return actions, nil
}

func kindsOfActions(actions []adminapi.ReviewAction) string {
	var kinds []string
	for _, action := range actions {
		if !slices.Contains(kinds, action.Action) {
			kinds = append(kinds, action.Action)
		}
	}
	return strings.Join(kinds, ", ")
}

const (
	revealsReport = "This action can reveal the reporter. People in the room notice a hidden message. Readers of the " +
		"audit log see which message is hidden or whose messages are held, and can connect that with the report."
	revealsReporter = " The message is in a direct conversation, where very few people can have reported it."
)

// offerActions says what the reviewer can do with an item that has its texts.
func (r *Review) offerActions(out *ItemInContext, item *reviews.Item) error {
	version := out.versionAt(item.Text)
	out.MayHold = !out.Erased && r.Roles.May(roles.HoldChange)
	out.MayHide = !out.Erased && version != nil && !version.Hidden && r.Roles.May(roles.MessageHide)
	out.author, out.written = item.Author, event.Period{Since: item.WrittenAt, Until: item.WrittenAt}
	isItsVersion := func(v MessageVersion) bool { return v.Offset == item.Text }
	for i := range out.Conversation {
		message := &out.Conversation[i]
		if !slices.ContainsFunc(message.Versions(), isItsVersion) {
			continue
		}
		newest, err := r.event(message.Offset)
		if err != nil {
			return err
		}
		out.written.Since = min(item.WrittenAt, message.posted)
		out.written.Until = max(item.WrittenAt, r.messageOf(newest).At)
		out.ActionWarning, err = r.warningFor(item, message.place.ID)
		return err
	}
	return nil
}

// warningFor warns of acting on a reported message, whichever item shows it. Reports that the reviewer may not see
// do not count, or the warning would locate them.
func (r *Review) warningFor(item *reviews.Item, original uint64) (string, error) {
	reports, err := r.Queue.ReportsOf(item.Room, original)
	if err != nil || !item.IsReport() && !slices.ContainsFunc(reports, r.maySee) {
		return "", err
	}
	if room, _ := r.State.Room(item.Room); room.Info.Direct != 0 {
		return revealsReport + revealsReporter, nil
	}
	return revealsReport, nil
}
