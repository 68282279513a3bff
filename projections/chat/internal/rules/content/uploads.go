package content

import (
	"cmp"
	"slices"
	"strings"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/rules/rooms"
)

// UploadFile records an upload, unless a policy blocks it. If no policy could, the file may come without its text.
func (d Decider) UploadFile(c *rooms.UploadFile) (rules.Decision, error) {
	out, err := rooms.Decider(d).UploadFile(c)
	if err != nil {
		return out, err
	}
	screening, policies := &c.Screening, PoliciesOfFile(d.State, d.By, c.Room, 0)
	outcome := event.FileWaiting // while reading is off
	if d.State.ReadsFiles() {
		if screening.Outcome == "" && (policies.CouldBlock() || screening.Unstored) {
			return rules.Decision{}, outdatedMatches()
		}
		if screening.Outcome == "" {
			return out, nil
		}
		outcome = screening.Outcome
		read, err := rooms.Decider(d).FileReadDraft(&event.FileRead{File: out.Result.File, ForRoom: c.Room,
			Uploader: d.By, Reader: screening.Reader, Outcome: outcome, Text: screening.Text})
		if err != nil {
			return rules.Decision{}, err
		}
		out.Events = append(out.Events, read)
	}
	found, err := policies.judge(outcome, event.IsMedia(c.Type), &screening.Matches)
	switch {
	case err != nil:
		return rules.Decision{}, err
	case found.action == event.ActionBlock:
		return d.blockUpload(c, &found)
	case screening.Unstored:
		return rules.Decision{}, outdatedMatches()
	case len(found.matches) > 0:
		out.Events = append(out.Events, d.recordFile(&found, d.By, c.Room, out.Result.File))
	default:
		out.Events = append(out.Events, d.recordNoMatch(d.By, c.Room, out.Result.File)...)
	}
	return out, nil
}

// blockUpload records the name of the file before the passages, because no message will have it.
func (d Decider) blockUpload(c *rooms.UploadFile, found *fileFindings) (rules.Decision, error) {
	name := strings.ReplaceAll(cmp.Or(c.Screening.Name, "(no name)"), "\n", " ")
	found.passages = slices.Insert(found.passages, 0, name)
	attempt := []event.Draft{d.recordFile(found, d.By, c.Room, "")}
	if !found.forTerms {
		found.field = "file, because its contents cannot be read completely"
	}
	return rules.Decision{Attempt: attempt}, found.refuse(refusal.CauseContentBlocked, "does not allow")
}

// RecordFileRead applies the policies to a file that a user uploaded while reading was on. It is too late to block the
// file, so every match flags it.
func (d Decider) RecordFileRead(c *chatcmd.RecordFileRead) (rules.Decision, error) {
	out, err := rooms.Decider(d).RecordFileRead(c)
	if err != nil || c.Imported || !d.State.ReadFilesAt(c.Upload) {
		return out, err
	}
	uploader, _ := d.State.Author(c.Uploader, c.UploadedAt)
	found, err := PoliciesOfFile(d.State, uploader, c.Room, c.Upload).judge(c.Outcome, c.IsMedia, &c.Matches)
	if err != nil {
		return rules.Decision{}, err
	}
	if len(found.matches) > 0 {
		out.Events = append(out.Events, d.recordFile(&found, uploader, c.Room, c.File))
	} else {
		out.Events = append(out.Events, d.recordNoMatch(uploader, c.Room, c.File)...)
	}
	return out, nil
}

// LinkReadings tells each event.FileRead that comes with its upload the offset of that upload. The events will follow
// the offset last.
func LinkReadings(events []event.Draft, last event.Offset) {
	for i := range events {
		if read, ok := events[i].Event.(*event.FileRead); ok && read.Upload == 0 {
			read.Upload = last + event.Offset(i)
		}
	}
}
