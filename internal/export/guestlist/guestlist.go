// Package guestlist has the list of the guests in an eDiscovery export. The pool and the verifier both use it.
package guestlist

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"strings"

	"parley/log/event"
)

// File is the name of the list in an export.
const File = "guests.csv"

// Guest says that a guest has written, or could read, messages of the export in one room.
type Guest struct {
	Person event.Principal `json:"person"`
	Name   string          `json:"name,omitempty"`
	Room   event.RoomID    `json:"room"`
	First  event.Offset    `json:"first"` // of these messages
	Last   event.Offset    `json:"last"`
}

type place struct {
	person event.Principal
	room   event.RoomID
}

// List has guests in the order of their first messages. The zero value is empty.
type List struct {
	Guests []Guest
	index  map[place]int
}

// Of returns the list of some guests.
func Of(guests []Guest) *List {
	l := &List{Guests: guests, index: map[place]int{}}
	for i, guest := range guests {
		l.index[place{guest.Person, guest.Room}] = i
	}
	return l
}

// Add notes a guest for a message. The messages must ascend.
func (l *List) Add(person event.Principal, name string, room event.RoomID, message event.Offset) {
	if i, known := l.index[place{person, room}]; known {
		l.Guests[i].Last = message
		return
	}
	if l.index == nil {
		l.index = map[place]int{}
	}
	l.index[place{person, room}] = len(l.Guests)
	l.Guests = append(l.Guests, Guest{Person: person, Name: name, Room: room, First: message, Last: message})
}

// Has reports whether the list names a guest for a message.
func (l *List) Has(person event.Principal, room event.RoomID, message event.Offset) bool {
	i, known := l.index[place{person, room}]
	return known && l.Guests[i].First <= message && message <= l.Guests[i].Last
}

// CSV returns the content of File. Verifiers compare it byte for byte, so it must never change.
func (l *List) CSV() []byte {
	var out bytes.Buffer
	w := csv.NewWriter(&out)
	w.UseCRLF = true
	rows := [][]string{{"guest", "name", "room_id", "first_event", "last_event"}}
	for _, g := range l.Guests {
		rows = append(rows, []string{
			asText(g.Person.Address()), asText(g.Name), string(g.Room),
			fmt.Sprint(uint64(g.First)), fmt.Sprint(uint64(g.Last)),
		})
	}
	_ = w.WriteAll(rows) // a buffer does not fail
	return out.Bytes()
}

// asText keeps a spreadsheet from taking a cell for a formula.
func asText(cell string) string {
	if trimmed := strings.TrimSpace(cell); trimmed != "" && strings.ContainsRune("=+-@'＝＋－＠", []rune(trimmed)[0]) {
		return "'" + cell
	}
	return cell
}
