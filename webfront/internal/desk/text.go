package desk

import (
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/text/rtf"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// MessageVersion is one version of a message.
type MessageVersion struct {
	ID     uint64       `json:"message_id"`
	Offset event.Offset `json:"offset"`
	At     string       `json:"at"`
	Text   string       `json:"text" doc:"empty if it was removed"`
	Title  string       `json:"title,omitempty" doc:"of a story"`
	Alert  bool         `json:"alert,omitempty"`
	event.Traits

	AsRead string `json:"as_read,omitempty" doc:"text with the names of the mentioned people, if that differs"`

	Files     []SharedFile `json:"files,omitempty"`
	More      []string     `json:"more,omitempty" doc:"what else its readers could see: addresses of links and words of the RTF form that text lacks"`
	Withdrawn bool         `json:"withdrawn,omitempty" doc:"with this version the author has deleted the message"`
	Unlogged  bool         `json:"unlogged,omitempty" doc:"the history was off: only the log has it"`
	Imported  bool         `json:"imported,omitempty" doc:"it was posted in another system"`
	ByAdmin   bool         `json:"by_admin,omitempty" doc:"an administrator has put this text in the place of the author's"`
	Hidden    bool         `json:"hidden,omitempty" doc:"an administrator has hidden it from users"`

	Originals []adminapi.Original `json:"originals,omitempty" doc:"the messages that it forwards"`
}

// SharedFile is a file of a message.
type SharedFile struct {
	ID   event.FileID `json:"id" doc:"empty: it is not in this pool"`
	Name string       `json:"name"`
	Size uint64       `json:"size"`
}

// readVersionOf is versionOf with the text as its readers saw it.
func (d *Desk) readVersionOf(m *history.Message, unlogged bool) MessageVersion {
	v := versionOf(m, unlogged)
	if read := d.AsRead(m.Text, m.By, m.Offset, m.At); read != m.Text && !m.ByAdmin {
		v.AsRead = read
	}
	return v
}

func versionOf(m *history.Message, unlogged bool) MessageVersion {
	v := MessageVersion{ID: m.ID, Offset: m.Offset, At: m.At.String(), Text: m.Text, Title: m.Title, Alert: m.Alert, Traits: m.Traits,
		Withdrawn: m.Replaces.Withdrawn, Unlogged: unlogged && !m.Hidden, Hidden: m.Hidden, Imported: m.Importer != "", ByAdmin: m.ByAdmin}
	for _, l := range m.Links {
		if l.Kind == event.LinkFile {
			id, _ := chat.ParseFileURI(l.URI)
			v.Files = append(v.Files, SharedFile{id, l.Name, l.Size})
		} else if !strings.Contains(m.Text, l.URI) || !strings.Contains(m.Text, l.Name) {
			v.More = append(v.More, strings.TrimSpace(l.Name+" "+l.URI))
		}
	}
	if said, other := rtf.Other(m.RTF, m.Text); other {
		v.More = append(v.More, said)
	}
	return v
}
