package compliance

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"parley/log/event"
	"parley/projections/chat"
)

// SharedFiles has the files that users have shared, as a node knows them.
type SharedFiles interface {
	// Settle waits until Locate knows all events that are committed on the node.
	Settle(context.Context) error
	// Locate returns the event that uploaded a file, and the one that removed it; 0: there is none.
	Locate(event.FileID) (uploaded, removed event.Offset, err error)
	// Content opens an uploaded file. The error is fs.ErrNotExist only if the pool is known to have lost it.
	Content(context.Context, *event.FileUploaded) (io.ReadCloser, error)
}

// AttachmentState says whether the output has the content of a file, or why it does not.
type AttachmentState string

// The states of an attachment.
const (
	Attached AttachmentState = "attached"
	// AttachmentRemoved is a file that was removed before the message, before the feed was set, or before the export.
	AttachmentRemoved AttachmentState = "removed"
	// AttachmentForeign is a file that was not uploaded in the room of the message.
	AttachmentForeign AttachmentState = "foreign"
	// AttachmentMissing is a file whose content the pool no longer has.
	AttachmentMissing AttachmentState = "missing"
)

// Attachment is a file that a message links to.
type Attachment struct {
	Link  event.Link
	State AttachmentState
	// Upload is nil for a removed or foreign file.
	Upload *event.FileUploaded
	// Evidence is the event that uploaded the file, or the one that removed it; 0 for a foreign file.
	Evidence event.Offset
	// RemovedLater is the event that removed an Attached file from the pool; 0: none has.
	RemovedLater event.Offset

	files SharedFiles
}

// Attachments returns the files that the present event links to, one for each link. files may be nil if the pool has
// none.
//
// The log decides the result, with one exception. A file whose content is gone is AttachmentMissing in an export, and
// in a feed once it is removed. Until then WriteContent fails, so that the feed waits for the content. The cuts of
// Trace describe past deliveries, so for them it does not matter whether a content still exists.
func (c Cut) Attachments(ctx context.Context, files SharedFiles, e *event.Envelope) ([]Attachment, error) {
	var all []Attachment
	message, _ := event.MessageOf(e)
	for _, link := range message.Links {
		if link.Kind != event.LinkFile {
			continue
		}
		a := Attachment{Link: link, State: AttachmentForeign, files: files}
		if id, ok := chat.ParseFileURI(link.URI); ok && files != nil {
			if err := c.locate(ctx, &a, id, e); err != nil {
				return nil, fmt.Errorf("cannot look up the shared file %s of event %d: %w", id, e.Offset, err)
			}
		}
		all = append(all, a)
	}
	return all, nil
}

// locate completes an attachment of a message.
func (c Cut) locate(ctx context.Context, a *Attachment, id event.FileID, message *event.Envelope) error {
	if !c.dir.filesSettled {
		if err := a.files.Settle(ctx); err != nil {
			return err
		}
		c.dir.filesSettled = true
	}
	uploaded, removed, err := a.files.Locate(id)
	if err != nil || uploaded == 0 || uploaded > max(c.Last, c.exportedUpTo) { // an import may bring the file later
		return err
	}
	run, err := c.dir.source.Read(uploaded, 1)
	if err != nil {
		return err
	}
	if len(run) == 0 || run[0].Kind() != event.KindFileUploaded {
		return fmt.Errorf("event %d is not its upload: %w", uploaded, event.ErrCorrupt)
	}
	if run[0].Room != message.Room {
		return nil
	}
	if removed != 0 && (removed < message.Offset || c.dir.log.lacksFile(uploaded)) {
		a.State, a.Evidence = AttachmentRemoved, removed
		return nil
	}
	a.State, a.Evidence, a.Upload = Attached, uploaded, run[0].Event.(*event.FileUploaded)
	a.RemovedLater = removed
	if c.traced || removed == 0 && !c.whole {
		return nil
	}
	content, err := a.files.Content(ctx, a.Upload)
	if errors.Is(err, fs.ErrNotExist) {
		a.State = AttachmentMissing
		c.dir.missing = append(c.dir.missing, run[0])
		return nil
	}
	if err != nil {
		return err
	}
	return content.Close()
}

// WriteContent copies the content of an Attached file, and checks that it is what was uploaded.
func (a *Attachment) WriteContent(ctx context.Context, to io.Writer) error {
	from, err := a.files.Content(ctx, a.Upload)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("no node has the shared file %s of event %d: "+
			"restore the file, or remove the messages that link to it: %w", a.Upload.File, a.Evidence, err)
	}
	if err != nil {
		return fmt.Errorf("cannot read the shared file %s: %w", a.Upload.File, err)
	}
	defer from.Close()
	hash := sha256.New()
	if _, err := io.Copy(to, io.TeeReader(from, hash)); err != nil {
		return err
	}
	if !bytes.Equal(hash.Sum(nil), a.Upload.SHA256) {
		return fmt.Errorf("the shared file %s is not what was uploaded: %w", a.Upload.File, event.ErrCorrupt)
	}
	return nil
}
