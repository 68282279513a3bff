package importer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"parley/internal/base/wait"
	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/transfer/exporter"
)

// roundBytes is the size at which a round of messages ends.
const roundBytes = 1 << 20

// round collects the next messages of a file by room.
type round struct {
	batches         []*batch
	messages, bytes int
	small           bool
}

// batch has messages of one room, and their lines.
type batch struct {
	room  event.RoomID
	list  []chat.ImportedMessage
	lines []uint32
}

func (r *round) add(room event.RoomID, line uint32, m chat.ImportedMessage) {
	i := slices.IndexFunc(r.batches, func(b *batch) bool { return b.room == room })
	if i < 0 {
		i, r.batches = len(r.batches), append(r.batches, &batch{room: room})
	}
	b := r.batches[i]
	if len(b.list) == cap(b.list) { // append would grow a long list by only a quarter
		b.list = slices.Grow(b.list, min(3*len(b.list), chat.MaxImportMessages-r.messages))
	}
	b.list, b.lines = append(b.list, m), append(b.lines, line)
	r.messages++
	r.bytes += len(m.Text) + len(m.RTF) + reactionBytes(&m)
	for _, l := range m.Links {
		r.bytes += len(l.URI) + len(l.Name)
	}
}

func (r *round) full() bool {
	return r.messages == chat.MaxImportMessages || r.small && r.messages == smallRound || r.bytes >= roundBytes
}

// importedMessage returns the message for the rules.
func importedMessage(v *exportformat.Message) (m chat.ImportedMessage, err error) {
	m = chat.ImportedMessage{ID: v.MessageID, Author: v.Author, Alert: v.Alert, Story: v.Story, Text: v.Text, RTF: v.RTF, Title: v.Title, ByAdmin: v.ByAdmin, Traits: v.Traits,
		Hidden: v.Hidden, Bot: v.Bot}
	for _, l := range v.Links {
		m.Links = append(m.Links, event.Link{Kind: l.Kind, URI: l.URI, Name: l.Name, Size: l.Size, Type: l.Type, Width: l.Width, Height: l.Height})
	}
	if m.PostedAt, err = postedAt(v.PostedAt); err == nil && v.Replaces != nil {
		x := v.Replaces
		m.Replaces = event.Replaced{MessageID: x.MessageID, First: x.First, Withdrawn: x.Withdrawn}
		m.Replaces.At, err = postedAt(x.PostedAt)
	}
	if err == nil && v.VersionOf != nil {
		m.VersionOfInFile.MessageID = v.VersionOf.MessageID
		m.VersionOfInFile.At, err = postedAt(v.VersionOf.PostedAt)
	}
	if err == nil {
		err = annotate(v, &m)
	}
	return m, err
}

// postedAt reads the time of a message.
func postedAt(text string) (event.Time, error) {
	at, err := time.Parse(time.RFC3339Nano, text)
	if err != nil || at.Year() < 1970 || at.Year() > 2261 {
		return 0, chat.Refuse(chat.CodeInvalid, "posted_at %.60q is not a valid time", text)
	}
	return event.Time(at.UnixNano()), nil
}

