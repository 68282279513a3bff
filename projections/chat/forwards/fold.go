package forwards

import (
	"cmp"

	"parley/log/event"
	"parley/projections/internal/table"
)

// Record stores the links of a forward in the place of its earlier ones. It reports whether one of those was
// unresolved.
func (t *Table) Record(save table.Saver, forward *event.Forward) (wasUnresolved bool) {
	earlier := t.LinksOf(forward.Room, forward.Message.MessageID)
	for _, link := range earlier {
		wasUnresolved = wasUnresolved || link.Unresolved
		t.dropLink(save, link)
	}
	for _, original := range forward.Originals {
		link := &Link{Room: forward.Room, Message: forward.Message, ToRoom: original.Room, ToID: original.MessageID,
			Imported: forward.Imported, Unresolved: original.Unresolved}
		t.dropLink(save, link) // two links may name versions of one message
		t.links.Put(save, link)
		t.index(link)
		for _, version := range original.Versions {
			t.putVersion(save, &Version{Room: original.Room, First: original.MessageID, Message: version})
		}
	}
	t.dropUnlinked(save, earlier)
	return wasUnresolved
}

// Follow updates the table after another event that the state has accepted.
func (t *Table) Follow(save table.Saver, e *event.Envelope) {
	if t.links.Len() == 0 {
		return
	}
	switch v := e.Event.(type) {
	case *event.Posted:
		if v.Replaces.Any() && t.hasVersions(e.Room, v.Replaces.Original()) {
			t.addVersion(save, e, v.Replaces.Original())
		}
	case *event.MessageImported: // it can be an original that was imported after its forward
		first := cmp.Or(v.Replaces.Original(), v.VersionOf, v.MessageID)
		if t.isLinked(e.Room, first) && (first == v.MessageID || t.hasVersions(e.Room, first)) {
			t.addVersion(save, e, first)
		}
	case *event.MessagesRemoved, *event.MessagesPurged:
		t.remove(save, e.Room, event.RemovalOf(e))
	case *event.RoomRemoved:
		t.remove(save, e.Room, func(event.MessageRef, event.Principal, event.Time) bool { return true })
		removed := e.Room // if the function used e, every envelope that Fold gets would move to the heap
		isIntoRoom := func(l *Link) bool { return l.ToRoom == removed }
		for _, link := range table.While(t.byTarget.From, &Link{ToRoom: e.Room}, isIntoRoom) {
			t.dropLink(save, link)
		}
	}
}

func (t *Table) addVersion(save table.Saver, e *event.Envelope, first uint64) {
	m, _ := event.MessageOf(e)
	ref := event.MessageRef{MessageID: m.ID, Offset: e.Offset}
	message := event.Posting{MessageRef: ref, By: m.By, At: m.At}
	t.putVersion(save, &Version{Room: e.Room, First: first, Message: message})
}

func (t *Table) putVersion(save table.Saver, v *Version) {
	if t.versions.Get(v) == nil {
		t.versions.Put(save, v)
		t.byOffset.Set(v)
	}
}

// remove forgets the forwards and the versions of originals that a removal in a room names.
func (t *Table) remove(save table.Saver, room event.RoomID,
	names func(event.MessageRef, event.Principal, event.Time) bool,
) {
	var dropped []*Link
	for _, link := range table.While(t.links.From, &Link{Room: room}, func(l *Link) bool { return l.Room == room }) {
		if m := &link.Message; names(m.MessageRef, m.By, m.At) {
			t.dropLink(save, link)
			dropped = append(dropped, link)
		}
	}
	t.dropUnlinked(save, dropped)
	for _, v := range t.versionsIn(room) {
		if m := &v.Message; !names(m.MessageRef, m.By, m.At) {
			continue
		}
		t.dropVersion(save, v)
		if !t.hasVersions(room, v.First) {
			for _, link := range t.linksTo(room, v.First) {
				t.dropLink(save, link)
			}
		}
	}
}

// dropUnlinked forgets the originals of some dropped links, unless other links lead to them.
func (t *Table) dropUnlinked(save table.Saver, dropped []*Link) {
	for _, link := range dropped {
		if t.isLinked(link.ToRoom, link.ToID) {
			continue
		}
		for _, v := range t.versionsOf(link.ToRoom, link.ToID) {
			t.dropVersion(save, v)
		}
	}
}

func (t *Table) dropLink(save table.Saver, link *Link) {
	if t.links.Get(link) != nil {
		t.links.Drop(save, link)
		t.byTarget.Remove(link)
		t.unresolved.Remove(link)
	}
}

func (t *Table) dropVersion(save table.Saver, v *Version) {
	t.versions.Drop(save, v)
	t.byOffset.Remove(v)
}
