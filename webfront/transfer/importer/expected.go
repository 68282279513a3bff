package importer

import (
	"cmp"
	"context"
	"encoding/hex"

	"parley/internal/export/exportformat"
	"parley/internal/export/wordcheck"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// contentCheck is what a pass remembers for the comparison of words and files.
type contentCheck struct {
	expected map[event.RoomID]exportformat.ExpectedSums
	reasons  map[string]bool
	sums     map[event.FileID]string // of the shared files in a converted file
	leftOut  map[event.FileID]bool   // by the import, with a note
}

func newContentCheck() contentCheck {
	return contentCheck{
		expected: map[event.RoomID]exportformat.ExpectedSums{},
		reasons:  map[string]bool{},
		sums:     map[event.FileID]string{},
		leftOut:  map[event.FileID]bool{},
	}
}

// expected checks and counts a row.
func (p *pass) expected(line uint32, v *exportformat.Expected) error {
	room := exportformat.Mapped(p.ids.Rooms, v.Room)
	if _, ok := p.now().Room(room); !ok && p.dry && !p.leavesOut(room) {
		return p.fault(line, noSuchRoom(v.Room))
	}
	for _, part := range v.Parts {
		known := p.content.reasons[part.Reason]
		if len(part.Reason) > exportformat.MaxNoteBytes || !known && len(p.content.reasons) >= maxReasons {
			return p.fault(line, chat.Refuse(chat.CodeTooLarge, "its reason is too long, or there are too many"))
		}
		p.content.reasons[part.Reason] = true
	}
	sum := p.content.expected[room]
	sum.Add(v)
	p.content.expected[room] = sum
	return nil
}

// Reasons for words and files that the file has, and the pool lacks.
const (
	whyMessageLacks = "the pool does not have its message as the file has it"
	whyFileLeftOut  = "the import has left it out"
)

func (c *comparer) noteGap(g wordcheck.Gap) {
	room := event.RoomID(g.Room)
	c.notes.add(exportformat.Note{Room: room, What: g.What, Reason: g.Reason, Count: g.Count, LeftOut: true,
		Missing: g.Reason == wordcheck.WhyMissing, Examples: []string{g.Example(c.room(room).Name)}})
}

// firstVersion returns the message to which a version belongs.
func firstVersion(room event.RoomID, m *chat.ImportedMessage) wordcheck.Message {
	return wordcheck.Message{Room: string(room), ID: cmp.Or(m.Replaces.First, m.Replaces.MessageID, m.ID)}
}

// findInPool looks for a message's expected content in what was read back, and in the pool's files that it links to.
func (c *comparer) findInPool(ctx context.Context, of wordcheck.Message, stored *history.Message) error {
	if !c.ledger.Expects(of) {
		return nil
	}
	inPool := wordcheck.Converted{Text: stored.Title + "\n" + stored.Text}
	var leftOut wordcheck.Converted
	for _, l := range stored.Links {
		id, ok := chat.ParseFileURI(l.URI)
		if l.Kind != event.LinkFile || !ok {
			continue
		}
		sum, err := c.storedSum(ctx, event.RoomID(of.Room), id)
		if err != nil {
			return err
		}
		inPool.Names, inPool.Sums = append(inPool.Names, l.Name), append(inPool.Sums, sum)
		if c.content.leftOut[id] {
			leftOut.Sums = append(leftOut.Sums, c.content.sums[id])
		}
	}
	c.ledger.Find(of, &inPool, "")
	if leftOut.Sums != nil {
		c.ledger.Find(of, &leftOut, whyFileLeftOut)
	}
	return nil
}

// storedSum returns the SHA-256 of a file that the pool has in a room, or "".
func (c *comparer) storedSum(ctx context.Context, room event.RoomID, id event.FileID) (string, error) {
	if c.t.Files == nil {
		return "", nil
	}
	if exists, _, err := c.t.Files.Known(ctx, id); err != nil || !exists { // it waits for the index
		return "", err
	}
	f, _, err := c.t.Files.Get(id)
	if err != nil || f.Room != room {
		return "", err
	}
	return hex.EncodeToString(f.SHA256), nil
}

// findInFile looks for the expected content of a message that the pool does not have as the file has it. That tells
// what the converter has lost from what the pool lacks for a known reason. Without a reason, it counts as present.
func (c *comparer) findInFile(room event.RoomID, m *chat.ImportedMessage, reason string) {
	of := firstVersion(room, m)
	if !c.ledger.Expects(of) {
		return
	}
	version := wordcheck.Converted{Text: m.Title + "\n" + m.Text}
	for _, l := range m.Links {
		if id, ok := chat.ParseFileURI(l.URI); ok && l.Kind == event.LinkFile {
			version.Names, version.Sums = append(version.Names, l.Name), append(version.Sums, c.content.sums[id])
		}
	}
	c.ledger.Find(of, &version, reason)
}
