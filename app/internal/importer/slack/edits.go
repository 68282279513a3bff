package slack

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"maps"
	"slices"

	"parley/app/internal/importer/convert"
	"parley/internal/export/exportformat"
	"parley/internal/text/mrkdwn"
)

// change has the fields by which an entry records an edit or a deletion, if the workspace keeps those. Then TS is when that happened, and
// Text the new text. The other fields have several names, depending on the kind and the age of the export.
type change struct {
	Subtype string
	TS      number
	Text    string

	OriginalTS number `json:"original_ts"`
	DeletedTS  number `json:"deleted_ts"`
	Previous   *message
	Original   *message
	Before     *message `json:"previous_message"`
	After      *message `json:"message"`
	EditorID   string   `json:"editor_id"`
	EditedBy   string   `json:"edited_by"`
	DeletedBy  string   `json:"deleted_by"`
}

func (x *change) isRecord() bool { return x.Subtype == "message_changed" || x.deletes() }

func (x *change) deletes() bool { return x.Subtype == "message_deleted" }

// before returns the message as it was.
func (x *change) before() *message { return cmp.Or(x.Previous, x.Original, x.Before, &message{}) }

// after returns the message as it is then.
func (x *change) after() *message { return cmp.Or(x.After, &message{change: change{Text: x.Text}}) }

// changesText reports whether a record deletes its message or changes the field text.
func (x *change) changesText() bool { return x.deletes() || x.after().Text != x.before().Text }

// changesOtherContent reports whether a record changes the blocks, the attachments or the files of its message. Slack
// also writes a record when it adds a preview. Only records with the field message are sure to have all fields.
func (m *message) changesOtherContent() bool {
	before, after := m.before().otherContent(), cmp.Or(m.After, m).otherContent()
	complete := m.After != nil && cmp.Or(m.Previous, m.Original, m.Before) != nil
	for i := range before {
		if before[i] != after[i] && (complete || before[i] != "") {
			return true
		}
	}
	return false
}

// otherContent returns the texts of a message's blocks and of its attachments without previews, and its files' ids.
func (m *message) otherContent() [3]string {
	cards := slices.DeleteFunc(slices.Clone(m.Attachments), isPreview)
	ids := ""
	for _, f := range m.files() {
		ids += file(f).text("id") + " "
	}
	text := func(content mrkdwn.Message) string { return mrkdwn.Convert(content, mrkdwn.Options{}).Text }
	return [...]string{text(mrkdwn.Message{Blocks: m.Blocks}), text(mrkdwn.Message{Attachments: cards}), ids}
}

// subject returns the time of the message that a record is about. It is 0 if the record names none, or changes nothing.
func (m *message) subject() stamp {
	if !m.changesText() && !m.changesOtherContent() {
		return 0
	}
	return cmp.Or(m.OriginalTS, m.before().TS, m.DeletedTS, m.after().TS).stamp()
}

// edits turns the records of a conversation into corrections and withdrawals. The first record of a message has its first text. Its own
// entry has the last one, and the files.
type edits struct {
	*conversion
	room    *room
	of      map[stamp]*history // by the time of the message
	records []*record          // those to come, in the order of the files
}

type record struct {
	version
	deletes  bool
	sameText bool    // it changes only blocks, attachments or files
	bare     bool    // it does not have the text that it replaces
	before   version // that it replaces
}

// history has the records of one message.
type history struct {
	first   version
	records []*record // in the order of time
	author  *person
	entry   bool                  // the message's own entry has stood in for the last record
	last    *exportformat.Message // the last record until then; the export may begin after the message

	firstRow *exportformat.Message // it waits for the message's own entry,
	has      annotations           // which has these

	entryIsFirst bool // the entry has given firstRow, because the only record is a deletion without the text
	lacksRecords bool // some of its records make no version
}

func (h *history) newest() *record { return h.records[len(h.records)-1] }

// version is one text of a message. The id of the first one is its time. Times of edits are whole seconds, which may be those of
// messages, so later versions have their ids in ranges above.
type version struct {
	id uint64
	at stamp
}

