package browser

import (
	"time"

	"parley/internal/front/answer"
	"parley/internal/front/presence"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

// setPreferences changes those that the request has.
func (c *call) setPreferences() error {
	var in struct {
		Words    *[]string     `json:"words"`
		Theme    *string       `json:"theme"`
		Language *string       `json:"language"`
		Notify   *event.Notify `json:"notify"`

		DoNotDisturbUntil *string            `json:"do_not_disturb_until"` // empty: off
		QuietHours        *view.QuietHours   `json:"quiet_hours"`          // empty: none
		Save              *view.SavedMessage `json:"save"`
		Unsave            *view.SavedMessage `json:"unsave"`

		NoMail         *bool   `json:"no_mail"`
		ClientLanguage *string `json:"client_language"`

		Compact  *bool  `json:"compact"`
		Collapse string `json:"collapse"` // the id of a section
		Expand   string `json:"expand"`

		Remind   *view.Reminder     `json:"remind"`
		Unremind *view.SavedMessage `json:"unremind"`
	}
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	cmd := new(chat.SetPreferences)
	prefer(cmd, "compact", &cmd.To.Compact, in.Compact)
	switch {
	case in.Collapse != "" && in.Expand != "":
		return chat.Refuse(chat.CodeInvalid, "send collapse and expand in separate requests")
	case in.Collapse != "":
		prefer(cmd, "collapse", &cmd.To.Collapsed, &[]string{in.Collapse})
	case in.Expand != "":
		prefer(cmd, "expand", &cmd.To.Collapsed, &[]string{in.Expand})
	}
	prefer(cmd, "words", &cmd.To.Words, in.Words)
	prefer(cmd, "theme", &cmd.To.Theme, in.Theme)
	prefer(cmd, "language", &cmd.To.Language, in.Language)
	prefer(cmd, "client_language", &cmd.To.ClientLanguage, in.ClientLanguage)
	prefer(cmd, "notify", &cmd.To.Notify, in.Notify)
	prefer(cmd, "no_mail", &cmd.To.NoMail, in.NoMail)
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
	case countTrue(in.Save != nil, in.Unsave != nil, in.Remind != nil, in.Unremind != nil) > 1:
		return chat.Refuse(chat.CodeInvalid, "send save, unsave, remind and unremind in separate requests")
	case in.Remind != nil:
		prefer(cmd, "remind", &cmd.To.Reminders, &[]event.Reminder{storedReminder(in.Remind)})
	case in.Unremind != nil:
		prefer(cmd, "unremind", &cmd.To.Saved, &[]event.SavedMessage{event.SavedMessage(*in.Unremind)})
	case in.Save != nil:
		prefer(cmd, "save", &cmd.To.Saved, &[]event.SavedMessage{event.SavedMessage(*in.Save)})
	case in.Unsave != nil:
		prefer(cmd, "unsave", &cmd.To.Saved, &[]event.SavedMessage{event.SavedMessage(*in.Unsave)})
	}
	return c.changeMe(cmd)
}

func countTrue(conditions ...bool) (n int) {
	for _, condition := range conditions {
		if condition {
			n++
		}
	}
	return n
}

// storedReminder gives the time 0, which the rules refuse, to a reminder whose year no event.Time can hold.
func storedReminder(r *view.Reminder) event.Reminder {
	stored := event.Reminder{Room: r.Room, Message: r.Message}
	if at := event.Time(r.At.UnixNano()); at.UTC().Equal(r.At) {
		stored.At = at
	}
	return stored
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
