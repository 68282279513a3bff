package importer

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"parley/internal/export/exportformat"
	"parley/internal/export/importids"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// Reasons of notes.
const (
	whyRemovedHere   = "it was removed in this pool; --recreate-removed imports it again"
	whyRoomRemoved   = "its room was removed in this pool"
	whyCategoryAgain = "it was removed in this pool, and is CREATED AGAIN, because the file's rooms may need it"
	whyNameOfRemoved = "it is created, although a room with its name and another id was removed in this pool"
	whyRestored      = "it was removed in this pool, and is RESTORED from the pool's own export"
)

// removed is what the pool had and no longer has.
type removed struct {
	rooms      map[event.RoomID]string       // that are left out, with their names
	groups     map[event.Principal]string    // the same
	successors map[event.RoomID]event.RoomID // of the rooms that this import or an earlier one creates again
	filled     map[event.RoomID]event.RoomID // the pool's own rooms that earlier imports have filled, by id in the file

	categories map[event.CategoryID]bool // for notes
	roomNames  map[string]bool           // the same; folded

	// restores says that the file is this pool's own export, which brings back what was removed under its old id.
	restores       bool
	restoredRooms  map[event.RoomID]string    // for notes
	restoredGroups map[event.Principal]string // the same
}

// isOwnExport reports whether a file was exported from this pool: the log has the header's event, to the nanosecond.
func isOwnExport(t *Target, head *exportformat.Header) (bool, error) {
	s := t.State()
	if head.ConvertedFrom != "" || head.Domain != s.Domain() || head.Offset == 0 || head.Offset > s.Offset() {
		return false, nil
	}
	events, err := t.Log.Read(head.Offset, 1)
	if err != nil {
		return false, fmt.Errorf("find out whether the file is from this pool: %w", err)
	}
	return len(events) > 0 && events[0].At.String() == head.At, nil
}

func findRemoved(ctx context.Context, t *Target, head *exportformat.Header) (removed, error) {
	if t.Log == nil {
		return removed{}, nil
	}
	s := t.State()
	r := removed{rooms: map[event.RoomID]string{}, groups: map[event.Principal]string{},
		successors: map[event.RoomID]event.RoomID{}, categories: map[event.CategoryID]bool{},
		roomNames: map[string]bool{}, filled: map[event.RoomID]event.RoomID{}}
	kinds := []event.Kind{event.KindRoomRemoved, event.KindGroupRemoved, event.KindCategoryRemoved}
	if head.ConvertedFrom == fromSlack {
		// The state forgets a removed room, and with it which file has filled that room.
		kinds = append(kinds, event.KindRoomCreated, event.KindRoomChanged)
	}
	events := t.Index.Find(1, s.Offset(), auditindex.All{auditindex.Kinds(kinds...)})
	err := events.Skim(ctx, t.Log, func(e *event.Envelope) error {
		switch v := e.Event.(type) {
		case *event.RoomCreated:
			r.noteFilled(e.Room, &v.Info)
		case *event.RoomChanged:
			r.noteFilled(e.Room, &v.Info)
		case *event.RoomRemoved:
			if _, exists := s.Room(e.Room); !exists {
				r.rooms[e.Room] = v.Name
				r.roomNames[event.FoldName(v.Name)] = !t.RecreateRemoved
			}
		case *event.GroupRemoved:
			if s.Directory().Group(v.Group) == nil && !t.RecreateRemoved {
				r.groups[event.GroupPrincipal(v.Group)] = cmp.Or(v.Name, string(v.Group))
			}
		case *event.CategoryRemoved:
			r.categories[v.Category] = !t.RecreateRemoved
		}
		return nil
	})
	if err != nil {
		return r, fmt.Errorf("find the rooms and groups that were removed: %w", err)
	}
	for fileID, id := range r.filled {
		if r.hasRoom(id) {
			r.rooms[fileID] = r.rooms[id]
			delete(r.filled, fileID)
		}
	}
	for id := range r.rooms {
		next := id
		for r.hasRoom(next) {
			next = importids.Successor(next)
		}
		if _, exists := s.Room(next); exists || t.RecreateRemoved {
			r.successors[id] = next
		}
	}
	maps.DeleteFunc(r.rooms, func(id event.RoomID, _ string) bool { return r.successors[id] != "" })
	if r.restores, err = isOwnExport(t, head); r.restores {
		r.restoredRooms, r.restoredGroups = r.rooms, r.groups
		r.rooms, r.groups, r.roomNames = nil, nil, nil
	}
	return r, err
}

func (r *removed) noteFilled(id event.RoomID, info *event.RoomInfo) {
	if info.ImportedID != "" {
		r.filled[info.ImportedID] = id
	}
}

func (r *removed) hasRoom(id event.RoomID) bool {
	_, has := r.rooms[id]
	return has
}

func (p *pass) noteRemoved(what, name string) {
	note := exportformat.Note{What: what, Reason: whyRemovedHere, Count: 1, LeftOut: true, Examples: []string{name}}
	p.notes.addUpTo(note, maxNames)
}

func (p *pass) skipFileOfRemovedRoom(v *exportformat.File) {
	if v.Offset == 0 {
		p.notes.add(exportformat.Note{Room: v.Room, What: exportformat.RowFile, Reason: whyRoomRemoved, Count: 1,
			LeftOut: true, Examples: []string{v.ID.Name(v.Extension)}})
	}
}

// fileGroups has the groups inside of each group that the import creates or overwrites.
type fileGroups map[event.Principal][]event.Principal

// checkRemovedDenials refuses a category that keeps people out through a removed group: it would let them in.
func (p *pass) checkRemovedDenials(v *exportformat.Category) error {
	seen := map[event.Principal]bool{}
	for next := slices.Clone(v.Denied); len(next) > 0; next = next[1:] {
		who := next[0]
		if name := p.removed.groups[who]; name != "" {
			return chat.Refuse(chat.CodeConflict, "category %q denies the members of group %q, which was removed in "+
				"this pool; import with --recreate-removed, or change the category in the source", v.Name, name)
		}
		if !seen[who] {
			seen[who] = true
			next = append(next, p.groups[who]...)
		}
	}
	return nil
}
