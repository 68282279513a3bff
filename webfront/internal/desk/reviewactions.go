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
	"parley/projections/chat/holds"
	"parley/projections/chat/roles"
)

// actionCache remembers what one request has read of removals and holds.
type actionCache struct {
	rooms    map[event.RoomID]*roomActions
	erasures map[event.Offset]*event.Envelope  // the TextsErased of each text; nil: not read yet
	orders   []*event.Envelope                 // each ErasureOrdered; nil: not read yet
	released map[event.Principal][]*holds.Hold // by each address of their people; nil: not read yet
}

// roomActions has what hides, removes or keeps the messages of a room.
type roomActions struct {
	hidden, removed map[event.Offset]*event.Envelope // the first event that lists a message
	byTime          []removalByTime
	ends            []*event.Envelope // of the room; an import can make it again
	keeps           []event.Keep
}

// removalByTime is an event that removes messages up to a time.
type removalByTime struct {
	removal
	latestUntil event.Time // the latest such time of this removal and all before it
}

func (r *Review) actionsIn(ctx context.Context, room event.RoomID) (*roomActions, error) {
	if known := r.actionCache.rooms[room]; known != nil {
		return known, nil
	}
	inRoom := &roomActions{hidden: map[event.Offset]*event.Envelope{}, removed: map[event.Offset]*event.Envelope{}}
	if r.Roles.May(roles.HoldRead) {
		inRoom.keeps = r.State.LastingKeeps(room)
	}
	if r.actionCache.rooms == nil {
		r.actionCache.rooms = map[event.RoomID]*roomActions{}
	}
	r.actionCache.rooms[room] = inRoom
	if room == "" {
		return inRoom, nil
	}
	kinds := []event.Kind{
		event.KindMessagesHidden, event.KindMessagesRemoved, event.KindMessagesPurged, event.KindRoomRemoved,
	}
	return inRoom, r.each(ctx, 1, r.State.Offset(), func(e *event.Envelope) error {
		if e.Room == room && slices.Contains(kinds, e.Kind()) {
			inRoom.add(new(*e))
		}
		return nil
	}, auditindex.All{auditindex.Rooms(room), auditindex.Kinds(kinds...)})
}

func (a *roomActions) add(e *event.Envelope) {
	var until event.Time
	switch v := e.Event.(type) {
	case *event.MessagesHidden:
		for _, message := range v.Messages {
			a.hidden[message.Offset] = cmp.Or(a.hidden[message.Offset], e)
		}
	case *event.MessagesRemoved:
		until = v.Until
		for _, message := range v.Messages {
			a.removed[message.Offset] = cmp.Or(a.removed[message.Offset], e)
		}
	case *event.MessagesPurged:
		until = v.Until
	case *event.RoomRemoved:
		a.ends = append(a.ends, e)
	}
	if until == 0 {
		return
	}
	if len(a.byTime) > 0 {
		until = max(until, a.byTime[len(a.byTime)-1].latestUntil)
	}
	a.byTime = append(a.byTime, removalByTime{removal{e, event.RemovalOf(e)}, until})
}

// removalOf returns the first event that has removed the message of an item, or nil.
func (a *roomActions) removalOf(item *reviews.Item) *event.Envelope {
	first := a.removed[item.Text]
	isEarlier := func(e *event.Envelope) bool {
		return e.Offset > item.Text && (first == nil || e.Offset < first.Offset)
	}
	message := event.MessageRef{MessageID: item.MessageID, Offset: item.Text}
	start := sort.Search(len(a.byTime), func(i int) bool { return a.byTime[i].latestUntil >= item.WrittenAt })
	for _, s := range a.byTime[start:] {
		if isEarlier(s.Envelope) && s.names(message, item.Author, item.WrittenAt) {
			first = s.Envelope
			break
		}
	}
	if i := slices.IndexFunc(a.ends, isEarlier); i >= 0 {
		return a.ends[i]
	}
	return first
}

// erasureOf returns the event that has erased a text that is no message, or nil.
func (r *Review) erasureOf(ctx context.Context, offset event.Offset) (_ *event.Envelope, err error) {
	if r.actionCache.erasures == nil {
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
		r.actionCache.erasures = erasures
	}
	return r.actionCache.erasures[offset], err
}