func (p *pass) message(ctx context.Context, line uint32, v *exportformat.Message) error {
	room := exportformat.Mapped(p.ids.Rooms, v.Room)
	if v.Replaces != nil {
		if at, err := postedAt(v.Replaces.PostedAt); err == nil { // importedMessage reports the error
			p.edited[at] = true
		}
	}
	if p.leavesOut(room) || p.walled.hasMessage(room, line) { // the comparison names it
		p.sources.rows[room]++
		return nil
	}
	if _, ok := p.now().Room(room); !ok {
		return p.fault(line, noSuchRoom(v.Room))
	}
	p.sources.rows[room]++
	m, err := importedMessage(v)
	if err == nil {
		err = p.attribute(ctx, &m)
	}
	if err != nil {
		return p.fault(line, err)
	}
	if p.versions.leftOut[fileVersion{room, m.ID, m.PostedAt}] {
		p.count([]history.Fate{history.Removed})
		return nil
	}
	p.versions.apply(room, &m)
	m.Hidden = m.Hidden || p.hidesNewMessages(p.now(), room)
	if v.VersionOf != nil && !p.now().Uses(event.Format08) { // a leader of release 0.7 would lose the link
		return p.fault(line, chat.Refuse(chat.CodeConflict,
			"a hidden older version of a message needs format 0.8: run `parley pool upgrade finish` first"))
	}
	if v.Forwards != nil && p.now().Uses(event.Format08) { // a leader of release 0.7 could not read the command
		m.Judged = true
		for _, original := range v.Forwards {
			m.Originals = append(m.Originals, event.Original{Room: original.Room, MessageID: original.MessageID})
		}
	}
	if !p.now().ShowsHistory(room) {
		p.notes.add(exportformat.Note{Room: room, What: exportformat.RowMessage, Reason: whyNoReads, Count: 1})
	}
	if len(m.Reactions) > 0 && hasHoldByAuthor(p.now()) {
		p.notes.add(exportformat.Note{What: exportformat.RowMessage, Reason: whyUnheldReactions, Count: 1})
	}
	if p.round.add(room, line, m); p.round.full() {
		return p.messages(ctx)
	}
	return nil
}

// messages checks the messages of a round, or commits them while the next round is read.
func (p *pass) messages(ctx context.Context) error {
	p.flights.Wait() // a room's messages are compared with those that it has
	if p.failed != nil {
		return p.failed
	}
	small, err := p.rest(ctx)
	if err != nil {
		return err
	}
	for len(p.round.batches) > 0 {
		b := p.round.batches[0]
		p.round.batches = p.round.batches[1:]
		if p.dry {
			err = p.check(ctx, b)
		} else {
			err = p.fly(ctx, b.lines[0], func() (chat.Outcome, error) {
				out, err := p.commit(ctx, b)
				return out, p.inRoom(b.room, err)
			})
		}
		if err != nil {
			return err
		}
	}
	p.round = round{small: small}
	return nil
}

func (p *pass) check(ctx context.Context, b *batch) error {
	c, fates, err := p.sift(ctx, b)
	if err != nil {
		return err
	}
	p.count(fates)
	room, _ := p.state.Room(b.room)
	if err := p.planVersions(ctx, b, fates); err != nil {
		return fmt.Errorf("compare the edits with those in room %q: %w", room.Info.Name, err)
	}
	var lines []uint32 // of the messages that are left
	for i, fate := range fates {
		switch m := &b.list[i]; {
		case fate == history.Added:
			lines = append(lines, b.lines[i])
		case fate == history.Differs && p.guest == "": // a source that is still in use may have been edited between two pieces
			f := chat.Refuse(chat.CodeConflict, "message %d of room %q is not the one that this pool has with that number; import into another pool", m.ID, room.Info.Name)
			f.Rule, f.Room, f.Principal = "R13", b.room, m.Author
			err = p.fault(b.lines[i], f)
		}
	}
	if err != nil || len(lines) == 0 {
		return err
	}
	if lines, err = p.foldMessages(c, lines); err == nil {
		return nil
	}
	if f, ok := err.(*chat.Refusal); ok {
		for i := range f.Rows { // the command counts its own messages
			if n := int(f.Rows[i].Line); n >= 1 && n <= len(lines) {
				f.Rows[i].Line = lines[n-1]
			}
		}
	}
	return p.fault(lines[0], err)
}

// How often, and after what pause, a batch is compared again because another import into its room has come between.
const (
	siftTries = 1000
	siftPause = 20 * time.Millisecond
)

