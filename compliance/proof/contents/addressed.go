package contents

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"sync"

	"parley/log/event"
)

// This file groups the acts of mail and Actiance files that name recipients: into conversations, and one activity
// record.

// activityName names the activity record within its cut.
const activityName = "activity"

// addressedAct is an act with what the file recipients says about it.
type addressedAct struct {
	*act
	audience []event.Principal
	line     RecipientLine
}

// talkKey has a day only for imported messages.
type talkKey struct {
	room event.RoomID
	day  string
}

func (a *act) talkKey() talkKey {
	if a.importer == "" {
		return talkKey{room: a.room}
	}
	return talkKey{a.room, a.day()}
}

// addressedTalk is a conversation with recipients. Its people are the authors.
type addressedTalk struct {
	conversation
	participants map[event.Principal]person // with the authors
	mentioned    map[event.Principal]person // others
	files        []sharedFile
	audience     []event.Principal // of the last act
	// lost says that a text was erased after the delivery, and with it whom it mentioned and which files it had.
	lost bool
}

// sharedFile is a link to a file.
type sharedFile struct {
	link event.Link
	LinkedFile
	of *act
}

// address adds an act of the present event to the conversations or to the activity.
func (c *Cut) address(a *act) {
	if Addressed(a.event.Event) {
		c.written = append(c.written, addressedAct{a, c.Recipients.Audience, c.Recipients.Line})
	} else {
		c.activity = append(c.activity, a)
	}
}

// addressedTalks returns the conversations. exists reports whether the files have one with a name: where a mention
// can have ended a conversation and its text is lost, only they tell.
func (c *Cut) addressedTalks(exists func(name string) bool) (talks []*addressedTalk) {
	uncertain, last := map[talkKey]bool{}, map[talkKey]*addressedTalk{}
	for _, a := range c.written {
		if a.lost && a.what == chat && a.importer == "" {
			uncertain[a.talkKey()] = true
		}
	}
	for _, a := range c.written {
		key := a.talkKey()
		next := conversation{day: key.day, where: a.place}
		begins := last[key] == nil
		if !begins {
			next.name = fmt.Sprintf("%s-%d", next.id(), a.event.Offset)
			begins = a.line.Begins && !uncertain[key] || uncertain[key] && exists(next.name)
		}
		if begins {
			next.people = map[event.Principal]person{}
			last[key] = &addressedTalk{conversation: next, participants: map[event.Principal]person{},
				mentioned: map[event.Principal]person{}}
			talks = append(talks, last[key])
		}
		c.extend(last[key], a)
	}
	for _, t := range talks {
		t.finish()
	}
	slices.SortStableFunc(talks, func(a, b *addressedTalk) int {
		if a.day == "" && b.day == "" {
			return 0
		}
		return cmp.Or(cmp.Compare(a.day, b.day), cmp.Compare(a.where.id, b.where.id))
	})
	return talks
}

// extend adds an act to a conversation. Recipients keep the names that they had at their first act.
func (c *Cut) extend(t *addressedTalk, a addressedAct) {
	add := func(to map[event.Principal]person, people []event.Principal) {
		for _, p := range people {
			if _, known := to[p]; !known {
				to[p] = c.Recipients.personAt(c.scene, p, a.event.Offset)
			}
		}
	}
	if len(a.audience) != len(t.audience) || len(a.audience) > 0 && &a.audience[0] != &t.audience[0] {
		add(t.participants, a.audience)
	}
	add(t.mentioned, a.line.Mentioned)
	t.audience, t.people[a.by.by], t.acts = a.audience, a.by, append(t.acts, a.act)
	t.lost = t.lost || a.lost && a.what == chat
	for i, file := range a.line.Files {
		t.files = append(t.files, sharedFile{a.files()[i], file, a.act})
	}
}

