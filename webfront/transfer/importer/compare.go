package importer

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"strconv"
	"time"

	"parley/internal/export/exportformat"
	"parley/internal/export/wordcheck"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/transfer/exporter"
)

// identity is the time of a message, its id in the file, and its author.
type identity struct {
	at event.Time
	id uint64
	by event.Principal
}

func (x identity) compare(y identity) int {
	return cmp.Or(cmp.Compare(x.at, y.at), cmp.Compare(x.id, y.id))
}

// tally makes a Tally.
type tally struct {
	messages    int
	first, last identity
	sum         hash.Hash
}

// add counts a message, and appends to buf what is to be hashed of it.
func (t *tally) add(buf []byte, m identity, title, text string) []byte {
	if t.messages == 0 || m.compare(t.first) < 0 {
		t.first = m
	}
	if t.messages == 0 || m.compare(t.last) > 0 {
		t.last = m
	}
	t.messages++
	b := append(strconv.AppendUint(buf, m.id, 10), ' ')
	b = append(strconv.AppendInt(b, int64(m.at), 10), ' ')
	b = append(append(b, m.by...), ' ')
	b = append(strconv.AppendInt(b, int64(len(title)), 10), ' ')
	b = append(strconv.AppendInt(b, int64(len(text)), 10), '\n')
	return append(append(append(b, title...), text...), '\n')
}

func (t *tally) result() exportformat.Tally {
	out := exportformat.Tally{Messages: t.messages, SHA256: hex.EncodeToString(t.sum.Sum(nil))}
	if t.messages > 0 {
		out.First = exportformat.Posted{MessageID: t.first.id, PostedAt: t.first.at.String(), Author: t.first.by}
		out.Last = exportformat.Posted{MessageID: t.last.id, PostedAt: t.last.at.String(), Author: t.last.by}
	}
	return out
}

// sides is a Comparison that is being made.
type sides struct {
	exportformat.Comparison
	source, pool tally
	matched      idSet // the pool's messages that the file has
}

// hash adds bytes to the hashes of both sides. The sides share one hash for as long as they are equal.
func (s *sides) hash(source, pool []byte) error {
	if s.pool.sum == s.source.sum && !bytes.Equal(source, pool) {
		own, err := cloneSHA256(s.source.sum)
		if err != nil {
			return err
		}
		s.pool.sum = own
	}
	s.source.sum.Write(source)
	if s.pool.sum != s.source.sum {
		s.pool.sum.Write(pool)
	}
	return nil
}

// cloneSHA256 does without hash.Cloner, which a program lacks if it is built with GOFIPS140=v1.0.0.
func cloneSHA256(sum hash.Hash) (hash.Hash, error) {
	state, err := sum.(encoding.BinaryMarshaler).MarshalBinary()
	if err != nil {
		return nil, err
	}
	clone := sha256.New()
	return clone, clone.(encoding.BinaryUnmarshaler).UnmarshalBinary(state)
}

// comparer is the last reading of the file.
type comparer struct {
	*pass             // the one before it, for its ids and notes
	named *chat.State // has all rooms of the file, also after a check
	rooms map[event.RoomID]*sides
	order []*sides

	ledger *wordcheck.Ledger
	period period

	ofSource, ofPool []byte // what the tallies have yet to hash of a batch
}

// compare reads the file's messages back from the pool, and adds what it finds to the result of the pass.
func (p *pass) compare(ctx context.Context, file io.ReadSeeker, named *chat.State) error {
	a, err := exportformat.ReadAgain(file)
	if err != nil {
		return err
	}
	exportformat.SkipFiles(a)
	c := &comparer{pass: p, named: named, rooms: map[event.RoomID]*sides{}}
	c.ledger = wordcheck.NewLedger(c.noteGap)
	if err := c.read(ctx, a); err != nil {
		return err
	}
	c.ledger.Close()
	if err := c.noteLeftovers(ctx, &a.Header); err != nil {
		return err
	}
	for _, r := range c.order {
		r.Source, r.Pool, r.Notes = r.source.result(), r.pool.result(), p.notes.rooms[r.Room]
		r.Found, r.Equal = r.Source.Messages+p.sources.leftOut[r.Room], r.Source == r.Pool
		if r.Contents != nil {
			r.Equal = r.Equal && r.Contents.Missing() == 0
			p.res.Contents = cmp.Or(p.res.Contents, new(wordcheck.Contents))
			p.res.Contents.Add(r.Contents)
		}
		p.res.Rooms = append(p.res.Rooms, r.Comparison)
	}
	return nil
}

