package page

import (
	"slices"

	"parley/log/event"
)

// WithheldRoom is a room that a case leaves out, with the number of its messages that the case selects.
type WithheldRoom struct {
	Room     event.RoomID
	Messages int
}

// writeWithheld adds the withheld rooms to the list of what was chosen.
func writeWithheld(s *sheet, f *Facts) {
	var rooms []html
	for _, withheld := range f.WithheldRooms {
		messages := count(withheld.Messages, "message", "messages")
		rooms = append(rooms, markup("<b>%s</b> in the room <code>%s</code>", messages, string(withheld.Room)))
	}
	if len(rooms) > 0 {
		s.line("<dt>Withheld</dt><dd>%s</dd>", join(rooms, "<br>"))
	}
}

// unprovenWithheld adds to the list of what a check does not prove.
func unprovenWithheld(s *sheet, f *Facts) {
	if len(f.WithheldRooms) == 0 {
		return
	}
	counted := "The check counts their messages."
	if f.Selection {
		counted = "Only the server’s signature says how many messages they have."
	}
	s.line("<li><b>What the withheld rooms contain, and why they are withheld.</b> %s</li>", counted)
}

// splitPlaceholders returns the addresses that stand for the chosen people, and apart from them the placeholders under
// which the log has their imported messages or earlier accounts. Earlier formats list both as people.
func (b *Book) splitPlaceholders(all []event.Principal) (people, placeholders []event.Principal) {
	people = slices.DeleteFunc(slices.Clone(all), event.Principal.Parked)
	if b.format == Format || b.format == Format2 || len(people) == 0 {
		return all, nil
	}
	return people, slices.DeleteFunc(slices.Clone(all), func(p event.Principal) bool { return !p.Parked() })
}

// writePlaceholders adds to the list of what was chosen.
func writePlaceholders(s *sheet, placeholders []event.Principal) {
	var addresses []html
	for _, p := range placeholders {
		addresses = append(addresses, own(p.Unparked().Address()))
	}
	if len(addresses) > 0 {
		s.line(`<dt>Former addresses</dt><dd>%s <span class="dim">(in another system, or of an earlier account)`+
			`</span></dd>`, join(slices.Compact(addresses), ", "))
	}
}