// commit adds the messages of a batch that their room has never had.
func (p *pass) commit(ctx context.Context, b *batch) (out chat.Outcome, err error) {
	for try := 1; ; try++ {
		c, fates, err := p.sift(ctx, b)
		if err == nil {
			err = p.refuseOlderEdits(ctx, c)
		}
		if err == nil && len(c.Messages) > 0 {
			out, err = p.t.Submit(ctx, step(b.lines[0], c), c)
		}
		if err == nil {
			p.count(fates)
			return out, nil
		}
		if f, ok := errors.AsType[*chat.Refusal](err); !ok || f.Rule != chat.RuleImport || try == siftTries || wait.Sleep(ctx, siftPause) != nil {
			return out, err
		}
	}
}

func (p *pass) count(fates []history.Fate) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, fate := range fates {
		switch fate {
		case history.Added:
			p.res.Added++
		case history.Present:
			p.res.Present++
			fallthrough
		default:
			p.res.Skipped++
		}
	}
}

// sift returns the command with the messages of a batch that their room has never had, and the fate of each.
func (p *pass) sift(ctx context.Context, b *batch) (*chat.ImportMessages, []history.Fate, error) {
	s, c := p.now(), &chat.ImportMessages{Room: b.room, Source: p.from, Messages: b.list, Renumber: p.renumber}
	room, _ := s.Room(b.room)
	c.Restores = p.rules.restores(room.Info.Category)
	if p.t.Timeline == nil {
		fates, err := siftByID(ctx, p.t.History, s, c)
		return c, fates, err
	}
	t, err := p.t.Timeline(ctx)
	if err != nil {
		return nil, nil, err
	}
	fates, err := t.Sift(s, c)
	if err != nil {
		return nil, nil, fmt.Errorf("compare the messages with their room: %w", err)
	}
	return c, fates, nil
}

// siftByID is Timeline.Sift for a target without a timeline. A message that is missing below the room's newest counts as removed.
func siftByID(ctx context.Context, read exporter.History, s *chat.State, c *chat.ImportMessages) (fates []history.Fate, err error) {
	room, _ := s.Room(c.Room)
	for ; len(c.Messages) > 0 && c.Messages[0].ID != 0 && c.Messages[0].ID <= room.LastMessage; c.Messages = c.Messages[1:] {
		m := &c.Messages[0]
		switch here, err := read(ctx, c.Room, m.ID, m.ID); {
		case err != nil:
			return nil, err
		case len(here) == 0 || here[0].Erased:
			fates = append(fates, history.Removed)
		case here[0].By != m.Author || here[0].At != m.PostedAt || here[0].Text != m.Text:
			fates = append(fates, history.Differs)
		default:
			fates = append(fates, history.Present)
		}
	}
	return append(fates, slices.Repeat([]history.Fate{history.Added}, len(c.Messages))...), nil
}

// annotate adds the pin, the reactions and the time of the answered message.
func annotate(v *exportformat.Message, m *chat.ImportedMessage) (err error) {
	if m.Pinned, m.Reactions = v.Pinned, v.Reactions; v.ReplyTo == 0 {
		return nil
	}
	if m.AnsweredAt, err = postedAt(v.ReplyPostedAt); err != nil {
		return chat.Refuse(chat.CodeInvalid, "reply_to needs reply_posted_at, the posted_at of that message; %.60q is not a valid time", v.ReplyPostedAt)
	}
	return nil
}

// whyUnheldReactions names no message, so that it does not reveal who is under a hold.
const whyUnheldReactions = "it has reactions, which a legal hold on the people who reacted keeps only with --with-rooms"

// hasHoldByAuthor reports whether an active hold names people, and does not keep what they received.
func hasHoldByAuthor(s *chat.State) bool {
	for hold := range s.Holds().All() {
		if !hold.Released && len(hold.Info.Authors) > 0 && !hold.Info.WithRooms {
			return true
		}
	}
	return false
}

// reactionBytes returns the size of the reactions of a message in a command.
func reactionBytes(m *chat.ImportedMessage) (n int) {
	for _, r := range m.Reactions {
		for _, by := range slices.Concat(r.By, r.Bots) {
			n += len(by) + 2
		}
	}
	return n
}
