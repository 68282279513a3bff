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
func (b *Book) splitPlaceholders(f *Facts) (people, placeholders []event.Principal) {
	for _, p := range f.People {
		// An import gives the address behind a placeholder to its person only within the first second of 1970.
		wasUsed := func(t event.Tenure) bool { return t.Address == p && (t.To == 0 || t.To >= 1e9) }
		if p.Parked() {
			placeholders = append(placeholders, p)
		} else if len(f.During) == 0 || slices.ContainsFunc(f.During, wasUsed) {
			people = append(people, p)
		}
	}
	if b.format == Format || b.format == Format2 || len(people) == 0 || len(placeholders) == 0 {
		return f.People, nil
	}
	return people, placeholders
}

// writePlaceholders adds to the list of what was chosen. Mostly a placeholder stands for an address that is listed.
func writePlaceholders(s *sheet, people, placeholders []event.Principal) {
	var others []html
	for _, p := range placeholders {
		if !slices.Contains(people, p.Unparked()) {
			others = append(others, own(p.Unparked().Address()))
		}
	}
	if len(others) > 0 {
		s.line(`<dt>Former addresses</dt><dd>%s <span class="dim">(in another system, or of an earlier account)`+
			`</span></dd>`, join(slices.Compact(others), ", "))
	}
}

// placeholderNote returns what follows an address for which the log also has a placeholder.
func placeholderNote(address event.Principal, placeholders []event.Principal) html {
	if slices.ContainsFunc(placeholders, func(p event.Principal) bool { return p.Unparked() == address }) {
		return ` <span class="dim">(also in imported history, or as an earlier account)</span>`
	}
	return ""
}
