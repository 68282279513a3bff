package desk

// This file finds the file of a review item, and its messages. The match names none, because the upload comes first.

import (
	"context"
	"errors"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/views/auditindex"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/files"
)

// flaggedFile is a stored file to whose contents a content policy has objected.
type flaggedFile struct {
	adminapi.ReviewFile
	upload *event.Envelope
	// posted is a copy of the item as if it were about the first message with the file, or nil.
	posted *reviews.Item
}

// fileOf returns nil for an item that is about no stored file.
func (r *Review) fileOf(ctx context.Context, item *reviews.Item) (*flaggedFile, error) {
	if item.Upload == 0 {
		return nil, nil
	}
	if known := r.flaggedFiles[item.ID]; known != nil {
		return known, nil
	}
	e, upload, err := eventAt[*event.FileUploaded](r.Desk, item.Upload)
	if err != nil {
		return nil, err
	}
	file := &flaggedFile{upload: e}
	file.ID, file.Name, file.Size = upload.File, upload.File.Name(upload.Extension), upload.Size
	err = r.eachMessageSince(ctx, file, func(message *event.Envelope, id uint64, link *SharedFile) bool {
		if link == nil {
			return message.At-e.At <= event.Time(files.Unposted) // later, the file cannot get its first message
		}
		file.Name, file.posted = link.Name, itemAbout(item, message, id)
		return false
	})
	if err == nil && file.posted == nil {
		file.posted, err = r.removedMessageWith(file.ID, item)
	}
	if r.flaggedFiles == nil {
		r.flaggedFiles = map[event.ReviewItem]*flaggedFile{}
	}
	r.flaggedFiles[item.ID] = file
	return file, err
}

// itemAbout returns a copy of an item as if it were about a message.
func itemAbout(item *reviews.Item, message *event.Envelope, id uint64) *reviews.Item {
	about := *item
	about.MessageID, about.Text, about.Author, about.WrittenAt = id, message.Offset, message.By, message.At
	return &about
}

// removedMessageWith returns the item for the message with which a file was removed, or nil. An erased message does
// not say which files it had.
func (r *Review) removedMessageWith(id event.FileID, item *reviews.Item) (*reviews.Item, error) {
	if r.Files == nil {
		return nil, nil
	}
	file, _, err := r.Files.Get(id)
	if err != nil || file.LastMessage == 0 {
		return nil, err
	}
	message, err := r.event(file.LastMessage)
	if err != nil {
		return nil, err
	}
	return itemAbout(item, message, r.messageOf(message).ID), nil
}

// messageOr returns the item for the message with the file. Without one, it returns item. f may be nil.
func (f *flaggedFile) messageOr(item *reviews.Item) *reviews.Item {
	if f == nil || f.posted == nil {
		return item
	}
	return f.posted
}

// eachMessageSince visits the messages of a file's room after its upload, until visit returns false. link is nil if
// the message does not have the file.
func (r *Review) eachMessageSince(ctx context.Context, file *flaggedFile,
	visit func(message *event.Envelope, id uint64, link *SharedFile) bool,
) error {
	room, enough := file.upload.Room, errors.New("enough")
	err := r.each(ctx, file.upload.Offset, r.State.Offset(), func(e *event.Envelope) error {
		if e.Kind() != event.KindPosted || e.Room != room {
			return nil
		}
		version := versionOf(new(r.messageOf(e)), false)
		var link *SharedFile
		if i := slices.IndexFunc(version.Files, func(f SharedFile) bool { return f.ID == file.ID }); i >= 0 {
			link = &version.Files[i]
		}
		if !visit(e, version.ID, link) {
			return enough
		}
		return nil
	}, auditindex.All{auditindex.Rooms(room), auditindex.Kinds(event.KindPosted)})
	if errors.Is(err, enough) {
		return nil
	}
	return err
}

// MessagesToHide returns the message of an item that has one, and the other messages with the item's file.
func (r *Review) MessagesToHide(ctx context.Context, item *ItemInContext) (ids []uint64, err error) {
	ids = []uint64{item.MessageID}
	if item.file == nil {
		return ids, nil
	}
	err = r.eachMessageSince(ctx, item.file, func(_ *event.Envelope, id uint64, link *SharedFile) bool {
		if link != nil && id != item.MessageID {
			ids = append(ids, id)
		}
		return true
	})
	return ids, err
}
