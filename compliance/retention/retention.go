// Package retention purges the messages that are older than the retention of their category. It runs on the leader.
//
// The package only finds expired messages and proposes to purge them. The rules of package chat decide what is purged,
// and the log records the purge (event.MessagesPurged). The texts are then erased like those of other removed messages.
// The package stores nothing: after a crash, or on a new leader, it starts over.
//
// For each room whose category has a retention, the package reads the history from the oldest message up to the first
// that has not expired. Imported messages may be older than the messages that precede them, so if a room contains any,
// the package reads on to the last imported message. It also reads on after a message that a clock has dated too late.
package retention

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sort"

	"parley/internal/base/wait"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
	"parley/projections/history"
)

const (
	// pageIDs is the number of ids in one read.
	pageIDs = 512
	// maxRange is the number of messages that one purge covers, because readers carry it out in one step.
	maxRange = 5_000
)

// History returns the messages of a room with first <= id <= last, oldest first.
type History func(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error)

// KeptVersions returns what legal holds keep in a room because their keeps cover another version of the message.
type KeptVersions func(ctx context.Context, s *chat.State, room event.RoomID, keeps []event.Keep) ([]event.Keep, error)

// Reviewed returns the offset before the first message of a room that a review needs. nil: there are no reviews.
type Reviewed func(ctx context.Context, room event.RoomID) (event.Offset, error)

// Limit lowers the offset up to which a room may be purged, so that the messages of its reviews stay.
func (r Reviewed) Limit(ctx context.Context, room event.RoomID, upTo event.Offset) (event.Offset, error) {
	if r == nil || upTo == 0 {
		return upTo, nil
	}
	reviewed, err := r(ctx, room)
	if err != nil {
		return 0, fmt.Errorf("cannot find the open reviews of room %s: %w", room, err)
	}
	return min(upTo, reviewed), nil
}

// Plan is the result for one room.
type Plan struct {
	Until    event.Time // messages up to this time have expired
	Due      int        // messages that can be purged now
	Held     int        // expired messages kept by a legal hold, or by an earlier shortest retention
	Waiting  int        // expired messages that wait for a feed or a review
	Unseen   bool       // there may be expired messages that are not in the history
	Commands []*chat.PurgeMessages
	// Links counts for each file the due and waiting messages that link to it.
	Links map[event.FileID]uint64
	// Keeps has what holds keep, with all versions, and what minimum retentions keep.
	Keeps []event.Keep

	violations []event.MessageRef    // they stay, and are not counted
	idle       []*chat.PurgeMessages // commands between violations, for which no due message is known
}

// LookAt plans the purges of a room for messages up to a time. now decides what a shortest retention still keeps.
// receipts is the offset up to which all feeds have delivered: later messages are not purged yet. Nor are
// the violations, which ascend.
func LookAt(ctx context.Context, s *chat.State, room chat.Room, now, until event.Time, receipts event.Offset,
	read History, keptVersions KeptVersions, violations ...event.MessageRef,
) (Plan, error) {
	held := s.Keeps(room.ID)
	versions, err := keptVersions(ctx, s, room.ID, held)
	if err != nil {
		return Plan{}, fmt.Errorf("cannot find the edited messages of room %s: %w", room.ID, err)
	}
	p := Plan{Until: until, Keeps: slices.Concat(held, versions, s.Shortest(room.ID).Keeps(now))}
	p.violations = violations
	err = p.addExpired(ctx, s, room, receipts, read)
	if err != nil || !s.Uses(event.Format08) { // until then, each hold keeps all messages
		return p, err
	}
	sum := holds.Sum(held)
	for _, c := range p.Commands {
		isOutside := func(k event.Keep) bool { return k.Last < c.First.Offset || k.First > c.Last.Offset }
		c.Versions, c.KeepsSum = slices.DeleteFunc(slices.Clone(versions), isOutside), sum
	}
	return p, nil
}

// IsOutdated reports whether a purge was refused because legal holds have changed since its plan. It then waits a
// moment, in which this node can learn of the change.
func IsOutdated(ctx context.Context, err error) bool {
	refusal, ok := errors.AsType[*chat.Refusal](err)
	return ok && refusal.Cause == chatcmd.CauseOutdatedHolds && wait.Moment(ctx) == nil
}

