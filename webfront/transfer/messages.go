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
	last  uint64                     // id of the newest message of the room so far
	page  map[uint64]history.Message // messages of the pool with ids from on
	from  uint64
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
	if room != m.room {
		m.room, m.page, m.last = room, nil, 0
	}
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
	r, ok := p.now().Room(room)
	if !ok {
		return p.fault(line, chat.Refuse(chat.CodeNotFound, "there is no room %s", v.Room))
	}
	if v.MessageID <= m.last {
		return p.fault(line, chat.Refuse(chat.CodeInvalid, "message %d of room %q comes after message %d; sort the messages of a room by id", v.MessageID, r.Info.Name, m.last))
	}
	m.last = v.MessageID
	if v.MessageID <= r.LastMessage {
		p.res.Skipped++
		return m.compare(ctx, p, line, r, &im)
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

// compare refuses a message if the pool has another one with its id: the two rooms have diverged. A missing one was
// removed and is not restored.
func (m *messages) compare(ctx context.Context, p *pass, line uint32, r chat.Room, im *chat.ImportedMessage) error {
	if m.page == nil || im.ID < m.from || im.ID >= m.from+pageMessages {
		m.page, m.from = map[uint64]history.Message{}, im.ID
		page, err := p.t.History(ctx, r.ID, m.from, m.from+pageMessages-1)
		if err != nil {
			return err
		}
		for _, h := range page {
			m.page[h.ID] = h
		}
	}
	if h, ok := m.page[im.ID]; ok && !h.Erased && (h.By != im.Author || h.At != im.PostedAt || h.Text != im.Text) {
		f := chat.Refuse(chat.CodeConflict, "message %d of room %q is not the one that this pool has with that number; import into another pool", im.ID, r.Info.Name)
		f.Rule, f.Room, f.Principal = "R13", r.ID, im.Author
		return p.fault(line, f)
	}
	return nil
}

func (m *messages) flush(ctx context.Context, p *pass) error {
	batch, lines := m.batch, m.lines
	m.batch, m.lines, m.bytes = nil, nil, 0
	if len(batch) == 0 {
		return nil
	}
	c := &chat.ImportMessages{Room: m.room, Source: p.from, Messages: batch}
	if p.state == nil {
		return p.give(ctx, lines[0], c)
	}
	err := p.fold(c)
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