// applicantOf returns who has asked for a removal or a hiding. A node acts for the administrator who has run
// `user erase`.
func (r *Review) applicantOf(ctx context.Context, e *event.Envelope, item *reviews.Item) (event.Principal, error) {
	if !isNode(e.By) || e.Kind() == event.KindMessagesPurged {
		return e.By, nil
	}
	if r.actionCache.orders == nil {
		r.actionCache.orders = []*event.Envelope{}
		err := r.each(ctx, 1, r.State.Offset(), func(order *event.Envelope) error {
			r.actionCache.orders = append(r.actionCache.orders, new(*order))
			return nil
		}, auditindex.All{auditindex.Kinds(event.KindErasureOrdered)})
		if err != nil {
			return "", err
		}
	}
	for _, order := range r.actionCache.orders {
		scope, ok := order.Event.(*event.ErasureOrdered)
		if ok && order.Offset < e.Offset && item.Text <= scope.UpTo &&
			event.Tenures(scope.Addresses).Has(item.Author, item.WrittenAt) {
			return r.actor(order.By, order.At).By, nil
		}
	}
	return e.By, nil
}

// releasedHolds returns the holds on an item's author that have kept its text since it was queued, and have ended.
func (r *Review) releasedHolds(item *reviews.Item) (found []*holds.Hold) {
	if !r.Roles.May(roles.HoldRead) {
		return nil
	}
	if r.actionCache.released == nil {
		r.actionCache.released = map[event.Principal][]*holds.Hold{}
		for hold := range r.State.Holds().All() {
			if !hold.Released {
				continue
			}
			for _, address := range hold.People(r.State.People()).Addresses() {
				r.actionCache.released[address] = append(r.actionCache.released[address], &hold)
			}
		}
	}
	for _, hold := range r.actionCache.released[item.Author] {
		info := &hold.Info
		period := event.Keep{From: info.From, To: info.To, First: info.FromOffset}
		hasRoom := len(info.Rooms)+len(info.Categories) == 0 || slices.Contains(info.Rooms, item.Room)
		if hasRoom && hold.ReleasedAt >= item.QueuedAt && period.Covers(item.Text, item.Author, item.WrittenAt) &&
			hold.People(r.State.People()).Has(item.Author, item.WrittenAt) {
			found = append(found, hold)
		}
	}
	return found
}

// howHeld tells a hold that can be an answer to an item from an older one.
func howHeld(hold *holds.Hold, item *reviews.Item) string {
	if hold.At < item.QueuedAt {
		return "already held"
	}
	return "held"
}

// actionsOn returns what was done with the text of an item. Only those who may read legal holds get them.
func (r *Review) actionsOn(ctx context.Context, item *reviews.Item) ([]adminapi.ReviewAction, error) {
	inRoom, err := r.actionsIn(ctx, item.Room)
	if err != nil {
		return nil, err
	}
	var removed *event.Envelope
	if item.MessageID != 0 {
		removed = inRoom.removalOf(item)
	} else if removed, err = r.erasureOf(ctx, item.Match); err != nil {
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
	if hidden := inRoom.hidden[item.Text]; hidden != nil {
		applicant, err := r.applicantOf(ctx, hidden, item)
		if err != nil {
			return nil, err
		}
		add(howRemoved(hidden), "", applicant, hidden.At)
	}
	if item.Release != 0 {
		release, err := r.event(item.Release)
		if err != nil {
			return nil, err
		}
		add("released", "", release.By, release.At)
	}
	for _, hold := range r.releasedHolds(item) {
		if removed == nil || hold.Since < removed.Offset {
			add(howHeld(hold, item), hold.Name, hold.By, hold.At)
			add("released", hold.Name, hold.ReleasedBy, hold.ReleasedAt)
		}
	}
	for i := range inRoom.keeps {
		if keep := &inRoom.keeps[i]; removed == nil && keep.Covers(item.Text, item.Author, item.WrittenAt) {
			hold, _ := r.State.Holds().Hold(keep.Hold)
			add(howHeld(&hold, item), hold.Name, hold.By, hold.At)
		}
	}
	if removed != nil {
		applicant, err := r.applicantOf(ctx, removed, item)
		if err != nil {
			return nil, err
		}
		add(howRemoved(removed), "", applicant, removed.At)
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
	revealsToAuthor = " The author can see legal holds, and may conclude from a new one that they were reported."
)

// offerActions says what the reviewer can do with an item that has its texts.
func (r *Review) offerActions(out *ItemInContext, item *reviews.Item) error {
	version := out.versionAt(item.Text)
	out.MayHold = !out.Erased && r.Roles.May(roles.HoldChange)
	out.MayRelease = out.Kept && r.Roles.May(roles.HoldChange)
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
	warning := revealsReport
	if room, _ := r.State.Room(item.Room); room.Info.Direct != 0 {
		warning += revealsReporter
	}
	if author, _ := r.State.Author(item.Author, item.WrittenAt); r.State.AdminRoles(author).May(roles.HoldRead) {
		warning += revealsToAuthor
	}
	return warning, nil
}
