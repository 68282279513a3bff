// Package journal groups a cut for the formats that name recipients: into conversations, which have what people wrote
// and to whom, and one activity record, which has everything else and is addressed to nobody.
package journal

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"parley/compliance"
	"parley/compliance/render"
	"parley/log/event"
)

// Wanted reads the option participants, and reports whether it asks for the form with recipients.
func Wanted(o *compliance.Options) bool {
	value := o.Text("participants", "sessions")
	if value != "recipients" && value != "sessions" {
		o.Fail("option participants is %q; use recipients, or sessions for the form of version 0.4", value)
	}
	return value == "recipients"
}

// Batch is a cut, grouped.
type Batch struct {
	// Conversations are in the order of their first acts. Those of imported messages follow, by day and room.
	Conversations []*Conversation
	Activity      []Activity
}

// Conversation is one of compliance.Conversations. Its People are the authors, and nobody is Present.
type Conversation struct {
	render.Conversation
	// Name is unique in the cut: the ID, and for a later conversation with that ID also its first event.
	Name string
	// Participants are the authors, and whoever belonged to the room at one of its acts. They ascend, and have the
	// names that they had when they first belonged to it.
	Participants []compliance.Person
	// Mentioned are the other recipients, ascending.
	Mentioned []compliance.Person
	// Files are those that its messages link to, each once, by address and name.
	Files []compliance.Attachment

	audience  []event.Principal // of the last act
	later     map[event.Principal]compliance.Person
	mentioned map[event.Principal]compliance.Person
}

// Activity is an act in which nobody wrote to a room.
type Activity struct {
	render.Done
	RoomName, RoomURI string
}

// Words says what was done.
func (a *Activity) Words() string {
	switch a.What {
	case render.Join:
		return "joined"
	case render.Part:
		return "left"
	case render.Read:
		return "read the history: " + a.Text
	case render.Upload:
		return "uploaded the file " + a.Text
	case render.Download:
		return "downloaded the file " + a.Text
	}
	return a.Told()
}

// ActivityName names the activity record within its cut.
const ActivityName = "activity"

// Collect reads a run into memory. attach, unless nil, returns the files that the present event links to.
func Collect(ctx context.Context, cut compliance.Cut, run iter.Seq2[event.Envelope, error],
	attach func(*event.Envelope) ([]compliance.Attachment, error)) (*Batch, error) {
	c := collector{cut: cut, last: map[roomDay]*Conversation{}}
	var e event.Envelope
	var written *Conversation // by e
	add := func(a render.Act) {
		switch a.What {
		case render.Chat, render.Reaction, render.Pin, render.RoomText:
			written = c.write(&e, &a)
		default:
			c.act(&a)
		}
	}
	for next, err := range run {
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}
		e, written = next, nil
		if err := render.Acts(cut, e, add); err != nil {
			return nil, err
		}
		if written == nil || attach == nil {
			continue
		}
		files, err := attach(&e)
		if err != nil {
			return nil, err
		}
		written.Files = append(written.Files, files...)
	}
	for _, conversation := range c.Conversations {
		conversation.finish()
	}
	slices.SortStableFunc(c.Conversations, func(a, b *Conversation) int {
		if a.Day == "" && b.Day == "" {
			return 0
		}
		return cmp.Or(cmp.Compare(a.Day, b.Day), cmp.Compare(a.Place.ID, b.Place.ID))
	})
	return &c.Batch, nil
}

type collector struct {
	Batch
	cut     compliance.Cut
	divider compliance.Conversations
	last    map[roomDay]*Conversation
}

// roomDay has a day only for imported messages.
type roomDay struct {
	room event.RoomID
	day  string
}

func (c *collector) act(a *render.Act) {
	actor, place := a.Actor(c.cut), a.Place(c.cut)
	c.Activity = append(c.Activity, Activity{render.Done{Act: *a, Person: &actor}, place.Name, place.URI})
}

// write adds an act to its conversation.
func (c *collector) write(e *event.Envelope, a *render.Act) *Conversation {
	done, key := render.Done{Act: *a}, roomDay{room: a.Room}
	if a.Imported() {
		key.day = a.PostedAt.UTC().Format(time.DateOnly)
		done.At, done.ImportedAt = a.PostedAt, a.At
	}
	recipients := c.cut.Recipients(e)
	if c.divider.Begins(c.cut, e, recipients) {
		c.begin(key, a, recipients.Audience)
	}
	conversation := c.last[key]
	added, _ := recipients.Since(conversation.audience)
	conversation.audience = recipients.Audience
	c.remember(&conversation.later, added)
	c.remember(&conversation.mentioned, recipients.Mentioned)
	author := a.Actor(c.cut)
	if known := conversation.People[a.By]; known == nil || *known != author {
		conversation.People[a.By] = new(author)
	}
	done.Person = conversation.People[a.By]
	conversation.Acts = append(conversation.Acts, done)
	return conversation
}

func (c *collector) begin(key roomDay, a *render.Act, audience []event.Principal) {
	next := &Conversation{audience: audience, Participants: make([]compliance.Person, len(audience))}
	next.Place, next.Day, next.People = a.Place(c.cut), key.day, map[event.Principal]*compliance.Person{}
	next.Name = next.ID()
	if c.last[key] != nil {
		next.Name = fmt.Sprintf("%s-%d", next.Name, a.Offset)
	}
	for i, person := range audience {
		next.Participants[i] = c.cut.Person(person)
	}
	c.last[key] = next
	c.Conversations = append(c.Conversations, next)
}

// remember adds people with their present names, unless they are known.
func (c *collector) remember(known *map[event.Principal]compliance.Person, people []event.Principal) {
	for _, person := range people {
		if *known == nil {
			*known = map[event.Principal]compliance.Person{}
		}
		if _, ok := (*known)[person]; !ok {
			(*known)[person] = c.cut.Person(person)
		}
	}
}

// finish completes and sorts the lists.
func (c *Conversation) finish() {
	if c.Day != "" {
		slices.SortStableFunc(c.Acts, func(a, b render.Done) int { return cmp.Compare(a.At, b.At) })
	}
	others := map[event.Principal]compliance.Person{}
	for address, author := range c.People {
		others[address] = *author
	}
	maps.Copy(others, c.later)
	if joined := c.strangers(others); len(joined) > 0 {
		c.Participants = append(c.Participants, joined...)
		slices.SortFunc(c.Participants, byAddress)
	}
	c.Mentioned = c.strangers(c.mentioned)
	byLink := func(a, b compliance.Attachment) int {
		return cmp.Or(cmp.Compare(a.Link.URI, b.Link.URI), cmp.Compare(a.Link.Name, b.Link.Name),
			cmp.Compare(a.State, b.State))
	}
	slices.SortStableFunc(c.Files, byLink)
	c.Files = slices.CompactFunc(c.Files, func(a, b compliance.Attachment) bool { return byLink(a, b) == 0 })
}

// strangers returns those of some people who are not among the Participants, ascending.
func (c *Conversation) strangers(people map[event.Principal]compliance.Person) (out []compliance.Person) {
	for _, person := range people {
		if _, found := slices.BinarySearchFunc(c.Participants, person, byAddress); !found {
			out = append(out, person)
		}
	}
	slices.SortFunc(out, byAddress)
	return out
}

func byAddress(a, b compliance.Person) int { return cmp.Compare(a.Principal, b.Principal) }