// addExpired reads the history of a room, and adds its expired messages to the counts and commands.
func (p *Plan) addExpired(ctx context.Context, s *chat.State, room chat.Room, receipts event.Offset, read History,
) error {
	trail := s.Holds().Trail(room.ID)
	var open *chat.PurgeMessages // the range in progress
	ranged := 0
	for first, last := range room.IDPages(1, room.LastMessage, pageIDs) {
		page, err := read(ctx, room.ID, first, last)
		if err != nil {
			return fmt.Errorf("cannot find the expired messages of room %s: %w", room.ID, err)
		}
		for i := range page {
			m := &page[i]
			if ranged++; ranged > maxRange {
				open = nil
			}
			if m.At > p.Until {
				if m.ID > trail.Imported && m.Redated == 0 {
					p.unseen(&trail, s, receipts)
					return nil
				}
				continue
			}
			switch {
			case keptBy(p.Keeps, m):
				p.Held++
			case event.HasOffset(p.violations, m.Offset):
			case m.Offset > receipts:
				p.Waiting++
				p.countLinks(m)
			default:
				p.Due++
				p.countLinks(m)
				ref := event.MessageRef{MessageID: m.ID, Offset: m.Offset}
				if open == nil || p.hasViolationBetween(open.Last.Offset, m.Offset) {
					open, ranged = &chat.PurgeMessages{Room: room.ID, First: ref, Until: p.Until}, 1
					p.Commands = append(p.Commands, open)
				}
				open.Last = ref
			}
		}
	}
	p.unseen(&trail, s, receipts)
	return nil
}

// hasViolationBetween also finds a violation that is hidden, and so is not in the history.
func (p *Plan) hasViolationBetween(after, before event.Offset) bool {
	next := sort.Search(len(p.violations), func(i int) bool { return p.violations[i].Offset > after })
	return next < len(p.violations) && p.violations[next].Offset < before
}

// Unlogged visits the messages of a room that are not in the history, because it was off or they are hidden.
type Unlogged func(
	ctx context.Context, s *chat.State, room event.RoomID, visit func(event.Offset, event.Principal, event.Time),
) error

// CountUnlogged adds the messages that are not in the history to the counts. The commands cover them already. It
// drops the commands that violations would otherwise cause every day, although nothing is left between them.
func (p *Plan) CountUnlogged(
	ctx context.Context, s *chat.State, room event.RoomID, receipts event.Offset, each Unlogged,
) error {
	if trail := s.Holds().Trail(room); trail.First.MessageID == 0 || trail.FirstAt > p.Until {
		return nil
	}
	err := each(ctx, s, room, func(offset event.Offset, by event.Principal, at event.Time) {
		switch {
		case at > p.Until || event.HasOffset(p.violations, offset):
		case !p.Unseen || keptBy(p.Keeps, &history.Message{Offset: offset, By: by, At: at}):
			p.Held++
		case offset > receipts:
			p.Waiting++
		default:
			p.Due++
			p.idle = slices.DeleteFunc(p.idle, func(c *chat.PurgeMessages) bool {
				return c.First.Offset <= offset && offset <= c.Last.Offset
			})
		}
	})
	p.Commands = slices.DeleteFunc(p.Commands, func(c *chat.PurgeMessages) bool { return slices.Contains(p.idle, c) })
	return err
}

func (p *Plan) countLinks(m *history.Message) {
	for _, link := range m.Links {
		if id, ok := chat.ParseFileURI(link.URI); ok && link.Kind == event.LinkFile {
			if p.Links == nil {
				p.Links = map[event.FileID]uint64{}
			}
			p.Links[id]++
		}
	}
}

// unseen adds messages that are not in the history.
func (p *Plan) unseen(t *holds.Trail, s *chat.State, receipts event.Offset) {
	if !t.Unseen(p.Until, s.Holds().Epoch()) {
		return
	}
	p.Unseen = true
	c := &chat.PurgeMessages{Room: t.Room, First: t.First, Last: t.Last, Until: p.Until}
	if c.Last.Offset > receipts {
		c.Last.Offset = receipts
	}
	parts := around(c, p.violations)
	p.Commands = append(p.Commands, parts...)
	if len(p.violations) > 0 {
		p.idle = parts
	}
}

// around splits a purge, so that its range has none of some messages, which ascend.
func around(whole *chat.PurgeMessages, spared []event.MessageRef) (parts []*chat.PurgeMessages) {
	first := whole.First
	addUpTo := func(last event.MessageRef) {
		if first.MessageID <= last.MessageID && first.Offset <= last.Offset {
			part := *whole
			part.First, part.Last = first, last
			parts = append(parts, &part)
		}
	}
	for _, m := range spared {
		if first.Offset <= m.Offset && m.Offset <= whole.Last.Offset {
			addUpTo(event.MessageRef{MessageID: m.MessageID - 1, Offset: m.Offset - 1})
			first = event.MessageRef{MessageID: m.MessageID + 1, Offset: m.Offset + 1}
		}
	}
	addUpTo(whole.Last)
	return parts
}

func keptBy(keeps []event.Keep, m *history.Message) bool {
	for i := range keeps {
		if keeps[i].Covers(m.Offset, m.By, m.At) {
			return true
		}
	}
	return false
}
