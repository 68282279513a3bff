package culling

import (
	"slices"
	"strconv"

	"parley/log/event"
)

// FileUnsearched is the list of the files that the pool had not wholly read, so that the terms may have missed them. It
// is beside Files if the contents of files were searched, except in the proofs of release 0.7. A verifier cannot derive
// its rows, and checks only its hash.
const FileUnsearched = "unsearched.csv"

// UnreadFile is a file of the scope that the pool had not wholly read, with the first message that has it.
type UnreadFile struct {
	File   event.FileID // empty: it is not in this pool
	Name   string       // empty if the message is withheld
	Size   uint64
	Reason string // for people

	Offset    event.Offset
	Room      event.RoomID
	MessageID uint64
	By        event.Principal
	At        event.Time
}

// withheldName stands for the name of a withheld message's file.
const withheldName = "(withheld)"

// Lists returns the names of the lists that an export with the plan has.
func (p *Plan) Lists() []string {
	if p.SearchedFiles {
		return append(slices.Clip(Files), FileUnsearched)
	}
	return Files
}

// OfUnread returns the row of FileUnsearched for a file of a message.
func (r Rows) OfUnread(file *UnreadFile, e *event.Envelope, roomName string) []string {
	name, size := r.Guard(lineEnds.Replace(file.Name)), strconv.FormatUint(file.Size, 10)
	if r.Plan.Fate(e.Offset) == IsWithheld {
		name, size = withheldName, ""
	}
	message, _ := event.MessageOf(e)
	return slices.Concat([]string{name, size, file.Reason}, r.posting(&message),
		r.place(e, &message, roomName))
}
