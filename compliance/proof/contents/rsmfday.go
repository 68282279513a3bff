package contents

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"parley/log/event"
)

// rsmfPerson is a participant of a day.
type rsmfPerson struct {
	id, account, name, email string
	custodian                bool

	received    int // events
	first, last event.Time
}

// simpleEmail matches the addresses that the files have as those for mail.
var simpleEmail = regexp.MustCompile(`^[\w%+'-]+(\.[\w%+'-]+)*@[A-Za-z0-9-]+(\.[A-Za-z0-9-]+)*$`)

// newRSMFPerson returns a participant. An empty id stands for the address.
func newRSMFPerson(p person, id string) rsmfPerson {
	address, original := p.by.Address(), p.by.Unparked().Address()
	out := rsmfPerson{id: cmp.Or(id, address), account: address, name: p.DisplayName}
	if out.name == "" || out.name == address {
		out.name = original
	}
	if email := cmp.Or(p.Email, original); simpleEmail.MatchString(email) {
		out.email = email
	}
	return out
}

// participant returns a person who takes part in an act at a time.
func (c *Cut) participant(p person, id string, at event.Time) rsmfPerson {
	out := newRSMFPerson(p, id)
	out.custodian = len(c.Selection.People) > 0 && c.Selection.person(p.by, at)
	return out
}

// vouched returns a participant of whom the file recipients has the names.
func (c *Cut) vouched(p Recipient, at event.Time) rsmfPerson {
	return c.participant(c.scene.personWith(p.Person, event.UserInfo{DisplayName: p.Name, Email: p.Email}), p.ID, at)
}

// rsmfAct is an act with what the proof says about its author, notes and files.
type rsmfAct struct {
	*act
	author rsmfPerson
	parent uint64 // the message that it answers
	notes  []note
	linked []LinkedFile // for each of files, or none
	hidden bool         // the proof lists the message as hidden from users

	reactors map[event.Principal]rsmfPerson // of an imported message
	readers  []rsmfPerson
}

func newRSMFAct(c *Cut, a *act) *rsmfAct {
	var line RecipientLine
	if c.Recipients.Line.Event == a.event.Offset {
		line = c.Recipients.Line
	}
	x := &rsmfAct{act: a, author: c.participant(a.by, line.Author, a.said()),
		reactors: map[event.Principal]rsmfPerson{}}
	for _, p := range line.Reactors {
		x.reactors[p.Person] = c.vouched(p, a.said())
	}
	for _, p := range line.Readers {
		reader := c.vouched(p, a.said())
		reader.custodian = true
		x.readers = append(x.readers, reader)
	}
	if a.what == chat {
		x.notes, x.linked = c.notes(a, ""), line.Files
	}
	return x
}

func (x *rsmfAct) body() string {
	if x.title == "" {
		return x.text
	}
	return x.title + "\n\n" + x.text
}

// rsmfEvent is an event of a manifest: a message with all its versions, history, a join or a leave.
type rsmfEvent struct {
	offset    event.Offset // 0: it is a move, or there only as the parent of a reply
	kind      event.Kind
	id        uint64
	parent    uint64
	isMessage bool
	at        event.Time
	people    []rsmfPerson // its author, and those who edit it or react
	body      string
	alert     bool
	erased    bool // its last version is
	hidden    bool // the proof lists its last version as hidden from users
	retracted bool // it is withdrawn or hidden
	edits     []rsmfEdit
	emoji     []string            // of the reactions that it has
	reactors  map[string][]string // by emoji
	files     []rsmfFile
	notes     []note

	shift       event.Time // of its timestamp, which keeps joins and leaves in order
	move        *rsmfMove
	moment      rsmfMoment
	nextMoments []rsmfMoment // of the acts that follow it in the log, and have no event of their own
	absent      []string     // those of people whom its reactions count, but do not list
}

type rsmfEdit struct {
	by            string
	at            event.Time
	before, after string
}

type rsmfFile struct {
	id, name string
	LinkedFile
}

