// Package guestlist has the list of the guests in an eDiscovery export. The pool and the verifier both use it.
package guestlist

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"slices"
	"strings"

	"parley/log/event"
)

// File is the name of the list in an export.
const File = "guests.csv"

// Guest says that a guest has written, or could read, messages of the export in one room. Without First and Last, it
// says only that the guest is in the export, and Room may be empty.
type Guest struct {
	Person event.Principal `json:"person"`
	Name   string          `json:"name,omitempty"`
	Room   event.RoomID    `json:"room"`
	First  event.Offset    `json:"first"` // of these messages
	Last   event.Offset    `json:"last"`
	Later  bool            `json:"later,omitempty"` // the guest got them only afterwards, with the room's history
}

type place struct {
	person event.Principal
	room   event.RoomID
	later  bool
}

// List has guests in the order in which they were added. The zero value is empty.
type List struct {
	Guests []Guest
	index  map[place]int
}

// Of returns the list of some guests.
func Of(guests []Guest) *List {
	l := &List{Guests: guests, index: map[place]int{}}
	for i, guest := range guests {
		l.index[place{guest.Person, guest.Room, guest.Later}] = i
	}
	return l
}

// Add adds a row, or extends that of the same guest, room and access. The messages must ascend.
func (l *List) Add(row Guest) {
	at := place{row.Person, row.Room, row.Later}
	if i, known := l.index[at]; known {
		l.Guests[i].Last = row.Last
		return
	}
	if l.index == nil {
		l.index = map[place]int{}
	}
	l.index[at] = len(l.Guests)
	l.Guests = append(l.Guests, row)
}

// AddIfMissing adds a row without messages, unless the list names the guest in its room, or for no room in any.
func (l *List) AddIfMissing(row Guest) {
	covers := func(g Guest) bool { return g.Person == row.Person && (row.Room == "" || g.Room == row.Room) }
	if !slices.ContainsFunc(l.Guests, covers) {
		l.Add(row)
	}
}

// Has reports whether the list names a guest for a message, at the time of the message.
func (l *List) Has(person event.Principal, room event.RoomID, message event.Offset) bool {
	i, known := l.index[place{person, room, false}]
	return known && l.Guests[i].First <= message && message <= l.Guests[i].Last
}

// CSV returns the content of File. Verifiers compare it byte for byte, so it must never change.
func (l *List) CSV() []byte {
	var out bytes.Buffer
	w := csv.NewWriter(&out)
	w.UseCRLF = true
	rows := [][]string{{"guest", "name", "room_id", "first_event", "last_event", "access"}}
	for _, g := range l.Guests {
		first, last, access := fmt.Sprint(uint64(g.First)), fmt.Sprint(uint64(g.Last)), "at the time"
		switch {
		case g.Later:
			access = "later"
		case g.First == 0 && g.Last == 0:
			first, last, access = "", "", ""
		}
		rows = append(rows, []string{asText(g.Person.Address()), asText(g.Name), string(g.Room), first, last, access})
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
