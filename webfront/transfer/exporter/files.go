package exporter

import (
	"context"
	"encoding/hex"
	"fmt"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	projected "parley/projections/files"
	"parley/projections/history"
)

// files writes the files that the exported messages of a room link to.
func (e *exporter) files(ctx context.Context, r chat.Room) error {
	seen := map[event.FileID]bool{}
	return e.each(ctx, r, func(m *history.Message) error {
		for _, l := range m.Links {
			id, ok := chat.ParseFileURI(l.URI)
			if l.Kind != event.LinkFile || !ok || seen[id] {
				continue
			}
			var err error
			if seen[id], err = e.file(ctx, r.ID, id, m.Newest == 0 && !m.Hidden); err != nil {
				return fmt.Errorf("file %q of room %q: %w", l.Name, r.Info.Name, err)
			}
		}
		return nil
	})
}

// file writes a file, unless it was removed. A message that users see does not take a withdrawn file along: in the other pool
// they would get it.
func (e *exporter) file(ctx context.Context, room event.RoomID, id event.FileID, seenByUsers bool) (written bool, err error) {
	if exists, _, err := e.sel.Files.Known(ctx, id); err != nil || !exists { // it waits for the list of files
		return false, err
	}
	f, ok, err := e.sel.Files.Get(id)
	if err != nil || !ok || f.Room != room || f.Dropped || seenByUsers && !f.Shown() {
		return false, err
	}
	return true, e.pieces(ctx, f)
}

func (e *exporter) pieces(ctx context.Context, f projected.File) error {
	id, room := f.ID, f.Room
	content, err := e.sel.Files.Checked(ctx, &f)
	if err != nil {
		if _, ok, again := e.sel.Files.Get(id); again == nil && !ok {
			return nil // it was removed meanwhile
		}
		return err
	}
	defer content.Close() //nolint:errcheck // read only
	return e.w.PutFile(exportformat.File{ID: id, Room: room, Extension: f.Extension, Size: f.Size, SHA256: hex.EncodeToString(f.SHA256)}, content)
}