func millis(t event.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000") + "Z" }

func newRSMFEvent(x *rsmfAct, moment rsmfMoment) *rsmfEvent {
	e := &rsmfEvent{offset: x.event.Offset, kind: x.event.Kind(), at: x.said(), people: []rsmfPerson{x.author},
		moment: moment}
	e.note("Event", fmt.Sprint(x.event.Offset))
	switch {
	case x.what != chat:
		e.body = x.told()
	case x.replaces.Withdrawn:
		e.body = x.replacing("")
	default:
		e.id, e.isMessage = x.id, true
		e.note("Edit", x.replacing(""))
		e.takeVersion(x)
	}
	e.noteReaders(x)
	return e
}

func (e *rsmfEvent) noteReaders(x *rsmfAct) {
	kind := "Read by"
	if message, _ := event.MessageOf(&x.event.Envelope); message.ReplyTo != 0 {
		kind += " or notified to"
	}
	for _, reader := range x.readers {
		e.note(kind, reader.id)
	}
}

// note adds a note once.
func (e *rsmfEvent) note(kind, text string) {
	if text != "" && !slices.Contains(e.notes, note{kind, text}) {
		e.notes = append(e.notes, note{kind, text})
	}
}

// log adds a note about what somebody did to a message.
func (e *rsmfEvent) log(kind string, x *rsmfAct, text string) {
	e.notes = append(e.notes, note{kind, millis(x.said()) + " " + x.author.id + ": " + text})
}

var simpleExtension = regexp.MustCompile(`^[a-z0-9]{1,16}$`)

func (e *rsmfEvent) takeVersion(x *rsmfAct) {
	e.body, e.erased, e.alert = x.body(), x.erased, e.alert || x.alert
	e.hidden = x.hidden
	if x.hidden {
		e.note("Deleted", "the message was hidden from users")
	}
	if x.erased {
		e.note("Deleted", fmt.Sprintf("the text of message %d was removed or has expired", x.id))
	}
	imported, _ := x.event.Event.(*event.MessageImported)
	if imported != nil {
		e.note("Imported", "from "+x.source+" by "+x.importer.Address()+" at "+millis(x.at()))
	}
	for _, n := range x.notes {
		e.note(n.kind, n.text)
	}
	e.noteReaders(x)
	links := x.files()
	for i, linked := range x.linked[:min(len(x.linked), len(links))] {
		f := rsmfFile{fmt.Sprintf("%d-%d", x.id, i+1), links[i].Name, linked}
		if simpleExtension.MatchString(f.Extension) {
			f.id += "." + f.Extension
		}
		isSame := func(other rsmfFile) bool { return other.name == f.name && slices.Equal(other.SHA256, f.SHA256) }
		if f.State != FileAttached {
			e.note("Not attached", f.name+" ("+f.State+")")
		} else if !slices.ContainsFunc(e.files, isSame) {
			e.files = append(e.files, f)
		}
	}
	if imported == nil {
		return
	}
	for _, r := range imported.Reactions {
		for _, by := range r.By {
			reactor, named := x.reactors[by]
			if !named {
				reactor = newRSMFPerson(person{by: by}, "")
			}
			e.addReaction(r.Emoji, reactor)
		}
	}
}

func (e *rsmfEvent) addReaction(emoji string, by rsmfPerson) {
	if emoji == "" { // it is erased
		return
	}
	if e.reactors == nil {
		e.reactors = map[string][]string{}
	}
	if len(e.reactors[emoji]) == 0 {
		e.emoji = append(e.emoji, emoji)
	}
	e.reactors[emoji] = append(without(e.reactors[emoji], by.id), by.id)
	e.people = append(e.people, by)
}

func (e *rsmfEvent) removeReaction(emoji, by string) {
	if e.reactors[emoji] == nil {
		return
	}
	e.reactors[emoji] = without(e.reactors[emoji], by)
	if len(e.reactors[emoji]) == 0 {
		e.emoji = without(e.emoji, emoji)
	}
}

func without(list []string, unwanted string) []string {
	return slices.DeleteFunc(list, func(s string) bool { return s == unwanted })
}

// rsmfDay is what the files of one room and day must say.
type rsmfDay struct {
	room     place
	events   []*rsmfEvent
	versions map[uint64]*rsmfEvent
	parents  map[uint64]*rsmfEvent // of other days
	people   map[string]*rsmfPerson
	bytes    int64 // of its texts

	importedDirect bool // its room has imported direct messages

	joins        bool // see DayCheck
	audiences    rsmfAudiences
	lastAudience int // it also counts for the next acts without recipients

	addressed int
	audience  []event.Principal // of the last events
	members   []*rsmfPerson     // who had these addresses
	changes   int               // Recipients.changes then
	times     []event.Time      // of these events, which are not yet counted for the audience
}

// add adds an act that happened on this day.
func (d *rsmfDay) add(c *Cut, x *rsmfAct) {
	if d.people == nil {
		d.people, d.versions, d.room = map[string]*rsmfPerson{}, map[uint64]*rsmfEvent{}, c.scene.place(x.room)
		if _, known := c.scene.rooms[x.room]; !known && x.created != nil {
			d.room = c.scene.placeWith(x.room, *x.created)
		}
	}
	d.enter(x.author)
	for _, reader := range x.readers {
		d.enter(reader)
	}
	moment := d.momentOf(c, x)
	if Addressed(x.event.Event) {
		d.setAudience(moment.audience)
		d.address(c, x)
	}
	if d.apply(x) {
		last := d.events[len(d.events)-1]
		last.nextMoments = append(last.nextMoments, moment)
		return
	}
	e := newRSMFEvent(x, moment)
	d.events = append(d.events, e)
	if !e.isMessage {
		return
	}
	e.parent = x.parent
	if answered := d.versions[x.parent]; answered != nil {
		e.parent = cmp.Or(answered.parent, answered.id)
	}
	if e.parent == e.id { // imported messages answer each other
		e.parent = 0
	}
	for _, id := range []uint64{x.id, x.replaces.MessageID, x.replaces.First} {
		if id != 0 {
			d.versions[id] = e
		}
	}
}

// setAudience notes the audience of an act with recipients. The first of a day also counts for the acts before it.
func (d *rsmfDay) setAudience(number int) {
	d.lastAudience = number
	if d.addressed == 0 {
		for _, e := range d.events {
			e.moment.audience = number
		}
	}
}

// apply lets an act change the messages of this day, and reports whether it needs no event of its own then.
func (d *rsmfDay) apply(x *rsmfAct) bool {
	d.weigh(x)
	if hidden, ok := x.event.Event.(*event.MessagesHidden); ok {
		for _, m := range hidden.Messages {
			if e := d.versions[m.MessageID]; e != nil && !e.retracted {
				e.retracted = true
				e.log("Deleted", x, "hid the message")
			}
		}
		return false
	}
	reacted, _ := x.event.Event.(*event.Reacted)
	e := cmp.Or(d.versions[x.replaces.MessageID], d.versions[x.replaces.First])
	if reacted != nil {
		e = d.versions[reacted.MessageID]
	}
	switch {
	case e == nil:
		return false
	case reacted != nil && reacted.Undone:
		e.log("Reaction", x, x.text)
		e.removeReaction(reacted.Emoji, x.author.id)
	case reacted != nil:
		e.log("Reaction", x, x.text)
		e.addReaction(reacted.Emoji, x.author)
	case x.replaces.Withdrawn:
		d.versions[x.id], e.retracted = e, true
		e.log("Deleted", x, x.replacing(""))
	default:
		d.versions[x.id] = e
		e.edits = append(e.edits, rsmfEdit{x.author.id, x.said(), e.body, x.body()})
		e.people = append(e.people, x.author)
		e.log("Edit", x, fmt.Sprintf("message %d%s", x.id, x.replacing(" ")))
		e.takeVersion(x)
	}
	return true
}

// keepParent keeps a message to which this day replies.
func (d *rsmfDay) keepParent(c *Cut, x *rsmfAct) {
	if d.parents == nil {
		d.parents = map[uint64]*rsmfEvent{}
	}
	d.weigh(x)
	if !x.replaces.Withdrawn {
		d.parents[x.id] = newRSMFEvent(x, d.momentOf(c, x))
	}
}

func (d *rsmfDay) weigh(x *rsmfAct) {
	d.bytes += int64(1000 + 300*(len(x.readers)+len(x.reactors)) + len(x.title) + len(x.text))
	for _, n := range x.notes {
		d.bytes += int64(100 + 10*len(n.text)) // a note of imported reactions stands for participants too
	}
}

// limit returns more bytes than the text or the manifest of a file of this day can have.
func (d *rsmfDay) limit() int64 {
	const mostMoves = 10_000 // a file has more only if it cannot be split
	items := len(d.people)
	if d.joins {
		items += min(mostMoves, 2*len(d.people)*(len(d.events)+d.addressed))
		for _, difference := range d.audiences.differences {
			items += len(difference)
		}
	}
	return 1<<20 + 20*d.bytes + 8000*int64(items)
}

// enter returns a participant of the day, who keeps the names of their first event.
func (d *rsmfDay) enter(p rsmfPerson) *rsmfPerson {
	if d.people[p.id] == nil {
		d.people[p.id] = &p
	}
	return d.people[p.id]
}

// address counts the present event for its recipients.
func (d *rsmfDay) address(c *Cut, x *rsmfAct) {
	enter := func(p event.Principal) *rsmfPerson {
		known := c.Recipients.people[p]
		known.Person = p
		return d.enter(c.vouched(known, x.at()))
	}
	at := x.said()
	now := c.Recipients.Audience
	if !sameList(now, d.audience) || d.changes != c.Recipients.changes {
		d.countAudience()
		d.audience, d.changes, d.members = now, c.Recipients.changes, nil
		for _, p := range now {
			d.members = append(d.members, enter(p))
		}
	}
	d.addressed++
	d.times = append(d.times, at)
	for _, p := range c.Recipients.Line.Mentioned {
		enter(p).receive(1, at, at)
	}
}

func (d *rsmfDay) countAudience() {
	if len(d.times) == 0 {
		return
	}
	first, last := slices.Min(d.times), slices.Max(d.times)
	for _, member := range d.members {
		member.receive(len(d.times), first, last)
	}
	d.times = nil
}

func (p *rsmfPerson) receive(events int, first, last event.Time) {
	if p.received == 0 {
		p.first, p.last = first, last
	}
	p.received, p.first, p.last = p.received+events, min(p.first, first), max(p.last, last)
}

// sorted ends the day, and returns its events by time.
func (d *rsmfDay) sorted() []*rsmfEvent {
	d.countAudience()
	slices.SortStableFunc(d.events, earlier)
	return d.events
}

func earlier(a, b *rsmfEvent) int { return cmp.Compare(a.at, b.at) }

// withParents returns some events of the day, and something for each parent that is not among them.
func (d *rsmfDay) withParents(events []*rsmfEvent) (all []*rsmfEvent) {
	present := map[uint64]bool{}
	for _, e := range events {
		present[e.id] = true
	}
	for _, e := range events {
		if e.parent != 0 && !present[e.parent] {
			present[e.parent] = true
			all = append(all, d.parentOf(e))
		}
		all = append(all, e)
	}
	slices.SortStableFunc(all, earlier)
	return all
}

func (d *rsmfDay) parentOf(reply *rsmfEvent) *rsmfEvent {
	if p := cmp.Or(d.versions[reply.parent], d.parents[reply.parent]); p != nil {
		const text = "copy of the parent of a reply; another file has its edits, reactions and attachments"
		return &rsmfEvent{id: reply.parent, isMessage: true, at: p.at, people: p.people[:1], body: p.body,
			erased: p.erased, retracted: p.retracted, hidden: p.hidden, notes: []note{{"Context", text}},
			moment: p.moment}
	}
	e := &rsmfEvent{id: reply.parent, at: reply.at, notes: []note{{"Context", "stands for the parent of a reply"}},
		body: fmt.Sprintf("message %d is not in this export", reply.parent)}
	if d.joins {
		e.people, e.moment = reply.people[:1], reply.moment
		e.body = fmt.Sprintf("replies to message %d, which is not in this export", reply.parent)
	}
	return e
}
