package display

import (
	"fmt"

	"parley/internal/text/plain"
	"parley/log/event"
)

// PossibleRepeat goes before a message that a device may have shown without acknowledging it.
const PossibleRepeat = "[Possible repeat] "

// Notice marks a text as the server's own, and leaves out rule numbers.
func Notice(text string) string { return "[parley] " + plain.Line(plain.WithoutRules(text)) }

// WebClient names the web client at the address site, with a link to a room and a message. Each argument may be empty.
func WebClient(site string, room event.RoomID, message uint64) string {
	switch {
	case site == "":
		return "the web client"
	case room == "":
		return "the web client: " + site + "/"
	case message == 0:
		return fmt.Sprintf("the web client: %s/#%s", site, room)
	}
	return fmt.Sprintf("the web client: %s/#%s/%d", site, room, message)
}
