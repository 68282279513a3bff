package importer

import (
	"errors"
	"fmt"

	"parley/internal/export/exportformat"
	"parley/internal/front/access/apart"
	"parley/log/event"
	"parley/projections/chat"
)

const (
	whyWalled  = "it would breach an information barrier"
	whyFreezes = "the import freezes it, because it brings in both sides of an information barrier: neither can " +
		"read it, and nobody can post, until `parley wall choose` gives it to one"
	whyFrozen   = "an information barrier has frozen its room, and the side that gets the room will read it"
	whyOpens    = "the import takes somebody off a side of an information barrier"
	whyNoWalls  = "the exported pool had it, this one has none of the name, and a file does not carry it"
	whyDisabled = "an information barrier that this pool lacks kept somebody out of it, so it is DISABLED; " +
		"create the barrier and repeat the import, or enable the room"
)

// walled is what the check has found to breach a wall. The import goes on without it: nobody can repair such a file.
type walled struct {
	rooms map[event.RoomID]walledRoom // their files and messages are left out too
	lines map[uint32]bool             // of other messages
	added map[event.RoomID]int        // number of the messages that each room gets
}

func newWalled() walled {
	return walled{map[event.RoomID]walledRoom{}, map[uint32]bool{}, map[event.RoomID]int{}}
}

type walledRoom struct{ name, why string }

// breach returns the refusal in err, if a wall is its cause.
func breach(err error) *chat.Refusal {
	if f, ok := errors.AsType[*chat.Refusal](err); ok && f.Rule == chat.RuleAcross {
		return f
	}
	return nil
}

// takesRoom notes the room of a command that a wall has refused, and reports whether that is the case.
func (w *walled) takesRoom(c chat.Command, err error) bool {
	f := breach(err)
	if f == nil {
		return false
	}
	switch c := c.(type) {
	case *chat.CreateRoom:
		w.rooms[c.ID] = walledRoom{c.Info.Name, f.Text}
	case *chat.ChangeRoom:
		w.rooms[c.ID] = walledRoom{c.Info.Name, f.Text}
	default:
		return false
	}
	return true
}

func (w *walled) hasRoom(id event.RoomID) bool { return w.rooms[id].why != "" }

func (w *walled) hasMessage(room event.RoomID, line uint32) bool {
	return w.lines[line] || w.hasRoom(room)
}

// foldMessages tries messages without those of the authors whom a wall refuses. It takes and returns their lines.
func (p *pass) foldMessages(c *chat.ImportMessages, lines []uint32) ([]uint32, error) {
	for len(lines) > 0 {
		err := p.fold(c)
		f := breach(err)
		if f == nil {
			p.walled.added[c.Room] += len(lines)
			return lines, err
		}
		rest, restLines := *c, []uint32(nil)
		rest.Messages = nil
		for i, line := range lines {
			if m := &c.Messages[i]; p.state.Wrote(f.Principal, m.Author, m.PostedAt) {
				p.walled.lines[line] = true
				p.res.Added--
			} else {
				rest.Messages, restLines = append(rest.Messages, c.Messages[i]), append(restLines, line)
			}
		}
		if len(restLines) == len(lines) {
			return lines, err
		}
		c, lines = &rest, restLines
	}
	return nil, nil
}

// noteWalledRoom names a room that is left out.
func (p *pass) noteWalledRoom(id event.RoomID) {
	if r, ok := p.walled.rooms[id]; ok {
		p.notes.all = added(p.notes.all, exportformat.Note{What: exportformat.RowRoom, Reason: whyWalled, Count: 1, LeftOut: true, Examples: []string{r.why}}, maxNames)
	}
}

// noteWalledMessage names a message that is left out.
func (c *comparer) noteWalledMessage(r *sides, m *chat.ImportedMessage) {
	c.notes.add(exportformat.Note{Room: r.Room, What: exportformat.RowMessage, Reason: whyWalled, Count: 1, LeftOut: true,
		Examples: []string{fmt.Sprintf("%d in %s, by %s", m.ID, r.Name, m.Author.Address())}})
}

// noteFrozen names the rooms that the import freezes, by messages or by people, and counts the messages for those that were frozen
// before. after is the state of the check.
func (p *pass) noteFrozen(before, after *chat.State) {
	for w := range before.Walls() {
		for r := range after.Rooms() {
			if after.RoomSide(w.ID, r.ID) != event.SideBoth {
				continue
			}
			name := []string{fmt.Sprintf("%s, at information barrier %q", r.Info.Name, w.Info.Name)}
			if before.RoomSide(w.ID, r.ID) != event.SideBoth {
				p.notes.addUpTo(exportformat.Note{Room: r.ID, What: exportformat.RowRoom, Reason: whyFreezes, Count: 1, Examples: name}, maxNames)
			} else {
				p.notes.add(exportformat.Note{Room: r.ID, What: exportformat.RowMessage, Reason: whyFrozen, Count: p.walled.added[r.ID], Examples: name})
				delete(p.walled.added, r.ID) // another wall may have frozen it too
			}
		}
	}
}

// noteOpenings names the people whom the import takes off a side, and the rooms that this opens to them. Only
// administrators import, and they see all rooms.
func (p *pass) noteOpenings(before, after *chat.State) {
	for _, warning := range apart.OpeningOf(before, after, apart.Viewer{}).Warnings() {
		p.notes.name("wall", whyOpens, warning)
	}
}

// noteWalls names the walls of the exported pool that this one lacks.
func (p *pass) noteWalls(names []string) {
	for _, name := range names {
		if _, has := p.now().WallByName(name); !has {
			p.notes.name("wall", whyNoWalls, name)
		}
	}
}

// disableWithoutWalls disables a room whose roles would admit people whom the exported pool's barriers kept out.
func (p *pass) disableWithoutWalls(s *chat.State, walls []string, info *event.RoomInfo) {
	for _, name := range walls {
		if _, has := s.WallByName(name); !has {
			info.Disabled = true
			p.notes.name(exportformat.RowRoom, whyDisabled, fmt.Sprintf("%s, at %q", info.Name, name))
			return
		}
	}
}
