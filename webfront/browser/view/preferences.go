package view

import (
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

// Preferences are what a user has chosen for all devices.
type Preferences struct {
	Words    []string     `json:"words,omitempty"`
	Theme    string       `json:"theme,omitempty"`
	Language string       `json:"language,omitempty"`
	Notify   event.Notify `json:"notify,omitempty"` // in rooms without a level of their own

	DoNotDisturbUntil *time.Time     `json:"do_not_disturb_until,omitempty"` // it may have passed
	QuietHours        *QuietHours    `json:"quiet_hours,omitempty"`
	Saved             []SavedMessage `json:"saved,omitempty"` // the latest first

	NoMail bool `json:"no_mail,omitempty"` // about missed mentions and direct messages

	ClientLanguage string `json:"client_language,omitempty"` // for mails, unless a Language is chosen

	Compact   bool      `json:"compact,omitempty"`
	Sections  []Section `json:"sections,omitempty"`
	Collapsed []string  `json:"collapsed,omitempty"` // ids of sections, also of the client's own

	Reminders []Reminder `json:"reminders,omitempty"` // the earliest first, including those that are due
}

// QuietHours is the part of each day in which a user does not want to be disturbed.
type QuietHours struct {
	From string `json:"from"` // such as 22:00
	To   string `json:"to"`
	Zone string `json:"zone"` // such as Europe/Berlin
}

// SavedMessage is a message that a user has bookmarked.
type SavedMessage struct {
	Room    event.RoomID `json:"room"`
	Message uint64       `json:"message"`
}

// Reminder is the time at which a user wants to be reminded of a saved message.
type Reminder struct {
	Room    event.RoomID `json:"room"`
	Message uint64       `json:"message"`
	At      time.Time    `json:"at"`
}

func preferencesOf(st *chat.State, user event.Principal) *Preferences {
	p := st.Preferences(user)
	out := &Preferences{Words: p.Words, Theme: p.Theme, Language: p.Language, Notify: p.Notify, NoMail: p.NoMail,
		ClientLanguage: p.ClientLanguage, Compact: p.Compact, Collapsed: p.Collapsed, Sections: sectionsOf(st, user)}
	if p.DoNotDisturbUntil != 0 {
		out.DoNotDisturbUntil = new(p.DoNotDisturbUntil.UTC())
	}
	if p.QuietHours != (event.QuietHours{}) {
		out.QuietHours = new(QuietHours(p.QuietHours))
	}
	for _, m := range p.Saved {
		out.Saved = append(out.Saved, SavedMessage(m))
	}
	for _, r := range p.Reminders {
		out.Reminders = append(out.Reminders, Reminder{Room: r.Room, Message: r.Message, At: r.At.UTC()})
	}
	return out
}