func (t *addressedTalk) finish() {
	if t.day != "" {
		slices.SortStableFunc(t.acts, t.byTime)
	}
	for address, author := range t.people {
		if _, known := t.participants[address]; !known {
			t.participants[address] = author
		}
	}
	maps.DeleteFunc(t.mentioned, func(p event.Principal, _ person) bool { return t.participants[p].by != "" })
	byLink := func(a, b sharedFile) int {
		return cmp.Or(cmp.Compare(a.link.URI, b.link.URI), cmp.Compare(a.link.Name, b.link.Name),
			cmp.Compare(a.State, b.State))
	}
	slices.SortStableFunc(t.files, byLink)
	t.files = slices.CompactFunc(t.files, func(a, b sharedFile) bool { return byLink(a, b) == 0 })
}

// done says what an act of the activity record is.
func (a *act) done() string {
	switch a.what {
	case join:
		return "joined"
	case part:
		return "left"
	case read:
		return "read the history: " + a.text
	case upload, download:
		return string(a.what) + "ed the file " + a.text
	}
	return a.told()
}

var conversationIDs = regexp.MustCompile(`<ConversationID>([^<]*)<`)

// addressedActiance returns the document of the adapter actiance.
func (c *Cut) addressedActiance(dir fs.FS) file {
	conversationID := func(name string) string {
		return fmt.Sprintf("%s-%d-%d%s", name, c.First, c.Last, event.TimelineTag(c.Timeline))
	}
	var talks []*conversation
	lost := map[string]*conversation{} // by ConversationID
	inFile := sync.OnceValue(func() map[string]bool {
		document, _ := fs.ReadFile(dir, c.name("", "xml")) // the comparison reports a file that cannot be read
		ids := map[string]bool{}
		for _, match := range conversationIDs.FindAllSubmatch(document, -1) {
			ids[string(match[1])] = true
		}
		return ids
	})
	exists := func(name string) bool { return inFile()[conversationID(name)] }
	for _, t := range c.addressedTalks(exists) {
		t.people, t.present = t.participants, map[event.Principal]int{}
		maps.Copy(t.people, t.mentioned)
		for p := range t.people {
			t.present[p] = 1
		}
		talks = append(talks, &t.conversation)
		if t.lost {
			lost[conversationID(t.id())] = &t.conversation
		}
	}
	if len(c.activity) > 0 {
		talks = append(talks, c.actianceActivity())
	}
	read := func(b []byte) ([]item, error) {
		items, err := readXML(b)
		return withoutStrangers(items, lost), err
	}
	return file{name: c.name("", "xml"), read: read, items: c.actiance(talks, newest)}
}

// actianceActivity returns the activity record as a conversation of the pool with itself.
func (c *Cut) actianceActivity() *conversation {
	pool := c.scene.personWith(event.Principal(c.scene.pool), event.UserInfo{})
	t := &conversation{name: activityName, where: place{name: "Activity", uri: c.scene.pool},
		present: map[event.Principal]int{pool.by: 1}, people: map[event.Principal]person{pool.by: pool}}
	for _, a := range c.activity {
		text := fmt.Sprintf("%s in %s (%s): %s", a.by.by.Address(), a.place.name, a.place.uri, a.done())
		activity := &act{what: "activity", event: a.event, room: a.room, by: pool, text: text, lost: a.lost}
		t.acts = append(t.acts, activity)
	}
	return t
}

// withoutStrangers drops the participants whom a lost text may have mentioned. lost has the conversations with such a
// text.
func withoutStrangers(items []item, lost map[string]*conversation) (out []item) {
	const prefix = "FileDump/Conversation/Participant"
	const loginName, conversationID, length = 1, 4, 6 // of the items of such an element
	for i := 0; i < len(items); i++ {
		if name := items[i].name; (name == prefix+"Entered" || name == prefix+"Left") && i+length <= len(items) {
			t := lost[items[i+conversationID].get(inside)]
			whole := items[i+length-1].name == name+"/CorporateEmailID"
			if whole && t != nil && t.present[event.Principal("sip:"+items[i+loginName].get(inside))] == 0 {
				i += length - 1
				continue
			}
		}
		out = append(out, items[i])
	}
	return out
}
