package rsmf

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"sort"
	"strconv"

	"parley/compliance"
	"parley/compliance/render"
	"parley/log/event"
)

// record is an act with what a day needs to know about it.
type record struct {
	*render.Act
	event *event.Envelope
	time  event.Time
	by    *participant
	files []compliance.Attachment // nil if the export has no attachments

	hidden   bool                             // it is among Adapter.Hidden
	parent   uint64                           // the message that it answers
	reactors map[event.Principal]*participant // of an imported message
	readers  []*participant                   // custodians who have read it without being recipients
}

// day collects one day of a conversation.
type day struct {
	room    string // its name at the first act
	direct  bool
	people  people
	entries []*entry
	byID    map[uint64]*entry // by the id of each version
	parents map[uint64]*entry // messages of other days to which this day replies

	audiences    audiences
	lastAudience int // of its own acts
}

// add adds an act of this day.
func (d *day) add(r *record, there presence) {
	d.lastAudience = there.audience
	if isAddressed(r.Act) && d.people.addressed == 0 { // the export has no earlier audience of this day
		for _, e := range d.entries {
			e.presence.audience = there.audience
		}
	}
	d.people.enter(r.by)
	for _, who := range r.readers {
		d.people.enter(who)
	}
	if d.amend(r) {
		last := d.entries[len(d.entries)-1]
		last.followedBy = append(last.followedBy, there)
		return
	}
	e := newEntry(r, there)
	d.entries = append(d.entries, e)
	if e.ID == "" {
		return
	}
	e.thread = r.parent
	if parent := d.byID[r.parent]; parent != nil { // a reply to a reply is in the same thread
		e.thread = cmp.Or(parent.thread, parent.number())
	}
	if e.thread == r.MessageID { // imported messages answer each other
		e.thread = 0
	}
	if d.byID == nil {
		d.byID = map[uint64]*entry{}
	}
	d.byID[r.MessageID] = e
	if r.Replaces.Any() {
		d.byID[r.Replaces.Original()], d.byID[r.Replaces.MessageID] = e, e
	}
}

// amend applies an act of any day to the messages of this day. It reports whether they now show all of the act.
func (d *day) amend(r *record) bool {
	switch v := r.event.Event.(type) {
	case *event.Reacted:
		target := d.byID[v.MessageID]
		if target != nil {
			target.noteAct("Reaction", r, r.Text)
			target.react(v.Emoji, r.by, v.Undone)
		}
		return target != nil
	case *event.MessagesHidden:
		for _, hidden := range v.Messages {
			if target := d.byID[hidden.MessageID]; target != nil && !target.withdrawn {
				target.withdrawn, target.Deleted = true, true
				target.noteAct("Deleted", r, "hid the message")
			}
		}
		return false
	}
	target := cmp.Or(d.byID[r.Replaces.MessageID], d.byID[r.Replaces.Original()])
	if target == nil {
		return false
	}
	d.byID[r.MessageID] = target
	if r.Replaces.Withdrawn {
		target.withdrawn, target.Deleted = true, true
		target.noteAct("Deleted", r, r.Replacing())
		return true
	}
	target.Edits = append(target.Edits, edit{r.by.ID, stamp(r.time), target.Body, bodyOf(r), r.time})
	target.people = append(target.people, r.by)
	target.noteAct("Edit", r, fmt.Sprintf("message %d %s", r.MessageID, r.Replacing()))
	target.setVersion(r)
	return true
}

// addContext keeps a message of another day, because this day replies to it.
func (d *day) addContext(r *record, there presence) {
	if d.parents == nil {
		d.parents = map[uint64]*entry{}
	}
	if e := newEntry(r, there); e.ID != "" {
		d.parents[r.MessageID] = e
	}
}

func newEntry(r *record, there presence) *entry {
	e := &entry{Type: "history", Participant: r.by.ID, Timestamp: stamp(r.time), time: r.time,
		people: []*participant{r.by}, presence: there}
	e.note("Event", fmt.Sprint(r.Offset))
	if r.What != render.Chat || r.Replaces.Withdrawn {
		e.Body = historyOf(r)
		e.noteReaders(r)
		return e
	}
	e.ID, e.Type = strconv.FormatUint(r.MessageID, 10), "message"
	if r.Replaces.Any() {
		e.note("Edit", r.Replacing())
	}
	e.setVersion(r)
	return e
}

