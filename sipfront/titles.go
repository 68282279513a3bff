package sipfront

import (
	"regexp"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/commands"
	"parley/sipfront/xccos"
)

// This file keeps two rooms out of one window of pidgin-sipe. A window keeps the title that the reply to its first join
// had, even if the room is renamed or removed, and libpurple finds windows by title. The code runs on the shard's
// goroutine.

// lostRooms are the rooms that a dialog was removed from or could not enter again. Their windows may still be open.
type lostRooms struct {
	names   map[event.RoomID][]string // folded, with the former ones
	unnamed bool                      // there are rooms whose names are unknown, or must not be revealed
}

// noteLostRoom remembers the names of a room from which the pool removes the dialog.
func (d *dialog) noteLostRoom(before *chat.State, id event.RoomID) {
	if !d.sipe {
		return
	}
	room, found := before.Room(id)
	if !found || len(d.lost.names) >= chat.MaxJoinRooms {
		d.lost.unnamed = true
		return
	}
	if d.lost.names == nil {
		d.lost.names = map[event.RoomID][]string{}
	}
	d.lost.names[room.ID] = append(slices.Clone(room.FormerNames()), event.FoldName(room.Info.Name))
}

// guidSuffix matches a folded name that looks like a title with the start of a GUID.
var guidSuffix = regexp.MustCompile(` \([0-9a-f]{8}\)$`)

// keepTitlesApart adds the start of the GUID to each name in a join reply that may be the title of another window.
func (d *dialog) keepTitlesApart(st *chat.State, reply *xccos.Data, automatic bool) {
	if !d.sipe {
		return
	}
	d.lost.unnamed = d.lost.unnamed || len(reply.Failed) > 0
	// The rooms of an automatic join mostly have their windows, and one stale auto-join must not change all titles.
	inDoubt := d.lost.unnamed && !automatic
	owners := d.earlierTitles(st)
	for i := range reply.Chans {
		block := &reply.Chans[i]
		id, _ := commands.RoomOf(st, block.URI)
		name := event.FoldName(block.Name)
		isOther := func(owner event.RoomID) bool { return owner != id }
		if inDoubt || slices.ContainsFunc(owners[name], isOther) || guidSuffix.MatchString(name) {
			guidStart, _, _ := strings.Cut(string(id), "-")
			block.Name += " (" + guidStart + ")"
		}
	}
}

// earlierTitles returns the names that the rooms of a dialog have had, each with those rooms. The present names of the
// rooms that it is in are left out, because they are unique.
func (d *dialog) earlierTitles(st *chat.State) map[string][]event.RoomID {
	owners := map[string][]event.RoomID{}
	add := func(id event.RoomID, names []string) {
		for _, name := range names {
			owners[name] = append(owners[name], id)
		}
	}
	for id := range d.rooms.All() {
		room, _ := st.Room(id)
		add(id, room.FormerNames())
	}
	for id, names := range d.lost.names {
		add(id, names)
	}
	return owners
}
