package transfer

import (
	"context"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// messages collects the messages of a room.
type messages struct {
	room  event.RoomID
	batch []chat.ImportedMessage
	lines []uint32
	bytes int
}

// batchBytes is the maximum size of a command. An entry of the log has 16 MiB.
const batchBytes = 2 << 20

func (m *messages) add(ctx context.Context, p *pass, line uint32, v *Message) error {
	room := mapped(p.ids.rooms, v.Room)
	if room != m.room || len(m.batch) == chat.MaxImportMessages || m.bytes > batchBytes {
		if err := m.flush(ctx, p); err != nil {
			return err
		}
	}
	m.room = room
	at, err := postedAt(v.PostedAt)
	if err != nil {
		return p.fault(line, err)
	}
	im := chat.ImportedMessage{ID: v.MessageID, Author: v.Author, PostedAt: at, Alert: v.Alert, Story: v.Story,
		Text: v.Text, RTF: v.RTF, Title: v.Title, ByAdmin: v.ByAdmin, Traits: v.Traits}
	for _, l := range v.Links {
		im.Links = append(im.Links, event.Link{Kind: l.Kind, URI: l.URI, Name: l.Name, Size: l.Size, Type: l.Type, Width: l.Width, Height: l.Height})
	}
	if x := v.Replaces; x != nil {
		if at, err = postedAt(x.PostedAt); err != nil {
			return p.fault(line, err)
		}
		im.Replaces = event.Replaced{MessageID: x.MessageID, At: at, First: x.First, Withdrawn: x.Withdrawn}
	}
	if _, ok := p.now().Room(room); !ok {
		return p.fault(line, chat.Refuse(chat.CodeNotFound, "there is no room %s", v.Room))
	}
	m.batch, m.lines = append(m.batch, im), append(m.lines, line)
	m.bytes += len(im.Text) + len(im.RTF) + 200
	return nil
}

// postedAt reads the time of a message.
func postedAt(text string) (event.Time, error) {
	at, err := time.Parse(time.RFC3339Nano, text)
	if err != nil || at.Year() < 1970 || at.Year() > 2261 {
		return 0, chat.Refuse(chat.CodeInvalid, "posted_at %q is not a valid time", text)
	}
	return event.Time(at.UnixNano()), nil
}

// sift leaves the messages in a command that its room has never had, and returns their lines.
func (p *pass) sift(ctx context.Context, c *chat.ImportMessages, lines []uint32) (left []uint32, err error) {
	s, all := p.now(), c.Messages
	room, _ := s.Room(c.Room)
	if p.t.Timeline == nil {
		for i := 0; i < len(all) && all[i].ID <= room.LastMessage; i++ {
			p.res.Skipped++
		}
		return lines, nil
	}
	t, err := p.t.Timeline(ctx)
	if err != nil {
		return nil, err
	}
	fates, err := t.Sift(s, c)
	for i := 0; i < len(fates) && err == nil; i++ {
		switch fates[i] {
		case history.Added:
			left = append(left, lines[i])
		case history.Differs:
			f := chat.Refuse(chat.CodeConflict, "message %d of room %q is not the one that this pool has with that number; import into another pool", all[i].ID, room.Info.Name)
			f.Rule, f.Room, f.Principal = "R13", c.Room, all[i].Author
			err = p.fault(lines[i], f)
		case history.TooEarly:
			err = p.fault(lines[i], chat.Refuse(chat.CodeUnsupported, "room %q has messages with higher ids; all nodes need version 0.3 or later to import others before them", room.Info.Name))
		default:
			p.res.Skipped++
		}
	}
	return left, err
}

func (m *messages) flush(ctx context.Context, p *pass) error {
	batch, lines := m.batch, m.lines
	m.batch, m.lines, m.bytes = nil, nil, 0
	if len(batch) == 0 {
		return nil
	}
	c := &chat.ImportMessages{Room: m.room, Source: p.from, Messages: batch}
	lines, err := p.sift(ctx, c, lines)
	if err != nil || len(lines) == 0 {
		return err
	}
	if p.state == nil {
		return p.give(ctx, lines[0], c)
	}
	err = p.fold(c)
	if f, ok := err.(*chat.Refusal); ok {
		for i := range f.Rows { // the command counts its own messages
			if n := int(f.Rows[i].Line); n >= 1 && n <= len(lines) {
				f.Rows[i].Line = lines[n-1]
			}
		}
	}
	if err != nil {
		return p.fault(lines[0], err)
	}
	return nil
}
