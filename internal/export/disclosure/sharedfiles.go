package disclosure

import (
	"fmt"

	"parley/compliance"
	"parley/compliance/proof"
	"parley/compliance/proof/contents"
	"parley/log/event"
)

// contents writes the file that a selected event uploads, or those of its room that it links to. Somebody else may have
// uploaded these, or at another time.
func (w *writing) contents(e *event.Envelope) error {
	if f, ok := e.Event.(*event.FileUploaded); ok {
		return w.share(f)
	}
	for _, id := range contents.Linked(e) {
		if w.shared[id] {
			continue
		}
		upload, err := w.uploadOf(id)
		switch {
		case err != nil:
			return err
		case upload == nil:
			continue
		case upload.Room != e.Room:
			w.elsewhere[id] = true
			continue
		case compliance.HasContents(&w.Settings):
			w.linked = append(w.linked, *upload)
		}
		if err := w.share(upload.Event.(*event.FileUploaded)); err != nil {
			return err
		}
	}
	return nil
}

// uploadOf returns the event that has uploaded a file, or nil if the checkpoint has none.
func (w *writing) uploadOf(id event.FileID) (*event.Envelope, error) {
	o, err := w.Uploaded(id)
	if err != nil || o == 0 || o > event.Offset(w.Size) {
		return nil, err
	}
	run, err := w.Read(o, 1)
	if err != nil {
		return nil, fmt.Errorf("read event %d: %w", o, err)
	}
	if run[0].Kind() != event.KindFileUploaded {
		return nil, nil
	}
	return &run[0], nil
}

func (w *writing) share(f *event.FileUploaded) error {
	if w.shared[f.File] {
		return nil
	}
	w.shared[f.File] = true
	if !compliance.HasContents(&w.Settings) { // only the records have it
		return nil
	}
	removed, err := w.copyFile(f)
	if removed != 0 {
		w.removed[f.File] = removed
	}
	return err
}

// copyFile writes the content of a file, or returns the event that has removed it.
func (w *writing) copyFile(f *event.FileUploaded) (removed event.Offset, err error) {
	w.copied[f.File] = true
	to := w.file(proof.SharedDir + "/" + f.File.Name(f.Extension))
	if removed, err = w.Shared(f, to); err != nil || removed != 0 {
		return removed, err
	}
	return 0, to.end()
}
