package blocks

import (
	"strconv"
	"strings"

	"parley/internal/text/filename"
	"parley/log/event"
)

// Site is the address of the chat page, without a slash at the end; empty: there is none. Users of SIP clients find the
// files of a message there.
type Site string

// SiteOf returns the site of the room pages, whose address clients are told.
func SiteOf(roomPages string) Site { return Site(strings.TrimSuffix(roomPages, "/rooms")) }

// with returns the text of a message with a line for each uploaded file.
func (s Site) with(text string, links []event.Link, room event.RoomID, id uint64) string {
	for _, l := range links {
		if l.Kind != event.LinkFile || l.Type == "" { // the text has the links that SIP clients write
			continue
		}
		if text != "" {
			text += "\n"
		}
		text += filename.Clean(l.Name) + " (" + size(l.Size) + ")"
		if s != "" {
			text += ": " + string(s) + "/#" + string(room) + "/" + strconv.FormatUint(id, 10)
		}
	}
	return text
}

// size returns a number of bytes for people.
func size(n uint64) string {
	for _, unit := range []string{"bytes", "KB", "MB"} {
		if n < 1000 {
			return strconv.FormatUint(n, 10) + " " + unit
		}
		n = (n + 500) / 1000
	}
	return strconv.FormatUint(n, 10) + " GB"
}
