package officer

import (
	"context"

	"parley/internal/admin/adminapi"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// tryOnFiles adds the files that users have uploaded since a time to a trial. It only counts, and quotes no file.
func (a *API) tryOnFiles(ctx context.Context, s *chat.State, info *event.ContentPolicyInfo, since event.Time,
	trial *policyTrial,
) error {
	trial.out.Files = new(adminapi.TrialOnFiles)
	if a.Files == nil {
		return nil
	}
	if _, _, err := a.Files.Known(ctx, ""); err != nil { // waits for the list of files
		return err
	}
	uploads := a.Index.Find(1, s.Offset(), auditindex.All{auditindex.Kinds(event.KindFileUploaded)})
	return uploads.Skim(ctx, a.Log, func(e *event.Envelope) error {
		upload, ok := e.Event.(*event.FileUploaded)
		if !ok || e.At < since {
			return nil
		}
		file, exists, err := a.Files.Get(upload.File)
		if err != nil || !exists || file.Offset != e.Offset || file.Removed != 0 || file.Dropped || file.Imported {
			return err
		}
		room, _ := s.Room(file.Room)
		if uploader, _ := s.Author(file.By, file.At); !s.ContentPolicyCovers(info, uploader, room.Info.Category) {
			return nil
		}
		trial.out.Files.Checked++
		if file.Outcome != event.FileComplete {
			trial.out.Files.Unreadable++
			if info.Unreadable.On(event.IsMedia(file.Type)) != "" {
				trial.out.Files.Objected++
			}
		}
		if file.Read == 0 {
			return nil
		}
		run, err := a.Log.Read(file.Read, 1)
		for i := range run {
			if read, ok := run[i].Event.(*event.FileRead); ok {
				trial.checkFile(read.Text)
			}
		}
		return err
	})
}

// checkFile counts a file once for each term that it contains.
func (t *policyTrial) checkFile(text string) {
	t.text.Set(text)
	matches, _ := t.terms.Scan(&t.text)
	counted := map[string]bool{}
	for _, match := range matches {
		if !counted[match.Term] {
			counted[match.Term] = true
			t.hitsOf(match.Term).Files++
		}
	}
	if len(matches) > 0 {
		t.out.Files.Matched++
	}
}
