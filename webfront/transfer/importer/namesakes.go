package importer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// A namesake is a category or room of the pool that has the name of one in the file, and another id.

// Reasons of notes.
const (
	whyCategoryNotReplaced = "the pool's category of this name has rooms that are not in the file, " +
		"so --overwrite does not replace it"
	whyRoomNotReplaced = "the pool's room of this name began with a message that is not in the file, " +
		"so --overwrite does not replace it"
	whyInherited   = "rooms move from the pool's category of this name, so the new category takes over this setting"
	whyLessPrivate = "the file's settings replace the pool's and make it LESS PRIVATE, so more people may see it"
	whyOtherRooms  = "this room is not in the file, but the file replaces its category by name. " +
		"That may CHANGE WHO READS its history"

	whyInheritedRetention = whyInherited + ". Older messages will be PURGED in all its rooms, also imported ones"
)

// fromSlack is the Header.ConvertedFrom of Slack's exports. Equal names do not identify a Slack room or category: each
// workspace has the category "Slack" and the room "general".
const fromSlack = "slack"

// fileRooms tells which rooms of the pool are those of the file. Categories come before rooms and messages in a file,
// so this is found out before the passes.
type fileRooms map[event.RoomID]bool

// findFileRooms reads as much of a file as is needed to find its rooms in the pool: those with their ids, and the
// namesakes that they may replace. From Slack, a namesake with messages is replaced only if an earlier import has
// filled it, which means that the file's room has the message that the namesake began with.
func findFileRooms(ctx context.Context, a *exportformat.Reader, t Target, successors map[event.RoomID]event.RoomID,
) (fileRooms, error) {
	s, found := t.State(), fileRooms{}
	undecided := map[event.RoomID]firstMessage{} // by the id in the file
	for ctx.Err() == nil {
		row, err := a.Next()
		if errors.Is(err, io.EOF) ||
			err == nil && exportformat.Stage(row.Kind) > exportformat.Stage(exportformat.RowRoom) &&
				len(undecided) == 0 {
			return found, nil
		} else if err != nil {
			return nil, refuse(err)
		}
		switch v := row.Value.(type) {
		case *exportformat.Room:
			id := exportformat.Mapped(successors, v.ID)
			_, hasID := s.Room(id)
			other, hasName := s.RoomByName(v.Name)
			switch {
			case hasID || !hasName:
				found[id] = true
			case other.LastMessage == 0 || a.Header.ConvertedFrom != fromSlack:
				found[other.ID] = true
			case other.LastImported != 0 && t.Timeline != nil:
				first, err := findFirstMessage(ctx, t, other.ID)
				if err != nil {
					return nil, fmt.Errorf("find the first message of room %q: %w", other.Info.Name, err)
				}
				undecided[v.ID] = first
			}
		case *exportformat.Message:
			first, ok := undecided[v.Room]
			if !ok {
				continue
			}
			same, err := first.is(s, v)
			if err != nil {
				return nil, fmt.Errorf("compare a message with the first one of its room: %w", err)
			}
			if same {
				found[first.room] = true
				delete(undecided, v.Room)
			}
		}
	}
	return nil, ctx.Err()
}

// firstMessage is the message that a room of the pool began with. The timeline knows it even if it was removed or
// purged.
type firstMessage struct {
	timeline history.Timeline
	room     event.RoomID
	at       event.Time
}

// findFirstMessage looks up id 1. Slack's ids are too large to be kept, so an import numbers its messages from there.
func findFirstMessage(ctx context.Context, t Target, room event.RoomID) (firstMessage, error) {
	timeline, err := t.Timeline(ctx)
	if err != nil {
		return firstMessage{}, err
	}
	place, err := timeline.Find(room, 1)
	return firstMessage{timeline, room, place.At}, err
}

