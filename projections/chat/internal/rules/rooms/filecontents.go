package rooms

import (
	"slices"
	"unicode/utf8"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

func (d Decider) RecordFileRead(c *chatcmd.RecordFileRead) (rules.Decision, error) {
	if !event.IsGUID(string(c.File)) || !event.IsGUID(string(c.Room)) || !d.ascendInLog([]event.Offset{c.Upload}) {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid,
			"cannot record the contents of the file: the command needs a file, its room and its upload")
	}
	read, err := d.FileReadDraft(&event.FileRead{File: c.File, Upload: c.Upload, ForRoom: c.Room, Uploader: c.Uploader,
		Reader: c.Reader, Outcome: c.Outcome, Text: c.Text})
	if err != nil {
		return rules.Decision{}, err
	}
	if !d.State.ReadsFiles() {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict,
			"cannot record the contents of file %s: the reading of files is off", c.File)
	}
	if c.FilesRevision < d.State.Head.FilesRevision {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict,
			"cannot record the contents of file %s: files were read or removed meanwhile; try again", c.File)
	}
	return rules.Decision{Events: []event.Draft{read}}, nil
}

// FileReadDraft checks the outcome and text of a reading, and returns it as an event of the pool.
func (d Decider) FileReadDraft(read *event.FileRead) (event.Draft, error) {
	if read.Outcome == event.FileWaiting || !slices.Contains(event.FileOutcomes(), read.Outcome) {
		return event.Draft{}, refusal.Refuse(refusal.CodeInvalid,
			"cannot record the contents of the file: %q is not an outcome of reading it", read.Outcome)
	}
	if len(read.Text) > event.MaxFileText || !utf8.ValidString(read.Text) {
		return event.Draft{}, refusal.Refuse(refusal.CodeInvalid,
			"cannot record the contents of the file: the text must be UTF-8 of at most %d bytes", event.MaxFileText)
	}
	draft := d.Draft("", read)
	draft.By = event.NodePrincipal(d.Node)
	return draft, nil
}

// eraseTextsOfFiles returns the events that erase what the log has of the contents of some removed files.
func (d Decider) eraseTextsOfFiles(c *RemoveFiles) ([]event.Draft, error) {
	if c.FilesRevision < d.State.Head.LastFileRead {
		return nil, refusal.InRoom(c.Room, refusal.CodeConflict,
			"cannot remove the files: a file was read meanwhile; try again")
	}
	if len(c.Texts) == 0 {
		return nil, nil
	}
	if len(c.Texts) > MaxRemoved || !d.ascendInLog(c.Texts) {
		return nil, refusal.InRoom(c.Room, refusal.CodeInvalid,
			"cannot remove the files: their texts must be a sorted list of at most %d events in the log", MaxRemoved)
	}
	return []event.Draft{d.Draft(c.Room, &event.TextsErased{Events: c.Texts})}, nil
}
