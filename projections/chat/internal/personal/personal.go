// Package personal stores what users keep for themselves on all devices: preferences and contact lists. It also
// stores their profiles.
package personal

import (
	"parley/log/event"
	"parley/log/wire"
	"parley/projections/internal/table"
)

const skipScheme = len("sip:") // all users have it

// preferences is the row of a user who has chosen something.
type preferences struct {
	user              event.Principal `wire:"1"`
	event.Preferences `wire:"2"`
	wordsAt           event.Offset `wire:"3"` // of the event that has the Words in its body; 0: there is none

	topicFeeds []event.TopicFeed `wire:"4"`
	sections   []event.Section   `wire:"5"`
	sidebarAt  event.Offset      `wire:"6"` // of the event.SidebarSet; 0: there is none
	seen       []seenPosition    `wire:"7"`
}

// contacts is the row of a user who has changed the contact list.
type contacts struct {
	user event.Principal
	list ContactList
}

func (row *contacts) code(c *wire.Coder) {
	wire.Str(c, 1, &row.user)
	c.Sub(2, row.list.code)
}

// Book has the rows of all users. It is a copy-on-write value: Copy takes O(1).
type Book struct {
	preferences table.Keyed[event.Principal, preferences]
	contacts    table.Keyed[event.Principal, contacts]
}

// New returns an empty book. The arguments are the row prefixes of its two tables.
func New(preferenceRows, contactRows byte) Book {
	return Book{
		preferences: table.NewKeyed(preferenceRows, skipScheme,
			func(p *preferences) event.Principal { return p.user }, (*preferences).code),
		contacts: table.NewKeyed(contactRows, skipScheme,
			func(c *contacts) event.Principal { return c.user }, (*contacts).code),
	}
}

// Rows returns the two tables.
func (b *Book) Rows() (preferences, contacts table.Rows) { return b.preferences, b.contacts }

// Copy returns an independent copy. Only the owner of b may call it.
func (b *Book) Copy() Book { return Book{table.Copy(b.preferences), table.Copy(b.contacts)} }

// Len returns the number of rows.
func (b *Book) Len() int { return b.preferences.Len() + b.contacts.Len() }

// Fold applies a PreferencesSet or a ContactsChanged of a user.
func (b *Book) Fold(save table.Saver, user event.Principal, e *event.Envelope) {
	switch v := e.Event.(type) {
	case *event.PreferencesSet:
		b.change(save, user, func(p *preferences) {
			p.Preferences = event.Preferences(*v)
			p.ErasableWords = false // it describes the event, and is no preference
			p.wordsAt = 0
			if v.ErasableWords {
				p.wordsAt = e.Offset
			}
		})
	case *event.ContactsChanged:
		b.contacts.Put(save, &contacts{user, b.Contacts(user).After(&v.Change)})
	}
}

// SetWords replaces the notification words of a user with those of the event at an offset.
func (b *Book) SetWords(save table.Saver, user event.Principal, words []string, at event.Offset) {
	b.change(save, user, func(p *preferences) { p.Words, p.wordsAt = words, at })
}

// change replaces the row of a user with an edited copy.
func (b *Book) change(save table.Saver, user event.Principal, edit func(*preferences)) {
	row, _ := b.preferences.Value(user)
	edit(&row)
	row.user = user
	b.preferences.Put(save, &row)
}

// WordsAt returns the offset of the event whose body has the notification words of a user, 0 if there is none.
func (b *Book) WordsAt(user event.Principal) event.Offset {
	p, _ := b.preferences.Value(user)
	return p.wordsAt
}

// Rename moves the rows of a user to a new address.
func (b *Book) Rename(save table.Saver, from, to event.Principal) {
	if p := b.preferences.Get(from); p != nil {
		b.change(save, to, func(moved *preferences) { *moved = *p })
	}
	if c := b.contacts.Get(from); c != nil {
		b.contacts.Put(save, &contacts{to, c.list})
	}
	b.Forget(save, from)
}

// Forget removes the rows of a user.
func (b *Book) Forget(save table.Saver, user event.Principal) {
	b.preferences.Remove(save, user)
	b.contacts.Remove(save, user)
}

// Preferences returns what a user has chosen. The caller must not change the lists.
func (b *Book) Preferences(user event.Principal) event.Preferences {
	p, _ := b.preferences.Value(user)
	return p.Preferences
}

// Contacts returns the contact list of a user.
func (b *Book) Contacts(user event.Principal) ContactList {
	c, _ := b.contacts.Value(user)
	return c.list
}
