package view

import (
	"cmp"
	"strings"
	"time"

	"parley/internal/front/access/logins"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/projections/chat/roles"
)

// Person is a user.
type Person struct {
	Address string `json:"address"`
	Name    string `json:"name"` // the address if there is no display name

	Picture event.Offset `json:"picture,omitempty"` // the version of the profile picture; 0: there is none
	Bot     bool         `json:"bot,omitempty"`     // a bot account; see also SenderOf, ActorOf and WithTokenLabel

	Guest bool `json:"guest,omitempty"` // somebody of another organisation, who has only some rooms
}

// Profile is a person with what colleagues may read about them.
type Profile struct {
	Person
	Title  string `json:"title,omitempty"`
	Status string `json:"status,omitempty"`

	StatusUntil *time.Time `json:"status_until,omitempty"` // no event follows then: clients hide the status themselves
}

// statusOf returns the status of a user and its end, unless that has passed.
func statusOf(st *chat.State, user event.Principal) (string, *time.Time) {
	status, until := st.Profile(user).StatusAt(event.Time(time.Now().UnixNano()))
	if until == 0 {
		return status, nil
	}
	return status, new(until.UTC())
}

// ProfileOf returns the profile of a user. A title of the account, such as from a directory, goes before the user's.
func ProfileOf(st *chat.State, p event.Principal) Profile {
	u, _ := st.User(p)
	profile := Profile{Person: PersonOf(st, p), Title: cmp.Or(u.Info.Title, st.Profile(p).Title)}
	profile.Status, profile.StatusUntil = statusOf(st, p)
	return profile
}

// PersonOf returns a user with today's name.
func PersonOf(st *chat.State, p event.Principal) Person {
	u, _ := st.User(p)
	return NamedPerson(st, p, u.Info.DisplayName)
}

// AuthorOf returns who had an address at a time.
func AuthorOf(st *chat.State, p event.Principal, at event.Time) Person {
	author, name := st.Author(p, at)
	return NamedPerson(st, author, name)
}

// SenderOf is AuthorOf for a message, whose label says how it was sent, whatever its account is today.
func SenderOf(st *chat.State, p event.Principal, at event.Time, byBot bool) Person {
	sender := AuthorOf(st, p, at)
	sender.Bot = byBot
	return sender
}

// ActorOf is AuthorOf for a reaction or a pin, which has the label if it was sent with a token. Those of a bot account
// always have it, because an import does not say how a reaction was sent.
func ActorOf(st *chat.State, p event.Principal, at event.Time, byBot bool) Person {
	actor := AuthorOf(st, p, at)
	actor.Bot = actor.Bot || byBot
	return actor
}

// WithTokenLabel also labels an ordinary account that has a token for all rooms, because bots avoid loops by the label.
// It is for lists of accounts. A single message or reaction says itself how it was sent.
func WithTokenLabel(st *chat.State, p Person) Person {
	p.Bot = st.IsBot(event.UserPrincipal(p.Address))
	return p
}

// NamedPerson returns a person with a display name, which may be empty.
func NamedPerson(st *chat.State, p event.Principal, name string) Person {
	account, _ := st.User(p)
	name = cmp.Or(name, strings.TrimPrefix(p.Address(), "admin:")) // administrators have no accounts
	return Person{
		Address: p.Address(), Name: name, Picture: st.Profile(p).Picture, Bot: account.Info.Bot,
		Guest: account.Info.GuestUntil != 0,
	}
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

	Title      string `json:"title,omitempty"`
	Status     string `json:"status,omitempty"`
	FixedTitle bool   `json:"fixed_title,omitempty"` // it is the account's, and the user cannot change it
	Email      string `json:"email,omitempty"`
	HasRole    bool   `json:"has_role,omitempty"`   // the user can use the console
	MayInvite  bool   `json:"may_invite,omitempty"` // the user may create accounts

	SingleSignOn bool `json:"single_sign_on,omitempty"` // nothing else works without it

	FixedPicture bool `json:"fixed_picture,omitempty"` // it comes from a directory

	StatusUntil *time.Time `json:"status_until,omitempty"`

	RoomManagementURL string `json:"room_management_url,omitempty"` // the organisation's own page for creating rooms

	// MustEnrol says that the browser can only enrol a second factor. Only Person and Domain are filled then.
	MustEnrol bool `json:"must_enrol,omitempty"`

	// MustAcceptNotice says that the browser cannot chat until the user has accepted the notice of monitoring.
	MustAcceptNotice bool `json:"must_accept_notice,omitempty"`

	Nameless bool `json:"nameless,omitempty"` // the user may enter their own name
	Notes    bool `json:"notes,omitempty"`    // the user may write notes to themselves

	TopicFeeds []TopicFeed `json:"topic_feeds,omitempty"`

	// These are always true, for open tabs of the previous release. Without them such a tab hides features, and marks
	// urgent matches as read that it has not shown.
	HasProfiles  bool `json:"format_05,omitempty"`
	HasSidebar   bool `json:"format_06,omitempty"`
	HasReminders bool `json:"format_07,omitempty"`
}

// MeOf returns what a user is told about themselves.
func MeOf(st *chat.State, p event.Principal) Me {
	l := st.Limits()
	own, kept := PasswordsOf(st, p)
	u, _ := st.User(p)
	profile, has := ProfileOf(st, p), st.AdminRoles(p)
	if profile.Guest {
		l.RoomManagementURL = ""
	}
	return Me{
		Person: profile.Person, Domain: st.Domain(), Direct: st.MayOpenDirect(p), Preferences: preferencesOf(st, p),
		MessageBytes: l.MessageSizeLimit, FileBytes: l.MaxFileSizeKB << 10, StoryBytes: l.StorySizeLimit,
		Password: own, Directory: kept, Archived: archived(st, &chat.Room{}),
		Title: profile.Title, Status: profile.Status, FixedTitle: u.Info.Title != "",
		Email: u.Info.Email, HasRole: has != 0, MayInvite: has.May(roles.UserChange),
		FixedPicture: st.HasDirectoryPicture(p), SingleSignOn: st.DependsOnProvider(p),

		StatusUntil: profile.StatusUntil, RoomManagementURL: l.RoomManagementURL,
		Nameless: chat.CheckNameless(st, p) == nil, Notes: st.MayOpenNotes(p), TopicFeeds: topicFeedsOf(st, p),
		HasProfiles: true, HasSidebar: true, HasReminders: true,
	}
}

// PersonsOf returns users with today's names.
func PersonsOf(st *chat.State, users []event.Principal) []Person {
	people := make([]Person, len(users))
	for i, user := range users {
		people[i] = PersonOf(st, user)
	}
	return people
}

// PasswordsOf says whether the pool has a usable password of a user, and which directory has one.
func PasswordsOf(st *chat.State, user event.Principal) (own bool, kept string) {
	u, _ := st.User(user)
	if logins.Keeps(st, user) {
		kept = u.Info.Origin.Directory
	}
	return !directory.NoSecret(&u.Secret) && st.CheckOwnPassword(user) == nil, kept
}
