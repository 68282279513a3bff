package browser

import (
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/answer"
)

// Preferences are what a user has chosen for all devices.
type Preferences struct {
	Words    []string     `json:"words,omitempty"`
	Theme    string       `json:"theme,omitempty"`
	Language string       `json:"language,omitempty"`
	Notify   event.Notify `json:"notify,omitempty"` // in rooms without a level of their own
}

// setPreferences changes those that the request has.
func (c *call) setPreferences() error {
	var in struct {
		Words    *[]string     `json:"words"`
		Theme    *string       `json:"theme"`
		Language *string       `json:"language"`
		Notify   *event.Notify `json:"notify"`
	}
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	cmd := new(chat.SetPreferences)
	prefer(cmd, "words", &cmd.To.Words, in.Words)
	prefer(cmd, "theme", &cmd.To.Theme, in.Theme)
	prefer(cmd, "language", &cmd.To.Language, in.Language)
	prefer(cmd, "notify", &cmd.To.Notify, in.Notify)
	if _, err := c.do(cmd, event.CommandID{}); err != nil {
		return err
	}
	return c.me()
}

func prefer[T any](cmd *chat.SetPreferences, field string, to, from *T) {
	if from != nil {
		cmd.Fields, *to = append(cmd.Fields, field), *from
	}
}
