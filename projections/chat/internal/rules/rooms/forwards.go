package rooms

import (
	"cmp"
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/forwards"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// WithForwards adds the record of their links to the events of a command that posts or imports messages. It never
// refuses, so that the answer says nothing about a linked message.
//
// Rule "Forwards": A message with a link to another message is a forward, if its author may read that original at the
// time. A legal hold that keeps the forward also keeps all versions of the original. Other links have no effect.
func (d Decider) WithForwards(events []event.Draft, c any) []event.Draft {
	var lookups []chatcmd.OriginalLookup
	var judged map[version][]event.Original
	switch c := c.(type) {
	case *ImportMessages:
		judged = c.judgedOriginals()
	case *Post:
		lookups = c.Originals
	case *Correct:
		lookups = c.New.Originals
	}
	if !d.State.Uses(event.Format08) {
		return events
	}
	var recorded []event.Forward
	place := len(events) // imports have counted the offsets of their events already
	for i := range events {
		kind := events[i].Event.Kind()
		if kind != event.KindPosted && kind != event.KindMessageImported {
			continue
		}
		e := event.Envelope{Offset: d.State.Offset() + event.Offset(i+1), At: d.Env.At, Meta: events[i].Meta,
			Event: events[i].Event}
		m, _ := event.MessageOf(&e)
		targets := forwards.FirstTargets(&m)
		if len(targets) == 0 {
			continue
		}
		if kind == event.KindPosted { // the record comes first, because the caller gets the offset of the last event
			place = 0
			e.Offset++
		}
		forward := d.State.ForwardOf(&e, targets)
		if v, isImported := e.Event.(*event.MessageImported); isImported {
			if originals, isJudged := judged[version{cmp.Or(v.SourceID, v.MessageID), v.PostedAt}]; isJudged {
				forward.Originals = linkedAmong(originals, forwards.Targets(&m))
			}
		}
		recorded = append(recorded, d.resolved(forward, lookupsByTarget(lookups)))
	}
	if len(recorded) == 0 {
		return events
	}
	record := d.forwardsDraft(&event.ForwardsRecorded{Forwards: recorded})
	record.Salted = true // it has no command id, so that a repeated request gets the result of its message
	return slices.Insert(events, place, record)
}

// judgedOriginals returns what the other pool has recorded, by the messages' names in the file.
func (c *ImportMessages) judgedOriginals() map[version][]event.Original {
	judged := map[version][]event.Original{}
	for i := range c.Messages {
		if m := &c.Messages[i]; m.Judged {
			judged[version{m.ID, m.PostedAt}] = m.Originals
		}
	}
	return judged
}

// linkedAmong returns those originals of a file that a link can stand for, so that a file claims no more than its texts
// show. The ids may differ, because a link can name a later version.
func linkedAmong(originals []event.Original, targets []forwards.Target) (linked []event.Original) {
	linksInto := map[event.RoomID]int{}
	for _, target := range targets {
		linksInto[target.Room]++
	}
	for _, original := range originals {
		if linksInto[original.Room] > 0 && original.MessageID != 0 {
			linksInto[original.Room]--
			linked = append(linked, original)
		}
	}
	return linked
}

// RecordForwards decides the results of the job that finds and resolves the forwards among stored messages.
func (d Decider) RecordForwards(c *chatcmd.RecordForwards) (rules.Decision, error) {
	if c.Seen < d.State.CommandKeys.Removal {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict,
			"cannot record the forwards: messages were removed at the same time; try again")
	}
	record := &event.ForwardsRecorded{Scanned: c.Scanned}
	lookups := lookupsByTarget(c.Lookups)
	for _, forward := range c.Forwards {
		if d.State.RoomTable.Get(forward.Room) != nil {
			record.Forwards = append(record.Forwards, d.resolved(forward, lookups))
		}
	}
	return rules.Decision{Events: []event.Draft{d.forwardsDraft(record)}}, nil
}

func (d Decider) forwardsDraft(record *event.ForwardsRecorded) event.Draft {
	return event.Draft{Meta: event.Meta{By: event.Principal(d.State.Head.PoolURI), Node: d.Node}, Event: record}
}

func lookupsByTarget(lookups []chatcmd.OriginalLookup) map[forwards.Target]*chatcmd.OriginalLookup {
	byTarget := make(map[forwards.Target]*chatcmd.OriginalLookup, len(lookups))
	for i := range lookups {
		byTarget[forwards.Target{Room: lookups[i].Room, ID: lookups[i].ID}] = &lookups[i]
	}
	return byTarget
}

// resolved returns a forward with the versions of its originals, and without the originals that do not exist.
func (d Decider) resolved(forward event.Forward, lookups map[forwards.Target]*chatcmd.OriginalLookup) event.Forward {
	linked := forward.Originals
	forward.Originals = nil
	for _, link := range linked {
		if d.State.RoomTable.Get(link.Room) == nil {
			continue
		}
		original := event.Original{Room: link.Room, MessageID: link.MessageID}
		found, tally := lookups[forwards.Target{Room: link.Room, ID: link.MessageID}], d.State.Tally(link.Room)
		switch {
		case link.MessageID > tally.LastMessage && !forward.Imported:
			continue
		case link.MessageID > tally.LastMessage: // the same command may import it, or a later one
			original.Unresolved = found == nil
		case found == nil || found.Seen < tally.Revised || found.LastMessage < link.MessageID:
			original.Unresolved = true
		case len(found.Versions) == 0:
			continue
		default:
			original.MessageID, original.Versions = found.First, found.Versions
		}
		forward.Originals = append(forward.Originals, original)
	}
	return forward
}
