package whole

// This file lets a softphone address rooms by name, while these names pass from room to room.

import (
	"bufio"
	"maps"
	"net/url"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/sipfront/siptest"
)

// passedName has no word, because a word belongs to one room.
const passedName = "Deal team"

// softphone returns the softphone of the second person, which signs in first if it has no connection.
func (w *world) softphone() *device {
	p := w.people[1]
	w.actor = p
	if d := p.devices["laptop"]; d != nil && !d.Received.Ended() {
		return d
	}
	return w.signIn(p, "laptop")
}

func addressOfName(name string) string {
	return strings.ToLower(pooltest.RoomAddress(url.PathEscape(name)))
}

// roomsByWindow returns the rooms whose messages each address of a room has shown on the softphone.
func (w *world) roomsByWindow() map[string][]*room {
	all := map[string][]*room{}
	for address, r := range w.windows {
		all[address] = []*room{r}
	}
	for _, d := range w.signIns {
		if d.owner != w.people[1] || d.program != softphone {
			continue
		}
		received := bufio.NewReader(strings.NewReader(d.Received.Text()))
		for {
			m, err := siptest.ReadMessage(received, new(int))
			if err != nil {
				break
			}
			_, address, _ := strings.Cut(strings.ToLower(m.Header("From")), "<")
			address, _, _ = strings.Cut(address, ">")
			if m.Method() != "MESSAGE" || !strings.HasPrefix(address, "sip:room-") {
				continue
			}
			for _, text := range w.wordsIn(string(m.Body), messageText).sorted() {
				if text.message != nil && !slices.Contains(all[address], text.room) {
					all[address] = append(all[address], text.room)
				}
			}
		}
	}
	return all
}

// writeInWindow sends a text from the softphone, and compares where it went with what the window has shown.
func (w *world) writeInWindow(d *device, address string) {
	shown, known, status := w.roomsByWindow()[address], len(w.messages), 0
	w.writeOn(d, address, func(text string) int {
		status = d.Message(address, text)
		return status
	})
	if len(w.messages) == known {
		if status/100 == 2 {
			w.report("windows", "an answer is accepted, but is in no room", "%s wrote to %s", d, address)
		}
		return
	}
	reached := w.messages[known].room
	if len(shown) == 0 {
		w.windows[address] = reached
	} else if shown[0] != reached {
		w.report("windows", "an answer is in another room than its window shows",
			"%s shows %s, and the answer is in %s", address, shown[0], reached)
	}
}

// joinByName lets the softphone enter a room with a text to its name.
func joinByName(w *world) {
	d, r := w.softphone(), w.someNamedRoom()
	name := pick(w.dice, r.name, passedName)
	if !r.mayBeKnownTo(d.owner) { // the refusal would come from the address that the user has typed
		name = passedName
	}
	w.writeInWindow(d, addressOfName(name))
}

// answerInWindow answers to an address from which messages have come, also after leaving its room.
func answerInWindow(w *world) {
	d, byWindow := w.softphone(), w.roomsByWindow()
	addresses := slices.Sorted(maps.Keys(byWindow))
	var choices []string // the same in each run, which a GUID is not
	for _, address := range addresses {
		choices = append(choices, strings.Replace(address, byWindow[address][0].id, byWindow[address][0].key, 1))
	}
	if len(choices) == 0 {
		return
	}
	address := addresses[slices.Index(choices, pick(w.dice, choices...))]
	if w.dice.oneIn(4) {
		w.tracef("%s leaves %s", d, address)
		d.Message(address, "leave")
	}
	w.writeInWindow(d, address)
}

// passName renames or removes the room that has passedName, and gives that name to another room.
func passName(w *world) {
	next, removes := w.someNamedRoom(), w.dice.oneIn(4)
	setName := func(r *room, name string) {
		if w.runWithPreview("room", "set", r.id, "--name", name) {
			r.name = name
		}
	}
	for i, r := range w.existingRooms() {
		switch {
		case r.name != passedName:
		case removes && i > 0 && r != next && w.runWithPreview("room", "rm", r.id):
			r.removed = true
			w.markErased(r)
		default:
			setName(r, "Room "+w.newWord(roomName, r).text)
		}
	}
	setName(next, passedName)
}

func compareWindowsWithRooms(w *world, complain complaint) {
	for address, rooms := range w.roomsByWindow() {
		if len(rooms) > 1 {
			complain("two rooms share a window", "%s shows %v", address, rooms)
		}
	}
}
