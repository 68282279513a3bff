package page

import (
	"parley/compliance/proof/contents"
	"parley/internal/export/mentioned"
	"parley/internal/export/versions"
	"parley/log/event"
)

// SetVersions makes the pages show the further texts below their messages. Call it before Share. further may be nil.
func (b *Book) SetVersions(further *versions.Index) {
	b.versions = further
	for i := 0; further != nil && i < len(further.Messages); i++ {
		b.nameFilesOf(further.Messages[i].Versions)
	}
}

// furtherTexts draws the other versions and the replacements of the message at an offset.
func (b *Book) furtherTexts(offset event.Offset) (out html) {
	message := b.versions.Of(offset)
	if message == nil {
		return ""
	}
	for _, v := range message.Versions {
		m, deed := v.Message(), "Later version"
		if m.Replaces.Withdrawn {
			deed = "Deleted"
		} else if v.Event < offset {
			deed = "Earlier version"
		}
		x := &entry{offset: v.Event, message: &m, files: contents.Linked(&v.Head.Envelope)}
		out += markup(`<blockquote><p class="fields">%s by %s %s on %s · message %d · event %d</p>%s</blockquote>`,
			deed, own(v.AuthorName), own(m.By.Address()), moment(m.At), m.ID, v.Event,
			b.body(x, mentioned.NamesOf(v.Mentioned))+b.originals(v.Event))
	}
	for _, r := range message.Replacements {
		out += markup(`<blockquote><p class="fields">Replacement by %s on %s · event %d</p>`+
			`<p class="text" dir="auto">%s</p></blockquote>`,
			own(r.By.Address()), moment(r.At), r.Event, escape(r.Text, true))
	}
	return out
}
