package contents

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/log/event"
)

// rsmfPart says which file of a day is meant.
type rsmfPart struct {
	roomDay
	name          string
	number, parts int
	domain        string
}

// rsmfListed is the most participants that the header of a file lists.
const rsmfListed = 500

// expect returns what a file with some events of the day must say, in the order of readRSMF.
func (d *rsmfDay) expect(part rsmfPart, own []*rsmfEvent) []item {
	events, byID := d.withParents(own), maps.Clone(d.people)
	for _, e := range events {
		for i, p := range e.people {
			if byID[p.id] == nil {
				byID[p.id] = &e.people[i]
			}
		}
	}
	people := slices.SortedFunc(maps.Values(byID), func(a, b *rsmfPerson) int { return cmp.Compare(a.id, b.id) })
	subject := oneLine(d.room.name) + ", " + part.date + " (UTC)"
	if part.parts > 1 {
		subject += fmt.Sprintf(", part %d of %d", part.number, part.parts)
	}
	manifest := item{name: "manifest"}
	manifest.add("version", "2.0.0")
	manifest.add("eventcollectionid", string(part.room))
	out := []item{manifest}
	for _, p := range people {
		out = append(out, d.participantItem(p))
	}
	conversation := d.conversation(events, byID)
	events = conversation.events
	out = append(out, d.conversationItem(conversation, people))
	var files []item
	for _, e := range events {
		out = append(out, e.item(part.room))
		for _, f := range e.files {
			files = append(files, attachmentItem(f.id, f.SHA256, f.Size))
		}
	}
	header := d.header(part, subject, own[0], events, people)
	header.add("X-Rsmf-Attachmentcount", fmt.Sprint(len(files)))
	return slices.Concat(sorted(append(out, header)), files, rsmfText(subject, events, byID))
}

func attachmentItem(name string, sha256 []byte, size uint64) item {
	i := item{name: "attachment " + short(name)}
	i.add("SHA-256", fmt.Sprintf("%x", sha256))
	i.add("size", fmt.Sprint(size))
	return i
}

// head returns enough of the event in the log to name it in a finding, or nil.
func (e *rsmfEvent) head() *event.Head {
	if e.offset == 0 {
		return nil
	}
	return &event.Head{Envelope: event.Envelope{Offset: e.offset, Event: event.New(e.kind)}}
}

func (i *item) addNotes(notes []note) {
	for k, n := range notes {
		i.add(member("custom", k)+".name", n.kind)
		i.add(member("custom", k)+".value", n.text)
	}
}

func (d *rsmfDay) participantItem(p *rsmfPerson) item {
	i := item{name: "participant " + p.id}
	i.add("id", p.id)
	i.add("account_id", p.account)
	i.add("display", p.name)
	i.some("email", p.email)
	text := fmt.Sprintf("%d of the %d messages, reactions and pins of this day", p.received, d.addressed)
	if p.received > 0 {
		text += ", from " + millis(p.first) + " to " + millis(p.last)
	}
	if p.received < d.addressed {
		i.addNotes([]note{{"Recipient of", text}})
	}
	return i
}

func (d *rsmfDay) conversationItem(c rsmfConversation, people []*rsmfPerson) item {
	i := item{name: "conversation"}
	i.add("id", string(d.room.id))
	i.add("display", d.room.name)
	i.add("platform", "parley")
	if c.direct {
		i.add("type", "direct")
	} else {
		i.add("type", "channel")
	}
	people = slices.DeleteFunc(slices.Clone(people), func(p *rsmfPerson) bool { return !c.listed[p.id] })
	for k, p := range people {
		i.add(member("participants", k), p.id)
	}
	if k := slices.IndexFunc(people, func(p *rsmfPerson) bool { return p.custodian }); k >= 0 {
		i.add("custodian", people[k].id)
	}
	return i
}

// author returns the id of the participant of an event, if it has one.
func (e *rsmfEvent) author() string {
	if len(e.people) == 0 {
		return ""
	}
	return e.people[0].id
}

func (e *rsmfEvent) typeName() string {
	switch {
	case e.isMessage:
		return "message"
	case e.move == nil:
		return "history"
	case e.move.joins:
		return "join"
	}
	return "leave"
}

