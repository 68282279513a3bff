package browser

import (
	"time"

	"parley/internal/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/presence"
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

func preferencesOf(st *chat.State, user event.Principal) *Preferences {
	p := st.Preferences(user)
	out := &Preferences{Words: p.Words, Theme: p.Theme, Language: p.Language, Notify: p.Notify}
	if p.DoNotDisturbUntil != 0 {
		out.DoNotDisturbUntil = new(p.DoNotDisturbUntil.UTC())
	}
	if p.QuietHours != (event.QuietHours{}) {
		out.QuietHours = new(QuietHours(p.QuietHours))
	}
	for _, m := range p.Saved {
		out.Saved = append(out.Saved, SavedMessage(m))
	}
	return out
}

// setPreferences changes those that the request has.
func (c *call) setPreferences() error {
	var in struct {
		Words    *[]string     `json:"words"`
		Theme    *string       `json:"theme"`
		Language *string       `json:"language"`
		Notify   *event.Notify `json:"notify"`

		DoNotDisturbUntil *string       `json:"do_not_disturb_until"` // empty: off
		QuietHours        *QuietHours   `json:"quiet_hours"`          // empty: none
		Save              *SavedMessage `json:"save"`
		Unsave            *SavedMessage `json:"unsave"`
	}
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	cmd := new(chat.SetPreferences)
	prefer(cmd, "words", &cmd.To.Words, in.Words)
	prefer(cmd, "theme", &cmd.To.Theme, in.Theme)
	prefer(cmd, "language", &cmd.To.Language, in.Language)
	prefer(cmd, "notify", &cmd.To.Notify, in.Notify)
	prefer(cmd, "quiet_hours", &cmd.To.QuietHours, (*event.QuietHours)(in.QuietHours))
	if zone := cmd.To.QuietHours.Zone; zone != "" && !presence.KnownZone(zone) {
		return chat.Refuse(chat.CodeInvalid, "the time zone %.64q is not known; use a name such as Europe/Berlin", zone)
	}
	if in.DoNotDisturbUntil != nil {
		until, err := endOfDoNotDisturb(*in.DoNotDisturbUntil)
		if err != nil {
			return err
		}
		prefer(cmd, "do_not_disturb_until", &cmd.To.DoNotDisturbUntil, &until)
	}
	switch {
	case in.Save != nil && in.Unsave != nil:
		return chat.Refuse(chat.CodeInvalid, "send save and unsave in separate requests")
	case in.Save != nil:
		prefer(cmd, "save", &cmd.To.Saved, &[]event.SavedMessage{event.SavedMessage(*in.Save)})
	case in.Unsave != nil:
		prefer(cmd, "unsave", &cmd.To.Saved, &[]event.SavedMessage{event.SavedMessage(*in.Unsave)})
	}
	if _, err := c.do(cmd, event.CommandID{}); err != nil {
		return err
	}
	return c.me()
}

// endOfDoNotDisturb parses a time as in RFC 3339. It returns 0 for the empty text.
func endOfDoNotDisturb(text string) (event.Time, error) {
	const firstYear = 1971 // in every time zone, it begins after the event.Time 0
	if text == "" {
		return 0, nil
	}
	until, err := time.Parse(time.RFC3339, text)
	if err != nil || until.Year() < firstYear || until.Year() > lastYear {
		return 0, chat.Refuse(chat.CodeInvalid,
			"do_not_disturb_until must be empty, or a time such as 2030-12-31T17:00:00Z in the years %d to %d",
			firstYear, lastYear)
	}
	return event.Time(until.UnixNano()), nil
}

func prefer[T any](cmd *chat.SetPreferences, field string, to, from *T) {
	if from != nil {
		cmd.Fields, *to = append(cmd.Fields, field), *from
	}
}