// historyOf returns the text of an act that is no message.
func historyOf(r *record) string {
	subject := map[render.What]string{render.Topic: "topic", render.Description: "description"}[r.What]
	switch {
	case r.Replaces.Withdrawn:
		return r.Replacing()
	case r.What == render.Name:
		return "name of the room: " + r.Text
	case subject == "":
		return r.Text
	case r.Erased:
		return subject + " (erased)"
	}
	return subject + ": " + r.Text
}

func bodyOf(r *record) string {
	if r.Title != "" {
		return r.Title + "\n\n" + r.Text
	}
	return r.Text
}

// number returns the id of a message.
func (e *entry) number() uint64 {
	id, _ := strconv.ParseUint(e.ID, 10, 64)
	return id
}

// note adds a custom property, unless an earlier version has added the same.
func (e *entry) note(name, value string) {
	if p := (property{name, value}); value != "" && !slices.Contains(e.Custom, p) {
		e.Custom = append(e.Custom, p)
	}
}

// noteReaders says why the export has something that was not addressed to its custodians.
func (e *entry) noteReaders(r *record) {
	name := "Read by"
	if message, _ := event.MessageOf(r.event); message.ReplyTo != 0 { // a reply notifies those who wrote in its thread
		name = "Read by or notified to"
	}
	for _, who := range r.readers {
		e.note(name, who.ID)
	}
}

// noteAct says when and by whom a message was amended.
func (e *entry) noteAct(name string, r *record, text string) {
	e.Custom = append(e.Custom, property{name, fmt.Sprintf("%s %s: %s", stamp(r.time), r.by.ID, text)})
}

// setVersion makes a message or its correction the present version. The attachments of earlier versions stay.
func (e *entry) setVersion(r *record) {
	e.Body, e.Deleted = bodyOf(r), r.Erased || e.withdrawn || r.hidden
	if r.hidden {
		e.note("Deleted", "the message was hidden from users")
	}
	if r.Alert {
		e.Importance = "high"
	}
	if r.Erased {
		e.note("Deleted", fmt.Sprintf("the text of message %d was removed or has expired", r.MessageID))
	}
	if r.Imported() {
		e.note("Imported", fmt.Sprintf("from %s by %s at %s", r.Source, r.Importer.Address(), stamp(r.At)))
	}
	for _, n := range r.Notes {
		e.note(string(n.Kind), n.Text)
	}
	e.noteReaders(r)
	for i, f := range r.files {
		e.attach(fmt.Sprintf("%d-%d", r.MessageID, i+1), f)
	}
	if imported, ok := r.event.Event.(*event.MessageImported); ok {
		for _, brought := range imported.Reactions {
			for _, by := range brought.By {
				e.react(brought.Emoji, r.reactors[by], false)
			}
		}
	}
}

// plainExtension matches the extensions that are safe in the name of an attachment.
var plainExtension = regexp.MustCompile(`^[a-z0-9]{1,16}$`)

// attach adds a linked file. Its name in the zip file has nothing that its sender chose, but a plain extension.
func (e *entry) attach(id string, f compliance.Attachment) {
	if f.State != compliance.Attached {
		e.note("Not attached", fmt.Sprintf("%s (%s)", f.Link.Name, f.State))
		return
	}
	if plainExtension.MatchString(f.Upload.Extension) {
		id += "." + f.Upload.Extension
	}
	isSame := func(a attachment) bool {
		return a.file.Link.Name == f.Link.Name && bytes.Equal(a.file.Upload.SHA256, f.Upload.SHA256)
	}
	if !slices.ContainsFunc(e.Attachments, isSame) {
		e.Attachments = append(e.Attachments, attachment{id, cmp.Or(f.Link.Name, id), f.Upload.Size, f})
	}
}

// react adds a reaction, or takes it back.
func (e *entry) react(emoji string, by *participant, undone bool) {
	i := slices.IndexFunc(e.Reactions, func(r reaction) bool { return r.Value == emoji })
	if emoji == "" || undone && i < 0 { // the emoji is erased, or the export lacks the reaction
		return
	}
	if i < 0 {
		i, e.Reactions = len(e.Reactions), append(e.Reactions, reaction{Value: emoji})
	}
	r, id := &e.Reactions[i], by.ID
	r.Participants = slices.DeleteFunc(r.Participants, func(other string) bool { return other == id })
	if !undone {
		r.Participants, e.people = append(r.Participants, id), append(e.people, by)
	}
	if r.Count = len(r.Participants); r.Count == 0 {
		e.Reactions = slices.Delete(e.Reactions, i, i+1)
	}
}

