package view

import (
	"cmp"
	"strings"

	"parley/internal/access/logins"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// Person is a user.
type Person struct {
	Address string `json:"address"`
	Name    string `json:"name"` // the address if there is no display name
}

// PersonOf returns a user with today's name.
func PersonOf(st *chat.State, p event.Principal) Person {
	u, _ := st.User(p)
	return NamedPerson(p, u.Info.DisplayName)
}

// AuthorOf returns who had an address at a time.
func AuthorOf(st *chat.State, p event.Principal, at event.Time) Person {
	return NamedPerson(st.Author(p, at))
}

// NamedPerson returns a person with a display name, which may be empty.
func NamedPerson(p event.Principal, name string) Person {
	return Person{p.Address(), cmp.Or(name, strings.TrimPrefix(p.Address(), "admin:"))} // administrators have no accounts
}

// Me is the user who has signed in, with the limits that matter to clients.
type Me struct {
	Person
	Domain       string `json:"domain"`
	MessageBytes uint64 `json:"message_bytes"`
	FileBytes    uint64 `json:"file_bytes"`

	Direct      bool         `json:"direct,omitempty"` // the user may begin direct conversations
	Preferences *Preferences `json:"preferences,omitempty"`
	StoryBytes  uint64       `json:"story_bytes"`

	Password  bool   `json:"password,omitempty"`  // the pool has one of the user
	Directory string `json:"directory,omitempty"` // name of the one that has the user's password
	Archived  bool   `json:"archived,omitempty"`  // all rooms are
}

// MeOf returns what a user is told about themselves.
func MeOf(st *chat.State, p event.Principal) Me {
	l := st.Limits()
	own, kept := PasswordsOf(st, p)
	return Me{PersonOf(st, p), st.Domain(), l.MessageSizeLimit, l.MaxFileSizeKB << 10, st.MayOpenDirect(p),
		preferencesOf(st, p), l.StorySizeLimit, own, kept, archived(st, nil)}
}

// PersonsOf returns users with today's names.
func PersonsOf(st *chat.State, users []event.Principal) []Person {
	people := make([]Person, len(users))
	for i, user := range users {
		people[i] = PersonOf(st, user)
	}
	return people
}

// PasswordsOf says whether the pool has a password of a user, and which directory has one.
func PasswordsOf(st *chat.State, user event.Principal) (own bool, kept string) {
	u, _ := st.User(user)
	if logins.Keeps(st, user) {
		kept = u.Info.Origin.Directory
	}
	return !directory.NoSecret(&u.Secret), kept
}
