package page

// This file shows which messages a case of Format5 only lists or withholds.

import (
	"cmp"

	"parley/compliance/proof/contents"
	"parley/internal/export/culling"
	"parley/log/event"
)

// Culled says how a case has chosen among its messages.
type Culled struct {
	*culling.Plan                    // nil: it produces all
	ListedMessages, WithheldMessages int
}

// omission is a withheld message, or listed messages between which the case produces none.
type omission struct {
	span
	offset event.Offset // of the first message
	listed int          // 0: a withheld message, which has the remaining fields

	id     uint64
	by     event.Principal
	reason string
}

// omissions are those of a room.
type omissions struct {
	undrawn          []omission // ascending by offset
	isListing        bool       // the room's last message so far is listed
	listed, withheld int
	withheldIDs      map[uint64]bool
}

// refer names a message that the case does not produce.
func (o *omissions) refer(id uint64) html {
	if o.withheldIDs[id] {
		return markup("message %d, which is withheld", id)
	}
	return markup("message %d, which is not produced", id)
}

// LearnCulled is Learn for a message that the case withholds for a reason, or lists if the reason is empty.
func (b *Book) LearnCulled(e *event.Head, reason string) {
	m, _ := event.MessageOf(&e.Envelope)
	key := roomKey{e.Room, b.Restored.Count(e.Room, e.Offset)}
	if b.omitted == nil {
		b.omitted = map[roomKey]*omissions{}
	}
	o := b.omitted[key]
	if o == nil {
		o = &omissions{withheldIDs: map[uint64]bool{}}
		b.omitted[key] = o
	}
	if reason != "" {
		o.undrawn = append(o.undrawn,
			omission{span: span{m.At, m.At}, offset: e.Offset, id: m.ID, by: m.By, reason: reason})
		o.withheld, o.isListing = o.withheld+1, false
		o.withheldIDs[m.ID] = true
		return
	}
	if !o.isListing {
		o.undrawn = append(o.undrawn, omission{span: span{m.At, m.At}, offset: e.Offset})
	}
	run := &o.undrawn[len(o.undrawn)-1]
	run.span, run.listed = span{min(run.from, m.At), max(run.to, m.At)}, run.listed+1
	o.listed, o.isListing = o.listed+1, true
}

// endListing notes that the case produces the next message of a room.
func (b *Book) endListing(r *room) {
	if o := b.omitted[r.roomKey]; o != nil {
		o.isListing = false
	}
}

// addOmissions adds to the entries of a page the omissions up to its end.
func (b *Book) addOmissions(r *room) {
	o, last := b.omitted[r.roomKey], r.entries[len(r.entries)-1].offset
	for o != nil && len(o.undrawn) > 0 && (r.left == 0 || o.undrawn[0].offset < last) {
		next := &o.undrawn[0]
		r.entries = append(r.entries,
			entry{Entry: contents.Entry{Room: r.id, What: "chat", At: next.from}, offset: next.offset, omission: next})
		o.undrawn = o.undrawn[1:]
	}
}

// write draws an omission as an entry at a time.
func (o *omission) write(s *sheet, at html) {
	if o.listed == 0 {
		s.line(`<div class="entry">%s<div><p><b>%s</b> <span class="tag warn">Withheld</span> `+
			`<small>message %d · event %d</small></p><p class="gone">Reason for withholding: %s</p></div></div>`,
			at, own(o.by.Address()), o.id, o.offset, own(o.reason))
		return
	}
	until := ""
	if o.listed > 1 {
		until = ", until " + moment(o.to)
	}
	s.line(`<div class="entry">%s<div><p class="gone">Listed, not produced: %s%s</p></div></div>`,
		at, count(o.listed, "message", "messages"), until)
}

// figures returns the numbers for the top of the cover.
func (b *Book) figures(c Culled, roomsWithMessages int) []string {
	rooms := count(roomsWithMessages, "room with messages", "rooms with messages")
	files := count(len(b.shared), "file", "files")
	if c.Plan == nil {
		authors := count(len(b.people), "author", "authors")
		return []string{count(b.messages, "message", "messages"), rooms, authors, files}
	}
	figures := []string{count(b.messages, "message produced", "messages produced")}
	if c.Terms != "" {
		figures = append(figures, number(c.ListedMessages)+" only listed")
	}
	if c.WithheldMessages > 0 {
		figures = append(figures, number(c.WithheldMessages)+" withheld")
	}
	return append(figures, rooms, files)
}

// choice returns the last rows of the list of what was chosen.
func (c Culled) choice() (rows html) {
	if c.Plan == nil {
		return ""
	}
	link := func(name string) html { return markup(`<a href="proof/%s">%s</a>`, name, name) }
	if c.Terms != "" {
		rows += markup(`<dt>Terms</dt><dd><code>%s</code></dd>`, own(c.Terms))
		rows += markup(`<dt>Listed</dt><dd>%s, with author and time in %s</dd>`,
			count(c.ListedMessages, "message", "messages"), link(culling.FileListed))
	}
	if c.WithheldMessages > 0 {
		rows += markup(`<dt>Withheld</dt><dd>%s, with recipients and reasons in %s</dd>`,
			count(c.WithheldMessages, "message", "messages"), link(culling.FilePrivilegeLog))
	}
	if len(c.Unselected) > 0 {
		rows += markup(`<dt>Withheld originals and versions</dt><dd>%s, with reasons in %s</dd>`,
			count(len(c.Unselected), "message", "messages"), link(culling.FilePrivilegeLog))
	}
	return rows
}

// withOmissions adds the numbers of listed and withheld messages to the list of rooms.
func (b *Book) withOmissions(rooms list) list {
	if len(b.omitted) == 0 {
		return rooms
	}
	withoutOmissions := rooms.row
	rooms.head = `<th>Room</th><th>Time</th><th class="number">Produced</th>` +
		`<th class="number">Listed</th><th class="number">Withheld</th>`
	rooms.row = func(i int, up string) html {
		r := b.order[i]
		if r.id == "" {
			return withoutOmissions(i, up) + "<td></td><td></td>"
		}
		o := cmp.Or(b.omitted[r.roomKey], &omissions{})
		return withoutOmissions(i, up) +
			markup(`<td class="number">%s</td><td class="number">%s</td>`, number(o.listed), number(o.withheld))
	}
	rooms.none = "The case produces nothing that happened in a room."
	return rooms
}

func (b *Book) writeRoomsWithoutPages(s *sheet) {
	withoutPages := 0
	for key := range b.omitted {
		if b.rooms[key] == nil {
			withoutPages++
		}
	}
	if withoutPages > 0 {
		s.line(`<p class="dim">Rooms that have no page, because all their messages are listed or withheld: %s.</p>`,
			number(withoutPages))
	}
}