func (e *rsmfEvent) item(room event.RoomID) item {
	i := item{name: "event", e: e.head()}
	i.add("type", e.typeName())
	if e.id != 0 {
		i.add("id", fmt.Sprint(e.id))
	}
	if e.parent != 0 {
		i.add("parent", fmt.Sprint(e.parent))
	}
	i.add("conversation", string(room))
	i.some("participant", e.author())
	i.add("timestamp", e.timestamp())
	i.some("body", e.body)
	if e.erased || e.retracted || e.hidden {
		i.put("deleted", "true", boolean)
	}
	if e.alert {
		i.add("importance", "high")
	}
	for k, edit := range e.edits {
		path := member("edits", k)
		i.add(path+".participant", edit.by)
		i.add(path+".timestamp", millis(edit.at))
		i.add(path+".previous", edit.before)
		i.add(path+".new", edit.after)
	}
	for k, emoji := range e.emoji {
		path := member("reactions", k)
		i.add(path+".value", emoji)
		i.put(path+".count", fmt.Sprint(len(e.reactors[emoji])), number)
		isAbsent := func(id string) bool { return slices.Contains(e.absent, id) }
		present := slices.DeleteFunc(slices.Clone(e.reactors[emoji]), isAbsent)
		if len(present) == 0 {
			i.put(path+".participants", "[]", list)
		}
		for n, by := range present {
			i.add(member(path+".participants", n), by)
		}
	}
	for k, f := range e.files {
		path := member("attachments", k)
		i.add(path+".id", f.id)
		i.add(path+".display", cmp.Or(f.name, f.id))
		i.put(path+".size", fmt.Sprint(f.Size), number)
	}
	i.addNotes(e.notes)
	return i
}

// header returns the header of the mail. first is its first event that is not only a parent.
func (d *rsmfDay) header(
	part rsmfPart, subject string, first *rsmfEvent, events []*rsmfEvent, people []*rsmfPerson,
) item {
	h := item{name: "header"}
	acts := map[string]bool{}
	for _, e := range events {
		acts[e.author()] = acts[e.author()] || e.move == nil
	}
	few, addressed := len(people) <= rsmfListed, 0
	var names, custodians []string
	for _, p := range people {
		name := oneLine(p.name)
		if p.id == first.author() {
			h.add("From", name+" <"+cmp.Or(p.email, "no-address@parley.invalid")+">")
		}
		if p.email != "" && addressed < rsmfListed && (few || acts[p.id] || p.custodian) {
			h.add("To", name+" <"+p.email+">")
			addressed++
		}
		if few && !d.joins {
			names = append(names, name)
		}
		if p.custodian && len(custodians) < rsmfListed {
			custodians = append(custodians, name)
		}
	}
	h.add("Subject", subject)
	h.add("Date", first.at.UTC().Format("Mon, 02 Jan 2006 15:04:05 +0000"))
	h.add("Message-Id", fmt.Sprintf("<%s.%d@%s>", strings.TrimSuffix(part.name, ".rsmf"), first.offset, part.domain))
	h.add("Mime-Version", "1.0")
	h.add("Content-Type", `multipart/mixed; boundary="`+rsmfBoundary+`"`)
	h.add("X-Rsmf-Version", "2.0.0")
	h.add("X-Rsmf-Generator", "parley")
	h.add("X-Rsmf-Application", "parley")
	h.add("X-Rsmf-Begindate", millis(events[0].at))
	h.add("X-Rsmf-Enddate", events[len(events)-1].timestamp())
	h.add("X-Rsmf-Eventcount", fmt.Sprint(len(events)))
	h.add("X-Rsmf-Eventcollectionid", string(part.room))
	h.some("X-Rsmf-Participants", strings.Join(names, ", "))
	h.some("X-Rsmf-Custodian", strings.Join(custodians, ", "))
	return h
}

// rsmfText returns the lines of the mail's text.
func rsmfText(subject string, events []*rsmfEvent, people map[string]*rsmfPerson) (out []item) {
	var of *event.Head
	line := func(text string) {
		out = append(out, item{name: "line", e: of, fields: []field{{"text", text, plain}}})
	}
	line("Conversation: " + subject)
	for _, e := range events {
		of = e.head()
		who := ""
		if p := people[e.author()]; p != nil {
			who = oneLine(" " + p.name + " <" + p.id + ">")
		}
		line("")
		line("[" + e.timestamp() + "]" + who)
		for _, text := range lineEnd.Split(e.body, -1) {
			line("  " + text)
		}
		for _, edit := range e.edits {
			line("* Earlier text: " + oneLine(edit.before))
		}
		for _, n := range e.notes {
			if n.kind != "Event" && n.kind != noteRTF {
				line("* " + n.kind + ": " + oneLine(n.text))
			}
		}
	}
	return out
}
