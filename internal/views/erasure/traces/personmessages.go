package traces

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/internal/text/textkinds"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

const (
	pageIDs  = 512  // in one read of a room
	partSize = 1000 // messages or reactions in one command, so that it keeps neither the sequencer nor a view busy
)

func (p *planner) readMessage(e *event.Envelope, m *event.ChatMessage) {
	if p.isPerson(m.By, m.At) {
		p.items[e.Offset] = true
		p.HasWritten = true
		if e.Offset <= p.order.UpTo {
			p.in(e.Room).covered.Add(m.ID)
		}
		if !e.Erased && goesWithPerson(textkinds.Messages) {
			p.in(e.Room).messages.Add(m.ID)
		}
	} else if imported, ok := e.Event.(*event.MessageImported); ok {
		for _, reaction := range imported.Reactions {
			if slices.ContainsFunc(reaction.By, func(by event.Principal) bool { return p.isPerson(by, m.At) }) {
				p.stay(Stay{Kind: textkinds.Reactions, Cause: CauseImport})
			}
		}
	}
}

// eachMessage visits the versions of the person's messages that a room still has, ascending.
func (p *planner) eachMessage(ctx context.Context, room *chat.Room, visit func(*history.Message) error) error {
	candidates := auditindex.IDs{room.ID: &p.in(room.ID).messages}
	for from, to := range candidates.Ranges(room) {
		for first, last := range room.IDPages(from, min(to, room.LastMessage), pageIDs) {
			page, err := p.f.storedMessages(ctx, p.s, room.ID, first, last)
			for i := 0; i < len(page) && err == nil; i++ {
				if m := &page[i]; !m.ByAdmin && p.isPerson(m.By, m.At) {
					err = visit(m)
				}
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// storedMessages returns the messages of a room with first <= id <= last, whether or not the history has them.
func (f *Finder) storedMessages(ctx context.Context, s *chat.State, room event.RoomID, first, last uint64,
) ([]history.Message, error) {
	logged, err := f.History(ctx, room, first, last)
	if err != nil {
		return nil, err
	}
	unlogged, err := f.Unlogged(ctx, s, room, first, last)
	all := slices.Concat(logged, unlogged)
	slices.SortFunc(all, func(a, b history.Message) int { return cmp.Compare(a.ID, b.ID) })
	return all, err
}

// versions describes all versions of a message. They go or stay together.
type versions struct {
	first trace
	keep  *event.Keep
}

func originalOf(m *history.Message) uint64 { return cmp.Or(m.Replaces.Original(), m.ID) }

// versionsIn returns the messages of a room whose first version the order covers, by the id of that version.
func (p *planner) versionsIn(ctx context.Context, room *chat.Room) (map[uint64]*versions, error) {
	all := map[uint64]*versions{}
	if p.in(room.ID).messages.IsEmpty() {
		return all, nil
	}
	keptVersions, err := p.f.KeptVersions(ctx, p.s, room.ID, p.s.Keeps(room.ID))
	if err != nil {
		return nil, err
	}
	return all, p.eachMessage(ctx, room, func(m *history.Message) error {
		texts := p.in(room.ID)
		if !texts.covered.Contains(originalOf(m)) {
			return nil
		}
		texts.lastEdit = max(texts.lastEdit, m.Offset)
		written := trace{offset: m.Offset, by: m.By, at: m.At}
		v := cmp.Or(all[originalOf(m)], &versions{first: written})
		keep, err := p.holds.cover(room.ID, &written)
		v.keep = cmp.Or(v.keep, keep, covering(keptVersions, &written))
		all[originalOf(m)] = v
		return err
	})
}

// planMessages returns the commands that remove the person's messages of a room, and adds these to quotes.
func (p *planner) planMessages(ctx context.Context, id event.RoomID, quotes *Quotes) (out []chat.Command, err error) {
	room, exists := p.s.Room(id)
	if !exists {
		return nil, nil
	}
	all, err := p.versionsIn(ctx, &room)
	if err != nil || len(all) == 0 {
		return nil, err
	}
	if waits, err := p.waitsForReview(ctx, id); waits || err != nil {
		return nil, err
	}
	violations, err := p.f.Violations(ctx, p.s, id)
	if err != nil {
		return nil, err
	}
	var newest *chat.RemoveMessages
	partOf := map[uint64]*chat.RemoveMessages{} // a new hold on one version must refuse the removal of the others too
	before, counted := p.Erased[textkinds.Messages], map[event.FileID]bool{}
	err = p.eachMessage(ctx, &room, func(m *history.Message) error {
		v := all[originalOf(m)]
		if v == nil {
			return nil
		}
		for range m.Links {
			p.count(textkinds.FileNames, v.first, v.keep)
		}
		read, err := p.f.readFilesOf(ctx, p.s, id, m)
		if err != nil {
			return err
		}
		for _, file := range read {
			if !counted[file.ID] {
				counted[file.ID] = true
				p.count(textkinds.FileContents, v.first, v.keep)
			}
		}
		if !p.count(textkinds.Messages, v.first, v.keep) || !p.executes() {
			return nil
		}
		if event.HasOffset(violations, m.Offset) {
			p.pending.nextRun = true
			return nil
		}
		first := cmp.Or(m.VersionOf, originalOf(m))
		part := partOf[first]
		if part == nil || len(part.Messages) == chat.MaxRemoved {
			if newest == nil || len(newest.Messages) >= partSize {
				newest = &chat.RemoveMessages{Room: id}
				out = append(out, newest)
			}
			part, partOf[first] = newest, newest
		}
		part.Messages = append(part.Messages, event.MessageRef{MessageID: m.ID, Offset: m.Offset})
		part.Facts = append(part.Facts, chat.Fact{By: m.By, At: m.At})
		return quotes.Add(ctx, m)
	})
	if n := p.Erased[textkinds.Messages] - before; n > 0 {
		p.Rooms[id] = n
	}
	return out, err
}

// planReactions returns the commands that erase the person's reactions in a room. Those to one message go or stay
// together: without the event that took a reaction back, a rebuilt history would show it again.
func (p *planner) planReactions(room event.RoomID) (out []chat.Command, err error) {
	var going []event.Envelope
	for reactions := range maps.Values(p.in(room).reactions) {
		keep, err := p.coverReactions(room, reactions)
		if err != nil {
			return nil, err
		}
		for i := range reactions {
			if p.count(textkinds.Reactions, traceOf(&reactions[i]), keep) {
				going = append(going, reactions[i])
			}
		}
	}
	slices.SortFunc(going, func(a, b event.Envelope) int { return cmp.Compare(a.Offset, b.Offset) })
	for part := range slices.Chunk(going, partSize) {
		c := &chatcmd.EraseReactions{Room: room, Holds: p.s.KeepEpoch()}
		for _, e := range part {
			v := e.Event.(*event.Reacted)
			ref := event.ReactionRef{MessageID: v.MessageID, By: cmp.Or(v.Under, e.By), At: e.At}
			if v.Undone { // it may have taken back an imported reaction
				ref.At = v.PostedAt
			}
			c.Events = append(c.Events, e.Offset)
			c.Reactions = append(c.Reactions, ref)
		}
		out = append(out, c)
	}
	return out, nil
}

// coverReactions returns what covers one of the reactions to a message, or that message.
func (p *planner) coverReactions(room event.RoomID, reactions []event.Envelope) (*event.Keep, error) {
	posted, err := p.f.event(reactions[0].Event.(*event.Reacted).MessageOffset)
	if err != nil {
		return nil, err
	}
	m, _ := event.MessageOf(posted)
	written := []trace{{offset: posted.Offset, by: m.By, at: m.At}}
	for i := range reactions {
		written = append(written, traceOf(&reactions[i]))
	}
	return p.holds.coverAny(room, written...)
}
