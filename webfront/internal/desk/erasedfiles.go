package desk

import (
	"context"

	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/files"
)

// addFilesOfErased adds the files of an erased version, whose links were erased with its text. Before format 0.8 its
// event does not name them. It then may have had its sender's uploads to the room that still waited for a message.
func (t *tally) addFilesOfErased(ctx context.Context, v *version) error {
	posted, err := t.event(v.Offset)
	if err != nil || !posted.Erased || v.Replaces.Withdrawn {
		return err
	}
	if content, ok := posted.Event.(*event.Posted); ok && posted.Concealed {
		for _, id := range content.Files {
			t.files[id] = true
		}
		return nil
	}
	waiting, first := map[event.FileID]bool{}, v.Offset
	err = t.each(ctx, 1, v.Offset, func(e *event.Envelope) error {
		upload, ok := e.Event.(*event.FileUploaded)
		if ok && e.Room == t.ID && e.By == posted.By && posted.At-e.At <= event.Time(files.Unposted) {
			waiting[upload.File], first = true, min(first, e.Offset)
		}
		return nil
	}, auditindex.All{auditindex.Rooms(t.ID), auditindex.Kinds(event.KindFileUploaded)})
	if err != nil || len(waiting) == 0 {
		return err
	}
	err = t.each(ctx, first, v.Offset, func(e *event.Envelope) error {
		if _, isMessage := event.MessageOf(e); isMessage && e.Room == t.ID {
			for _, linked := range versionOf(new(t.messageOf(e)), false).Files {
				delete(waiting, linked.ID)
			}
		}
		return nil
	}, auditindex.All{auditindex.Rooms(t.ID), auditindex.Kinds(event.KindPosted, event.KindMessageImported)})
	for id := range waiting {
		t.possibleFiles[id] = true
	}
	return err
}

// addDownload notes a download, if the subject has or may have had the file.
func (t *tally) addDownload(e *event.Envelope, file event.FileID, h how) {
	isSure := t.wholeRoom() || t.files[file]
	if isSure || t.possibleFiles[file] {
		h.way, h.perhaps = Download, !isSure
		t.add(e.By, e.At, h)
	}
}