const (
	recordIDs = 1 << stampBits
	entryIDs  = 2 << stampBits
)

// findEdits puts the records of a conversation in order.
func (c *conversion) findEdits(r *room) (*edits, error) {
	e := &edits{conversion: c, room: r, of: map[stamp]*history{}}
	for _, day := range r.days {
		if !mayHaveRecords(day) {
			continue
		}
		err := each(c.ctx, day, func(x *message) error {
			if !x.isRecord() {
				return nil
			}
			first := x.subject()
			if first == 0 {
				return nil
			}
			h := cmp.Or(e.of[first], &history{first: version{uint64(first), first}})
			rec := &record{version: version{at: max(x.TS.stamp(), first)}, deletes: x.deletes()}
			rec.bare, rec.sameText = x.before().Text == "", !x.changesText()
			e.of[first], h.records, e.records = h, append(h.records, rec), append(e.records, rec)
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	e.number()
	return e, nil
}

// recordMarks are what the file of a day has if it has a record: a subtype, or letters that are written as escapes.
var recordMarks = []string{"message_changed", "message_deleted", `\u005`, `\u006`, `\u007`}

// mayHaveRecords saves reading most files as JSON twice. It leaves errors for that reading to report.
func mayHaveRecords(day *entry) bool {
	if day.size > maxEntry {
		return true
	}
	file, err := day.open()
	if err != nil {
		return true
	}
	defer file.Close()
	content := make([]byte, day.size)
	if _, err := io.ReadFull(file, content); err != nil || bytes.IndexByte(content, 0) >= 0 { // UTF-16 has zeros
		return true
	}
	return slices.ContainsFunc(recordMarks, func(mark string) bool { return bytes.Contains(content, []byte(mark)) })
}

// whyNoCorrection is the reason for a record that number leaves without an id.
const whyNoCorrection = "it is from an edit of only blocks, attachments or files, and the message also has " +
	"an edit of its text or a deletion"

// number gives each record an id, and the version that it replaces.
//
// Version 0.3 knew only the records that change the text, so these are numbered first, and keep its ids. The others
// become versions only if their message has none of these: a pool shows the version that it has imported last, so a
// second import would put them over a newer text, or bring a deleted message back.
func (e *edits) number() {
	byTime := func(a, b *record) int { return cmp.Compare(a.at, b.at) }
	var all, sameText []*record
	for _, first := range slices.Sorted(maps.Keys(e.of)) {
		h := e.of[first]
		slices.SortStableFunc(h.records, byTime)
		records := slices.DeleteFunc(slices.Clone(h.records), func(r *record) bool { return r.sameText })
		if len(records) == 0 {
			sameText = append(sameText, h.records...)
			continue
		}
		h.lacksRecords = len(records) < len(h.records)
		h.records = records
		if i := slices.IndexFunc(records, func(r *record) bool { return r.deletes }); i >= 0 { // no edit brings a deleted text back
			deletion := records[i]
			deletion.at = records[len(records)-1].at
			copy(records[i:], records[i+1:])
			records[len(records)-1] = deletion
		}
		all = append(all, records...)
	}
	taken := map[uint64]bool{}
	for _, records := range [][]*record{all, sameText} {
		slices.SortStableFunc(records, byTime)
		var id uint64
		for _, r := range records {
			id = max(id+1, recordIDs+uint64(r.at))
			for taken[id] {
				id++
			}
			r.id, taken[id] = id, true
		}
	}
	for _, h := range e.of {
		before := h.first
		for _, r := range h.records {
			r.before, before = before, r.version
		}
	}
}

// record adds the version that a record makes, and with the first record the first version.
func (e *edits) record(m *message, at stamp) error {
	subject := m.subject()
	h := e.of[subject]
	if subject == 0 {
		e.w.Skip(e.room.id, "it records an edit that has changed at most a preview, or names no message",
			e.room.place(at))
		return nil
	}
	if h == nil || len(e.records) == 0 {
		return errors.New("the file has changed during the conversion; convert a copy that nobody writes to")
	}
	r := e.records[0]
	e.records = e.records[1:]
	if r.id == 0 {
		e.w.Skip(e.room.id, whyNoCorrection, e.room.place(at))
		e.w.AllowMissingInEdits(e.room.id, h.first.id, whyNoCorrection)
		return nil
	}
	if h.author == nil {
		all := []*message{m.before(), m.after(), m}
		h.author = e.author(all[max(0, slices.IndexFunc(all, func(m *message) bool { return m.User+m.BotID != "" }))])
	}
	if by := cmp.Or(m.EditorID, m.EditedBy, m.DeletedBy); by != "" && by != h.author.ID {
		e.w.Changed("edit or deletion", "somebody else has made it, and it is imported as the author's",
			e.room.place(at)+" by "+by)
	}
	if r.before == h.first && !h.entryIsFirst {
		first, err := e.version(h, m.before(), h.first, version{})
		if h.firstRow = &first; err != nil {
			return err
		}
	}
	content := cmp.Or(m.After, m)
	if r.deletes {
		content = nil
	}
	if r == h.newest() && h.entry {
		return nil
	}
	v, err := e.version(h, content, r.version, r.before)
	if err != nil || r == h.newest() {
		h.last = &v
		return err
	}
	return e.w.Message(v)
}

// current takes the entry of a message that has records.
func (e *edits) current(h *history, m *message) error {
	last := h.newest()
	is, before := last.version, last.before
	switch {
	case last.deletes && last.bare && before == h.first && !h.entryIsFirst:
		h.author = e.author(m) // such a record may not name the author either
		if h.last != nil {
			h.last.Author = h.author.address
		}
		first, err := e.version(h, m, h.first, version{})
		h.firstRow, h.entryIsFirst = &first, true
		e.w.Expect(e.room.id, -1) // end counts the first version
		return err
	case last.deletes || h.entry:
		e.w.Skip(e.room.id, "the records of its edits or its deletion have it too", e.room.place(h.first.at))
		if last.deletes && h.lacksRecords { // the entry is no version, and may have what only such a record has
			e.w.AllowMissing(e.room.id, h.first.id, whyNoCorrection)
		}
		return nil
	case m.Edited != nil && m.Edited.TS.stamp()/1e6 > last.at/1e6: // after the end of the export's period
		is, before = version{entryIDs + h.first.id, m.Edited.TS.stamp()}, last.version
	default:
		h.entry, h.last = true, nil
	}
	h.author = cmp.Or(h.author, e.author(m))
	return e.add(e.version(h, m, is, before))
}

// version returns the row of a version. Without content it is a withdrawal.
func (e *edits) version(h *history, content *message, is, before version) (exportformat.Message, error) {
	v, err := e.row(e.room, cmp.Or(content, &message{}), h.author, is)
	if content != nil && v.Text == "" && len(v.Links) == 0 { // other versions refer to it
		v.Text = "[no text]"
	}
	if content != nil {
		threadOf(content).to(&v, h.first.at)
	}
	if before.id != 0 {
		v.Replaces = &exportformat.Replaced{MessageID: before.id, PostedAt: convert.Time(before.at.time()), Withdrawn: content == nil}
		if before != h.first {
			v.Replaces.First = h.first.id
		}
	}
	return v, err
}

// end adds the first versions, and the last ones for which no entry has stood in.
func (e *edits) end() error {
	for _, first := range slices.Sorted(maps.Keys(e.of)) {
		h := e.of[first]
		if h.firstRow != nil {
			h.has.to(h.firstRow, first)
			if err := e.w.Message(*h.firstRow); err != nil {
				return err
			}
		}
		if last := h.last; last != nil {
			e.w.Expect(e.room.id, 1) // the first version is one more than the records
			if err := e.w.Message(*last); err != nil {
				return err
			}
		}
	}
	return nil
}