// size returns at most how many bytes an entry takes in the manifest, the text and the attachments of a file.
func (e *entry) size() int64 {
	text, files := 1000+len(e.Body)+200*len(e.people), uint64(0)
	for _, change := range e.Edits {
		text += len(change.Previous) + len(change.New)
	}
	for _, p := range e.Custom {
		text += 50 + len(p.Value)
	}
	for _, a := range e.Attachments {
		files += 1000 + a.Size
	}
	return 4*int64(text) + int64(files)
}

func byTime(a, b *entry) int { return cmp.Compare(a.time, b.time) }

// split returns the entries of each file, by time.
func (d *day) split(key dayKey, maxEvents int, maxBytes int64) (parts [][]*entry) {
	slices.SortStableFunc(d.entries, byTime)
	for rest := d.entries; len(rest) > 0; {
		n := d.countFitting(rest, maxEvents, maxBytes)
		exceeds := func(last int) bool { return len(d.manifest(key, rest[:last+1]).Events) > maxEvents }
		if exceeds(n - 1) { // joins and leaves depend on the whole file
			n = max(1, sort.Search(n, exceeds))
		}
		parts, rest = append(parts, rest[:n]), rest[n:]
	}
	return parts
}

// countFitting returns how many entries fit into a file with a copy of each parent, and at least 1.
func (d *day) countFitting(entries []*entry, maxEvents int, maxBytes int64) int {
	events, size, has := 0, int64(0), map[uint64]bool{0: true}
	for i, e := range entries {
		events, size = events+1, size+e.size()
		if !has[e.thread] {
			events, size = events+1, size+d.contextFor(e).size()
		}
		if events > maxEvents || size > maxBytes {
			return max(i, 1)
		}
		has[e.thread], has[e.number()] = true, true
	}
	return len(entries)
}

// contextFor returns what stands for the parent of a reply in a file that lacks it. The format requires a parent.
func (d *day) contextFor(reply *entry) *entry {
	e := &entry{ID: strconv.FormatUint(reply.thread, 10), context: true}
	parent := cmp.Or(d.byID[reply.thread], d.parents[reply.thread])
	if parent == nil {
		e.Type, e.time, e.Timestamp = "history", reply.time, reply.Timestamp
		e.Participant, e.presence = reply.Participant, reply.presence // every event needs a participant
		e.Body = fmt.Sprintf("replies to message %s, which is not in this export", e.ID)
		e.note("Context", "stands for the parent of a reply")
		return e
	}
	e.Type, e.time, e.Timestamp, e.presence = parent.Type, parent.time, parent.Timestamp, parent.presence
	e.Participant, e.people, e.Body, e.Deleted = parent.Participant, parent.people[:1], parent.Body, parent.Deleted
	e.note("Context", "copy of the parent of a reply; another file has its edits, reactions and attachments")
	return e
}

// manifest returns the manifest of a file with some of the entries.
func (d *day) manifest(key dayKey, entries []*entry) *manifest {
	m := &manifest{Version: version, Collection: string(key.room)}
	has := map[uint64]bool{0: true}
	for _, e := range entries {
		has[e.number()] = true
	}
	for _, e := range entries {
		if !has[e.thread] {
			has[e.thread], m.Events = true, append(m.Events, d.contextFor(e))
		}
		m.Events = append(m.Events, e)
	}
	slices.SortStableFunc(m.Events, byTime)

	d.people.settle()
	all := people{byID: maps.Clone(d.people.byID)}
	for _, e := range m.Events {
		if e.thread != 0 {
			e.Parent = strconv.FormatUint(e.thread, 10)
		}
		for _, who := range e.people {
			all.enter(who)
		}
	}
	talk := conversation{ID: string(key.room), Display: d.room, Platform: "parley", Type: typeChannel,
		Participants: slices.Sorted(maps.Keys(all.byID))}
	if d.direct {
		talk.Type = "direct"
	}
	for _, id := range talk.Participants {
		m.Participants = append(m.Participants, d.people.described(*all.byID[id]))
	}
	d.addJoins(m, &talk, all.byID)
	for _, e := range m.Events {
		e.Conversation = talk.ID
	}
	for _, id := range talk.Participants {
		if all.byID[id].custodian && talk.Custodian == "" {
			talk.Custodian = id
		}
	}
	m.Conversations = []conversation{talk}
	return m
}