// read compares the messages of the file round by round.
func (c *comparer) read(ctx context.Context, a *exportformat.Reader) error {
	var last wordcheck.Message // of the last row of the kind expected
	next, stop := exportformat.ReadAhead(a)
	defer stop()
	for {
		row, err := next()
		if errors.Is(err, io.EOF) {
			return c.endRound(ctx)
		}
		switch v := row.Value.(type) {
		case *exportformat.Room:
			c.room(exportformat.Mapped(c.ids.Rooms, v.ID))
		case *exportformat.Source:
			if room := exportformat.Mapped(c.ids.Rooms, v.Room); v.Expected != nil && c.rooms[room] != nil {
				c.rooms[room].Contents = c.ledger.Room(string(room))
			}
		case *exportformat.Expected:
			room := exportformat.Mapped(c.ids.Rooms, v.Room)
			of := wordcheck.Message{Room: string(room), ID: v.MessageID}
			if of != last && c.ledger.Unsettled() >= chat.MaxImportMessages { // they may have no messages
				err = c.endRound(ctx)
			}
			last, c.room(room).Contents = of, c.ledger.Room(of.Room)
			c.ledger.Expect(of, v.Parts, v.Edited)
		case *exportformat.Message:
			var m chat.ImportedMessage
			m, err = importedMessage(v)
			c.round.add(exportformat.Mapped(c.ids.Rooms, v.Room), row.Line, m)
			if err == nil && c.round.full() {
				err = c.endRound(ctx)
			}
		}
		if err != nil {
			return err
		}
		c.progress("compare", min(int(row.Line)-1, c.res.Rows))
	}
}

func (c *comparer) endRound(ctx context.Context) error {
	for _, b := range c.round.batches {
		if err := c.batch(ctx, b); err != nil {
			return err
		}
	}
	c.round = round{}
	c.ledger.Settle()
	return ctx.Err()
}

func (c *comparer) room(id event.RoomID) *sides {
	if c.rooms[id] == nil {
		r, _ := c.named.Room(id)
		name := cmp.Or(c.walled.rooms[id].name, r.Info.Name, c.removed.rooms[id])
		shared := sha256.New()
		c.rooms[id] = &sides{Comparison: exportformat.Comparison{Room: id, Name: name},
			source: tally{sum: shared}, pool: tally{sum: shared}, matched: idSet{}}
		c.order = append(c.order, c.rooms[id])
	}
	return c.rooms[id]
}

func (c *comparer) batch(ctx context.Context, b *batch) error {
	s, r := c.t.State(), c.room(b.room)
	t, err := c.t.Timeline(ctx)
	if err != nil {
		return err
	}
	stored, err := c.readBack(ctx, t, b)
	if err != nil {
		return fmt.Errorf("read the messages of room %q back: %w", r.Name, err)
	}
	superseded, err := t.Superseded(s, b.room, b.list)
	if err != nil {
		return err
	}
	c.ofSource, c.ofPool = c.ofSource[:0], c.ofPool[:0]
	var unlike []chat.ImportedMessage
	days, hidesNew := c.named.Retention(b.room), c.hidesNewMessages(c.named, b.room)
	due := c.t.Now() - event.Time(days)*event.Time(24*time.Hour)
	for i := range b.list {
		m := &b.list[i]
		who := identity{m.PostedAt, m.ID, m.Author}
		copies := stored[history.Place{At: m.PostedAt, ID: m.ID}]
		if !m.Replaces.Any() && !c.edited[m.PostedAt] { // the record of an edit brings versions from other periods
			c.period.include(m.PostedAt)
		}
		row := fileVersion{b.room, m.ID, m.PostedAt}
		if c.versions.leftOut[row] {
			c.ofSource = r.source.add(c.ofSource, who, m.Title, m.Text)
			c.noteMessage(r, m, whyOlderOfErased, true)
			c.findInFile(b.room, m, whyMessageLacks)
			continue
		}
		if c.versions.reviving[row] {
			c.noteMessage(r, m, whyEditOfErased, false)
		}
		imported := *m
		if c.versions.apply(b.room, &imported) && !c.walled.hasMessage(b.room, b.lines[i]) {
			for _, h := range copies {
				r.matched.add(h.ID)
			}
			c.noteMessage(r, m, whyOlderVersion, false)
			c.findInFile(b.room, m, whyOlderVersion)
			unlike = append(unlike, imported)
			continue
		}
		if superseded[i] && len(copies) == 0 {
			m.Hidden = true
			c.noteMessage(r, m, "its correction or withdrawal was imported first, so only auditors see it", false)
		}
		if !m.Hidden && len(copies) == 0 && hidesNew {
			m.Hidden = true
			c.noteMessage(r, m, whyMayBeRemoved, false)
		}
		if !m.Hidden || len(copies) > 0 {
			c.ofSource = r.source.add(c.ofSource, who, m.Title, m.Text)
		}
		for _, h := range copies {
			r.matched.add(h.ID)
			if m.Hidden && !h.ByAdmin && !h.Erased {
				c.nameInPool(r, h, whyHiddenInSource)
			}
			if h.Text != m.Text {
				c.noteStillReadable(r, h, whyChangedInSource)
			}
			by := m.Author
			if !c.sameAuthor(m, h.By) {
				if by = h.By; by == m.Author { // the hashes must differ
					o, _ := s.People().At(by, h.At)
					by = by.Park(o.ID)
				}
				c.noteMessage(r, m, whyOtherAuthor, true)
			}
			c.ofPool = r.pool.add(c.ofPool, identity{h.At, h.IDInFile(), by}, h.Title, h.Text)
			if err := c.findInPool(ctx, firstVersion(b.room, m), h); err != nil {
				return fmt.Errorf("read the files of room %q back: %w", r.Name, err)
			}
		}
		if len(copies) > 1 {
			r.Doubled++
		}
		if c.removed.hasRoom(b.room) {
			c.noteMessage(r, m, whyRoomRemoved, true)
			c.findInFile(b.room, m, whyMessageLacks)
			continue
		}
		if len(copies) == 0 && c.walled.hasMessage(b.room, b.lines[i]) {
			c.noteWalledMessage(r, m)
			c.findInFile(b.room, m, whyMessageLacks)
			continue
		}
		if len(copies) == 0 || copies[0].Title != m.Title || copies[0].Text != m.Text {
			unlike = append(unlike, *m)
		}
		if days > 0 && m.PostedAt < due && (len(copies) > 0 || c.dry) {
			c.noteMessage(r, m, "it is older than its category keeps messages, so retention will erase it unless it is held", false)
		}
	}
	if err := r.hash(c.ofSource, c.ofPool); err != nil || len(unlike) == 0 {
		return cmp.Or(err, ctx.Err())
	}
	fates, err := t.Sift(s, &chat.ImportMessages{Room: b.room, Messages: unlike})
	for i, fate := range fates {
		if c.dry && fate == history.Added { // the import would bring it
			c.findInFile(b.room, &unlike[i], "")
		} else {
			c.findInFile(b.room, &unlike[i], whyMessageLacks)
		}
		switch fate {
		case history.Added:
			r.Missing++
		case history.Present: // with another title
			fate = history.Differs
			fallthrough
		default:
			if fate == history.Removed && unlike[i].Hidden { // the history has only its place
				c.noteMessage(r, &unlike[i], "it is hidden from users, so it was not compared", false)
				continue
			}
			why := fate.String()
			if fate == history.Removed {
				if why, err = c.whyGone(ctx, r, &unlike[i]); err != nil {
					return err
				}
			}
			c.noteMessage(r, &unlike[i], why, true)
		}
	}
	return cmp.Or(err, ctx.Err())
}

