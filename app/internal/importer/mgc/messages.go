package mgc

import (
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"parley/app/internal/importer/convert"
	"parley/app/internal/importer/lync"
	"parley/internal/export/exportformat"
)

// total is what the database says of the messages of a room, or what was read of them.
type total struct{ messages, timeSum int64 }

// history is the state of reading tblChat.
type history struct {
	w     *convert.Writer
	tree  *tree
	share *share

	read     map[int64]total // by channelId
	rounding rounding
	letters  letters
	stories  int
	newest   time.Time
	newestIs string
}

func readMessages(d *dump, t *tree, s *share) error {
	h := &history{w: d.w, tree: t, share: s, read: map[int64]total{}}
	said := map[int64]total{}
	err := d.each(roomTotals, func(r *row) error {
		said[r.number("channelId")] = total{r.number("messages"), r.number("timeSum")}
		return nil
	})
	if err != nil {
		return err
	}
	if err := d.each(tblChat, h.message); err != nil {
		return err
	}
	if d.has(roomTotals) {
		err = h.compare(said)
	} else {
		d.w.Note("there is no %s.csv, so the messages are not compared with the database's own count", roomTotals.name)
		err = h.rounding.check()
	}
	h.letters.check(d.w)
	if h.stories > 0 {
		d.w.Note("%d messages were read as stories, with their first line as the title; compare one with the old client", h.stories)
	}
	if h.newestIs != "" {
		d.w.Note("the newest message is %s, posted at %s; compare its hour with the old client, because no data can prove the time zone", h.newestIs, h.newest.Format("2006-01-02 15:04:05 UTC"))
	}
	return err
}

func (h *history) compare(said map[int64]total) error {
	rooms := maps.Clone(said)
	maps.Copy(rooms, h.read)
	for _, id := range slices.Sorted(maps.Keys(rooms)) {
		room := fmt.Sprint("channelId ", id)
		if n := h.tree.byID[id]; n != nil {
			room = fmt.Sprintf("room %q", n.name)
		}
		switch want, got := said[id], h.read[id]; {
		case want.messages != got.messages:
			return fmt.Errorf("%s.csv has %d messages of %s, but the database counted %d: the file is cut off or "+
				"edited, or messages were stored or removed during the dump; dump again",
				tblChat.name, got.messages, room, want.messages)
		case want.timeSum != got.timeSum:
			return fmt.Errorf("%s.csv: a chatDate of %s is not as the database has it: %s", tblChat.name, room, rounded)
		}
	}
	return nil
}

// content returns the text of a message. The script writes one that a table cannot carry as content64, and so the word NULL.
func (r *row) content() string {
	if exact := r.value("content64"); exact != "" {
		b, err := base64.StdEncoding.DecodeString(exact)
		if err != nil {
			r.fail("content64", "not Base64")
		}
		return string(b)
	}
	if text := r.text("content"); text != null || !r.has("content64") {
		return text
	}
	return ""
}

func (h *history) message(r *row) error {
	channel, id, user, text := r.number("channelId"), r.number("chatId"), r.number("userId"), r.content()
	at, ticks := r.time("chatDate")
	m := exportformat.Message{MessageID: uint64(id), PostedAt: convert.Time(at), Alert: r.bit("isAlert")}
	if r.value("rtf") != "" {
		m.RTF = r.text("rtf")
	}
	if r.err != nil {
		return r.err
	}
	h.read[channel] = total{h.read[channel].messages + 1, h.read[channel].timeSum + ticks%tickDigits}
	h.rounding.add(ticks)
	h.letters.add(r.text("content"), r.guarded)
	n := h.tree.byID[channel]
	if n == nil || n.isCategory {
		h.w.Found(exportformat.RowMessage, 1)
		h.w.LeftOut(exportformat.RowMessage, "its room is not in tblNode", fmt.Sprintf("chatId %d of channelId %d", id, channel))
		return nil
	}
	m.Room = n.room.ID
	h.w.Expect(m.Room, 1)
	place := func() string { return "message " + strconv.FormatInt(id, 10) + " of room " + strconv.Quote(n.name) }
	switch {
	case !n.parent.keepsHistory():
		h.w.Skip(m.Room, "its category turns the history off", place())
		return nil
	case id <= 0:
		h.w.Skip(m.Room, "its chatId is not positive", place())
		return nil
	}
	var known bool
	if m.Author, known = h.tree.dir.author(user); !known {
		h.w.Changed(exportformat.RowMessage, lync.NoAddress, place())
	}
	files, doubts := lync.SetText(&m, text)
	for _, doubt := range doubts {
		h.w.Changed(exportformat.RowMessage, doubt, place())
	}
	for _, l := range files {
		if err := h.share.attach(&m, l, place()); err != nil {
			return err
		}
	}
	if m.Title != "" {
		h.stories++
	}
	if at.After(h.newest) {
		h.newest, h.newestIs = at, place()
	}
	return h.w.Message(m)
}
