package culling

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/log/event"
)

// The lists of an export with a plan. Both are CSV files in the directory of its proof.
const (
	FileListed       = "listed.csv"
	FilePrivilegeLog = "privilege-log.csv"
)

// Files has the names of the lists whose rows follow from the events.
var Files = []string{FileListed, FilePrivilegeLog}

// RecipientsColumn is the index of the one column of the privilege log that a verifier cannot derive.
const RecipientsColumn = 2

var placeColumns = []string{"room_name", "room", "message_id", "version_of", "event"}

// unnamedRoom stands for the name of a direct conversation, the only kind of room that has none.
const unnamedRoom = "(direct conversation)"

// FirstRow is Header after a byte order mark, without which spreadsheets do not read UTF-8.
func FirstRow(file string) []string {
	row := Header(file)
	row[0] = "\ufeff" + row[0]
	return row
}

// Header returns the names of the columns of a list.
func Header(file string) []string {
	switch file {
	case FileListed:
		return append([]string{"date_utc", "author"}, placeColumns...)
	case FileUnsearched:
		return append([]string{"file_name", "size", "reason", "date_utc", "author"}, placeColumns...)
	}
	return append([]string{"date_utc", "author", "recipients", "reason"}, placeColumns...)
}

// Rows makes the rows of the lists.
type Rows struct {
	Plan *Plan
	// Guard returns a cell in which no spreadsheet finds a formula.
	Guard func(string) string
}

// Of returns the list and the row for a sealed event. file is empty unless the event is a message. roomName is the
// name that its room had then. recipients is called only for a withheld message.
func (r Rows) Of(e *event.Envelope, roomName string, recipients func() []event.Principal) (file string, row []string) {
	message, isMessage := event.MessageOf(e)
	if !isMessage {
		return "", nil
	}
	posting, place := r.posting(&message), r.place(e, &message, roomName)
	reason := r.Plan.Reason(e.Offset)
	if reason == "" {
		return FileListed, append(posting, place...)
	}
	var addresses []string
	for _, person := range recipients() {
		if person != message.By {
			addresses = append(addresses, person.Address())
		}
	}
	to := r.Guard(strings.Join(addresses, "; "))
	return FilePrivilegeLog, slices.Concat(posting, []string{to, r.Guard(lineEnds.Replace(reason))}, place)
}

// posting returns the cells for the date and the author.
func (r Rows) posting(message *event.ChatMessage) []string {
	return []string{message.At.UTC().Format(time.DateTime), r.Guard(message.By.Address())}
}

// place returns the cells for placeColumns.
func (r Rows) place(e *event.Envelope, message *event.ChatMessage, roomName string) []string {
	id, offset := strconv.FormatUint(message.ID, 10), strconv.FormatUint(uint64(e.Offset), 10)
	versionOf := ""
	if message.Replaces.Any() {
		versionOf = strconv.FormatUint(message.Replaces.Original(), 10)
	}
	return []string{r.Guard(cmp.Or(roomName, unnamedRoom)), string(e.Room), id, versionOf, offset}
}

// lineEnds keeps a reason on one line, because programs read line ends within a cell in different ways.
var lineEnds = strings.NewReplacer("\r\n", " ", "\r", " ", "\n", " ")

// OfUnselected returns the row of the privilege log for a message outside the scope. It has no recipients, because no
// export names those of such a message.
func (r Rows) OfUnselected(u *Unselected) []string {
	e := &event.Envelope{Offset: u.Offset, Meta: event.Meta{Room: u.Room}}
	message := &event.ChatMessage{ID: u.MessageID, By: u.By, At: u.At, Replaces: event.Replaced{MessageID: u.VersionOf}}
	reason := r.Guard(lineEnds.Replace(u.Reason))
	return slices.Concat(r.posting(message), []string{"", reason}, r.place(e, message, u.RoomName))
}

// OfRoom returns the row of the privilege log for a room that is withheld as a whole. Its name is withheld too.
func (Rows) OfRoom(room event.RoomID, messages int) []string {
	reason := fmt.Sprintf("The whole room is withheld. Messages: %d", messages)
	return []string{"", "", "", reason, "", string(room), "", "", ""}
}
