package review

// This file has what the index cannot show to be complete, and how the pool finds it.

import (
	"fmt"
	"maps"
	"slices"

	"parley/log/event"
)

// Vouched is what only the pool's signature says.
type Vouched struct {
	// Unsupervised counts the messages of each author that no supervision covered.
	Unsupervised map[event.Principal]int `json:"unsupervised"`
	// Erased has the event that erased an item before its review, by the offset of the item. The verifier cannot tell
	// that by itself, because it does not learn what legal holds keep.
	Erased map[event.Offset]event.Offset `json:"erased"`
	// Files counts what the supervised people uploaded, by how much of it the pool has read.
	Files map[event.FileOutcome]int `json:"files,omitempty"`
	// ReadingOff has the times of the report in which the reading of files was off.
	ReadingOff []Pause `json:"reading_off,omitempty"`
}

// Pause is a time in which the reading of files was off.
type Pause struct {
	Since event.Time `json:"since"`
	Until event.Time `json:"until"` // 0: it is still off
}

// Finder visits those of the events first to last that are of some kinds, with their labels, in order.
type Finder func(first, last event.Offset, kinds []event.Kind, visit func(*event.Envelope)) error

// LastRemoval returns the event that has removed the last message with a file, or 0.
type LastRemoval func(event.FileID) (event.Offset, error)

// Evidence returns the events that are needed to judge the verdicts, and the restores. The check has followed the
// events from the index.
func (c *Check) Evidence(find Finder) (events []event.Offset, err error) {
	reviewedRooms := map[event.RoomID]bool{}
	for _, v := range c.verdicts {
		if item := c.items[v.Item.Offset]; item != nil && v.Shown != 0 {
			reviewedRooms[item.Room] = true
			events = append(events, v.Shown)
		}
	}
	kinds := []event.Kind{event.KindRoomCreated, event.KindAdminChanged, event.KindPoolRecovered}
	err = find(1, c.marker, kinds, func(e *event.Envelope) {
		needed := true
		switch v := e.Event.(type) {
		case *event.RoomCreated:
			needed = v.Info.Direct != 0 && reviewedRooms[e.Room]
		case *event.PoolRecovered:
			needed = c.events.First <= e.Offset && e.Offset <= c.events.End
		}
		if needed {
			events = append(events, e.Offset)
		}
	})
	return events, err
}

// Vouch finds the unsupervised authors, and the erasures of items, which the report then needs too. The check has
// followed all other events. lastRemoval may be nil.
func (c *Check) Vouch(find Finder, lastRemoval LastRemoval) (_ *Vouched, erasures []event.Offset, err error) {
	vouched := &Vouched{Unsupervised: map[event.Principal]int{}, Erased: map[event.Offset]event.Offset{}}
	err = find(c.events.First, c.events.Last, []event.Kind{event.KindPosted}, func(e *event.Envelope) {
		if posted, ok := e.Event.(*event.Posted); ok && len(posted.Supervisions) == 0 && !posted.Replaces.Withdrawn {
			vouched.Unsupervised[e.By]++
		}
	})
	if err != nil {
		return nil, nil, err
	}
	if vouched.Files, vouched.ReadingOff, err = c.countFiles(find); err != nil {
		return nil, nil, err
	}
	var otherTexts []*Item
	messages := map[event.RoomID][]*Item{}
	causes := map[*Item]event.Offset{} // the pool erases a file because somebody has removed its last message
	removals := map[event.Offset]*event.Envelope{}
	for _, item := range c.items {
		if item.file != "" && lastRemoval != nil {
			if causes[item], err = lastRemoval(item.file); err != nil {
				return nil, nil, err
			}
			removals[causes[item]] = nil
		}
		if item.MessageID == 0 {
			otherTexts = append(otherTexts, item)
		} else {
			messages[item.Room] = append(messages[item.Room], item)
		}
	}
	kinds := []event.Kind{event.KindMessagesRemoved, event.KindMessagesPurged, event.KindTextsErased}
	err = find(c.events.First, c.marker, kinds, func(e *event.Envelope) {
		if _, isCause := removals[e.Offset]; isCause {
			removals[e.Offset] = new(*e)
		}
		candidates := messages[e.Room]
		if e.Kind() == event.KindTextsErased {
			candidates = otherTexts
		}
		erases := erasureOf(e)
		for _, item := range candidates {
			if vouched.Erased[item.Offset] == 0 && erases(item) {
				by := e
				if cause := removals[causes[item]]; cause != nil && erasureOf(cause)(item) {
					by = cause
				}
				vouched.Erased[item.Offset] = by.Offset
				c.erasures[by.Offset] = new(*by)
			}
		}
	})
	return vouched, slices.Collect(maps.Keys(c.erasures)), err
}

// erasureOf returns a function that reports whether an event erases the text of an item that is not closed then.
func erasureOf(e *event.Envelope) func(*Item) bool {
	removes := event.RemovalOf(e)
	return func(item *Item) bool {
		if item.Offset >= e.Offset || item.wasClosedAt(e.Offset) {
			return false
		}
		if texts, ok := e.Event.(*event.TextsErased); ok {
			return item.MessageID == 0 && texts.Names(item.match, event.KindContentMatched)
		}
		if item.file != "" { // an erased message does not say which files it had
			return item.Room == e.Room
		}
		message := event.MessageRef{MessageID: item.MessageID, Offset: item.Offset}
		return item.MessageID != 0 && item.Room == e.Room && removes(message, item.Author, item.At)
	}
}

// applyErasures marks the items that the pool says were erased, if the events can have erased them.
func (c *Check) applyErasures(erased map[event.Offset]event.Offset) error {
	erasers := map[event.Offset]func(*Item) bool{}
	for offset, e := range c.erasures {
		erasers[offset] = erasureOf(e)
	}
	for _, offset := range slices.Sorted(maps.Keys(erased)) {
		item, by := c.items[offset], erased[offset]
		if item == nil || erasers[by] == nil || !erasers[by](item) {
			return fmt.Errorf("event %d has not erased item %d-%d before its review", by, c.id, offset)
		}
		item.erasedBy = c.erasures[by]
	}
	return nil
}