// is reports whether a message of the file is this one. Its time and id decide, since its text may have changed.
func (f firstMessage) is(s *chat.State, v *exportformat.Message) (bool, error) {
	at, invalid := postedAt(v.PostedAt) // the passes report that error with its line
	if invalid == nil && at == f.at {
		c := &chat.ImportMessages{Room: f.room, Messages: []chat.ImportedMessage{{ID: v.MessageID, PostedAt: at}}}
		fates, err := f.timeline.Sift(s, c)
		return err == nil && fates[0] != history.Added, err
	}
	return false, nil
}

// replacedCategory returns the namesake that a category of the file replaces, if there is one. If the file's rooms
// have to leave the namesake instead, it returns false and the settings that their new category starts with.
func (p *pass) replacedCategory(s *chat.State, v *exportformat.Category) (chat.Category, bool) {
	old, ok := s.CategoryByName(v.Name)
	if !ok {
		return chat.Category{}, false
	}
	var others []string
	hasFileRooms, hasMessages := false, false
	for r := range s.Rooms() {
		if r.Info.Category == old.ID && p.fileRooms[r.ID] {
			hasFileRooms = true
			hasMessages = hasMessages || r.LastMessage != 0
		} else if r.Info.Category == old.ID {
			others = append(others, r.Info.Name)
		}
	}
	if len(others) > 0 && p.guest == fromSlack {
		p.notes.name(exportformat.RowCategory, whyCategoryNotReplaced, old.Info.Name)
		if hasFileRooms {
			old.Info.Direct = false // the direct conversations stay where they are
			if !hasMessages {
				old.Info.RetentionDays = 0 // it was never meant for this history, and would purge it
			}
			p.noteInherited(&old.Info, v)
			return chat.Category{Info: old.Info}, false
		}
		return chat.Category{}, false
	}
	for _, name := range others {
		p.notes.name(exportformat.RowRoom, whyOtherRooms, fmt.Sprintf("%s in %s", name, old.Info.Name))
	}
	return old, true
}

// noteInherited names the settings of a namesake that a new category gets because the file does not have them.
func (p *pass) noteInherited(old *event.CategoryInfo, v *exportformat.Category) {
	note := func(isInherited bool, setting string) {
		if isInherited {
			p.notes.name("setting", whyInherited, fmt.Sprintf("%s in %s", setting, old.Name))
		}
	}
	if v.Retention == nil && old.RetentionDays != 0 {
		setting := fmt.Sprintf("retention of %d days in %s", old.RetentionDays, old.Name)
		p.notes.name("setting", whyInheritedRetention, setting)
	}
	note(v.KeepDays == nil && old.KeepDays != 0, fmt.Sprintf("minimum retention of %d days", old.KeepDays))
	note(v.FileQuota == nil && old.FileQuota != 0, fmt.Sprintf("file quota of %d bytes", old.FileQuota))
	note(v.Corrections == nil && old.NoCorrections, "no corrections")
}

// replacedRoom returns the namesake that a room of the file replaces, if there is one.
func (p *pass) replacedRoom(s *chat.State, v *exportformat.Room) (chat.Room, bool) {
	old, ok := s.RoomByName(v.Name)
	if ok && p.guest == fromSlack && old.LastMessage != 0 && !p.fileRooms[old.ID] {
		p.notes.name(exportformat.RowRoom, whyRoomNotReplaced, old.Info.Name)
		return chat.Room{}, false
	}
	return old, ok
}

// noteLessPrivate names a room of the pool that the file opens to more people.
func (p *pass) noteLessPrivate(old *chat.Room, to event.Privacy) {
	mostPrivateFirst := []event.Privacy{event.PrivacySecret, event.PrivacyClosed, event.PrivacyOpen}
	from := old.Info.Privacy
	if p.overwrites() && slices.Index(mostPrivateFirst, to) > slices.Index(mostPrivateFirst, from) {
		p.notes.name(exportformat.RowRoom, whyLessPrivate, fmt.Sprintf("%s from %s to %s", old.Info.Name, from, to))
	}
}
