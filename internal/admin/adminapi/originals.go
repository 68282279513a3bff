package adminapi

import (
	"fmt"
	"strings"

	"parley/log/event"
)

// Original is a message that a forward links to. Its OriginalVersion is the last one with a text or a file.
type Original struct {
	LeftOut bool `json:"left_out,omitempty" doc:"the reviewer may not see the message, so all else is empty"`

	RoomID   event.RoomID    `json:"room_id,omitempty"`
	RoomName string          `json:"room_name,omitempty"`
	By       event.Principal `json:"by,omitempty"`
	Name     string          `json:"name,omitempty" doc:"of the author"`
	OriginalVersion
	Earlier   []OriginalVersion `json:"earlier,omitempty" doc:"the versions before this one, oldest first"`
	Withdrawn bool              `json:"withdrawn,omitempty" doc:"its author has deleted it since"`
	Hidden    bool              `json:"hidden,omitempty" doc:"an administrator has hidden it from users"`
}

// OriginalVersion is one version of an Original.
type OriginalVersion struct {
	ID    uint64   `json:"message_id,omitempty"`
	At    string   `json:"at,omitempty"`
	Title string   `json:"title,omitempty" doc:"of a story"`
	Text  string   `json:"text,omitempty" doc:"with the names of the mentioned people"`
	Files []string `json:"files,omitempty" doc:"their names"`
	More  []string `json:"more,omitempty" doc:"addresses of links and words of the RTF form that text lacks"`
}

// DescribeOriginals returns some originals in one line, with their texts quoted.
func DescribeOriginals(originals []Original) string {
	var parts []string
	for _, o := range originals {
		if o.LeftOut {
			parts = append(parts, "a message that is left out, because you may not see it")
			continue
		}
		part := fmt.Sprintf("message %d of %q by %s: %s", o.ID, o.RoomName, o.By.Address(), o.content())
		for _, earlier := range o.Earlier {
			part += ", earlier " + earlier.content()
		}
		if o.Withdrawn {
			part += ", deleted by its author"
		}
		if o.Hidden {
			part += ", hidden"
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, "; ")
}

func (v *OriginalVersion) content() string {
	text := v.Text
	if v.Title != "" {
		text = v.Title + ": " + text
	}
	content := fmt.Sprintf("%q", text)
	for _, more := range v.More {
		content += fmt.Sprintf(" and %q", more)
	}
	for _, name := range v.Files {
		content += fmt.Sprintf(" with file %q", name)
	}
	return content
}

// AppendShown adds the versions of some originals to the messages that the record of a read lists.
func AppendShown(shown []event.Hit, originals []Original) []event.Hit {
	for _, o := range originals {
		if o.LeftOut {
			continue
		}
		for _, earlier := range o.Earlier {
			shown = append(shown, event.Hit{Room: o.RoomID, MessageID: earlier.ID})
		}
		shown = append(shown, event.Hit{Room: o.RoomID, MessageID: o.ID})
	}
	return shown
}
