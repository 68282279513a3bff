package traces

import (
	"context"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/files"
	"parley/projections/history"
)

// readFilesOf returns the files of a room to which a message links, and whose contents the pool has read.
func (f *Finder) readFilesOf(ctx context.Context, s *chat.State, room event.RoomID, m *history.Message,
) (read []files.File, err error) {
	for _, link := range m.Links {
		id, ok := chat.ParseFileURI(link.URI)
		if !ok || link.Kind != event.LinkFile {
			continue
		}
		file, exists, err := f.file(ctx, s, id)
		if err != nil {
			return nil, err
		}
		if exists && file.Room == room && file.Read != 0 {
			read = append(read, file)
		}
	}
	return read, nil
}

// file is files.Files.Get, once the list has the events of a state.
func (f *Finder) file(ctx context.Context, s *chat.State, id event.FileID) (_ files.File, exists bool, err error) {
	if f.Files == nil {
		return files.File{}, false, nil
	}
	list, err := f.Files(ctx, s.Offset())
	if err != nil {
		return files.File{}, false, err
	}
	return list.Get(id)
}

// addFilesOf adds the texts of a message's files, each file once.
func (q *Quotes) addFilesOf(ctx context.Context, m *history.Message) error {
	read, err := q.f.readFilesOf(ctx, q.s, q.room, m)
	if err != nil {
		return err
	}
	for _, file := range read {
		if q.files[file.ID] {
			continue
		}
		q.files[file.ID] = true
		e, err := q.f.event(file.Read)
		if err != nil {
			return err
		}
		contents := piled{id: m.ID, offset: file.Read, by: m.By, at: m.At, file: file.ID}
		q.pile.add(contents, []string{e.Event.(*event.FileRead).Text})
		if err := q.compareIfFull(ctx); err != nil {
			return err
		}
	}
	return nil
}
