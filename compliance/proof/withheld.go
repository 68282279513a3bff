package proof

import (
	"fmt"
	"slices"

	"parley/log/event"
)

// WithheldRoom is a room that a case leaves out, such as a privileged conversation.
type WithheldRoom struct {
	Room     event.RoomID `json:"room"`
	Messages int          `json:"messages"` // that the case would have otherwise
}

// String says for people what is withheld.
func (w WithheldRoom) String() string {
	if w.Messages == 1 {
		return fmt.Sprintf("1 message in room %s", w.Room)
	}
	return fmt.Sprintf("%d messages in room %s", w.Messages, w.Room)
}

// withheldRooms returns the ids of the withheld rooms. c may be nil.
func (c *Case) withheldRooms() (rooms []event.RoomID) {
	if c == nil {
		return nil
	}
	for _, withheld := range c.Withheld {
		rooms = append(rooms, withheld.Room)
	}
	return rooms
}

// checkWithheld returns an error if the fields about what a case leaves out are malformed.
func (c *Case) checkWithheld() error {
	if c.FilesElsewhere < 0 {
		return fmt.Errorf("%s: the number of files of other rooms is negative", FileProof)
	}
	var before event.RoomID
	for _, withheld := range c.Withheld {
		if withheld.Room <= before || !event.IsGUID(string(withheld.Room)) || withheld.Messages < 0 {
			return fmt.Errorf("%s: the withheld rooms are not ascending GUIDs with numbers of messages", FileProof)
		}
		before = withheld.Room
	}
	return nil
}

// searchesWithheld reports whether a search was also in a withheld room. c may be nil.
func (c *Case) searchesWithheld(search *event.MessageSearched) bool {
	return slices.ContainsFunc(c.withheldRooms(), func(room event.RoomID) bool {
		return search.Everywhere || slices.Contains(search.Rooms, room)
	})
}

// countWithheld counts the next event if the case selects it and leaves it out.
func (c *comparison) countWithheld(e *event.Head) {
	if !c.files.Withholds(e) {
		return
	}
	if _, isMessage := event.MessageOf(&e.Envelope); isMessage {
		c.withheld[e.Room]++
	} else if e.Room == "" {
		c.report.Said.WithheldOutside++
	}
}

// compareWithheld compares the numbers in proof.json with the events. A selection lacks these events.
func (c *comparison) compareWithheld() {
	if c.proof.Case == nil || c.vouched != nil {
		return
	}
	for _, withheld := range c.proof.Case.Withheld {
		if n := c.withheld[withheld.Room]; n != withheld.Messages {
			const text = "says that %d messages of room %s are withheld, but the log has %d"
			c.find(FileProof, text, withheld.Messages, withheld.Room, n)
		}
	}
}
