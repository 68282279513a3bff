package page

import (
	"cmp"

	"parley/compliance/proof/contents"
	"parley/internal/export/forwarded"
	"parley/internal/export/mentioned"
	"parley/log/event"
)

// maxOriginals is how many links are drawn below one message, with those of its originals.
const maxOriginals = 20

// SetForwards makes the pages show the originals below their forwards. Call it before Share. forwards may be nil.
func (b *Book) SetForwards(forwards *forwarded.Index) {
	b.forwards = forwards
	for i := 0; forwards != nil && i < len(forwards.Originals); i++ {
		b.nameFilesOf(forwards.Originals[i].Versions)
	}
}

// nameFilesOf gives the files of some versions their names, unless they have one.
func (b *Book) nameFilesOf(versions []forwarded.Version) {
	for _, version := range versions {
		files := contents.Linked(&version.Head.Envelope)
		for _, link := range version.Message().Links {
			if link.Kind == event.LinkFile {
				b.names[files[0]], files = cmp.Or(b.names[files[0]], link.Name), files[1:]
			}
		}
	}
}

// originals draws the messages that the message at an offset links to.
func (b *Book) originals(message event.Offset) html {
	if len(b.forwards.LinksOf(message)) == 0 {
		return ""
	}
	chain := &forwardChain{Book: b, drawn: map[event.Offset]bool{}}
	out := chain.below(message)
	if chain.links > maxOriginals {
		out += markup(`<p class="fields">The file proof/%s has further originals.</p>`, forwarded.FileCSV)
	}
	return out
}

// forwardChain draws each original below one message once, so circles end.
type forwardChain struct {
	*Book
	drawn map[event.Offset]bool
	links int
}

func (c *forwardChain) below(message event.Offset) (out html) {
	for _, link := range c.forwards.LinksOf(message) {
		original := c.forwards.OriginalOf(link)
		if original != nil && c.drawn[link.Original] {
			continue
		}
		if c.links++; c.links > maxOriginals {
			break
		}
		if link.IsLeftOut() {
			out += `<p class="gone">The message that this links to is left out.</p>`
			continue
		}
		if original == nil {
			out += `<p class="fields">The message that this links to is elsewhere in this export.</p>`
			continue
		}
		c.drawn[link.Original] = true
		for i := range original.Versions {
			out += c.version(original, &original.Versions[i])
		}
	}
	return out
}

func (c *forwardChain) version(original *forwarded.Original, v *forwarded.Version) html {
	m := v.Message()
	deed := "Forwarded: posted"
	if m.Replaces.Withdrawn {
		deed = "Deleted"
	} else if m.Replaces.Any() {
		deed = "Edited"
	}
	out := markup(`<p class="fields">%s by %s %s in %s on %s · message %d · event %d</p>`, deed, own(v.AuthorName),
		own(m.By.Address()), own(cmp.Or(original.RoomName, "a direct conversation")), moment(m.At), m.ID, v.Event)
	x := &entry{offset: v.Event, message: &m, files: contents.Linked(&v.Head.Envelope)}
	return "<blockquote>" + out + c.body(x, mentioned.NamesOf(v.Mentioned)) + c.below(v.Event) + "</blockquote>"
}