const whyOtherAuthor = "present with another author"

func (c *comparer) noteMessage(r *sides, m *chat.ImportedMessage, why string, leftOut bool) {
	c.notes.add(exportformat.Note{Room: r.Room, What: exportformat.RowMessage, Reason: why, Count: 1, LeftOut: leftOut, Examples: []string{strconv.FormatUint(m.ID, 10) + " in " + r.Name}})
}

// readBack returns the pool's messages that have the time and the id in the file of one of a batch. It reads them as an export would.
func (c *comparer) readBack(ctx context.Context, t history.Timeline, b *batch) (map[history.Place][]*history.Message, error) {
	places, err := t.Matching(&chat.ImportMessages{Room: b.room, Messages: b.list})
	if err != nil {
		return nil, err
	}
	ranges, err := t.Ranges(b.room, places, exporter.PageMessages)
	stored := make(map[history.Place][]*history.Message, len(places))
	for i := 0; i < len(ranges) && err == nil; i++ {
		var page []history.Message
		page, err = c.t.History(ctx, b.room, ranges[i].First, ranges[i].Last)
		for j := range page {
			at := history.Place{At: page[j].At, ID: page[j].IDInFile()}
			stored[at] = append(stored[at], &page[j])
		}
	}
	return stored, err
}

// incomplete returns an error if the pool lacks messages or their content for no known reason, or has some twice.
func incomplete(rooms []exportformat.Comparison) error {
	for _, r := range rooms {
		if r.Missing > 0 || r.Doubled > 0 {
			return chat.Refuse(chat.CodeConflict, "the pool differs from the file after the import: room %q lacks %d messages and has %d more than once; "+
				"the report has all rooms, and a repeated import adds what is missing", r.Name, r.Missing, r.Doubled)
		}
	}
	return lacksContent(rooms, "the file is imported, but the pool differs from the source")
}

// lacksContent returns an error that begins with outcome if words, code or files are missing for no known reason.
func lacksContent(rooms []exportformat.Comparison, outcome string) error {
	for _, r := range rooms {
		if c := r.Contents; c != nil && c.Missing() > 0 {
			return chat.Refuse(chat.CodeConflict, "%s: room %q lacks %d words, %d pieces of code and %d files; "+
				"the report names them, so keep the source",
				outcome, r.Name, c.Words.Missing, c.Code.Missing, c.Files.Missing)
		}
	}
	return nil
}

// whyGone says what an administrator has done to a message that has left the history, which keeps no difference.
func (c *comparer) whyGone(ctx context.Context, r *sides, m *chat.ImportedMessage) (string, error) {
	hidden, err := c.isHidden(ctx, r.Room, history.Place{At: m.PostedAt, ID: m.ID})
	if err != nil {
		return "", err
	}
	if hidden {
		return "hidden by an administrator", nil
	}
	return history.Removed.String(), nil
}
